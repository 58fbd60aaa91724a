// The feed of changes.

import type { ChangesBody } from "./models.js";
import type { ChangesOptions } from "./options.js";
import { sleep, type Transport } from "./transport.js";
import { selected } from "./values.js";

/** Without it, a node that is catching up would get one request after the other. */
export const POLL_PAUSE_MS = 100;
const WAIT_SECONDS = 20;

/** One page. */
export function readChanges(
  transport: Transport,
  options: ChangesOptions,
): Promise<ChangesBody> {
  const { derived, maxStaleness, signal, ...rest } = options;
  const query = { ...rest, derived: selected(derived), max_staleness: maxStaleness };
  return transport.request("GET", "/v1/changes", { query, signal, wait: rest.wait });
}

/** One page after the other, until the signal is aborted. */
export async function* followChanges(
  transport: Transport,
  options: ChangesOptions,
): AsyncGenerator<ChangesBody, void> {
  const { signal, wait = WAIT_SECONDS } = options;
  let { cursor } = options;
  while (true) {
    let page: ChangesBody;
    try {
      page = await readChanges(transport, { ...options, cursor, wait: cursor ? wait : undefined });
    } catch (error) {
      if (signal?.aborted) return;
      throw error;
    }
    cursor = page.cursor;
    const isEmpty = page.changes.length === 0;
    yield page;
    if (isEmpty) await sleep(POLL_PAUSE_MS, signal);
  }
}
