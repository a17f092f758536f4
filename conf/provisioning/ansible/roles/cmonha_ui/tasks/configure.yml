- name: Write the cluster file, if it has no errors
  ansible.builtin.copy:
    content: '{{ __cmonha_ui_plan.file }}'
    dest: /etc/cmonha-ui/cluster.conf
    mode: '0644'
    validate: /usr/sbin/cmonha-ui check %s
  register: __cmonha_ui_file

# "diff: false" keeps private keys out of the output, and leaves the reason of a failure in it.
- name: Copy the certificate and its key
  ansible.builtin.copy:
    src: '{{ item[0] }}'
    dest: /etc/cmonha-ui/{{ item[1] }}
    mode: '0600'
  loop: "{{ __cmonha_ui_plan.certificate_files | zip(['ui.crt', 'ui.key']) | map('list') | list }}"
  register: __cmonha_ui_certificate
  diff: false

- name: Make the self-signed certificate
  ansible.builtin.command:
    argv: "{{ ['/usr/sbin/cmonha-ui', 'certificate', '--force', '--'] + __cmonha_ui_plan.certify }}"
  when: __cmonha_ui_plan.certify is defined
  changed_when: true

- name: Copy what another node has and this one lacks
  ansible.builtin.include_tasks: copy_from_node.yml
  loop: '{{ __cmonha_ui_plan.copies }}'
  loop_control:
    loop_var: __cmonha_ui_copy

- name: Make the directory for the fragments
  ansible.builtin.file:
    path: /etc/cmonha-ui/templates
    state: directory
    mode: '0755'
  when: __cmonha_ui_plan.fragments | selectattr('has_lines') | list != []

- name: Write the fragments
  ansible.builtin.copy:
    content: "{{ lookup('ansible.builtin.vars', item.variable) }}"
    dest: '{{ item.path }}'
    mode: '0600'
  loop: "{{ __cmonha_ui_plan.fragments | selectattr('has_lines') | list }}"
  diff: false

- name: Remove the fragments that are empty
  ansible.builtin.file:
    path: '{{ item.path }}'
    state: absent
  loop: "{{ __cmonha_ui_plan.fragments | rejectattr('has_lines') | list }}"

- name: What must not show its output
  block:
    - name: Write the passwords of the cluster page
      ansible.builtin.copy:
        dest: /etc/cmonha-ui/stats.passwords
        mode: '0600'
        content: |
          admin {{ cmonha_ui_passwords.admin }}
          stats {{ cmonha_ui_passwords.stats }}
      when: cmonha_ui_passwords != {}
      no_log: true

    - name: Find out whether a node without new files differs from them
      ansible.builtin.command: /usr/sbin/cmonha-ui diff
      register: __cmonha_ui_diff
      changed_when: false
      failed_when: __cmonha_ui_diff.rc not in [0, 1]
      when: not (__cmonha_ui_file is changed or __cmonha_ui_certificate is changed or __cmonha_ui_plan.must_apply)
      check_mode: false
      no_log: true # An own template may hold a secret.
  rescue:
    - name: Show the reason alone
      ansible.builtin.fail:
        msg: '{{ ansible_failed_result.stderr | default(ansible_failed_result.msg, true) }}'

- name: Apply the files
  vars:
    # The filter "bool" knows fewer spellings than the validation of a boolean accepts.
    __cmonha_ui_forces: "{{ cmonha_ui_force_certificate | string | trim | lower in ['true', 't', 'yes', 'y', 'on', '1', '1.0'] }}"
  block:
    - name: Make the host checks that a forced apply skips
      ansible.builtin.command: /usr/sbin/cmonha-ui check --live
      when: __cmonha_ui_forces | bool
      changed_when: false

    - name: Apply the file
      ansible.builtin.command: /usr/sbin/cmonha-ui apply {{ '--force' if __cmonha_ui_forces | bool else '' }}
      when: __cmonha_ui_diff is skipped or __cmonha_ui_diff.rc == 1 or __cmonha_ui_forces | bool
      register: __cmonha_ui_applied
      changed_when: true
