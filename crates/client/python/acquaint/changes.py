"""The calls of the client for the feed of changes."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator
from typing import Any, Callable, cast

from .models import ChangesBody
from .values import listed

# Seconds. Without it, a node that is catching up would get one request after the other.
POLL_PAUSE = 0.1


class ChangeCalls:
    """A part of `Client`. Both calls need the scope `changes:read` or `export`.

    `derived` adds the changes of `segments`, `computed` and `accounts`, or with `True` of all.
    """

    _request: Callable[..., Any]
    _copy: Callable[..., Any]
    _timeout: float
    _retries: int

    def changes(
        self,
        cursor: str | None = None,
        *,
        derived: bool | str | Iterable[str] = False,
        wait: int | None = None,
        limit: int | None = None,
        purpose: str | None = None,
        max_staleness: float | None = None,
    ) -> ChangesBody:
        """The page after `cursor`. Without one, it is empty and has the cursor of this moment.

        `wait` and `max_staleness` are in seconds. `wait` must be shorter than the timeout.
        """
        query = {
            "cursor": cursor,
            "derived": _names(derived) or None,
            "wait": wait,
            "limit": limit,
            "purpose": purpose,
            "max_staleness": None if max_staleness is None else int(1000 * max_staleness),
        }
        return cast(ChangesBody, self._request("GET", "/v1/changes", query))

    def follow_changes(
        self,
        cursor: str | None = None,
        *,
        derived: bool | str | Iterable[str] = False,
        wait: int = 20,
        limit: int | None = None,
        purpose: str | None = None,
        max_staleness: float | None = None,
    ) -> Iterator[ChangesBody]:
        """The pages after `cursor`, without end. After `wait` quiet seconds, a page is empty.

        An error ends it. After `cursor_expired` or `invalid_token`, begin without a cursor.
        """
        names = _names(derived)
        with self._copy(self._timeout + wait, self._retries) as patient:
            while True:
                page = patient.changes(
                    cursor,
                    derived=names,
                    wait=wait if cursor else None,
                    limit=limit,
                    purpose=purpose,
                    max_staleness=max_staleness,
                )
                cursor, is_empty = page["cursor"], not page["changes"]
                yield page
                if is_empty:
                    time.sleep(POLL_PAUSE)


def _names(derived: bool | str | Iterable[str]) -> bool | str:
    return (listed(derived) or False) if isinstance(derived, Iterable) else derived
