# Required, without a default:
#
#   cmonha_ui_repository   URL of the signed repository, without /apt (make repo)
#   cmonha_ui_key          file with its public key, on the control machine
#   cmonha_ui_vip          virtual IP, as ADDRESS/LENGTH
#
# Per host, if its address in the cluster is not the one by which Ansible reaches it:
#
#   cmonha_ui_address      an address, or a name that has one on the control machine

# Ports as LISTEN:PORT, only if the UI does not have the ports 443 or 80: '81:8443'.
cmonha_ui_forward: ''

# The certificate for the virtual IP. It is one of these:
#
#   ''            none: users see the certificates of the web UIs
#   self-signed   the first node makes one for the virtual IP and cmonha_ui_certificate_names,
#                 and the others get a copy. Later runs keep it; to replace it, run
#                 "cmonha-ui certificate --force NAME" and "cmonha-ui apply --cluster" on a node.
#   a path        a PEM file on the control machine, which may be encrypted by ansible-vault.
#                 Run the play again after each renewal.
cmonha_ui_certificate: ''

# The file with the private key on the control machine, if the certificate's file lacks it.
cmonha_ui_certificate_key: ''

# The DNS names of a self-signed certificate: [cc.example.com].
cmonha_ui_certificate_names: []

# Whether users stay logged in when a node fails. It needs a certificate.
cmonha_ui_shared_login: false

# Any other keys of the cluster file, by section; see cmonha-ui.conf(5). For example
#
#   cmonha_ui_settings:
#     cluster: {virtual_router_id: 77}
#     check: {server: systemd}
#
# Nodes with different virtual_router_ids do not see each other: after a change of this one
# each node holds the virtual IP until all of them have it.
cmonha_ui_settings: {}

# Passwords of the page of the cluster, the same on every node, so that a browser is not
# asked again after a failover; else each node makes its own. Keep them in a vault:
#
#   cmonha_ui_passwords: {admin: '...', stats: '...'}
cmonha_ui_passwords: {}

# The hosts that are nodes, in the order of the file: the same for all of them, whatever
# --limit leaves out of this run.
cmonha_ui_hosts: "{{ groups['clustercontrol'] }}"
