"""The client of the HTTP API."""

from __future__ import annotations

import base64
import copy
import json
import random
import time
import uuid
from http.client import HTTPException
from typing import Any, Iterable, Literal, Optional, Union, cast
from urllib.parse import urlencode

from .accounts import AccountCalls
from .annotation import AnnotationCalls
from .batches import BatchCalls
from .changes import ChangeCalls
from .connections import Connections, Response
from .duplicates import DuplicateCalls
from .erasures import ErasureCalls
from .error import AcquaintError
from .experience import ExperienceCalls
from .models import (
    ContextBody,
    ConversationsPage,
    CustomerTokenBody,
    MatterKind,
    MattersPage,
    OrdersPage,
    ProfileBody,
    SearchBody,
    StatedBody,
    TimelinePage,
    TraitHistoryBody,
    TrackingAnswer,
)
from .paths import path_of
from .preferences import PreferenceCalls
from .tagged import TaggedResponses
from .values import Time, listed, moment, parameter, to_json

RETRIED_STATUSES = (429, 502, 503, 504)
# The longest pause before a retry, in seconds, also if `Retry-After` asks for more.
PAUSE_MAX = 20.0
CLOSING_EVENTS = {
    "promise": "Promise Kept",
    "ticket": "Ticket Solved",
    "feedback": "Feedback Addressed",
}


