#!/usr/bin/env python3
"""Measures a backup to a directory: its cost for ingest and lookups, a base, and a restore.

Usage: backups.py PROGRAM [PROFILES]
"""

import subprocess
import sys
import tempfile
from pathlib import Path

from live_node import beside_lookups, caught_up, load, megabytes, node, report_idle, run, seconds
from rows import figure, print_row


def without_node(*command: str | Path) -> None:
    subprocess.run(command, stdout=subprocess.DEVNULL, check=True)


def ingest(api: str, profiles: int) -> float:
    """The messages per second of a load, until search and measures have it."""
    return 5 * profiles / (seconds(load, api, profiles) + seconds(caught_up, api))


def base(program: str, api: str, users: range, target: Path) -> None:
    # This one archives the rest of the log, which is no part of the measured base.
    run(program, api, "backup create")
    report_idle(api, users)
    before = megabytes(target)
    took, details = beside_lookups(api, users, run, program, api, "backup create")
    created = figure("node", took, details={**details, "size, MB": megabytes(target) - before})
    print_row("base", "creation of a base backup", "s", created)


def main(program: str, profiles: int = 100_000) -> None:
    with node(program, enabled=True) as (api, _):
        plain = figure("without a backup", ingest(api, profiles))
    with tempfile.TemporaryDirectory() as folder:
        key, target = Path(folder, "backup.key"), Path(folder, "target")
        target.mkdir()
        without_node(program, "backup", "key", key)
        section = f'[backup]\nurl = "file://{target}"\nkey_file = "{key}"\n'
        with node(program, enabled=True, sections=section) as (api, data):
            title = "ingest with a backup, until search and measures have the messages"
            print_row("ingest", title, "messages/s", figure("node", ingest(api, profiles)), plain)
            base(program, api, range(profiles), target)
            title = f"data directory of the running node with {profiles:,} profiles"
            print_row("size", title, "MB", figure("node", megabytes(data)))
        source = ["--from", f"file://{target}", "--key-file", str(key)]
        took = seconds(without_node, program, "restore", *source, "--data-dir", f"{folder}/restored")
        print_row("restore", "restore, without search and measures", "s", figure("node", took))


if __name__ == "__main__":
    main(sys.argv[1], *map(int, sys.argv[2:]))
