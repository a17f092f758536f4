"""What the installed programs show without any serving node: a reader for each kind of line, or for each line."""
import json
import re
import subprocess

from commands import CLI
from keys import key, name
from place import REPOSITORY, Broken, cluster_file, must_match
from results import EXIT, HEADER, INPUT, TEXT
from stored import STORED
from templates import tag, template, variable


def path(product, line):
    if not any((product.image / f"{line}{packed}"[1:]).exists() for packed in ("", ".gz")):
        raise Broken("not installed")


def made(product, line):
    """A file that apply makes on a machine with xinetd, or without."""
    server = "systemd" if "/cmonha-ui-check." in line else "xinetd"
    with product.place(cluster_file([("check", "server", server), ("ui", "follow", "yes")])) as place:
        own = (product.templates / "watch.conf").read_text(encoding="utf-8")
        # A generation keeps this template.
        place.write("root/etc/cmonha-ui/templates/watch.conf", own)
        place.run("apply --root {root}")
        if "-former." in line:  # a file for the port that other nodes still use
            place.write("root/var/lib/cmonha-ui/former.conf", "[former]\nport = 9377\nasked = yes\n")
            place.run("apply --root {root} --upgrade")
        found = place.root / line[1:]
        if not (any(found.iterdir()) if found.is_dir() else place.read(f"root{line}") or found.name == "lock"):
            raise Broken("it is empty")


def alert(product, line):
    rules = (product.image / "usr/share/cmonha-ui/monitoring/rules.yml").read_text(encoding="utf-8")
    must_match(f"- alert: {line}$", rules)


WORDS = {"cmonha_role": ["role"], "cmonha_reason": ["reason"], "cmonha_vrrp_state": ["vrrp", "state"],
         "cmonha_problems": ["problems", "kind"]}


def word(product, line):
    """The schema that is installed allows the word."""
    metric, value = line.split()
    schema = json.loads((product.image / "usr/share/cmonha-ui/status.schema.json").read_text(encoding="utf-8"))
    part = schema
    for member in WORDS[metric]:
        part = part.get("items", part)["properties"][member]
        if "$ref" in part:
            part = schema["$defs"][part["$ref"].rsplit("/", 1)[1]]
    if not (value in part["enum"] if "enum" in part else re.search(part["pattern"], value)):
        raise Broken(f"status.schema.json allows only: {part}")


def make(_, line):
    """Looks the target up in make's own list of targets."""
    database = ["make", "-C", REPOSITORY, "-pq", "help"]
    known = subprocess.run(database, capture_output=True, text=True, check=False).stdout
    target = re.search(rf"^{re.escape(line)}:(.*\n)+?\n", known, re.MULTILINE)
    if not target or not re.search(r"^[a-z-]+: \S|^#  recipe to execute", target[0], re.MULTILINE):
        raise Broken("no such target")


AT_ONCE = 8
READERS = {
    "cli": CLI, "exit": EXIT, "text": TEXT, "input": INPUT, "key": key, "name": name, "variable": variable, "tag": tag,
    "template": template, "path": path, "made": made, "word": word, "make": make,
    "stored": STORED, "alert": alert, "header": HEADER,
}
