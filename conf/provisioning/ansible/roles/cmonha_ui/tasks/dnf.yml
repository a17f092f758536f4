- name: Add the repository to dnf
  when: cmonha_ui_repository is truthy
  block:
    - name: Copy the key of the repository
      ansible.builtin.copy:
        src: '{{ cmonha_ui_key }}'
        dest: /etc/pki/rpm-gpg/RPM-GPG-KEY-cmonha-ui
        mode: '0644'

    - name: Add the repository
      ansible.builtin.yum_repository:
        name: cmonha-ui
        description: cmonha-ui
        baseurl: '{{ cmonha_ui_repository }}/yum'
        gpgcheck: true
        repo_gpgcheck: true
        gpgkey: file:///etc/pki/rpm-gpg/RPM-GPG-KEY-cmonha-ui
        mode: '0644'

- name: Install the package, with HAProxy and keepalived
  ansible.builtin.dnf:
    name: "cmonha-ui{{ '-' ~ cmonha_ui_version if __cmonha_ui_is_pinned else '' }}"
    state: "{{ 'latest' if cmonha_ui_version == 'latest' else 'present' }}"
    update_cache: '{{ cmonha_ui_version is truthy }}'
    allow_downgrade: '{{ __cmonha_ui_is_pinned }}'
    lock_timeout: 300
