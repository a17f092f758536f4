- name: Choose the node for turn {{ __cmonha_ui_turn }}
  ansible.builtin.set_fact:
    __cmonha_ui_next: "{{ (__cmonha_ui_remaining | map('extract', hostvars, '__cmonha_ui_found') | sort(attribute='rank') | first).host }}"

- name: Patch that node
  ansible.builtin.include_tasks: node.yml
  when: inventory_hostname == __cmonha_ui_next

- name: Check the cluster after that node
  ansible.builtin.import_tasks: recovery.yml

- name: Note that the node is finished
  ansible.builtin.set_fact:
    __cmonha_ui_remaining: "{{ __cmonha_ui_remaining | reject('==', __cmonha_ui_next) | list }}"
