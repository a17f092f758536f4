"""The decisions of the Ansible role, for clusters that would each cost the lab minutes."""

import pathlib
import subprocess
import sys
import unittest
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).parents[2] / "conf/provisioning/ansible/roles/cmonha_ui/files"))

import check_certificate  # noqa: E402  (the path must be set first)
import facts  # noqa: E402
import plan  # noqa: E402

Data = dict[str, Any]
NAMES = ["cc1", "cc2", "cc3"]
README = {"follow": "yes", "certificate": plan.SELF_SIGNED, "shared_login": "yes"}
NEW = {"manager": "apt", "sections": {}, "ports": [80, 443], "templates": {}, "certificate_files": []}


def key_and_certificate(names: str = "IP:10.0.0.200", days: int = 9) -> str:
    command = "openssl req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=ui".split()
    command += ["-days", str(days), "-addext", f"subjectAltName={names}"]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def certificate(names: str = "IP:10.0.0.200", days: int = 9) -> str:
    return key_and_certificate(names, days).split("KEY-----\n")[-1]


def applied(ui: Data, pem: str = "", **others: Any) -> Data:
    return {**NEW, "is_applied": True, "has_passwords": True, "leader": "cc2",
            "sections": {"ui": ui, "node cc2": {"address": "10.0.0.102"}},
            "own_certificate": pem, "served_certificate": pem,
            "certificate_files": [ui["certificate"]] if "certificate" in ui else [], **others}


def planned(nodes: list[Data], host: str = "cc1", absent: str = "", **variables: Any) -> Data:
    hosts = [{"name": name, "address": f"10.0.0.10{name[-1]}", "settings": {}, "facts": found,
              "state": "absent" if name in absent else "present"} for name, found in zip(NAMES, nodes)]
    play = variables.pop("play", NAMES[:len(nodes)])
    return plan.Planner({
        "self": host, "batch": play, "play": play, "hosts": hosts, "vip": "10.0.0.200/24",
        **dict.fromkeys(["repository", "key", "package", "version", "certificate_key"], ""),
        **dict.fromkeys(["forward", "follow", "shared_login", "certificate"]),
        "certificate_names": [], "settings": {}, "password_users": [], **variables}).plan()


def ui_of(nodes: list[Data], **variables: Any) -> Data:
    return facts.parse(planned(nodes, **variables)["file"])["ui"]


def copies(result: Data) -> Data:
    return {copy["path"]: copy["host"] for copy in result["copies"]}


class Values(unittest.TestCase):
    def test_a_new_cluster_is_that_of_the_readme(self) -> None:
        self.assertEqual(ui_of([NEW] * 3), README)

    def test_a_cluster_behind_a_load_balancer_keeps_its_certificate_until_the_name_changes(self) -> None:
        self.assertEqual(facts.parse(planned([NEW] * 3, vip="none")["file"])["cluster"], {"vip": "none"})
        node = applied(README, certificate("DNS:a.example.com"))
        node["sections"]["cluster"] = {"vip": "none"}
        self.assertNotIn("certify", planned([node] * 3, vip="none", certificate_names=["a.example.com"]))
        self.assertIn("certify", planned([node] * 3, vip="none", certificate_names=["b.example.com"]))

    def test_a_web_ui_without_tls_gets_its_forward(self) -> None:
        self.assertEqual(ui_of([{**NEW, "ports": [80]}] * 3), {**README, "forward": "81:80"})

    def test_one_applied_node_keeps_the_new_defaults_away(self) -> None:
        self.assertEqual(ui_of([NEW, NEW, applied({})], play=["cc1"]), {})

    def test_so_does_a_node_that_cannot_be_read(self) -> None:
        self.assertEqual(ui_of([NEW, NEW, {}], play=["cc1"]), {})
        self.assertIn("cc3 could not be read", planned([NEW, NEW, {}], play=["cc1"])["notes"][0])

    def test_preseeded_nodes_do_not_take_the_certificate_from_the_cluster(self) -> None:
        self.assertEqual(ui_of([applied({"follow": "yes"})] * 2 + [applied(README, certificate())]), README)

    def test_variables_turn_the_keys_off(self) -> None:
        self.assertEqual(ui_of([applied(README)] * 3, certificate="", follow=False), {"follow": "no"})

    def test_another_certificate_does_not_inherit_the_key(self) -> None:
        nodes = [applied({"certificate": "/a.crt", "key": "/a.key"})] * 3
        self.assertEqual(ui_of(nodes, settings={"ui": {"certificate": "/b.pem"}}), {"certificate": "/b.pem"})

    def test_lists_and_booleans_are_written_as_the_file_needs_them(self) -> None:
        self.assertEqual(
            ui_of([applied({})] * 3, forward=["81:80", "82:80"], settings={"ui": {"stats": False, "follow": True}}),
            {"forward": "81:80, 82:80", "stats": "off", "follow": "yes"})

    def test_a_removed_key_is_named(self) -> None:
        self.assertIn("removes rpc_address = yes", planned([applied({"rpc_address": "yes"})] * 3)["notes"][0])

    def test_a_file_is_read_as_people_type_it(self) -> None:
        self.assertEqual(facts.parse('[UI] ; ours\r\nCertificate = "/a#b.pem" # new\n#key = /c\n[ Node  A ]'),
                         {"ui": {"certificate": "/a#b.pem"}, "node A": {}})


