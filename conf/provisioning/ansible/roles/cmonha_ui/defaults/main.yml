# meta/argument_specs.yml describes all variables.

cmonha_ui_state: present
cmonha_ui_hosts: "{{ groups['clustercontrol'] }}"

cmonha_ui_repository: ''
cmonha_ui_key: ''
cmonha_ui_package: ''
cmonha_ui_version: ''

# With null, these keep the value that the cluster has.
cmonha_ui_forward: null
cmonha_ui_follow: null
cmonha_ui_certificate: null
cmonha_ui_shared_login: null
cmonha_ui_haproxy_rules: null
cmonha_ui_haproxy_global: null

cmonha_ui_certificate_key: ''
cmonha_ui_certificate_names: []
cmonha_ui_force_certificate: false
cmonha_ui_settings: {}
cmonha_ui_passwords: {}

cmonha_ui_fail_on: critical
