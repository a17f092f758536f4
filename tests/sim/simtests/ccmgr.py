"""The simulated web UI server: its file, and its logins at a controller that knows its own sessions alone."""

import pathlib
import subprocess
import tempfile
import unittest

from ccmgrsim.controller import Controller, Unreachable
from ccmgrsim.settings import Settings

from .cluster import free_port, wait_until
from .common import DIES_WITH_US, LAB

START = 90.0  # seconds for a controller to make its key, on a loaded machine

WRITTEN = """# lost when the server writes it back
port: 443
single_controller: abc
instances:
    - xid: other
      url: 10.0.0.9:9501
    - xid: abc
      url: "127.0.0.1:9501"
      preferences:
          theme: 'dark'
users: []
"""


class Ccmgr(unittest.TestCase):
    """What the web UIs of the lab rely on."""

    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = pathlib.Path(directory.name)
        self.file = self.directory / "ccmgr.yaml"

    def test_the_file_is_written_back(self) -> None:
        self.file.write_text(WRITTEN)
        first = Settings(self.file)
        self.assertEqual(first.single, {"xid": "abc", "url": "127.0.0.1:9501", "preferences": {"theme": "dark"}})
        text = self.file.read_text()
        self.assertNotIn("#", text)
        self.assertIn("\n      url: 127.0.0.1:9501\n", text)
        self.assertEqual(Settings(self.file).values, first.values)
        self.assertEqual(self.file.read_text(), text)

    def test_a_broken_file_is_put_aside(self) -> None:
        for text in ("instances: [\n", "port 443\n", "port: 1\nport: 2\n", "- a\n", "a: 1\n  b: 2\n"):
            with self.subTest(text):
                self.file.write_text(text)
                settings = Settings(self.file)
                self.assertTrue(settings.broken)
                self.assertEqual((settings.instances, settings.single), ([], None))

    def controller(self, port: int, status: int) -> "subprocess.Popen[bytes]":
        """Starts a controller and returns its process. It knows no session of the previous one."""
        command = [*DIES_WITH_US, LAB / "cmon-sim", "--name", "cc1", "--address", "127.0.0.1", "--no-ha",
                   "--rpc-port", str(port), "--plain-port", "off", "--ui-port", "off",
                   "--state-dir", self.directory / "sim", "--user", "dba=secret", "--own-sessions", str(status)]
        process = subprocess.Popen(command)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def test_it_logs_in_again_when_asked_by_the_status(self) -> None:
        body = b'{"operation": "getAllClusterInfo"}'
        for status, then in (401, "Ok"), (200, "AuthRequired"):
            with self.subTest(status):
                port = free_port(("127.0.0.1",))
                person = Controller(f"127.0.0.1:{port}", "dba", "secret")
                self.addCleanup(person.close)

                def answer() -> str:
                    try:
                        return str(person.ask("/v2/clusters", body)[1]["request_status"])
                    except Unreachable:
                        return ""

                process = self.controller(port, status)
                self.assertEqual(wait_until("the first answer", answer, START), "Ok")
                process.kill()
                process.wait()
                self.assertEqual(answer(), "")
                process = self.controller(port, status)
                self.assertEqual(wait_until("an answer after its restart", answer, START), then)
                process.kill()
                process.wait()
