"""The entries of a cache, and the rules for their age. Times are monotonic unless named `wall`.

- A read includes the last applied page, so every later change of its customer reaches the cache.
  Such an entry is *followed*: it is as fresh as the feed.
- The feed names only profile ids. An answer without a settled id, or from before the first page,
  is not followed, and lives for a second.
- A read that a change has overtaken is not stored.
"""

from __future__ import annotations

import math
import threading
from collections import OrderedDict
from dataclasses import dataclass, field
from typing import NamedTuple

from ..error import AcquaintError
from ..models import ChangesBody

# The `max_staleness` of each request in seconds. With it, a node rarely has to ask the leaders.
NODE_STALENESS = 0.5
UNFOLLOWED_SECONDS_MAX = 1.0


class Content(NamedTuple):
    """An answer of the store. It is JSON, so that each caller gets a copy."""

    text: bytes
    id: str | None = None
    is_pending: bool = False
    wall_until: float = math.inf


@dataclass(eq=False)
class Read:
    """A read in flight. `outcome` is valid once `done` is set."""

    key: str
    began: float
    after: str | None
    staleness: float
    node: int = 0
    changed: list[set[str]] = field(default_factory=list)
    is_outdated: bool = False
    done: threading.Event = field(default_factory=threading.Event)
    outcome: Content | AcquaintError = field(init=False)


class _Entry(NamedTuple):
    content: Content
    began: float
    is_followed: bool


class Entries:
    """At most `entries_max` answers by key. Its users hold `lock`."""

    def __init__(self, entries_max: int, max_staleness: float) -> None:
        self.lock = threading.Lock()
        self._entries_max = entries_max
        self._max_staleness = max_staleness
        self._entries: OrderedDict[str, _Entry] = OrderedDict()
        self._keys_by_id: dict[str, set[str]] = {}
        self._reads: list[Read] = []
        self._position: str | None = None
        self._verified_at = -math.inf
        self._forgot_at = -math.inf

    def __len__(self) -> int:
        return len(self._entries)

    def find(self, key: str, now: float, wall: float) -> Content | Read | None:
        """The answer that may be served, or else a read that may be shared."""
        entry = self._entries.get(key)
        if entry and wall < entry.content.wall_until and self._is_fresh(entry, now):
            self._entries.move_to_end(key)
            return entry.content
        for read in self._reads:
            is_current = read.key == key and not read.is_outdated and not read.changed
            if is_current and now - (read.began - NODE_STALENESS) < self._max_staleness:
                return read
        return None

    def begin(self, key: str, now: float) -> Read:
        """Registers a read, which includes all that was acknowledged before the last `forget`."""
        read = Read(key, now, self._position, min(NODE_STALENESS, now - self._forgot_at))
        self._reads.append(read)
        return read

    def finish(self, read: Read) -> None:
        """Stores the outcome of a read, unless something newer is known."""
        self._reads.remove(read)
        content, known = read.outcome, self._entries.get(read.key)
        if not isinstance(content, Content) or (known and known.began > read.began):
            return
        self._remove(read.key)
        if read.is_outdated or any(content.id in ids for ids in read.changed):
            return
        is_followed = bool(read.after and content.id and not content.is_pending)
        self._entries[read.key] = _Entry(content, read.began, is_followed)
        if content.id:
            self._keys_by_id.setdefault(content.id, set()).add(read.key)
        if len(self._entries) > self._entries_max:
            self._remove(next(iter(self._entries)))

    def apply(self, page: ChangesBody, sent: float) -> None:
        """Applies the page that was requested at the time `sent`."""
        if any(change["kind"] == "everything" for change in page["changes"]):
            self._clear()
        if ids := {id for change in page["changes"] for id in (*change["old"], *change["new"])}:
            for key in [key for id in ids for key in self._keys_by_id.get(id, ())]:
                self._remove(key)
            for read in self._reads:
                read.changed.append(ids)
        self._position = page["position"]
        if not page["more"]:
            self._verified_at = sent - NODE_STALENESS

    def start_again(self) -> None:
        """Drops all, because the feed has a gap."""
        self._clear()
        self._position = None

    def forget(self, key: str, now: float) -> None:
        """Drops the answer of a key, and those on their way."""
        self._remove(key)
        self._forgot_at = now
        for read in self._reads:
            read.is_outdated |= read.key == key

    def _is_fresh(self, entry: _Entry, now: float) -> bool:
        if not entry.is_followed:
            return now - entry.began < UNFOLLOWED_SECONDS_MAX
        return now - max(entry.began - NODE_STALENESS, self._verified_at) < self._max_staleness

    def _clear(self) -> None:
        self._entries.clear()
        self._keys_by_id.clear()
        for read in self._reads:
            read.is_outdated = True

    def _remove(self, key: str) -> None:
        entry = self._entries.pop(key, None)
        if entry and (id := entry.content.id):
            self._keys_by_id[id].remove(key)
            if not self._keys_by_id[id]:
                del self._keys_by_id[id]
