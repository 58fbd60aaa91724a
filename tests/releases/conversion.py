"""Converts data of 25b63bb under kills and errors, and reads the changes of profile ids.

Usage: conversion.py PROGRAM [PROGRAM_OF_25B63BB]

With the old program, it also upgrades a cluster of three nodes.
"""

import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from contextlib import ExitStack
from pathlib import Path

from answers import CLOCK, wait_for_sweeps
from messages import fact, login, send
from node import HERE, WAIT_S_MAX, Json, Node, free_address, until
from replay import FIRST_RELEASE, unpacked

SAMPLE = HERE / FIRST_RELEASE
PROGRAMS = [Path(argument).resolve() for argument in sys.argv[1:]]
CHANGES = "GET /v1/identity/changes"


def export(node: Node) -> Json:
    with node.running(CLOCK):
        wait_for_sweeps(node)
        return node.ok("GET /v1/export")


def start(node: Node) -> "subprocess.Popen[bytes]":
    serve = [node.program, "serve", "--config", "acquaint.toml", "--listen", node.address]
    with (node.folder / "node.log").open("w") as log:
        return subprocess.Popen(
            serve, cwd=node.folder, env=node.environment, stdout=log, stderr=log
        )


def log_of(node: Node) -> str:
    return (node.folder / "node.log").read_text()


def stop(process: "subprocess.Popen[bytes]") -> None:
    process.kill()
    process.wait()


def kill_at(node: Node, words: str) -> None:
    """Starts a node, and kills it when its log has these words."""
    process, deadline = start(node), time.monotonic() + WAIT_S_MAX
    while words not in log_of(node) and process.poll() is None and time.monotonic() < deadline:
        time.sleep(0.002)
    stop(process)
    if words not in log_of(node):
        raise AssertionError(f"no `{words}` in {log_of(node)}")


class Sample(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.converted = cls.enterClassContext(unpacked(PROGRAMS[0], SAMPLE))
        cls.expected = export(cls.converted)

    def setUp(self) -> None:
        self.node = self.enterContext(unpacked(PROGRAMS[0], SAMPLE))
        self.data = self.node.folder / "data"

    def assert_whole(self) -> None:
        self.assertEqual(export(self.node), self.expected)
        self.assertFalse((self.data / "converting").exists())

    def test_trust_is_that_of_the_key(self) -> None:
        interactions = [line["interaction"] for line in self.expected if "interaction" in line]
        servers = {(source, "server") for source in ["backend", "till", "retired"]}
        found = {(one["source"], one["trust"]) for one in interactions}
        self.assertEqual(found, {("write-key-1", "public"), *servers})
        self.assertRegex(log_of(self.converted), "unknown source.*retired")

    def test_kills_lose_nothing(self) -> None:
        kill_at(self.node, "converting the data")
        kill_at(self.node, "unknown source")
        self.assert_whole()

    def test_an_interrupted_exchange_is_completed(self) -> None:
        for place in ["converting/db", "db"]:
            self.setUp()
            (self.data / "converting").mkdir()
            (self.data / "db").rename(self.data / "converting/old")
            shutil.copytree(self.converted.folder / "data/db", self.data / place)
            if place == "db":
                (self.data / "synced").unlink()
            self.assert_whole()

    def test_a_failure_changes_no_row(self) -> None:
        rows, config = self.node.rows(), self.node.folder / "acquaint.toml"
        config.write_text(config.read_text().replace('"US"', '"DE"'))
        kill_at(self.node, "has region US")
        self.assertEqual(self.node.rows(), rows)
        self.assertFalse((self.data / "converting").exists())

    def test_changes_of_profile_ids(self) -> None:
        node = self.node
        with node.running(CLOCK):
            send(node, "key-of-backend", login("one"), login("two"))
            ids = {node.ok(f"GET /v1/profiles/user_id:{name}")["id"] for name in ["one", "two"]}
            cursor = node.ok(f"{CHANGES}?cursor=now")["cursor"]
            linked = fact(node, "must_link", a="user_id:one", b="user_id:two")
            [merge] = node.ok(f"{CHANGES}?cursor={cursor}")["changes"]
            self.assertEqual((set(merge["old"]), merge["fact"]), (ids, linked))
            text = node.command("identity", "changes", "--cursor", cursor)
            self.assertRegex(text, f"^merged: .*, by fact {linked}\nno more by now: go on with")
            pages = [node.ok(f"{CHANGES}?limit=3")]
            while pages[-1]["more"]:
                self.assertEqual(len(pages[-1]["changes"]), 3)
                pages.append(node.ok(f"{CHANGES}?limit=3&cursor={pages[-1]['cursor']}"))
            paged = [change for page in pages for change in page["changes"]]
            self.assertEqual(paged, node.ok(f"{CHANGES}?limit=1000")["changes"])
            self.assertEqual(paged[-1], merge)
            self.assertEqual(node.request(f"GET /v1/changes?cursor={cursor}")[0], 410)


def messages(node: Node) -> list[str]:
    lines = node.ok("GET /v1/export?consistency=strong")
    return sorted(line["interaction"]["messageId"] for line in lines if "interaction" in line)


class Cluster(unittest.TestCase):
    def member(self) -> Node:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(HERE / "first_config", folder, dirs_exist_ok=True)
        with (folder / "acquaint.toml").open("a") as config:
            config.write(f'[cluster]\npeer_listen = "{free_address()}"\n')
        return Node(PROGRAMS[1], folder)

    def join(self, running: ExitStack, node: Node, member: Node) -> None:
        running.callback(stop, start(node))
        until("a waiting node", lambda: "cluster init" in log_of(node))
        how = ["init"] if node is member else ["join", "--member", f"http://{member.address}"]
        node.command("cluster", *how)
        until("a ready node", node.is_ready)

    def test_one_node_converts_and_the_others_join(self) -> None:
        first, second, third = nodes = [self.member() for _ in range(3)]
        with ExitStack() as running:
            for node in nodes:
                self.join(running, node, first)
            for batch in range(12):
                send(first, "key-of-backend", *(login(f"u{batch}x{n}") for n in range(100)))
            expected = messages(second)
            cursor = second.ok(f"{CHANGES}?cursor=now")["cursor"]
        for node in nodes:
            node.program = PROGRAMS[0]
        with ExitStack() as running:
            running.callback(stop, start(second))
            until("a conversion", lambda: "converting the data" in log_of(second))
            kill_at(third, "is running at")
            until("a ready node", second.is_ready)
            kill_at(first, "is running at")
            for node in [first, third]:
                shutil.rmtree(node.folder / "data")
                self.join(running, node, second)
            send(third, "key-of-backend", login("zed"))
            for node in nodes:
                self.assertEqual(messages(node), [*expected, "zed"])
                self.assertEqual(node.request(f"{CHANGES}?cursor={cursor}")[0], 410)
            first.command("cluster", "compare")
            first.program = PROGRAMS[1]
            self.assertIn("go on with", first.command("identity", "changes"))


if __name__ == "__main__":
    if len(PROGRAMS) not in (1, 2):
        sys.exit(__doc__)
    unittest.main(argv=["conversion", *["Sample", "Cluster"][: len(PROGRAMS)]])
