"""heads.py URL STATUS [HEADER]: requests a page with heads of every shape, and prints each that breaks it.

The page must come from cmonhachk, with that status. HAProxy may refuse only a head beyond the manual's limits.
"""
import socket
import ssl
import sys
import urllib.parse
from collections.abc import Iterator

PROMISED = 60000
# HAProxy's own substitutes for the pages lack these words.
MARKS = {"200": b"As seen by cc1", "503": b"What the nodes report"}


def list_heads() -> Iterator[tuple[str, bool, str, str, str]]:
    """Each has a name, whether it must be accepted, a query, further header lines, and a body."""
    for size in (9000, PROMISED, *range(64000, 76000, 1000)):
        is_promised = size <= PROMISED
        yield f"one line of {size} bytes", is_promised, "", f"X-Token: {'a' * size}\r\n", ""
        yield f"a cookie of {size} bytes", is_promised, "", f"Cookie: a={'a' * size}\r\n", ""
        yield f"a URL of {size} bytes", is_promised, f"?period={'%41' * (size // 3)}", "", ""
        lines = "".join(f"X-{number:03}: {'a' * (size // 990 - 9)}\r\n" for number in range(990))
        yield f"990 lines of {size} bytes", is_promised, "", lines, ""
    yield "a long name", True, "", f"{'N' * 255}: a\r\n", ""
    yield "control characters", True, "", "X-Token: a\x01\x1b\x7fb\r\n", ""
    yield "bytes above ASCII", True, "", "X-User: \xe9\r\n", ""
    yield "a name with brackets", False, "", "X-Group[0]: a\r\n", ""
    yield "a body", True, "", "Content-Length: 100000\r\n", "a" * 100000
    yield "a body in chunks", True, "", "Transfer-Encoding: chunked\r\n", "1\r\na\r\n0\r\n\r\n"


def send(url: urllib.parse.SplitResult, request: str) -> bytes:
    connection = socket.create_connection((url.hostname, url.port), timeout=60)
    if url.scheme == "https":
        context = ssl.create_default_context()
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        connection = context.wrap_socket(connection)
    response = b""
    with connection:
        try:
            connection.sendall(request.encode("latin-1"))
            while data := connection.recv(65536):
                response += data
        except (ConnectionError, ssl.SSLError):
            pass  # HAProxy resets the connection of a request that it has not read to its end.
    return response


def main(address: str, status: str, *headers: str) -> None:
    url = urllib.parse.urlsplit(address)
    usual = "".join(f"{line}\r\n" for line in (f"Host: {url.netloc}", "Connection: close", *headers))
    for name, is_promised, query, lines, body in list_heads():
        response = send(url, f"GET {url.path}{query} HTTP/1.1\r\n{usual}{lines}\r\n{body}")
        is_page = response[9:12] == status.encode() and MARKS[status] in response
        is_refused = not response or response[9:12] in (b"400", b"414", b"431") and b"<html><body><h1>" in response
        if not is_page and (is_promised or not is_refused):
            print(f"{name}: {response[:40]!r} {response[-60:]!r}")


if __name__ == "__main__":
    main(*sys.argv[1:])