class Client(
    AccountCalls,
    AnnotationCalls,
    BatchCalls,
    ChangeCalls,
    DuplicateCalls,
    ErasureCalls,
    ExperienceCalls,
    PreferenceCalls,
):
    """A client of one node. It keeps its connections open, and several threads can share it.

    - `token` reads customers and states preferences. `write_key` sends messages; without one,
      the token does.
    - `timeout` is in seconds and applies to each attempt.
    - `retries` is the number of attempts after the first one. The client repeats a request only
      if the node was unreachable or overloaded. All attempts of a message, a preference or a
      consent are one write, which replaces nothing that was stated meanwhile. `record` and `close_matter`
      are repeated only after the status 429, which stores nothing.
    - `cache_bytes` limits the responses that are kept with their `ETag`. Each read asks the node,
      which sends no body if the kept one is current.

    A key that only a page connects with a customer reads only its own messages. `proof=False`
    follows such claims, and `proof=True` also hides the ids of the claimed profiles.
    """

    def __init__(
        self,
        url: str,
        token: Optional[str] = None,
        write_key: Optional[str] = None,
        timeout: float = 10,
        retries: int = 3,
        *,
        cache_bytes: int = 8 << 20,
    ) -> None:
        if not url.startswith(("http://", "https://")):
            raise ValueError("the URL must begin with http:// or https://")
        self._url = url.rstrip("/")
        self._authorization = f"Bearer {token}" if token else None
        self._write_authorization = self._authorization
        if write_key:
            user = base64.b64encode(f"{write_key}:".encode()).decode()
            self._write_authorization = f"Basic {user}"
        self._timeout = timeout
        self._retries = retries
        self._connections = Connections(self._url, timeout)
        self._tagged = TaggedResponses(cache_bytes)

    def close(self) -> None:
        """Closes the idle connections. A later call opens a new one."""
        self._connections.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def lookup(
        self,
        key: str,
        fields: Union[str, Iterable[str], None] = None,
        interactions: int = 0,
        after: Optional[str] = None,
        purpose: Optional[str] = None,
        *,
        as_of: Optional[Time] = None,
        proof: bool | None = None,
    ) -> ProfileBody:
        """The profile of the customer with an identifier such as `email:ada@example.com`.

        With `as_of`, it has the traits, preferences and consents of that time.
        """
        query = {
            "as_of": moment(as_of),
            "fields": listed(fields),
            "interactions": interactions or None,
            "after": after,
            "purpose": purpose,
            "proof": proof,
        }
        return cast(ProfileBody, self._request("GET", _profile(key), query))

    def trait_history(
        self,
        key: str,
        name: str,
        *,
        to: Optional[Time] = None,
        after: Optional[str] = None,
        purpose: Optional[str] = None,
        proof: bool | None = None,
    ) -> TraitHistoryBody:
        """The values that a trait has had, latest first."""
        path = _profile(key, "traits", name, "history")
        query = {"to": moment(to), "after": after, "purpose": purpose, "proof": proof}
        return cast(TraitHistoryBody, self._request("GET", path, query))

    def context(
        self,
        key: str,
        budget: Optional[int] = None,
        topic: Optional[str] = None,
        since: Optional[str] = None,
        purpose: Optional[str] = None,
        *,
        format: Optional[Literal["text", "json"]] = None,
        after: Optional[str] = None,
        from_: Optional[Time] = None,
        to: Optional[Time] = None,
        proof: bool | None = None,
    ) -> ContextBody:
        """The facts that matter in a conversation, in at most `budget` tokens.

        It counts and shows the matches of `topic`, and of the days from `from_` through `to`.
        """
        query = {
            "from": from_,
            "to": to,
            "budget": budget,
            "topic": topic,
            "since": since,
            "purpose": purpose,
            "proof": proof,
            "format": format,
            "after": after,
        }
        return cast(ContextBody, self._request("GET", _profile(key, "context"), query))

    def create_customer_token(
        self,
        customer: str,
        *,
        purpose: Optional[str] = None,
        scopes: Optional[Iterable[str]] = None,
        seconds: Optional[int] = None,
    ) -> CustomerTokenBody:
        """A short-lived token for the customer with an identifier. With it, the key is `me`."""
        names = None if scopes is None else [scopes] if isinstance(scopes, str) else list(scopes)
        body = {"customer": customer, "purpose": purpose, "scopes": names, "seconds": seconds}
        created = self._request("POST", "/v1/customer-tokens", body=_without_none(body))
        return cast(CustomerTokenBody, created)

    def search(
        self,
        query: str,
        limit: Optional[int] = None,
        *,
        page: Optional[str] = None,
        sort: Optional[str] = None,
        facets: Union[str, Iterable[str], None] = None,
        complete: bool = False,
        after: Optional[str] = None,
        purpose: Optional[str] = None,
        proof: bool | None = None,
    ) -> SearchBody:
        """The customers that match a query, best first. `page` is the `next` of a response."""
        parameters = {
            "q": query,
            "limit": limit,
            "page": page,
            "sort": sort,
            "facets": listed(facets),
            "complete": complete or None,
            "after": after,
            "purpose": purpose,
            "proof": proof,
        }
        return cast(SearchBody, self._request("GET", "/v1/search", parameters))

    def timeline(
        self,
        key: str,
        limit: Optional[int] = None,
        *,
        channel: Optional[str] = None,
        event: Optional[str] = None,
        from_: Optional[Time] = None,
        to: Optional[Time] = None,
        page: Optional[str] = None,
        after: Optional[str] = None,
        purpose: Optional[str] = None,
        q: Optional[str] = None,
        changes: bool = False,
        tally: bool = False,
        proof: bool | None = None,
    ) -> TimelinePage:
        """The interactions, latest first. `page` is the `next` of a response.

        With words or a question in `q`, those that fit best. `changes` adds the changed traits,
        and `tally` the count and the sums of all matches.
        """
        query = {
            "q": q,
            "changes": changes or None,
            "tally": tally or None,
            "limit": limit,
            "channel": channel,
            "event": event,
            "from": moment(from_),
            "to": moment(to),
            "page": page,
            "after": after,
            "purpose": purpose,
            "proof": proof,
        }
        return cast(TimelinePage, self._request("GET", _profile(key, "timeline"), query))

    def orders(
        self,
        key: str,
        limit: Optional[int] = None,
        *,
        id: Optional[str] = None,
        state: Optional[str] = None,
        page: Optional[str] = None,
        after: Optional[str] = None,
        purpose: Optional[str] = None,
        from_: Optional[Time] = None,
        to: Optional[Time] = None,
        tally: bool = False,
        proof: bool | None = None,
    ) -> OrdersPage:
        """The orders with products, parcels and steps, latest change first."""
        query = dict(limit=limit, id=id, state=state, page=page, after=after, purpose=purpose)
        query.update(_period(from_, to, tally), proof=proof)
        return cast(OrdersPage, self._request("GET", _profile(key, "orders"), query))

    def matters(
        self,
        key: str,
        limit: Optional[int] = None,
        *,
        id: Optional[str] = None,
        state: Optional[str] = None,
        page: Optional[str] = None,
        after: Optional[str] = None,
        purpose: Optional[str] = None,
        from_: Optional[Time] = None,
        to: Optional[Time] = None,
        tally: bool = False,
        proof: bool | None = None,
    ) -> MattersPage:
        """The promises, tickets and feedback. `state` is `open`, `overdue` or `closed`."""
        query = dict(limit=limit, id=id, state=state, page=page, after=after, purpose=purpose)
        query.update(_period(from_, to, tally), proof=proof)
        return cast(MattersPage, self._request("GET", _profile(key, "matters"), query))

    def conversations(
        self,
        key: str,
        limit: Optional[int] = None,
        *,
        id: Optional[str] = None,
        state: Optional[str] = None,
        page: Optional[str] = None,
        after: Optional[str] = None,
        purpose: Optional[str] = None,
        from_: Optional[Time] = None,
        to: Optional[Time] = None,
        tally: bool = False,
        proof: bool | None = None,
    ) -> ConversationsPage:
        """The conversations with their last words, latest first. `state` is `open` or `ended`."""
        query = dict(limit=limit, id=id, state=state, page=page, after=after, purpose=purpose)
        query.update(_period(from_, to, tally), proof=proof)
        return cast(ConversationsPage, self._request("GET", _profile(key, "conversations"), query))

    def record(
        self,
        key: str,
        event: str,
        properties: Optional[dict[str, Any]] = None,
        *,
        channel: Optional[str] = None,
        create: bool = False,
    ) -> StatedBody:
        """Stores a note, or a step of a matter such as `Promise Made`, which has a `matterId`."""
        body = {"event": event, "properties": properties, "channel": channel, "create": create}
        path = _profile(key, "statements")
        return cast(StatedBody, self._request("POST", path, body=_without_none(body), once=True))

    def close_matter(
        self, key: str, kind: MatterKind, id: str, text: Optional[str] = None
    ) -> StatedBody:
        """Closes a matter, with the words of its outcome. One that is not open is an error."""
        if kind not in CLOSING_EVENTS:
            raise ValueError(f"unknown kind {kind!r}: expected promise, ticket or feedback")
        return self.record(key, CLOSING_EVENTS[kind], _without_none({"id": id, "text": text}))

    def track(
        self,
        user_id: Optional[str] = None,
        event: Optional[str] = None,
        properties: Optional[dict[str, Any]] = None,
        *,
        anonymous_id: Optional[str] = None,
        context: Optional[dict[str, Any]] = None,
        timestamp: Optional[Time] = None,
        message_id: Optional[str] = None,
    ) -> TrackingAnswer:
        """Sends an event. It is part of the profile when the method returns."""
        message = {"type": "track", "event": event, "properties": properties}
        return self._send(message, user_id, anonymous_id, context, timestamp, message_id)

    def identify(
        self,
        user_id: Optional[str] = None,
        traits: Optional[dict[str, Any]] = None,
        *,
        anonymous_id: Optional[str] = None,
        context: Optional[dict[str, Any]] = None,
        timestamp: Optional[Time] = None,
        message_id: Optional[str] = None,
    ) -> TrackingAnswer:
        """Sends traits of a customer, such as `email`, which is an identifier, too."""
        message = {"type": "identify", "traits": traits}
        return self._send(message, user_id, anonymous_id, context, timestamp, message_id)

    def _send(
        self,
        message: dict[str, Any],
        user_id: Optional[str],
        anonymous_id: Optional[str],
        context: Optional[dict[str, Any]],
        timestamp: Optional[Time],
        message_id: Optional[str],
    ) -> TrackingAnswer:
        message = {
            **message,
            "messageId": message_id,
            "userId": user_id,
            "anonymousId": anonymous_id,
            "context": context,
            "timestamp": timestamp,
        }
        sent = self.batch([message])
        for verdict in sent["verdicts"]:
            # The routes of single messages have this error; a batch only has the verdict.
            if verdict["verdict"] == "rejected":
                raise AcquaintError(400, "invalid_message", verdict.get("detail", "rejected"))
        return sent

    def _copy(self, timeout: float, retries: int) -> Client:
        """A client of the same node with connections of its own, which keeps no responses."""
        other = copy.copy(self)
        other._timeout, other._retries = timeout, retries
        other._connections = Connections(self._url, timeout)
        other._tagged = TaggedResponses(0)
        return other

    def _request(
        self,
        method: str,
        path: str,
        query: Optional[dict[str, Any]] = None,
        body: Union[dict[str, Any], bytes, None] = None,
        by: Optional[str] = None,
        once: bool = False,
    ) -> Any:
        parameters = {name: parameter(value) for name, value in _without_none(query or {}).items()}
        target = f"{path}{'?' if parameters else ''}{urlencode(parameters)}"
        headers = {"Accept": "application/json", "User-Agent": "acquaint-python"}
        if authorization := by or self._authorization:
            headers["Authorization"] = authorization
        if body is not None:
            body = body if isinstance(body, bytes) else to_json(body)
            headers["Content-Type"] = "application/json"
        if method != "GET":
            headers["Idempotency-Key"] = str(uuid.uuid4())
        began = time.monotonic()
        for attempt in range(self._retries + 1):
            if attempt and method != "GET":
                headers["Acquaint-Retry-Ms"] = str(int((time.monotonic() - began) * 1000) + 1)
            wanted: Optional[str] = None
            try:
                response = self._exchange(method, target, headers, body)
                if response.status < 300:
                    return _content(response, parameters.get("format") == "html")
                failure = _api_error(response)
                wanted = response.headers.get("Retry-After")
                if response.status not in RETRIED_STATUSES:
                    raise failure
            except (OSError, HTTPException) as error:
                failure = AcquaintError(0, "unreachable", f"{self._url}: {error}")
                failure.__cause__ = error
            if once and failure.status != 429:
                break
            if attempt < self._retries:
                time.sleep(_pause(attempt, wanted))
        raise failure

    def _exchange(
        self, method: str, target: str, headers: dict[str, str], body: Optional[bytes]
    ) -> Response:
        if method != "GET":
            return self._connections.exchange(method, target, headers, body)
        known = self._tagged.get(target)
        if known:
            headers = {**headers, "If-None-Match": known.headers["ETag"]}
        response = self._connections.exchange(method, target, headers, body)
        if known and response.status == 304:
            response = known
        self._tagged.put(target, response)
        return response


