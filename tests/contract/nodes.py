"""What serving nodes show: a reader for each kind of line, or for each line of it."""
import json
import re
import shlex

from lab import FILE
from place import Broken, Skipped, cluster_file, must_match

AT_ONCE = 1  # each node has one shell
FOR_THE_LAB = "only the lab can try it: tests/lab/cases/contract.sh"
OF_THE_LAB = set()  # readers of what depends on systemd, on the package or on other users
TYPES = {"string": str, "number": (int, float), "boolean": bool, "list": list, "object": dict}


# ---------------------------------------------------------------- HTTP

# Too long a path, too large a header, and a request that does not end.
ODD = {"/LONG": ("/" + "a" * 600, ()), "/BIG": ("/leader", ("-H", "X: " + "a" * 9000))}
HALF = "exec 3<>/dev/tcp/127.0.0.1/9201; printf 'GET / HTTP/1.0\\r\\n' >&3; cat <&3; exec 3>&-"


def http(lab, line):
    """WHO METHOD PATH STATUS [TYPE]"""
    who, method, path, status, *kind = line.split()
    if path == "/HALF":
        return must_match(f"^HTTP/1.. {status} ", lab.leader.get(HALF))
    real, more = ODD.get(path, (path, ()))
    plain = who in ("leader", "follower") and real == path and "?" not in path and "/wait" not in path
    for target in [real, real + "?x=1"] if plain else [real]:
        code, found, _ = lab.ask(who, target, method, *more)
        if code != status or kind and found.split(";")[0] != kind[0]:
            raise Broken(f"{target[:40]}: {code} {found}")
    return None


def header(lab, line):
    """Checks a header in the response of the leader, cc1."""
    must_match(f"^{re.escape(line)}\r?$", lab.ask("leader", "/", "GET", "-D", "-")[2])


HEADER = {f"X-Cmonha-{words}": header for words in ("Role: leader", "Reason: leader", "Node: cc1")}


def statistics(lab, line):
    kind, _, name = line.partition(" ")
    found = {"column": list(lab.rows[0]), "row": [f"{row['pxname']}/{row['svname']}" for row in lab.rows]}[kind]
    if name not in found:
        raise Broken(f"there are: {' '.join(found)}")


# ---------------------------------------------------------------- JSON

def members(value, path):
    """Finds all values at the path, and none below a null or empty value. Names may have dots."""
    if not path:
        yield value
    elif path.startswith("[]") and isinstance(value, list):
        for item in value:
            yield from members(item, path[2:].lstrip("."))
    elif isinstance(value, dict):
        name = max((name for name in value if re.match(re.escape(name) + r"(\.|\[|$)", path)), key=len, default=None)
        if name is None:
            raise KeyError(path)
        yield from members(value[name], path[len(name):].lstrip("."))
    elif value is not None:
        raise KeyError(path)


def of_type(value, wanted):
    if wanted not in TYPES:
        return json.dumps(value) == wanted
    return isinstance(value, TYPES[wanted]) and (wanted == "boolean" or not isinstance(value, bool))


def check_member(documents, path, wanted, everywhere, seen):
    """With `everywhere` no document may lack the member; with `seen` one must have it, not null.

    See interface.txt for "?" and "*".
    """
    found = []
    seen = seen and wanted[-1] not in "?*"
    everywhere = everywhere and not wanted.endswith("*")
    wanted = wanted.rstrip("?*")
    for document in documents:
        try:
            found += members(document, path)
        except KeyError as error:
            if everywhere:
                raise Broken(f"there is no {error.args[0]}") from error
    wrong = [value for value in found if value is not None and not of_type(value, wanted)]
    if wrong or seen and all(value is None for value in found):
        raise Broken(f"it is {json.dumps(wrong[0] if wrong else None)[:100]}")


BELOW = {"cmonhachk": "", "status": "check.", "cluster": "nodes[].status."}


