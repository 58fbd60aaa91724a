"""The models of the API. Written by generate.py from the OpenAPI document; do not edit."""

from __future__ import annotations

from typing import Any, Literal, Optional, TypedDict, Union


class _AccountBody(TypedDict):
    id: str  # The `groupId`.
    kind: str  # The trait `kind` in lower case, such as `household`.
    memberCount: int  # The number of members.
    members: list[AccountMemberBody]  # A page of the members.
    origins: dict[str, AccountTraitOriginBody]  # The origin of each of these values.
    pending: bool  # Whether this node has not derived the account from all its messages yet.
    traits: dict[str, Any]  # The newest value of each trait.


class AccountBody(_AccountBody, total=False):
    """An account."""

    name: Optional[str]  # The trait `name`.
    next: Optional[str]  # The token of the next page of members.
    nps: Optional[AccountNpsBody]
    openMatters: Optional[int]  # The number of the open matters that belong to it.
    orders: Optional[dict[str, MoneyBody]]  # The orders that belong to it, by currency.
    timeZone: Optional[str]
    truncated: list[str]  # The parts that have reached a limit: `traits`, `totals` or `members`.
    withheld: list[WithheldBody]  # The fields that the caller may not see, or sees in part.


class _AccountMatterBody(TypedDict):
    id: str  # The id among the member's matters.
    kind: MatterKind  # The kind.
    overdue: bool  # Whether it is past its due time.
    updatedAt: str  # The time of the latest step, RFC 3339.


class AccountMatterBody(_AccountMatterBody, total=False):
    """An open matter of a member, without the words of its messages."""

    priority: Optional[str]  # The property `priority`.
    subject: Optional[str]  # The subject of a ticket, or the promise.


class _AccountMemberBody(TypedDict):
    id: str  # The profile id.
    mattersLeftOut: int  # The number of further open matters.
    openMatters: list[AccountMatterBody]  # The ten latest open matters.
    since: str  # The start of the membership, RFC 3339.


class AccountMemberBody(_AccountMemberBody, total=False):
    """A member of an account."""

    identifiers: list[IdentifierBody]  # The three strongest identifiers.
    name: Optional[str]  # The name.


class AccountNpsBody(TypedDict):
    """The net promoter score of an account."""

    detractors: int  # Those with 0 to 6.
    passives: int  # Those with 7 or 8.
    promoters: int  # The members whose last answer is 9 or 10.
    score: float  # The score from -100 to 100, rounded to a tenth.


class AccountTraitOriginBody(TypedDict):
    """The message that has given a trait of an account its value."""

    source: str  # Its write key or import.
    time: str  # Its time, RFC 3339.


class _AccountsBody(TypedDict):
    accounts: list[AccountBody]  # The accounts, with empty lists of members.
    pending: bool  # Whether this node has not derived the accounts from all its messages yet.


class AccountsBody(_AccountsBody, total=False):
    """A page of accounts, in the order of their ids."""

    next: Optional[str]  # The token of the next page.


class _ActiveDaysBody(TypedDict):
    count: int  # The number of days.


class ActiveDaysBody(_ActiveDaysBody, total=False):
    """The days with a visit, in the time zone of the workspace."""

    first: Optional[str]  # The first day, such as `2026-01-31`.
    last: Optional[str]  # The last day.


class _AnnotationBody(TypedDict):
    messageId: str  # Its own message id, which is derived.
    source: str  # The model, as `model:NAME`.


class AnnotationBody(_AnnotationBody, total=False):
    """The answer of a language model about an interaction."""

    emotion: Optional[str]  # The emotion.
    leaving: bool  # Whether the customer means to leave.
    received: Optional[str]  # The time of receipt, RFC 3339.
    revoked: bool  # Whether its source is revoked.
    sentiment: Optional[float]  # The sentiment, from -1 to 1.
    topic: Optional[str]  # The topic.


class AnnotationCounts(TypedDict):
    """The numbers of texts by their outcome."""

    annotated: int  # The answer is stored.
    dropped: int  # The answer was invalid, or the endpoint refuses the text.
    withheld: int  # The purpose or its consent forbids the request.


class AnnotationHistoryBody(TypedDict):
    """A pass through the stored texts."""

    counts: AnnotationCounts  # The outcomes so far.
    percent: int  # The share of the customers that are done, from 0 to 100.
    requested: str  # The time of the request.
    running: bool  # Whether it is neither complete nor cancelled.


class AnnotationHistoryRequest(TypedDict, total=False):
    """A selection of the stored texts that have no annotation."""

    days: Optional[int]  # The greatest age of a text in days, at least 1.


class AnnotationPreviewBody(TypedDict):
    """The volume of a pass through the stored texts."""

    estimated: bool
    seconds: int
    texts: int  # The texts that would be sent, each in one request.
    tokens: int  # The approximate tokens of all requests and answers.
    withheld: int  # The texts that the purpose or its consent keeps in the cluster.


class _AnnotationStatusBody(TypedDict):
    counts: AnnotationCounts  # The outcomes of new texts.
    lagSeconds: int  # The time for which the next new text has waited.
    tokensPerDay: int  # Their limit.
    tokensToday: int  # The tokens since midnight UTC.


class AnnotationStatusBody(_AnnotationStatusBody, total=False):
    """The state of annotation in a workspace."""

    history: Optional[AnnotationHistoryBody]
    model: Optional[str]  # The model.
    problem: Optional[str]  # The reason why texts wait.


class _BadExperienceBody(TypedDict):
    cause: str  # The cause.
    time: str  # The time.


class BadExperienceBody(_BadExperienceBody, total=False):
    """A bad experience."""

    inferred: bool  # Whether only inferred values show it.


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


class _BulkMergeBody(TypedDict):
    held: list[DuplicateBody]  # The pairs that are left to an operator.
    merged: list[DuplicateBody]  # The pairs that get a `must_link`.


class BulkMergeBody(_BulkMergeBody, total=False):
    """The result of such a step."""

    next: Optional[str]  # The token of the next step.
    run: Optional[str]  # The id that undoes all steps.


class BulkMergeRequest(TypedDict, total=False):
    """A step of a bulk merge, or of its preview."""

    above: Optional[float]  # The lowest probability, 0.5 to 1; by default 0.99.
    accept: list[str]  # The reasons that hold no pair back in this step, such as `little_evidence`.
    page: Optional[str]  # The `next` token of the previous step.


class _CandidateBody(TypedDict):
    id: str  # The profile id.
    traits: dict[str, str]  # The traits that tell the candidates apart.


class CandidateBody(_CandidateBody, total=False):
    """A customer that an identifier can mean."""

    lastSeen: Optional[str]  # The time of the last interaction, RFC 3339.
    name: Optional[str]  # The name.


class _CatalogBody(TypedDict):
    names: list[CatalogNameBody]  # The names, those of most customers first.
    sample: int  # The number of those from whom all counts are taken.
    total: int  # The number of customers.


class CatalogBody(_CatalogBody, total=False):
    """The names that customers have, as far as the caller may use them in a condition."""

    building: Optional[int]
    truncated: bool  # Whether a limit has left out names, or older interactions of a customer.


class _CatalogNameBody(TypedDict):
    customers: int  # The customers of the sample who have it.
    kind: str
    name: str  # The name as a condition spells it.


class CatalogNameBody(_CatalogNameBody, total=False):
    """A name that customers have."""

    event: Optional[str]  # The event of a property.
    values: list[CatalogValueBody]  # The most frequent of the values that several customers share.


class CatalogValueBody(TypedDict):
    """A value that customers have."""

    customers: int  # The customers of the sample who have it.
    value: Any  # A text, a number, true or false.


class _ChangeBody(TypedDict):
    kind: ChangeKind  # The kind of the change.
    new: list[str]  # The new profile ids.
    old: list[str]  # The previous profile ids.


class ChangeBody(_ChangeBody, total=False):
    """A change of one customer, or of several who have exchanged identifiers."""

    cause: Optional[ChangeCause]
    fact: Optional[str]  # The id of the fact that an operator stated or undid.
    sampleMessageIds: list[str]
    sections: list[str]


class ChangesBody(TypedDict):
    """A page of changes."""

    changes: list[ChangeBody]  # The changes.
    cursor: str  # The cursor of the next page.
    more: bool  # Whether the reader is not up to date yet.
    position: str  # The position of the page.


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


class _CommentBody(TypedDict):
    customer: SegmentMemberBody  # The customer.
    survey: str  # The survey.
    text: str  # The text.
    time: str  # The time.
    touchpoint: str  # The touchpoint.


class CommentBody(_CommentBody, total=False):
    """The text of a negative answer."""

    score: Optional[float]  # The score.


class _CommentsBody(TypedDict):
    comments: list[CommentBody]  # Up to 20 comments, newest first.


class CommentsBody(_CommentsBody, total=False):
    """The recent comments of dissatisfied customers."""

    building: Optional[int]
    warnings: list[str]  # The differences between the period and the requested one, in words.


class ComparedProfileBody(TypedDict):
    """A profile with its compared values."""

    id: str  # The profile id.
    key: str  # The identifier that a fact should name, `namespace:value`.
    values: dict[str, str]


class _ComputedTraitBody(TypedDict):
    context: bool  # Whether the context of a customer has the value.
    name: str  # The name.
    of: Any  # The selection of events.
    op: str  # The operator.
    segments: list[str]  # The segments whose conditions name it.


class ComputedTraitBody(_ComputedTraitBody, total=False):
    """A computed trait of a workspace."""

    limit: Optional[int]  # The most items of a list, if the definition states it.
    property: Optional[str]  # The property of the events.
    says: Optional[str]  # The description.
    warnings: list[str]


class _ComputedTraitRequest(TypedDict):
    of: Any
    op: str


class ComputedTraitRequest(_ComputedTraitRequest, total=False):
    """The definition of a computed trait."""

    context: bool  # Whether the context of a customer has the value.
    limit: Optional[int]
    property: Optional[str]  # The property of the events.
    says: Optional[str]  # The description.


class ComputedTraitsBody(TypedDict):
    """The computed traits that the caller may read."""

    traits: list[ComputedTraitBody]  # The traits, sorted by name.


