# The package would do this too, but its warning about a controller that still runs would be lost.
- name: Stop the services, and restore what they have replaced
  ansible.builtin.command:
    cmd: /usr/sbin/cmonha-ui remove
    removes: /var/lib/cmonha-ui/cluster.conf
  register: __cmonha_ui_removal
  failed_when: __cmonha_ui_removal.rc not in [0, 70]
  when: __cmonha_ui_plan.is_installed

- name: Stop before the purge if the removal is incomplete
  ansible.builtin.fail:
    msg: >-
      {{ __cmonha_ui_removal.stderr }}
      The package was not purged. Correct what these messages name; another run will purge it.
  when: __cmonha_ui_removal.rc | default(0) == 70

- name: Show the warnings of the removal
  ansible.builtin.debug:
    msg: "{{ __cmonha_ui_removal.stderr_lines | select('search', 'warning: ') | list }}"
  when: "'warning: ' in __cmonha_ui_removal.stderr | default('')"

- name: Purge the package with apt
  ansible.builtin.apt:
    name: cmonha-ui
    state: absent
    purge: true
    lock_timeout: 300
  when: __cmonha_ui_plan.manager == 'apt'

- name: Remove the package with dnf
  ansible.builtin.dnf:
    name: cmonha-ui
    state: absent
    disablerepo: '*'
    lock_timeout: 300
  when: __cmonha_ui_plan.manager == 'dnf'

- name: Delete the repository, the configuration, the history and the copies of private keys
  ansible.builtin.file:
    path: '{{ item }}'
    state: absent
  loop: '{{ __cmonha_ui_leftovers[__cmonha_ui_plan.manager] }}'
  vars:
    __cmonha_ui_leftovers:
      apt: [/etc/apt/sources.list.d/cmonha-ui.sources, /etc/apt/keyrings/cmonha-ui.asc]
      dnf: [/etc/yum.repos.d/cmonha-ui.repo, /etc/pki/rpm-gpg/RPM-GPG-KEY-cmonha-ui, /etc/cmonha-ui, /var/lib/cmonha-ui/replaced,
            /var/lib/cmonha-ui/events, /var/lib/cmonha-ui/s9s-refusal-1, /var/lib/cmonha-ui/s9s-others.json,
            /var/lib/cmonha-ui/s9s-accepted, '{{ __cmonha_ui_trial_file }}']
