"""Runs the image in Podman: one node, and the three of the compose file."""

import json
import re
import secrets
import unittest
from pathlib import Path

import servers
from support import DEPLOY, PROGRAM, ROOT, run, temporary, until

HERE = Path(__file__).parent
IMAGE = "acquaint:local"
DATA = "/var/lib/acquaint/data"
TOKEN = secrets.token_hex(32)
TOKEN_FILE = "/etc/acquaint/secrets/token"
ERASED, KEPT, LATE = "Augustina", "Gracielle", "Hedwigis"


class Node:
    """A container, with a client outside it at its published port."""

    def __init__(self, name: str, url: str, **variables: str) -> None:
        self.name, self.url = name, url
        self.variables = {"ACQUAINT_TOKEN": TOKEN, **variables}

    def client(self, *arguments: str, text: str = "") -> str:
        return run(PROGRAM, *arguments, "--url", self.url, env=self.variables, input=text)

    def inside(self, *command: str) -> str:
        return run("podman", "exec", self.name, *command)

    def until_healthy(self) -> None:
        # Without systemd, Podman starts no health check by itself.
        check = ["podman", "healthcheck", "run", self.name]
        until(f"{self.name} is healthy", lambda: run(*check) == "")

    def send(self, person: str) -> None:
        message = {"type": "identify", "userId": person, "traits": {"firstName": person}}
        self.client("import", "-", text=json.dumps(message) + "\n")

    def has(self, person: str) -> bool:
        try:
            return person in self.client("lookup", f"user_id:{person}")
        except AssertionError as error:
            if f"{person} is unknown" not in str(error):
                raise
            return False

    def until_it_has(self, *people: str) -> None:
        def found() -> tuple[str, ...]:
            return tuple(filter(self.has, (ERASED, KEPT, LATE)))

        until(f"{self.name} has exactly {people}", lambda: found() == people)

    def scan(self, text: str) -> None:
        self.inside("acquaint", "erasures", "scan", "--data-dir", DATA, text)

    def kill(self) -> None:
        run("podman", "kill", self.name)
        assert run("podman", "wait", self.name) == "137\n"


class Engine(unittest.TestCase):
    def tearDown(self) -> None:
        run("podman", "rm", "--all", "--force", "--time=0")
        run("podman", "volume", "rm", "--all")

    def test_one_node(self) -> None:
        page = (ROOT / "docs/operating/deploy.md").read_text()
        [commands] = re.findall(r"```sh\n(docker run .*?)```", page, re.DOTALL)
        folder = temporary(self)
        config = folder / "acquaint.toml"
        config.write_text((HERE / "node.toml").read_text().replace("@TOKEN@", TOKEN))
        config.chmod(0o644)
        once = ["podman", "run", "--rm", "--volume=acquaint:/var/lib/acquaint"]
        run(*once, IMAGE, "backup", "key", "backup.key")
        node = Node("acquaint", "http://127.0.0.1:8080")

        def create() -> None:
            run("sh", "-ec", commands.replace("docker", "podman"), cwd=folder)
            node.until_healthy()

        create()
        self.check_privileges(node)
        node.send(ERASED)
        node.send(KEPT)
        node.kill()
        run("podman", "start", node.name)
        node.until_healthy()
        node.until_it_has(ERASED, KEPT)
        self.back_up_and_erase([node])

        run("podman", "stop", node.name)
        self.assertEqual(run("podman", "wait", node.name), "0\n")
        run("podman", "rm", node.name)
        run(*once, "--entrypoint=rm", IMAGE, "-r", DATA)
        source = ["--from=file:///backup", "--key-file=backup.key"]
        run(*once, "--volume=backup:/backup", IMAGE, "restore", *source, "--data-dir", DATA)
        create()
        node.until_it_has(KEPT)

    def test_the_compose_file(self) -> None:
        folder = temporary(self)
        socket, authority = folder / "podman.sock", str(folder / "ca.crt")
        servers.start(self, "podman", "system", "service", "--time=0", f"unix://{socket}")
        until("Podman listens", socket.exists)
        variables = {
            "HOME": str(folder),
            "DOCKER_HOST": f"unix://{socket}",
            "COMPOSE_FILE": f"{DEPLOY}/compose.yaml:{HERE}/limits.yaml",
            "BACKUP_URL": "file:///backup",
        }
        first, second, third = nodes = [
            Node(f"acquaint-node-{n}-1", f"https://127.0.0.1:808{n}", ACQUAINT_CA_FILE=authority)
            for n in (1, 2, 3)
        ]

        def compose(*arguments: str) -> None:
            run("docker-compose", "--progress=quiet", *arguments, env=variables)

        def up() -> None:
            # These are all services but Prometheus and Grafana, whose images need a registry.
            compose("up", "--detach", "--no-build", "cluster")
            self.assertEqual(run("podman", "wait", "acquaint-cluster-1"), "0\n")
            for node in nodes:
                node.until_healthy()

        up()
        compose("cp", "node-1:/etc/acquaint/tls/ca.crt", authority)
        for node in nodes:
            node.variables["ACQUAINT_TOKEN"] = node.inside("cat", TOKEN_FILE).strip()
            self.check_privileges(node)
        first.send(ERASED)
        first.send(KEPT)
        first.kill()
        second.send(LATE)
        third.until_it_has(ERASED, KEPT, LATE)
        up()
        first.until_it_has(ERASED, KEPT, LATE)
        self.back_up_and_erase(nodes)

        compose("down")
        up()
        for node in nodes:
            node.until_it_has(KEPT, LATE)
        members = json.loads(third.client("cluster", "status", "--json"))["nodes"]
        self.assertEqual([member["role"] for member in members], ["voter"] * 3)

    def check_privileges(self, node: Node) -> None:
        status = node.inside("cat", "/proc/1/status")
        for line in ("Name:\tacquaint", r"Uid:(\t10001){4}", "CapBnd:\t0+", "NoNewPrivs:\t1"):
            self.assertRegex(status, f"(?m)^{line}$")
        self.assertRegex(node.inside("cat", "/proc/1/mounts"), r"(?m)^\S+ / \S+ ro,")

    def back_up_and_erase(self, nodes: list[Node]) -> None:
        nodes[0].client("backup", "create")
        for node in nodes:
            node.inside("acquaint", "backup", "verify")
            self.assertRaisesRegex(AssertionError, r"\.(log|sst)", node.scan, ERASED)
        nodes[-1].client("erase", f"user_id:{ERASED}", "--yes", "--wait")
        nodes[-1].client("erasures", "scrub", "--wait")
        for node in nodes:
            self.assertFalse(node.has(ERASED))
            node.scan(ERASED)
