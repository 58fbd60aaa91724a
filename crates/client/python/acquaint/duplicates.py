"""The calls of the client that review identity: duplicates and merges."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Callable, cast

from . import models
from .paths import path_of


class DuplicateCalls:
    """A part of `Client`. `above` is the lowest probability."""

    _request: Callable[..., Any]

    def match(
        self,
        traits: Mapping[str, Any],
        *,
        above: float | None = None,
        limit: int | None = None,
        after: str | None = None,
        purpose: str | None = None,
        proof: bool | None = None,
    ) -> models.MatchesBody:
        """The customers who may be the person with these traits, the most likely first."""
        body = {"traits": dict(traits), "above": above, "limit": limit}
        query = {"after": after, "purpose": purpose, "proof": proof}
        return cast(models.MatchesBody, self._request("POST", "/v1/match", query, body))

    def duplicates(self, **query: str | float | None) -> models.DuplicatesBody:
        """A page of likely duplicates. It takes `above`, `limit`, `page`, `after` and `purpose`."""
        return cast(models.DuplicatesBody, self._request("GET", "/v1/duplicates", query))

    def merges(self, **query: str | int | None) -> models.MergesBody:
        """A page of merges, the doubtful ones first. It takes `limit`, `page` and `recent`."""
        return cast(models.MergesBody, self._request("GET", "/v1/identity/merges", query))

    def preview_duplicates(
        self, above: float | None = None, *, accept: Sequence[str] = ()
    ) -> models.BulkMergeBody:
        """The pairs that `merge_duplicates` would merge, and those that it would leave."""
        return self._merge_steps("preview", above, accept)

    def merge_duplicates(
        self, above: float | None = None, *, accept: Sequence[str] = ()
    ) -> models.BulkMergeBody:
        """Merges the pairs that nothing contradicts. `undo_merge_run` takes its `run`.

        `accept` adds the pairs that only these reasons hold back, such as `little_evidence`.
        """
        return self._merge_steps("runs", above, accept)

    def undo_merge_run(self, run: str) -> models.MergeRunBody:
        """Undoes a whole bulk merge."""
        while True:
            left: models.MergeRunBody = self._request("DELETE", path_of("duplicates", "runs", run))
            if not left["links"]:
                return left

    def _merge_steps(
        self, route: str, above: float | None, accept: Sequence[str]
    ) -> models.BulkMergeBody:
        whole: dict[str, Any] = {"merged": [], "held": [], "next": None}
        while "next" in whole:
            body = {"above": above, "page": whole.pop("next")}
            if accept:
                body["accept"] = accept
            # A repeated first step would begin a second run.
            once = route == "runs" and not body["page"]
            step = self._request("POST", path_of("duplicates", route), body=body, once=once)
            whole["merged"] += step.pop("merged")
            whole["held"] += step.pop("held")
            whole.update(step)
        return cast(models.BulkMergeBody, whole)
