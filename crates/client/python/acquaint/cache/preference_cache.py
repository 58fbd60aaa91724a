"""The cache as its users see it, and the reads that fill it."""

from __future__ import annotations

import json
import math
import os
import threading
import time
from collections.abc import Iterable, Mapping
from typing import Any, Literal, NamedTuple

from ..client import Client
from ..error import AcquaintError
from ..models import PreferencesBody
from ..paths import path_of
from ..preferences import selection
from ..values import parse_time, to_json
from .entries import Content, Entries, Read
from .follower import Follower
from .nodes import Nodes, as_failure

READS_MAX = 32
# A quiet feed confirms the entries about every second, as of 1.5 seconds before.
STALENESS_SECONDS_MIN = 3.0


class PreferenceAnswer(NamedTuple):
    """Preferences, which the caller may change. Only a default has an `error`."""

    body: PreferencesBody
    source: Literal["cache", "store", "default"]
    error: AcquaintError | None = None


class _Process(NamedTuple):
    """The state of one process. A fork copies locks and entries, but no thread."""

    entries: Entries
    follower: Follower
    slots: threading.Semaphore


class PreferenceCache:
    """The preferences of recent customers, never older than `max_staleness` seconds.

    - `clients` are of nodes of one cluster. Their token needs `profiles:read` and `changes:read`.
    - `segments`, `computed`, `topic`, `scope`, `proof` and `purpose` are as in `preferences`.
    - Beyond `max_entries`, the least recently used key goes.
    - Without an answer after `deadline` seconds, `get` returns the empty answer with the members
      of `default`.

    Threads and forked processes can share it.
    """

    def __init__(
        self,
        clients: Client | Iterable[Client],
        *,
        segments: bool = False,
        computed: bool | str | Iterable[str] = False,
        topic: str | Iterable[str] | None = None,
        scope: str | Iterable[str] | None = None,
        proof: bool | None = None,
        purpose: str | None = None,
        max_entries: int = 10_000,
        max_staleness: float = 5.0,
        deadline: float = 0.2,
        default: Mapping[str, Any] | None = None,
    ) -> None:
        self._processes: dict[int, _Process] = {}
        self._is_closed = False
        self._nodes = Nodes([clients] if isinstance(clients, Client) else clients)
        if not self._nodes.clients:
            raise ValueError("invalid clients: expected at least one")
        if not max_entries >= 1:
            raise ValueError("invalid max_entries: expected at least 1")
        if not max_staleness >= STALENESS_SECONDS_MIN:
            raise ValueError("invalid max_staleness: expected at least 3 seconds")
        if not 0 <= deadline < threading.TIMEOUT_MAX:
            raise ValueError("invalid deadline: expected a finite number of seconds, at least 0")
        self._limits = max_entries, max_staleness
        self._deadline = deadline
        self._query = selection(topic, scope, segments, computed, proof, purpose)
        parts: dict[str, object] = {"segments": [], "computed": {}}
        parts = {name: empty for name, empty in parts.items() if self._query[name]}
        # Only a derived feed reports a change of the workspace's default preferences.
        self._derived = list(parts) or ["computed"]
        self._empty = {"preferences": [], "consents": [], "defaults": {}, "pending": False, **parts}
        self._default = to_json({**self._empty, **(default or {})})
        self._process()

    def get(self, key: str) -> PreferenceAnswer:
        """The preferences of a customer within the deadline. A fault of the store is no exception.

        An unknown key has the empty answer. A read that is late still fills the cache.
        """
        process, end, wall = self._process(), time.monotonic() + self._deadline, time.time()
        while True:
            found, is_own = self._find(process, key), False
            if found is None:
                found, is_own = self._begin(process, key, end)
            if isinstance(found, Content):
                return PreferenceAnswer(json.loads(found.text), "cache")
            if found is None or not found.done.wait(end - time.monotonic()):
                if found and is_own:
                    self._nodes.leave(found.node)
                message = f"no answer within {self._deadline} s"
                return self._fall_back(AcquaintError(0, "deadline_exceeded", message))
            if isinstance(found.outcome, AcquaintError):
                return self._fall_back(found.outcome)
            # The read of another caller can have expired before this call.
            if is_own or wall < found.outcome.wall_until:
                return PreferenceAnswer(json.loads(found.outcome.text), "store")

    def forget(self, key: str) -> None:
        """Makes each later `get` of this key include all writes that are acknowledged by now.

        Other keys of the customer, and other processes, follow with the feed.
        """
        entries = self._process().entries
        with entries.lock:
            entries.forget(key, time.monotonic())

    @property
    def size(self) -> int:
        """The number of entries."""
        return len(self._process().entries)

    @property
    def feed_error(self) -> AcquaintError | None:
        """The error of the last poll of the feed, such as that of a missing scope."""
        return self._process().follower.error

    def close(self) -> None:
        """Stops following the feed. `get` still works, with entries that soon expire."""
        self._is_closed = True
        if process := self._processes.get(os.getpid()):
            process.follower.stopped.set()

    def __enter__(self) -> PreferenceCache:  # noqa: PYI034 - `Self` needs Python 3.11.
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __del__(self) -> None:
        # A call with a wrong argument name has never entered `__init__`.
        if hasattr(self, "_processes"):
            self.close()

    def _process(self) -> _Process:
        if known := self._processes.get(os.getpid()):
            return known
        entries = Entries(*self._limits)
        follower = Follower(self._nodes, entries, self._derived, self._query["purpose"])
        created = _Process(entries, follower, threading.Semaphore(READS_MAX))
        process = self._processes.setdefault(os.getpid(), created)
        if process is created and not self._is_closed:
            follower.start()
        return process

    def _find(self, process: _Process, key: str) -> Content | Read | None:
        with process.entries.lock:
            return process.entries.find(key, time.monotonic(), time.time())

    def _begin(self, process: _Process, key: str, end: float) -> tuple[Content | Read | None, bool]:
        """Waits for a slot and begins a read, unless another caller has meanwhile."""
        path = path_of("profiles", key, "preferences")
        if not process.slots.acquire(timeout=end - time.monotonic()):
            return None, False
        with process.entries.lock:
            if found := process.entries.find(key, time.monotonic(), time.time()):
                process.slots.release()
                return found, False
            read = process.entries.begin(key, time.monotonic())
        read.node = self._nodes.current

        def finish(outcome: Content | AcquaintError) -> None:
            read.outcome = outcome
            with process.entries.lock:
                process.entries.finish(read)
            process.slots.release()
            read.done.set()

        try:
            threading.Thread(target=lambda: finish(self._read(read, path)), daemon=True).start()
        except RuntimeError as error:
            finish(AcquaintError(0, "unreachable", f"cannot begin a read: {error}"))
        return read, True

    def _read(self, read: Read, path: str) -> Content | AcquaintError:
        """Asks one node after the other."""
        query = {**self._query, "after": read.after, "max_staleness": int(1000 * read.staleness)}
        first, clients = read.node, self._nodes.clients
        for step in range(len(clients)):
            read.node = (first + step) % len(clients)
            try:
                return self._content(clients[read.node]._request("GET", path, query))
            except Exception as error:  # noqa: BLE001 - Each read needs an outcome.
                failure = as_failure(error)
            if failure.code == "profile_not_found":
                return Content(to_json(self._empty))
            if 400 <= failure.status < 500 and failure.status not in (408, 429):
                break
            self._nodes.leave(read.node)
        return failure

    def _content(self, body: dict[str, Any]) -> Content:
        given = {name: value for name, value in body.items() if value is not None}
        until = parse_time(given["validUntil"]).timestamp() if "validUntil" in given else math.inf
        return Content(to_json({**self._empty, **given}), given.get("id"), given["pending"], until)

    def _fall_back(self, error: AcquaintError) -> PreferenceAnswer:
        return PreferenceAnswer(json.loads(self._default), "default", error)
