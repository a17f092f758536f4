# Installs, changes, upgrades or removes cmonha-ui on the nodes of the group "clustercontrol":
#
#   ansible-playbook -i inventory.ini site.yml
#
# The role changes one node at a time, and stops at the first that fails. README.md has its variables.

- name: The virtual IP of ClusterControl's UI
  hosts: clustercontrol
  become: true
  gather_facts: false
  any_errors_fatal: true
  roles:
    - cmonha_ui
