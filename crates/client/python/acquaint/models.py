"""The models of the API. Written by generate.py from the OpenAPI document; do not edit."""

from __future__ import annotations

from typing import Any, Literal, Optional, TypedDict, Union


class _ActiveDaysBody(TypedDict):
    count: int  # The number of days.


class ActiveDaysBody(_ActiveDaysBody, total=False):
    """The days with interactions, in UTC."""

    first: Optional[str]  # The first day, such as `2026-01-31`.
    last: Optional[str]  # The last day.


class _BatchMessage(TypedDict):
    type: Literal["identify", "track", "page", "screen", "group", "alias"]  # The type of a message.


class BatchMessage(_BatchMessage, total=False):
    """A message of any type, with the members of that type."""

    anonymousId: str  # The id of the browser or device.
    context: dict[str, Any]  # The circumstances, such as `channel`, `device`, `page` or `traits`.
    event: str  # The name of the event of a `track` message.
    groupId: str  # The id of the group of a `group` message.
    messageId: str  # The id of the message.
    name: str  # The name of the page or screen.
    previousId: str  # The other id of an `alias` message.
    properties: dict[str, Any]  # The properties of an event or a view.
    timestamp: str  # The time of the interaction, RFC 3339.
    traits: dict[str, Any]  # The traits of a customer or a group.
    userId: str  # The id of the customer in your systems.
    writeKey: str  # The write key, if the request has no `Authorization` header.


class _CandidateBody(TypedDict):
    id: str  # The profile id.
    traits: dict[str, str]  # The traits that tell the candidates apart.


class CandidateBody(_CandidateBody, total=False):
    """A customer that an identifier can mean."""

    lastSeen: Optional[str]  # The time of the last interaction, RFC 3339.
    name: Optional[str]  # The name.


class ClaimedConsent(TypedDict):
    """A consent from a public key."""

    granted: bool  # Whether the consent is granted.
    source: str  # The write key that sent the value.
    time: str  # The time of the value, RFC 3339.


class ClaimedPreference(TypedDict):
    """A preference from a public key."""

    source: str  # The write key that sent the value.
    time: str  # The time of the value, RFC 3339.
    value: Any  # The value.


class _ConsentBody(TypedDict):
    granted: bool  # Whether the consent is granted, and has not expired.
    purpose: str  # The purpose.
    source: str  # The write key or import that sent the value.
    time: str  # The time of the value, RFC 3339.


class ConsentBody(_ConsentBody, total=False):
    """The consent for a purpose."""

    claimed: Optional[ClaimedConsent]
    expiresAt: Optional[str]  # The time at which the grant ends or has ended, RFC 3339.


class _ConsentRequest(TypedDict):
    granted: bool  # Whether the consent is granted.


class ConsentRequest(_ConsentRequest, total=False):
    """The decision of a customer on a purpose."""

    expiresAt: Optional[str]  # The time at which a grant ends, RFC 3339.


class _ContextBody(TypedDict):
    asOf: str  # The position of this context.
    pending: bool  # Whether identity work on the customer is pending.
    tokens: int  # The number of tokens of the text or of the list, counted with `o200k_base`.


class ContextBody(_ContextBody, total=False):
    """The context of a customer."""

    candidates: list[CandidateBody]  # The customers that the key can mean.
    facts: Optional[list[ContextFact]]  # The facts as a list, if `format` is `json`.
    id: Optional[str]  # The profile id.
    leftOut: dict[str, int]  # The number of facts that the budget left out, by section.
    question: Optional[str]  # The question that tells the candidates apart.
    replaced: list[str]  # The sections that replace those of the context in `since`.
    text: Optional[str]  # The facts as a text for a prompt.


class _ContextFact(TypedDict):
    section: str  # The section, such as `preferences`.
    text: str  # The fact.


class ContextFact(_ContextFact, total=False):
    """A fact about a customer."""

    day: Optional[str]  # The day of the fact, such as `2026-01-31`.
    source: Optional[str]  # The write key or import that sent the fact.


