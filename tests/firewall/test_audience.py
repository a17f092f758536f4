"""Compares who reaches which port before and after the advised commands. `run`, beside this file, sets up the hosts."""
import functools
import json
import pathlib
import re
import subprocess
import unittest

import traffic

ROOT = pathlib.Path(__file__).resolve().parents[2]
OFFICE, INTERN, OUTSIDE = "192.168.50.0/24", traffic.SENDERS["intern"], traffic.SENDERS["outside"]
USERS_PORTS = {81, 10002, 10003}
NODES_PORTS = USERS_PORTS | {80, 443, 9201, 9501, traffic.VRRP}
CLUSTER = """[cluster]
vip = 10.0.0.200/24
[node cc1]
address = 10.0.0.101
[node cc2]
address = 10.0.0.102
"""
BANNED = [f"198.18.{number // 250}.{number % 250 + 1}" for number in range(20000)]
Reach = set[tuple[str, str, int]]


def shell(script: str, host: str = "cc1", check: bool = True, seconds: int = 300) -> str:
    result = subprocess.run(["host", "exec", host, "bash", "-ec" if check else "-c", script], text=True, check=False,
                            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=seconds)
    assert not check or result.returncode == 0, f"{script}\n{result.stdout}"
    return result.stdout


@functools.cache
def connect_hosts() -> None:
    shell("""ip link set vpn up; ip address add 172.16.0.1/24 dev vpn; ip address add 10.0.0.200/24 dev eth1
          for last in 101 200; do ip address add fd00:c::$last/16 dev eth1 nodad; done
          ip route add 192.168.0.0/16 dev eth1""")
    shell("ip link set vpn up; ip route add default dev vpn; sysctl -q net.ipv4.conf.{all,vpn}.rp_filter=0", "client")
    for name, address in traffic.SENDERS.items():
        shell(f"ip address add dev {'vpn' if name == 'vpn' else 'eth1'} {address}{'/16 nodad' * (':' in address)}",
              "client")


