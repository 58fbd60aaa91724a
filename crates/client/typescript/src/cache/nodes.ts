// The nodes of a cache. It stays with one until that fails.

import { AcquaintError, type Transport } from "../transport.js";

/** The time after which a request leaves a node that hangs. */
const TIMEOUT_MS = 3_000;

/** Transports that make one short attempt, because the next node is the retry. */
export class Nodes {
  current = 0;
  readonly #transports: Transport[];

  constructor(transports: Transport[]) {
    this.#transports = transports.map((transport) => transport.withOneAttempt(TIMEOUT_MS));
  }

  get count(): number {
    return this.#transports.length;
  }

  transport(node: number): Transport {
    return this.#transports[node]!;
  }

  /** Moves on from a node. Several requests that fail there together move on once. */
  leave(node: number): void {
    if (this.current === node) this.current = (node + 1) % this.count;
  }
}

/** The error of a request. A proxy can respond with the status 200 and any body. */
export function asFailure(cause: unknown): AcquaintError {
  if (cause instanceof AcquaintError) return cause;
  return new AcquaintError(0, "invalid_response", `cannot read the response: ${cause}`, { cause });
}
