#!/usr/bin/env python3
"""Prints the tests that failed, each with the start of its cause; `make test` ends with this list.

    python3 tests/failures.py REPORT    REPORT is the JUnit file of nextest

The output of the tests is thousands of lines before the end of a run, and a CI service may keep
only the last lines. A test that passed in a later attempt is listed as FLAKY.
"""

import sys
from xml.etree import ElementTree

CAUSE_LINES_MAX = 6
COLUMNS_MAX = 300


def cause(failure):
    """The first lines of a failure, without the backtrace. A timeout has only a type."""
    text = (failure.text or failure.get("type", "")).split("stack backtrace:")[0]
    lines = [line for line in text.splitlines() if line.strip()]
    return [line[:COLUMNS_MAX] for line in lines[:CAUSE_LINES_MAX]]


def main(report):
    tests = list(ElementTree.parse(report).iter("testcase"))
    # Failed tests come last, nearest to the end of the output.
    for tag, word in [("flakyFailure", "FLAKY"), ("failure", "FAILED")]:
        for test in tests:
            if (failure := test.find(tag)) is not None:
                print(f"{word} {test.get('classname')} {test.get('name')}")
                for line in cause(failure):
                    print(f"    {line}")


if __name__ == "__main__":
    main(sys.argv[1])
