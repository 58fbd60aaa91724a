// The requests of a client, with their retries. `fetch` keeps the connections open.

import type { AnyMessage, ClientOptions } from "./options.js";
import { type Answer, TaggedAnswers } from "./tagged.js";
import { queryString, toJson } from "./values.js";

const RETRIED_STATUSES = [429, 502, 503, 504];
/** The longest pause before a retry, in milliseconds, also if `Retry-After` asks for more. */
const PAUSE_MAX = 20_000;

/** The key of a client's transport, for the other modules of this package. */
export const TRANSPORT = Symbol("transport");

/**
 * The error of a request.
 *
 * `code` is the stable code of the API, such as `profile_not_found`. Without any response, the
 * status is 0 and the code `unreachable`.
 */
export class AcquaintError extends Error {
  override readonly name = "AcquaintError";
  /** The messages without a verdict. `batch` sends them again without counting one twice. */
  unsent: AnyMessage[] = [];

  constructor(
    readonly status: number,
    readonly code: string,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

export interface Call {
  query?: object;
  body?: unknown;
  /** Whether the write key is used, if there is one. */
  isMessage?: boolean;
  /** Whether a second request would be stored a second time. */
  once?: boolean;
  /** Whether the response is a page instead of JSON. */
  isPage?: boolean;
  /** The seconds for which the node may hold the request. They extend the timeout. */
  wait?: number;
  /** Ends the request, which then throws the reason of the signal. */
  signal?: AbortSignal;
}

/** The address and the credentials of a client. */
export class Transport {
  readonly #url: string;
  readonly #options: ClientOptions;
  readonly #authorization: string | undefined;
  readonly #writeAuthorization: string | undefined;
  readonly #timeout: number;
  readonly #retries: number;
  readonly #tagged: TaggedAnswers;

  constructor(url: string, options: ClientOptions = {}) {
    const { token, writeKey, timeout = 10_000, retries = 3, cacheBytes = 8 << 20 } = options;
    if (!/^https?:\/\//.test(url)) {
      throw new TypeError("the URL must begin with http:// or https://");
    }
    this.#url = url.replace(/\/+$/, "");
    this.#options = { token, writeKey };
    this.#authorization = token ? `Bearer ${token}` : undefined;
    this.#writeAuthorization = writeKey ? `Basic ${btoa(`${writeKey}:`)}` : this.#authorization;
    this.#timeout = timeout;
    this.#retries = retries;
    this.#tagged = new TaggedAnswers(cacheBytes);
  }

  /** A transport to the same node that makes one attempt, and keeps no responses. */
  withOneAttempt(timeout: number): Transport {
    return new Transport(this.#url, { ...this.#options, timeout, retries: 0, cacheBytes: 0 });
  }

  async request<T>(method: string, path: string, call: Call): Promise<T> {
    const { query = {}, body } = call;
    const authorization = call.isMessage ? this.#writeAuthorization : this.#authorization;
    const url = this.#url + path + queryString(query);
    const headers: Record<string, string> = { Accept: "application/json" };
    if (authorization) headers["Authorization"] = authorization;
    const init: RequestInit = { method, headers };
    if (body !== undefined) {
      headers["Content-Type"] = "application/json";
      init.body = toJson(body);
    }
    if (method !== "GET") headers["Idempotency-Key"] = crypto.randomUUID();
    const began = performance.now();
    for (let attempt = 0; ; attempt += 1) {
      if (attempt && method !== "GET") {
        headers["Acquaint-Retry-Ms"] = String(Math.ceil(performance.now() - began));
      }
      call.signal?.throwIfAborted();
      const answer = await this.#attempt(url, init, call);
      call.signal?.throwIfAborted();
      if (!(answer instanceof AcquaintError) && answer.status < 300) {
        return (call.isPage ? answer.text : content(answer)) as T;
      }
      const failure = answer instanceof AcquaintError ? answer : apiError(answer);
      const isTemporary = failure.status === 0 || RETRIED_STATUSES.includes(failure.status);
      const isSafe = !call.once || failure.status === 429;
      if (!isTemporary || !isSafe || attempt >= this.#retries) throw failure;
      const wanted = "headers" in answer ? answer.headers.get("Retry-After") : null;
      await sleep(pause(attempt, wanted), call.signal);
    }
  }

  /** The response with its text, or the reason why there is none. */
  async #attempt(url: string, init: RequestInit, call: Call): Promise<Answer | AcquaintError> {
    const known = init.method === "GET" ? this.#tagged.get(url) : undefined;
    // With `AbortSignal.any`, a long-lived signal would retain each of its results.
    const ending = new AbortController();
    const end = (event: Event) => ending.abort((event.target as AbortSignal).reason);
    let timeout: AbortSignal | undefined;
    try {
      const headers = new Headers(init.headers);
      const tag = known?.headers.get("ETag");
      if (tag) headers.set("If-None-Match", tag);
      timeout = AbortSignal.timeout(this.#timeout + 1000 * (call.wait ?? 0));
      for (const signal of [timeout, call.signal]) signal?.addEventListener("abort", end);
      const got = await fetch(url, { ...init, headers, signal: ending.signal });
      const received = { status: got.status, headers: got.headers, text: await got.text() };
      const answer = known && got.status === 304 ? known : received;
      if (init.method === "GET") this.#tagged.put(url, answer);
      return answer;
    } catch (cause) {
      return new AcquaintError(0, "unreachable", `${this.#url}: ${reason(cause)}`, { cause });
    } finally {
      for (const signal of [timeout, call.signal]) signal?.removeEventListener("abort", end);
    }
  }
}

/** Resolves after a time, or as soon as the signal is aborted. */
export function sleep(milliseconds: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, signal?.aborted ? 0 : milliseconds);
    signal?.addEventListener("abort", end);
  });
}

/** Milliseconds until the next attempt: those that the node wants, or more with each attempt. */
function pause(attempt: number, wanted: string | null): number {
  if (wanted && /^\d+$/.test(wanted)) return Math.min(Number(wanted) * 1000, PAUSE_MAX);
  // Clients that failed together should not return together.
  return Math.min(250 * 2 ** attempt, PAUSE_MAX) * (0.5 + Math.random() / 2);
}

/** The body of a successful response. */
function content({ status, headers, text }: Answer): unknown {
  if (headers.get("Content-Type")?.startsWith("text/csv")) return text;
  return status === 204 ? undefined : JSON.parse(text);
}

/** The error in a response. Tracking routes have its members at the top. */
function apiError({ status, text }: Answer): AcquaintError {
  try {
    const body = JSON.parse(text);
    const { code, message } = typeof body.error === "object" ? body.error : body;
    if (code && message) return new AcquaintError(status, code, message);
  } catch {
    // A proxy in front of the node has responses of its own.
  }
  return new AcquaintError(status, "http", `status ${status}`);
}

/** The reason of a failed connection, which `fetch` puts into the cause of its error. */
function reason(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? error.cause.message : error.message;
}
