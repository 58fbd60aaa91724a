"""The backup of a sample: a base, the log entries after it, and the ledger of erasures."""

import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from answers import CLOCK, wait_for_sweeps
from node import Node, extract, until

FOLDER, KEY = "backup", "backup.key"
# A URL needs an absolute path. This one is the same in every folder.
URL = f"file:///proc/self/cwd/{FOLDER}"
FLAGS = [f"--set=backup.{one}" for one in [f"url={URL}", f"key_file={KEY}", "interval_s=2"]]
# After the base, and before the last run of `history.write`.
EARLIER_POINT = ["--at", "2026-06-02T00:00:00Z"]


def wait_for_point(node: Node) -> None:
    """Waits until the backup has everything that the node has acknowledged."""
    route = "GET /v1/cluster/backup"
    now = node.ok(route)["time"]
    until("a restore point", lambda: (node.ok(route).get("restorePoint") or "") > now)


@contextmanager
def restored(node: Node, sample: Path, *flags: str) -> Iterator[None]:
    """Replaces the data of a stopped node with a restore of the backup, and runs the node."""
    shutil.rmtree(node.folder / "data")
    extract(sample / "backup.tar.gz", node.folder)
    node.set_clock(CLOCK)
    source = ["--from", URL, "--key-file", KEY]
    node.command("backup", "verify", *source)
    node.command("restore", *source, "--config", "acquaint.toml", "--data-dir", "data", *flags)
    with node.running(CLOCK):
        wait_for_sweeps(node)
        yield
