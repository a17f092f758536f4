"""Decides what the role does on one host, from the variables and from what facts.py has found on all nodes.

It runs on the control machine, reads a request of tasks/main.yml on standard input, and prints JSON. All hosts of a
batch plan from the same facts, so they agree on the order and on the node that makes each secret.

It is a script because a role's plugins are not loaded inside a collection, nor a collection's outside of one.
"""

from __future__ import annotations

import dataclasses
import ipaddress
import json
import re
import socket
import sys
from typing import Any, Callable

from ansible.module_utils.common import validation  # type: ignore
from cryptography import x509  # Ansible itself depends on it.

from judge_change import new_problems

CONFIG = "/etc/cmonha-ui/"
STATE = "/var/lib/cmonha-ui/"
SELF_SIGNED = CONFIG + "certificate.pem"
PASSWORDS = CONFIG + "stats.passwords"
FRAGMENTS = {"haproxy_rules": CONFIG + "templates/haproxy-rules.cfg",
             "haproxy_global": CONFIG + "templates/haproxy-global.cfg"}
# These keys of [ui] keep the cluster's values unless a variable sets them.
KEPT = ("forward", "follow", "certificate", "key", "shared_login", "fragments")
# Nodes that differ in these keys, or in the nodes that they know, report each other until all have had their turn.
SHARED = {"cluster": ("vip", "virtual_router_id", "vrrp_version", "advert_interval"), "check": ("port",),
          "node": ("address", "roles")}


class Refusal(Exception):
    """The play must change no node; the text says why."""


@dataclasses.dataclass
class Host:
    name: str
    address: str
    settings: dict[str, Any]
    state: str
    facts: dict[str, Any]  # empty if the host could not be read

    def fact(self, name: str) -> Any:
        return self.facts.get(name)

    def section(self, name: str) -> dict[str, str]:
        return (self.fact("sections") or {}).get(name, {})

    def kept(self) -> dict[str, str]:
        return {key: value for key, value in self.section("ui").items() if key in KEPT}

    def is_broken(self) -> bool:
        """Returns whether the node still has a problem that came with the change of an earlier play."""
        trial, health = self.fact("trial"), self.fact("health")
        return bool(trial and health and trial["must_be_well"] and new_problems(health, trial))


def words(value: str) -> list[str]:
    """The items of a list have commas or spaces between them."""
    return value.replace(",", " ").split()


def shared_settings(sections: dict[str, dict[str, str]]) -> set[tuple[str, str, str]]:
    return {(name, key, "".join(words(value))) for name, keys in sections.items() for key, value in keys.items()
            if key in SHARED.get(name.split()[0], ())}


def spell(value: Any, key: str = "") -> str:
    """Returns a YAML value as the cluster file has it. YAML reads the word "off" as false."""
    if isinstance(value, list):
        return ", ".join(spell(item) for item in value)
    if isinstance(value, bool):
        return "yes" if value else "off" if key in ("stats", "client_connections") else "no"
    return "" if value is None else str(value)


def spell_all(keys: dict[str, Any] | None) -> dict[str, str]:
    return {key: spell(value, key) for key, value in (keys or {}).items() if value is not None}


def require(variable: str, holds: Any, rule: str) -> None:
    if not holds:
        raise Refusal(f"cmonha_ui_{variable}: {rule}")


def convert(variable: str, value: Any, check: Callable[[Any], Any], kind: str) -> Any:
    try:
        return check(value)
    except (TypeError, ValueError):
        raise Refusal(f"cmonha_ui_{variable}: must be {kind}") from None


def as_boolean(value: Any) -> Any:
    """Returns True or False for every spelling that Ansible accepts, and any other value as it is."""
    try:
        return value != "" and validation.check_type_bool(value)
    except TypeError:
        return value


def read_variables(given: dict[str, Any]) -> dict[str, Any]:
    """An INI inventory and --extra-vars give strings, and Ansible's check of the arguments converts only a copy."""
    request = dict(given)
    for name in ("follow", "shared_login", "forward", "certificate", "certificate_key"):
        request[name] = as_boolean(given[name])
    for name in ("follow", "shared_login"):
        require(name, request[name] in (None, True, False), "must be true or false")
    if request["forward"] is False:
        request["forward"] = ""
    names = convert("certificate_names", given["certificate_names"] or [], validation.check_type_list, "a list")
    request["certificate_names"] = [str(name).strip() for name in names]
    # A fragment's text may be a secret, so the request only says whether it is empty. None keeps the nodes' file.
    request["fragments"] = {name: has_lines for name, has_lines in given["fragments"].items() if has_lines is not None}
    request["settings"] = convert("settings", given["settings"] or {}, validation.check_type_dict, "a dictionary")
    return request


