# "diff: false" keeps private keys out of the output, and leaves the reason of a failure in it.

- name: Copy the certificate and its key
  ansible.builtin.copy:
    src: '{{ item.from }}'
    dest: /etc/cmonha-ui/{{ item.to }}
    mode: '0600'
  loop:
    - {from: '{{ cmonha_ui_certificate }}', to: ui.crt}
    - {from: '{{ cmonha_ui_certificate_key }}', to: ui.key}
  when: item.from not in ['', 'self-signed']
  register: cmonha_ui_certificate_copied
  diff: false

- name: Find out whether the node has the self-signed certificate
  ansible.builtin.stat:
    path: /etc/cmonha-ui/certificate.pem
    get_checksum: false
  register: cmonha_ui_self_signed
  when: cmonha_ui_certificate == 'self-signed'

# The nodes are changed one after the other, so only the first finds none.
- name: Get the self-signed certificate
  when: cmonha_ui_certificate == 'self-signed' and not cmonha_ui_self_signed.stat.exists
  vars:
    cmonha_ui_copies: "{{ cmonha_ui_peers.results | selectattr('content', 'defined') | map(attribute='content') | list }}"
  block:
    - name: Read it on the other nodes
      ansible.builtin.slurp:
        src: /etc/cmonha-ui/certificate.pem
      loop: '{{ cmonha_ui_hosts | difference([inventory_hostname]) }}'
      delegate_to: '{{ item }}'
      register: cmonha_ui_peers
      failed_when: false
      ignore_unreachable: true
      no_log: true

    - name: Copy it from another node
      ansible.builtin.copy:
        content: '{{ cmonha_ui_copies | first | b64decode }}'
        dest: /etc/cmonha-ui/certificate.pem
        mode: '0600'
      when: cmonha_ui_copies != []
      no_log: true

    - name: Make it
      ansible.builtin.command:
        argv: "{{ ['cmonha-ui', 'certificate', '--'] + cmonha_ui_certificate_names }}"
        creates: /etc/cmonha-ui/certificate.pem