class _ConditionBody(TypedDict):
    condition: Any  # The condition.
    decides: bool  # Whether it decides the membership.
    holds: bool  # Whether it holds.
    pointer: str  # The place in the definition, as a JSON pointer.
    value: Any  # The value of the customer that was compared.


class ConditionBody(_ConditionBody, total=False):
    """The result of a single condition."""

    inferred: bool  # Whether it rests on a value that a language model has inferred.
    since: Optional[str]  # The time of that value.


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


class _ConversationBody(TypedDict):
    agents: list[str]  # The agents, in the order in which they took part.
    channel: str  # The channel.
    event: str  # The name of its latest event.
    handovers: int  # The number of changes from a bot to an employee, or between employees.
    messages: dict[str, int]
    source: str  # The write key or import of its first message.
    startedAt: str  # The time of the first message, RFC 3339.
    updatedAt: str  # The time of the latest message, RFC 3339.
    words: list[WordsBody]  # The first text of the customer and the latest texts, oldest first.
    wordsLeftOut: int  # The number of other texts.


class ConversationBody(_ConversationBody, total=False):
    """A conversation: the messages with one id, or those on one channel without a long pause."""

    details: dict[str, str]  # The other properties as texts, by their names in snake_case.
    endedAt: Optional[str]  # The time of its end, RFC 3339, if a message reports it.
    firstResponseSeconds: Optional[int]
    id: Optional[str]  # The conversation id.
    inferredTopic: Optional[str]
    sentiment: Optional[PeakEndBody]
    subject: Optional[str]  # The subject or topic.
    waitingSince: Optional[str]  # The time since which the customer waits for a reply, RFC 3339.


class _ConversationsPage(TypedDict):
    conversations: list[ConversationBody]  # The entries.
    id: str  # The canonical profile id.
    pending: bool  # Whether identity work on the customer is pending.
    total: int  # The number of entries on all pages.


class ConversationsPage(_ConversationsPage, total=False):
    """A page of the conversations of a customer, latest message first."""

    claims: list[str]
    next: Optional[str]  # The token of the next page, for the parameter `page`.
    ownMessagesOnly: bool
    tally: TallyBody  # With `tally`, the count and the sums of all pages.
    timeZone: Optional[str]  # The time zone of the workspace, unless it is UTC.
    truncated: bool  # Whether older messages are missing, because a limit was reached.
    withheld: list[WithheldBody]  # The fields that the caller may not see, or sees in part.


class CountBody(TypedDict):
    """A name with a count."""

    count: int  # The count.
    name: str  # The name.


class _CustomerMatch(TypedDict):
    id: str  # The profile id, with which the profile can be read.


class CustomerMatch(_CustomerMatch, total=False):
    """A customer that a search found."""

    currency: Optional[str]  # This currency.
    explanation: Optional[ScoreExplanation]
    highlights: list[Highlight]  # The values that match the query.
    identifiers: list[str]  # Some identifiers as `namespace:value`, strongest first.
    lastSeen: Optional[str]  # The time of the last interaction.
    names: list[str]  # The names, most important first.
    orders: Optional[int]  # The number of orders.
    revenue: Optional[str]  # Their revenue as a decimal number, in the most used currency.
    unmatched: list[str]


class CustomerMeasuresBody(TypedDict, total=False):
    """The measures of a customer."""

    badExperiences: Optional[list[BadExperienceBody]]  # The bad experiences of 90 days.
    categories: list[CountBody]  # The categories of orders, most frequent first.
    ces: Optional[LastScoreBody]
    clv: list[LifetimeValueBody]  # The lifetime value by currency, the main one first.
    counts: dict[str, int]
    csat: Optional[LastScoreBody]
    daysSinceOrder: Optional[int]  # The days since the last order.
    expectedOrders: Optional[float]
    friction: Optional[PointsBody]
    lastAsked: Optional[str]  # The time of the last survey that was sent.
    meanGapDays: Optional[float]  # The mean time between two orders.
    nextOrderAt: Optional[str]  # The time of the last order plus that gap.
    nps: Optional[LastScoreBody]
    orders: Optional[int]  # The number of orders.
    preferredChannel: Optional[str]  # The channel that was used most in 90 days.
    rfm: Optional[str]  # Recency, frequency and value, each a digit from 1 to 5.
    risk: Optional[PointsBody]


class _CustomerTokenBody(TypedDict):
    expiresAt: str  # The time of its end, RFC 3339.
    id: str  # Its name in the audit log.
    scopes: list[str]  # Its scopes.
    token: str  # The bearer token.


class CustomerTokenBody(_CustomerTokenBody, total=False):
    """A token for one customer."""

    purpose: Optional[str]  # The purpose of its reads.


class _CustomerTokenRequest(TypedDict):
    customer: str


class CustomerTokenRequest(_CustomerTokenRequest, total=False):
    """The request for a token for one customer."""

    purpose: Optional[str]  # The purpose of its reads.
    scopes: Optional[list[str]]
    seconds: Optional[int]  # Its life in seconds, 1 to 3,600; by default 900.


class DeliveriesBody(TypedDict):
    """The latest attempts to send a message to a webhook."""

    deliveries: list[DeliveryBody]  # Up to 50 attempts, newest first.


class _DeliveryBody(TypedDict):
    changes: int  # The number of changes or triggers in the message.
    id: str  # The id in the header `webhook-id`.
    kind: str  # The `type` of the message, such as `customers.changed` or `webhook.test`.
    time: str  # The time at which it began.


class DeliveryBody(_DeliveryBody, total=False):
    """An attempt to send a message to a webhook."""

    error: Optional[str]  # The reason of the failure.


class _DuplicateBody(TypedDict):
    parts: list[MatchPartBody]  # The parts of the score.
    profiles: list[ComparedProfileBody]  # The profiles.
    score: float  # The probability that they are one person.


class DuplicateBody(_DuplicateBody, total=False):
    """Two profiles that may be one person."""

    hold: Optional[MergeHoldBody]
    reasons: list[str]


class _DuplicatesBody(TypedDict):
    fields: dict[str, int]  # The compared fields, each with the number of profiles that have it.
    pairs: list[DuplicateBody]  # The pairs.
    pending: bool  # Whether pairs of recently changed profiles can be missing.


class DuplicatesBody(_DuplicatesBody, total=False):
    """A page of the likely duplicates that no operator has decided on, the most likely first."""

    next: Optional[str]  # The token of the next page.


class _EmotionBody(TypedDict):
    n: int  # The number of scores.


class EmotionBody(_EmotionBody, total=False):
    """The emotion of a customer."""

    end: Optional[float]  # The last score of the same period.
    inferred: Optional[int]
    inferredLabels: Optional[int]  # The same for the labels.
    label: Optional[str]  # The newest label.
    labels: list[CountBody]  # The labels with their counts.
    last: Optional[float]  # The last score.
    mean: Optional[float]  # The mean.
    peak: Optional[float]  # The most intense score.
    peakEnd: Optional[float]  # The mean of peak and end.
    trend: Optional[float]


class _ErasedIdentifierBody(TypedDict):
    key: str  # The identifier, as `namespace:value`.


class ErasedIdentifierBody(_ErasedIdentifierBody, total=False):
    """An identifier of the person."""

    hasFact: bool  # Whether it stays in an operator fact, such as a block.
    mode: Optional[ErasureMode]


class _ErasureBody(TypedDict):
    answers: ErasureStepBody  # The removal of the profile and its interactions from answers.
    backups: ErasureStepBody  # The removal from the backup.
    counts: ErasureCounts  # The amounts.
    exceptions: list[str]  # The data that is out of reach.
    files: ErasureStepBody  # The removal from the files of all nodes.
    id: str  # The id that the caller chose.
    mode: ErasureMode  # The requested mode.
    nodes: list[ErasureNodeBody]  # The scrub of each node.
    overdue: bool  # Whether a step has missed its deadline, also if it has ended since.
    requested: str  # The time of the request.
    search: ErasureStepBody
    status: ErasureStatus  # The status.
    workspace: str  # The name of the workspace.


class ErasureBody(_ErasureBody, total=False):
    """The receipt of an erasure."""

    lifted: Optional[str]  # The time at which the suppression was lifted.
    signature: str  # A compact JWS (EdDSA) whose payload is this receipt without the signature.


class ErasureCounts(TypedDict):
    """The amounts in the plan of an erasure."""

    identifiers: int  # The identifiers of the person alone.
    interactions: int  # The interactions.
    profiles: int  # The profiles.
    sharedIdentifiers: int  # The identifiers that others use too.


class _ErasureNodeBody(TypedDict):
    node: int  # The id of the node.
    removed: bool  # Whether it left the cluster before a scrub.


class ErasureNodeBody(_ErasureNodeBody, total=False):
    """A node that had the data of the person."""

    scrubbed: Optional[str]  # The end of its scrub.


class _ErasurePreviewBody(TypedDict):
    counts: ErasureCounts  # The amounts.
    identifiers: list[ErasedIdentifierBody]
    profiles: list[str]  # The ids of the profiles.
    unknown: list[str]  # The keys of the request without a profile.


class ErasurePreviewBody(_ErasurePreviewBody, total=False):
    """The preview of an erasure."""

    exceptions: list[str]  # The data that would stay, and what the amounts lack.
    safeguards: list[SafeguardBody]


class _ErasureRequest(TypedDict):
    keys: list[str]  # 1 to 16 identifiers or profile ids of one person.


class ErasureRequest(_ErasureRequest, total=False):
    """The person to erase."""

    mode: ErasureMode  # The mode; by default `forget`.


class _ErasureStepBody(TypedDict):
    due: str  # The deadline.


class ErasureStepBody(_ErasureStepBody, total=False):
    """A step of an erasure."""

    done: Optional[str]  # The time of its end.


class _ErasuresBody(TypedDict):
    erasures: list[ErasureBody]  # The receipts.
    publicKey: str  # The Ed25519 key that verifies the receipts of the workspace, in base64url.


class ErasuresBody(_ErasuresBody, total=False):
    """A page of erasures, newest first."""

    next: Optional[str]  # The `page` of the next page, if there is one.


class _ErrorDetail(TypedDict):
    code: ErrorCode  # The stable code.
    docs: str  # The path of the documentation of the code.
    message: str  # The reason and a way to correct it.


class ErrorDetail(_ErrorDetail, total=False):
    """The error of a request, or of one key of a batch lookup."""

    successors: Optional[Successors]


