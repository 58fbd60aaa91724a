// The entries of a cache, and the rules for their age. Times are monotonic unless named `wall`.
//
// - A read includes the last applied page, so every later change of its customer reaches the cache.
//   Such an entry is *followed*: it is as fresh as the feed.
// - The feed names only profile ids. An answer without a settled id, or from before the first page,
//   is not followed, and lives for a second.
// - A read that a change has overtaken is not stored.

import type { ChangesBody } from "../models.js";
import { AcquaintError } from "../transport.js";

/** The `max_staleness` of each request. With it, a node rarely has to ask the leaders. */
export const NODE_STALENESS_MS = 500;
const UNFOLLOWED_MS_MAX = 1_000;

/** An answer of the store. It is JSON, so that each caller gets a copy. */
export interface Content {
  text: string;
  id?: string;
  isPending: boolean;
  wallUntil: number;
}

export type Outcome = Content | AcquaintError;

/** A read in flight. */
export class Read {
  node = 0;
  isOutdated = false;
  readonly changed: Set<string>[] = [];
  readonly ending = new AbortController();
  readonly outcome: Promise<Outcome>;
  resolve!: (outcome: Outcome) => void;

  constructor(
    readonly key: string,
    readonly began: number,
    readonly after: string | undefined,
    readonly staleness: number,
  ) {
    this.outcome = new Promise((resolve) => (this.resolve = resolve));
  }
}

interface Entry {
  content: Content;
  began: number;
  isFollowed: boolean;
}

/** At most `entriesMax` answers by key. */
export class Entries {
  readonly reads = new Set<Read>();
  readonly #entries = new Map<string, Entry>();
  readonly #keysById = new Map<string, Set<string>>();
  #position: string | undefined;
  #verifiedAt = -Infinity;
  #forgotAt = -Infinity;

  constructor(
    readonly entriesMax: number,
    readonly maxStaleness: number,
  ) {}

  get size(): number {
    return this.#entries.size;
  }

  /** The answer that may be served, or else a read that may be shared. */
  find(key: string, now: number, wall: number): Content | Read | undefined {
    const entry = this.#entries.get(key);
    if (entry && wall < entry.content.wallUntil && this.#isFresh(entry, now)) {
      this.#entries.delete(key);
      this.#entries.set(key, entry);
      return entry.content;
    }
    for (const read of this.reads) {
      const isCurrent = read.key === key && !read.isOutdated && read.changed.length === 0;
      if (isCurrent && now - (read.began - NODE_STALENESS_MS) < this.maxStaleness) return read;
    }
    return undefined;
  }

  /** Registers a read, which includes all that was acknowledged before the last `forget`. */
  begin(key: string, now: number): Read {
    const staleness = Math.min(NODE_STALENESS_MS, Math.floor(now - this.#forgotAt));
    const read = new Read(key, now, this.#position, staleness);
    this.reads.add(read);
    return read;
  }

  /** Stores the outcome of a read, unless something newer is known. */
  finish(read: Read, content: Outcome): void {
    const { key, began } = read;
    this.reads.delete(read);
    if (content instanceof AcquaintError) return;
    if ((this.#entries.get(key)?.began ?? began) > began) return;
    this.#remove(key);
    const { id } = content;
    if (read.isOutdated || (id && read.changed.some((ids) => ids.has(id)))) return;
    const isFollowed = Boolean(read.after && id && !content.isPending);
    this.#entries.set(key, { content, began, isFollowed });
    if (id) this.#keysById.set(id, (this.#keysById.get(id) ?? new Set<string>()).add(key));
    for (const oldest of this.#entries.keys()) {
      if (this.size <= this.entriesMax) break;
      this.#remove(oldest);
    }
  }

  /** Applies the page that was requested at the time `sent`. */
  apply(page: ChangesBody, sent: number): void {
    if (page.changes.some(({ kind }) => kind === "everything")) this.#clear();
    const ids = new Set(page.changes.flatMap((change) => [...change.old, ...change.new]));
    for (const id of ids) this.#keysById.get(id)?.forEach((key) => this.#remove(key));
    if (ids.size > 0) for (const read of this.reads) read.changed.push(ids);
    this.#position = page.position;
    if (!page.more) this.#verifiedAt = sent - NODE_STALENESS_MS;
  }

  /** Drops all, because the feed has a gap. */
  startAgain(): void {
    this.#clear();
    this.#position = undefined;
  }

  /** Drops the answer of a key, and those on their way. */
  forget(key: string, now: number): void {
    this.#remove(key);
    this.#forgotAt = now;
    for (const read of this.reads) read.isOutdated ||= read.key === key;
  }

  #isFresh({ began, isFollowed }: Entry, now: number): boolean {
    if (!isFollowed) return now - began < UNFOLLOWED_MS_MAX;
    return now - Math.max(began - NODE_STALENESS_MS, this.#verifiedAt) < this.maxStaleness;
  }

  #clear(): void {
    this.#entries.clear();
    this.#keysById.clear();
    for (const read of this.reads) read.isOutdated = true;
  }

  #remove(key: string): void {
    const id = this.#entries.get(key)?.content.id;
    this.#entries.delete(key);
    if (!id) return;
    const keys = this.#keysById.get(id);
    keys?.delete(key);
    if (keys?.size === 0) this.#keysById.delete(id);
  }
}
