// A cache of preferences that follows the feed of changes.
//
// `Entries` decides what may be served, `Follower` applies the feed to it, and `PreferenceCache`
// reads what is missing from the `Nodes`.

import type { Client } from "../index.js";
import type { PreferencesBody } from "../models.js";
import type { PreferenceCacheOptions } from "../options.js";
import { AcquaintError, TRANSPORT } from "../transport.js";
import { pathOf, selected, toJson } from "../values.js";
import { type Content, Entries, type Outcome, Read } from "./entries.js";
import { Follower } from "./follower.js";
import { asFailure, Nodes } from "./nodes.js";
import { Slots } from "./slots.js";

const READS_MAX = 32;
/** A quiet feed confirms the entries about every second, as of 1.5 seconds before. */
const STALENESS_MS_MIN = 3_000;
/** A longer timer would end at once. */
const DEADLINE_MS_MAX = 2 ** 31 - 1;

type Segments = PreferenceCacheOptions["segments"];
type Computed = PreferenceCacheOptions["computed"];
/** An answer has the members for which its cache has an option. */
type IfAsked<Option, Members> = Option extends false | undefined ? object : Members;

/** Preferences, which the caller may change. */
export interface PreferenceAnswer<S extends Segments = Segments, C extends Computed = Computed> {
  body: PreferencesBody &
    Required<Pick<PreferencesBody, "defaults">> &
    IfAsked<S, { segments: string[] }> &
    IfAsked<C, { computed: Record<string, unknown> }>;
  source: "cache" | "store" | "default";
  /** The reason of a default. */
  error?: AcquaintError;
}

/**
 * The preferences of recent customers, never older than `maxStaleness`.
 *
 * The clients are of nodes of one cluster. Their token needs `profiles:read` and `changes:read`.
 */
export class PreferenceCache<S extends Segments = Segments, C extends Computed = Computed> {
  readonly #nodes: Nodes;
  readonly #entries: Entries;
  readonly #follower: Follower;
  readonly #slots = new Slots(READS_MAX);
  readonly #deadline: number;
  readonly #query: object;
  readonly #empty: PreferencesBody;
  readonly #default: string;

