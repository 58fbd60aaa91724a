"""The calls of the client for preferences and consents."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Callable, cast

from .models import PreferencesBody, StatedBody
from .paths import path_of
from .values import Time, listed, moment


class PreferenceCalls:
    """A part of `Client`."""

    _request: Callable[..., Any]

    def preferences(
        self,
        key: str,
        topic: str | Iterable[str] | None = None,
        scope: str | Iterable[str] | None = None,
        after: str | None = None,
        *,
        purpose: str | None = None,
        segments: bool = False,
        computed: bool | str | Iterable[str] = False,
        proof: bool | None = None,
    ) -> PreferencesBody:
        """The preferences and consents; with scopes, narrowest first, those in force there.

        `computed` adds all computed traits, or those with these names.
        """
        query = {**selection(topic, scope, segments, computed, proof, purpose), "after": after}
        path = path_of("profiles", key, "preferences")
        return cast(PreferencesBody, self._request("GET", path, query))

    def set_preference(
        self,
        key: str,
        topic: str,
        value: Any,
        scope: str | None = None,
        inferred: bool = False,
        several: bool = False,
        *,
        confidence: float | None = None,
        expires_at: Time | None = None,
    ) -> StatedBody:
        """States a preference. With `several`, the value is added to the others of the topic."""
        options = {
            "scope": scope,
            "inferred": inferred or None,
            "several": several or None,
            "confidence": confidence,
            "expiresAt": moment(expires_at),
        }
        path = path_of("profiles", key, "preferences", topic)
        body = {"value": value, **{name: one for name, one in options.items() if one is not None}}
        return cast(StatedBody, self._request("PUT", path, body=body))

    def remove_preference(
        self,
        key: str,
        topic: str,
        scope: str | None = None,
        value: str | None = None,
    ) -> StatedBody:
        """Removes a preference, or one value of a topic that has several."""
        path = path_of("profiles", key, "preferences", topic)
        return cast(StatedBody, self._request("DELETE", path, {"scope": scope, "value": value}))

    def set_consent(
        self, key: str, purpose: str, granted: bool, *, expires_at: Time | None = None
    ) -> StatedBody:
        """States whether the customer consents to a purpose. A grant ends at `expires_at`."""
        path = path_of("profiles", key, "consents", purpose)
        body = {"granted": granted, "expiresAt": moment(expires_at)}
        return cast(StatedBody, self._request("PUT", path, body=body))


def selection(
    topic: str | Iterable[str] | None,
    scope: str | Iterable[str] | None,
    segments: bool,
    computed: bool | str | Iterable[str],
    proof: bool | None,
    purpose: str | None,
) -> dict[str, Any]:
    """The parameters that decide the content of a read of preferences."""
    names = listed(computed) if isinstance(computed, Iterable) else bool(computed)
    return {
        "topic": listed(topic),
        "scope": listed(scope),
        "purpose": purpose,
        "segments": bool(segments) or None,
        "computed": names or None,
        "proof": proof,
    }
