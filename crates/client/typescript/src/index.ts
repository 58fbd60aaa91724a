// The client of the HTTP API.

import { followChanges, readChanges } from "./changes.js";
import { ExperienceCalls } from "./experience.js";
import type {
  AnnotationHistoryRequest,
  AnnotationPreviewBody,
  AnnotationStatusBody,
  BulkMergeBody,
  BulkMergeRequest,
  ContextBody,
  ConversationsPage,
  CustomerTokenBody,
  CustomerTokenRequest,
  ChangesBody,
  DuplicatesBody,
  ErasureBody,
  ErasureMode,
  ErasurePreviewBody,
  ErasuresBody,
  ImportRunsBody,
  ImportUndoBody,
  ImportUndoRequest,
  KeptRefusalsBody,
  LookupBody,
  MatchesBody,
  MatterKind,
  MattersPage,
  MergeRunBody,
  MergesBody,
  OrdersPage,
  PreferencesBody,
  ProfileBody,
  RetentionBody,
  RetentionPolicy,
  RetentionPreviewBody,
  SearchBody,
  StatedBody,
  SubjectBody,
  TimelinePage,
  TraitHistoryBody,
  TrackingAnswer,
  WrongMergeBody,
} from "./models.js";
import type {
  AnyMessage,
  ChangesOptions,
  ClientOptions,
  ContextOptions,
  EraseOptions,
  ErasuresOptions,
  IdentifyMessage,
  LookupManyOptions,
  MatchOptions,
  MessageOptions,
  PageOptions,
  PreferenceOptions,
  PreferencesOptions,
  ProfileOptions,
  RecordOptions,
  RemovalOptions,
  SearchOptions,
  StoryOptions,
  SubjectOptions,
  Time,
  TimelineOptions,
  TraitHistoryOptions,
  TrackMessage,
} from "./options.js";
import { AcquaintError, type Call, TRANSPORT, Transport } from "./transport.js";
import { batches, pathOf, selected } from "./values.js";

export { AcquaintError };
export { type PreferenceAnswer, PreferenceCache } from "./cache/preference-cache.js";
export type * from "./models.js";
export type * from "./options.js";

const LOOKUP_KEYS_MAX = 1_000;
const LOOKUP_INTERACTIONS_MAX = 5_000;
const POLL_PAUSE_MS = 200;
/** The seconds that a node gives an export by default. That of a person reads the whole workspace. */
const EXPORT_S_MAX = 6 * 3600;
const CLOSING_EVENTS = new Map<MatterKind, string>([
  ["promise", "Promise Kept"],
  ["ticket", "Ticket Solved"],
  ["feedback", "Feedback Addressed"],
]);

/**
 * A client of one node.
 *
 * It repeats a request only if the node was unreachable or overloaded. All attempts of a message,
 * a preference or a consent are one write, which replaces nothing that was stated meanwhile.
 * `record` and `closeMatter` are repeated only after the status 429, which stores nothing.
 */
export class Client extends ExperienceCalls {
  readonly #transport: Transport;

  constructor(url: string, options: ClientOptions = {}) {
    const transport = new Transport(url, options);
    super(transport);
    this.#transport = transport;
  }

  get [TRANSPORT](): Transport {
    return this.#transport;
  }

  /** The profile of the customer with an identifier such as `email:ada@example.com`. */
  lookup(key: string, options: ProfileOptions = {}): Promise<ProfileBody> {
    const { asOf, ...rest } = options;
    return this.#request("GET", profile(key), { query: { ...rest, as_of: asOf } });
  }

  /** The values that a trait has had, latest first. */
  traitHistory(
    key: string,
    name: string,
    options: TraitHistoryOptions = {},
  ): Promise<TraitHistoryBody> {
    return this.#request("GET", profile(key, "traits", name, "history"), { query: options });
  }

