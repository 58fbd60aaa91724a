#!/usr/bin/env python3
"""Measures one large account beside a small one: reads, and the way of a change to a member.

Usage: accounts.py PROGRAM [MEMBERS]
"""

import statistics
import sys
import time
from collections.abc import Callable
from functools import partial
from uuid import uuid4

from live_node import WAIT_SECONDS, Json, call, node, seconds, send_in_batches
from rows import Figure, figure, print_row

CHANGES, READS, SMALL = 15, 30, 50
ROWS = [
    ("page", "page of 50 members", "ms"),
    ("context", "uncached context of a member", "ms"),
    ("change", "from a change to the context of a colleague", "s"),
]


def group(account: str, member: int, traits: Json) -> Json:
    ids = {"userId": f"{account}-user-{member}", "messageId": uuid4().hex}
    return {"type": "group", "groupId": account, "traits": traits, **ids}


def seconds_until(holds: Callable[[], object], pause: float = 0.005) -> float:
    began = time.monotonic()
    while not holds():
        if time.monotonic() - began > WAIT_SECONDS:
            sys.exit("the node has not finished in time")
        time.sleep(pause)
    return time.monotonic() - began


def has_seats(url: str, account: str, seats: int) -> bool:
    return f"seats {seats}" in call(f"{url}/profiles/user_id:{account}-user-1/context")["text"]


def change_delay(url: str, account: str, name: str) -> Figure:
    delays = []
    for seats in range(100, 100 + CHANGES):
        call(f"{url}/batch", {"batch": [group(account, 0, {"seats": seats})]})
        delays.append(seconds_until(partial(has_seats, url, account, seats)))
    return figure(name, statistics.median(delays), details={"longest": max(delays)})


def read_time(addresses: list[str], name: str) -> Figure:
    return figure(name, 1000 * statistics.median(seconds(call, address) for address in addresses))


def measure(url: str, account: str, name: str) -> list[Figure]:
    """One figure for each of `ROWS`."""
    pages = [f"{url}/accounts/{account}"] * READS
    contexts = [f"{url}/profiles/user_id:{account}-user-{at}/context" for at in range(READS)]
    return [read_time(pages, name), read_time(contexts, name), change_delay(url, account, name)]


def main(program: str, members: int = 100_000) -> None:
    with node(program, enabled=True) as (url, _):
        for account, count in [("small", SMALL), ("large", members)]:
            traits = {"name": account, "plan": "free"}
            send_in_batches(url, [group(account, member, traits) for member in range(count)])
        seconds_until(lambda: not call(f"{url}/accounts")["pending"])
        size = f"{call(f'{url}/accounts/large')['memberCount']:,} members"
        small, large = measure(url, "small", f"{SMALL} members"), measure(url, "large", "node")
        for (id_, title, unit), *figures in zip(ROWS, large, small, strict=True):
            print_row(id_, f"{title} in an account of {size}, median", unit, *figures)

        segment = f"{url}/segments/gold"
        call(segment, {"when": {"group": "plan", "is": "gold"}}, "PUT")
        seconds_until(lambda: "building" not in call(segment), 0.2)
        began = time.monotonic()
        call(f"{url}/batch", {"batch": [group("large", 0, {"plan": "gold"})]})
        busy, idle = change_delay(url, "small", "node"), {**small[-1], "name": "idle node"}
        title = "delay of a change in the small account while the large one is updated, median"
        print_row("change-beside-update", title, "s", busy, idle)
        seconds_until(lambda: call(segment)["total"] == members, 0.2)
        took = figure("node", time.monotonic() - began)
        print_row("segments", f"from a change to the segments of all {size}", "s", took)


if __name__ == "__main__":
    main(sys.argv[1], *map(int, sys.argv[2:]))
