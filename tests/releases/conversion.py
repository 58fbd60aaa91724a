"""Converts the data of releases under kills, refusals and losses.

Usage: conversion.py PROGRAM [RELEASED_PROGRAM]

With the program of the latest release, it converts clusters that this one writes, in place of all
recorded data.
"""

import hashlib
import json
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import backup
import killed
import layout
from answers import CLOCK, wait_for_sweeps
from messages import login, send
from node import HERE, Json, Node, extract, until
from replay import FIRST_RELEASE, name_retired_key, unpacked, update_rules

LATEST = HERE / "3b70177d"
PROGRAM, *RELEASED = [Path(argument).resolve() for argument in sys.argv[1:]] or [Path()]
# The folders of a converted directory before its first start.
NEW_FOLDERS = {"db", "conversion-report"}


def export(node: Node) -> Json:
    with node.running(CLOCK):
        wait_for_sweeps(node)
        return node.ok("GET /v1/export")


def digests(*folders: Path) -> dict[Path, str]:
    files = [path for folder in folders for path in folder.rglob("*") if path.is_file()]
    return {path: hashlib.sha256(path.read_bytes()).hexdigest() for path in files}


def folders_of(data: Path) -> set[str]:
    return {path.name for path in data.iterdir() if path.is_dir()}


def serve(node: Node, *flags: str) -> list[str]:
    node.set_clock(CLOCK)
    return ["serve", "--config", "acquaint.toml", "--listen", node.address, *flags]


class Case(unittest.TestCase):
    def assert_refused(self, node: Node, arguments: list[str], words: str) -> None:
        done = node.attempt(*arguments)
        self.assertGreater(done.returncode, 0, done)
        self.assertRegex(done.stderr, words)

    def kill_at(self, node: Node, arguments: list[str], path: str) -> str:
        """Runs a command, and kills it before it renames anything to a path. Returns its log."""
        library, environment = node.folder / "kill.so", node.environment
        source = HERE / "kill_at_rename.c"
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, source, "-ldl"], check=True)
        preloaded = f"{environment['LD_PRELOAD']} {library}"
        node.environment = {**environment, "LD_PRELOAD": preloaded, "ACQUAINT_TEST_KILL_AT": path}
        done = node.attempt(*arguments)
        node.environment = environment
        self.assertEqual(done.returncode, -signal.SIGKILL, done)
        return done.stderr


class SingleNode(Case):
    def sample(self, sample: Path) -> Node:
        return self.enterContext(unpacked(PROGRAM, sample))

    def test_kills_lose_nothing_and_leave_the_old_files(self) -> None:
        expected = export(self.sample(LATEST))
        node = self.sample(LATEST)
        data = node.folder / "data"
        old = digests(data / "db")
        # At the start of the build, after it, and after the last step before the exchange.
        for path in ["built/db/CURRENT", "staged/whole/db", "before-conversion/pending"]:
            log = self.kill_at(node, serve(node), path)
            self.assertEqual(digests(data / "db"), old, path)
        self.assertRegex(log, "converting.*percent")
        for path in ["data/db", "before-conversion/synced"]:
            self.kill_at(node, serve(node), path)
        self.assertEqual(export(node), expected)
        self.assertFalse({"converting", "before-conversion"} & folders_of(data))
        self.assertEqual([path for path in data.rglob("*") if path.stat().st_mode & 0o077], [])

    def test_a_refusal_changes_nothing(self) -> None:
        node = self.sample(LATEST)
        data = node.folder / "data"
        old = (digests(data), folders_of(data))
        # A sparse file makes the store look as large as the free space.
        with (data / "db/large").open("w") as large:
            large.truncate(shutil.disk_usage(data).free)
        self.assert_refused(node, serve(node), r"has \d+ free bytes, and the conversion needs \d+")
        (data / "db/large").unlink()
        for command in [["inspect"], ["erasures", "scan", "ada"], ["cluster", "recover"]]:
            self.assert_refused(node, [*command, "--data-dir", "data"], "run `acquaint convert`")
        self.assertEqual((digests(data), folders_of(data)), old)

    def test_the_first_release_gets_the_trust_of_its_keys(self) -> None:
        node = self.sample(HERE / FIRST_RELEASE)
        update_rules(node)
        # The program of a later release was killed while it exchanged this store.
        data = node.folder / "data"
        (data / "converting/db").mkdir(parents=True)
        (data / "db").rename(data / "converting/old")
        self.assert_refused(node, serve(node), "whether the source `retired` was a page")
        name_retired_key(node)
        interactions = [line["interaction"] for line in export(node) if "interaction" in line]
        servers = {(source, "server") for source in ["backend", "till", "retired"]}
        found = {(one["source"], one["trust"]) for one in interactions}
        self.assertEqual(found, {("write-key-1", "public"), *servers})


