#!/usr/bin/env python3
"""Measures segments on one node: ingest, build, message to transition, reads, and size on disk.

Usage: segments.py PROGRAM [PROFILES [MESSAGES_PER_SECOND]]
"""

import sys
import time
from concurrent.futures import ThreadPoolExecutor

from live_node import CATEGORIES, Json, bytes_below, call, load, message, node, seconds
from rows import figure, print_row

# Each segment asks for views of its own category.
SEGMENTS = CATEGORIES
LOAD_SECONDS = 10
READS = [
    ("read/segment", "a segment with its number of members", "segments/s0"),
    ("read/measure", "the net promoter score of all profiles", "measures/nps"),
]


def condition(number: int) -> Json:
    viewed = {"did": "Product Viewed", "where": {"category": {"is": f"c{number}"}}, "within": "30d"}
    return {"any": [viewed, {"measure": ["orders", "risk"][number % 2], "at_least": number + 1}]}


def settle(api: str, segment: str) -> None:
    while "building" in call(f"{api}/segments/{segment}/members?limit=1&consistency=strong"):
        pass


def latencies(api: str, profiles: int, rate: int) -> list[float]:
    """The times from the planned sending of a message to its transition, beside other messages."""
    ticks, size = range(20 * LOAD_SECONDS), rate // 20
    ids = {call(f"{api}/profiles/user_id:user-{tick}")["id"]: tick for tick in ticks}
    cursor, began = call(f"{api}/segments/changes")["cursor"], time.monotonic()

    def send(tick: int) -> None:
        time.sleep(max(0, began + tick / 20 - time.monotonic()))
        numbers = range(5 * profiles + tick * size, 5 * profiles + (tick + 1) * size)
        batch = [message(number * 7919 % profiles, number) for number in numbers]
        batch[0].update(userId=f"user-{tick}", event="Probed")
        call(f"{api}/batch", {"batch": batch})

    times: list[float] = []
    with ThreadPoolExecutor(4) as pool:
        sent = [pool.submit(send, tick) for tick in ticks]
        while len(times) < len(ticks):
            page = call(f"{api}/segments/changes?segment=probed&wait=5&cursor={cursor}")
            cursor, now = page["cursor"], time.monotonic() - began
            times += [now - ids[change["profileId"]] / 20 for change in page["changes"]]
            for one in sent:
                if one.done():
                    one.result()
    return sorted(times)


def main(program: str, profiles: int = 100_000, rate: int = 1_000) -> None:
    messages = 5 * profiles
    with node(program, enabled=False) as (api, _):
        plain = figure("without evaluation", messages / seconds(load, api, profiles))
    with node(program, enabled=True) as (api, data):
        for number in range(SEGMENTS - 1):
            call(f"{api}/segments/s{number}", {"when": condition(number)}, "PUT")
        loaded = seconds(load, api, profiles)
        whole = loaded + seconds(settle, api, "s0")
        title = "ingest with segments"
        print_row("ingest", title, "messages/s", figure("node", messages / loaded), plain)
        title = "ingest until all segments are evaluated"
        print_row("evaluated", title, "messages/s", figure("node", messages / whole), plain)

        put = seconds(call, f"{api}/segments/probed", {"when": {"did": "Probed"}}, "PUT")
        built = figure("node", put + seconds(settle, api, "probed"))
        print_row("build", f"build of a segment over {profiles:,} profiles", "s", built)
        for id_, subject, path in READS:
            median = sorted(seconds(call, f"{api}/{path}") for _ in range(9))[4]
            print_row(id_, f"read of {subject}, median", "ms", figure("node", 1000 * median))

        times = latencies(api, profiles, rate)
        p50, p99 = (times[len(times) * share // 100] for share in (50, 99))
        title = f"from a message to the change of membership at {rate:,} messages/s, median"
        print_row("transition", title, "s", figure("node", p50, details={"p99": p99}))
        size = figure("node", bytes_below(data / "experience") // profiles)
        print_row("size", "stored results of a profile, with their write-ahead log", "bytes", size)


if __name__ == "__main__":
    main(sys.argv[1], *map(int, sys.argv[2:]))
