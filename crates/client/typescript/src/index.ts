// The client of the HTTP API.

import type {
  CommentsBody,
  ContextBody,
  ConversationsPage,
  ExperienceBody,
  ForecastBody,
  ForecastRequest,
  JourneyBody,
  MatterKind,
  MattersPage,
  MeasureBody,
  MeasuresBody,
  MembersBody,
  MembershipBody,
  OrdersPage,
  PersonaBody,
  PreferencesBody,
  ProfileBody,
  SearchBody,
  SegmentBody,
  SegmentRequest,
  SegmentsBody,
  StatedBody,
  TimelinePage,
  TrackingAnswer,
  TransitionsBody,
  WebhookSecretBody,
} from "./models.js";
import type {
  ClientOptions,
  ContextOptions,
  IdentifyMessage,
  LookupOptions,
  MeasureCustomersOptions,
  MeasureOptions,
  MessageOptions,
  PageOptions,
  PopulationOptions,
  PreferenceOptions,
  PreferencesOptions,
  ReadOptions,
  RecordOptions,
  RemovalOptions,
  SearchOptions,
  StoryOptions,
  TimelineOptions,
  TrackMessage,
  TransitionsOptions,
} from "./options.js";

export type * from "./models.js";
export type * from "./options.js";

const RETRIED_STATUSES = [429, 502, 503, 504];
/** The longest pause before a retry, in milliseconds, also if `Retry-After` asks for more. */
const PAUSE_MAX = 20_000;
const CLOSING_EVENTS = new Map<MatterKind, string>([
  ["promise", "Promise Kept"],
  ["ticket", "Ticket Solved"],
  ["feedback", "Feedback Addressed"],
]);

/**
 * The error of a request.
 *
 * `code` is the stable code of the API, such as `profile_not_found`. Without any response, the
 * status is 0 and the code `unreachable`.
 */
export class AcquaintError extends Error {
  override readonly name = "AcquaintError";

