"""The thread that applies the feed of changes to the entries of a cache."""

from __future__ import annotations

import threading
import time

from ..changes import POLL_PAUSE
from ..error import AcquaintError
from .entries import NODE_STALENESS, Entries
from .nodes import Nodes, as_failure

# A quiet feed proves that the entries are current only when a poll ends, so a poll is short.
WAIT_SECONDS = 1
PAGE_CHANGES_MAX = 1_000
BACKOFF_SECONDS_MAX = 1.0
LOST_CURSOR_CODES = ("cursor_expired", "invalid_token", "token_mismatch")


class Follower(threading.Thread):
    """Polls until `stopped` is set. `error` is that of the last poll."""

    def __init__(
        self, nodes: Nodes, entries: Entries, derived: list[str], purpose: str | None
    ) -> None:
        super().__init__(name="acquaint-follower", daemon=True)
        self.stopped = threading.Event()
        self.error: AcquaintError | None = None
        self._nodes = nodes
        self._entries = entries
        self._derived = derived
        self._purpose = purpose
        self._cursor: str | None = None

    def run(self) -> None:
        pause, backoff = 0.0, POLL_PAUSE
        while not self.stopped.wait(pause):
            node = self._nodes.current
            try:
                pause, backoff = self._poll(node), POLL_PAUSE
                self.error = None
            except Exception as error:  # noqa: BLE001 - No response may end the thread.
                self.error = as_failure(error)
                if self.error.code in LOST_CURSOR_CODES:
                    self._cursor = None
                    with self._entries.lock:
                        self._entries.start_again()
                self._nodes.leave(node)
                pause, backoff = backoff, min(2 * backoff, BACKOFF_SECONDS_MAX)
        self._nodes.close()

    def _poll(self, node: int) -> float:
        """Applies the next page, and returns the pause after it."""
        sent = time.monotonic()
        page = self._nodes.clients[node].changes(
            self._cursor,
            derived=self._derived,
            wait=WAIT_SECONDS if self._cursor else None,
            limit=PAGE_CHANGES_MAX,
            purpose=self._purpose,
            max_staleness=NODE_STALENESS,
        )
        with self._entries.lock:
            self._entries.apply(page, sent)
        self._cursor = page["cursor"]
        return 0 if page["more"] and page["changes"] else POLL_PAUSE