class Backup(Case):
    SOURCE = ("--from", backup.URL, "--key-file", backup.KEY)

    def setUp(self) -> None:
        self.node = self.enterContext(unpacked(PROGRAM, LATEST))
        self.node.set_clock(CLOCK)
        extract(LATEST / "backup.tar.gz", self.node.folder)

    def test_it_goes_on_and_keeps_all_erasures(self) -> None:
        node, profile = self.node, "GET /v1/profiles/user_id:"
        with node.running(CLOCK, *backup.FLAGS):
            until("a new base", lambda: (node.ok("GET /v1/cluster/backup")["base"] or "") > CLOCK)
            send(node, "key-of-backend", login("newcomer"))
            node.ok("PUT /v1/erasures/later", {"keys": ["user_id:ada"]})
            until("an erasure", lambda: node.ok("GET /v1/erasures/later")["status"] != "pending")
            backup.wait_for_point(node)
        node.command("backup", "verify", *self.SOURCE)
        for flags, newcomer in [([], 200), (backup.EARLIER_POINT, 404)]:
            shutil.rmtree(node.folder / "data")
            node.command("restore", *self.SOURCE, "--data-dir", "data", *flags)
            with node.running(CLOCK):
                # The old program has erased zoe after the earlier point, and this one ada.
                found = [node.request(profile + user)[0] for user in ["zoe", "ada", "newcomer"]]
                self.assertEqual(found, [404, 404, newcomer], flags)

    def test_the_shares_of_a_layout_are_written_at_once(self) -> None:
        node, folder = self.node, self.node.folder
        peers = [f"127.97.0.{number}:17400" for number in [1, 2, 3]]
        restore = ["restore", *self.SOURCE, "--data-dir", "shares", "--anchors-groups", "3"]
        restore += ["--new-cluster", "new", "--replicas", "2", *(f"--node={one}" for one in peers)]
        self.assert_refused(node, [*restore, "--share", peers[0]], "--share all")
        node.command(*restore, "--share", "all")
        config = (folder / "acquaint.toml").read_text().replace("groups = 2", "groups = 3", 1)
        for number, (zone, peer) in enumerate(zip(layout.ZONES, peers, strict=True), 1):
            shutil.copytree(HERE / "config", folder / zone)
            (folder / zone / "acquaint.toml").write_text(
                f'{config}\n[cluster]\npeer_listen = "{peer}"\n'
            )
            (folder / f"shares/node-{number}").rename(folder / zone / "data")
        with backup.restored(node, LATEST):
            expected = node.ok(layout.EXPORT)
        with layout.ready(PROGRAM, folder) as nodes:
            self.assertEqual([len(layout.held(one)) for one in nodes], [2, 2, 2])
            self.assertEqual(nodes[0].ok(layout.EXPORT), expected)
            nodes[0].command("cluster", "compare")


