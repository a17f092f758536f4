namespace: cmonha
name: ui
# The collection has its own version, because it manages several versions of the package.
version: 1.4.0
description: One virtual IP that always shows the ClusterControl leader's data
readme: README.md
repository: '' # There is no public one.
authors:
  - cmonha-ui developers
license:
  - MIT
tags: [database, infrastructure, linux, networking]
