# Installs and configures cmonha-ui on the nodes of the group "clustercontrol", one after the
# other, so that a change rolls through the cluster and the virtual IP moves once at most:
#
#   ansible-playbook -i inventory.ini site.yml
#
# Each node serves again before the next one is changed; the play stops at the first that
# does not. See roles/cmonha_ui/defaults/main.yml for the variables.

- name: The virtual IP of ClusterControl's UI
  hosts: clustercontrol
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  roles:
    - cmonha_ui
