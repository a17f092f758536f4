"""The places where the programs are tried: a directory for each line, with the image of a machine in it."""
import contextlib
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile

NODES = {"cc1": "10.0.0.101", "cc2": "10.0.0.102", "cc3": "10.0.0.103"}
CLUSTER = {"cluster": {"vip": "10.0.0.200/24", "interface": "lo"}, "ui": {}, "check": {"server": "xinetd"},
           **{f"node {name}": {"address": address} for name, address in NODES.items()}}
LIMIT_S = 60
REPOSITORY = pathlib.Path(__file__).resolve().parents[2]


def check_socket():
    """cmonhachk allows a client less than a second for its request, so it gets none before that has arrived."""
    listener = socket.create_server(("127.0.0.1", 0))
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_DEFER_ACCEPT, LIMIT_S)
    return listener


class Broken(Exception):
    """The line does not hold; the text says what is there instead."""


class Skipped(Exception):
    """The line cannot be tried on this machine; the text says why."""


def cluster_file(changes=(), names=()):
    """Returns a cluster file's text. Each change is (SECTION, KEY, VALUE), and `names` renames the nodes."""
    sections = {name: dict(keys) for name, keys in CLUSTER.items()}
    for section, key, value in changes:
        sections[section][key] = value
    text = "".join(f"[{name}]\n" + "".join(f"{key} = {value}\n" for key, value in keys.items())
                   for name, keys in sections.items())
    return re.sub(r"(?<=\[node )\w+", lambda name: dict(names).get(name[0], name[0]), text)


class Product:
    """What "make install DESTDIR=IMAGE" has installed below `image`."""

    def __init__(self, image):
        self.image = pathlib.Path(image).resolve()
        self.templates = self.image / "usr/share/cmonha-ui/templates"

    @contextlib.contextmanager
    def place(self, cluster=None):
        with tempfile.TemporaryDirectory(prefix="contract.", dir=self.image.parent) as here:
            yield Place(self, pathlib.Path(here), cluster or cluster_file())


class Place:
    """An image of node cc1, on which nothing is applied, as root/; good.conf and bad.conf."""

    def __init__(self, product, here, cluster):
        self.product = product
        self.here = here
        self.root = here / "root"
        shutil.copytree(product.templates, self.root / "usr/share/cmonha-ui/templates")
        self.write("root/etc/cmonha-ui/cluster.conf", cluster)
        self.write("good.conf", cluster)
        self.write("bad.conf", re.sub("vip = .*", "vip = nowhere", cluster))
        self.write("root/etc/services", "ssh 22/tcp\n")
        self.write("root/etc/xinetd.conf", "includedir /etc/xinetd.d\n")
        self.write("root/usr/sbin/xinetd", "").chmod(0o755)
        self.write("root/etc/rc3.d/S01xinetd", "")
        for name in ("root/var/lib/cmonha-ui", "root/etc/xinetd.d", "root/etc/systemd/system"):
            (here / name).mkdir(parents=True)

    def write(self, name, text, mode=0o644):
        path = self.here / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
        path.chmod(mode)
        return path

    def read(self, name):
        try:
            return (self.here / name).read_text(encoding="utf-8")
        except FileNotFoundError as error:
            raise Broken(f"there is no {name}") from error

    def run(self, words, status=0, under=(), stdin=subprocess.DEVNULL):
        """Returns what cmonha-ui prints, or cmonhachk if that is the first word. It must exit with `status`."""
        words = [word.format(here=self.here, root=self.root)
                 for word in (words.split() if isinstance(words, str) else words)]
        program, *rest = words if words[0] == "cmonhachk" else ["cmonha-ui", *words]
        done = subprocess.run([*under, self.product.image / "usr/sbin" / program, *rest], cwd=self.here, text=True,
                              check=False, stdin=stdin, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              timeout=LIMIT_S)
        if done.returncode != status:
            raise Broken(f"{' '.join(words)}: exit status {done.returncode}, not {status}: {brief(done.stdout)}"
                         .replace(f"{self.here}/", ""))
        return done.stdout

    def written(self):
        """All files that the programs may have written, as text."""
        names = sorted(str(path.relative_to(self.here)) for path in self.here.rglob("*") if path.is_file())
        return "".join(f"== {name}\n{self.read(name)}" for name in names
                       if not name.startswith(("root/usr/", "good.", "bad.")))

    def rendered(self, template):
        """Returns what the administrator's own template becomes on cc1."""
        self.write("root/etc/cmonha-ui/templates/haproxy.cfg", template)
        return self.files()["/etc/cmonha-ui/haproxy.cfg"].strip()

    def files(self, words=""):
        """The files of cc1 that render shows, by path."""
        shown = self.run(f"render --root {{root}} --node cc1 {words}")
        parts = re.split(r"^### cc1: (?:a line in )?(.*)\n", shown, flags=re.MULTILINE)
        return dict(zip(parts[1::2], parts[2::2]))


def brief(text):
    """The beginning of an output, on one line."""
    return " / ".join(line.strip() for line in text.splitlines() if line.strip())[:300] or "nothing"


def must_match(pattern, text):
    if not re.search(pattern, text, re.MULTILINE):
        raise Broken(f"no match for {pattern} in: {brief(text)}")