def json_member(lab, line):
    """SOURCE PATH TYPE, or a value as type; or that a source has all that /status has."""
    source, path, wanted = line.split(" ", 2)
    if line.endswith("has all of /status"):
        for other in lab.lines:
            if other.startswith("json /status "):
                _, _, path, wanted = other.split(" ", 3)
                check_member(lab.documents[source][:1], BELOW[source] + path, wanted, True, False)
    else:
        check_member(lab.documents[source], path, wanted, source != "status", True)


# ---------------------------------------------------------------- metrics

def metric(lab, line):
    """NAME{LABELS} TYPE; more labels may come."""
    name, labels, kind = re.fullmatch(r"(\w+)(?:\{(.*)\})? (\w+)", line).groups()
    family = re.sub({"counter": "_total$", "info": "_info$", "summary": "_(count|sum)$"}.get(kind, "$"), "", name)
    must_match(f"^# TYPE {family} {kind}$", "\n".join(re.findall(f"^# TYPE {family} .*", lab.metrics, re.M)))
    samples = re.findall(rf"^{name}(?:\{{(.*)\}})? \S+$", lab.metrics, re.M)
    if not any(set((labels or "").split(",")) <= {"", *re.findall(r'(\w+)="', sample)} for sample in samples):
        raise Broken(f"there are: {' '.join(samples) or 'no samples'}")


def word(lab, line):
    name, value = line.split()
    found = re.findall(rf'^{name}\{{\w+="(.*)"\}} ', lab.metrics, re.M)
    if value not in found:
        raise Broken(f"there are: {' '.join(sorted(set(found)))}")


# ---------------------------------------------------------------- commands, exit statuses, texts

def does(command, pattern="", status=0, node="leader"):
    """The reader of a command that is run on the node."""
    def read(lab, _):
        must_match(pattern, getattr(lab, node).get(command, status))
    return read


def well(pattern):
    """Checks what the plugin printed before cc3's controller was stopped."""
    def read(lab, _):
        if lab.well[0] != 0:
            raise Broken(f"exit status {lab.well[0]}: {lab.well[1]}")
        must_match(pattern, lab.well[1])
    return read


def only_booted(read):
    """The reader of a line that needs systemd, a package manager or another user."""
    def read_if_booted(lab, line):
        if not lab.booted:
            raise Skipped(FOR_THE_LAB)
        return read(lab, line)
    OF_THE_LAB.add(read_if_booted)
    return read_if_booted


def drains(words, condition):
    """What status reports of the drain satisfies the condition."""
    def read(lab, _):
        drain = json.loads(lab.while_drained(words, "cmonha-ui status --json || :")[0])["drain"]
        if not condition(drain):
            raise Broken(f"the drain is {drain}")
    return read


def undrains(lab, _):
    must_match('^  "drain": null', lab.while_drained("", "cmonha-ui undrain && cmonha-ui status --json || :")[0])


def verified(pattern):
    """Checks what verify printed before cc3's controller was stopped."""
    def read(lab, _):
        if lab.verified[0] != 0:
            raise Broken(f"exit status {lab.verified[0]}: {lab.verified[1]}")
        must_match(pattern, lab.verified[1])
    return read


def verified_as_json(lab, _):
    must_match("answers 200", " ".join(lab.documents["verify"][0]["seen"]))


PINS = "/run/contract.pins"
OTHER_PIN = "sha256//" + "A" * 43 + "="


def pins(status, pattern, *pin):
    """Checks the pins of two controllers, as the third is stopped."""
    file = cluster_file([("node cc3", "roles", "proxy"), ("cluster", "interface", "eth1"), *pin])
    return does(f"cat >{PINS} <<'END'\n{file}END\ncmonha-ui pins --config {PINS}; status=$?; rm {PINS}; (exit $status)",
                pattern, status)


