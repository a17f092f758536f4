- name: Update the packages with dnf
  ansible.builtin.dnf:
    name: '{{ __cmonha_ui_packages }}'
    state: latest
    update_only: true
    update_cache: true
    lock_timeout: 300
