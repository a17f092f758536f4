- name: Verify from every node of the play # noqa run-once[task]
  run_once: true
  block:
    - name: Prepare for a later play with this role
      ansible.builtin.set_fact:
        __cmonha_ui_is_done: false
      loop: '{{ ansible_play_hosts }}'
      delegate_to: '{{ item }}'
      delegate_facts: true

    - name: Run cmonha-ui verify
      ansible.builtin.command: /usr/sbin/cmonha-ui verify
      loop: '{{ __cmonha_ui_plan.verifiers }}'
      delegate_to: '{{ item }}'
      register: __cmonha_ui_verified
      failed_when: __cmonha_ui_verified.rc not in [0, 1]
      changed_when: false

    - name: Show what it has found
      ansible.builtin.debug:
        msg: "{{ item.stdout_lines | reject('match', 'ok: ') | list }}"
      loop: '{{ __cmonha_ui_verified.results }}'
      loop_control:
        label: '{{ item.item }}'
      failed_when:
        - __cmonha_ui_plan.is_complete and cmonha_ui_fail_on != 'never'
        - item.rc != 0
        - cmonha_ui_fail_on == 'warning' or item.stdout_lines | select('match', 'critical') | list != []
