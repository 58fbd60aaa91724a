#!/usr/bin/env python3
"""Scores the identity resolution of a new workspace on a generated shop.

Usage: accuracy.py PROGRAM [CUSTOMERS]

The note of this benchmark in `scripted.rs` shows the same commands to the reader.
"""

import json
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from live_node import WAIT_SECONDS, Json, node
from rows import figure, print_row

PUBLIC_CHANNELS = {"web", "app"}
# The channel of the kiosks and staff tablets.
STORE = "store"
# The generator's truth under other headers. In the second file, a household counts as one person.
PERSONS, HOUSEHOLDS = "persons.csv", "households.csv"
TRUTHS = {PERSONS: "messageId,person_id,household,cls", HOUSEHOLDS: "messageId,who,person_id,cls"}
TOKEN = "accuracy-token"
# The secret decides between equally strong links.
WORKSPACE = f"""
[[workspace]]
name = "shop"
secret = "{"1" * 64}"
write_key = [{{ key = "server-key", trust = "server" }}, {{ key = "public-key", trust = "public" }}]
token = [{{ name = "operator", token = "{TOKEN}", scopes = ["export", "admin", "facts:read"] }}]
"""


class Shop:
    """The generated files, and the commands that read them."""

    def __init__(self, program: str, folder: Path, customers: int) -> None:
        self.program, self.folder = program, folder
        self.run(f"generate --customers {customers} --out shop.ndjson --truth truth.csv")
        rows = (folder / "truth.csv").read_text().splitlines()[1:]
        self.channels = {row.split(",")[0]: row.split(",")[3] for row in rows}
        # The channel becomes the class of a message, so that a score can leave one out.
        for name, header in TRUTHS.items():
            (folder / name).write_text("\n".join([header, *rows]))

    def run(self, line: str, text: str = "") -> str:
        command = [self.program, *line.split()]
        done = subprocess.run(
            command, cwd=self.folder, input=text, capture_output=True, text=True, check=False
        )
        if done.returncode != 0:
            sys.exit(f"`{line}` has failed: {done.stderr}")
        return done.stdout

    def send(self, url: str, key: str, channels: set[str]) -> None:
        lines = (self.folder / "shop.ndjson").read_text().splitlines()
        own = [line for line in lines if self.channels[json.loads(line)["messageId"]] in channels]
        self.run(f"import - --url {url} --write-key {key}", "\n".join(own))

    def ask(self, url: str, line: str) -> Json:
        return json.loads(self.run(f"identity {line} --json --url {url} --token {TOKEN}"))

    def score(self, url: str, channels: set[str], truth: str) -> Json:
        classes = " ".join(f"--class {channel}" for channel in channels)
        deadline = time.monotonic() + WAIT_SECONDS
        while time.monotonic() < deadline:
            score = self.ask(url, f"score --truth {truth} {classes}")
            if any(one["notFound"] for one in score["messages"]["classes"].values()):
                sys.exit(f"the node lacks messages: {score['messages']}")
            if not score["messages"]["profilesPending"]:
                return score
            time.sleep(1)
        sys.exit(f"identity has not caught up in {WAIT_SECONDS} s")

    def report(
        self, url: str, id_: str, title: str, channels: set[str], truth: str = PERSONS
    ) -> None:
        score = self.score(url, channels, truth)
        algorithm = self.ask(url, "rules")["serving"]["algorithm"]
        mixed = 100 * score["persons"]["mixedShare"]
        if truth == HOUSEHOLDS:
            # The members of a household are to stay apart, so a recall would mislead.
            details = {"mixed households, %": mixed}
        else:
            details = {
                "recall": score["pairwise"]["recall"],
                "mixed persons, %": mixed,
                "most persons in a profile": score["largestProfile"]["persons"],
            }
        scores = figure("node", round(score["pairwise"]["precision"], 4), details=details)
        print_row(id_, f"precision of algorithm {algorithm}, {title}", "", scores)


def main(program: str, customers: int = 1_000) -> None:
    with tempfile.TemporaryDirectory() as folder:
        shop = Shop(program, Path(folder), customers)
        channels = set(shop.channels.values())
        with node(program, enabled=False, sections=WORKSPACE) as (api, _):
            url = api.removesuffix("/v1")
            shop.send(url, "server-key", channels)
            shop.report(url, "all", "for all messages", channels)
            at_home = channels - {STORE}
            shop.report(url, "without-store", "without the devices in stores", at_home)
            shop.report(url, "households", "the same for whole households", at_home, HOUSEHOLDS)
        with node(program, enabled=False, sections=WORKSPACE) as (api, _):
            url = api.removesuffix("/v1")
            shop.send(url, "server-key", channels - PUBLIC_CHANNELS)
            shop.send(url, "public-key", PUBLIC_CHANNELS)
            shop.report(url, "public", "if web and app prove no logins", channels)


if __name__ == "__main__":
    main(str(Path(sys.argv[1]).resolve()), *map(int, sys.argv[2:]))
