// The loop that applies the feed of changes to the entries of a cache.

import { POLL_PAUSE_MS } from "../changes.js";
import type { ChangesBody } from "../models.js";
import type { AcquaintError } from "../transport.js";
import { type Entries, NODE_STALENESS_MS } from "./entries.js";
import { asFailure, type Nodes } from "./nodes.js";

/** A quiet feed proves that the entries are current only when a poll ends, so a poll is short. */
const WAIT_SECONDS = 1;
const PAGE_CHANGES_MAX = 1_000;
const BACKOFF_MS_MAX = 1_000;
const LOST_CURSOR_CODES = ["cursor_expired", "invalid_token", "token_mismatch"];

/** Polls from its creation until `stop`. */
export class Follower {
  /** The error of the last poll. */
  error: AcquaintError | undefined;
  readonly #stopping = new AbortController();
  #cursor: string | undefined;

  constructor(
    readonly nodes: Nodes,
    readonly entries: Entries,
    readonly query: { derived: string[]; purpose: string | undefined },
  ) {
    void this.#run();
  }

  stop(): void {
    this.#stopping.abort();
  }

  async #run(): Promise<void> {
    let backoff = POLL_PAUSE_MS;
    while (true) {
      const node = this.nodes.current;
      let pause: number;
      try {
        [pause, backoff] = [await this.#poll(node), POLL_PAUSE_MS];
        this.error = undefined;
      } catch (error) {
        if (this.#stopping.signal.aborted) return;
        this.error = asFailure(error);
        if (LOST_CURSOR_CODES.includes(this.error.code)) {
          this.#cursor = undefined;
          this.entries.startAgain();
        }
        this.nodes.leave(node);
        [pause, backoff] = [backoff, Math.min(2 * backoff, BACKOFF_MS_MAX)];
      }
      await idle(pause);
    }
  }

  /** Applies the next page, and returns the pause after it. */
  async #poll(node: number): Promise<number> {
    const sent = performance.now();
    const query = {
      ...this.query,
      cursor: this.#cursor,
      wait: this.#cursor ? WAIT_SECONDS : undefined,
      limit: PAGE_CHANGES_MAX,
      max_staleness: NODE_STALENESS_MS,
    };
    const call = { query, signal: this.#stopping.signal };
    const transport = this.nodes.transport(node);
    const page = await transport.request<ChangesBody>("GET", "/v1/changes", call);
    this.entries.apply(page, sent);
    this.#cursor = page.cursor;
    return page.more && page.changes.length > 0 ? 0 : POLL_PAUSE_MS;
  }
}

/** A pause in which Node.js exits if the process has no other work. */
function idle(milliseconds: number): Promise<void> {
  return new Promise((resolve) => {
    const timer: unknown = setTimeout(resolve, milliseconds);
    (timer as { unref?(): void }).unref?.();
  });
}
