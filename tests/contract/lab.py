"""Three nodes, of the lab or of tests/hosts, and what they answer."""
import concurrent.futures
import csv
import json
import re
import shlex
import subprocess
import time

from place import NODES, Broken, brief, cluster_file

VIP = "10.0.0.200"
FILE = "/run/contract.conf"
LIMIT_S = 60


class Shell:
    """A shell in a node, which stays: entering one takes longer than most questions."""

    def __init__(self, lab, node):
        self.process = subprocess.Popen([lab, "exec", node, "bash"], text=True, stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE)

    def run(self, command):
        """Returns the exit status and the output, standard error included."""
        self.process.stdin.write(f"{{ {command}\n}} </dev/null 2>&1; printf '\\n\\1%d\\n' $?\n")
        self.process.stdin.flush()
        output = ""
        for line in self.process.stdout:
            if line.startswith("\1"):
                return int(line[1:]), output[:-1]
            output += line
        raise ConnectionError("the shell in the node has ended")

    def get(self, command, status=0):
        """Returns the output. Another exit status breaks the contract."""
        found, output = self.run(command)
        if found != status:
            raise Broken(f"{command}: exit status {found}, not {status}: {brief(output)}")
        return output

    def wait_for(self, command, text):
        end = time.monotonic() + LIMIT_S
        while text not in self.run(command)[1]:
            if time.monotonic() > end:
                raise TimeoutError(f"{command}: no {text}")
            time.sleep(0.1)

    def end(self):
        self.process.stdin.close()
        self.process.wait()


class Nodes:
    """Three serving nodes, with a shell in each. The lab's are booted: they have systemd, a package manager and other
    users."""

    booted = True

    def __init__(self, lab):
        self.shells = {name: Shell(lab, name) for name in ("client", *NODES)}
        self.leader, self.follower, self.lost = (self.shells[name] for name in NODES)

    def close(self):
        for shell in self.shells.values():
            shell.end()