class Cluster(Case):
    """Three nodes under a layout that were killed during writes. The first dies first."""

    def cluster(self, replicas: int) -> Node:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        if RELEASED:
            killed.write(RELEASED[0], folder, replicas)
        else:
            extract(LATEST / f"killed-{replicas}.tar.gz", folder)
        return layout.converter(PROGRAM, folder)

    def assert_whole(self, nodes: list[Node]) -> None:
        folder = nodes[0].folder.parent
        self.assertEqual(list(killed.losses(nodes[0], folder)), [])
        old = json.loads((folder / killed.ACKNOWLEDGED).read_text())
        nodes[0].ok(f"GET /v1/profiles/user_id:{old['users'][0]}?after={old['position']}")
        status, body = nodes[0].request(f"GET /v1/changes?cursor={old['cursor']}")
        self.assertEqual((status, "cursor_expired" in str(body)), (410, True), body)
        send(nodes[-1], "key-of-backend", *killed.visit("newcomer"))
        nodes[0].command("cluster", "compare")

    def test_nothing_is_lost_through_kills_of_the_conversion(self) -> None:
        above = self.cluster(2)
        convert, stores = ["convert", *layout.directories()], above.folder.glob("*/data/db")
        old = digests(*stores)
        self.kill_at(above, convert, "a/data/before-conversion/pending")
        self.assertEqual(digests(*above.folder.glob("*/data/db")), old)
        if RELEASED:
            with layout.ready(RELEASED[0], above.folder) as nodes:
                self.assert_refused(above, convert, "in use|lock")
                self.assertEqual(list(killed.losses(nodes[0], above.folder)), [])
        # Between the exchanges of two directories.
        self.kill_at(above, convert, "b/data/before-conversion/pending")
        first = Node(PROGRAM, above.folder / "a")
        self.assert_refused(first, serve(first), "repeat `acquaint convert` with the same 3")
        # After the first directory is complete.
        self.kill_at(above, convert, "b/data/before-conversion/synced")
        above.command(*convert)
        for data in layout.directories():
            self.assertLessEqual(folders_of(above.folder / data), NEW_FOLDERS)
        with layout.ready(PROGRAM, above.folder) as nodes:
            self.assertEqual([len(layout.held(node)) for node in nodes], [2, 2, 2])
            self.assert_whole(nodes)

    def test_a_missing_member_is_replaced(self) -> None:
        above = self.cluster(3)
        printed = above.command("convert", *layout.directories("ab"))
        self.assertRegex(printed, r"node \d+ \(127.97.0.3:17400\) is not converted")
        self.assert_refused(above, ["convert", *layout.directories()], "converted only once")
        shutil.rmtree(above.folder / "c/data")
        # Under a layout, the new node joins before the lost one leaves.
        config = above.folder / "c/acquaint.toml"
        config.write_text(config.read_text().replace("127.97.0.3", "127.97.0.4"))
        with layout.running(PROGRAM, above.folder, CLOCK) as nodes:
            until("a majority", lambda: nodes[0].is_ready() and nodes[1].is_ready())
            lost = max(one["node"] for one in nodes[0].ok("GET /v1/cluster")["nodes"])
            nodes[2].command("cluster", "join", "--member", f"http://{nodes[0].address}")
            nodes[0].command("cluster", "remove", str(lost))
            until("three groups", lambda: len(layout.held(nodes[2])) == 3)
            self.assert_whole(nodes)

    def test_a_minority_is_refused_unless_its_loss_is_accepted(self) -> None:
        above, other = self.cluster(2), self.cluster(3)
        folder = above.folder
        shutil.copytree(folder / "a/data", folder / "copy")
        old = digests(*folder.glob("*/data"))
        member = Node(PROGRAM, folder / "b")
        self.assert_refused(member, serve(member), "run `acquaint convert` once")
        two = layout.directories("ab")
        for directories, words in [
            (two, r"without a majority .* node \d+ \(127.97.0.3:17400\)"),
            ([*two, "a/data"], "named twice"),
            ([*two, "copy"], "directory of node 1 too"),
            ([*two, str(other.folder / "c/data")], "another cluster"),
            (["a/data", "--accept-data-loss"], "no directory has anchors-"),
        ]:
            self.assert_refused(above, ["convert", *directories], words)
        self.assertEqual(digests(*folder.glob("*/data")), old)
        self.assertIn("a new cluster", above.command("convert", *two, "--accept-data-loss"))
        with layout.ready(PROGRAM, folder, "a") as [node]:
            # Each group had two voters, so either has all that was acknowledged.
            self.assertEqual(list(killed.losses(node, folder)), [])


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    unittest.main(argv=["conversion", *(["Cluster"] if RELEASED else [])])