  /** The `profile` or the `error` of each of any number of keys. */
  async lookupMany(keys: readonly string[], options: LookupManyOptions = {}): Promise<LookupBody> {
    const fitting = Math.floor(LOOKUP_INTERACTIONS_MAX / (options.interactions || 1));
    const size = Math.max(1, Math.min(LOOKUP_KEYS_MAX, fitting));
    const [topic, scope] = [options.topic?.toString(), options.scope?.toString()];
    const { proof, ...rest } = options;
    const all: LookupBody = { answers: [] };
    for (let start = 0; start < keys.length; start += size) {
      const body = { ...rest, topic, scope, keys: keys.slice(start, start + size) };
      const call = { query: { proof }, body };
      const { answers } = await this.#request<LookupBody>("POST", "/v1/profiles/lookup", call);
      all.answers.push(...answers);
    }
    return all;
  }

  /** The facts that matter in a conversation, in at most `budget` tokens. */
  context(key: string, options: ContextOptions = {}): Promise<ContextBody> {
    return this.#request("GET", profile(key, "context"), { query: options });
  }

  /** A short-lived token for the customer with an identifier. With it, the key is `me`. */
  createCustomerToken(
    customer: string,
    options: Omit<CustomerTokenRequest, "customer"> = {},
  ): Promise<CustomerTokenBody> {
    return this.#request("POST", "/v1/customer-tokens", { body: { ...options, customer } });
  }

  /** The preferences and consents; with scopes, those in force there. */
  preferences(key: string, options: PreferencesOptions = {}): Promise<PreferencesBody> {
    const query = { ...options, computed: selected(options.computed) };
    return this.#request("GET", profile(key, "preferences"), { query });
  }

