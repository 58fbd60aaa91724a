// The options of the client and of its calls.

import type { ErasureMode, ErasureStatus, PreferencesBody } from "./models.js";

/** A `Date`, or its text in RFC 3339. */
export type Time = string | Date;

export interface ClientOptions {
  /** The token that reads customers and states preferences. */
  token?: string;
  /** The write key that sends messages. Without one, the token does. */
  writeKey?: string;
  /** The time for each attempt, in milliseconds; by default 10,000. */
  timeout?: number;
  /** The number of attempts after the first one; by default 3. */
  retries?: number;
  /** The size of the responses that are kept with their `ETag`; by default 8 MiB. */
  cacheBytes?: number;
}

export interface ReadOptions {
  /** The `position` of a write that the response must include. */
  after?: string;
  /** The purpose of the read. */
  purpose?: string;
  /**
   * By default, a key that only a page connects with a customer reads only its own messages.
   * `false` follows such claims, and `true` also hides the ids of the claimed profiles.
   */
  proof?: boolean;
}

export interface MatchOptions extends ReadOptions {
  /** The lowest probability. */
  above?: number;
  /** The number of results. */
  limit?: number;
}

export interface LookupOptions extends ReadOptions {
  /** The sections to return; by default all. */
  fields?: string[];
  /** The number of latest interactions to return. */
  interactions?: number;
}

export interface ProfileOptions extends LookupOptions {
  /** An earlier time. The profile then has the traits, preferences and consents of that time. */
  asOf?: Time;
}

export interface TraitHistoryOptions extends ReadOptions {
  /** Only values that were stated before this time. */
  to?: Time;
}

export type LookupManyOptions = LookupOptions & Pick<PreferencesOptions, "topic" | "scope">;

export interface ContextOptions extends ReadOptions {
  /** The maximum number of tokens. */
  budget?: number;
  /** The subject of the conversation, or several wordings with `|` between them. */
  topic?: string;
  /** Only matches from this day of the workspace on, such as `2026-03-01`, or from this time. */
  from?: Time;
  /** Only matches until the end of this day, or before this time. */
  to?: Time;
  /** Only what has changed since an earlier context: its `asOf`. */
  since?: string;
  /** The form of the facts; by default one text. */
  format?: "text" | "json";
}

export interface PreferencesOptions extends ReadOptions {
  /** The only topics. */
  topic?: string | string[];
  /** The situation, narrowest scope first. Each topic then has only the values in force. */
  scope?: string | string[];
  /** Whether the response has the segments of the customer, too. */
  segments?: boolean;
  /** Whether the response has the computed traits of the customer, too; or their names. */
  computed?: boolean | string | string[];
}

export interface PreferenceCacheOptions extends Omit<PreferencesOptions, "after"> {
  /** The number of keys beyond which the least recently used goes; by default 10,000. */
  maxEntries?: number;
  /** The age that no answer exceeds, in milliseconds; by default 5,000, and at least 3,000. */
  maxStaleness?: number;
  /** The time after which `get` returns the default, in milliseconds; by default 200. */
  deadline?: number;
  /** The members in which the default differs from the empty answer. */
  default?: Partial<PreferencesBody>;
}

export interface ChangesOptions extends Pick<ReadOptions, "purpose"> {
  /** The `cursor` of the previous page. Without one, the page is the current end. */
  cursor?: string;
  /** The derived sections whose changes are named, too; `true` is all three. */
  derived?: boolean | ("segments" | "computed" | "accounts")[];
  /** The seconds to wait for a change. They extend the timeout. */
  wait?: number;
  limit?: number;
  /** The page includes all that was acknowledged this many milliseconds before the request. */
  maxStaleness?: number;
  /** Ends the request. */
  signal?: AbortSignal;
}

export interface PreferenceOptions {
  /** The brand, channel or category to which the preference applies. */
  scope?: string;
  /** Whether the preference was inferred; by default the customer has stated it. */
  inferred?: boolean;
  /** Whether the value is added to the others of the topic. */
  several?: boolean;
  /** The confidence, from 0 to 1. */
  confidence?: number;
  /** The time of expiry. */
  expiresAt?: Time;
}

export interface RemovalOptions {
  /** The scope of the preference. */
  scope?: string;
  /** The value to remove, if the topic has several. */
  value?: string;
}

export interface SearchOptions extends ReadOptions {
  limit?: number;
  /** The `next` of the previous page. */
  page?: string;
  sort?: string;
  facets?: string[];
  /** Whether the last word is complete; by default it is also taken as a beginning. */
  complete?: boolean;
}

