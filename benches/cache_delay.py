#!/usr/bin/env python3
"""The time from the acknowledgement of a write until the cache of the Python client shows it.

Usage: cache_delay.py PROGRAM
"""

import random
import statistics
import sys
import time
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path
from typing import Any

from live_node import Json, call, node
from rows import Figure, figure, print_row

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "crates/client/python"))

from acquaint import Client, PreferenceCache

CHANGES, WAIT_SECONDS = 30, 60
KEY = "user_id:ann"
Body = Mapping[str, Any]
Holds = Callable[[Body], bool]
Write = Callable[[Client, int], Holds]


def group(user: str, plan: str) -> Json:
    return {"type": "group", "userId": user, "groupId": "acme", "traits": {"plan": plan}}


def own_click(client: Client, number: int) -> Holds:
    client.track("ann", "Banner Clicked")
    return lambda body: body["computed"].get("clicks") == number


def change_of_colleague(client: Client, number: int) -> Holds:
    is_pro = number % 2 == 1
    client.batch([group("bob", "pro" if is_pro else "free")])
    return lambda body: ("pro" in body["segments"]) == is_pro


def delays(
    name: str, write: Callable[[int], Holds], first: int, read: Callable[[], Body]
) -> Figure:
    rng, times = random.Random(first), []
    for number in range(first, first + CHANGES):
        # A write meets the polls of the cache in any phase.
        time.sleep(rng.uniform(0, 0.5))
        holds, began = write(number), time.monotonic()
        while not holds(read()):
            if time.monotonic() - began > WAIT_SECONDS:
                sys.exit(f"a change has not shown in {WAIT_SECONDS} s")
            time.sleep(0.001)
        times.append(1000 * (time.monotonic() - began))
    return figure(name, statistics.median(times), details={"longest": max(times)})


def main(program: str) -> None:
    rows: list[tuple[str, str, Write]] = [
        ("click", "from a customer's click to a client's cache", own_click),
        ("colleague", "from a colleague's change to a client's cache", change_of_colleague),
    ]
    with node(program, enabled=True) as (api, _), Client(api.removesuffix("/v1")) as client:
        client.put_computed_trait("clicks", {"of": {"did": "Banner Clicked"}, "op": "count"})
        client.put_segment("pro", {"group": "plan", "is": "pro"})
        client.batch([group("ann", "free"), group("bob", "free")])
        url = f"{api}/profiles/{KEY}/preferences?segments=true&computed=true&consistency=strong"
        with PreferenceCache(client, segments=True, computed=True, deadline=WAIT_SECONDS) as cache:
            for id_, title, change in rows:
                write = partial(change, client)
                cached = delays("node", write, 1, lambda: cache.get(KEY).body)
                floor = delays("a strong read", write, 1 + CHANGES, partial(call, url))
                print_row(id_, title, "ms", cached, floor)
            if cache.feed_error:
                sys.exit(f"the cache has not followed the feed: {cache.feed_error}")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