  /** A page of the feed of changes. It needs the scope `changes:read` or `export`. */
  changes(options: ChangesOptions = {}): Promise<ChangesBody> {
    return readChanges(this.#transport, options);
  }

  /**
   * The pages after `cursor`, until `signal` is aborted. After `wait` quiet seconds, by default 20,
   * a page is empty. An error ends it. After `cursor_expired` or `invalid_token`, begin without a
   * cursor.
   */
  followChanges(options: ChangesOptions = {}): AsyncGenerator<ChangesBody, void> {
    return followChanges(this.#transport, options);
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
    options: { expiresAt?: Time } = {},
  ): Promise<StatedBody> {
    const body = { granted, ...options };
    return this.#request("PUT", profile(key, "consents", purpose), { body });
  }

  /** The customers that match a query, best first. */
  search(query: string, options: SearchOptions = {}): Promise<SearchBody> {
    return this.#request("GET", "/v1/search", { query: { ...options, q: query } });
  }

  /** The customers who may be the person with these traits, the most likely first. */
  match(traits: Record<string, unknown>, options: MatchOptions = {}): Promise<MatchesBody> {
    const { above, limit, ...query } = options;
    return this.#request("POST", "/v1/match", { query, body: { traits, above, limit } });
  }

  /** A page of the likely duplicates, the most likely first. */
  duplicates(options: MatchOptions & PageOptions = {}): Promise<DuplicatesBody> {
    return this.#request("GET", "/v1/duplicates", { query: options });
  }

  /** A page of the merges, the doubtful ones first. Only a missing `next` ends the list. */
  merges(options: PageOptions & { recent?: boolean } = {}): Promise<MergesBody> {
    return this.#request("GET", "/v1/identity/merges", { query: { ...options } });
  }

  /** The pairs that `mergeDuplicates` would merge, and those that it would leave. */
  previewDuplicates(above?: number, accept?: string[]): Promise<BulkMergeBody> {
    return this.#mergeSteps("preview", { above, accept });
  }

  /** Merges the pairs that no reason outside `accept` holds. `undoMergeRun` takes its `run`. */
  mergeDuplicates(above?: number, accept?: string[]): Promise<BulkMergeBody> {
    return this.#mergeSteps("runs", { above, accept });
  }

  /** Undoes a whole bulk merge. */
  async undoMergeRun(run: string): Promise<MergeRunBody> {
    const left = await this.#request<MergeRunBody>("DELETE", pathOf("duplicates", "runs", run), {});
    return left.links ? this.undoMergeRun(run) : left;
  }

  async #mergeSteps(route: string, body: BulkMergeRequest): Promise<BulkMergeBody> {
    // A repeated first step would begin a second run.
    const call = { body, once: route === "runs" && !body.page };
    const path = pathOf("duplicates", route);
    const { next, ...step } = await this.#request<BulkMergeBody>("POST", path, call);
    if (!next) return step;
    const { merged, held, ...rest } = await this.#mergeSteps(route, { ...body, page: next });
    return { ...step, ...rest, merged: step.merged.concat(merged), held: step.held.concat(held) };
  }

  /** The interactions, latest first, or those that fit `q` best. */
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

  /** All that is held on a person. */
  exportSubject(key: string, query: SubjectOptions = {}): Promise<SubjectBody> {
    return this.#request("GET", profile(key, "export"), { query, wait: EXPORT_S_MAX });
  }

  /** The same as an HTML page that the person can read. */
  exportSubjectPage(key: string, options: SubjectOptions = {}): Promise<string> {
    const query = { ...options, format: "html" };
    return this.#request("GET", profile(key, "export"), { query, isPage: true, wait: EXPORT_S_MAX });
  }

  /** The signed report on two customers who were one. By default `b` has left `a` last. */
  wrongMerge(a: string, b?: string): Promise<WrongMergeBody> {
    return this.#request("GET", "/v1/identity/wrong-merge", { query: { a, b } });
  }

  /** What `erase` would remove. */
  previewErasure(
    keys: string | string[],
    { mode }: { mode?: ErasureMode } = {},
  ): Promise<ErasurePreviewBody> {
    return this.#request("POST", "/v1/erasures/preview", { body: { keys: [keys].flat(), mode } });
  }

  /** Erases the person with this key, or these keys, and returns the receipt. */
  async erase(keys: string | string[], options: EraseOptions = {}): Promise<ErasureBody> {
    const { id = crypto.randomUUID(), mode, wait } = options;
    const body = { keys: [keys].flat(), mode };
    let receipt = await this.#request<ErasureBody>("PUT", pathOf("erasures", id), { body });
    while (wait) {
      const step = receipt.status === "pending" ? receipt.answers : receipt.search;
      if (!step || step.done) break;
      if (receipt.overdue && Date.parse(step.due) <= Date.now()) {
        throw new Error(`the erasure ${id} is overdue, and continues`);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_PAUSE_MS));
      receipt = await this.erasure(id);
    }
    return receipt;
  }

  /** The signed receipt of an erasure. */
  erasure(id: string): Promise<ErasureBody> {
    return this.#request("GET", pathOf("erasures", id), {});
  }

  /** A page of receipts, newest first. */
  erasures(query: ErasuresOptions = {}): Promise<ErasuresBody> {
    return this.#request("GET", "/v1/erasures", { query });
  }

  /** Accepts new messages of a suppressed person again. */
  liftSuppression(id: string): Promise<ErasureBody> {
    return this.#request("DELETE", pathOf("erasures", id, "suppression"), {});
  }

  /** Declares the profiles that a page connects with an erased person to be other people. */
  dismissClaimants(id: string): Promise<ErasureBody> {
    return this.#request("DELETE", pathOf("erasures", id, "claimants"), {});
  }

  /** The language model, its lag, the tokens of today, and the progress of the history. */
  annotation(): Promise<AnnotationStatusBody> {
    return this.#request("GET", "/v1/annotation", {});
  }

  /** The volume of the stored texts without an annotation. It sends nothing. */
  previewAnnotationHistory(body: AnnotationHistoryRequest = {}): Promise<AnnotationPreviewBody> {
    return this.#request("POST", "/v1/annotation/history/preview", { body });
  }

  /** Begins to send the stored texts to the model: all, or those of `{ days: 90 }`. */
  annotateHistory(body: AnnotationHistoryRequest = {}): Promise<AnnotationStatusBody> {
    return this.#request("POST", "/v1/annotation/history", { body });
  }