class _CustomerMatch(TypedDict):
    id: str  # The profile id, with which the profile can be read.


class CustomerMatch(_CustomerMatch, total=False):
    """A customer that a search found."""

    explanation: Optional[ScoreExplanation]
    highlights: list[Highlight]  # The values that match the query.
    identifiers: list[str]  # Some identifiers as `namespace:value`, strongest first.
    lastSeen: Optional[str]  # The time of the last interaction.
    names: list[str]  # The names, most important first.


class FacetValue(TypedDict):
    """A value of a facet."""

    count: int  # The number of matching customers with this value.
    value: str  # The value.


class _Fragment(TypedDict):
    text: str  # The text.


class Fragment(_Fragment, total=False):
    """A piece of a value."""

    matches: bool  # Whether it matches the query.


class Highlight(TypedDict):
    """A value that matches the query."""

    field: str  # The field, such as `name`, `email` or `traits.city`.
    fragments: list[Fragment]  # The value in pieces.


class _IdentifierBody(TypedDict):
    namespace: str  # The namespace, such as `email` or `phone`.
    value: str  # The canonical value.


class IdentifierBody(_IdentifierBody, total=False):
    """An identifier."""

    anchor: Optional[bool]  # Whether interactions are stored under this identifier.
    matchingKey: Optional[str]  # The matching key, if it differs from the value.
    profileId: Optional[str]  # The profile id of this identifier, which always resolves.


class _InteractionBody(TypedDict):
    channel: str  # The channel, such as `web`, `store` or `call`.
    identifiers: list[str]  # The identifiers, each `namespace:value`.
    messageId: str  # The message id, given or derived.
    source: str  # The write key or import that sent the message.
    time: str  # The time of the interaction, RFC 3339.
    trust: str
    type: str  # The type: `identify`, `track`, `page`, `screen`, `group` or `alias`.


class InteractionBody(_InteractionBody, total=False):
    """An interaction."""

    context: dict[str, Any]  # The context.
    event: Optional[str]  # The name of the event.
    notes: list[Note]  # Corrections that the node made to the message.
    orderSource: Optional[bool]
    properties: dict[str, Any]  # The properties.
    received: Optional[str]  # The time of receipt, RFC 3339.
    receivedOn: Optional[str]  # The day of receipt, `2026-01-31`.
    traits: dict[str, Any]  # The traits.
    withheld: list[WithheldBody]  # The members that the caller may not see, or sees in part.


class _MessageBatch(TypedDict):
    batch: list[BatchMessage]  # The messages.


class MessageBatch(_MessageBatch, total=False):
    """Up to 2,500 messages."""

    context: dict[str, Any]  # The `context` of all messages that have none.
    sentAt: str  # The time of the request by the clock of the sender, RFC 3339.
    writeKey: str  # The write key, if the request has no `Authorization` header.


class _MoneyBody(TypedDict):
    orders: int  # The number of orders.
    refunded: str  # The total of the refunds.
    refunds: int  # The number of refunds.
    revenue: str  # The total of the orders, such as `129.90`.


class MoneyBody(_MoneyBody, total=False):
    """The orders and refunds in one currency."""

    claimed: int


class _PreferenceBody(TypedDict):
    source: str  # The write key or import that sent the value.
    stated: bool  # Whether the customer stated the preference.
    time: str  # The time of the value, RFC 3339.
    topic: str  # The topic.
    value: Any  # The preferred value.


class PreferenceBody(_PreferenceBody, total=False):
    """A preference of a customer."""

    claimed: Optional[ClaimedPreference]
    confidence: Optional[Thousandths]
    expiresAt: Optional[str]  # The time of expiry, RFC 3339.
    scope: Optional[str]  # The scope, such as a brand.
    several: bool  # Whether the customer can have several values of this topic.


