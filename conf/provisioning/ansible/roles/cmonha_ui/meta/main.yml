galaxy_info:
  author: cmonha-ui developers
  description: One virtual IP that always shows the ClusterControl leader's data
  license: MIT
  min_ansible_version: '2.12'
  platforms:
    - name: Debian
      versions: [all]
    - name: Ubuntu
      versions: [all]
    - name: EL
      versions: ['9']
dependencies: []