  /** Stops sending stored texts. */
  cancelAnnotationHistory(): Promise<AnnotationStatusBody> {
    return this.#request("DELETE", "/v1/annotation/history", {});
  }

  /** The periods after which interactions are removed, and the latest sweep. */
  retention(): Promise<RetentionBody> {
    return this.#request("GET", "/v1/retention", {});
  }

  /** What periods such as `{ interactionsDays: 730 }` would remove now. */
  previewRetention(policy: RetentionPolicy): Promise<RetentionPreviewBody> {
    return this.#request("POST", "/v1/retention/preview", { body: policy });
  }

  /** Replaces the periods. Data without a period is kept. */
  setRetention(policy: RetentionPolicy): Promise<RetentionBody> {
    return this.#request("PUT", "/v1/retention", { body: policy });
  }

  /** The runs of imports in a part of the workspace. The counts of all pages add up. */
  importRuns(query: { page?: string } = {}): Promise<ImportRunsBody> {
    return this.#request("GET", "/v1/imports", { query });
  }

  /** Deletes the next messages of an import's run. Repeat it with `next` as the page. */
  undoImport(run: string, body: ImportUndoRequest = {}): Promise<ImportUndoBody> {
    return this.#request("POST", pathOf("imports", run, "undo"), { body });
  }

  /** A page of the refusals that remain of an undone run. */
  keptRefusals(run: string, query: { page?: string } = {}): Promise<KeptRefusalsBody> {
    return this.#request("GET", pathOf("imports", run, "refusals"), { query });
  }

  /** Sends an event. It is part of the profile when the promise resolves. */
  track(message: TrackMessage): Promise<TrackingAnswer> {
    return this.#send("track", message);
  }

  /** Sends traits of a customer, such as `email`, which is an identifier, too. */
  identify(message: IdentifyMessage): Promise<TrackingAnswer> {
    return this.#send("identify", message);
  }

  /**
   * Sends any number of messages. Each has a verdict, and a rejected one is no error. The position
   * includes them all.
   */
  async batch(messages: Iterable<AnyMessage>): Promise<TrackingAnswer> {
    const complete = Array.from(messages, (message) => {
      return { ...message, messageId: message.messageId ?? crypto.randomUUID() };
    });
    const began = new Date();
    const all: TrackingAnswer = { success: true, verdicts: [], position: "" };
    try {
      for (const batch of batches(complete)) {
        const query = { extends: all.position || undefined };
        const call = { query, body: { batch }, isMessage: true };
        const sent = await this.#request<TrackingAnswer>("POST", "/v1/batch", call);
        all.verdicts.push(...sent.verdicts);
        all.position = sent.position;
      }
    } catch (error) {
      const unsent = complete.slice(all.verdicts.length);
      if (error instanceof AcquaintError) error.unsent = unsent.map((one) => dated(one, began));
      throw error;
    }
    return all;
  }

  async #send(type: AnyMessage["type"], message: MessageOptions): Promise<TrackingAnswer> {
    const sent = await this.batch([{ ...message, type }]);
    // The routes of single messages have this error; a batch only has the verdict.
    const rejected = sent.verdicts.find(({ verdict }) => verdict === "rejected");
    if (rejected) throw new AcquaintError(400, "invalid_message", rejected.detail ?? "rejected");
    return sent;
  }

  #request<T>(method: string, path: string, call: Call): Promise<T> {
    return this.#transport.request(method, path, call);
  }
}

/** A grant that is sent again later keeps its time, so that it lifts no opt-out since. */
function dated(message: AnyMessage, began: Date): AnyMessage {
  const { event, properties } = message as Partial<TrackMessage>;
  const isGrant = properties?.["granted"] === true;
  const isBanner = String(event).startsWith("Segment Consent Preference");
  return isGrant || isBanner ? { ...message, timestamp: message.timestamp ?? began } : message;
}

function profile(...segments: string[]): string {
  return pathOf("profiles", ...segments);
}
