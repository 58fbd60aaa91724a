// The models of the API. Written by generate.mjs from the OpenAPI document; do not edit.

/** The days with interactions, in UTC. */
export interface ActiveDaysBody {
  /** The number of days. */ count: number;
  /** The first day, such as `2026-01-31`. */ first?: string | null;
  /** The last day. */ last?: string | null;
}

/** A message of any type, with the members of that type. */
export interface BatchMessage {
  /** The id of the browser or device. */ anonymousId?: string;
  context?: Record<string, unknown>;
  /** The name of the event of a `track` message. */ event?: string;
  /** The id of the group of a `group` message. */ groupId?: string;
  /** The id of the message. */ messageId?: string;
  /** The name of the page or screen. */ name?: string;
  /** The other id of an `alias` message. */ previousId?: string;
  /** The properties of an event or a view. */ properties?: Record<string, unknown>;
  /** The time of the interaction, RFC 3339. */ timestamp?: string;
  /** The traits of a customer or a group. */ traits?: Record<string, unknown>;
  type: "identify" | "track" | "page" | "screen" | "group" | "alias";
  /** The id of the customer in your systems. */ userId?: string;
  /** The write key, if the request has no `Authorization` header. */ writeKey?: string;
}

/** A customer that an identifier can mean. */
export interface CandidateBody {
  /** The profile id. */ id: string;
  /** The time of the last interaction, RFC 3339. */ lastSeen?: string | null;
  /** The name. */ name?: string | null;
  /** The traits that tell the candidates apart. */ traits: Record<string, string>;
}

/** A consent from a public key. */
export interface ClaimedConsent {
  /** Whether the consent is granted. */ granted: boolean;
  /** The write key that sent the value. */ source: string;
  /** The time of the value, RFC 3339. */ time: string;
}

/** A preference from a public key. */
export interface ClaimedPreference {
  /** The write key that sent the value. */ source: string;
  /** The time of the value, RFC 3339. */ time: string;
  /** The value. */ value: unknown;
}

/** The consent for a purpose. */
export interface ConsentBody {
  claimed?: ClaimedConsent | null;
  /** The time at which the grant ends or has ended, RFC 3339. */ expiresAt?: string | null;
  /** Whether the consent is granted, and has not expired. */ granted: boolean;
  /** The purpose. */ purpose: string;
  /** The write key or import that sent the value. */ source: string;
  /** The time of the value, RFC 3339. */ time: string;
}

/** The decision of a customer on a purpose. */
export interface ConsentRequest {
  /** The time at which a grant ends, RFC 3339. */ expiresAt?: string | null;
  /** Whether the consent is granted. */ granted: boolean;
}

/** The context of a customer. */
export interface ContextBody {
  /** The position of this context. */ asOf: string;
  /** The customers that the key can mean. */ candidates?: CandidateBody[];
  /** The facts as a list, if `format` is `json`. */ facts?: ContextFact[] | null;
  /** The profile id. */ id?: string | null;
  /** The number of facts that the budget left out, by section. */ leftOut?: Record<string, number>;
  /** Whether identity work on the customer is pending. */ pending: boolean;
  /** The question that tells the candidates apart. */ question?: string | null;
  /** The sections that replace those of the context in `since`. */ replaced?: string[];
  /** The facts as a text for a prompt. */ text?: string | null;
  /** The number of tokens of the text or of the list, counted with `o200k_base`. */ tokens: number;
}

/** A fact about a customer. */
export interface ContextFact {
  /** The day of the fact, such as `2026-01-31`. */ day?: string | null;
  /** The section, such as `preferences`. */ section: string;
  /** The write key or import that sent the fact. */ source?: string | null;
  /** The fact. */ text: string;
}

/** A customer that a search found. */
export interface CustomerMatch {
  explanation?: ScoreExplanation | null;
  /** The values that match the query. */ highlights?: Highlight[];
  /** The profile id, with which the profile can be read. */ id: string;
  /** Some identifiers as `namespace:value`, strongest first. */ identifiers?: string[];
  /** The time of the last interaction. */ lastSeen?: string | null;
  /** The names, most important first. */ names?: string[];
}

/** A value of a facet. */
export interface FacetValue {
  /** The number of matching customers with this value. */ count: number;
  /** The value. */ value: string;
}

/** A piece of a value. */
export interface Fragment {
  /** Whether it matches the query. */ matches?: boolean;
  /** The text. */ text: string;
}

/** A value that matches the query. */
export interface Highlight {
  /** The field, such as `name`, `email` or `traits.city`. */ field: string;
  /** The value in pieces. */ fragments: Fragment[];
}

/** An identifier. */
export interface IdentifierBody {
  /** Whether interactions are stored under this identifier. */ anchor?: boolean | null;
  /** The matching key, if it differs from the value. */ matchingKey?: string | null;
  /** The namespace, such as `email` or `phone`. */ namespace: string;
  /** The profile id of this identifier, which always resolves. */ profileId?: string | null;
  /** The canonical value. */ value: string;
}