NO_NETWORK = "systemd-run -q --wait --pipe -p RestrictAddressFamilies=AF_UNIX"
IN_NEW_DIRECTORY = "(cd $(mktemp -d -p /run) && trap 'rm -r $PWD' EXIT && {})"
MONITORING = "cmonha-ui status --cluster --monitoring"
PREVIEW_ROLLBACK = ("cmonha-ui rollback --cluster --dry-run --skip cc2 --skip=cc3"
                    " $(readlink /etc/cmonha-ui/generations/current)")
CLI = {
    "cmonha-ui check --live": does("cmonha-ui check --live", "no errors"),
    "cmonha-ui diff": does("cmonha-ui diff"),
    "cmonha-ui apply": does("cmonha-ui apply"),
    "cmonha-ui apply --force": does("cmonha-ui apply --force"),
    "cmonha-ui apply --cluster": does("cmonha-ui apply --cluster --dry-run --skip cc2 --skip cc3", "^cc1: "),
    "cmonha-ui apply --overwrite":
        does("cmonha-ui apply --cluster --dry-run --overwrite --skip cc2 --skip cc3", "^cc1: "),
    "cmonha-ui apply --skip NODE": does("cmonha-ui apply --cluster --dry-run --skip cc2 --skip=cc3", "^cc1: "),
    "cmonha-ui apply --no-start": does("cmonha-ui apply --no-start"),
    "cmonha-ui apply --wait": does("cmonha-ui apply --wait"),
    "cmonha-ui apply --defer": does("cmonha-ui apply --defer"),
    "cmonha-ui apply --upgrade": does("cmonha-ui apply --upgrade"),
    "cmonha-ui rollback --cluster": does(PREVIEW_ROLLBACK, "the cluster file of this node's generation "),
    "cmonha-ui rollback --skip NODE": does(PREVIEW_ROLLBACK, r"^cc1: (?!(.|\n)*^cc[23]: )"),
    "cmonha-ui rollback --overwrite": does(PREVIEW_ROLLBACK + " --overwrite", "^cc1: "),
    "cmonha-ui rollback --dry-run": does(PREVIEW_ROLLBACK, "^would send "),
    "cmonha-ui status": does("cmonha-ui status", "^node cc1, "),
    "cmonha-ui status --cluster": does("cmonha-ui status --cluster", "^cc1 +leader +leader ", 1),
    "cmonha-ui verify": verified("^ok: .* answers 200 "),
    "cmonha-ui verify --json": verified_as_json,
    "cmonha-ui drain": drains("", lambda drain: drain["until"] - drain["since"] == 1800),
    "cmonha-ui drain --for DURATION": drains("--for 2h", lambda drain: drain["until"] - drain["since"] == 7200),
    "cmonha-ui drain --reason TEXT": drains("--reason='new disk'", lambda drain: drain["reason"] == "new disk"),
    "cmonha-ui drain --force": drains("--force", bool),
    "cmonha-ui undrain": undrains,
    "cmonha-ui retry-s9s": does("cmonha-ui retry-s9s 2>&1", "the login of s9s was not accepted: s9s ", 1),
    "cmonha-ui history": does("cmonha-ui history", " cc3 was drained .*: contract "),
    "cmonha-ui history --since WHEN": does("cmonha-ui history --since 2200-01-01", "^no events"),
    "cmonha-ui history --until WHEN": does("cmonha-ui history --until 2000-01-01", "^no events"),
    "cmonha-ui history --incidents": does("cmonha-ui history --incidents", r"\ASince .* UTC: available "),
    "cmonha-ui history --json": does("cmonha-ui history --json", '"kind": "drain"'),
    "cmonha-ui history --config FILE": does(f"cmonha-ui history --config {FILE}", " cc3 was undrained"),
    "cmonha-ui report": does(IN_NEW_DIRECTORY.format("cmonha-ui report && tar -tf *.tar"), "/pings/cc2-"),
    "cmonha-ui report --output FILE": does(IN_NEW_DIRECTORY.format("cmonha-ui report --output r && tar -tf r"),
                                           "/status.json$"),
    "cmonhachk": does("cmonhachk", "^cc1: leader"),
}
EXIT = {
    "cmonha-ui 0 status: no problems": does("cmonha-ui status"),
    "cmonha-ui 1 status: problems": does("cmonha-ui status", status=1, node="lost"),
    "cmonha-ui 71 operating system": only_booted(does(f"{NO_NETWORK} cmonha-ui render", status=71)),
    "cmonha-ui 77 not root": only_booted(does("setpriv --reuid 65534 --clear-groups cmonha-ui apply", status=77)),
    "cmonha-ui 0 verify: no problems": verified(""),
    "cmonha-ui 1 verify: problems": does("cmonha-ui verify", status=1),
    "cmonha-ui 0 pins: printed": pins(0, r"^\[node cc2\]\npin = sha256//"),
    "cmonha-ui 1 pins: another key than in the file": pins(1, "^.node cc1.\npin = ", ("node cc1", "pin", OTHER_PIN)),
    "cmonhachk 0 leader": does("cmonhachk"),
    "cmonhachk 1 follower": does("cmonhachk", status=1, node="follower"),
    "cmonhachk 2 role unknown": does("cmonhachk", status=2, node="lost"),
    "cmonhachk 77 cannot give up root": only_booted(does("setpriv --bounding-set=-setuid cmonhachk", status=77)),
    "monitoring 0": well(""),
    "monitoring 1": does(MONITORING, status=1),
}
CHECK = "curl -s http://127.0.0.1:9201/"
TEXT = {
    "This node is a leader.": does(CHECK, r"^This node is a leader\."),
    "This node is a follower.": does(CHECK, r"^This node is a follower\.", node="follower"),
    "This node is in an unknown state.": does(CHECK, r"^This node is in an unknown state\.", node="lost"),
    "This controller shows the cluster.": does(CHECK + "controller", r"^This controller shows the cluster\."),
    "verify: OK": verified("^verify: OK"),
    "status: OK": does("cmonha-ui status", "^status: OK"),
    "problem: ": does("cmonha-ui status", "^problem: ", 1, "lost"),
    "cc1: leader (leader) by rpc": does("cmonhachk", r"^cc1: leader \(leader\) by rpc"),
    "CMONHA OK": well("^CMONHA OK: "),
    "CMONHA WARNING": does(MONITORING, "^CMONHA WARNING: ", 1),
    "nodes_answering=": does(MONITORING, r"^CMONHA .* \| (.* )?nodes_answering=3\b", 1),
    " problems=": does(MONITORING, r"^CMONHA .* \| .* problems=[1-9]", 1),
}


