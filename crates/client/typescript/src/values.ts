// The values of JavaScript in the forms of the API.

import type { PopulationOptions, Time } from "./options.js";

const BATCH_MESSAGES_MAX = 1_000;
const BATCH_BYTES_MAX = 500_000;

/** JSON. An invalid `Date` is an error: as `null`, it would delete a trait. */
export function toJson(body: unknown): string {
  return JSON.stringify(body, function (this: Record<string, unknown>, name, value: unknown) {
    const given = this[name];
    return given instanceof Date ? given.toISOString() : value;
  });
}

/** The parameters that have a value; lists are separated by commas. */
export function queryString(query: object): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined);
  const text = (value: unknown) => (value instanceof Date ? value.toISOString() : String(value));
  const all = new URLSearchParams(given.map(([name, value]) => [name, text(value)])).toString();
  return all && `?${all}`;
}

/** A parameter that is `true` or has names. Without any name, it is left out. */
export function selected(names: boolean | string | string[] | undefined): string | undefined {
  return (names && String(names)) || undefined;
}

/** The UTC day of a time. */
export function day<T>(time: Time | T): string | T {
  return time instanceof Date ? time.toISOString().slice(0, 10) : time;
}

/** The options of a population, whose period consists of days. */
export function inDays(options: PopulationOptions): PopulationOptions {
  return { ...options, from: day(options.from), to: day(options.to) };
}

/** Splits messages into the batches of at least one request. */
export function batches<T>(messages: T[]): T[][] {
  const encoder = new TextEncoder();
  let last: T[] = [];
  const all = [last];
  let bytes = 0;
  for (const message of messages) {
    const size = encoder.encode(toJson(message)).length;
    if (last.length === BATCH_MESSAGES_MAX || (bytes > 0 && bytes + size > BATCH_BYTES_MAX)) {
      all.push((last = []));
      bytes = 0;
    }
    last.push(message);
    bytes += size;
  }
  return all;
}

/** A path below `/v1`. A segment of dots would lead to another route. */
export function pathOf(...segments: string[]): string {
  if (segments.some((segment) => ["", ".", ".."].includes(segment))) {
    throw new TypeError("a key, name, topic or purpose is empty or consists of dots");
  }
  return ["/v1", ...segments.map(encodeURIComponent)].join("/");
}
