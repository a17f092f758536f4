#cloud-config
#
# User data for a node on Debian or Ubuntu, identical for all nodes: each finds its section of
# the cluster file by its address. The package comes from your signed repository (make repo) at
# the example URL below; paste the contents of build/repo/cmonha-ui.asc, indented, as the key.
#
# The cluster file is written before the package is installed, so no questions are asked,
# and the node is configured and running when the installation ends. Where the provider hands
# out an address with the prefix length 32, the node is left unconfigured, because the virtual
# IP is in no subnet of the node; run "cmonha-ui apply --force" there.
#
# A node cannot share a private key or passwords with the others while it is being installed.
# So when all nodes run, finish the cluster on one of them, which must reach the others by ssh:
#
#   cmonha-ui certificate --enable && cmonha-ui apply --cluster

write_files:
  - path: /etc/apt/keyrings/cmonha-ui.asc
    permissions: '0644'
    content: |
      -----BEGIN PGP PUBLIC KEY BLOCK-----
      ...
      -----END PGP PUBLIC KEY BLOCK-----

  - path: /etc/apt/sources.list.d/cmonha-ui.sources
    permissions: '0644'
    content: |
      Types: deb
      URIs: https://packages.example.net/cmonha-ui/apt
      Suites: stable
      Components: main
      Signed-By: /etc/apt/keyrings/cmonha-ui.asc

  - path: /etc/cmonha-ui/cluster.conf
    permissions: '0644'
    content: |
      [cluster]
      vip = 10.0.0.200
      # On Ubuntu 22.04, uncomment the next line, or the first boot refuses this file.
      #vrrp_version = 2

      [ui]
      follow = yes
      shared_login = yes

      [node cc1]
      address = 10.0.0.101

      [node cc2]
      address = 10.0.0.102

      [node cc3]
      address = 10.0.0.103

package_update: true

packages:
  - cmonha-ui

# Into cloud-init's log: the services, and what is wrong.
runcmd:
  - [sh, -c, 'cmonha-ui status || true']