class Hosts(Nodes):
    """The nodes of tests/hosts, of which cc1 leads. cc3's controller is stopped meanwhile: its role is unknown."""

    booted = False

    def __init__(self, lines):
        super().__init__("host")
        self.lines = lines

    def __enter__(self):
        self.well = self.leader.run("cmonha-ui status --cluster --monitoring")
        self.verified = self.leader.run("cmonha-ui verify")
        drained = self.while_drained("--reason contract", "curl -s http://127.0.0.1:9201/status",
                                     "cmonha-ui status --json || :", "curl -s http://127.0.0.1:9201/metrics")
        self.lost.get("systemctl stop cmon.service")
        self.lost.wait_for("curl -s http://127.0.0.1:9201/status", '"kind": "controller"')
        # This file has a node that does not exist, and a check that systemd serves.
        other = f"--json --config {FILE} 2>/dev/null"
        nobody = cluster_file([("check", "server", "systemd"), ("cluster", "interface", "eth1")])
        self.leader.get(f"cat >{FILE} <<'END'\n{nobody}[node nobody]\naddress = 10.0.0.109\nEND")
        each = [self.shells[name] for name in NODES]
        self.metrics = "".join(node.get("curl -s http://127.0.0.1:9201/metrics") for node in each)
        self.documents = {
            "/status": [json.loads(node.get("curl -s http://127.0.0.1:9201/status")) for node in each],
            "status": [json.loads(node.run(f"cmonha-ui status {words}")[1])
                       for node, words in [*((node, "--json") for node in each), (self.leader, other)]],
            "cluster": [json.loads(self.leader.run(f"cmonha-ui status --cluster {other}")[1])],
            "targets": [json.loads(self.leader.get("cmonha-ui targets"))],
            "history": [json.loads(self.leader.get(f"cmonha-ui history {other}"))],
            "/history": [json.loads(self.leader.get("curl -s http://127.0.0.1:9201/history"))],
            "cmonhachk": [json.loads(self.leader.get("cmonhachk --json"))]}
        self.metrics += drained[2]
        self.documents["/status"] += [json.loads(drained[0]), self.with_follow()]
        self.documents["status"].append(json.loads(drained[1]))
        self.documents["verify"] = [json.loads(self.leader.run("cmonha-ui verify --json 2>/dev/null")[1])]
        self.leader.wait_for("curl -s http://127.0.0.1:9201/ports", '"error": "')
        self.documents["/ports"] = [json.loads(self.leader.get("curl -s http://127.0.0.1:9201/ports"))]
        self.passwords = dict(re.findall(r"^(\w+) (.*)$", self.leader.get("cat /etc/cmonha-ui/stats.passwords"), re.M))
        self.rows = list(csv.DictReader(self.ask("stats", "/;csv")[2].removeprefix("# ").splitlines()))
        status, metrics = self.with_certificate("/status", "/metrics")
        # Such a node lacks keepalived's unit, which the lines demand of every document, so only its new member counts.
        balanced = self.with_certificate("/status", "/metrics", edit="s/^vip.*/vip = none/")
        self.documents["/status"].append({**json.loads(balanced[0]), **json.loads(status)})
        self.metrics += metrics + balanced[1]
        return self

    def with_certificate(self, *paths, edit=""):
        """Returns what the check of cc3 answers while that node serves a certificate. `edit` is for sed."""
        node, pem, applied = self.lost, "/run/contract.pem", "/var/lib/cmonha-ui/cluster.conf"
        node.get(f"cmonha-ui certificate --output {pem} cc.example.com")
        node.get(f"sed -e '{edit}' -e '/^.ui.$/a certificate = {pem}' {applied} >{FILE}")
        try:
            node.get(f"cmonha-ui apply --config {FILE} 2>&1")
            node.wait_for("curl -s http://127.0.0.1:9201/status", '"not_after"')
            return [node.get(f"curl -s http://127.0.0.1:9201{path}") for path in paths]
        finally:
            node.get(f"rm {pem} {FILE}; cmonha-ui apply 2>&1")

    def with_follow(self):
        """Returns the status of a check whose file has follow = yes, which only then reports on the web UI."""
        text = cluster_file([("ui", "follow", "yes"), ("cluster", "interface", "eth1")])
        self.leader.get(f"cat >{FILE} <<'END'\n{text}END")
        return json.loads(self.leader.run(f"cmonhachk --json --config {FILE} 2>/dev/null")[1])

    def while_drained(self, words, *commands):
        """Drains cc3, which the majority can spare, with these words, and returns the commands' outputs there."""
        node = self.lost
        node.get(f"cmonha-ui drain {words}")
        try:
            node.wait_for("curl -s http://127.0.0.1:9201/status", '"until"')
            return [node.get(f"{{ {command}; }} 2>/dev/null") for command in commands]
        finally:
            node.run("cmonha-ui undrain")
            node.wait_for("curl -s http://127.0.0.1:9201/status", '"state": "backup"')

    def __exit__(self, *_):
        self.leader.run(f"rm -f {FILE}")
        self.lost.get("systemctl start cmon.service")
        self.lost.wait_for("curl -s http://127.0.0.1:9201/", "This node is a follower.")
        self.close()

    def ask(self, who, path, method="GET", *more):
        """Returns status code, type and body. `who` is the node that is asked, or the client that asks the leader."""
        client, url = self.leader, f"http://{NODES['cc1']}"
        words = ["curl", "-s", "-m", str(LIMIT_S), "-w", r"\n%{http_code} %{content_type}"]
        if who in ("stats", "admin", "nobody"):
            url += ":9600"
            words += ["-u", f"{who}:{self.passwords[who]}"] if who in self.passwords else []
        elif who == "ui":
            # The lab's nodes have nftables. The hosts lack it, so their users open port 81.
            has_nft = self.leader.run("test -e /usr/sbin/nft")[0] == 0
            client, url = self.shells["client"], f"https://{VIP}" if has_nft else f"https://{VIP}:81"
            words += ["-k"]
        else:
            client = self.shells["client"] if who == "stranger" else client
            url = f"http://{NODES[{'follower': 'cc2', 'unknown': 'cc3'}.get(who, 'cc1')]}:9201"
        words += ["-I"] if method == "HEAD" else ["-X", method]
        body, _, last = client.get(shlex.join([*words, *more, url + path])).rpartition("\n")
        code, _, kind = last.partition(" ")
        return code, kind, body


def start_hosts():
    """Starts three hosts inside tests/hosts/run, with the cluster file of the lab's nodes."""
    subprocess.run(["env", "HOSTS_ELECTIONS=no", "host", "up", *NODES], check=True)
    text = cluster_file([("cluster", "interface", "eth1"), ("ui", "forward", "81:80"), ("check", "server", "auto")])
    # A keepalived that needs version 2 gets the line that the check asks for.
    start = """cd /etc/cmonha-ui && cat >cluster.conf && systemctl start cmon || exit
        ! cmonha-ui check --live 2>&1 | grep -q vrrp_version || sed -i '/^vip/a vrrp_version = 2' cluster.conf
        cmonha-ui apply >/dev/null"""

    def start_node(name):
        subprocess.run(["host", "exec", name, "sh", "-c", start], input=text, text=True, check=True)

    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(start_node, NODES))
    shell = Shell("host", "cc1")
    shell.wait_for("cmonha-ui status --cluster --monitoring", "CMONHA OK")
    shell.end()
