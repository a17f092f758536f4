# The module apt would first install python3-apt on a node that lacks it.

- name: Refresh the package lists # noqa command-instead-of-module
  ansible.builtin.command: apt-get --quiet --error-on=any update
  register: __cmonha_ui_refreshed
  until: __cmonha_ui_refreshed is success # apt does not wait for the lock of the lists.
  retries: 5
  delay: 10
  changed_when: false

# A new kernel is a new package. Nothing is removed, and edited configuration files are kept.
- name: Update the packages with apt # noqa command-instead-of-module
  ansible.builtin.command: >-
    apt-get --quiet --yes --no-remove -o DPkg::Lock::Timeout=300 -o DPkg::Options::=--force-confdef -o DPkg::Options::=--force-confold
    {{ 'upgrade --with-new-pkgs' if '*' in __cmonha_ui_packages else 'install --only-upgrade ' ~ __cmonha_ui_packages | map('quote') | join(' ') }}
  environment:
    DEBIAN_FRONTEND: noninteractive
    LC_ALL: C.UTF-8
  register: __cmonha_ui_updated
  changed_when: __cmonha_ui_updated.stdout is search('Setting up ')