class _ExperienceBody(TypedDict):
    settings: Any  # The stages, touchpoints, points and thresholds, with their defaults.


class ExperienceBody(_ExperienceBody, total=False):
    """The settings and the forecast of a workspace."""

    forecast: Optional[ForecastBody]


class ExposedConsentBody(TypedDict):
    """A decision on a consent in a report."""

    granted: bool  # Whether it is a grant.
    messageId: str  # The id of its message.
    purpose: str  # The purpose.
    source: str  # The key that has sent it.
    time: str  # Its time.


class _ExposedCustomerBody(TypedDict):
    doubtfulConsents: list[ExposedConsentBody]
    doubtfulNotes: list[ExposedNoteBody]
    key: str  # The strongest identifier, `namespace:value`.
    profileId: str  # The profile id.
    shown: ExposedDataBody  # The data of this customer that the profile of the other had.


class ExposedCustomerBody(_ExposedCustomerBody, total=False):
    """One of the two customers, as they are now."""

    name: Optional[str]  # The name.


class ExposedDataBody(TypedDict):
    """Data of one customer that the profile of another had."""

    consents: list[ExposedConsentBody]  # The latest grant and the latest opt-out of each purpose.
    conversations: list[ExposedItemBody]  # The conversations, tickets, promises and feedback.
    identifiers: list[str]  # The identifiers, `namespace:value`.
    interactions: int  # The number of all interactions.
    notes: list[ExposedNoteBody]  # The notes.
    orders: list[ExposedItemBody]  # The orders.
    preferences: list[str]  # The topics of the preferences.
    properties: list[str]
    traits: list[str]  # The names of the traits.


class ExposedItemBody(TypedDict):
    """An order or a conversation in the profile of another customer."""

    id: str  # Its id.
    shownSince: str  # The time from which the other profile had it.
    time: str  # The time of its first message.


class ExposedNoteBody(TypedDict):
    """A note in a report."""

    messageId: str  # The id of its message.
    source: str  # The key that has sent it.
    text: str  # The beginning of its text.
    time: str  # Its time.


class _ExposingReadBody(TypedDict):
    action: str  # The use case, such as `read_profile`.
    byCustomer: bool
    certain: bool  # Whether the records name the profile.
    count: int  # The number of reads.
    first: str  # The time of the first one.
    key: str  # The id of the access key.
    last: str  # The time of the last one.
    reasons: list[str]  # The first few reasons that the reader gave.
    surface: Surface  # The surface.


class ExposingReadBody(_ExposingReadBody, total=False):
    """The recorded reads of one kind by one reader."""

    askedFor: Optional[str]  # The `key` of the customer whom the reader asked for.
    object: Optional[str]  # The segment or other object of a list.


class _ExposingTriggerBody(TypedDict):
    entered: bool  # Whether it is an entry.
    profileId: str  # The profile id that it had.
    time: str  # Its time.


class ExposingTriggerBody(_ExposingTriggerBody, total=False):
    """A trigger that fired for a profile with data of both customers."""

    segment: Optional[str]  # The name of the segment.


class _ExposingWebhookBody(TypedDict):
    changes: bool  # Whether it receives the ids of all changed profiles.
    delivered: int  # The number of those that it has received.
    id: str  # The id.
    segments: list[str]  # The segments of the triggers that were for it.
    undelivered: int  # The number of those that wait, or are dead letters.


class ExposingWebhookBody(_ExposingWebhookBody, total=False):
    """A webhook that was told of a profile with data of both customers."""

    host: Optional[str]  # The host of its address.


class ExposureCauseBody1(TypedDict):
    """A message has arrived."""

    kind: Literal["message"]
    message: SinceBody  # The message.


class _ExposureCauseBody2(TypedDict):
    kind: Literal["fact"]


class ExposureCauseBody2(_ExposureCauseBody2, total=False):
    """An operator has stated a fact."""

    fact: Optional[FactBody]


class _ExposureCauseBody3(TypedDict):
    kind: Literal["undo"]


class ExposureCauseBody3(_ExposureCauseBody3, total=False):
    """An operator has undone a fact."""

    fact: Optional[FactBody]


class ExposureCauseBody4(TypedDict):
    """Other identity rules apply."""

    epoch: int  # The epoch of the new rules.
    kind: Literal["rules"]


class _ExposurePeriodBody(TypedDict):
    began: ExposureCauseBody  # The cause of its beginning.
    merged: bool  # Whether the two were one profile.
    profileIds: list[str]  # The ids that the profile had.
    since: str  # Its beginning.


class ExposurePeriodBody(_ExposurePeriodBody, total=False):
    """A period in which a profile had data of both customers."""

    ended: Optional[ExposureCauseBody]
    rule: Optional[str]  # The rule of the link between the two, as an explanation names it.
    through: Optional[str]  # The identifier that both were seen with, if the link went through one.
    until: Optional[str]  # Its end.


class FacetValue(TypedDict):
    """A value of a facet."""

    count: int  # The number of matching customers with this value.
    value: str  # The value.


class FactBody1(TypedDict):
    """Two identifiers belong to the same customer."""

    a: str  # The first key.
    author: str  # The author.
    b: str  # The second key.
    id: str  # The id, which is needed to undo the fact.
    kind: Literal["must_link"]
    reason: str  # The reason.
    time: str  # The time of the statement, RFC 3339.


class FactBody2(TypedDict):
    """Two identifiers belong to different customers."""

    a: str  # The first key.
    author: str  # The author.
    b: str  # The second key.
    id: str  # The id, which is needed to undo the fact.
    kind: Literal["never_link"]
    reason: str  # The reason.
    time: str  # The time of the statement, RFC 3339.


class FactBody3(TypedDict):
    """An identifier does not identify a customer."""

    author: str  # The author.
    id: str  # The id, which is needed to undo the fact.
    key: str  # The identifier.
    kind: Literal["block"]
    reason: str  # The reason.
    time: str  # The time of the statement, RFC 3339.


class FactBody4(TypedDict):
    """An identifier becomes a profile of its own."""

    author: str  # The author.
    id: str  # The id, which is needed to undo the fact.
    key: str  # The identifier.
    kind: Literal["split"]
    reason: str  # The reason.
    time: str  # The time of the statement, RFC 3339.


class FactBody5(TypedDict):
    """All identity evidence of a source is ignored."""

    author: str  # The author.
    id: str  # The id, which is needed to undo the fact.
    kind: Literal["revoke"]
    reason: str  # The reason.
    source: str  # The name of the write key or import.
    time: str  # The time of the statement, RFC 3339.


class FactBody6(TypedDict):
    """The identity evidence of a message is ignored."""

    author: str  # The author.
    id: str  # The id, which is needed to undo the fact.
    key: str  # An identifier in the message.
    kind: Literal["revoke_message"]
    message: str  # The message id.
    reason: str  # The reason.
    time: str  # The time of the statement, RFC 3339.


class _FactBody7(TypedDict):
    author: str  # The author.
    id: str  # The id, which is needed to undo the fact.
    kind: Literal["revoke_statements"]
    reason: str  # The reason.
    source: str  # The name of the key, such as that of an agent.
    time: str  # The time of the statement, RFC 3339.


class FactBody7(_FactBody7, total=False):
    """All interactions of a source are taken back, with their preferences, grants and notes."""

    effect: Optional[RevocationBody]


class FactBody8(TypedDict):
    """A decision stays, although its evidence was erased or has expired."""

    author: str  # The author.
    id: str  # The id, which is needed to undo the fact.
    kind: Literal["safeguard"]
    reason: str  # The reason.
    safeguard: SafeguardBody  # The decision.
    time: str  # The time of the statement, RFC 3339.


_FactBody9 = TypedDict(
    "_FactBody9",
    {
        "author": "str",
        "from": "str",
        "id": "str",
        "kind": "Literal[\"revoke_opt_outs\"]",
        "reason": "str",
        "source": "str",
        "time": "str",
    },
    total=True,
)


class FactBody9(_FactBody9, total=False):
    """The opt-outs that a public key has sent in a period are taken back, as after its abuse."""

    effect: Optional[RevocationBody]
    to: Optional[str]  # Its end, which is not included.


class FactStatement1(TypedDict):
    """Two identifiers belong to the same customer."""

    a: str  # The first key.
    b: str  # The second key.
    kind: Literal["must_link"]


class FactStatement2(TypedDict):
    """Two identifiers belong to different customers."""

    a: str  # The first key.
    b: str  # The second key.
    kind: Literal["never_link"]


class FactStatement3(TypedDict):
    """An identifier does not identify a customer."""

    key: str  # The identifier.
    kind: Literal["block"]


class FactStatement4(TypedDict):
    """An identifier becomes a profile of its own."""

    key: str  # The identifier.
    kind: Literal["split"]


class FactStatement5(TypedDict):
    """All identity evidence of a source is ignored."""

    kind: Literal["revoke"]
    source: str  # The name of the write key or import.


class FactStatement6(TypedDict):
    """The identity evidence of a message is ignored."""

    key: str  # An identifier in the message.
    kind: Literal["revoke_message"]
    message: str  # The message id.


class _FactStatement7(TypedDict):
    kind: Literal["revoke_statements"]
    source: str  # The name of the key, such as that of an agent.


class FactStatement7(_FactStatement7, total=False):
    """All interactions of a source are taken back, with their preferences, grants and notes."""

    effect: Optional[RevocationBody]


class FactStatement8(TypedDict):
    """A decision stays, although its evidence was erased or has expired."""

    kind: Literal["safeguard"]
    safeguard: SafeguardBody  # The decision.


_FactStatement9 = TypedDict(
    "_FactStatement9",
    {
        "from": "str",
        "kind": "Literal[\"revoke_opt_outs\"]",
        "source": "str",
    },
    total=True,
)


class FactStatement9(_FactStatement9, total=False):
    """The opt-outs that a public key has sent in a period are taken back, as after its abuse."""

    effect: Optional[RevocationBody]
    to: Optional[str]  # Its end, which is not included.


class _FieldCoverageBody(TypedDict):
    customers: int  # The number of those who have the field.
    evaluated: int  # The number of evaluated customers.
    kind: str  # The kind, such as `trait`, `event` or `property`.
    name: str  # The name in the condition.
    notCompared: int
    pointer: str  # The place of its leaf in the definition, as a JSON pointer.


