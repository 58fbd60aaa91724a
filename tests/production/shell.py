"""A user's shell in a temporary folder, with the program of `ACQUAINT_TEST_PROGRAM` installed.

    ACQUAINT_TEST_PROGRAM=PROGRAM python3 -B -m unittest discover -s tests/production
"""

import contextlib
import os
import signal
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = Path(os.environ["ACQUAINT_TEST_PROGRAM"]).resolve()
COMMAND_SECONDS_MAX = 120


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as held:
        servers = [held.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [server.getsockname()[1] for server in servers]


def kill_group(leader: int) -> None:
    with contextlib.suppress(ProcessLookupError, PermissionError):
        os.killpg(leader, signal.SIGKILL)


class Shell(unittest.TestCase):
    """Every process that a script starts ends with its test."""

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        self.work = Path(self.enterContext(folder)).resolve()
        (self.work / "bin").mkdir()
        (self.work / "bin/acquaint").symlink_to(PROGRAM)
        self.variables = {"PATH": f"{self.work}/bin:{os.environ['PATH']}", "HOME": str(self.work)}

    def sh(self, script: str, code: int = 0) -> str:
        """Runs a script, checks its exit code, and returns all that it has printed."""
        # A pipe would stay open for as long as a node in the background runs.
        with tempfile.TemporaryFile("w+") as output:
            shell = subprocess.Popen(
                ["sh", "-euc", script],
                cwd=self.work,
                env=self.variables,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,
            )
            self.addCleanup(kill_group, shell.pid)
            shell.wait(COMMAND_SECONDS_MAX)
            output.seek(0)
            printed = output.read()
        self.assertEqual(shell.returncode, code, f"{script}\n{printed}")
        return printed
