# Copies one file from another node. It may be a secret, so the output shows only the reason of a failure.

- name: Say what a dry run would copy
  ansible.builtin.debug:
    msg: '{{ __cmonha_ui_copy.path }} would be copied from {{ __cmonha_ui_copy.host }}'
  changed_when: true
  when: ansible_check_mode

- name: Copy the file
  when: not ansible_check_mode
  block:
    - name: Read the file of {{ __cmonha_ui_copy.host }}
      ansible.builtin.slurp:
        src: '{{ __cmonha_ui_copy.path }}'
      delegate_to: '{{ __cmonha_ui_copy.host }}'
      register: __cmonha_ui_secret
      no_log: true

    # The module copy takes only text as content, and a certificate may be binary.
    - name: Write {{ __cmonha_ui_copy.path }}
      ansible.builtin.shell:
        cmd: |
          set -e
          mkdir -p "${file%/*}"
          umask 077
          base64 -d >"$file.cmonha-new"
          chmod "$mode" "$file.cmonha-new"
          mv "$file.cmonha-new" "$file"
        stdin: '{{ __cmonha_ui_secret.content }}'
      environment:
        file: '{{ __cmonha_ui_copy.path }}'
        mode: '{{ __cmonha_ui_copy.mode }}'
      changed_when: true
      no_log: true
  rescue:
    - name: Show the reason alone
      ansible.builtin.fail:
        msg: '{{ ansible_failed_result.stderr | default(ansible_failed_result.msg, true) }}'
