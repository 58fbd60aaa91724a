#!/usr/bin/env python3
"""Prints the slowest tests, and the failed ones with their causes; `make test` ends with this.

    python3 tests/failures.py REPORT    REPORT is the JUnit file of nextest

The output of the tests is thousands of lines before the end of a run, and a CI service may keep
only the last lines.
"""

import sys
from xml.etree import ElementTree

CAUSE_LINES_MAX = 6
COLUMNS_MAX = 300
SLOWEST_MAX = 15


def cause(failure):
    """The first lines of a failure, without the backtrace. A timeout has only a type."""
    text = (failure.text or failure.get("type", "")).split("stack backtrace:")[0]
    lines = [line for line in text.splitlines() if line.strip()]
    return [line[:COLUMNS_MAX] for line in lines[:CAUSE_LINES_MAX]]


def main(report):
    tests = list(ElementTree.parse(report).iter("testcase"))
    times = [(float(test.get("time")), test.get("classname"), test.get("name")) for test in tests]
    for seconds, program, name in sorted(times, reverse=True)[:SLOWEST_MAX]:
        print(f"SLOWEST {seconds:4.0f} s {program} {name}")
    # Failed tests come last, nearest to the end of the output.
    for test in tests:
        if (failure := test.find("failure")) is not None:
            print(f"FAILED {test.get('classname')} {test.get('name')}")
            for line in cause(failure):
                print(f"    {line}")


if __name__ == "__main__":
    main(sys.argv[1])