def read_host(given: dict[str, Any]) -> Host:
    """Ansible has not checked the variables of a host that --limit leaves out."""
    host = Host(**given)
    require("state", host.state in ("present", "absent"), f"must be present or absent for {host.name}")
    host.settings = convert("node_settings", host.settings or {}, validation.check_type_dict,
                            f"a dictionary for {host.name}")
    return host


def check_package_variables(request: dict[str, Any], manager: str) -> None:
    repository, package, suffix = request["repository"], request["package"], {"apt": ".deb", "dnf": ".rpm"}[manager]
    require("repository", re.match("https?://", repository or "") or not (repository or request["key"]),
            "the URL of the signed repository is required")
    require("key", request["key"] or not repository, "the file with the public key of the repository is required")
    require("package", not package or package.endswith(suffix), f"must be a {suffix} file for {manager}")
    require("version", not (package and request["version"]), "must be empty if cmonha_ui_package is a file")
    require("version", re.fullmatch(r"(latest|\d+\.\d+\.\d[\w.+~-]*)?", spell(request["version"])),
            "must be a version such as 0.9.0, latest, or empty")


def check_cluster_variables(request: dict[str, Any]) -> None:
    settings, forward = request["settings"], r"\d+:\d+(/[a-z]+)?"
    require("forward", all(re.fullmatch(forward, item) for item in words(spell(request["forward"]))),
            "must be LISTEN:PORT in quotes, a list of them, or empty")
    require("settings", set(settings) <= {"cluster", "ui", "check"}
            and all(isinstance(keys or {}, dict) for keys in settings.values()),
            "may have the sections cluster, ui and check, each with settings and their values")
    require("passwords", request["password_users"] in ([], ["admin", "stats"], ["stats", "admin"]),
            "must have the users admin and stats, each with one line of 1 to 128 characters, or be empty")
    require("certificate", isinstance(request["certificate"] or "", str), "must be self-signed, a file, or empty")
    for key in ("forward", "follow", "certificate", "shared_login"):
        require(key, not (request[key] and key in (settings.get("ui") or {})),
                f"must be unset if cmonha_ui_settings has the setting {key}")
    require("certificate_key", not request["certificate_key"] or is_file(request["certificate"]),
            "needs a file in cmonha_ui_certificate")
    require("certificate_names", all(re.fullmatch(r"[\w*.:-]+", name) for name in request["certificate_names"]),
            "must be DNS names or addresses, as a list or with commas between them")


def can_share_logins(ui: dict[str, str]) -> bool:
    """Returns whether shared_login has an effect with these keys, by the same rule as "cmonha-ui init"."""
    return ((ui.get("follow") == "yes" or ui.get("show") == "any")
            and not all(forward.endswith("/tcp") for forward in words(ui.get("forward") or "81:443")))


def is_file(certificate: str | None) -> bool:
    return bool(certificate) and certificate != "self-signed"


def normalize(name: str) -> str:
    """An IPv6 address has many spellings, and a DNS name has no case."""
    try:
        return str(ipaddress.ip_address(name))
    except ValueError:
        return name.lower()


def parse_vips(request: dict[str, Any]) -> list[str]:
    if spell(request["vip"]).lower() == "none":
        return []
    try:
        return [str(ipaddress.ip_interface(vip).ip) for vip in words(spell(request["vip"])) or [""]]
    except ValueError:
        raise Refusal("cmonha_ui_vip: the virtual IP, as ADDRESS or ADDRESS/LENGTH, is required; "
                      "write none behind a load balancer") from None


def resolve(host: Host, vip: str) -> str:
    """Returns the host's one address; if it has several, the one of the virtual IP's family, or else IPv4."""
    remedy = f"set cmonha_ui_address of {host.name} to its address in the cluster"
    try:
        found = sorted({str(entry[4][0]) for entry in socket.getaddrinfo(host.address, None)})
    except (OSError, UnicodeError) as error:
        raise Refusal(f"{host.address} has no address ({error}): {remedy}") from None
    fitting = [address for address in found if (":" in address) == (":" in vip)] or found
    if len(fitting) > 1 or fitting[0].startswith("127.") or fitting[0] == "::1":
        raise Refusal(f"{host.address} is {' and '.join(fitting)} on the control machine: {remedy}")
    return fitting[0]


def is_from_ca(pem: str | None) -> bool:
    try:
        parsed = x509.load_pem_x509_certificate((pem or "").encode())
    except ValueError:
        return False
    return parsed.issuer != parsed.subject