class _PreferenceRequest(TypedDict):
    value: Any  # The preferred value.


class PreferenceRequest(_PreferenceRequest, total=False):
    """A preference that a customer has, or seems to have."""

    confidence: Optional[float]  # The confidence, from 0 to 1; by default 1, or 0.5 if inferred.
    expiresAt: Optional[str]  # The time of expiry, RFC 3339.
    inferred: bool  # Whether the preference was inferred.
    scope: Optional[str]  # The brand, channel or category to which the preference applies.
    several: bool  # Whether the customer can have several values of this topic, such as hobbies.


class _PreferencesBody(TypedDict):
    consents: list[ConsentBody]  # The granted and refused purposes.
    pending: bool  # Whether identity work on the customer is pending.
    preferences: list[PreferenceBody]  # The preferences by topic and scope.


class PreferencesBody(_PreferencesBody, total=False):
    """The preferences and consents in force."""

    defaults: dict[str, Any]  # The values of the workspace for topics without a preference.
    id: Optional[str]  # The profile id.
    truncated: list[str]
    withheld: list[WithheldBody]  # The fields that the caller may not see, or sees in part.


class _ProfileBody(TypedDict):
    id: str  # The canonical profile id.
    pending: bool  # Whether identity work on the customer is pending.


class ProfileBody(_ProfileBody, total=False):
    """The profile of a customer."""

    activeDays: Optional[ActiveDaysBody]
    aliases: list[str]
    channels: Optional[dict[str, int]]  # The number of interactions by channel.
    consents: Optional[list[ConsentBody]]  # The granted and refused purposes.
    events: Optional[dict[str, int]]  # The number of interactions by event.
    expiresAt: Optional[str]  # The end of the consent that the purpose needs, RFC 3339.
    groups: Optional[dict[str, dict[str, Any]]]
    identifiers: Optional[list[IdentifierBody]]  # The identifiers, strongest namespace first.
    interactions: Optional[list[InteractionBody]]
    kinds: Optional[dict[str, int]]
    orders: Optional[dict[str, MoneyBody]]  # The orders, revenue and refunds by currency.
    preferences: Optional[list[PreferenceBody]]  # The preferences by topic and scope.
    seen: Optional[SeenBody]
    sentiment: Optional[SentimentBody]
    surveys: Optional[dict[str, SurveyBody]]  # The survey answers by survey: `nps`, `csat`, `ces`.
    traits: Optional[dict[str, TraitBody]]
    truncated: list[str]
    withheld: list[WithheldBody]  # The fields that the caller may not see, or sees in part.


class ScoreExplanation(TypedDict):
    """The explanation of a score: ten times the points of the words, and the recency."""

    recency: int  # The recency of the last interaction: 100 now, 50 after 30 days.
    score: int  # The score.
    words: list[WordMatch]  # The words of the query that match.


class _SearchBody(TypedDict):
    customers: list[CustomerMatch]  # The customers in the requested order.
    matching: Matching
    total: int  # The number of all customers that match.


class SearchBody(_SearchBody, total=False):
    """A page of the customers that a search found."""

    facets: dict[str, list[FacetValue]]  # The most frequent values of each requested facet.
    next: Optional[str]  # The token of the next page.
    position: Optional[str]


class _SeenBody(TypedDict):
    byChannel: dict[str, SpanBody]  # The first and last time by channel.
    interactions: int  # The number of interactions.


class SeenBody(_SeenBody, total=False):
    """The first and last interaction of a customer."""

    first: Optional[str]  # The time of the first interaction, RFC 3339.
    last: Optional[str]  # The time of the last interaction, RFC 3339.


class SentimentBody(TypedDict):
    """The sentiment of a customer, from -1 to 1."""

    count: int  # The number of measurements.
    last: SentimentPoint  # The latest measurement.
    mean: float  # The mean, rounded to a thousandth.
    mostNegative: SentimentPoint  # The most negative measurement.
    mostPositive: SentimentPoint  # The most positive measurement.


