- name: Wait until the cluster has fully recovered, and find the leader
  ansible.builtin.script:
    cmd: '{{ __cmonha_ui_wait }} --settle {{ __cmonha_ui_given.cmonha_ui_patch_settle | int }}'
    executable: python3
  when: ansible_play_hosts_all is subset(ansible_play_hosts)
  register: __cmonha_ui_recovery
  changed_when: false
  check_mode: false

- name: Stop after a node that has failed
  ansible.builtin.fail:
    msg: >-
      {{ ansible_play_hosts_all | difference(ansible_play_hosts) | join(', ') }} has failed, so no further node is patched.
      Repair it and run the playbook again, which also ends the drain of a node that could not be reached.
      Not finished: {{ __cmonha_ui_remaining | join(',') or 'none' }}
  when: ansible_play_hosts_all is not subset(ansible_play_hosts)

# The script runs at a terminal, to which the node's login may write before and after it.
- name: Note what the node has reported
  ansible.builtin.set_fact:
    __cmonha_ui_found: >-
      {{ __cmonha_ui_recovery.stdout | regex_findall('cmonha-ui answer: (.*)') | last | from_json
         | combine({'host': inventory_hostname}) }}