export interface TimelineOptions extends ReadOptions {
  /** Words or a whole question. The page then has the interactions that fit best, with `hits`. */
  q?: string;
  /** Whether the page has the traits that its interactions changed. */
  changes?: boolean;
  /** Whether the first page counts and sums all matches. */
  tally?: boolean;
  limit?: number;
  channel?: string;
  event?: string;
  from?: Time;
  to?: Time;
  /** The `next` of the previous page. */
  page?: string;
}

export interface StoryOptions extends ReadOptions {
  /** Only the entry with this id. */
  id?: string;
  /** Only entries in this state. */
  state?: string;
  /** Only entries that began on this day of the workspace or later, or from this time. */
  from?: Time;
  /** Only entries that began until the end of this day, or before this time. */
  to?: Time;
  /** Whether the page counts and sums the entries of all pages. */
  tally?: boolean;
  limit?: number;
  /** The `next` of the previous page. */
  page?: string;
}

export interface RecordOptions {
  /** The channel; by default `server`. */
  channel?: string;
  /** Whether an unknown identifier becomes a new customer; by default it is an error. */
  create?: boolean;
}

/** The members of every message. It requires `userId` or `anonymousId`. */
export interface MessageOptions {
  userId?: string;
  anonymousId?: string;
  context?: Record<string, unknown>;
  timestamp?: Time;
  /** The id of the message, which counts once; by default a new one. */
  messageId?: string;
}

export interface TrackMessage extends MessageOptions {
  event: string;
  properties?: Record<string, unknown>;
}

export interface IdentifyMessage extends MessageOptions {
  traits?: Record<string, unknown>;
}

/** A message of any type. */
export interface AnyMessage extends Partial<TrackMessage>, IdentifyMessage {
  type: "identify" | "track" | "page" | "screen" | "group" | "alias";
  /** The name of a page or a screen. */
  name?: string;
  groupId?: string;
  previousId?: string;
  channel?: string;
}

export interface ForecastOptions {
  /** The last day of the orders. A `Date` stands for its UTC day. */
  until?: Time | null;
  /** The last days, on which a fit to the earlier ones is tested. */
  holdoutDays?: number | null;
}

export interface AccountsOptions extends PageOptions {
  /** Words that the id or the texts among the traits contain. */
  q?: string;
  /** The only kind, such as `household`. */
  kind?: string;
}

export interface AccountOptions extends PageOptions {
  /** Whether to list only members with an open matter. */
  open?: boolean;
}

export interface PageOptions extends ReadOptions {
  limit?: number;
  /** The `next` of the previous page. */
  page?: string;
}

export interface MembersOptions extends ReadOptions {
  /** Whether to list the members without the consent of the segment's trigger too. */
  all?: boolean;
}

export interface TransitionsOptions extends ReadOptions {
  /** The `cursor` of the previous page, or `start`. Without one, the page is the current end. */
  cursor?: string;
  segment?: string;
  /** Only the triggers, or only the other transitions. */
  fired?: boolean;
  limit?: number;
  /** The seconds to wait for a transition. */
  wait?: number;
}

export interface PopulationOptions extends ReadOptions {
  /** Only the present members of this segment. */
  segment?: string;
  /** The first day in the workspace's time zone, such as `2026-01-31`. A `Date` is its UTC day. */
  from?: Time;
  /** The last day; by default today. */
  to?: Time;
  /** The length of the period instead of `from`, such as `30d`. */
  within?: string;
}

export interface MeasureOptions extends PopulationOptions {
  /** The groups, such as `day`, `week`, `month`, `channel`, `touchpoint` or `agent`. */
  by?: string;
  /** Whether all answers count, or the newest of each customer. */
  basis?: "responses" | "customers";
  currency?: string;
  scale?: string;
}

export interface MeasureCustomersOptions extends MeasureOptions, PageOptions {
  /** Only the customers of the group with this key. */
  group?: string;
  /** Only those of this class, such as `detractor`. */
  class?: string;
}

export interface SubjectOptions {
  /** Adds the days of the person on shared devices, which another person can have used. */
  inferred?: boolean;
}

export interface EraseOptions {
  /** After `forget` (the default), new messages begin a new profile. `suppress` rejects them. */
  mode?: ErasureMode;
  /** The id of the receipt. A repetition with the same one erases nothing new. */
  id?: string;
  /** Resolves once answers and other messages are free of the person, or rejects once overdue. */
  wait?: boolean;
}

export interface ErasuresOptions {
  status?: ErasureStatus;
  limit?: number;
  /** The `next` of the previous page. */
  page?: string;
}
