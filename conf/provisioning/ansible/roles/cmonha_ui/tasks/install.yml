# The package is installed before the cluster file is there: then it changes nothing, and its
# own program checks the file before it is copied.

- name: Update apt's lists
  ansible.builtin.apt:
    update_cache: true
    cache_valid_time: '{{ 0 if cmonha_ui_source is changed else 3600 }}'
  changed_when: false

- name: Install the package, with HAProxy, keepalived and xinetd
  ansible.builtin.apt:
    name: cmonha-ui
    install_recommends: true
    lock_timeout: 300

- name: Write the cluster file, if it has no errors
  ansible.builtin.template:
    src: cluster.conf.j2
    dest: /etc/cmonha-ui/cluster.conf
    mode: '0644'
    validate: /usr/sbin/cmonha-ui check %s
  register: cmonha_ui_file

- name: Install the certificate
  ansible.builtin.import_tasks: certificate.yml

- name: What must not show its output
  block:
    - name: Write the passwords of the page of the cluster
      ansible.builtin.copy:
        dest: /etc/cmonha-ui/stats.passwords
        mode: '0600'
        content: |
          admin {{ cmonha_ui_passwords.admin }}
          stats {{ cmonha_ui_passwords.stats }}
      when: cmonha_ui_passwords != {}
      no_log: true

    - name: Find out whether the node differs from the file
      ansible.builtin.command: cmonha-ui diff
      register: cmonha_ui_diff
      changed_when: false
      failed_when: cmonha_ui_diff.rc not in [0, 1]
      when: not (ansible_check_mode and cmonha_ui_file is changed) # it has not been written
      check_mode: false
      no_log: true # the difference of haproxy.cfg may show the password of its page
  rescue:
    - name: Show the reason alone
      ansible.builtin.fail:
        msg: '{{ ansible_failed_result.stderr | default(ansible_failed_result.msg, true) }}'

- name: Apply the file
  ansible.builtin.command: cmonha-ui apply
  when: cmonha_ui_diff.rc | default(1) == 1 or cmonha_ui_certificate_copied is changed
  changed_when: true

# A certificate that is about to expire is no reason to leave the other nodes unchanged.
- name: Wait until the node is well
  ansible.builtin.command: cmonha-ui status --json
  register: cmonha_ui_status
  until: >-
    cmonha_ui_status.stdout != '' and
    (cmonha_ui_status.stdout | from_json).problems | reject('match', 'the served certificate expires') | list == []
  failed_when: cmonha_ui_status.rc not in [0, 1]
  retries: 10
  delay: 1
  changed_when: false
  check_mode: false
  when: not ansible_check_mode or (cmonha_ui_diff.rc | default(1) == 0 and cmonha_ui_certificate_copied is not changed)