class SentimentPoint(TypedDict):
    """A measurement of the sentiment."""

    messageId: str  # The id of the message with the measurement.
    score: float  # The score, from -1 to 1.
    time: str  # The time, RFC 3339.


class SourcedTrait(TypedDict):
    """The value of a trait with its source and time."""

    source: str  # The write key or import that sent the value.
    time: str  # The time of the value, RFC 3339.
    value: Any  # The value.


class SpanBody(TypedDict):
    """A first and a last time, RFC 3339."""

    first: str  # The first time.
    last: str  # The last time.


class _StatedBody(TypedDict):
    messageId: str  # The id of the interaction that has the statement.
    position: str  # The position that a read must include to see the statement.


class StatedBody(_StatedBody, total=False):
    """A statement about a customer that was stored."""

    created: bool  # Whether the identifier was unknown.
    customers: Optional[int]
    detail: Optional[str]
    effective: bool  # Whether the statement is in force.
    notes: list[Note]
    replaced: list[PreferenceBody]


class SurveyBody(TypedDict):
    """The answers to a survey."""

    count: int  # The number of answers.
    last: float  # The latest score.
    lastTime: str  # The time of the latest answer, RFC 3339.
    max: float  # The highest score.
    mean: float  # The mean, rounded to a thousandth.
    min: float  # The lowest score.


class _TimelinePage(TypedDict):
    id: str  # The canonical profile id.
    interactions: list[InteractionBody]  # The interactions, latest first.
    pending: bool  # Whether identity work on the customer is pending.


class TimelinePage(_TimelinePage, total=False):
    """A page of a timeline, latest first."""

    next: Optional[str]  # The token of the next page, for the parameter `page`.
    withheld: list[WithheldBody]  # The fields that the caller may not see, or sees in part.


class TrackingAnswer(TypedDict):
    """The response to a request whose messages have been processed."""

    position: str  # The position of the messages.
    success: bool  # Always true.
    verdicts: list[Verdict]  # The verdicts, in the order of the messages.


class _Verdict(TypedDict):
    verdict: VerdictKind  # The outcome.


class Verdict(_Verdict, total=False):
    """The verdict on one message."""

    detail: Optional[str]  # The reason in words, or the facts that were not taken.
    messageId: Optional[str]  # The message id, given or derived.
    notes: list[Note]  # The corrections that the node made.
    reason: Optional[RejectReason]


class WithheldBody(TypedDict):
    """A field of a response that is absent, incomplete or masked."""

    field: str  # The name of the field, such as `orders`.
    reason: WithheldReason  # The reason.


class WordMatch(TypedDict):
    """A match of a word of the query."""

    field: str  # The field that matches best.
    kind: str
    points: int  # The points: the weight of the field, reduced by the kind of the match.
    text: str  # The text that matches.
    word: str  # The text in the query.


Matching = Literal["exact", "similar", "partial"]
# A correction that the node made to an accepted message, or a part without effect.
Note = Literal[
    "time_clamped", "time_dropped", "value_dropped", "fact_not_taken", "id_derived", "id_reused",
    "placeholder_dropped", "identity_unverified", "no_op", "kept_apart", "time_corrected",
    "time_doubtful", "revoked",
]
# The reason of a rejection.
RejectReason = Literal[
    "invalid_json", "not_an_object", "too_large", "unknown_type", "invalid_member", "missing_event",
    "missing_identifier", "invalid_message_id", "invalid_identifier", "too_many_identifiers",
    "value_over_bound", "not_allowed",
]
# A fixed-point number with three decimals.
Thousandths = float
# The value with its source and time if `verbose`, otherwise alone.
TraitBody = Union[SourcedTrait, Any]
# The outcome of a message.
VerdictKind = Literal["accepted", "duplicate", "rejected"]
# The reason why a field is withheld.
WithheldReason = Literal["purpose", "consent", "masked"]
