"""A client's cache in a process of its own, so that both languages have the same tests.

`ACQUAINT_TEST_CLIENT` is `python` or `typescript`. Options have the names and units of TypeScript.
"""

import json
import os
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, Self, TypeVar

LANGUAGE = os.environ.get("ACQUAINT_TEST_CLIENT", "python")
SERVICES = {"python": [sys.executable, "-B", "service.py"], "typescript": ["node", "service.mjs"]}
WITHIN_SECONDS = 30
# An entry that the feed does not cover has expired after this time.
UNFOLLOWED_SECONDS = 1.1
# Neither limit is reached in a test, so only the feed can end an entry.
PATIENT = {"maxStaleness": 600_000, "deadline": 20_000}
Json = dict[str, Any]
Found = TypeVar("Found")


def until(what: str, find: Callable[[], Found]) -> Found:
    """The first result that is true."""
    end = time.monotonic() + WITHIN_SECONDS
    while not (found := find()):
        if time.monotonic() > end:
            raise AssertionError(f"{what} did not happen in time")
        time.sleep(0.03)
    return found


class CacheProcess:
    """Its end checks that a cache without `close` lets the process exit."""

    def __init__(self, urls: list[str], token: str, **options: object) -> None:
        command = [*SERVICES[LANGUAGE], json.dumps([urls, token, {**PATIENT, **options}])]
        pipe, folder = subprocess.PIPE, Path(__file__).parent
        self.process = subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True, cwd=folder)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        try:
            self.process.communicate(timeout=WITHIN_SECONDS)
        finally:
            self.process.kill()

    def call(self, command: str, *arguments: object) -> Any:
        assert self.process.stdin and self.process.stdout
        print(json.dumps([command, *arguments]), file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        assert line, f"the service has ended at `{command}`"
        return json.loads(line)

    def get(self, key: str) -> Json:
        """The `body`, `source` and `error` of an answer."""
        return dict(self.call("get", [key])[0])

    def follow_keys(self, *keys: str) -> None:
        """Waits until these keys have entries that only a change ends."""

        def are_followed() -> bool:
            self.call("get", keys)
            time.sleep(UNFOLLOWED_SECONDS)
            return all(answer["source"] == "cache" for answer in self.call("get", keys))

        until(f"lasting entries of {keys}", are_followed)
