#!/usr/bin/env python3
"""Prints the slowest tests, and the failed ones with their causes; `make test` ends with this.

    python3 tests/failures.py REPORT TIMES [SECONDS]

REPORT is the JUnit file of nextest. The file TIMES gets the seconds of every test, slowest first.
Each test that took more than SECONDS is named too, but is no failure.

The output of the tests is thousands of lines before the end of a run, and a CI service may keep
only the last lines.
"""

import sys
from pathlib import Path
from xml.etree import ElementTree

CAUSE_LINES_MAX = 6
COLUMNS_MAX = 300
SLOWEST_MAX = 15


def cause(failure):
    """The first lines of a failure, without the backtrace. A timeout has only a type."""
    text = (failure.text or failure.get("type", "")).split("stack backtrace:")[0]
    lines = [line for line in text.splitlines() if line.strip()]
    return [line[:COLUMNS_MAX] for line in lines[:CAUSE_LINES_MAX]]


def main(report, times_file, limit="inf"):
    tests = list(ElementTree.parse(report).iter("testcase"))
    times = [(float(test.get("time")), test.get("classname"), test.get("name")) for test in tests]
    times.sort(reverse=True)
    rows = [f"{seconds:.2f}\t{program}\t{name}\n" for seconds, program, name in times]
    Path(times_file).write_text("".join(rows), "utf-8")
    for rank, (seconds, program, name) in enumerate(times):
        note = f" (exceeds limit {limit} s)" if seconds > float(limit) else ""
        if note or rank < SLOWEST_MAX:
            print(f"SLOWEST {seconds:4.0f} s {program} {name}{note}")
    print(f"TIMES of all {len(times)} tests: {times_file}")
    # Failed tests come last, nearest to the end of the output.
    for test in tests:
        if (failure := test.find("failure")) is not None:
            print(f"FAILED {test.get('classname')} {test.get('name')}")
            for line in cause(failure):
                print(f"    {line}")


if __name__ == "__main__":
    main(*sys.argv[1:])
