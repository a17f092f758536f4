- name: Work on the node while it is drained
  block:
    - name: Drain the node
      ansible.builtin.command: /usr/sbin/cmonha-ui drain --for 1h --reason {{ __cmonha_ui_reason | quote }}
      changed_when: true

    - name: Update the packages
      ansible.builtin.include_tasks: '{{ __cmonha_ui_found.manager }}.yml'
      when: __cmonha_ui_packages != []

    - name: Reboot if the cluster can still spare the node
      when: __cmonha_ui_reboots
      block:
        - name: Check that no node has failed during the update
          ansible.builtin.script:
            cmd: '{{ __cmonha_ui_wait }} --drained'
            executable: python3
          changed_when: false

        # A drain silences the alerts about a node that does not come back.
        - name: Let the drain expire when the reboot times out
          ansible.builtin.command: /usr/sbin/cmonha-ui drain --for {{ __cmonha_ui_timeout }}s --reason {{ __cmonha_ui_reason | quote }}
          changed_when: true

        - name: Read the ID of the present boot
          ansible.builtin.command: cat /proc/sys/kernel/random/boot_id
          register: __cmonha_ui_boot
          changed_when: false
          check_mode: false

        # The module compares this ID together with all that the login prints, which can differ before the node has gone down.
        - name: Reboot the node
          ansible.builtin.reboot:
            reboot_timeout: '{{ __cmonha_ui_timeout }}'
            test_command: grep -vxF {{ __cmonha_ui_boot.stdout | quote }} /proc/sys/kernel/random/boot_id
  always:
    - name: End the drain, also after a failure
      ansible.builtin.import_tasks: undrain.yml
