- name: Add the repository to apt
  when: cmonha_ui_repository is truthy
  block:
    - name: Create the directory of apt's keys
      ansible.builtin.file:
        path: /etc/apt/keyrings
        state: directory
        mode: '0755'

    - name: Copy the key of the repository
      ansible.builtin.copy:
        src: '{{ cmonha_ui_key }}'
        dest: /etc/apt/keyrings/cmonha-ui.asc
        mode: '0644'

    - name: Add the repository
      ansible.builtin.copy:
        dest: /etc/apt/sources.list.d/cmonha-ui.sources
        mode: '0644'
        content: |
          Types: deb
          URIs: {{ cmonha_ui_repository }}/apt
          Suites: stable
          Components: main
          Signed-By: /etc/apt/keyrings/cmonha-ui.asc

- name: Install the package, with HAProxy, keepalived and xinetd
  ansible.builtin.apt:
    name: "cmonha-ui{{ '=' ~ cmonha_ui_version if __cmonha_ui_is_pinned else '' }}"
    state: "{{ 'latest' if cmonha_ui_version == 'latest' else 'present' }}"
    update_cache: '{{ cmonha_ui_version is truthy or not __cmonha_ui_plan.is_installed }}'
    allow_downgrade: '{{ __cmonha_ui_is_pinned }}'
    install_recommends: true
    lock_timeout: 300