class FieldCoverageBody(_FieldCoverageBody, total=False):
    """A field of a condition among the customers that a preview has evaluated."""

    nearest: Optional[str]  # The most similar name that customers have, if none has this one.


class _ForecastBody(TypedDict):
    customers: int  # The customers with an order.
    parameters: dict[str, float]  # The parameters `r`, `alpha`, `a` and `b`, for times in weeks.
    until: str  # The last day.


class ForecastBody(_ForecastBody, total=False):
    """A fitted BG/NBD model of orders."""

    atBounds: list[str]  # The parameters that have reached a bound of the fit.
    holdout: Optional[HoldoutBody]
    warnings: list[str]  # The reasons to doubt the forecast, in words.


class ForecastRequest(TypedDict, total=False):
    """The orders to which the forecast is fitted."""

    holdoutDays: Optional[int]
    until: Optional[str]  # The last day; by default that of the last order.


class _Fragment(TypedDict):
    text: str  # The text.


class Fragment(_Fragment, total=False):
    """A piece of a value."""

    matches: bool  # Whether it matches the query.


class Highlight(TypedDict):
    """A value that matches the query."""

    field: str  # The field, such as `name`, `email` or `traits.city`.
    fragments: list[Fragment]  # The value in pieces.


class HitBody(TypedDict):
    """A hit of a search in a timeline."""

    passage: PassageBody  # The interaction that was found.
    related: list[PassageBody]
    score: int  # The relevance, in percent of that of the best hit.


class _HoldoutBody(TypedDict):
    actual: int  # Their real orders.
    customers: int  # The customers with an order before them.
    days: int  # The number of these days.
    parameters: dict[str, float]  # The parameters of the fit to the earlier days.


class HoldoutBody(_HoldoutBody, total=False):
    """The test of a forecast on days that its fit has not seen."""

    mae: Optional[float]  # The mean absolute error of the orders of a customer.
    predicted: Optional[float]  # The predicted orders of all customers.


class _IdentifierBody(TypedDict):
    namespace: str  # The namespace, such as `email` or `phone`.
    value: str  # The canonical value.


class IdentifierBody(_IdentifierBody, total=False):
    """An identifier."""

    anchor: Optional[bool]  # Whether interactions are stored under this identifier.
    matchingKey: Optional[str]  # The matching key, if it differs from the value.
    profileId: Optional[str]  # The profile id of this identifier, which always resolves.


class _ImportRunBody(TypedDict):
    began: str  # The receipt of its first message, RFC 3339.
    events: dict[str, int]  # Those numbers for up to eight events or types of messages.
    messages: int  # The number of its messages.
    run: str  # The id, with which it is undone.
    source: str  # The name of the token or key that has sent it.


class ImportRunBody(_ImportRunBody, total=False):
    """The stored messages of a run."""

    snapshot: Optional[str]  # The name of the snapshot that it has brought into step.


class _ImportRunsBody(TypedDict):
    runs: list[ImportRunBody]  # The runs, latest first.


class ImportRunsBody(_ImportRunsBody, total=False):
    """The runs in a part of the workspace."""

    next: Optional[str]  # The `page` of the next request.


class _ImportUndoBody(TypedDict):
    messages: int  # The messages that this step has deleted, or would delete.
    refusing: int  # Those of them with a refusal, which stays.
    shared: int  # The messages of the run that stay, because another run has stated them too.


class ImportUndoBody(_ImportUndoBody, total=False):
    """The effect of one step of an undo."""

    next: Optional[str]  # The `page` of the next step.


class ImportUndoRequest(TypedDict, total=False):
    """One step of an undo."""

    dryRun: bool  # Whether the step only counts.
    page: Optional[str]  # The `next` of the previous step.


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

    annotation: Optional[AnnotationBody]
    context: dict[str, Any]  # The context.
    event: Optional[str]  # The name of the event.
    notes: list[Note]  # Corrections that the node made to the message.
    orderSource: Optional[bool]
    properties: dict[str, Any]  # The properties.
    received: Optional[str]  # The time of receipt, RFC 3339.
    receivedOn: Optional[str]  # The day of receipt, `2026-01-31`.
    sequence: Optional[str]
    traits: dict[str, Any]  # The traits.
    withheld: list[WithheldBody]  # The members that the caller may not see, or sees in part.


class IntervalBody(TypedDict):
    """A confidence interval, in the unit of its measure."""

    high: float  # The upper end.
    low: float  # The lower end.


class _JourneyBody(TypedDict):
    stages: list[JourneyStageBody]  # The stages in their order: the measure `stages` by `stage`.
    touchpoints: list[TouchpointBody]
    transitions: list[JourneyStepBody]


class JourneyBody(_JourneyBody, total=False):
    """The journey of a population."""

    building: Optional[int]
    warnings: list[str]  # The differences between the period and the requested one, in words.


class JourneyStageBody(TypedDict):
    """A stage of the journey."""

    customers: int  # The customers in it.
    name: str  # The name.


JourneyStepBody = TypedDict(
    "JourneyStepBody",
    {
        "count": "int",
        "from": "str",
        "to": "str",
    },
    total=True,
)


class _KeptPeriodBody(TypedDict):
    owner: str  # An identifier of the owner.


class KeptPeriodBody(_KeptPeriodBody, total=False):
    """Days on which an asset keeps its owner."""

    first: Optional[str]  # The first day, unless the period has no beginning.
    last: Optional[str]  # The last day, unless the period has no end.


class _KeptRefusalBody(TypedDict):
    purpose: str  # The refused purpose.
    time: str  # The time of the refusal.


class KeptRefusalBody(_KeptRefusalBody, total=False):
    """A refusal of one purpose under one identifier."""

    key: Optional[str]  # The identifier as `namespace:value`.


class _KeptRefusalsBody(TypedDict):
    refusals: list[KeptRefusalBody]  # The refusals.


class KeptRefusalsBody(_KeptRefusalsBody, total=False):
    """A page of the refusals that remain of an undone run."""

    next: Optional[str]  # The `page` of the next request.


_LastScoreBody = TypedDict(
    "_LastScoreBody",
    {
        "class": "str",
        "scale": "str",
        "time": "str",
    },
    total=True,
)


class LastScoreBody(_LastScoreBody, total=False):
    """The last answer to a survey."""

    score: Optional[float]  # The score.


class _LifetimeValueBody(TypedDict):
    currency: str  # The currency.
    historic: str  # The revenue less refunds.
    orders: int  # The number of orders.


class LifetimeValueBody(_LifetimeValueBody, total=False):
    """The lifetime value in one currency."""

    aov: Optional[str]  # The mean value of an order.
    predicted: Optional[str]


class _LinkBody(TypedDict):
    a: str  # The first identifier, `namespace:value`.
    b: str  # The second identifier.
    days: int  # The number of days with evidence.
    rule: str  # The rule that accepted the link.
    sampleMessageIds: list[str]  # The ids of some messages with the evidence.
    sources: list[str]  # The write keys and imports that sent the evidence.
    weakest: bool  # Whether this is the weakest link of the path.


class LinkBody(_LinkBody, total=False):
    """An accepted link."""

    claimed: bool  # Whether only messages of public keys, which anybody can send, make the link.
    fact: Optional[str]  # The id of the operator fact that states the link.
    firstDay: Optional[str]  # The first day, such as `2026-01-31`.
    lastDay: Optional[str]  # The last day.
    since: SinceBody  # The time from which on the link holds, and the message that made it.
    through: Optional[str]


class _LookupAnswer(TypedDict):
    key: str  # The key, as in the request.


class LookupAnswer(_LookupAnswer, total=False):
    """The profile or the error of one key."""

    defaults: dict[str, Any]  # The values of the workspace for topics without a preference.
    error: Optional[ErrorDetail]
    profile: Optional[ProfileBody]


class LookupBody(TypedDict):
    """The result of a batch lookup."""

    answers: list[LookupAnswer]  # One answer per key, in the order of the request.


class _LookupRequest(TypedDict):
    keys: list[str]  # The keys, each `namespace:value` or a profile id.


class LookupRequest(_LookupRequest, total=False):
    """A batch lookup of up to 1,000 keys with the same options."""

    after: Optional[str]  # A position that the response must include.
    fields: Optional[list[str]]  # The sections to return; by default all of them.
    interactions: int  # The number of latest interactions to return with each profile.
    proof: Optional[bool]  # Whether a key needs proof.
    purpose: Optional[str]  # The purpose of the read.
    scope: Optional[str]  # The situation, as scopes separated by commas, narrowest first.
    topic: Optional[str]  # The only topics of the preferences, separated by commas.
    verbose: bool  # Whether to return the source and time of each trait.


class _MatchBody(TypedDict):
    parts: list[MatchPartBody]  # The parts of the score.
    profile: ComparedProfileBody  # The customer.
    score: float  # The probability that this is the person.


class MatchBody(_MatchBody, total=False):
    """A customer who may be a person."""

    hold: Optional[MergeHoldBody]


class _MatchPartBody(TypedDict):
    field: str
    weight: float  # The weight in bits.


class MatchPartBody(_MatchPartBody, total=False):
    """A part of a score."""

    level: Optional[str]


class _MatchRequest(TypedDict):
    traits: dict[str, Any]  # The traits, as in an `identify` message.


class MatchRequest(_MatchRequest, total=False):
    """The traits of a person to find."""

    above: Optional[float]  # The lowest probability, 0.05 to 1; by default 0.05.
    limit: Optional[int]  # The number of customers, 1 to 50; by default 10.


class _MatchesBody(TypedDict):
    ignored: list[str]
    matches: list[MatchBody]  # The customers, the most likely first.


class MatchesBody(_MatchesBody, total=False):
    """The customers who may be a person."""

    withheld: list[WithheldBody]  # The fields that a purpose or a mask restricts.


class _MatterBody(TypedDict):
    channel: str  # The channel of its first message.
    id: str  # The id, given or made.
    kind: MatterKind  # The kind.
    lastStep: str  # The latest step in one word, such as `escalated` or `solved`.
    overdue: bool  # Whether it is open and past its due time.
    reopened: int  # The number of times that it was opened again.
    source: str  # The write key or import of this message.
    state: MatterState  # The state.
    updatedAt: str  # The time of the latest step, RFC 3339.