class Inputs(unittest.TestCase):
    def test_every_spelling_of_false_turns_a_key_off(self) -> None:
        nodes = [applied({**README, "forward": "82:80"})] * 3
        for word in (False, 0, "", "false", "No", "OFF", "n", "f", "0"):
            given = dict.fromkeys(["forward", "follow", "shared_login", "certificate", "certificate_key"], word)
            self.assertEqual(ui_of(nodes, **given), {"follow": "no", "shared_login": "no"}, word)
            self.assertEqual(planned(nodes, **given)["certificate_files"], [])

    def test_every_spelling_of_true_turns_a_key_on(self) -> None:
        for word in (True, 1, "true", "Yes", "ON", "y", "t", "1"):
            self.assertEqual(ui_of([NEW] * 3, follow=word, shared_login=word), README, word)

    def test_lists_and_dictionaries_may_be_strings(self) -> None:
        self.assertLessEqual({"a.test", "b"}, set(planned([NEW] * 3, certificate_names="a.test, b")["certify"]))
        self.assertEqual(ui_of([applied({})] * 3, settings='{"ui": {"stats": false}}'), {"stats": "off"})

    def test_other_words_are_refused(self) -> None:
        for name, word in (("follow", "maybe"), ("certificate", "yes"), ("forward", "on"), ("settings", "ui"),
                           ("certificate_names", "[a.test, b]")):
            self.assertRaisesRegex(plan.Refusal, f"cmonha_ui_{name}: must", planned, [NEW] * 3, **{name: word})

    def test_a_mistyped_state_drops_no_node(self) -> None:
        host = {"name": "cc3", "address": "", "settings": {}, "state": "Present", "facts": {}}
        self.assertRaisesRegex(plan.Refusal, "cmonha_ui_state", plan.read_host, host)

    def test_a_certificate_must_fit_its_key(self) -> None:
        pair, other = key_and_certificate(), certificate()
        key = pair.split("-----BEGIN CERTIFICATE")[0]
        for files, needs_key, fault in (
                ([other + pair], True, "^$"), ([other], False, "^$"), (["0?DER", key], True, "^$"),
                ([other], True, "key is missing"), ([other, key], True, "another certificate"),
                ([key, pair], True, "no certificate"),
                ([pair.replace("PRIVATE", "ENCRYPTED PRIVATE")], True, "passphrase")):
            self.assertRegex(check_certificate.judge(files, needs_key), fault)


class Secrets(unittest.TestCase):
    def test_only_the_first_node_of_a_new_cluster_makes_them(self) -> None:
        self.assertEqual(["certify" in planned([NEW] * 3, name) for name in NAMES], [True, False, False])
        self.assertEqual(copies(planned([NEW] * 3, "cc3")), {plan.PASSWORDS: "cc1", plan.SELF_SIGNED: "cc1"})

    def test_a_new_address_gets_a_certificate_with_the_old_names(self) -> None:
        nodes = [applied(README, certificate("DNS:cc.example.com,IP:10.0.0.200"))] * 3
        self.assertFalse(planned(nodes, certificate_names=["CC.example.com"])["must_apply"])
        self.assertIn("cc.example.com", planned(nodes, vip=["10.0.0.201/24"])["certify"])

    def test_a_certificate_of_the_administrator_is_never_replaced(self) -> None:
        self.assertNotIn("certify", planned([applied(README, certificate("DNS:cc.example.com"))] * 3))
        self.assertNotIn("certify", planned([applied(README, "")] * 3))  # It is not in PEM.

    def test_a_renewal_on_one_node_reaches_all(self) -> None:
        old = certificate()
        nodes = [applied(README, old)] * 2 + [applied(README, certificate(days=90), served_certificate=old)]
        self.assertEqual(copies(planned(nodes)), {plan.SELF_SIGNED: "cc3"})
        self.assertTrue(planned(nodes, "cc3")["must_apply"])

    def test_a_leftover_on_a_new_node_is_no_renewal(self) -> None:
        nodes = [applied(README, certificate())] * 2 + [{**NEW, "own_certificate": certificate(days=90)}]
        self.assertEqual(copies(planned(nodes, "cc3"))[plan.SELF_SIGNED], "cc1")

    def test_a_new_node_gets_templates_but_no_file_of_another_program(self) -> None:
        ui, received, template = {"certificate": "/etc/ssl/ui.pem"}, plan.STATE + "received/1.pem", plan.CONFIG + "t"
        nodes = [applied(ui, templates={template: "644"}), applied(ui, certificate_files=[received]), NEW]
        self.assertEqual(copies(planned(nodes, "cc3")), {plan.PASSWORDS: "cc1", received: "cc2", template: "cc1"})


class Order(unittest.TestCase):
    def test_the_holder_follows_the_standby_and_a_new_node_is_last(self) -> None:
        self.assertEqual(planned([NEW, applied({}, is_active=True), applied({})])["order"], ["cc3", "cc2", "cc1"])

    def test_the_leader_is_removed_last(self) -> None:
        self.assertEqual(planned([applied({})] * 3, absent="cc1 cc2 cc3")["order"], ["cc1", "cc3", "cc2"])

    def test_the_leader_is_not_taken_from_nodes_that_stay(self) -> None:
        nodes = [applied({})] * 3
        self.assertRaisesRegex(plan.Refusal, "cc2 is the leader", planned, nodes, absent="cc2")
        self.assertRaisesRegex(plan.Refusal, "cc2 is the leader", planned, nodes[:1])
        self.assertRaisesRegex(plan.Refusal, "cc2 is the leader", planned, nodes, "cc2", "cc1 cc2 cc3", play=["cc2"])
        self.assertEqual(planned(nodes, "cc3", "cc1 cc2 cc3", play=["cc3"])["order"], ["cc3"])
