# The drain of an administrator has another reason, and stays. Status 75 means that the lock is busy, as it can be after a boot.
- name: End the drain of this playbook
  ansible.builtin.shell: if grep -qsF {{ __cmonha_ui_reason | quote }} /var/lib/cmonha-ui/drain; then /usr/sbin/cmonha-ui undrain; fi
  register: __cmonha_ui_undrained
  until: __cmonha_ui_undrained.rc | default(0) != 75
  retries: 10
  changed_when: __cmonha_ui_undrained.stdout is search('no longer')