/** An interaction. */
export interface InteractionBody {
  /** The channel, such as `web`, `store` or `call`. */ channel: string;
  /** The context. */ context?: Record<string, unknown>;
  /** The name of the event. */ event?: string | null;
  /** The identifiers, each `namespace:value`. */ identifiers: string[];
  /** The message id, given or derived. */ messageId: string;
  /** Corrections that the node made to the message. */ notes?: Note[];
  orderSource?: boolean | null;
  /** The properties. */ properties?: Record<string, unknown>;
  /** The time of receipt, RFC 3339. */ received?: string | null;
  /** The day of receipt, `2026-01-31`. */ receivedOn?: string | null;
  /** The write key or import that sent the message. */ source: string;
  /** The time of the interaction, RFC 3339. */ time: string;
  /** The traits. */ traits?: Record<string, unknown>;
  trust: string;
  /** The type: `identify`, `track`, `page`, `screen`, `group` or `alias`. */ type: string;
  /** The members that the caller may not see, or sees in part. */ withheld?: WithheldBody[];
}

/** Up to 2,500 messages. */
export interface MessageBatch {
  /** The messages. */ batch: BatchMessage[];
  /** The `context` of all messages that have none. */ context?: Record<string, unknown>;
  /** The time of the request by the clock of the sender, RFC 3339. */ sentAt?: string;
  /** The write key, if the request has no `Authorization` header. */ writeKey?: string;
}

/** The orders and refunds in one currency. */
export interface MoneyBody {
  claimed?: number;
  /** The number of orders. */ orders: number;
  /** The total of the refunds. */ refunded: string;
  /** The number of refunds. */ refunds: number;
  /** The total of the orders, such as `129.90`. */ revenue: string;
}

/** A preference of a customer. */
export interface PreferenceBody {
  claimed?: ClaimedPreference | null;
  confidence?: Thousandths | null;
  /** The time of expiry, RFC 3339. */ expiresAt?: string | null;
  /** The scope, such as a brand. */ scope?: string | null;
  /** Whether the customer can have several values of this topic. */ several?: boolean;
  /** The write key or import that sent the value. */ source: string;
  /** Whether the customer stated the preference. */ stated: boolean;
  /** The time of the value, RFC 3339. */ time: string;
  /** The topic. */ topic: string;
  /** The preferred value. */ value: unknown;
}

/** A preference that a customer has, or seems to have. */
export interface PreferenceRequest {
  /** The confidence, from 0 to 1; by default 1, or 0.5 if inferred. */ confidence?: number | null;
  /** The time of expiry, RFC 3339. */ expiresAt?: string | null;
  /** Whether the preference was inferred. */ inferred?: boolean;
  /** The brand, channel or category to which the preference applies. */ scope?: string | null;
  several?: boolean;
  /** The preferred value. */ value: unknown;
}

/** The preferences and consents in force. */
export interface PreferencesBody {
  /** The granted and refused purposes. */ consents: ConsentBody[];
  defaults?: Record<string, unknown>;
  /** The profile id. */ id?: string | null;
  /** Whether identity work on the customer is pending. */ pending: boolean;
  /** The preferences by topic and scope. */ preferences: PreferenceBody[];
}

/** The profile of a customer. */
export interface ProfileBody {
  activeDays?: ActiveDaysBody | null;
  aliases?: string[];
  /** The number of interactions by channel. */ channels?: Record<string, number> | null;
  /** The granted and refused purposes. */ consents?: ConsentBody[] | null;
  /** The number of interactions by event. */ events?: Record<string, number> | null;
  groups?: Record<string, Record<string, unknown>> | null;
  /** The canonical profile id. */ id: string;
  /** The identifiers, strongest namespace first. */ identifiers?: IdentifierBody[] | null;
  /** The latest interactions, if they were requested. */ interactions?: InteractionBody[] | null;
  kinds?: Record<string, number> | null;
  /** The orders, revenue and refunds by currency. */ orders?: Record<string, MoneyBody> | null;
  /** Whether identity work on the customer is pending. */ pending: boolean;
  /** The preferences by topic and scope. */ preferences?: PreferenceBody[] | null;
  seen?: SeenBody | null;
  sentiment?: SentimentBody | null;
  surveys?: Record<string, SurveyBody> | null;
  traits?: Record<string, TraitBody> | null;
  truncated?: string[];
  /** The fields that the caller may not see, or sees in part. */ withheld?: WithheldBody[];
}

/** The explanation of a score: ten times the points of the words, and the recency. */
export interface ScoreExplanation {
  /** The recency of the last interaction: 100 now, 50 after 30 days. */ recency: number;
  /** The score. */ score: number;
  /** The words of the query that match. */ words: WordMatch[];
}

