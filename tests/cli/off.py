#!/usr/bin/python3
"""cmonha-ui status --cluster of 16 nodes of which five are off: two accept and say nothing, two have no machine behind their
address, and to one there is no route. Usage, in a network namespace of its own: off.py PATH-TO-cmonha-ui"""
import json
import selectors
import socket
import subprocess
import sys
import time

NODES = [f"192.0.2.{number}" for number in range(1, 14)] + ["198.51.100.2", "198.51.100.3", "203.0.113.1"]
ANSWERING = 11
QUERY_S = 2  # the deadline of the query, QUERY_MS in src/cmonha-ui/cli/status.c; one after the other they would take five times that
STATUS = json.dumps({"role": "follower", "reason": "follower", "shown": False, "version": "0.2.0", "checksum": "a"}).encode()
ANSWER = b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%b" % (len(STATUS), STATUS)


def verdict(good, words):
    print("ok   " if good else "FAIL ", words, flush=True)


def ip(words):
    subprocess.run(["ip", *words.split()], check=True)


ip("link set lo up")
ip("link add far type veth peer name away")
ip("address add 198.51.100.1/24 dev far")
ip("link set far up")
ip("link set away up")
sockets = selectors.DefaultSelector()
for address in NODES[:13]:
    ip(f"address add {address}/32 dev lo")
    sockets.register(socket.create_server((address, 9201)), selectors.EVENT_READ, "listens")
with open("off.conf", "w", encoding="ascii") as config:
    config.write("[cluster]\nvip = 192.0.2.200/24\n")
    for index, address in enumerate(NODES, 1):
        config.write(f"[node n{index}]\naddress = {address}\n")

# One loop serves all nodes, and records when each was asked and when a silent one was given up.
asked: dict[str, float] = {}
given_up: dict[str, float] = {}
sought = ""  # the neighbour table when the first was given up
with open("off.json", "w", encoding="ascii") as output:
    command = subprocess.Popen([sys.argv[1], "status", "--cluster", "--json", "--config", "off.conf"], stdout=output)
while len(given_up) < 2 and (ready := sockets.select(60)):
    for key, _ in ready:
        connection = key.fileobj
        address = connection.getsockname()[0]
        if key.data == "listens":
            sockets.register(connection.accept()[0], selectors.EVENT_READ)
            asked.setdefault(address, time.monotonic())
        elif not connection.recv(65536):
            sockets.unregister(connection)
            if address not in NODES[:ANSWERING]:
                given_up[address] = time.monotonic()
                sought = sought or subprocess.check_output(["ip", "neighbour", "show", "nud", "all"], text=True)
        elif address in NODES[:ANSWERING]:
            connection.sendall(ANSWER)
status = command.wait(60)
with open("off.json", encoding="utf-8") as output:
    nodes = json.load(output)["nodes"]
answered = [node["status"] is not None for node in nodes]
seconds = max(given_up.values()) - min(asked.values())
verdict(status == 1, f"the exit status is 1: {status}")
verdict(answered == [True] * ANSWERING + [False] * 5, f"the nodes that answer: {answered}")
verdict(all(node["fault"] for node in nodes[ANSWERING:]), f"why the others do not: {[node['fault'] for node in nodes[ANSWERING:]]}")
verdict(len(asked) == 13 and max(asked.values()) < min(given_up.values()), f"all at once: {asked}, {given_up}")
verdict(all(f"{address} " in sought for address in NODES[13:15]), f"so are those without a machine: {sought.split()}")
verdict(seconds < 4 * QUERY_S, f"the silent ones are given up after one deadline: {seconds:.1f} s")
