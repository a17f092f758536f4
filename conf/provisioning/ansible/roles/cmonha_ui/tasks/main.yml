- name: Check the variables
  ansible.builtin.assert:
    that: item.right | bool
    fail_msg: "{{ item.name }}: {{ item.must_be }}; see the role's defaults/main.yml"
    quiet: true
  loop:
    - name: cmonha_ui_repository
      right: "{{ cmonha_ui_repository | default('') is match('https?://') }}"
      must_be: the URL of the signed repository is required
    - name: cmonha_ui_key
      right: "{{ cmonha_ui_key | default('') != '' }}"
      must_be: the file with the public key of the repository is required
    - name: cmonha_ui_vip
      right: "{{ cmonha_ui_vip | default('') is match('[0-9a-fA-F.:]+(/[0-9]+)?(, *[0-9a-fA-F.:]+(/[0-9]+)?)*$') }}"
      must_be: the virtual IP, as ADDRESS/LENGTH, is required
    - name: cmonha_ui_forward
      right: "{{ cmonha_ui_forward is match('([0-9]+:[0-9]+(/[a-z]+)?(, *[0-9]+:[0-9]+(/[a-z]+)?)*)?$') }}"
      must_be: must be LISTEN:PORT, a list of them, or empty
    - name: cmonha_ui_settings
      right: "{{ cmonha_ui_settings is mapping and cmonha_ui_settings | difference(['cluster', 'ui', 'check']) == [] }}"
      must_be: may have the sections cluster, ui and check
    - name: cmonha_ui_passwords
      right: "{{ cmonha_ui_passwords == {} or cmonha_ui_passwords | sort == ['admin', 'stats'] }}"
      must_be: must have the users admin and stats, or be empty
    - name: cmonha_ui_certificate
      right: "{{ not (cmonha_ui_certificate and 'certificate' in cmonha_ui_settings.ui | default({})) }}"
      must_be: must be empty if cmonha_ui_settings names a certificate
    - name: cmonha_ui_certificate_key
      right: "{{ not cmonha_ui_certificate_key or cmonha_ui_certificate not in ['', 'self-signed'] }}"
      must_be: needs a file in cmonha_ui_certificate
    - name: cmonha_ui_certificate_names
      right: '{{ cmonha_ui_certificate_names is sequence and cmonha_ui_certificate_names is not string }}'
      must_be: must be a list
    - name: cmonha_ui_hosts
      right: '{{ inventory_hostname in cmonha_ui_hosts }}'
      must_be: 'must have every host of the play, and does not have {{ inventory_hostname }}'
  loop_control:
    label: '{{ item.name }}'

# On the control machine, so that every node gets the same file.
- name: Find the address of each node
  ansible.builtin.command:
    argv:
      - '{{ ansible_playbook_python }}'
      - '{{ role_path }}/files/address.py'
      - '{{ hostvars[item].cmonha_ui_address | default(hostvars[item].ansible_host) | default(item) }}'
      - '{{ cmonha_ui_vip }}'
  loop: '{{ cmonha_ui_hosts }}'
  register: cmonha_ui_addresses
  delegate_to: localhost
  vars:
    ansible_become: false
  changed_when: false
  check_mode: false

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
  register: cmonha_ui_source

- name: Find out whether the package is installed
  ansible.builtin.stat:
    path: /usr/sbin/cmonha-ui
  register: cmonha_ui_program

- name: Say what a dry run cannot try on a new machine
  ansible.builtin.debug:
    msg: the package would be installed, and the cluster file checked and applied
  when: ansible_check_mode and not cmonha_ui_program.stat.exists
  changed_when: true

- name: Install and configure
  ansible.builtin.import_tasks: install.yml
  when: not ansible_check_mode or cmonha_ui_program.stat.exists