class Certificate:
    """A node's certificate.pem. It raises ValueError if that has no certificate."""

    def __init__(self, host: Host) -> None:
        self.host, self.pem = host, host.fact("own_certificate") or ""
        parsed = x509.load_pem_x509_certificate(self.pem.encode())
        names = [name for extension in parsed.extensions if isinstance(extension.value, x509.SubjectAlternativeName)
                 for name in extension.value]
        self.addresses = [str(name.value) for name in names if isinstance(name, x509.IPAddress)]
        self.names = [name.value.lower() for name in names if isinstance(name, x509.DNSName)] + self.addresses
        self.is_self_signed = parsed.issuer == parsed.subject
        self.is_in_use = host.fact("is_applied") and host.section("ui").get("certificate") == SELF_SIGNED
        self.end = getattr(parsed, "not_valid_after_utc", None) or parsed.not_valid_after

    def fits(self, names: list[str], vips: list[str]) -> bool:
        """The role replaces only what cmonha-ui can have made: it is self-signed, and names any virtual IP."""
        is_own = self.is_self_signed and (self.addresses or self.host.section("cluster").get("vip") == "none")
        return not is_own or {*map(normalize, names), *vips} <= set(self.names)


def read_certificates(hosts: list[Host]) -> list[Certificate]:
    """Returns the latest first. A file that no node uses counts only if there are no others."""
    found = []
    for host in hosts:
        try:
            found.append(Certificate(host))
        except ValueError:
            continue
    return sorted([one for one in found if one.is_in_use] or found, key=lambda one: one.end, reverse=True)


