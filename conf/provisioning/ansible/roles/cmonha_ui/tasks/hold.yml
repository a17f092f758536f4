# A proxy keeps the files of cmonha-ui 0.17.0 or older until its administrator has done the steps in NEWS.md.
# These tasks are the command that "cmonha-ui status" then prints, up to its apply. The patch playbook uses them too.

- name: Ask whether the upgrade of cmonha-ui waits for the administrator
  ansible.builtin.command: /usr/sbin/cmonha-ui status
  register: __cmonha_ui_status
  changed_when: false
  failed_when: false
  check_mode: false

- name: Decide whether to finish that upgrade
  ansible.builtin.set_fact:
    __cmonha_ui_ends_hold: '{{ __cmonha_ui_is_waiting and __cmonha_ui_is_ready }}'
    __cmonha_ui_stays_held: '{{ __cmonha_ui_is_waiting and not __cmonha_ui_is_ready }}'
  vars:
    __cmonha_ui_is_waiting: "{{ 'touch /etc/cmonha-ui/ready-for-0.18' in __cmonha_ui_status.stdout | default('') }}"
    # The filter "bool" knows fewer spellings than the validation of a boolean accepts.
    __cmonha_ui_is_ready: "{{ cmonha_ui_ready_for_0_18 | default(false) | string | trim | lower in ['true', 't', 'yes', 'y', 'on', '1', '1.0'] }}"

- name: Say that the node keeps its earlier files
  ansible.builtin.debug:
    msg: >-
      The upgrade of cmonha-ui is not finished. Do the steps that its NEWS.md has for 0.17.0,
      and run this play with cmonha_ui_ready_for_0_18.
  when: __cmonha_ui_stays_held

- name: Confirm that the steps are done
  ansible.builtin.copy:
    content: ''
    dest: /etc/cmonha-ui/ready-for-0.18
    mode: '0644'
    force: false
  when: __cmonha_ui_ends_hold

- name: Restart HAProxy with its new unit # noqa command-instead-of-module
  ansible.builtin.command: systemctl restart cmonha-ui-haproxy
  when: __cmonha_ui_ends_hold
  changed_when: true
