"""The calls of the client for computed traits, segments, measures and journeys."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Callable, Union, cast

from . import models
from .paths import path_of
from .values import Time, day

Parameter = Union[Time, int, bool, None]


class ExperienceCalls:
    """A part of `Client`.

    A read takes the parameters of its route as keywords, with `from_` and `class_` for the two that
    Python reserves. All take `after`, `purpose` and `proof`. A population is chosen by `segment`,
    `from_`, `to` and `within`. A response with `building` is still incomplete.
    """

    _request: Callable[..., Any]

    def computed_traits(self, **query: Parameter) -> models.ComputedTraitsBody:
        """The definitions of the computed traits."""
        return cast(models.ComputedTraitsBody, self._get(query, "computed-traits"))

    def computed_trait(self, name: str, **query: Parameter) -> models.ComputedTraitBody:
        """The definition of a computed trait."""
        return cast(models.ComputedTraitBody, self._get(query, "computed-traits", name))

    def put_computed_trait(
        self, name: str, definition: models.ComputedTraitRequest
    ) -> models.ComputedTraitBody:
        """Creates or replaces a computed trait, which then covers the stored history."""
        stored = self._request("PUT", path_of("computed-traits", name), body=definition)
        return cast(models.ComputedTraitBody, stored)

    def delete_computed_trait(self, name: str) -> None:
        """Deletes a computed trait that no condition uses."""
        self._request("DELETE", path_of("computed-traits", name), once=True)

    def segments(self, **query: Parameter) -> models.SegmentsBody:
        """The segments with the numbers of their members."""
        return cast(models.SegmentsBody, self._get(query, "segments"))

    def segment(self, name: str, **query: Parameter) -> models.SegmentBody:
        """A segment with the number of its members."""
        return cast(models.SegmentBody, self._get(query, "segments", name))

    def members(self, name: str, **query: Parameter) -> models.MembersBody:
        """A page of the members with the segment's consent. It takes `all`, `limit` and `page`."""
        return cast(models.MembersBody, self._get(query, "segments", name, "members"))

    def persona(self, name: str, **query: Parameter) -> models.PersonaBody:
        """The typical channels, categories, friction and answers of the members."""
        return cast(models.PersonaBody, self._get(query, "segments", name, "persona"))

    def explain_membership(self, key: str, name: str, **query: Parameter) -> models.MembershipBody:
        """The conditions that decide whether a customer is in a segment."""
        parts = ("profiles", key, "segments", name, "explain")
        return cast(models.MembershipBody, self._get(query, *parts))

    def transitions(self, **query: Parameter) -> models.TransitionsBody:
        """Entries and exits after `cursor`. A `wait` must be shorter than the timeout."""
        return cast(models.TransitionsBody, self._get(query, "segments", "changes"))

    def measures(self, **query: Parameter) -> models.MeasuresBody:
        """All measures of a population."""
        return cast(models.MeasuresBody, self._get(query, "measures"))

    def measure(self, name: str, **query: Parameter) -> models.MeasureBody:
        """A measure such as `nps`, with its groups `by` day, channel or the like."""
        return cast(models.MeasureBody, self._get(query, "measures", name))

    def measure_customers(self, name: str, **query: Parameter) -> models.MembersBody:
        """A page of the customers behind a measure, or behind a group or a class of it."""
        return cast(models.MembersBody, self._get(query, "measures", name, "customers"))

    def measure_ranking(self, name: str, order: str, **query: Parameter) -> models.RankingBody:
        """The same with values and comments: `highest`, `lowest`, `newest` or `oldest` first."""
        return cast(models.RankingBody, self._get(query, "measures", name, "customers", order))

    def catalog(self, **query: Parameter) -> models.CatalogBody:
        """Returns the names and values that a condition can compare, counted in a sample."""
        return cast(models.CatalogBody, self._get(query, "catalog"))

    def journey(self, **query: Parameter) -> models.JourneyBody:
        """The stages of a population, the steps between them, and the touchpoints."""
        return cast(models.JourneyBody, self._get(query, "journey"))

    def comments(self, **query: Parameter) -> models.CommentsBody:
        """The recent comments of dissatisfied customers."""
        return cast(models.CommentsBody, self._get(query, "comments"))

    def queues(self, name: str | None = None, **query: Parameter) -> models.QueuesBody:
        """The sizes of the queues, and a page of `waiting`, `overdue` or `detractors`."""
        return cast(models.QueuesBody, self._get({"name": name, **query}, "queues"))

    def opt_outs(self, **query: Parameter) -> models.OptOutsBody:
        """The customers whose messages read like opt-outs, oldest first."""
        return cast(models.OptOutsBody, self._get(query, "queues", "opt-outs"))

    def members_csv(self, name: str, **query: Parameter) -> str:
        """The members with the segment's consent as CSV. `all=True` adds the others."""
        return cast(str, self._get({**query, "format": "csv"}, "segments", name, "members"))

    def preview_segment(self, when: dict[str, Any], **query: Parameter) -> models.MembersBody:
        """The number of customers for whom a condition holds, and up to 20 of them."""
        found = self._request("POST", "/v1/segments/preview", query, {"when": when})
        return cast(models.MembersBody, found)

    def put_segment(
        self,
        name: str,
        when: dict[str, Any] | None = None,
        *,
        says: str | None = None,
        enabled: bool | None = None,
        trigger: models.TriggerBody | None = None,
    ) -> models.SegmentBody:
        """Creates or replaces a segment. Without `when`, a known one keeps what is not given."""
        body = {"when": when, "says": says, "enabled": enabled, "trigger": trigger}
        return cast(models.SegmentBody, self._request("PUT", path_of("segments", name), body=body))

    def delete_segment(self, name: str) -> None:
        """Deletes a segment."""
        self._request("DELETE", path_of("segments", name), once=True)

    def subscribe_webhook(
        self, url: str, segments: str | Iterable[str]
    ) -> models.WebhookSecretBody:
        """Creates a webhook for the triggers of segments, or with `*` of all."""
        body = {"url": url, "segments": [segments] if isinstance(segments, str) else list(segments)}
        created = self._request("POST", "/v1/webhooks", body=body, once=True)
        return cast(models.WebhookSecretBody, created)

    def test_webhook(self, id: str) -> models.DeliveryBody:
        """Sends a signed message without changes. A failed attempt has an `error`."""
        sent = self._request("POST", path_of("webhooks", id, "test"), once=True)
        return cast(models.DeliveryBody, sent)

    def webhook_deliveries(self, id: str) -> models.DeliveriesBody:
        """The latest attempts to send to a webhook, newest first."""
        return cast(models.DeliveriesBody, self._get({}, "webhooks", id, "deliveries"))

    def experience(self) -> models.ExperienceBody:
        """The settings of journeys and measures, and the forecast."""
        return cast(models.ExperienceBody, self._get({}, "experience"))

    def set_experience(self, settings: dict[str, Any]) -> models.ExperienceBody:
        """Replaces the settings. What they lack has its default."""
        stored = self._request("PUT", "/v1/experience/settings", body=settings)
        return cast(models.ExperienceBody, stored)

    def fit_forecast(
        self, until: Time | None = None, holdout_days: int | None = None
    ) -> models.ForecastBody:
        """Fits the forecast of orders and lifetime values to the stored orders."""
        body = {"until": day(until), "holdoutDays": holdout_days}
        fitted = self._request("POST", "/v1/experience/forecast", body=body)
        return cast(models.ForecastBody, fitted)

    def _get(self, query: dict[str, Parameter], *parts: str) -> Any:
        named = {name.removesuffix("_"): day(value) for name, value in query.items()}
        return self._request("GET", path_of(*parts), named)
