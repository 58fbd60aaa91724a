"""The calls of the client for the language model that reads the words of customers."""

from __future__ import annotations

from typing import Any, Callable, cast

from .models import AnnotationPreviewBody, AnnotationStatusBody

HISTORY = "/v1/annotation/history"


class AnnotationCalls:
    """A part of `Client`. Its calls need the scope `admin`."""

    _request: Callable[..., Any]

    def annotation(self) -> AnnotationStatusBody:
        """The model, its lag, the tokens of today, and the progress of the history."""
        return cast(AnnotationStatusBody, self._request("GET", "/v1/annotation"))

    def preview_annotation_history(self, *, days: int | None = None) -> AnnotationPreviewBody:
        """The volume of the stored texts without an annotation. It sends nothing."""
        answer = self._request("POST", f"{HISTORY}/preview", body={"days": days})
        return cast(AnnotationPreviewBody, answer)

    def annotate_history(self, *, days: int | None = None) -> AnnotationStatusBody:
        """Begins to send the stored texts to the model: all, or those of the last days."""
        return cast(AnnotationStatusBody, self._request("POST", HISTORY, body={"days": days}))

    def cancel_annotation_history(self) -> AnnotationStatusBody:
        """Stops sending stored texts."""
        return cast(AnnotationStatusBody, self._request("DELETE", HISTORY))
