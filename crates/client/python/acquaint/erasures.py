"""The calls of the client for erasure, subject access, retention and the undo of imports."""

from __future__ import annotations

import time
import uuid
from collections.abc import Iterable
from datetime import datetime
from typing import Any, Callable, cast

from .models import (
    ErasureBody,
    ErasureMode,
    ErasurePreviewBody,
    ErasuresBody,
    ErasureStatus,
    ImportRunsBody,
    ImportUndoBody,
    KeptRefusalsBody,
    RetentionBody,
    RetentionPolicy,
    RetentionPreviewBody,
    SubjectBody,
    WrongMergeBody,
)
from .paths import path_of

POLL_PAUSE = 0.2


class ErasureCalls:
    """A part of `Client`. The exports need the scope `export`, and the other calls `erase`."""

    _request: Callable[..., Any]

    def export_subject(self, key: str, *, inferred: bool = False) -> SubjectBody:
        """All that is held on a person. `inferred` adds their days on shared devices."""
        answer = self._request("GET", path_of("profiles", key, "export"), {"inferred": inferred})
        return cast(SubjectBody, answer)

    def export_subject_page(self, key: str, *, inferred: bool = False) -> str:
        """The same as an HTML page that the person can read."""
        query = {"inferred": inferred, "format": "html"}
        return cast(str, self._request("GET", path_of("profiles", key, "export"), query))

    def wrong_merge(self, a: str, b: str | None = None) -> WrongMergeBody:
        """The signed report on two customers who were one. By default `b` has left `a` last."""
        answer = self._request("GET", "/v1/identity/wrong-merge", {"a": a, "b": b})
        return cast(WrongMergeBody, answer)

    def preview_erasure(
        self, keys: str | Iterable[str], *, mode: ErasureMode = "forget"
    ) -> ErasurePreviewBody:
        """What `erase` would remove."""
        answer = self._request("POST", "/v1/erasures/preview", body=_person(keys, mode))
        return cast(ErasurePreviewBody, answer)

    def erase(
        self,
        keys: str | Iterable[str],
        *,
        mode: ErasureMode = "forget",
        id: str | None = None,
        wait: bool = False,
    ) -> ErasureBody:
        """Erases the person with this key, or these keys, and returns the receipt.

        A repetition with the same `id` erases nothing new. With `wait`, it returns once answers
        are free of the person, also the messages of others. It raises `TimeoutError` once that is
        overdue.
        """
        path = path_of("erasures", str(uuid.uuid4()) if id is None else id)
        receipt: ErasureBody = self._request("PUT", path, body=_person(keys, mode))
        while wait:
            step = receipt["answers"] if receipt["status"] == "pending" else receipt.get("search")
            if step is None or "done" in step:
                break
            due = datetime.fromisoformat(step["due"].replace("Z", "+00:00"))
            if receipt["overdue"] and due.timestamp() <= time.time():
                raise TimeoutError(f"the erasure {receipt['id']} is overdue, and continues")
            time.sleep(POLL_PAUSE)
            receipt = self.erasure(receipt["id"])
        return receipt

    def erasure(self, id: str) -> ErasureBody:
        """The signed receipt of an erasure."""
        return cast(ErasureBody, self._request("GET", path_of("erasures", id)))

    def erasures(
        self,
        *,
        status: ErasureStatus | None = None,
        limit: int | None = None,
        page: str | None = None,
    ) -> ErasuresBody:
        """A page of receipts, newest first."""
        query = {"status": status, "limit": limit, "page": page}
        return cast(ErasuresBody, self._request("GET", "/v1/erasures", query))

    def lift_suppression(self, id: str) -> ErasureBody:
        """Accepts new messages of a suppressed person again."""
        return cast(ErasureBody, self._request("DELETE", path_of("erasures", id, "suppression")))

    def dismiss_claimants(self, id: str) -> ErasureBody:
        """Declares the profiles that a page connects with an erased person to be other people."""
        return cast(ErasureBody, self._request("DELETE", path_of("erasures", id, "claimants")))

    def retention(self) -> RetentionBody:
        """The periods after which interactions are removed, and the latest sweep."""
        return cast(RetentionBody, self._request("GET", "/v1/retention"))

    def preview_retention(self, policy: RetentionPolicy) -> RetentionPreviewBody:
        """What periods such as `{"interactionsDays": 730}` would remove now."""
        answer = self._request("POST", "/v1/retention/preview", body=policy)
        return cast(RetentionPreviewBody, answer)

    def set_retention(self, policy: RetentionPolicy) -> RetentionBody:
        """Replaces the periods. Data without a period is kept."""
        return cast(RetentionBody, self._request("PUT", "/v1/retention", body=policy))

    def import_runs(self, *, page: str | None = None) -> ImportRunsBody:
        """The runs of imports in a part of the workspace. The counts of all pages add up."""
        return cast(ImportRunsBody, self._request("GET", "/v1/imports", {"page": page}))

    def undo_import(
        self, run: str, *, dry_run: bool = False, page: str | None = None
    ) -> ImportUndoBody:
        """Deletes the next messages of an import's run. Repeat it with `next` as the page."""
        body = {"dryRun": dry_run, "page": page}
        answer = self._request("POST", path_of("imports", run, "undo"), body=body)
        return cast(ImportUndoBody, answer)

    def kept_refusals(self, run: str, *, page: str | None = None) -> KeptRefusalsBody:
        """A page of the refusals that remain of an undone run."""
        answer = self._request("GET", path_of("imports", run, "refusals"), {"page": page})
        return cast(KeptRefusalsBody, answer)


def _person(keys: str | Iterable[str], mode: ErasureMode) -> dict[str, Any]:
    return {"keys": [keys] if isinstance(keys, str) else list(keys), "mode": mode}