  constructor(
    readonly status: number,
    readonly code: string,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

interface Call {
  query?: object;
  body?: unknown;
  authorization?: string | undefined;
  /** Whether a second request would be stored a second time. */
  once?: boolean;
}

interface Answer {
  response: Response;
  text: string;
}

/**
 * A client of one node.
 *
 * It repeats a request only if the node was unreachable or overloaded. Repeating a write is safe: a
 * message has an id and counts once, and a preference or a consent replaces itself. `record` and
 * `closeMatter` are repeated only after the status 429, which stores nothing.
 */
export class Client {
  readonly #url: string;
  readonly #authorization: string | undefined;
  readonly #writeAuthorization: string | undefined;
  readonly #timeout: number;
  readonly #retries: number;

  constructor(url: string, options: ClientOptions = {}) {
    const { token, writeKey, timeout = 10_000, retries = 3 } = options;
    if (!/^https?:\/\//.test(url)) {
      throw new TypeError("the URL must begin with http:// or https://");
    }
    this.#url = url.replace(/\/+$/, "");
    this.#authorization = token ? `Bearer ${token}` : undefined;
    this.#writeAuthorization = writeKey ? `Basic ${btoa(`${writeKey}:`)}` : this.#authorization;
    this.#timeout = timeout;
    this.#retries = retries;
  }

  /** The profile of the customer with an identifier such as `email:ada@example.com`. */
  lookup(key: string, options: LookupOptions = {}): Promise<ProfileBody> {
    return this.#request("GET", profile(key), { query: options });
  }

  /** The facts that matter in a conversation, in at most `budget` tokens. */
  context(key: string, options: ContextOptions = {}): Promise<ContextBody> {
    return this.#request("GET", profile(key, "context"), { query: options });
  }

  /** The preferences and consents; with scopes, those in force there. */
  preferences(key: string, options: PreferencesOptions = {}): Promise<PreferencesBody> {
    return this.#request("GET", profile(key, "preferences"), { query: options });
  }

  /** States a preference. With `several`, the value is added to the others of the topic. */
  setPreference(
    key: string,
    topic: string,
    value: unknown,
    options: PreferenceOptions = {},
  ): Promise<StatedBody> {
    const body = { ...options, value };
    return this.#request("PUT", profile(key, "preferences", topic), { body });
  }

  /** Removes a preference, or one value of a topic that has several. */
  removePreference(key: string, topic: string, options: RemovalOptions = {}): Promise<StatedBody> {
    return this.#request("DELETE", profile(key, "preferences", topic), { query: options });
  }

  /** States whether the customer consents to a purpose. */
  setConsent(
    key: string,
    purpose: string,
    granted: boolean,
    options: { expiresAt?: string } = {},
  ): Promise<StatedBody> {
    const body = { granted, ...options };
    return this.#request("PUT", profile(key, "consents", purpose), { body });
  }

  /** The customers that match a query, best first. */
  search(query: string, options: SearchOptions = {}): Promise<SearchBody> {
    return this.#request("GET", "/v1/search", { query: { ...options, q: query } });
  }

  /** The interactions, latest first. */
  timeline(key: string, options: TimelineOptions = {}): Promise<TimelinePage> {
    return this.#request("GET", profile(key, "timeline"), { query: options });
  }

  /** The orders with products, parcels and steps, latest change first. */
  orders(key: string, options: StoryOptions = {}): Promise<OrdersPage> {
    return this.#request("GET", profile(key, "orders"), { query: options });
  }

  /** The promises, tickets and feedback. `state` is `open`, `overdue` or `closed`. */
  matters(key: string, options: StoryOptions = {}): Promise<MattersPage> {
    return this.#request("GET", profile(key, "matters"), { query: options });
  }

  /** The conversations with their last words, latest first. `state` is `open` or `ended`. */
  conversations(key: string, options: StoryOptions = {}): Promise<ConversationsPage> {
    return this.#request("GET", profile(key, "conversations"), { query: options });
  }

  /** Stores a note, or a step of a matter such as `Promise Made`, which has a `matterId`. */
  record(
    key: string,
    event: string,
    properties: Record<string, unknown> = {},
    options: RecordOptions = {},
  ): Promise<StatedBody> {
    const body = { ...options, event, properties };
    return this.#request("POST", profile(key, "statements"), { body, once: true });
  }

  /** Closes a matter, with the words of its outcome. One that is not open is an error. */
  closeMatter(key: string, kind: MatterKind, id: string, text?: string): Promise<StatedBody> {
    const event = CLOSING_EVENTS.get(kind);
    if (!event) throw new TypeError(`unknown kind ${kind}: expected promise, ticket or feedback`);
    return this.record(key, event, { id, text });
  }

  /** The segments with the numbers of their members. */
  segments(query: ReadOptions = {}): Promise<SegmentsBody> {
    return this.#request("GET", pathOf("segments"), { query });
  }

  /** A segment with the number of its members. */
  segment(name: string, query: ReadOptions = {}): Promise<SegmentBody> {
    return this.#request("GET", pathOf("segments", name), { query });
  }

  /** A page of the members. It takes `limit` and `page`. */
  members(name: string, query: PageOptions = {}): Promise<MembersBody> {
    return this.#request("GET", pathOf("segments", name, "members"), { query });
  }

  /** The typical channels, categories, friction and answers of the members. */
  persona(name: string, query: ReadOptions = {}): Promise<PersonaBody> {
    return this.#request("GET", pathOf("segments", name, "persona"), { query });
  }

  /** The conditions that decide whether a customer is in a segment. */
  explainMembership(key: string, name: string, query: ReadOptions = {}): Promise<MembershipBody> {
    return this.#request("GET", pathOf("profiles", key, "segments", name, "explain"), { query });
  }

  /** Entries and exits after `cursor`. A `wait` must be shorter than the timeout. */
  transitions(query: TransitionsOptions = {}): Promise<TransitionsBody> {
    return this.#request("GET", pathOf("segments", "changes"), { query });
  }

  /** All measures of a population. */
  measures(query: PopulationOptions = {}): Promise<MeasuresBody> {
    return this.#request("GET", pathOf("measures"), { query });
  }

  /** A measure such as `nps`, with its groups `by` day, channel or the like. */
  measure(name: string, query: MeasureOptions = {}): Promise<MeasureBody> {
    return this.#request("GET", pathOf("measures", name), { query });
  }

  /** A page of the customers behind a measure, or behind a group or a class of it. */
  measureCustomers(name: string, query: MeasureCustomersOptions = {}): Promise<MembersBody> {
    return this.#request("GET", pathOf("measures", name, "customers"), { query });
  }

  /** The stages of a population, the steps between them, and the touchpoints. */
  journey(query: PopulationOptions = {}): Promise<JourneyBody> {
    return this.#request("GET", pathOf("journey"), { query });
  }

  /** The recent comments of dissatisfied customers. */
  comments(query: PopulationOptions = {}): Promise<CommentsBody> {
    return this.#request("GET", pathOf("comments"), { query });
  }

  /** All members as CSV. */
  membersCsv(name: string, options: ReadOptions = {}): Promise<string> {
    const query = { ...options, format: "csv" };
    return this.#request("GET", pathOf("segments", name, "members"), { query });
  }

  /** The number of customers for whom a condition holds, and up to 20 of them. */
  previewSegment(when: object, query: ReadOptions = {}): Promise<MembersBody> {
    return this.#request("POST", "/v1/segments/preview", { query, body: { when } });
  }

  /** Creates or replaces a segment. Without `when`, a known one keeps what is not given. */
  putSegment(name: string, definition: SegmentRequest): Promise<SegmentBody> {
    return this.#request("PUT", pathOf("segments", name), { body: definition });
  }

  /** Deletes a segment. */
  deleteSegment(name: string): Promise<void> {
    return this.#request("DELETE", pathOf("segments", name), { once: true });
  }

  /** Creates a webhook for the triggers of segments, or with `*` of all. */
  subscribeWebhook(url: string, segments: string[]): Promise<WebhookSecretBody> {
    return this.#request("POST", "/v1/webhooks", { body: { url, segments }, once: true });
  }

  /** The settings of journeys and measures, and the forecast. */
  experience(): Promise<ExperienceBody> {
    return this.#request("GET", "/v1/experience", {});
  }

  /** Replaces the settings. What they lack has its default. */
  setExperience(settings: object): Promise<ExperienceBody> {
    return this.#request("PUT", "/v1/experience/settings", { body: settings });
  }

  /** Fits the forecast of orders and lifetime values to the stored orders. */
  fitForecast(options: ForecastRequest = {}): Promise<ForecastBody> {
    return this.#request("POST", "/v1/experience/forecast", { body: options });
  }

  /** Sends an event. It is part of the profile when the promise resolves. */
  track(message: TrackMessage): Promise<TrackingAnswer> {
    return this.#send("track", message);
  }

  /** Sends traits of a customer, such as `email`, which is an identifier, too. */
  identify(message: IdentifyMessage): Promise<TrackingAnswer> {
    return this.#send("identify", message);
  }

  async #send(type: string, message: MessageOptions): Promise<TrackingAnswer> {
    const messageId = message.messageId ?? crypto.randomUUID();
    const call = {
      body: { batch: [{ ...message, type, messageId }] },
      authorization: this.#writeAuthorization,
    };
    const sent = await this.#request<TrackingAnswer>("POST", "/v1/batch", call);
    // The routes of single messages have this error; a batch only has the verdict.
    const rejected = sent.verdicts.find(({ verdict }) => verdict === "rejected");
    if (rejected) throw new AcquaintError(400, "invalid_message", rejected.detail ?? "rejected");
    return sent;
  }

  async #request<T>(method: string, path: string, call: Call): Promise<T> {
    const { query = {}, body, authorization = this.#authorization } = call;
    const url = this.#url + path + queryString(query);
    const headers: Record<string, string> = { Accept: "application/json" };
    if (authorization) headers["Authorization"] = authorization;
    const init: RequestInit = { method, headers };
    if (body !== undefined) {
      headers["Content-Type"] = "application/json";
      init.body = JSON.stringify(body);
    }
    for (let attempt = 0; ; attempt += 1) {
      const answer = await this.#attempt(url, init);
      if (!(answer instanceof AcquaintError) && answer.response.ok) return content(answer) as T;
      const failure = answer instanceof AcquaintError ? answer : apiError(answer);
      const isTemporary = failure.status === 0 || RETRIED_STATUSES.includes(failure.status);
      const isSafe = !call.once || failure.status === 429;
      if (!isTemporary || !isSafe || attempt >= this.#retries) throw failure;
      const wanted = "response" in answer ? answer.response.headers.get("Retry-After") : null;
      await new Promise((resolve) => setTimeout(resolve, pause(attempt, wanted)));
    }
  }

  /** The response with its text, or the reason why there is none. */
  async #attempt(url: string, init: RequestInit): Promise<Answer | AcquaintError> {
    try {
      const response = await fetch(url, { ...init, signal: AbortSignal.timeout(this.#timeout) });
      return { response, text: await response.text() };
    } catch (cause) {
      return new AcquaintError(0, "unreachable", `${this.#url}: ${reason(cause)}`, { cause });
    }
  }
}

/** Milliseconds until the next attempt: those that the node wants, or more with each attempt. */
function pause(attempt: number, wanted: string | null): number {
  if (wanted && /^\d+$/.test(wanted)) return Math.min(Number(wanted) * 1000, PAUSE_MAX);
  // Clients that failed together should not return together.
  return Math.min(250 * 2 ** attempt, PAUSE_MAX) * (0.5 + Math.random() / 2);
}

/** The body of a successful response. */
function content({ response, text }: Answer): unknown {
  if (response.headers.get("Content-Type")?.startsWith("text/csv")) return text;
  return response.status === 204 ? undefined : JSON.parse(text);
}

/** The error in a response. Tracking routes have its members at the top. */
function apiError({ response, text }: Answer): AcquaintError {
  try {
    const body = JSON.parse(text);
    const { code, message } = typeof body.error === "object" ? body.error : body;
    if (code && message) return new AcquaintError(response.status, code, message);
  } catch {
    // A proxy in front of the node has responses of its own.
  }
  return new AcquaintError(response.status, "http", `status ${response.status}`);
}

/** The reason of a failed connection, which `fetch` puts into the cause of its error. */
function reason(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? error.cause.message : error.message;
}

function profile(...segments: string[]): string {
  return pathOf("profiles", ...segments);
}

/** A path below `/v1`. A segment of dots would lead to another route. */
function pathOf(...segments: string[]): string {
  if (segments.some((segment) => ["", ".", ".."].includes(segment))) {
    throw new TypeError("a key, name, topic or purpose is empty or consists of dots");
  }
  return ["/v1", ...segments.map(encodeURIComponent)].join("/");
}

/** The parameters that have a value; lists are separated by commas. */
function queryString(query: object): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined);
  const text = new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString();
  return text && `?${text}`;
}
