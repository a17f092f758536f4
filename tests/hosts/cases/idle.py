"""idle.py HOST PORT SCHEME COUNT: makes a request on each of so many connections, and keeps those that stay open.

It then prints their number, and holds them until its standard input ends.
"""

import http.client
import resource
import ssl
import sys

TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE


def main(host: str, port: str, scheme: str, count: str) -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    kept = []
    for _ in range(int(count)):
        connection = (http.client.HTTPSConnection(host, int(port), timeout=60, context=TLS) if scheme == "https"
                      else http.client.HTTPConnection(host, int(port), timeout=60))
        connection.request("GET", "/cmonha-ui/probe" if scheme == "http" else "/node.txt")
        response = connection.getresponse()
        response.read()
        if not response.will_close:
            kept.append(connection)
    print("kept", len(kept), flush=True)
    sys.stdin.read()


if __name__ == "__main__":
    main(*sys.argv[1:])
