"""traffic.py serve | probe | resume: listens on a node's ports, or prints who reaches which of them, or is reset."""
import contextlib
import itertools
import json
import select
import socket
import struct
import sys
import time

# All of these are addresses of the client. The intern is in the office's network, and the neighbour next to the nodes.
SENDERS = {"office": "192.168.50.10", "intern": "192.168.50.66", "outside": "192.168.60.10", "vpn": "172.16.0.10",
           "peer": "10.0.0.102", "neighbour": "10.0.0.104", "office6": "fd00:50::10", "outside6": "fd00:60::10"}
TARGETS = {"node": ("10.0.0.101", "fd00:c::101"), "vip": ("10.0.0.200", "fd00:c::200")}
PORTS = (22, 80, 81, 443, 3306, 4567, 9100, 9201, 9500, 9501, 9600, 10002, 10003, 10004)
VRRP = 112
ROUTER_ID = 52
ESTABLISHED = 1
TCP_REPAIR, TCP_REPAIR_WINDOW, TCP_REPAIR_OFF_NO_PROBE = 19, 29, -1
OPEN_WINDOWS = struct.pack("5I", 0, 65535, 65535, 65535, 0)


def serve() -> None:
    """Prints the senders of VRRP packets once standard input has ended."""
    with contextlib.ExitStack() as stack:
        for port in PORTS:
            stack.enter_context(socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True))
        raw = stack.enter_context(socket.socket(socket.AF_INET, socket.SOCK_RAW, VRRP))
        print("ready", flush=True)
        sys.stdin.read()
        while select.select([raw], [], [], 0)[0]:
            print(raw.recvfrom(100)[1][0])


def open_socket(sender: str, kind: int, protocol: int = 0) -> socket.socket:
    result = socket.socket(socket.AF_INET6 if ":" in SENDERS[sender] else socket.AF_INET, kind, protocol)
    result.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"vpn" if sender == "vpn" else b"eth1")
    result.bind((SENDERS[sender], 0))
    result.setblocking(False)
    return result


def state(connection: socket.socket) -> int:
    return connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 1)[0]


def probe() -> None:
    attempts = {}
    for sender, target, port in itertools.product(SENDERS, TARGETS, PORTS):
        attempts[sender, target, port] = attempt = open_socket(sender, socket.SOCK_STREAM)
        attempt.connect_ex((TARGETS[target][attempt.family == socket.AF_INET6], port))
    for sender in ("peer", "neighbour", "outside"):
        with open_socket(sender, socket.SOCK_RAW, VRRP) as raw:
            raw.sendto(bytes([0x31, ROUTER_ID]) + bytes(6), (TARGETS["node"][0], 0))
    # A dropped packet causes no event. The kernel answers the others without waiting for any process.
    time.sleep(0.5)
    print(json.dumps([key for key, attempt in attempts.items() if state(attempt) == ESTABLISHED]))


def resume() -> None:
    """Sends on connections that the node has never seen, as after a failover, and prints those that it resets."""
    attempts = {}
    for sender, port in itertools.product(("office", "outside"), PORTS):
        attempts[sender, port] = attempt = open_socket(sender, socket.SOCK_STREAM)
        attempt.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)
        attempt.connect((TARGETS["vip"][0], port))
        # Such a socket begins with a closed window, and would send nothing until a timer expires.
        attempt.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR_WINDOW, OPEN_WINDOWS)
        attempt.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, TCP_REPAIR_OFF_NO_PROBE)
        attempt.send(b"?")
    time.sleep(0.5)
    print(json.dumps([key for key, attempt in attempts.items() if state(attempt) != ESTABLISHED]))


if __name__ == "__main__":
    {"serve": serve, "probe": probe, "resume": resume}[sys.argv[1]]()