class Planner:
    def __init__(self, request: dict[str, Any]) -> None:
        self.request = read_variables(request)
        self.hosts = [read_host(host) for host in request["hosts"]]
        for name in request["batch"]:
            require("hosts", any(host.name == name for host in self.hosts),
                    f"must have every host of the play, and does not have {name}")
        self.host = next(host for host in self.hosts if host.name == request["self"])
        self.members = [host for host in self.hosts if host.state == "present"]
        self.sources = self.rank_sources()
        self.leader, self.leader_address = self.find_leader()
        self.order = sorted((host for host in self.hosts if host.name in request["batch"]), key=self.turn)
        self.notes: list[str] = []
        self.copies: list[dict[str, str]] = []

    def rank_sources(self) -> list[Host]:
        """Returns the nodes with a cluster file, beginning with the one that speaks for the cluster.

        A node that was replaced from a preseed has no certificate, and must not take it from the others.
        """
        hosts = [host for host in self.hosts if host.fact("sections")]
        values = [host.kept() for host in hosts]
        return sorted(hosts, key=lambda host: (
            not host.fact("is_applied"), host.is_broken(), "certificate" not in host.kept(),
            -values.count(host.kept())))

    def find_leader(self) -> tuple[str, str]:
        for host in self.sources:
            if name := host.fact("leader"):
                return name, normalize(host.section(f"node {name}").get("address", ""))
        return "", ""

    def leads(self, host: Host) -> bool:
        """The inventory may give a node another name or another address than the cluster file does."""
        return host.name == self.leader or normalize(host.address) == self.leader_address

    def turn(self, host: Host) -> tuple[int, bool, bool]:
        """A node leaves before the others forget it, and joins when they know it.

        A node that an earlier play has broken is the first of all, so that it is repaired or stops this play too.
        A change is tried on the nodes that users do not need before it reaches the leader and the active node. If
        there is no such node, the leader is last, because the virtual IP leaves a broken node and leadership does not.
        """
        leads, is_active = self.leads(host), bool(host.fact("is_active"))
        if host.state == "absent":
            return 1, leads, False
        if not host.fact("is_applied"):
            return 3, False, False
        stage = 0 if host.is_broken() else 2
        if any(one.fact("is_applied") and not one.fact("is_active") and not self.leads(one) for one in self.members):
            return stage, is_active, leads
        return stage, leads, is_active

    def protect_leader(self) -> None:
        """The nodes find the leader through its check, so they serve nobody while it is not one of them."""
        staying = [host for host in self.hosts
                   if host in self.members or (host.name not in self.request["play"] and host.fact("is_applied"))]
        if self.leader and staying and not any(map(self.leads, self.members or staying)):
            raise Refusal(f"{self.leader} is the leader, and without it the other nodes would serve nobody: stop its "
                          "cmon and take it out of CMON HA before you remove the node")

    def inherit(self) -> dict[str, str]:
        """Returns the values of the keys in KEPT that hold unless a variable sets them."""
        if self.sources:
            return self.sources[0].kept()
        if unread := [host.name for host in self.members if not host.facts]:
            self.notes.append(f"{', '.join(unread)} could not be read and may be configured, so follow, certificate "
                              "and shared_login are off unless their variables are set")
            return {}
        # Browsers that have seen a certificate from a CA refuse a self-signed one. Without the setting, each node
        # serves the certificate of its own web UI.
        if any(is_from_ca(host.fact("web_ui_certificate")) for host in self.members):
            return {"follow": "yes", "shared_login": "yes"}
        return {"follow": "yes", "certificate": SELF_SIGNED, "shared_login": "yes"}

    def make_ui(self) -> dict[str, str]:
        request, inherited = self.request, self.inherit()
        settings = spell_all(request["settings"].get("ui"))
        given = spell_all({key: request[key] for key in ("forward", "follow", "shared_login")})
        if is_file(request["certificate"]):
            given.update(certificate=CONFIG + "ui.crt", key=CONFIG + "ui.key" if request["certificate_key"] else "")
        elif request["certificate"] is not None or "certificate" in settings:
            given.update(certificate=SELF_SIGNED if request["certificate"] else "", key="")
        if any(request["fragments"].values()):
            given["fragments"] = "yes"
        given.update(settings)
        if not self.sources and not can_share_logins({**inherited, **given}):
            inherited.pop("shared_login", None)
        if not (self.sources and "certificate" in inherited):
            # The default forward leads to port 443. A site whose web UIs have only port 80 needs another.
            if {port for host in self.members for port in host.fact("ports") or []} == {80}:
                inherited.setdefault("forward", "81:80")
        ui = {**inherited, **given}
        return {**{key: ui[key] for key in KEPT if key in ui and key not in settings}, **settings}

    def make_sections(self) -> dict[str, dict[str, str]]:
        settings = self.request["settings"]
        sections = {"cluster": {"vip": spell(self.request["vip"]), **spell_all(settings.get("cluster"))},
                    "ui": self.make_ui()}
        if settings.get("check"):
            sections["check"] = spell_all(settings["check"])
        for host in self.members:
            require("node_settings", "address" not in host.settings,
                    f"must have settings and their values for {host.name}, whose address belongs in cmonha_ui_address")
            sections[f"node {host.name}"] = {"address": host.address, **spell_all(host.settings)}
        return {name: {key: value for key, value in keys.items() if value} for name, keys in sections.items()}

    def note_removed_keys(self, sections: dict[str, dict[str, str]]) -> None:
        for name, keys in self.host.fact("sections").items():
            for key, value in keys.items():
                if key not in sections.get(name, {}):
                    self.notes.append(f"the play removes {key} = {value} from section [{name}]")

    def copy(self, source: Host, paths: list[str], mode: str = "600") -> None:
        if source is not self.host:
            self.copies += [{"host": source.name, "path": path, "mode": mode} for path in paths]

    def staying_sources(self) -> list[Host]:
        """A node that leaves has lost its files when the others have their turn."""
        return [host for host in self.sources if host in self.members]

    def share_self_signed(self, vips: list[str]) -> dict[str, Any]:
        names, found = self.request["certificate_names"], read_certificates(self.members)
        if chosen := next((one for one in found if one.fits(names, vips)), None):
            if chosen.pem != self.host.fact("own_certificate"):
                self.copy(chosen.host, chosen.host.fact("certificate_files") if chosen.is_in_use else [SELF_SIGNED])
            is_stale = chosen.is_self_signed and self.host.fact("served_certificate") not in ("", chosen.pem)
            return {"must_apply": True} if is_stale else {}
        maker = next(host for host in self.order if host in self.members)
        self.copy(maker, [SELF_SIGNED])
        names = names or (found[0].names if found else [])
        return {"certify": names, "must_apply": True} if maker is self.host else {}

    def share_kept_certificate(self, path: str) -> None:
        """Files outside of cmonha-ui's directories are another program's, and are never written."""
        if self.host.section("ui").get("certificate") == path and self.host.fact("certificate_files"):
            return
        for source in self.staying_sources():
            files = [file for file in source.fact("certificate_files") if file.startswith((CONFIG, STATE))]
            if files and source.section("ui").get("certificate") == path:
                self.copy(source, files)
                return

    def share_certificate(self, ui: dict[str, str], vips: list[str]) -> dict[str, Any]:
        if is_file(self.request["certificate"]) or "certificate" in (self.request["settings"].get("ui") or {}):
            return {}
        # A file of that name which cannot be read as PEM is the administrator's.
        is_foreign = not read_certificates(self.members) and any(
            SELF_SIGNED in host.fact("certificate_files") for host in self.sources)
        if ui.get("certificate") == SELF_SIGNED and "key" not in ui and not is_foreign:
            return self.share_self_signed(vips)
        if "certificate" in ui:
            self.share_kept_certificate(ui["certificate"])
        return {}

    def share_passwords(self, ui: dict[str, str]) -> None:
        """A node keeps the passwords that it has. In a new cluster, the first apply on a proxy makes them."""
        proxies = [host for host in self.order
                   if host in self.members and "proxy" in spell(host.settings.get("roles") or "proxy")]
        has_page = ui.get("stats", "").lower() not in ("off", "no", "false", "0")
        if self.request["password_users"] or not has_page or self.host not in proxies:
            return
        if not self.host.fact("has_passwords"):
            owners = [host for host in self.staying_sources() + self.members if host.fact("has_passwords")]
            self.copy((owners + proxies)[0], [PASSWORDS])

    def may_disagree(self, sections: dict[str, dict[str, str]]) -> bool:
        """Returns whether a node that has not had its turn has other shared settings than this one gets."""
        done = self.order[:self.order.index(self.host) + 1]
        waiting = [host for host in self.hosts if host.facts and host not in done]
        return any(shared_settings(host.fact("sections")) != shared_settings(sections) if host.fact("is_applied")
                   else host in self.members for host in waiting)

    def make_trial(self, sections: dict[str, dict[str, str]]) -> dict[str, Any]:
        """Returns the record by which judge_change.py tells whether the play has broken this node.

        In a cluster that is down, a repaired node may not be well before the others are. But if this very file has
        taken the cluster down, it must reach no further node.
        """
        earlier, is_broken = self.host.fact("trial"), self.host.is_broken()
        is_serving = any(host.fact("is_serving") for host in self.hosts)
        return {**(earlier if is_broken else self.host.fact("health")),
                "sections": sections,
                "must_be_well": is_serving or (is_broken and earlier["sections"] == sections),
                "may_disagree": self.may_disagree(sections),
                "is_repeated": bool(earlier)}

    def plan_member(self, vips: list[str]) -> dict[str, Any]:
        check_package_variables(self.request, self.host.fact("manager"))
        check_cluster_variables(self.request)
        sections = self.make_sections()
        self.note_removed_keys(sections)
        self.share_passwords(sections["ui"])
        certificate = self.share_certificate(sections["ui"], vips)
        if not self.host.fact("is_applied") and not self.host.fact("templates"):
            for source in self.staying_sources()[:1]:
                for path, mode in source.fact("templates").items():
                    if path not in (FRAGMENTS[name] for name in self.request["fragments"]):
                        self.copy(source, [path], mode)
        text = "".join(f"\n[{name}]\n" + "".join(f"{key} = {value}\n" for key, value in keys.items())
                       for name, keys in sections.items())
        return {
            "file": "# Written by Ansible (role cmonha_ui), the same on every node.\n" + text,
            # A new node cannot be well before its controller has joined the others.
            "trial": self.make_trial(sections) if self.host.fact("is_applied") else None,
            "must_apply": bool(self.copies),
            "fragments": [{"variable": "cmonha_ui_" + name, "path": FRAGMENTS[name], "has_lines": has_lines}
                          for name, has_lines in self.request["fragments"].items()],
            "certificate_files": [self.request[name] for name in ("certificate", "certificate_key")
                                  if is_file(self.request[name])],
            # The key may also be on the node already.
            "needs_key": bool(self.request["certificate_key"]) or not (
                "key" in sections["ui"] or self.host.fact("has_key_file")),
            **certificate,
        }

    def plan(self) -> dict[str, Any]:
        vips = parse_vips(self.request) if self.members else []
        for host in self.members:
            host.address = resolve(host, vips[0] if vips else "")
        self.protect_leader()
        return {
            **(self.plan_member(vips) if self.host in self.members else {}),
            "manager": self.host.fact("manager"),
            "is_installed": self.host.fact("is_installed"),
            "order": [host.name for host in self.order],
            "copies": self.copies,
            "notes": self.notes,
            "verifiers": [host.name for host in self.members if host.name in self.request["play"]],
            # A cluster that --limit has left half built cannot serve yet.
            "is_complete": bool(self.leader) or all(
                host.name in self.request["play"] or host.fact("is_applied") for host in self.members),
        }


if __name__ == "__main__":
    try:
        json.dump(Planner(json.load(sys.stdin)).plan(), sys.stdout)
    except Refusal as refusal:
        json.dump({"refusal": str(refusal)}, sys.stdout)