class MatterBody(_MatterBody, total=False):
    """A matter."""

    agent: Optional[str]  # The latest agent.
    claimed: bool  # Whether this key is public, so that anybody can have sent it.
    closedAt: Optional[str]  # The time of its end, RFC 3339.
    details: dict[str, str]  # The other properties as texts, by their names in snake_case.
    dueAt: Optional[str]  # The due time, RFC 3339, or a UTC day such as `2026-01-31`.
    inferredTopic: Optional[str]
    openedAt: Optional[str]  # The time of the opening, RFC 3339.
    subject: Optional[str]  # The promise, or the subject.
    text: Optional[str]  # The words of the opening.
    update: Optional[str]  # The words or the reason of the latest further step.
    waitingSince: Optional[str]  # The time since which the customer waits for a reply, RFC 3339.
    words: list[WordsBody]
    wordsLeftOut: int  # The number of other texts.


class _MattersPage(TypedDict):
    id: str  # The canonical profile id.
    matters: list[MatterBody]  # The entries.
    pending: bool  # Whether identity work on the customer is pending.
    total: int  # The number of entries on all pages.


class MattersPage(_MattersPage, total=False):
    """A page of the matters of a customer: open ones first, then by their latest change."""

    claims: list[str]
    next: Optional[str]  # The token of the next page, for the parameter `page`.
    ownMessagesOnly: bool
    tally: TallyBody  # With `tally`, the count and the sums of all pages.
    timeZone: Optional[str]  # The time zone of the workspace, unless it is UTC.
    truncated: bool  # Whether older messages are missing, because a limit was reached.
    withheld: list[WithheldBody]  # The fields that the caller may not see, or sees in part.


class _MeasureBody(TypedDict):
    customers: int  # The number of customers that it rests on.
    den: int  # The denominator.
    hiddenGroups: int
    leftOut: int  # The scores that are left out, because they are outside their scale.
    n: int  # The number of answers, orders, conversations or customers that it rests on.
    name: str  # The name.
    says: str  # The meaning.
    to: str  # The last day.
    unit: str  # The unit of the value.


_MeasureBodyRest = TypedDict(
    "_MeasureBodyRest",
    {
        "alsoIn": "list[str]",
        "building": "Optional[int]",
        "classes": "dict[str, int]",
        "from": "Optional[str]",
        "groups": "list[MeasureGroupBody]",
        "inferred": "Optional[int]",
        "interval": "Optional[IntervalBody]",
        "measuredIn": "Optional[str]",
        "num": "Optional[float]",
        "previous": "Optional[PreviousBody]",
        "timeZone": "Optional[str]",
        "truncated": "bool",
        "value": "Optional[float]",
        "warnings": "list[str]",
    },
    total=False,
)


class MeasureBody(_MeasureBody, _MeasureBodyRest):
    pass


class _MeasureGroupBody(TypedDict):
    customers: int  # The number of customers that it rests on.
    den: int  # The denominator.
    key: str  # The day, channel, touchpoint or other value that the group shares.
    n: int  # The number of answers, orders, conversations or customers that it rests on.


class MeasureGroupBody(_MeasureGroupBody, total=False):
    """A measure of one group."""

    classes: dict[str, int]  # The parts of `n` by class, such as `detractor`.
    inferred: Optional[int]
    interval: Optional[IntervalBody]
    num: Optional[float]  # The exact numerator.
    value: Optional[float]  # The value.


class MeasuresBody(TypedDict):
    """All measures that the caller may read."""

    measures: list[MeasureBody]  # The measures, without groups.


class _MembersBody(TypedDict):
    members: list[SegmentMemberBody]  # The customers, in a fixed order.
    total: int  # The number of customers on all pages.


class MembersBody(_MembersBody, total=False):
    """A page of the customers of a segment or of a measure."""

    bounds: list[EvaluationBound]  # The bounds that the evaluation has reached.
    building: Optional[int]
    fields: list[FieldCoverageBody]  # The fields that the condition names.
    next: Optional[str]  # The token of the next page, if there is one.
    position: Optional[str]  # The position that the page includes.
    sampled: bool  # Whether `total` is an estimate from a sample.
    truncated: bool
    warnings: list[str]


class _MembershipBody(TypedDict):
    conditions: list[ConditionBody]  # The single conditions of the definition.
    id: str  # The profile id.
    member: bool  # Whether the condition holds.
    segment: str  # The name of the segment.


class MembershipBody(_MembershipBody, total=False):
    """The reason why a customer is a member of a segment, or is none."""

    bounds: list[EvaluationBound]  # The bounds that the evaluation has reached.
    nextChange: Optional[str]  # The earliest time at which the result can change without a message.
    truncated: bool


class _MergeBody(TypedDict):
    cause: ChangeCause  # The cause.
    kind: ChangeKind  # The kind: `merged`, `split` or `regrouped`.
    new: list[MergedProfileBody]  # The new profiles, at most 20.
    old: list[MergedProfileBody]  # The previous profiles, at most 20.
    truncated: bool  # Whether profiles are left out.


class MergeBody(_MergeBody, total=False):
    doubts: list[MergeDoubt]  # The signs that the merge may join two people, the gravest first.
    fact: Optional[str]  # The id of the fact that an operator stated or undid.
    keys: Optional[list[str]]  # The keys for the `never_link` that ends the merge.
    link: Optional[LinkBody]
    names: Optional[list[str]]
    separated: Optional[list[str]]
    time: Optional[str]


class MergeHoldBody(TypedDict):
    """A reason for which a person has to decide, whatever the score."""

    detail: str  # The same as a sentence.
    reason: str  # The reason, such as `first_names` or `possible_twin`.


class MergeRunBody(TypedDict):
    """A bulk merge."""

    author: str  # The key that made it, or `matcher` for an automatic one.
    id: str  # The id.
    links: int  # The number of its facts in force.
    time: str  # The start, RFC 3339.
    undone: int  # The number of its undone facts.


class _MergedProfileBody(TypedDict):
    id: str  # The profile id.


class MergedProfileBody(_MergedProfileBody, total=False):
    """A profile before or after a merge."""

    key: Optional[str]  # Its strongest identifier, `namespace:value`.


class _MergesBody(TypedDict):
    merges: list[MergeBody]  # The doubtful merges of the workspace, the gravest doubt first.


class MergesBody(_MergesBody, total=False):
    """A page of merges and splits."""

    next: Optional[str]  # The token of the next page.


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

    cancelled: int  # The number of cancelled orders, which are in no other figure.
    claimed: int


class _NewWebhookBody(TypedDict):
    url: str


class NewWebhookBody(_NewWebhookBody, total=False):
    """A new webhook."""

    segments: list[str]  # The segments whose triggers it receives, or `*` for all.


class _OptOutEntryBody(TypedDict):
    channel: str  # The channel.
    customer: SegmentMemberBody  # The customer.
    since: str  # The time of the message.
    tasks: int  # The number of their messages in this queue.
    text: str  # The words that read like an opt-out.


class OptOutEntryBody(_OptOutEntryBody, total=False):
    """A customer in the queue of opt-outs, with their oldest such message."""

    claimed: bool  # Whether only a public key has reported it.
    purposes: list[str]


class _OptOutsBody(TypedDict):
    customers: int  # The number of customers.
    entries: list[OptOutEntryBody]  # The customers, by their oldest messages.
    tasks: int  # The number of their messages.


class OptOutsBody(_OptOutsBody, total=False):
    """The size of the queue of opt-outs, and a page of it."""

    building: Optional[int]
    next: Optional[str]  # The `page` of the next request, if there are more customers.
    truncated: bool  # Whether some customers have more interactions than an evaluation reads.


class _OrderBody(TypedDict):
    channel: str  # The channel on which it was placed.
    counted: bool  # Whether it is among the orders and the revenue of the profile.
    parcels: list[ParcelBody]  # The parcels.
    products: list[ProductBody]  # The products.
    source: str  # The write key or import that reported this.
    state: OrderState  # The state.
    steps: list[OrderStepBody]  # The latest steps, oldest first.
    updatedAt: str  # The time of the latest step, RFC 3339.


class OrderBody(_OrderBody, total=False):
    """An order: all messages of a customer with one order id."""

    amount: Optional[str]  # The amount, such as `129.90`.
    claimed: bool  # Whether only sources whose orders do not count have reported it.
    currency: Optional[str]  # The currency.
    id: Optional[str]  # The order id.
    note: Optional[str]  # The way in which ambiguous messages were counted, in words.
    placedAt: Optional[str]  # The time at which it was placed, RFC 3339.
    refunded: Optional[str]  # The sum of its refunds in its currency.
    unpaid: bool  # Whether it is pending, failed or unavailable, and therefore no revenue.


class _OrderStepBody(TypedDict):
    state: OrderState  # The kind of step.
    time: str  # The time, RFC 3339.


class OrderStepBody(_OrderStepBody, total=False):
    """A step of an order."""

    details: dict[str, str]  # The other properties as texts, by their names in snake_case.
    products: list[ProductBody]  # The products, if the step is about some of those in the order.
    reason: Optional[str]  # The reason.


class _OrdersPage(TypedDict):
    id: str  # The canonical profile id.
    orders: list[OrderBody]  # The entries.
    pending: bool  # Whether identity work on the customer is pending.
    total: int  # The number of entries on all pages.


class OrdersPage(_OrdersPage, total=False):
    """A page of the orders of a customer, latest change first."""

    claims: list[str]
    next: Optional[str]  # The token of the next page, for the parameter `page`.
    ownMessagesOnly: bool
    tally: TallyBody  # With `tally`, the count and the sums of all pages.
    timeZone: Optional[str]  # The time zone of the workspace, unless it is UTC.
    truncated: bool  # Whether older messages are missing, because a limit was reached.
    withheld: list[WithheldBody]  # The fields that the caller may not see, or sees in part.


class _ParcelBody(TypedDict):
    number: str  # The tracking number.
    state: OrderState  # `shipped` or `delivered`, or `placed` while it has only its number.


class ParcelBody(_ParcelBody, total=False):
    """A parcel."""

    carrier: Optional[str]  # The carrier.


