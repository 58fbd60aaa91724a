#!/usr/bin/env python3
"""Measures erasure on one node: one customer, many beside lookups, the scrub, and the marks.

Usage: erasure.py PROGRAM [PROFILES [ERASURES [MARKS]]]
"""

import sys
from concurrent.futures import ThreadPoolExecutor

from live_node import beside_lookups, call, load, megabytes, node, report_idle, run, seconds
from rows import figure, print_row

SINGLES, KEYS_MAX = 9, 16


def mark(api: str, marks: int) -> None:
    def erase(first: int) -> None:
        keys = [f"user_id:gone-{number}" for number in range(first, min(first + KEYS_MAX, marks))]
        call(f"{api}/erasures/marks-{first}", {"keys": keys}, "PUT")

    with ThreadPoolExecutor(8) as pool:
        list(pool.map(erase, range(0, marks, KEYS_MAX)))


def main(program: str, profiles: int = 100_000, erasures: int = 10_000, marks: int = 10**6) -> None:
    kept, messages = range(erasures + SINGLES, profiles), 5 * profiles
    with node(program, enabled=True) as (api, data):
        plain = figure("without marks", messages / seconds(load, api, profiles))
        # It ends when the derived data has caught up.
        run(program, api, "erasures scrub --wait")
        size = figure("node", megabytes(data))
        print_row("size", f"data directory with {profiles:,} profiles", "MB", size)
        report_idle(api, kept)

        lines = [f"erase user_id:user-{user} --yes --wait" for user in range(erasures, kept.start)]
        times = sorted(seconds(run, program, api, line) for line in lines)
        one = figure("node", times[SINGLES // 2], details={"longest": times[-1]})
        print_row("one", "one erasure, median of nine", "s", one)

        keys = "".join(f"user_id:user-{user}\n" for user in range(erasures))
        took, details = beside_lookups(api, kept, run, program, api, "erase -f - -y --wait", keys)
        print_row("many", f"{erasures:,} erasures", "s", figure("node", took, details=details))

        took, details = beside_lookups(api, kept, run, program, api, "erasures scrub --wait")
        scrub = figure("node", took, details={**details, "data directory, MB": megabytes(data)})
        print_row("scrub", "scrub of the erased data from the files", "s", scrub)
    with node(program, enabled=True) as (api, _):
        mark(api, marks)
        run(program, api, "erasures scrub --wait")
        marked = figure("node", messages / seconds(load, api, profiles))
    title = f"ingest with the marks of {marks:,} erased identifiers"
    print_row("ingest", title, "messages/s", marked, plain)


if __name__ == "__main__":
    main(sys.argv[1], *map(int, sys.argv[2:]))
