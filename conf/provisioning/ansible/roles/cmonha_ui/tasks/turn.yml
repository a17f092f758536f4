- name: Stop after a node that has failed
  ansible.builtin.fail:
    msg: "{{ __cmonha_ui_plan.order | difference(ansible_play_hosts) | join(', ') }} has failed, so no further node is changed"
  when: __cmonha_ui_plan.order is not subset(ansible_play_hosts)

- name: Change the node {{ __cmonha_ui_turn }}
  ansible.builtin.include_tasks: '{{ cmonha_ui_state }}.yml'
  when: inventory_hostname == __cmonha_ui_turn