def _content(response: Response, is_page: bool) -> Any:
    """The body of a successful response."""
    if is_page or response.headers.get_content_type() == "text/csv":
        return response.body.decode()
    return None if response.status == 204 else json.loads(response.body)


def _pause(attempt: int, wanted: Optional[str]) -> float:
    """Seconds until the next attempt: those that the node wants, or more with each attempt."""
    if wanted and wanted.isdecimal():
        return min(float(wanted), PAUSE_MAX)
    # Clients that failed together should not return together.
    return min(0.25 * 2**attempt, PAUSE_MAX) * random.uniform(0.5, 1)


def _api_error(response: Response) -> AcquaintError:
    """The error in a response. Tracking routes have its members at the top."""
    try:
        body = json.loads(response.body)
        detail = body["error"] if isinstance(body.get("error"), dict) else body
        return AcquaintError(response.status, detail["code"], detail["message"])
    except (ValueError, KeyError, AttributeError):
        # A proxy in front of the node has responses of its own.
        return AcquaintError(response.status, "http", f"status {response.status} {response.reason}")


def _period(from_: Optional[Time], to: Optional[Time], tally: bool) -> dict[str, Any]:
    return {"from": from_, "to": to, "tally": tally or None}


def _profile(key: str, *rest: str) -> str:
    return path_of("profiles", key, *rest)


def _without_none(members: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in members.items() if value is not None}
