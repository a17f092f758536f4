"""The commands and their options: what each does, on a machine of its own."""
import pty
import re
import signal
import subprocess

from place import LIMIT_S, Broken, cluster_file, must_match

INIT = "init --vip 10.0.0.200/24 --node cc1=10.0.0.101,cc2=10.0.0.102 --config {here}/new.conf"


def forms(words, line):
    """Yields the words, and also the form OPTION=VALUE if the line has an option with a value."""
    yield words.split()
    option = re.search(r" (--[a-z-]+) [A-Z]", line)
    if option:
        yield words.replace(f"{option[1]} ", f"{option[1]}=").split()


def does(words, *patterns, status=0, before=None, without=None):
    """The reader of a command line: it ends with `status`, and what it prints and writes has all patterns."""
    def read(product, line):
        for form in forms(words, line):
            with product.place() as place:
                if before:
                    place.run(before)
                found = place.run(form, status) + place.written()
                for pattern in patterns:
                    must_match(pattern, found)
                if without and re.search(without, found, re.MULTILINE):
                    raise Broken(f"{' '.join(form)}: there is {without}")
    return read


def other_templates(words, status=0):
    """--templates: the haproxy.cfg of that folder is used."""
    def read(product, line):
        for form in forms(words, line):
            with product.place() as place:
                for file in product.templates.iterdir():
                    place.write(f"own/{file.name}", file.read_text(encoding="utf-8"))
                place.write("own/haproxy.cfg", "# {{mark}} {{name}} {{digest}} by my own folder\n")
                must_match("# Made by cmonha-ui cc1 .* by my own folder", place.run(form, status) + place.written())
    return read


def refuses_template(words):
    """Tests --templates for a command that prints nothing of the folder's files but their errors."""
    def read(product, line):
        for form in forms(words, line):
            with product.place() as place:
                for file in product.templates.iterdir():
                    place.write(f"own/{file.name}", file.read_text(encoding="utf-8") + "{{bogus}}\n")
                must_match("own/haproxy.cfg:[0-9]+: .*bogus", place.run(form, 78))
    return read


def rolls_back(words, *patterns):
    """Tests a rollback after three applies, with the router IDs 61, 62 and 63."""
    def read(product, line):
        for form in forms(words, line):
            with product.place() as place:
                for number in (61, 62, 63):
                    text = cluster_file([("cluster", "virtual_router_id", number)])
                    place.write("root/etc/cmonha-ui/cluster.conf", text)
                    place.run("apply --root {root}")
                found = place.run(form) + place.read("root/etc/cmonha-ui/keepalived.conf")
                for pattern in patterns:
                    must_match(pattern, found)
    return read


def watch(product, _):
    """On a terminal the command shows the table of all nodes until Ctrl-C is pressed."""
    with product.place() as place:
        master, terminal = pty.openpty()
        words = [product.image / "usr/sbin/cmonha-ui", "status", "--cluster", "--watch", "--root", place.root]
        with subprocess.Popen(words, stdin=terminal, stdout=terminal, stderr=terminal, env={"TERM": "xterm"}) as shows:
            shown = b""
            with open(master, "rb", buffering=0) as screen:
                while b"cc3" not in shown and shows.poll() is None:
                    shown += screen.read(4096)
                shows.send_signal(signal.SIGINT)
                shows.wait(LIMIT_S)
    if shows.returncode or b"cc3" not in shown:
        raise Broken(f"exit status {shows.returncode}, shown: {shown.decode()}")


