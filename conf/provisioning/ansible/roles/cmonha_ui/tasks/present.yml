# The package is installed before the cluster file is written, so that its own program can check the file.

- name: Say what a dry run cannot try on a new machine
  ansible.builtin.debug:
    msg: the package would be installed, and the cluster file checked and applied
  when: ansible_check_mode and not __cmonha_ui_plan.is_installed
  changed_when: true

- name: Install and configure
  when: not ansible_check_mode or __cmonha_ui_plan.is_installed
  block:
    - name: Install the package
      ansible.builtin.include_tasks: "{{ 'package_file' if cmonha_ui_package else __cmonha_ui_plan.manager }}.yml"

    - name: Configure the node
      ansible.builtin.import_tasks: configure.yml
