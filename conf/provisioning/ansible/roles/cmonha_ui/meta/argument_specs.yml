argument_specs:
  main:
    short_description: Manage the virtual IP of a ClusterControl cluster
    description:
      - Installs, configures, upgrades or removes cmonha-ui, on one node at a time, and then verifies the cluster.
      - A cluster is new if none of its nodes has a cluster file.
    options:
      cmonha_ui_state:
        description:
          - With C(absent), the package, its repository and /etc/cmonha-ui are deleted.
          - If the inventory sets it for one host, the other nodes also drop that node from their cluster file.
        type: str
        choices: [present, absent]
        default: present
      cmonha_ui_hosts:
        description:
          - The hosts that are nodes, in the order of the cluster file, including those that --limit leaves out.
          - The default is the group C(clustercontrol).
        type: list
        elements: str
      cmonha_ui_repository:
        description:
          - The URL of the signed repository that C(make repo) builds, without /apt or /yum.
          - Without it and without I(cmonha_ui_package), the node's own repositories are used.
        type: str
      cmonha_ui_key:
        description: The file with the repository's public key, on the control machine.
        type: str
      cmonha_ui_package:
        description: A .deb or .rpm file on the control machine, which is installed without a check of its signature.
        type: str
      cmonha_ui_version:
        description:
          - The version to upgrade or downgrade to, such as C(0.9.0), or C(latest).
          - By default an installed version stays, and a new node gets the latest.
        type: str
      cmonha_ui_vip:
        description: The virtual IP as ADDRESS or ADDRESS/LENGTH, a list of them, or none behind a load balancer. It is required unless all nodes are absent.
        type: raw
      cmonha_ui_forward:
        description:
          - The ports as LISTEN:PORT, or a list of them. False or an empty value stands for the usual ports.
          - By default the cluster keeps its value. Without one it gets C(81:80) if its web UIs listen on port 80 alone.
        type: raw
      cmonha_ui_follow:
        description:
          - Whether users stay logged in when the leader changes.
          - By default the cluster keeps its value, and a new one gets true.
          - It is a boolean, and an empty string counts as false.
        type: raw
      cmonha_ui_certificate:
        description:
          - C(self-signed), a PEM file on the control machine, or false or an empty string for that of each node's web UI.
          - The file may be encrypted by ansible-vault. Run the play again after each renewal.
          - By default the cluster keeps what it has, and a new one gets C(self-signed), unless a web UI has a certificate from a CA.
        type: raw
      cmonha_ui_certificate_key:
        description: The file with the private key on the control machine, if the certificate's file lacks it.
        type: str
      cmonha_ui_certificate_names:
        description: The DNS names of a self-signed certificate. It is made again if it lacks one of them or a virtual IP.
        type: list
        elements: str
      cmonha_ui_force_certificate:
        description:
          - Installs a certificate that clients may refuse, such as one with a new private root, or a self-signed one in place of a certificate from a CA.
          - Set it for one play only. That play applies the cluster file on every node, and so starts services that were stopped.
        type: bool
        default: false
      cmonha_ui_haproxy_rules:
        description:
          - The lines of the fragment haproxy-rules.cfg, which cmonha-ui-templates(5) describes. The role then writes C(fragments = yes).
          - An empty string removes the fragment. By default the nodes keep what they have.
        type: raw
      cmonha_ui_haproxy_global:
        description: The same for the fragment haproxy-global.cfg.
        type: raw
      cmonha_ui_shared_login:
        description:
          - Whether users stay logged in when a node fails.
          - By default the cluster keeps its value, and a new one gets true where that has an effect.
          - It is a boolean, and an empty string counts as false.
        type: raw
      cmonha_ui_settings:
        description:
          - Any other settings of cmonha-ui.conf(5), below C(cluster), C(ui) and C(check). A value may be a list.
          - "For example, C({ui: {redirect_81: false}}) lets port 81 serve users instead of redirecting them."
          - A setting that no variable sets is removed from the cluster file.
        type: dict
      cmonha_ui_passwords:
        description:
          - The passwords of the cluster page, below C(admin) and C(stats). Keep them in a vault.
          - By default every node keeps its passwords, and a new node gets those of the cluster.
        type: raw
      cmonha_ui_address:
        description:
          - The host's address in the cluster, or a name that has this address on the control machine.
          - Set it in the inventory. The default is the address by which Ansible reaches the host.
        type: str
      cmonha_ui_node_settings:
        description: The other settings of the host's section, such as C(priority) and C(roles). Set it in the inventory.
        type: dict
      cmonha_ui_fail_on:
        description: The lowest severity at which a problem that C(cmonha-ui verify) finds fails the play.
        type: str
        choices: [warning, critical, never]
        default: critical
