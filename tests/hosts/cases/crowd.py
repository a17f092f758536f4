"""crowd.py HOST PORT NODE: renewals and logouts with made-up sessions of that node, from clients that do not wait."""

import socket
import ssl
import sys

TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE
REQUESTS = ("GET / HTTP/1.1\r\nSec-Fetch-Mode: cors", "POST /proxy/auth/logout HTTP/1.1\r\nContent-Length: 9",
            "GET /proxy/auth/logout HTTP/1.1")


def main(host: str, port: str, node: str) -> None:
    for number in range(450):
        with TLS.wrap_socket(socket.create_connection((host, int(port)), 60)) as connection:
            request = REQUESTS[number % len(REQUESTS)]
            connection.sendall(f"{request}\r\nHost: x\r\nCookie: cmonha.node=x; sid=~{node}:{number}\r\n\r\n".encode())
            connection.shutdown(socket.SHUT_WR)


if __name__ == "__main__":
    main(*sys.argv[1:])
