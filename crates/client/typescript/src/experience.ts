// The calls of the client for accounts, computed traits, segments and measures.

import type {
  AccountBody,
  AccountsBody,
  CatalogBody,
  CommentsBody,
  ComputedTraitBody,
  ComputedTraitRequest,
  ComputedTraitsBody,
  DeliveriesBody,
  DeliveryBody,
  ExperienceBody,
  ForecastBody,
  JourneyBody,
  MeasureBody,
  MeasuresBody,
  MembersBody,
  MembershipBody,
  OptOutsBody,
  PersonaBody,
  QueueName,
  QueuesBody,
  RankingBody,
  SegmentBody,
  SegmentRequest,
  SegmentsBody,
  TransitionsBody,
  WebhookSecretBody,
} from "./models.js";
import type {
  AccountOptions,
  AccountsOptions,
  ForecastOptions,
  MeasureCustomersOptions,
  MeasureOptions,
  MembersOptions,
  PageOptions,
  PopulationOptions,
  ReadOptions,
  TransitionsOptions,
} from "./options.js";
import type { Call, Transport } from "./transport.js";
import { day, inDays, pathOf } from "./values.js";

/** A part of `Client`. */
export class ExperienceCalls {
  readonly #transport: Transport;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** A page of the accounts. A filtered page can be empty and still have a `next`. */
  accounts(query: AccountsOptions = {}): Promise<AccountsBody> {
    return this.#request("GET", pathOf("accounts"), { query });
  }

  /** An account with a page of its members. */
  account(id: string, query: AccountOptions = {}): Promise<AccountBody> {
    return this.#request("GET", pathOf("accounts", id), { query });
  }

  /** The definitions of the computed traits. */
  computedTraits(query: ReadOptions = {}): Promise<ComputedTraitsBody> {
    return this.#request("GET", pathOf("computed-traits"), { query });
  }

  /** The definition of a computed trait. */
  computedTrait(name: string, query: ReadOptions = {}): Promise<ComputedTraitBody> {
    return this.#request("GET", pathOf("computed-traits", name), { query });
  }

  /** Creates or replaces a computed trait, which then covers the stored history. */
  putComputedTrait(name: string, definition: ComputedTraitRequest): Promise<ComputedTraitBody> {
    return this.#request("PUT", pathOf("computed-traits", name), { body: definition });
  }

  /** Deletes a computed trait that no condition uses. */
  deleteComputedTrait(name: string): Promise<void> {
    return this.#request("DELETE", pathOf("computed-traits", name), { once: true });
  }

  /** The segments with the numbers of their members. */
  segments(query: ReadOptions = {}): Promise<SegmentsBody> {
    return this.#request("GET", pathOf("segments"), { query });
  }

  /** A segment with the number of its members. */
  segment(name: string, query: ReadOptions = {}): Promise<SegmentBody> {
    return this.#request("GET", pathOf("segments", name), { query });
  }

  /** A page of the members with the consent of the segment, or of `all`. */
  members(name: string, query: MembersOptions & PageOptions = {}): Promise<MembersBody> {
    return this.#request("GET", pathOf("segments", name, "members"), { query });
  }

  /** The typical channels, categories, friction and answers of the members. */
  persona(name: string, query: ReadOptions = {}): Promise<PersonaBody> {
    return this.#request("GET", pathOf("segments", name, "persona"), { query });
  }

  /** Returns the names and values that a condition can compare, counted in a sample. */
  catalog(query: ReadOptions = {}): Promise<CatalogBody> {
    return this.#request("GET", pathOf("catalog"), { query });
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
    return this.#request("GET", pathOf("measures"), { query: inDays(query) });
  }

  /** A measure such as `nps`, with its groups `by` day, channel or the like. */
  measure(name: string, query: MeasureOptions = {}): Promise<MeasureBody> {
    return this.#request("GET", pathOf("measures", name), { query: inDays(query) });
  }

  /** A page of the customers behind a measure, or behind a group or a class of it. */
  measureCustomers(name: string, query: MeasureCustomersOptions = {}): Promise<MembersBody> {
    return this.#request("GET", pathOf("measures", name, "customers"), { query: inDays(query) });
  }

  /** The same in an order, each with their value and comment. */
  measureRanking(
    name: string,
    order: "highest" | "lowest" | "newest" | "oldest",
    query: MeasureCustomersOptions = {},
  ): Promise<RankingBody> {
    const path = pathOf("measures", name, "customers", order);
    return this.#request("GET", path, { query: inDays(query) });
  }

  /** The stages of a population, the steps between them, and the touchpoints. */
  journey(query: PopulationOptions = {}): Promise<JourneyBody> {
    return this.#request("GET", pathOf("journey"), { query: inDays(query) });
  }

  /** The recent comments of dissatisfied customers. */
  comments(query: PopulationOptions = {}): Promise<CommentsBody> {
    return this.#request("GET", pathOf("comments"), { query: inDays(query) });
  }

  /** The sizes of the queues, and a page of the one with this name, oldest first. */
  queues(name?: QueueName, options: PageOptions = {}): Promise<QueuesBody> {
    return this.#request("GET", pathOf("queues"), { query: { ...options, name } });
  }

  /** The customers whose messages read like opt-outs, oldest first. */
  optOuts(options: PageOptions = {}): Promise<OptOutsBody> {
    return this.#request("GET", pathOf("queues", "opt-outs"), { query: { ...options } });
  }

  /** The whole list as CSV. */
  membersCsv(name: string, options: MembersOptions = {}): Promise<string> {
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

  /** Sends a signed message without changes. A failed attempt has an `error`. */
  testWebhook(id: string): Promise<DeliveryBody> {
    return this.#request("POST", pathOf("webhooks", id, "test"), { once: true });
  }

  /** The latest attempts to send to a webhook, newest first. */
  webhookDeliveries(id: string): Promise<DeliveriesBody> {
    return this.#request("GET", pathOf("webhooks", id, "deliveries"), {});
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
  fitForecast(options: ForecastOptions = {}): Promise<ForecastBody> {
    const body = { ...options, until: day(options.until) };
    return this.#request("POST", "/v1/experience/forecast", { body });
  }

  #request<T>(method: string, path: string, call: Call): Promise<T> {
    return this.#transport.request(method, path, call);
  }
}
