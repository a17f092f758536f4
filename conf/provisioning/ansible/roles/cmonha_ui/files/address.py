"""address.py HOST VIPS: prints the host's one address; if it has several, the one of the first virtual IP's family."""

import socket
import sys

host, vips = sys.argv[1:]
REMEDY = "set cmonha_ui_address of this host to its address in the cluster"

try:
    found = sorted({entry[4][0] for entry in socket.getaddrinfo(host, None)})
except (OSError, UnicodeError) as error:
    sys.exit(f"{host} has no address ({error}): {REMEDY}")
ipv6 = ":" in vips.split(",")[0]
fitting = [address for address in found if (":" in address) == ipv6] or found
if len(fitting) > 1 or fitting[0].startswith("127.") or fitting[0] == "::1":
    sys.exit(f"{host} is {' and '.join(fitting)} on the control machine: {REMEDY}")
print(fitting[0])
