"""A simulated ccmgr, the web UI server of ClusterControl 2.x, as users, proxies and administrators meet it.

settings.py     ccmgr.yaml: read, and written back with all its keys, by the server itself
controller.py   one user's way to the controller: logs in again by itself when the controller asks for it
server.py       the ports: 301 to TLS, and the web UI with logins in the memory of this process
http2.py        what browsers speak to it
page/           what a browser gets: a login, then data, ten times a second

It has one certificate of its own, made at the first start. Controllers in a pool are not simulated.
"""