# ---------------------------------------------------------------- the machine

def path(lab, line):
    lab.leader.get(f"test -e {line} || test -e {line}.gz")


def unit(lab, line):
    must_match("^LoadState=loaded$", lab.leader.get(f"systemctl show --property=LoadState {line}"))


def haproxy_socket(lab, line):
    """COMMAND: HAProxy's socket takes it, as root, without a word of complaint."""
    ask = ("import socket; s = socket.socket(socket.AF_UNIX); s.connect('/run/cmonha-ui/haproxy.sock'); "
           f"s.sendall({line!r}.encode() + b'\\n'); print(s.recv(999).decode())")
    answer = lab.leader.get(shlex.join(["python3", "-c", ask])).strip()
    if answer and not answer.startswith("Name: HAProxy"):
        raise Broken(answer)


def debconf(lab, line):
    """QUESTION TYPE, where dpkg has installed the package."""
    question, kind = line.split()
    ask = f"echo METAGET {question} type | DEBIAN_FRONTEND=noninteractive debconf-communicate"
    must_match(f"^0 {kind}$", lab.leader.get(ask))


OF_THE_LAB |= {path, unit}
READERS = {
    "cli": CLI, "exit": EXIT, "text": TEXT, "http": http, "header": HEADER, "csv": statistics, "json": json_member,
    "metric": metric, "word": word, "path": path, "unit": unit, "socket": haproxy_socket,
    "debconf": only_booted(debconf),
}
