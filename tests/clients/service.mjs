// A service with the TypeScript cache, which `cache_process.py` drives line by line.

import { createInterface } from "node:readline";

import { Client, PreferenceCache } from "../../crates/client/typescript/dist/index.js";

const [urls, token, options] = JSON.parse(process.argv[2]);
const clients = urls.map((url) => new Client(url, { token }));
const cache = new PreferenceCache(clients, options);

async function getOne(key) {
  const { body, source, error } = await cache.get(key);
  const copy = structuredClone({ body, source, error: error?.code ?? null });
  // The next caller must not see this.
  body.preferences.push({ topic: "changed by a caller" });
  return copy;
}

async function follow(count, query) {
  const [pages, ending] = [[], new AbortController()];
  for await (const page of clients[0].followChanges({ ...query, signal: ending.signal })) {
    if (pages.push(page) === count) ending.abort();
  }
  return pages;
}

const COMMANDS = {
  get: (keys) => Promise.all(keys.map(getOne)),
  status: () => ({ size: cache.size, feedError: cache.feedError?.code ?? null }),
  follow,
  forget: (key) => cache.forget(key),
  close: () => cache.close(),
  changes: (query) => clients[0].changes(query),
  preferences: (key, query) => clients[0].preferences(key, query),
};
for await (const line of createInterface(process.stdin)) {
  const [command, ...rest] = JSON.parse(line);
  console.log(JSON.stringify((await COMMANDS[command](...rest)) ?? null));
}
