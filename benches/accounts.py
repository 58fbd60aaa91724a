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

from segments import BATCH, WAIT_SECONDS, Json, call, node

CHANGES, READS, SMALL = 15, 30, 50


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


def report_changes(url: str, account: str, name: str) -> None:
    delays = []
    for seats in range(100, 100 + CHANGES):
        call(f"{url}/batch", {"batch": [group(account, 0, {"seats": seats})]})
        delays.append(seconds_until(partial(has_seats, url, account, seats)))
    print(f"change to a colleague's context, {name}: p50 {statistics.median(delays):.2f} s, max {max(delays):.2f} s")


def report_reads(url: str, account: str) -> None:
    pages = [f"{url}/accounts/{account}"] * READS
    contexts = [f"{url}/profiles/user_id:{account}-user-{member}/context" for member in range(READS)]
    for name, addresses in [("page of 50 members", pages), ("uncached context", contexts)]:
        median = statistics.median(seconds_until(partial(call, address)) for address in addresses)
        print(f"{name}, {account}: {median * 1000:.1f} ms")


def main() -> None:
    members = int(sys.argv[2]) if len(sys.argv) > 2 else 100_000
    with node(sys.argv[1], enabled=True) as (url, _):
        segment = f"{url}/segments/gold"
        for account, count in [("small", SMALL), ("large", members)]:
            messages = [group(account, member, {"name": account, "plan": "free"}) for member in range(count)]
            for start in range(0, count, BATCH):
                call(f"{url}/batch", {"batch": messages[start : start + BATCH]})
        seconds_until(lambda: not call(f"{url}/accounts")["pending"])
        print(f"members: {call(f'{url}/accounts/large')['memberCount']} and {SMALL}")
        for account in ["small", "large"]:
            report_reads(url, account)
            report_changes(url, account, account)
        call(segment, {"when": {"group": "plan", "is": "gold"}}, "PUT")
        seconds_until(lambda: "building" not in call(segment), 0.2)
        began = time.monotonic()
        call(f"{url}/batch", {"batch": [group("large", 0, {"plan": "gold"})]})
        report_changes(url, "small", "small, while the large one is updated")
        seconds_until(lambda: call(segment)["total"] == members, 0.2)
        print(f"change to the segments of all members: {time.monotonic() - began:.1f} s")


if __name__ == "__main__":
    main()
