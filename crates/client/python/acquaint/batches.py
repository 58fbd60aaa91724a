"""The calls of the client for many customers or messages at once."""

from __future__ import annotations

import uuid
from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime, timezone
from typing import Any, Callable

from .error import AcquaintError
from .models import LookupAnswer, LookupBody, TrackingAnswer, Verdict
from .values import listed, moment, to_json

LOOKUP_KEYS_MAX = 1_000
LOOKUP_INTERACTIONS_MAX = 5_000
BATCH_MESSAGES_MAX = 1_000
BATCH_BYTES_MAX = 500_000


class BatchCalls:
    """A part of `Client`. A call takes any number of items, and makes the requests it needs."""

    _request: Callable[..., Any]
    _write_authorization: str | None

    def lookup_many(
        self,
        keys: Iterable[str],
        fields: str | Iterable[str] | None = None,
        interactions: int = 0,
        *,
        topic: str | Iterable[str] | None = None,
        scope: str | Iterable[str] | None = None,
        after: str | None = None,
        purpose: str | None = None,
        proof: bool | None = None,
    ) -> LookupBody:
        """The `profile` or the `error` of each key. `topic` and `scope` select preferences."""
        if isinstance(keys, str):
            raise TypeError("invalid keys: expected a list, not one text")
        names = listed(fields)
        options = {
            "fields": None if names is None else names.split(","),
            "interactions": interactions,
            "topic": listed(topic),
            "scope": listed(scope),
            "after": after,
            "purpose": purpose,
        }
        options = {name: value for name, value in options.items() if value is not None}
        size = max(1, min(LOOKUP_KEYS_MAX, LOOKUP_INTERACTIONS_MAX // max(1, interactions)))
        wanted = list(keys)
        answers: list[LookupAnswer] = []
        for start in range(0, len(wanted), size):
            body = {"keys": wanted[start : start + size], **options}
            found = self._request("POST", "/v1/profiles/lookup", {"proof": proof}, body)
            answers += found["answers"]
        return {"answers": answers}

    def batch(self, messages: Iterable[Mapping[str, Any]]) -> TrackingAnswer:
        """Sends messages such as `{"type": "track", "userId": "ada", "event": "Signed In"}`.

        Each has a verdict, and a rejected one raises no error. The position includes them all.
        """
        complete = [_complete(message) for message in messages]
        began = datetime.now(timezone.utc)
        verdicts: list[Verdict] = []
        position = ""
        # A value that is not JSON raises its error before the first request.
        for texts in _split([to_json(message) for message in complete]):
            body = b'{"batch":[' + b",".join(texts) + b"]}"
            query = {"extends": position or None}
            try:
                sent = self._request("POST", "/v1/batch", query, body, self._write_authorization)
            except AcquaintError as error:
                error.unsent = [_dated(message, began) for message in complete[len(verdicts) :]]
                raise
            verdicts += sent["verdicts"]
            position = sent["position"]
        return {"success": True, "verdicts": verdicts, "position": position}


def _complete(message: Mapping[str, Any]) -> dict[str, Any]:
    complete = {
        **message,
        "messageId": message.get("messageId") or str(uuid.uuid4()),
        "timestamp": moment(message.get("timestamp")),
    }
    return {name: value for name, value in complete.items() if value is not None}


def _dated(message: dict[str, Any], began: datetime) -> dict[str, Any]:
    """A grant that is sent again later keeps its time, so that it lifts no opt-out since."""
    properties = message.get("properties")
    is_grant = isinstance(properties, Mapping) and properties.get("granted") is True
    is_banner = str(message.get("event")).startswith("Segment Consent Preference")
    return {"timestamp": moment(began), **message} if is_grant or is_banner else message


def _split(texts: list[bytes]) -> Iterator[list[bytes]]:
    start = size = 0
    for index, text in enumerate(texts):
        is_full = index - start == BATCH_MESSAGES_MAX or size + len(text) > BATCH_BYTES_MAX
        if is_full and index > start:
            yield texts[start:index]
            start, size = index, 0
        size += len(text)
    yield texts[start:]