class _PassageBody(TypedDict):
    channel: str  # The channel.
    event: str  # The name of the event, or else the type of the message.
    messageId: str  # The message id.
    source: str  # The write key or import.
    time: str  # The time, RFC 3339.


class PassageBody(_PassageBody, total=False):
    """An interaction in a readable form."""

    agent: Optional[str]  # The agent, unless the customer speaks.
    claimed: bool  # Whether this key is public, so that anybody can have sent it.
    conversation: Optional[str]  # The id of the conversation or ticket.
    details: dict[str, str]  # Other properties and traits as texts, by their names in snake_case.
    internal: bool  # Whether it is a note that the customer has not seen.
    matched: list[str]  # The names of the details that have a word of the search.
    speaker: Optional[Side]
    text: Optional[str]  # The text, without markup and quoted mails.


class _PeakEndBody(TypedDict):
    end: float  # The last score.
    peak: float  # The score of the greatest strength.
    peakEnd: float  # The mean of both.


class PeakEndBody(_PeakEndBody, total=False):
    """The sentiment of a conversation, from -1 to 1."""

    inferred: bool  # Whether a language model has inferred one of the scores.


class _PersonaBody(TypedDict):
    answers: list[CountBody]
    categories: list[CountBody]  # The members by category of their orders, most first.
    channels: list[CountBody]  # The members by preferred channel, most first.
    friction: list[CountBody]  # The members by cause of friction, most first.
    sample: int  # The number of members that the counts below are taken from.
    segment: str  # The name of the segment.
    total: int  # The number of members.


class PersonaBody(_PersonaBody, total=False):
    """The measured facts about the members of a segment."""

    building: Optional[int]
    says: str  # Its description.


class PointsBody(TypedDict):
    """A score with its reasons."""

    reasons: list[PointsReasonBody]  # The reasons.
    score: int  # The sum of the points, at most 100.


class _PointsReasonBody(TypedDict):
    name: str  # The stable name.
    points: int  # Its points.
    says: str  # The reason in words.


class PointsReasonBody(_PointsReasonBody, total=False):
    """A reason of a score."""

    inferred: bool  # Whether it rests on a value that a language model has inferred.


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

    claims: list[str]  # The ids of up to 32 profiles that only a page connects with this one.
    computed: Optional[dict[str, Any]]  # The computed traits by name, if they were requested.
    defaults: dict[str, Any]  # The values of the workspace for topics without a preference.
    id: Optional[str]  # The profile id.
    link: KeyLink  # The link of the key.
    ownMessagesOnly: bool
    segments: Optional[list[str]]  # The names of the segments, if they were requested.
    truncated: list[str]
    validUntil: Optional[str]
    withheld: list[WithheldBody]  # The fields that the caller may not see, or sees in part.


_PreviousBody = TypedDict(
    "_PreviousBody",
    {
        "from": "str",
        "n": "int",
        "to": "str",
    },
    total=True,
)


class PreviousBody(_PreviousBody, total=False):
    """A measure in the period before the requested one, in the same currency or scale."""

    interval: Optional[IntervalBody]
    value: Optional[float]  # The value.


class ProductBody(TypedDict, total=False):
    """A product of an order."""

    category: Optional[str]  # The category.
    id: Optional[str]  # The SKU or product id.
    name: Optional[str]  # The name.
    price: Optional[str]  # The price of one.
    quantity: Optional[str]  # The quantity.
    variant: Optional[str]  # The variant, colour or size.


class _ProfileBody(TypedDict):
    id: str  # The canonical profile id.
    pending: bool  # Whether identity work on the customer is pending.


class ProfileBody(_ProfileBody, total=False):
    """The profile of a customer."""

    accounts: Optional[list[AccountBody]]
    activeDays: Optional[ActiveDaysBody]
    aliases: list[str]
    asOf: Optional[str]  # The time of the traits, preferences and consents, RFC 3339.
    channels: Optional[dict[str, int]]  # The number of interactions by channel.
    claimedBy: list[str]
    claimedGroups: list[str]
    claims: list[str]  # The ids of up to 32 profiles that only a page connects with this one.
    computed: Optional[dict[str, Any]]  # The computed traits by name, if `fields` has `computed`.
    consents: Optional[list[ConsentBody]]  # The granted and refused purposes.
    emotion: Optional[EmotionBody]
    events: Optional[dict[str, int]]  # The number of interactions by event.
    expiresAt: Optional[str]  # The end of the consent that the purpose needs, RFC 3339.
    groups: Optional[dict[str, dict[str, Any]]]
    identifiers: Optional[list[IdentifierBody]]  # The identifiers, strongest namespace first.
    interactions: Optional[list[InteractionBody]]
    kinds: Optional[dict[str, int]]
    link: KeyLink  # The link of the key.
    measures: Optional[CustomerMeasuresBody]
    orders: Optional[dict[str, MoneyBody]]  # The orders, revenue and refunds by currency.
    ownMessagesOnly: bool
    preferences: Optional[list[PreferenceBody]]  # The preferences by topic and scope.
    seen: Optional[SeenBody]
    segments: Optional[list[str]]  # The names of the segments, if `fields` has `segments`.
    sentiment: Optional[SentimentBody]
    stage: Optional[StageBody]
    story: Optional[StoryBody]
    surveys: Optional[dict[str, SurveyBody]]  # The survey answers by survey: `nps`, `csat`, `ces`.
    timeZone: Optional[str]  # The time zone of the workspace, unless it is UTC.
    traitRules: dict[str, TraitRuleBody]
    traits: Optional[dict[str, TraitBody]]
    truncated: list[str]
    validUntil: Optional[str]
    withheld: list[WithheldBody]  # The fields that the caller may not see, or sees in part.


class _QueueEntryBody(TypedDict):
    channel: str  # The channel.
    customer: SegmentMemberBody  # The customer.
    kind: TaskKind  # The kind of the task.
    since: str  # The time of the request or the score, or that from which the promise is overdue.
    tasks: int  # The number of their tasks in this queue.


class QueueEntryBody(_QueueEntryBody, total=False):
    """A customer in a queue, with their oldest task."""

    agent: Optional[str]  # The employee who has the matter.
    claimed: bool  # Whether only a public key has reported it.
    id: Optional[str]  # The id of the matter or conversation.
    score: Optional[float]  # The score of a detractor.
    subject: Optional[str]  # The subject, or the promise.
    text: Optional[str]  # The first words, or the comment of the score.


class QueueSizeBody(TypedDict):
    """The size of a queue."""

    customers: int  # The number of customers.
    lapsed: int  # The cases that have left the queue after 30 days without a reply.
    name: QueueName  # The queue.
    tasks: int  # The number of their requests, promises or scores.


class _QueuesBody(TypedDict):
    entries: list[QueueEntryBody]  # The customers of the named queue, by their oldest tasks.
    queues: list[QueueSizeBody]  # The queues whose data the caller may read.


class QueuesBody(_QueuesBody, total=False):
    """The sizes of the queues, and a page of one of them."""

    building: Optional[int]
    next: Optional[str]  # The `page` of the next request, if there are more customers.
    truncated: bool  # Whether some customers have more interactions than an evaluation reads.


class _RankedCustomerBody(TypedDict):
    customer: SegmentMemberBody  # The customer.
    day: str  # The day of the latest answer, order or visit, or of the longest case.
    n: int  # The customer's part of the measure's `n`, or of the class.


class RankedCustomerBody(_RankedCustomerBody, total=False):
    """A customer with their part in a measure."""

    comment: Optional[str]  # The text of that answer, case or feedback.
    inferred: bool  # Whether the value rests on one that a language model has inferred.
    measuredIn: Optional[str]  # Its currency or scale.
    result: Optional[str]  # Its class, or the stage.
    value: Optional[float]  # The value, within the period, the group and the class.


class _RankingBody(TypedDict):
    customers: list[RankedCustomerBody]  # The customers.
    total: int  # The number of customers on all pages.
    unit: str  # Their unit: `score`, `sentiment`, `seconds`, `days`, `money` or `count`.
    values: str


class RankingBody(_RankingBody, total=False):
    """A page of the sorted customers behind a measure."""

    building: Optional[int]
    next: Optional[str]  # The token of the next page, if there is one.
    warnings: list[str]  # The differences between the period and the requested one, in words.
    when: Any  # The condition of a segment with exactly these customers, if there is one.


class ReportGapBody(TypedDict):
    """Something that a report could not know."""

    code: ReportGap  # The kind.
    says: str  # The same in words.


class _RetentionBody(TypedDict):
    counts: RetentionCounts  # The effect of this sweep so far.
    paused: bool  # Whether a restore or a jump of the clock has stopped the sweeps.
    policy: RetentionPolicy  # The periods.
    sweeping: bool  # Whether this sweep is unfinished.


class RetentionBody(_RetentionBody, total=False):
    """The retention of a workspace."""

    asOf: Optional[str]  # The start of the latest sweep.


class RetentionCounts(TypedDict):
    """The effect of a sweep."""

    anonymous: int  # The browsers and devices of idle anonymous profiles that lose interactions.
    links: int  # The sets of identifiers that lose their last message.
    reduced: int  # The interactions that are reduced to their statements and identifiers.
    removed: int  # The removed interactions.


class RetentionPolicy(TypedDict, total=False):
    """The periods, each of 1 to 36,500 days."""

    anonymousDays: Optional[int]
    interactionsDays: Optional[int]  # The period of all interactions except those about orders.
    ordersDays: Optional[int]  # The period of orders, shipments, returns and refunds.


class RetentionPreviewBody(TypedDict):
    """The preview of a policy."""

    counts: RetentionCounts  # The effect.
    estimated: bool


class RevocationBody(TypedDict):
    interactions: int  # The number of interactions that were taken back.
    pending: bool  # Whether the work is incomplete.
    refusalsKept: int  # The number of refusals of the source.


class _SafeguardBody(TypedDict):
    effect: SafeguardEffect  # The decision.
    keys: list[str]  # The identifiers, as `namespace:value`.


class SafeguardBody(_SafeguardBody, total=False):
    """A decision of identity that stays, although the evidence that caused it is removed."""

    follows: Optional[str]  # Of `strand`: the identifier that decides.
    periods: list[KeptPeriodBody]  # Of `owners`: the days that have an owner, in order.
    until: Optional[str]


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
    notes: list[str]
    position: Optional[str]
    timeZone: Optional[str]  # The time zone of the workspace, unless it is UTC.


