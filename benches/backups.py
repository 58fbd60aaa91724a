#!/usr/bin/env python3
"""Measures a backup to a directory: its cost for ingest and lookups, a base, and a restore.

Usage: backups.py PROGRAM [PROFILES]
"""

import subprocess
import sys
import tempfile
import time
from pathlib import Path

from erasure import QUIET_SECONDS, beside_lookups, run
from segments import bytes_below, caught_up, load, node, seconds


def without_node(*command: str | Path) -> None:
    subprocess.run(command, stdout=subprocess.DEVNULL, check=True)


def ingest(api: str, profiles: int) -> float:
    """The messages per second of a load, until search and measures have it."""
    return 5 * profiles / (seconds(load, api, profiles) + seconds(caught_up, api))


def base(program: str, api: str, users: range, target: Path) -> None:
    # This one archives the rest of the log, which is no part of the measured base.
    run(program, api, "backup create")
    print(f"idle: {beside_lookups(api, users, lambda: time.sleep(QUIET_SECONDS))}")
    before = bytes_below(target)
    created = beside_lookups(api, users, lambda: run(program, api, "backup create"))
    print(f"a base: {created}, {(bytes_below(target) - before) / 1e6:.1f} MB")


def main(program: str, profiles: int = 100_000) -> None:
    with node(program, enabled=True) as (api, _):
        plain = ingest(api, profiles)
    with tempfile.TemporaryDirectory() as folder:
        key, target = Path(folder, "backup.key"), Path(folder, "target")
        target.mkdir()
        without_node(program, "backup", "key", key)
        section = f'[backup]\nurl = "file://{target}"\nkey_file = "{key}"\n'
        with node(program, enabled=True, sections=section) as (api, data):
            share = ingest(api, profiles) / plain
            print(f"ingest with a backup: {share:.2f} of {plain:.0f} messages/s")
            base(program, api, range(profiles), target)
            print(f"the running node, {profiles} profiles: {bytes_below(data) / 1e6:.1f} MB")
        source = ["--from", f"file://{target}", "--key-file", str(key)]
        took = seconds(without_node, program, "restore", *source, "--data-dir", f"{folder}/restored")
        print(f"restore, without search and measures: {took:.1f} s")


if __name__ == "__main__":
    main(sys.argv[1], *map(int, sys.argv[2:]))
