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
BASELINE = "flat matching"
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

    def score(self, url: str) -> Json:
        line = f"identity score --truth truth.csv --json --url {url} --token {TOKEN}"
        deadline = time.monotonic() + WAIT_SECONDS
        while time.monotonic() < deadline:
            score = json.loads(self.run(line))
            messages = score["messages"]
            if any(one["notFound"] for one in messages["classes"].values()):
                sys.exit(f"the node lacks messages: {messages}")
            if not messages["profilesPending"] and not messages["unattributed"]:
                return score
            time.sleep(1)
        sys.exit(f"identity has not caught up in {WAIT_SECONDS} s")


def percent(harm: Json, share: str) -> float:
    return round(100 * harm[share], 1)


def print_score(score: Json) -> None:
    for id_, title, share in [
        ("harm", "harm: customers with another person's content", "harmedShare"),
        ("preventable", "customers with preventable harm", "preventableShare"),
        ("own", "own content", "ownContentShare"),
    ]:
        ours = figure("node", percent(score["harm"], share))
        print_row(id_, title, "%", ours, figure(BASELINE, percent(score["flatMatching"], share)))
    pairs = score["pairwise"]
    precision = figure("node", round(pairs["precision"], 4), details={"recall": pairs["recall"]})
    print_row("pairs", "pairwise precision", "", precision)


def main(program: str, customers: int = 1_000) -> None:
    with tempfile.TemporaryDirectory() as folder:
        shop = Shop(program, Path(folder), customers)
        channels = set(shop.channels.values())
        with node(program, enabled=False, sections=WORKSPACE) as (api, _):
            url = api.removesuffix("/v1")
            shop.send(url, "server-key", channels)
            print_score(shop.score(url))
        with node(program, enabled=False, sections=WORKSPACE) as (api, _):
            url = api.removesuffix("/v1")
            shop.send(url, "server-key", channels - PUBLIC_CHANNELS)
            shop.send(url, "public-key", PUBLIC_CHANNELS)
            harm = shop.score(url)["harm"]
            details = {"own content": percent(harm, "ownContentShare")}
            harmed = figure("node", percent(harm, "harmedShare"), details=details)
            print_row("public", "harm if web and app prove no logins", "%", harmed)


if __name__ == "__main__":
    main(str(Path(sys.argv[1]).resolve()), *map(int, sys.argv[2:]))