class _SeenBody(TypedDict):
    byChannel: dict[str, SpanBody]  # The first and last time by channel.
    interactions: int  # The number of interactions.


class SeenBody(_SeenBody, total=False):
    """The first and last interaction of a customer."""

    first: Optional[str]  # The time of the first interaction, RFC 3339.
    last: Optional[str]  # The time of the last act of the customer, RFC 3339.


class _SegmentBody(TypedDict):
    name: str  # The name.
    state: SegmentState  # The state on the node that responds.
    total: int  # The number of members.
    trigger: TriggerBody  # The limits on the transitions that fire.
    version: int
    when: Any  # The condition.


class SegmentBody(_SegmentBody, total=False):
    """A segment."""

    bounds: list[EvaluationBound]  # The bounds that the evaluation has reached.
    building: Optional[int]
    says: str  # A description for people.


class _SegmentMemberBody(TypedDict):
    id: str  # The profile id.


class SegmentMemberBody(_SegmentMemberBody, total=False):
    """A customer in a list, as far as the caller may see."""

    email: Optional[str]  # The email address.
    name: Optional[str]  # The name.
    since: Optional[str]  # The time of the entry into the segment, once its transition is recorded.
    userId: Optional[str]  # The user id.


class SegmentRequest(TypedDict, total=False):
    """The definition of a segment."""

    enabled: Optional[bool]  # Whether the segment is evaluated; by default true.
    name: Optional[str]  # The name.
    says: Optional[str]  # A description for people.
    trigger: Optional[TriggerBody]
    when: Any  # The condition.


class SegmentsBody(TypedDict):
    """The segments of a workspace."""

    segments: list[SegmentBody]  # The segments that the caller may read, by name.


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


class SinceBody(TypedDict, total=False):
    """The beginning of a link: its earliest stored message, or the fact that states it."""

    messageId: Optional[str]  # The id of the message.
    orEarlier: bool
    received: Optional[str]  # The time at which the message was received.
    source: Optional[str]  # The write key or import that sent the message.
    time: Optional[str]  # The time of the message or of the fact.
    unknown: Optional[UnknownMessage]


class SourcedTrait(TypedDict):
    """The value of a trait with its source and time."""

    source: str  # The write key or import that sent the value.
    time: str  # The time of the value, RFC 3339.
    value: Any  # The value.


class SpanBody(TypedDict):
    """A first and a last time, RFC 3339."""

    first: str  # The first time.
    last: str  # The last time.


class StageBody(TypedDict):
    """The stage of a customer in the journey."""

    name: str  # The name.
    since: str  # The time at which it began.


class _StatedBody(TypedDict):
    messageId: str  # The id of the interaction that has the statement.
    position: str  # The position that a read must include to see the statement.


class StatedBody(_StatedBody, total=False):
    """A statement about a customer that was stored."""

    created: bool  # Whether the identifier was unknown.
    customers: Optional[int]
    detail: Optional[str]
    effective: bool  # Whether the statement is in force.
    matterId: Optional[str]  # The id of the matter that the statement has opened, or that it names.
    notes: list[Note]
    replaced: list[PreferenceBody]


class _StatementRequest(TypedDict):
    event: str  # The name of the event, such as `Promise Made` or `Consent Updated`.


class StatementRequest(_StatementRequest, total=False):
    """A statement about a customer: a note, a preference or a consent."""

    channel: Optional[str]  # The channel; by default `server`.
    create: bool  # Whether an unknown identifier becomes a new customer.
    properties: dict[str, Any]  # The properties of the event, as in a tracking message.


class _StoryBody(TypedDict):
    conversations: list[ConversationBody]  # The conversations.
    events: list[StoryEventBody]
    matters: list[MatterBody]  # The matters, open ones first.
    orders: list[OrderBody]  # The orders.


class StoryBody(_StoryBody, total=False):
    """The recent part of a story."""

    more: dict[str, int]  # The number of further entries, by the name of their list.
    subscriptions: list[SubscriptionBody]  # The subscriptions, running and paused ones first.
    truncated: bool  # Whether there are older messages, which `more` does not count.


class _StoryEventBody(TypedDict):
    channel: str  # The channel.
    event: str  # The name of the event.
    kind: StoryEventKind  # The kind.
    source: str  # The write key or import.
    time: str  # The time, RFC 3339.


class StoryEventBody(_StoryEventBody, total=False):
    """An event that is part of no order, matter or conversation."""

    claimed: bool  # Whether this key is public, so that anybody can have sent it.
    details: dict[str, str]  # The other properties as texts, by their names in snake_case.
    reason: Optional[str]  # The reason.
    text: Optional[str]  # The words.


class _SubjectAccessBody(TypedDict):
    action: str  # The use case, such as `read_profile`.
    time: str  # The time, RFC 3339.


class SubjectAccessBody(_SubjectAccessBody, total=False):
    """A request about a person, without its sender."""

    reason: Optional[str]  # The reason.


class _SubjectBody(TypedDict):
    accesses: list[SubjectAccessBody]  # The requests about the person in the audit log.
    facts: list[SubjectFactBody]  # The operator facts that name the person.
    interactions: list[InteractionBody]
    sources: list[SubjectSourceBody]  # The sources of the interactions.
    summary: SubjectSummaryBody  # The counts, and what is left out.
    time: str  # The time of the export, RFC 3339.
    transitions: list[SubjectTransitionBody]


class SubjectBody(_SubjectBody, total=False):
    """All that is held on one person."""

    profile: Optional[ProfileBody]


class _SubjectFactBody(TypedDict):
    statement: FactStatement  # The statement.
    time: str  # The time, RFC 3339.
    undone: bool  # Whether it was undone.


class SubjectFactBody(_SubjectFactBody, total=False):
    """An operator fact, without its author."""

    reason: Optional[str]  # The reason.


class SubjectSourceBody(TypedDict):
    """A source of the interactions of a person."""

    interactions: int  # The number of interactions.
    name: str  # The name of the write key or import.


class SubjectSummaryBody(TypedDict):
    """The end of an export for a person."""

    inferredLeftOut: int  # The number of further interactions that only `inferred` includes.
    interactions: int  # The number of interactions in the export.
    omissions: list[str]  # A sentence for each part that is missing.


class _SubjectTransitionBody(TypedDict):
    member: bool  # Whether the person was a member afterwards.
    time: str  # The time, RFC 3339.


class SubjectTransitionBody(_SubjectTransitionBody, total=False):
    """An entry of a person into a segment, or an exit."""

    segment: Optional[str]  # The name of the segment.


class _SubscriptionBody(TypedDict):
    since: str  # The time since which it has this state, RFC 3339.
    source: str  # The write key or import that reported the latest step.
    state: SubscriptionState  # The state.
    updatedAt: str  # The time of the latest step or payment, RFC 3339.


class SubscriptionBody(_SubscriptionBody, total=False):
    amount: Optional[str]  # The amount of this payment, such as `9.90`.
    claimed: bool  # Whether this key is public, so that anybody can have sent it.
    currency: Optional[str]  # Its currency.
    details: dict[str, str]
    id: Optional[str]  # The id.
    lastStep: Optional[str]  # The event of the latest step.
    paidAt: Optional[str]  # The time of the latest payment, RFC 3339.
    plan: Optional[str]  # The latest plan.
    reason: Optional[str]  # The reason of this step, or of the end.


class Successors(TypedDict):
    """The customers that share an identifier."""

    more: bool  # Whether there are more customers than listed.
    profiles: list[str]  # The profile ids of these customers, at most 16.


class SurveyBody(TypedDict):
    """The answers to a survey."""

    count: int  # The number of answers.
    last: float  # The latest score.
    lastTime: str  # The time of the latest answer, RFC 3339.
    max: float  # The highest score.
    mean: float  # The mean, rounded to a thousandth.
    min: float  # The lowest score.


class _TallyBody(TypedDict):
    count: int  # The number of matches.
    kinds: list[TallyKindBody]  # Up to 32 kinds of matches, events last.


class TallyBody(_TallyBody, total=False):
    """The count and the sums of all matches."""

    ofHits: list[int]  # In a search, the number of the match of each of the first hits.
    partial: int  # In a search, the number of further hits.
    truncated: bool  # Whether a limit has kept older messages out of the count and the sums.


class _TallyKindBody(TypedDict):
    count: int  # The number of matches.
    kind: str  # `order`, `ticket`, `promise`, `feedback`, `conversation` or `event`.


class TallyKindBody(_TallyKindBody, total=False):
    """The matches of one kind."""

    event: Optional[str]  # The name of the event, or else the type of the message.
    notSummed: dict[str, int]
    refunded: dict[str, str]  # The refunds of these orders by currency.
    totals: dict[str, str]  # The sums of their amounts by currency, such as `360.00`.


class _TimelinePage(TypedDict):
    id: str  # The canonical profile id.
    interactions: list[InteractionBody]  # The interactions, latest first.
    pending: bool  # Whether identity work on the customer is pending.


class TimelinePage(_TimelinePage, total=False):
    """A page of a timeline, latest first."""

    changes: list[TraitChangeBody]
    claims: list[str]  # The ids of up to 32 profiles that only a page connects with this one.
    hits: list[HitBody]  # In a search, a hit for each of the interactions.
    next: Optional[str]  # The token of the next page, for the parameter `page`.
    older: Optional[str]
    ownMessagesOnly: bool
    tally: TallyBody  # With `tally`, the count and the sums of all pages.
    timeZone: Optional[str]  # The time zone of the workspace, unless it is UTC.
    truncated: bool
    withheld: list[WithheldBody]  # The fields that the caller may not see, or sees in part.


class TouchpointBody(TypedDict):
    """A touchpoint of the journey."""

    measures: dict[str, MeasureGroupBody]
    momentOfTruth: bool  # Whether the settings mark it as decisive.
    name: str  # The name.


class _TrackingAnswer(TypedDict):
    position: str  # The position of the messages.
    success: bool  # Always true.
    verdicts: list[Verdict]  # The verdicts, in the order of the messages.


class TrackingAnswer(_TrackingAnswer, total=False):
    """The response to a request whose messages have been processed."""

    marked: Optional[bool]  # Whether the accepted messages have the mark of `import_run`.