  constructor(
    clients: Client | readonly Client[],
    options: PreferenceCacheOptions & { segments?: S; computed?: C } = {},
  ) {
    const { maxEntries = 10_000, maxStaleness = 5_000, deadline = 200 } = options;
    this.#nodes = new Nodes([clients].flat().map((client) => client[TRANSPORT]));
    if (this.#nodes.count === 0) throw new RangeError("invalid clients: expected at least one");
    if (!(maxEntries >= 1)) throw new RangeError("invalid maxEntries: expected at least 1");
    if (!(maxStaleness >= STALENESS_MS_MIN)) {
      throw new RangeError("invalid maxStaleness: expected at least 3,000 milliseconds");
    }
    if (!(deadline >= 0 && deadline <= DEADLINE_MS_MAX)) {
      throw new RangeError("invalid deadline: expected from 0 to 2,147,483,647 milliseconds");
    }
    this.#deadline = deadline;
    const { topic, scope, purpose, proof } = options;
    const [segments, computed] = [selected(options.segments), selected(options.computed)];
    this.#query = { topic, scope, purpose, segments, computed, proof };
    const parts = { ...(segments && { segments: [] }), ...(computed && { computed: {} }) };
    this.#empty = { preferences: [], consents: [], defaults: {}, pending: false, ...parts };
    this.#default = toJson({ ...this.#empty, ...options.default });
    // Only a derived feed reports a change of the workspace's default preferences.
    const derived = segments || computed ? Object.keys(parts) : ["computed"];
    this.#entries = new Entries(maxEntries, maxStaleness);
    this.#follower = new Follower(this.#nodes, this.#entries, { derived, purpose });
  }

  /**
   * The preferences of a customer within the deadline. A fault of the store is no rejection.
   *
   * An unknown key has the empty answer. A read that is late still fills the cache.
   */
  async get(key: string): Promise<PreferenceAnswer<S, C>> {
    const found = this.#find(key);
    if (found && !(found instanceof Read)) return { body: JSON.parse(found.text), source: "cache" };
    let timer: ReturnType<typeof setTimeout> | undefined;
    const late = new Promise<undefined>((resolve) => {
      timer = setTimeout(() => resolve(undefined), this.#deadline);
    });
    try {
      return await this.#miss(key, late);
    } finally {
      clearTimeout(timer);
    }
  }

  /**
   * Makes each later `get` of this key include all writes that are acknowledged by now. Other keys
   * of the customer, and other processes, follow with the feed.
   */
  forget(key: string): void {
    this.#entries.forget(key, performance.now());
  }

  /** The number of entries. */
  get size(): number {
    return this.#entries.size;
  }

  /** The error of the last poll of the feed, such as that of a missing scope. */
  get feedError(): AcquaintError | undefined {
    return this.#follower.error;
  }

  /** Ends the feed and the reads in flight. `get` still works, with entries that soon expire. */
  close(): void {
    this.#follower.stop();
    const closed = new AcquaintError(0, "closed", "the cache was closed");
    for (const read of this.#entries.reads) read.ending.abort(closed);
  }

  #find(key: string): Content | Read | undefined {
    return this.#entries.find(key, performance.now(), Date.now());
  }

  async #miss(key: string, late: Promise<undefined>): Promise<PreferenceAnswer<S, C>> {
    const [path, wall] = [pathOf("profiles", key, "preferences"), Date.now()];
    while (true) {
      let found = this.#find(key);
      let isOwn = false;
      if (!found) {
        if (!(await this.#slots.acquire(late))) break;
        // Another caller can have begun a read meanwhile.
        found = this.#find(key);
        if (found) this.#slots.release();
        else [found, isOwn] = [this.#begin(key, path), true];
      }
      if (!(found instanceof Read)) return { body: JSON.parse(found.text), source: "cache" };
      const outcome = await Promise.race([found.outcome, late]);
      if (!outcome) {
        if (isOwn) this.#nodes.leave(found.node);
        break;
      }
      if (outcome instanceof AcquaintError) return this.#fallBack(outcome);
      // The read of another caller can have expired before this call.
      if (isOwn || wall < outcome.wallUntil) {
        return { body: JSON.parse(outcome.text), source: "store" };
      }
    }
    const message = `no answer within ${this.#deadline} ms`;
    return this.#fallBack(new AcquaintError(0, "deadline_exceeded", message));
  }

  #begin(key: string, path: string): Read {
    const read = this.#entries.begin(key, performance.now());
    void this.#read(read, path).then((outcome) => {
      this.#entries.finish(read, outcome);
      this.#slots.release();
      read.resolve(outcome);
    });
    return read;
  }

  /** Asks one node after the other. */
  async #read(read: Read, path: string): Promise<Outcome> {
    const query = { ...this.#query, after: read.after, max_staleness: read.staleness };
    const call = { query, signal: read.ending.signal };
    const { current: first, count } = this.#nodes;
    for (let step = 0; ; step += 1) {
      read.node = (first + step) % count;
      try {
        return this.#content(await this.#nodes.transport(read.node).request("GET", path, call));
      } catch (error) {
        const failure = asFailure(error);
        const { code, status } = failure;
        if (code === "profile_not_found") return this.#content(this.#empty);
        const isRefusal = status >= 400 && status < 500 && ![408, 429].includes(status);
        if (isRefusal || call.signal.aborted) return failure;
        this.#nodes.leave(read.node);
        if (step + 1 === count) return failure;
      }
    }
  }

  #content(body: PreferencesBody): Content {
    if (typeof body.pending !== "boolean") throw new TypeError("it has no preferences");
    const given = Object.entries(body).filter(([, value]) => value !== null);
    return {
      text: JSON.stringify({ ...this.#empty, ...Object.fromEntries(given) }),
      id: body.id ?? undefined,
      isPending: body.pending,
      wallUntil: body.validUntil ? Date.parse(body.validUntil) : Infinity,
    };
  }

  #fallBack(error: AcquaintError): PreferenceAnswer<S, C> {
    return { body: JSON.parse(this.#default), source: "default", error };
  }
}
