# Ubuntu 22.04 has version 2.12, and Debian 12 and Enterprise Linux 9 have 2.14.
requires_ansible: '>=2.12.0'
