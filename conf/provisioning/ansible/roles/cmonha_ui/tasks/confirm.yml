# The patch playbook uses this too. The upgrade that follows is what counts as the change.
- name: Confirm that the node is ready for cmonha-ui 0.18
  ansible.builtin.copy:
    content: ''
    dest: /etc/cmonha-ui/ready-for-0.18
    mode: '0644'
    force: false
  # The filter "bool" knows fewer spellings than the validation of a boolean accepts.
  when: cmonha_ui_ready_for_0_18 | default(false) | string | trim | lower in ['true', 't', 'yes', 'y', 'on', '1', '1.0']
  changed_when: false