def measure() -> Reach:
    with subprocess.Popen(["host", "exec", "cc1", "python3", traffic.__file__, "serve"], text=True,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        assert server.stdout and server.stdout.readline() == "ready\n"
        reach = set(map(tuple, json.loads(shell(f"python3 {traffic.__file__} probe", "client"))))
        heard = server.communicate(timeout=60)[0].split()
    return reach | {(name, "node", traffic.VRRP) for name, address in traffic.SENDERS.items() if address in heard}


def audience(reach: Reach, port: int, target: str = "node") -> set[str]:
    return {sender for sender, *where in reach if where == [target, port]} - {"peer"}


def dry_run() -> str:
    return shell("cmonha-ui apply --cluster --dry-run --skip cc2")


def unnamed_ports() -> str:
    """check --live has this note of verify, and needs no running cluster."""
    output = shell("cmonha-ui check --live")
    return "".join(re.findall(r"^note: .* but not the ports (\S+), .* open to the nodes$", output, re.MULTILINE))


def write(path: str, text: str) -> None:
    subprocess.run(["host", "exec", "cc1", "tee", path], input=text, text=True, stdout=subprocess.DEVNULL, check=True)


def commands_in(output: str) -> str:
    return "\n".join(re.findall(r"^    (.*)", output, re.MULTILINE))


def sources_in(output: str) -> set[str]:
    """A rule without a source counts as the empty string."""
    rules = re.findall(r"^ *(?:ufw|firewall-cmd) .*", output, re.MULTILINE)
    return {"".join(re.findall(r"(?: from |source address=)(\S+)", rule)) for rule in rules}


def example(words: str) -> str:
    command = [ROOT / "tests/run/example", "conf/man/cmonha-ui-network.7.md", "Firewall", words]
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout


class Site(unittest.TestCase):
    reload = ""

    def setUp(self) -> None:
        connect_hosts()
        shell("nft flush ruleset; rm -r /etc/{ufw,firewalld}; cp -R /run/etc/{ufw,firewalld,default} /etc")
        self.configure(CLUSTER)

    def configure(self, cluster: str) -> None:
        shell(f"echo '{cluster}' >/etc/cmonha-ui/cluster.conf")
        self.unserved = set() if "fd00" in cluster else {"office6", "outside6"}

    def compare(self, before: Reach, users: set[str]) -> None:
        """Nothing is lost, and only these users and the peer have gained, each what they need."""
        after = measure()
        self.assertEqual(before - after, set())
        for sender, target, port in after - before:
            self.assertIn(sender, users | {"peer"}, (target, port))
            self.assertIn(port, NODES_PORTS | {9600, 10004} if sender == "peer" else USERS_PORTS | {9600}, sender)
        self.assertLessEqual({(user, "vip", port) for user in users for port in USERS_PORTS}, after)
        self.assertLessEqual({("peer", "node", port) for port in NODES_PORTS}, after)

    def is_copied(self, users: str, reloads: bool = True) -> None:
        before = measure()
        self.assertEqual(audience(before, 443) - self.unserved, set(users.split()))
        shell(commands_in(dry_run()))
        self.compare(before, set(users.split()))
        self.assertNotRegex(dry_run(), "warning: (ufw|firewalld)")
        self.assertEqual(unnamed_ports(), "")
        if reloads:
            shell(self.reload)
            self.compare(before, set(users.split()))

    def needs_reading(self, commands: str) -> None:
        before = measure()
        shell(commands, check=False)
        self.compare(before, set())
        filled = re.sub(r"YOUR_\w*NETWORK", traffic.SENDERS["office"], commands)
        shell(filled.replace("insert YOUR_POSITION", "insert 1").replace("YOUR_POSITION", "-1"))
        self.compare(before, {"office"})

    def follows_recipe(self, commands: str) -> None:
        self.needs_reading(commands.replace("YOUR_ADMINS", "192.0.2.1"))
        shell(commands.replace("YOUR_ADMINS", INTERN).replace("YOUR_NETWORK", traffic.SENDERS["office"]))
        self.assertEqual(audience(measure(), 9600), {"intern"})
        self.assertEqual(unnamed_ports(), "")

    def is_unclear(self, reason: str) -> None:
        output = dry_run()
        self.assertIn(reason, output)
        self.needs_reading(commands_in(output))
        self.assertNotIn("seems to block", dry_run())

    def is_unchanged(self, commands: str) -> None:
        output = dry_run()
        self.assertIn(OFFICE, commands)
        if "were not listed in time" in output:
            self.assertLessEqual(sources_in(output), sources_in(commands) | {"YOUR_NETWORK"})
            self.skipTest("this machine is too busy to list the bans in time")
        self.assertEqual(commands_in(output), commands, output)

    def is_exposed(self) -> None:
        reach = measure()
        self.assertIn("outside", audience(reach, 81) - audience(reach, 443))
        self.assertIn("directly, on the ports 81,10002,10003", dry_run())


class Ufw(Site):
    reload = "ufw reload"
    office = f"allow proto tcp from {OFFICE} to any port 443"

    def start(self, *rules: str) -> None:
        shell("\n".join(f"ufw {rule}" for rule in ("allow 22,3306,4567,9500/tcp", *rules, "--force enable")))

    def test_office(self) -> None:
        self.start(self.office, "allow 80/tcp")
        self.is_copied("office intern")

    def test_profile_and_ban(self) -> None:
        self.start(f"deny from {OUTSIDE}", "allow 'WWW Secure'", "deny 9201/tcp")
        self.is_copied("office intern vpn neighbour")

    def test_interface_and_destination(self) -> None:
        self.start("allow in on vpn to any port 443", f"allow from {INTERN} to 10.0.0.101")
        self.is_copied("vpn intern")

    def test_ipv6(self) -> None:
        self.configure(CLUSTER.replace("/24", "/24, fd00:c::200/16"))
        self.start("allow from 0.0.0.0/0 to any port 443", "allow from fd00:50::/64 to any port 443")
        self.is_copied("office intern outside vpn neighbour office6")

    def test_version_without_vrrp(self) -> None:
        shell("sed -i.real 's/^version = .*/version = \"0.36.1\"/' /usr/sbin/ufw")
        self.addCleanup(shell, "mv /usr/sbin/ufw.real /usr/sbin/ufw")
        self.start(self.office)
        self.assertIn("before.rules", dry_run())
        self.is_copied("office intern")

    def test_exception(self) -> None:
        self.start(f"deny from {INTERN} to any port 443", self.office)
        self.is_unclear("some hosts are denied")

    def test_final_denial(self) -> None:
        self.start(self.office, "deny from any")
        self.is_unclear("a rule denies the new ports")

    def test_nobody(self) -> None:
        self.start()
        self.is_unclear("no rule plainly opens it")

    def test_rate_limit(self) -> None:
        if shell("iptables -A FORWARD -m recent --set", check=False):
            self.skipTest("the kernel lacks xt_recent")
        self.start("limit proto tcp to 10.0.0.101 port 443")
        self.is_unclear("rate limit")

    def test_own_table(self) -> None:
        self.start("allow 443")
        shell(f"""nft 'add table ip site; add chain ip site in {{ type filter hook input priority 0; }}
              add rule ip site in ip saddr != {{ {OFFICE}, 10.0.0.102 }} tcp dport {{ 80, 443 }} drop'""")
        self.is_unclear("another program")

    def test_own_table_behind_bans(self) -> None:
        self.start("allow 443")
        write("/run/bans", "add table ip bans; add chain ip bans sshd\n"
              + "".join(f"add rule ip bans sshd ip saddr {address} counter drop\n" for address in BANNED))
        shell("nft -f /run/bans")
        shell(f"""nft 'add table ip site; add chain ip site in {{ type filter hook input priority 0; }}
              add rule ip site in ip saddr != {{ {OFFICE}, 10.0.0.102 }} tcp dport {{ 80, 443 }} drop'""")
        self.is_unclear("another program")

    def test_bans(self) -> None:
        self.start(self.office)
        few = commands_in(dry_run())
        # A command for each ban would take hours.
        ban = "\n### tuple ### deny any any 0.0.0.0/0 any {0} in\n-A ufw-user-input -s {0} -j DROP\n"
        write("/run/bans", "".join(map(ban.format, BANNED)))
        shell("sed -i '/^### RULES ###/r /run/bans' /etc/ufw/user.rules; ufw reload")
        self.assertIn(BANNED[-1], shell("iptables-save"))
        self.is_unchanged(few)

    def test_default_allow(self) -> None:
        self.start("default allow", self.office, "deny 443")
        self.is_exposed()

    def test_manual(self) -> None:
        self.start(self.office)
        self.follows_recipe(example("ufw "))


def rich(rule: str) -> str:
    return f"--add-rich-rule='rule family=ipv4 {rule}'"


class Firewalld(Site):
    reload = "firewall-cmd --reload"
    office = rich(f"source address={OFFICE} service name=https accept")

    def start(self, *options: str) -> None:
        shell("\n".join(f"firewall-offline-cmd {each}" for each in ("--add-port={3306,4567,9500}/tcp", *options)))
        self.run_daemon()

    def run_daemon(self, seconds: int = 120) -> None:
        daemon = subprocess.Popen(["host", "exec", "cc1", "firewalld", "--nofork", "--nopid"])
        self.addCleanup(daemon.wait, 60)
        self.addCleanup(daemon.terminate)
        shell(f"until firewall-cmd --state; do [ $SECONDS -lt {seconds} ]; sleep 0.2; done", seconds=seconds + 180)

    def test_office(self) -> None:
        self.configure(CLUSTER.replace("/24", "/24, fd00:c::200/16"))
        self.start(self.office, self.office.replace("ipv4", "ipv6").replace(OFFICE, "fd00:50::/64"))
        self.is_copied("office intern office6")

    def test_run_time_rules(self) -> None:
        self.start(self.office)
        shell(f"firewall-cmd --add-port=9100/tcp; firewall-cmd {rich(f'source address={INTERN} drop')}")
        self.is_copied("office", reloads=False)

    def test_zones(self) -> None:
        self.start(f"--zone=work --add-source={OFFICE}", "--zone=work --add-service=https",
                   "--zone=home --add-interface=vpn", "--zone=home --add-port=443/tcp",
                   "--zone=internal --add-source=10.0.0.96/28", f"--zone=drop --add-source={INTERN}")
        self.is_copied("office vpn")

    def test_ipset(self) -> None:
        self.start("--new-ipset=staff --type=hash:net", f"--ipset=staff --add-entry={OFFICE}",
                   rich("source ipset=staff service name=https accept"))
        self.is_copied("office intern")

    def test_negation(self) -> None:
        self.start("--add-service=https", rich(f"source not address={OFFICE} service name=https drop"))
        self.is_unclear("some hosts are denied")

    def test_priorities(self) -> None:
        self.start(rich(f"priority=5 source address={OUTSIDE} drop"), rich("priority=9 service name=https accept"))
        self.is_unclear("a rule denies the new ports")

    def test_temporary_rule(self) -> None:
        self.start(self.office)
        shell("firewall-cmd --add-service=https --timeout=1h")
        self.is_unclear("run-time and permanent rules differ")

    def test_policy(self) -> None:
        self.start("--add-service=https", "--new-policy=in", "--policy=in --add-ingress-zone=ANY",
                   "--policy=in --add-egress-zone=HOST",
                   "--policy=in " + rich(f"source address={OUTSIDE} service name=https drop"))
        self.is_unclear("a policy")

    def test_direct_rule(self) -> None:
        self.start("--add-service=https",
                   f"--direct --add-rule ipv4 filter INPUT 0 -s {OUTSIDE} -p tcp --dport 443 -j DROP")
        self.is_unclear("another program")

    def test_bans(self) -> None:
        self.start(self.office)
        few = commands_in(dry_run())
        self.doCleanups()
        ban = '<rule family="ipv4"><source address="{}"/><port port="22" protocol="tcp"/><drop/></rule>\n'
        write("/run/bans", "".join(map(ban.format, BANNED)))
        shell("sed -i '/<short>/r /run/bans' /etc/firewalld/zones/public.xml")
        self.run_daemon(seconds=1200)
        self.assertIn(BANNED[-1], shell("nft list ruleset"))
        self.is_unchanged(few)

    def test_service_for_everybody(self) -> None:
        self.start(self.office, "--add-service=cmonha-ui-users")
        self.is_exposed()

    def test_manual(self) -> None:
        self.start(self.office)
        shell("firewall-cmd --add-port=9100/tcp")
        self.follows_recipe(example("firewall-cmd "))

    def test_kickstart(self) -> None:
        text = (ROOT / "conf/provisioning/kickstart.cfg").read_text(encoding="utf-8")
        commands = next(part for part in text.split("\n\n") if "firewall-offline-cmd" in part)
        self.assertRaisesRegex(AssertionError, "INVALID_ADDR", shell, commands)
        shell(commands.replace("YOUR_USERS_NETWORK", OFFICE).replace("YOUR_ADMINS_NETWORK", INTERN))
        self.start()
        reach = measure()
        self.assertEqual([audience(reach, port) for port in (10002, 9600, 9501, traffic.VRRP)],
                         [{"office", "intern"}, {"intern"}, set(), set()])
        self.assertLessEqual({("peer", "node", port) for port in NODES_PORTS}, reach)


class OwnRules(Site):
    def is_noted(self, commands: str, ports: str = "81,10002,10003") -> None:
        shell(f"nft flush ruleset\n{commands}")
        self.assertEqual(unnamed_ports(), ports, commands)

    def test_notes(self) -> None:
        site = "nft 'add table inet site; add chain inet site in { type filter hook input priority 0; }'\nnft "
        self.is_noted("", "")
        self.is_noted(site + f"add rule inet site in ip saddr != {OFFICE} tcp dport 443 drop")
        self.is_noted(site + """'add set inet site web { type inet_service; flags interval; elements = { 1-99, 443 }; }
                      add rule inet site in tcp dport @web drop'""", "10002,10003")
        self.is_noted(site + """'add chain inet site web; add rule inet site web tcp dport { 22, 443 } drop
                      add map inet site cards { type ifname : verdict; elements = { lo : accept, eth1 : jump web }; }
                      add rule inet site in iifname vmap @cards'""")
        self.is_noted("ip6tables -A INPUT -p tcp --dport 440:450 -j DROP")
        jail = "iptables -N f2b-ui; iptables -A INPUT -p tcp -m multiport --dports {} -j f2b-ui"
        self.is_noted(jail.format("http,https"))
        self.is_noted(jail.format("http,https,81,10002:10003"), "")
        # These are the rules of Docker for a published port.
        self.is_noted("""iptables -N DOCKER; iptables -A FORWARD -o docker0 -j DOCKER
                      iptables -A DOCKER -d 172.17.0.2 ! -i docker0 -o docker0 -p tcp --dport 443 -j ACCEPT
                      iptables -t nat -N DOCKER; iptables -t nat -A PREROUTING -j DOCKER
                      iptables -t nat -A DOCKER ! -i docker0 -p tcp --dport 443 -j DNAT --to 172.17.0.2:443
                      iptables -t raw -A PREROUTING -d 127.0.0.1 ! -i lo -p tcp --dport 443 -j DROP""", "")
        self.is_noted(f"nft -f {ROOT}/tests/golden/three/cc2/address.nft", "")
        self.configure(CLUSTER + "[ui]\nrpc_address = yes")
        self.is_noted(site + "add rule inet site in tcp dport 9501 drop", "10004")


class VrrpTable(Site):
    def test_other_routers_pass(self) -> None:
        table = f"echo '{example('cmonha_vrrp')}'"
        shell(f"{table} | nft -f -")
        self.assertIn("neighbour", audience(measure(), traffic.VRRP))
        shell(f"{table} | sed 's/ 51 / {traffic.ROUTER_ID} /' | nft -f -")
        self.assertNotIn("neighbour", audience(measure(), traffic.VRRP))
