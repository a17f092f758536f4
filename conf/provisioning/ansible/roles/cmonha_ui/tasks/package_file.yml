# A dry run copies the file too, so that the package manager can say what it would do.

- name: Create a temporary directory
  ansible.builtin.tempfile:
    state: directory
  register: __cmonha_ui_directory
  changed_when: false
  check_mode: false

- name: Install the package from a file
  vars:
    __cmonha_ui_path: '{{ __cmonha_ui_directory.path }}/{{ cmonha_ui_package | basename }}'
  block:
    - name: Copy the package
      ansible.builtin.copy:
        src: '{{ cmonha_ui_package }}'
        dest: '{{ __cmonha_ui_path }}'
        mode: '0644'
      changed_when: false
      check_mode: false
      diff: false

    - name: Update apt's lists for the dependencies
      ansible.builtin.apt:
        update_cache: true
        cache_valid_time: '{{ 3600 if __cmonha_ui_plan.is_installed else 0 }}'
      changed_when: false
      when: __cmonha_ui_plan.manager == 'apt'

    # Given a file, the module apt would leave out the recommended xinetd.
    - name: Install it with apt # noqa command-instead-of-module
      ansible.builtin.command: >-
        apt-get install {{ '--simulate' if ansible_check_mode else '--yes' }} --install-recommends --allow-downgrades --no-remove
        -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold {{ __cmonha_ui_path | quote }}
      environment:
        DEBIAN_FRONTEND: noninteractive
        LC_ALL: C
      register: __cmonha_ui_apt
      changed_when: "'is already the newest version' not in __cmonha_ui_apt.stdout"
      check_mode: false
      when: __cmonha_ui_plan.manager == 'apt'

    # The module dnf would skip the signatures of the dependencies together with that of the file.
    - name: Install it with dnf # noqa command-instead-of-module
      ansible.builtin.command: >-
        dnf install --assumeyes {{ '--setopt=tsflags=test' if ansible_check_mode else '' }} {{ __cmonha_ui_path | quote }}
      environment:
        LC_ALL: C.UTF-8
      register: __cmonha_ui_dnf
      changed_when: "'Nothing to do' not in __cmonha_ui_dnf.stdout"
      check_mode: false
      when: __cmonha_ui_plan.manager == 'dnf'
  always:
    - name: Delete the temporary directory
      ansible.builtin.file:
        path: '{{ __cmonha_ui_directory.path }}'
        state: absent
      changed_when: false
      check_mode: false
      diff: false
