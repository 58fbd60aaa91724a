"""A node of any release as a child process, with a clock that starts at a given time."""

import base64
import http.client
import json
import os
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
CLOCK_SOURCE = HERE.parent.parent / "crates/dev/testing/src/faults/wrong_clock.c"
WAIT_S_MAX = 120
ADMIN = "token-of-admin"

Json = Any


def until(goal: str, is_reached: Callable[[], object]) -> None:
    deadline = time.monotonic() + WAIT_S_MAX
    while not is_reached():
        if time.monotonic() > deadline:
            raise TimeoutError(f"not within {WAIT_S_MAX} s: {goal}")
        time.sleep(0.1)


def free_address() -> str:
    with socket.create_server(("127.0.0.1", 0)) as free:
        return f"127.0.0.1:{free.getsockname()[1]}"


def archive(folder: Path, names: list[str], path: Path) -> None:
    """Packs files without the messages of RocksDB, which describe the machine."""
    tar = ["tar", "-czf", path, "--exclude=LOG*", "--owner=0", "--group=0"]
    subprocess.run([*tar, *names], cwd=folder, check=True)


def extract(path: Path, folder: Path) -> None:
    subprocess.run(["tar", "-xzf", path, "-C", folder], check=True)


class Node:
    """A program with a folder, which holds `acquaint.toml` and the data directory `data`."""

    def __init__(self, program: Path, folder: Path) -> None:
        self.program = program.resolve()
        self.folder = folder
        self.address = free_address()
        self.process: subprocess.Popen[bytes]
        clock = folder / "clock.so"
        subprocess.run(["cc", "-shared", "-fPIC", "-o", clock, CLOCK_SOURCE], check=True)
        self.environment = {
            **{name: text for name, text in os.environ.items() if not name.startswith("ACQUAINT_")},
            "LD_PRELOAD": str(clock),
            "ACQUAINT_URL": f"http://{self.address}",
            "ACQUAINT_TOKEN": ADMIN,
        }

    def set_clock(self, clock: str) -> None:
        start = datetime.strptime(clock, "%Y-%m-%dT%H:%M:%S%z").timestamp()
        self.environment["ACQUAINT_TEST_CLOCK_OFFSET_S"] = str(int(start) - int(time.time()))

    @contextmanager
    def running(self, clock: str, *flags: str, health: str = "ready") -> Iterator[None]:
        """Runs the node from when it is `ready` or `live`, and ends it with SIGKILL."""
        self.set_clock(clock)
        serve = [self.program, "serve", "--config", "acquaint.toml", "--listen", self.address]
        log = self.folder / "node.log"
        with log.open("w") as output:
            process = self.process = subprocess.Popen(
                [*serve, *flags],
                cwd=self.folder,
                env=self.environment,
                stdout=output,
                stderr=output,
            )
        try:
            until(f"a {health} node", lambda: process.poll() is not None or self.is_ready(health))
            if process.poll() is not None:
                raise RuntimeError(f"the node exited with {process.returncode}")
            yield
        except Exception:
            print(log.read_text())
            raise
        finally:
            process.kill()
            process.wait()

    def is_ready(self, health: str = "ready") -> bool:
        try:
            return self.request(f"GET /health/{health}")[0] == 200
        except OSError:
            return False

    def settle(self) -> None:
        """Waits until the logs are applied, and identity has no work left."""

        def is_settled() -> bool:
            status, lines = self.request("GET /v1/identity/evidence?consistency=strong")
            return status == 200 and not lines[-1]["partition"]["pending"]

        until("the end of identity work", is_settled)

    def request(
        self, route: str, body: Json = None, key: str = ADMIN, headers: Json = None
    ) -> tuple[int, Json]:
        """The status and the body of a response. NDJSON becomes a list."""
        basic = base64.b64encode(f"{key}:".encode()).decode()
        sent = {
            "authorization": f"Basic {basic}" if key.startswith("key-") else f"Bearer {key}",
            "content-type": "application/json",
            **({"accept": "application/json, text/event-stream"} if route == "POST /mcp" else {}),
            **(headers or {}),
        }
        connection = http.client.HTTPConnection(self.address, timeout=WAIT_S_MAX)
        try:
            connection.request(*route.split(" "), None if body is None else json.dumps(body), sent)
            response = connection.getresponse()
            text, kind = response.read().decode(), response.getheader("content-type", "")
        finally:
            connection.close()
        if "ndjson" in kind:
            return response.status, [json.loads(line) for line in text.splitlines()]
        return response.status, json.loads(text) if "json" in kind else text

    def ok(self, route: str, body: Json = None, key: str = ADMIN) -> Json:
        """The body of a request that must succeed."""
        status, answer = self.request(route, body, key)
        if status >= 300:
            raise RuntimeError(f"{route}: {status} {answer}")
        return answer

    def attempt(self, *arguments: str) -> "subprocess.CompletedProcess[str]":
        """The result of a subcommand."""
        return subprocess.run(
            [self.program, *arguments],
            cwd=self.folder,
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=WAIT_S_MAX,
            check=False,
        )

    def command(self, *arguments: str) -> str:
        """The output of a subcommand that must succeed."""
        done = self.attempt(*arguments)
        if done.returncode != 0:
            raise RuntimeError(f"{arguments}: {done.stdout}{done.stderr}")
        return done.stdout

    def rows(self) -> list[Json]:
        """All keys and values of the store in readable form."""
        lines = self.command("inspect", "--data-dir", "data", "--json", "--limit", "1000000")
        return [json.loads(line) for line in lines.splitlines()]


def rpc(method: str, **parameters: Json) -> Json:
    """The body of a request to `/mcp`."""
    return {"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}
