"""Exit statuses, the texts that scripts look for, and what cmonhachk does with its input."""
import fcntl
import os
import socket
import subprocess
import sys
import time

from commands import INIT, does
from place import LIMIT_S, REPOSITORY, Broken, check_socket, cluster_file, must_match


def locked(product, _):
    with product.place() as place, open(place.write("root/var/lib/cmonha-ui/lock", ""), "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        place.run("apply --root {root}", 75)


def linked(command, status):
    """A folder of the image leads out of it, where nothing is changed."""
    def read(product, _):
        with product.place() as place:
            place.run("apply --root {root}")
            (place.root / "etc/xinetd.d").rename(place.here / "outside")
            (place.root / "etc/xinetd.d").symlink_to(place.here / "outside")
            place.run(f"{command} --root {{root}}", status)
    return read


def agent_on_terminal(product, _):
    master, terminal = os.openpty()
    with product.place() as place, open(master, "rb"), open(terminal, "rb") as typed:
        place.run("hook cluster-agent", 76, stdin=typed)


def no_files_left(product, _):
    """A server that the operating system gives no more than one descriptor."""
    with product.place() as place, socket.create_server(("127.0.0.1", 0)) as listener:
        under = ["env", "ASAN_OPTIONS=detect_leaks=0", "prlimit", "--nofile=4"]  # the search for leaks needs one too
        place.run("cmonhachk --config {here}/good.conf", 71, under=under, stdin=listener)


def full_output(product, _):
    with product.place() as place:
        place.run("cmonhachk --help", 74, under=["sh", "-c", 'exec "$@" >/dev/full', "sh"])


EXIT = {
    "cmonha-ui 64 usage error": does("check --bogus", status=64),
    "cmonha-ui 64 unknown command": does("bogus", status=64),
    "cmonha-ui 1 diff: differences": does("diff --root {root}", status=1),
    "cmonha-ui 0 diff: none": does("diff --root {root}", before="apply --root {root}"),
    "cmonha-ui 0 version": does("version"),
    "cmonha-ui 73 init: the file exists": does(INIT, status=73, before=INIT),
    "cmonha-ui 73 render: cannot write": does("render --root {root} --output {here}/good.conf", status=73),
    "cmonha-ui 78 the cluster file is invalid": does("check {here}/bad.conf", status=78),
    "cmonha-ui 76 the other end is not apply --cluster": agent_on_terminal,
    "cmonha-ui 75 another instance is running": locked,
    "cmonha-ui 1 status: problems": does("status --root {root}", status=1),
    "cmonha-ui 69 apply: failed": linked("apply", 69),
    "cmonha-ui 69 diff: failed": linked("diff", 69),
    "cmonha-ui 69 pins: failed": does("pins --root {root}", status=69),
    "cmonha-ui 70 remove --root: not everything": linked("remove", 70),
    "cmonha-ui 64 drain: no such duration": does("drain --for 721h", "--for must be", status=64),
    "cmonha-ui 69 rollback: no earlier file": does("rollback --root {root}", status=69, before="apply --root {root}"),
    "cmonha-ui 78 verify: the cluster file is invalid": does("verify --config {here}/bad.conf", status=78),
    "cmonhachk 74 cannot write its output": full_output,
    "cmonhachk 2 role unknown": does("cmonhachk --config {here}/good.conf", status=2),
    "cmonhachk 64 usage error": does("cmonhachk --bogus", status=64),
    "cmonhachk 71 operating system": no_files_left,
    "cmonhachk 78 the cluster file is invalid": does("cmonhachk --config {here}/bad.conf", status=78),
    "monitoring 2": does("status --cluster --monitoring --root {root}", status=2),
    "monitoring 3": does("status --cluster --monitoring --config {here}/bad.conf", status=3),
}
TEXT = {
    "bad.conf:2: [cluster] vip:": does("check bad.conf", r"^bad.conf:2: \[cluster\] vip: ", status=78),
    "problem: ": does("status --root {root}", "^problem: ", status=1),
    "CMONHA UNKNOWN": does("status --cluster --monitoring --config {here}/bad.conf", "^CMONHA UNKNOWN: ", status=3),
    "CMONHA CRITICAL": does("status --cluster --monitoring --root {root}", "^CMONHA CRITICAL: ", status=2),
}


def answers(product, listens, cluster=None, path="/metrics"):
    """The answers of a cmonhachk whose input is one connection, or a listening socket that two clients use."""
    def ask():
        client = socket.create_connection(listener.getsockname(), LIMIT_S)
        client.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
        return client

    def read(client):
        with client:
            return b"".join(iter(lambda: client.recv(65536), b"")).decode()

    with product.place(cluster) as place, check_socket() as listener:
        first = ask()
        given = listener.dup() if listens else listener.accept()[0]
        words = [product.image / "usr/sbin/cmonhachk", "--config", place.here / "good.conf"]
        with subprocess.Popen(words, stdin=given) as process:
            given.close()
            try:
                return [read(first), read(ask())] if listens else [read(first)]
            except TimeoutError as error:
                raise Broken("a client gets no answer") from error
            finally:
                process.terminate()


def listening(product, _):
    for text in answers(product, True):
        must_match("^HTTP/1.. 200 ", text)


def connection(product, _):
    must_match("^HTTP/1.. 200 ", answers(product, False)[0])


# Lines are tried side by side, so each controller needs a port of its own, and the one below it.
RPC_PORTS = {"X-Cmonha-Loopback: yes": "9521", "X-Cmonha-Moved: 1": "9523"}


def on_loopback(product, line):
    """Checks a node whose controller of release 2.6 listens on 127.0.0.1 alone."""
    port = RPC_PORTS[line]
    text = cluster_file([("check", "rpc_port", port), ("check", "listener_users", os.geteuid()),
                         ("check", "deadline", "10s")])  # each process has one round, also on a busy machine
    with product.place(text) as place:
        words = [sys.executable, REPOSITORY / "tests/sim/cmon-sim", "--name", "cc1", "--address", "10.0.0.101",
                 "--no-ha", "--rpc-bind", "127.0.0.1", "--rpc-port", port, "--release", "2.6", "--ui-port", "off",
                 "--state-dir", "."]
        with subprocess.Popen(words, cwd=place.here) as controller:
            end = time.monotonic() + LIMIT_S
            while f"\n{line}\r" not in (found := answers(product, False, text, "/controller")[0]):
                if time.monotonic() > end or controller.poll() is not None:
                    break
                time.sleep(0.1)
            controller.terminate()
    must_match(f"^{line}\r$", found)


HEADER = dict.fromkeys(RPC_PORTS, on_loopback)
INPUT = {"cmonhachk a listening socket": listening, "cmonhachk one connection": connection}