COMMANDS = {
    "init": does(INIT, r"^vip = 10.0.0.200/24$", r"^\[node cc2\]"),
    "init --vip ADDRESS": does(INIT + " --vip 10.0.0.201/24", "^vip = 10.0.0.200/24, 10.0.0.201/24$"),
    "init --node NAME=ADDRESS": does(INIT + " --node cc3=10.0.0.103", r"^\[node cc3\]\naddress = 10.0.0.103"),
    "init --forward LIST": does(INIT + " --forward 81:443,82:80", "^forward = 81:443, ?82:80$"),
    "init --certificate FILE": does(INIT + " --certificate self-signed:cc.example.com", "^shared_login = yes$",
                                    "^certificate = /etc/cmonha-ui/certificate.pem$", "^== certificate.pem$",
                                    "^for cc.example.com, 10.0.0.200,"),
    "init --set SECTION.KEY=VALUE": does(INIT + " --set check.port=9301 --set ui.show=any", "^port = 9301$",
                                         "^show = any$"),
    "init --config FILE": does(INIT, "^== new.conf$"),
    "init --force": does(INIT + " --vip 10.0.0.201/24 --force", "^vip = .*10.0.0.201/24$", before=INIT),
    "check": does("check --root {root}", "no errors"),
    "check FILE": does("check {here}/bad.conf", r"bad.conf:2: \[cluster\] vip:", status=78),
    "check --config FILE": does("check --config {here}/bad.conf", r"bad.conf:2: \[cluster\] vip:", status=78),
    "check --live": does("check --live --root {root}", "no errors"),
    "check --node NAME": does("check --live --root {root} --node cc9", "no node of that name", status=78),
    "check --root DIR": does("check --root {root}", "root/etc/cmonha-ui/cluster.conf: .*no errors"),
    "check --templates DIR": refuses_template("check --live --root {root} --templates {here}/own"),
    "render": does("render --root {root}", "^### cc1: /etc/cmonha-ui/haproxy.cfg$"),
    "render --all": does("render --root {root} --all", "^### cc1: ", "^### cc3: "),
    "render --output DIR": does("render --root {root} --output {here}/out", "^== out/keepalived.conf$"),
    "render --config FILE": does("render --root {root} --config {here}/good.conf", "^### cc1: "),
    "render --node NAME": does("render --root {root} --node cc2", "^### cc2: ", without="^### cc1: "),
    "render --root DIR": does("render --root {root}", "^### cc1: "),
    "render --templates DIR": other_templates("render --root {root} --templates {here}/own"),
    "diff": does("diff --root {root}", r"^\+\+\+ .*/root/etc/cmonha-ui/haproxy.cfg$", status=1),
    "diff --config FILE": does("diff --root {root} --config {here}/bad.conf", "bad.conf:2: ", status=78),
    "diff --node NAME": does("diff --root {root} --node cc2", r"^\+# Made by cmonha-ui for node cc2", status=1),
    "diff --root DIR": does("diff --root {root}", r"^\+\+\+ .*/root/etc/services$", status=1),
    "diff --templates DIR": other_templates("diff --root {root} --templates {here}/own", 1),
    "apply": does("apply --root {root}", "^== root/etc/cmonha-ui/haproxy.cfg$"),
    "apply --dry-run": does("apply --root {root} --dry-run", r"^\+\+\+ .*/root/etc/cmonha-ui/haproxy.cfg$",
                            without="^== root/etc/cmonha-ui/haproxy.cfg$"),
    "apply --force": does("apply --root {root} --force", "^== root/etc/cmonha-ui/haproxy.cfg$"),
    "apply --no-start": does("apply --root {root} --no-start", "^== root/etc/cmonha-ui/haproxy.cfg$"),
    "apply --upgrade": does("apply --root {root} --upgrade", "^== root/etc/cmonha-ui/haproxy.cfg$",
                            before="apply --root {root}"),
    "apply --config FILE": does("apply --root {root} --config {here}/bad.conf", "bad.conf:2: ", status=78),
    "apply --node NAME": does("apply --root {root} --node cc2", "^# Made by cmonha-ui for node cc2"),
    "apply --root DIR": does("apply --root {root}", "^== root/etc/cmonha-ui/keepalived.conf$"),
    "apply --templates DIR": other_templates("apply --root {root} --templates {here}/own"),
    "rollback": rolls_back("rollback --root {root}", "^\tvirtual_router_id 62$"),
    "rollback NUMBER": rolls_back("rollback --root {root} 1", "^\tvirtual_router_id 61$"),
    "rollback --list": rolls_back("rollback --root {root} --list", r"^\W*1 .*first apply$",
                                  r"^ *(\* *3|3 *\*) .* = 63$", "^\tvirtual_router_id 63$"),
    "rollback --force": rolls_back("rollback --root {root} --force", "^\tvirtual_router_id 62$"),
    "rollback --root DIR": rolls_back("rollback --root {root}", "^\tvirtual_router_id 62$"),
    "verify --config FILE": does("verify --config {here}/bad.conf", "bad.conf:2: ", status=78),
    "verify --node NAME": does("verify --config {here}/good.conf --node cc9", "no node of that name", status=78),
    "status": does("status --root {root}", "^node cc1, ", status=1),
    "status --json": does("status --root {root} --json", '"node": "cc1"', status=1),
    "status --cluster": does("status --cluster --root {root}", "^critical: ", status=1),
    "status --monitoring": does("status --cluster --monitoring --root {root}", "^CMONHA CRITICAL: ", status=2),
    "status --watch": watch,
    "status --config FILE": does("status --config {here}/bad.conf", "bad.conf:2: ", status=78),
    "status --node NAME": does("status --root {root} --node cc2", "^node cc2, ", status=1),
    "status --root DIR": does("status --root {root}", "^node cc1, ", status=1),
    "status --templates DIR": refuses_template("status --root {root} --templates {here}/own"),
    "targets": does("targets --root {root}", '"10.0.0.101:9201"'),
    "targets --config FILE": does("targets --config {here}/good.conf", '"10.0.0.101:9201"'),
    "targets --root DIR": does("targets --root {root}", '"10.0.0.101:9201"'),
    "certificate": does("certificate --root {root}", "^== root/etc/cmonha-ui/certificate.pem$", "BEGIN CERTIFICATE"),
    "certificate NAME": does("certificate --root {root} cc.example.com", "cc.example.com, 10.0.0.200"),
    "certificate --output FILE": does("certificate --root {root} --output {here}/ui.pem", "^== ui.pem$"),
    "certificate --enable": does("certificate --root {root} --enable", "^shared_login = yes$", "BEGIN CERTIFICATE"),
    "certificate --force": does("certificate --root {root} --force", "^Wrote ", before="certificate --root {root}"),
    "certificate --config FILE": does("certificate --config {here}/bad.conf", "bad.conf:2: ", status=78),
    "certificate --root DIR": does("certificate --root {root}", "^== root/etc/cmonha-ui/certificate.pem$"),
    "pins": does("pins --root {root}", "controller of cc1", status=69),
    "pins --config FILE": does("pins --config {here}/good.conf", "controller of cc1", status=69),
    "pins --root DIR": does("pins --root {root}", "controller of cc1", status=69),
    "remove": does("remove --root {root}", without="^== root/etc/cmonha-ui/haproxy.cfg$",
                   before="apply --root {root}"),
    "remove --root DIR": does("remove --root {root}", "^== root/etc/cmonha-ui/cluster.conf$",
                              before="apply --root {root}", without="^== root/etc/cmonha-ui/haproxy.cfg$"),
    "hook": does("hook", "usage: cmonha-ui hook", status=64),
    "help": does("help", "^usage: cmonha-ui COMMAND", "^  apply "),
    "help config": does("help config", "^ *virtual_router_id = "),
    "version": does("version", r"^cmonha-ui \d+\.\d+\.\d+$"),
    "--help": does("--help", "^usage: cmonha-ui COMMAND"),
    "-h": does("-h", "^usage: cmonha-ui COMMAND"),
    "--version": does("--version", r"^cmonha-ui \d+\.\d+\.\d+$"),
    "-V": does("-V", r"^cmonha-ui \d+\.\d+\.\d+$"),
}
COMMANDS.update({words: does(words, f"^usage: cmonha-ui {command} ?")
                 for command in {words.split()[0] for words in COMMANDS if words[0] != "-"}
                 | {"drain", "undrain", "history", "report", "retry-s9s"}
                 for words in (f"help {command}", f"{command} --help")})
CHECKS = {
    "": does("cmonhachk", r"unknown \((refused|no-answer)\) by rpc", status=2),
    "--config FILE": does("cmonhachk --config {here}/good.conf", r"^cc1: unknown \(refused\)", status=2),
    "--node NAME": does("cmonhachk --config {here}/good.conf --node cc2", "^cc2: ", status=2),
    "--source WORD": does("cmonhachk --config {here}/good.conf --source s9s", "by s9s in", status=2),
    **{f"--source {word}": does(f"cmonhachk --config {{here}}/good.conf --source {word}", "^cc1: ", status=2)
       for word in ("rpc", "s9s", "auto")},
    "--json": does("cmonhachk --config {here}/good.conf --json", '^  "role": "unknown"', status=2),
    "--end-with-parent": does("cmonhachk --config {here}/good.conf --end-with-parent", "^cc1: ", status=2),
    "--help": does("cmonhachk --help", "^Usage: cmonhachk", "--end-with-parent"),
    "--version": does("cmonhachk --version", r"^cmonhachk \d+\.\d+\.\d+$"),
}
CLI = {**{f"cmonha-ui {words}": how for words, how in COMMANDS.items()},
       **{f"cmonhachk {words}".strip(): how for words, how in CHECKS.items()}}