/** A page of the customers that a search found. */
export interface SearchBody {
  /** The customers in the requested order. */ customers: CustomerMatch[];
  /** The most frequent values of each requested facet. */ facets?: Record<string, FacetValue[]>;
  matching: Matching;
  /** The token of the next page. */ next?: string | null;
  position?: string | null;
  /** The number of all customers that match. */ total: number;
}

/** The first and last interaction of a customer. */
export interface SeenBody {
  /** The first and last time by channel. */ byChannel: Record<string, SpanBody>;
  /** The time of the first interaction, RFC 3339. */ first?: string | null;
  /** The number of interactions. */ interactions: number;
  /** The time of the last interaction, RFC 3339. */ last?: string | null;
}

/** The sentiment of a customer, from -1 to 1. */
export interface SentimentBody {
  /** The number of measurements. */ count: number;
  /** The latest measurement. */ last: SentimentPoint;
  /** The mean, rounded to a thousandth. */ mean: number;
  /** The most negative measurement. */ mostNegative: SentimentPoint;
  /** The most positive measurement. */ mostPositive: SentimentPoint;
}

/** A measurement of the sentiment. */
export interface SentimentPoint {
  /** The id of the message with the measurement. */ messageId: string;
  /** The score, from -1 to 1. */ score: number;
  /** The time, RFC 3339. */ time: string;
}

/** The value of a trait with its source and time. */
export interface SourcedTrait {
  /** The write key or import that sent the value. */ source: string;
  /** The time of the value, RFC 3339. */ time: string;
  /** The value. */ value: unknown;
}

/** A first and a last time, RFC 3339. */
export interface SpanBody {
  /** The first time. */ first: string;
  /** The last time. */ last: string;
}

/** A statement about a customer that was stored. */
export interface StatedBody {
  /** The id of the interaction that has the statement. */ messageId: string;
  /** The position that a read must include to see the statement. */ position: string;
}

/** The answers to a survey. */
export interface SurveyBody {
  /** The number of answers. */ count: number;
  /** The latest score. */ last: number;
  /** The time of the latest answer, RFC 3339. */ lastTime: string;
  /** The highest score. */ max: number;
  /** The mean, rounded to a thousandth. */ mean: number;
  /** The lowest score. */ min: number;
}

/** A page of a timeline, latest first. */
export interface TimelinePage {
  /** The canonical profile id. */ id: string;
  /** The interactions, latest first. */ interactions: InteractionBody[];
  /** The token of the next page, for the parameter `page`. */ next?: string | null;
  /** Whether identity work on the customer is pending. */ pending: boolean;
  /** The fields that the caller may not see, or sees in part. */ withheld?: WithheldBody[];
}

/** The response to a request whose messages have been processed. */
export interface TrackingAnswer {
  /** The position of the messages. */ position: string;
  /** Always true. */ success: boolean;
  /** The verdicts, in the order of the messages. */ verdicts: Verdict[];
}

/** The verdict on one message. */
export interface Verdict {
  /** The reason in words, or the facts that were not taken. */ detail?: string | null;
  /** The message id, given or derived. */ messageId?: string | null;
  /** The corrections that the node made. */ notes?: Note[];
  reason?: RejectReason | null;
  /** The outcome. */ verdict: VerdictKind;
}

/** A field of a response that is absent, incomplete or masked. */
export interface WithheldBody {
  /** The name of the field, such as `orders`. */ field: string;
  /** The reason. */ reason: WithheldReason;
}

/** A match of a word of the query. */
export interface WordMatch {
  /** The field that matches best. */ field: string;
  kind: string;
  /** The points: the weight of the field, reduced by the kind of the match. */ points: number;
  /** The text that matches. */ text: string;
  /** The text in the query. */ word: string;
}

export type Matching = "exact" | "similar" | "partial";

/** A correction that the node made to an accepted message, or a part without effect. */
export type Note =
  | "time_clamped" | "time_dropped" | "value_dropped" | "fact_not_taken" | "id_derived"
  | "id_reused" | "placeholder_dropped" | "identity_unverified" | "no_op" | "kept_apart";

/** The reason of a rejection. */
export type RejectReason =
  | "invalid_json" | "not_an_object" | "too_large" | "unknown_type" | "invalid_member"
  | "missing_event" | "missing_identifier" | "invalid_message_id" | "invalid_identifier"
  | "too_many_identifiers" | "value_over_bound" | "not_allowed";

/** A fixed-point number with three decimals. */
export type Thousandths = number;

/** The value with its source and time if `verbose`, otherwise alone. */
export type TraitBody = unknown;

/** The outcome of a message. */
export type VerdictKind = "accepted" | "duplicate" | "rejected";

/** The reason why a field is withheld. */
export type WithheldReason = "purpose" | "consent" | "masked";