class _TraitChangeBody(TypedDict):
    name: str  # The name of the trait.
    source: str  # The write key or import.
    time: str  # The time of the change, RFC 3339.
    value: Any  # The new value.


class TraitChangeBody(_TraitChangeBody, total=False):
    """A change of the value of a trait."""

    before: Any  # The value until then.
    messageId: Optional[str]  # The id of the message, if the caller may see this message.
    reduced: bool


class _TraitHistoryBody(TypedDict):
    history: list[TraitChangeBody]  # The changes, latest first.
    id: str  # The canonical profile id.
    pending: bool  # Whether identity work on the customer is pending.


class TraitHistoryBody(_TraitHistoryBody, total=False):
    """The values that a trait has had."""

    claims: list[str]  # The ids of up to 32 profiles that only a page connects with this one.
    ownMessagesOnly: bool
    rule: Optional[TraitRuleBody]
    truncated: list[str]
    withheld: list[WithheldBody]  # The fields that the caller may not see, or sees in part.


class _TraitRuleBody(TypedDict):
    ignoreEmpty: bool  # Whether an empty value changes nothing.
    keep: str


class TraitRuleBody(_TraitRuleBody, total=False):
    """The rule that chooses among the statements on a trait."""

    sources: list[str]  # The sources that outrank all others, best first.


class _TransitionBody(TypedDict):
    cause: TransitionCause  # The cause.
    fired: bool  # Whether it is a trigger.
    id: str  # The id of the transition, which is the same on every node and in every delivery.
    kind: TransitionKind  # The kind.
    position: str  # A position with which a read includes the cause.
    profileId: str  # The profile id.
    segment: str  # The name of the segment.
    since: str  # The time at which it was recorded.


class TransitionBody(_TransitionBody, total=False):
    """A change of the members of a segment."""

    audienceOnly: bool  # Whether only the audience has changed, as by a consent.
    previousIds: list[str]  # The profile ids from which the customer was merged or split.
    reason: Optional[TransitionReason]


class TransitionsBody(TypedDict):
    """A page of transitions."""

    changes: list[TransitionBody]  # The transitions, oldest first.
    cursor: str  # The cursor of the next page.
    more: bool  # Whether there are more transitions.


class TriggerBody(TypedDict, total=False):
    """The transitions of a segment that fire: only these reach webhooks."""

    backfill: bool  # Whether a new or changed definition and an import of history fire too.
    cooldown: Optional[str]
    once: bool  # Whether only the first entry of a customer fires.
    purpose: Optional[str]


class _Verdict(TypedDict):
    verdict: VerdictKind  # The outcome.


class Verdict(_Verdict, total=False):
    """The verdict on one message."""

    detail: Optional[str]  # The reason in words, or the facts that were not taken.
    matterId: Optional[str]  # The id that the node has made for a matter without one.
    messageId: Optional[str]  # The message id, given or derived.
    notes: list[Note]  # The corrections that the node made.
    reason: Optional[RejectReason]


class _WebhookBody(TypedDict):
    created: str  # The time of creation.
    deadLetters: int  # The number of messages that the address did not accept in time.
    id: str  # The id.
    url: str  # The address that receives the messages.


class WebhookBody(_WebhookBody, total=False):
    """A webhook without its secret."""

    disabled: bool  # Whether the address has responded with 410.
    failingSince: Optional[str]
    lastError: Optional[str]  # The reason of the last failure.
    segments: list[str]  # The segments whose triggers it receives.


class WebhookSecretBody(TypedDict):
    """A webhook with its secret, which is never shown again."""

    secret: str
    webhook: WebhookBody  # The webhook.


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


class _WordsBody(TypedDict):
    event: str  # The name of the event.
    side: Side  # The side that speaks.
    source: str  # The write key or import.
    text: str  # The text, without markup and quoted mails.
    time: str  # The time, RFC 3339.


class WordsBody(_WordsBody, total=False):
    """A text in a conversation."""

    agent: Optional[str]  # The agent.
    claimed: bool  # Whether this key is public, so that anybody can have sent it.
    reported: bool


class _WrongMergeBody(TypedDict):
    customers: list[ExposedCustomerBody]  # The two customers.
    lists: list[ExposingReadBody]  # The recorded lists, searches and exports that had it.
    others: list[str]
    periods: list[ExposurePeriodBody]
    publicKey: str
    reads: list[ExposingReadBody]  # The recorded reads of such a profile.
    time: str  # The time of the report.
    triggers: list[ExposingTriggerBody]  # The triggers that fired for it.
    unknown: list[ReportGapBody]  # All that the report could not know.
    webhooks: list[ExposingWebhookBody]  # The webhooks that were told of it.
    workspace: str  # The name of the workspace.


class WrongMergeBody(_WrongMergeBody, total=False):
    """The signed report of a wrong merge."""

    signature: str  # A compact JWS (EdDSA) whose payload is this report without the signature.


# The cause of a change.
ChangeCause = Literal[
    "message", "retraction", "fact", "undo", "step", "rules", "order_sources", "too_many", "missed",
]
# The kind of a change.
ChangeKind = Literal[
    "created", "updated", "renamed", "merged", "split", "regrouped", "gone", "everything",
]
# The treatment of later messages of an erased person.
ErasureMode = Literal["forget", "suppress"]
# The status of an erasure, as OpenDSR names it.
ErasureStatus = Literal["pending", "in_progress", "completed"]
# The stable code of an error.
ErrorCode = Literal[
    "invalid_request", "invalid_json", "invalid_encoding", "invalid_message", "too_large",
    "invalid_key", "invalid_token", "token_mismatch", "invalid_rules", "invalid_query",
    "invalid_segment", "unauthorized", "forbidden", "not_found", "profile_not_found",
    "fact_not_found", "key_not_found", "webhook_not_found", "segment_not_found", "node_not_found",
    "method_not_allowed", "timeout", "identifier_shared", "identifier_blocked", "rules_conflict",
    "cluster_conflict", "cursor_expired", "rate_limited", "storage_quota", "overloaded",
    "unavailable", "audit_unavailable", "disk_low", "internal", "erasure_not_found",
    "erasure_conflict", "invalid_computed_trait", "computed_trait_not_found",
]
# A bound of the evaluation of customers.
EvaluationBound = Literal["customer_interactions", "customer_work", "workspace_turn", "sample"]
# The cause of the beginning or the end of a period.
ExposureCauseBody = Union[
    ExposureCauseBody1, ExposureCauseBody2, ExposureCauseBody3, ExposureCauseBody4,
]
# A stored fact.
FactBody = Union[
    FactBody1, FactBody2, FactBody3, FactBody4, FactBody5, FactBody6, FactBody7, FactBody8,
    FactBody9,
]
# The statement of a fact.
FactStatement = Union[
    FactStatement1, FactStatement2, FactStatement3, FactStatement4, FactStatement5, FactStatement6,
    FactStatement7, FactStatement8, FactStatement9,
]
# The best evidence that connects the key of a request with its customer.
KeyLink = Literal["claimed", "verified", "server"]
Matching = Literal["exact", "similar", "partial"]
# The kind of a matter.
MatterKind = Literal["promise", "ticket", "feedback"]
# The state of a matter.
MatterState = Literal["open", "closed"]
# A sign that a merge may join two people.
MergeDoubt = Literal["different_name", "guest", "shared_thing"]
# A correction that the node made to an accepted message, or a part without effect.
Note = Literal[
    "time_clamped", "time_dropped", "value_dropped", "fact_not_taken", "id_derived", "id_reused",
    "placeholder_dropped", "identity_unverified", "no_op", "kept_apart", "time_corrected",
    "time_doubtful", "revoked", "reduced",
]
# The state of an order.
OrderState = Literal[
    "placed", "paid", "updated", "shipped", "partially_delivered", "delivered",
    "partially_refunded", "refunded", "cancelled",
]
# A queue.
QueueName = Literal["waiting", "overdue", "detractors"]
# The reason of a rejection.
RejectReason = Literal[
    "invalid_json", "not_an_object", "too_large", "unknown_type", "invalid_member", "missing_event",
    "missing_identifier", "invalid_message_id", "invalid_identifier", "too_many_identifiers",
    "value_over_bound", "invalid_time", "not_allowed", "erased", "expired",
]
# The kind of something that a report could not know.
ReportGap = Literal[
    "reads_withheld", "reads_unrecorded", "audit_dropped", "audit_expired", "triggers_expired",
    "deliveries_inferred", "webhook_deleted", "messages_removed", "rules_unknown",
    "history_differs", "limit", "method",
]
# The decision that a safeguard keeps.
SafeguardEffect = Literal[
    "apart", "together", "foreign", "shared", "hub", "owners", "anonymous", "strand",
]
# The state of a segment.
SegmentState = Literal["disabled", "building", "ready"]
# The side that speaks.
Side = Literal["customer", "agent", "bot", "unknown"]
# The kind of an event in a story.
StoryEventKind = Literal["note", "answer", "failure", "notable", "routine"]
# The state of a subscription.
SubscriptionState = Literal["running", "paused", "cancelled", "ended"]
# The way by which a request came.
Surface = Literal[
    "api", "console", "mcp", "context", "connector", "customer_token", "oauth", "page", "unknown",
]
# The kind of a task in a queue.
TaskKind = Literal["ticket", "conversation", "promise", "survey"]
# A fixed-point number with three decimals.
Thousandths = float
# The value with its source and time if `verbose`, otherwise alone.
TraitBody = Union[SourcedTrait, Any]
# The cause of a transition.
TransitionCause = Literal["message", "time", "identity", "definition", "import", "rebuild"]
# The kind of a transition.
TransitionKind = Literal["entered", "exited", "inherited", "ended"]
# The reason why a transition is no trigger.
TransitionReason = Literal[
    "no_consent", "cooldown", "once", "no_backfill", "maintenance", "disabled", "no_entry",
    "id_changed",
]
# The reason why the message of a link is unknown.
UnknownMessage = Literal["expired", "erased", "withheld", "limit"]
# The outcome of a message.
VerdictKind = Literal["accepted", "duplicate", "rejected"]
# The reason why a field is withheld.
WithheldReason = Literal["purpose", "consent", "masked", "internal"]
