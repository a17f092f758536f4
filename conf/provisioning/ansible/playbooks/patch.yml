# Updates the packages of the group "clustercontrol" and reboots its nodes, one at a time and the leader last:
#
#   ansible-playbook -i inventory.ini playbooks/patch.yml
#
# It stops at the first failure, and can be run again. The collection's README.md has its variables.

- name: Patch and reboot the nodes of ClusterControl
  hosts: "{{ cmonha_ui_hosts | default('clustercontrol') }}"
  become: true
  gather_facts: false
  # All hosts go through all turns together, because "serial" would fix their order before the first turn.
  strategy: linear
  # A node that fails must still end its drain; tasks/recovery.yml stops the others.
  any_errors_fatal: false
  vars:
    __cmonha_ui_given:
      cmonha_ui_patch_packages: "{{ cmonha_ui_patch_packages | default(['*']) }}"
      cmonha_ui_patch_reboot: '{{ cmonha_ui_patch_reboot | default(true) }}'
      cmonha_ui_patch_timeout: '{{ cmonha_ui_patch_timeout | default(900) }}'
      cmonha_ui_patch_settle: '{{ cmonha_ui_patch_settle | default(10) }}'
      cmonha_ui_patch_ignore: '{{ cmonha_ui_patch_ignore | default([]) }}'
    # Validation converts no value, and the filter "bool" knows fewer spellings than it accepts.
    __cmonha_ui_reboots: "{{ __cmonha_ui_given.cmonha_ui_patch_reboot | string | trim | lower in ['true', 't', 'yes', 'y', 'on', '1', '1.0'] }}"
    __cmonha_ui_packages: "{{ [__cmonha_ui_given.cmonha_ui_patch_packages] | flatten | join(',') | regex_findall('[^, ]+') }}"
    __cmonha_ui_timeout: '{{ __cmonha_ui_given.cmonha_ui_patch_timeout | int }}'
    __cmonha_ui_wait: >-
      recovery.py --timeout {{ __cmonha_ui_timeout }}
      --ignore {{ [__cmonha_ui_given.cmonha_ui_patch_ignore] | flatten | join(',') | quote }}
    __cmonha_ui_reason: patching by the playbook cmonha.ui.patch
  tasks:
    - name: Check the variables
      ansible.builtin.validate_argument_spec:
        argument_spec:
          cmonha_ui_patch_packages: {type: list, elements: str}
          cmonha_ui_patch_reboot: {type: bool}
          cmonha_ui_patch_timeout: {type: int}
          cmonha_ui_patch_settle: {type: int}
          cmonha_ui_patch_ignore: {type: list, elements: str}
        provided_arguments: '{{ __cmonha_ui_given }}'

    - name: Begin with all nodes
      ansible.builtin.set_fact:
        __cmonha_ui_remaining: '{{ ansible_play_hosts_all }}'

    - name: Clean up after a run that was interrupted
      ansible.builtin.import_tasks: tasks/undrain.yml

    - name: Check the cluster before the first node
      ansible.builtin.import_tasks: tasks/recovery.yml

    - name: Patch one node at a time
      ansible.builtin.include_tasks: tasks/turn.yml
      loop: '{{ range(1, ansible_play_hosts_all | length + 1) | list }}'
      loop_control:
        loop_var: __cmonha_ui_turn
