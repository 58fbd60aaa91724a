// Tests of retries and errors with a local server that answers as each test says. They run on
// `dist/`: `npm run build && npm test`.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, before, beforeEach, test } from "node:test";

import { AcquaintError, Client } from "../dist/index.js";

const UNAVAILABLE = { error: { code: "unavailable", message: "the node is starting", docs: "" } };
const SENT = { success: true, verdicts: [], position: "p-1" };

let answers = [];
let requests = [];
let client;

/** Each answer is a status, headers and a body, or null to hang up. */
const server = createServer(async (request, response) => {
  let body = "";
  for await (const part of request.setEncoding("utf8")) body += part;
  const { method, url, headers, socket } = request;
  requests.push({ method, url, headers, socket, body });
  const answer = answers.shift();
  if (!answer) return request.socket.destroy();
  response.writeHead(answer[0], answer[1]).end(JSON.stringify(answer[2]));
});

before(async () => {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${server.address().port}`;
  client = new Client(url, { token: "token", writeKey: "key", retries: 2 });
});
after(() => {
  server.close();
  server.closeAllConnections();
});
beforeEach(() => {
  answers = [];
  requests = [];
});

/** Ends each pause of this length at once, and returns a function that counts them. */
function skipPauses(context, length) {
  let count = 0;
  const wait = globalThis.setTimeout;
  // `fetch` has timers of its own, which must not end early.
  context.mock.method(globalThis, "setTimeout", (done, milliseconds, ...rest) => {
    if (milliseconds !== length) return wait(done, milliseconds, ...rest);
    count += 1;
    return wait(done, 0);
  });
  return () => count;
}

test("a write is repeated with its message id after the wanted pause", async (context) => {
  const pauses = skipPauses(context, 7000);
  answers = [[503, { "Retry-After": "7" }, UNAVAILABLE], [200, {}, SENT]];
  assert.deepEqual(await client.track({ userId: "ada", event: "Article Read" }), SENT);
  assert.equal(requests[0].body, requests[1].body);
  assert.ok(JSON.parse(requests[0].body).batch[0].messageId);
  assert.equal(requests[0].headers.authorization, "Basic a2V5Og==");
  assert.equal(pauses(), 1);
});

test("a note that may be stored is not repeated", async () => {
  answers = [[429, { "Retry-After": "0" }, UNAVAILABLE], null, [200, {}, {}]];
  await assert.rejects(client.record("user_id:ada", "Promise Made"), { code: "unreachable" });
  assert.equal(requests.length, 2);
});

test("all attempts of a grant are one statement", async () => {
  answers = [null, [503, { "Retry-After": "0" }, UNAVAILABLE], [200, {}, {}], [200, {}, {}]];
  await client.setConsent("user_id:ada", "ads", true);
  await client.setConsent("user_id:ada", "ads", true);
  const keys = requests.map(({ headers }) => headers["idempotency-key"]);
  assert.deepEqual(keys.map((key) => key === keys[0]), [true, true, true, false]);
  const ages = requests.map(({ headers }) => headers["acquaint-retry-ms"] > 0);
  assert.deepEqual(ages, [false, true, true, false]);
});

test("an unsent grant keeps the time of its call", async () => {
  answers = [[507, {}, UNAVAILABLE]];
  const event = { type: "track", userId: "ada", event: "Consent Updated" };
  const messages = [true, false].map((granted) => ({ ...event, properties: { granted } }));
  const { unsent } = await client.batch(messages).catch((error) => error);
  assert.deepEqual(unsent.map((one) => "timestamp" in one), [true, false]);
});

test("a long pause is bounded", async (context) => {
  const pauses = skipPauses(context, 20_000);
  answers = [[429, { "Retry-After": "86400" }, UNAVAILABLE], [200, {}, { pending: false }]];
  await client.lookup("user_id:ada");
  assert.equal(pauses(), 1);
});

test("a lost connection is repeated", async () => {
  answers = [null, [200, {}, { pending: false }]];
  assert.deepEqual(await client.lookup("user_id:ada"), { pending: false });
});

test("the last error is thrown", async () => {
  answers = Array(3).fill([503, {}, UNAVAILABLE]);
  await assert.rejects(client.lookup("user_id:ada"), { status: 503, code: "unavailable" });
  assert.equal(requests.length, 3);
});

test("other errors are thrown at once", async () => {
  const error = { success: false, code: "unauthorized", message: "the write key is unknown" };
  answers = [[401, {}, error]];
  const sent = client.identify({ userId: "ada", traits: { firstName: "Ada" } });
  await assert.rejects(sent, { status: 401, code: "unauthorized", message: error.message });
  assert.equal(requests.length, 1);
});

test("without a response the code is unreachable", async () => {
  const alone = new Client(`http://127.0.0.1:${server.address().port}`, { retries: 0 });
  await assert.rejects(alone.lookup("user_id:ada"), (error) => {
    return error instanceof AcquaintError && error.status === 0 && error.code === "unreachable";
  });
});

test("keys are encoded and never lead to another route", async () => {
  answers = [[200, {}, {}]];
  await client.setPreference("phone:+1 555/1", "size", null);
  assert.equal(requests[0].url, "/v1/profiles/phone%3A%2B1%20555%2F1/preferences/size");
  assert.deepEqual(JSON.parse(requests[0].body), { value: null });
  assert.equal(requests[0].headers.authorization, "Bearer token");
  assert.throws(() => client.removePreference("user_id:ada", ".."), TypeError);
});

test("a response is used again while the node confirms it", async () => {
  const [one, two] = [{ ETag: '"1"' }, { ETag: '"2"' }];
  answers = [[200, one, { id: 1 }], [304, one], [200, two, { id: 2 }], [404, {}], [200, {}, {}]];
  (await client.lookup("a")).id = "changed by the caller";
  assert.deepEqual([await client.lookup("a"), await client.lookup("a")], [{ id: 1 }, { id: 2 }]);
  await assert.rejects(client.lookup("a"), { status: 404 });
  await client.lookup("a");
  const tags = requests.map(({ headers }) => headers["if-none-match"]);
  assert.deepEqual(tags, [undefined, '"1"', '"1"', '"2"', undefined]);
});

test("connections are kept, and the least recently used response is dropped", async () => {
  const small = new Client(`http://127.0.0.1:${server.address().port}`, { cacheBytes: 2_500 });
  answers = Array(6).fill([200, { ETag: '"1"' }, {}]);
  for (const key of "abacab") await small.lookup(key);
  const asked = requests.map(({ headers }) => "if-none-match" in headers);
  assert.deepEqual(asked, [false, false, true, false, true, false]);
  // `fetch` frees a connection just after its response, so it can alternate between two.
  assert.ok(new Set(requests.map(({ socket }) => socket)).size <= 2);
});

test("a failed batch continues with the same ids", async () => {
  const sent = (count) => [200, {}, { ...SENT, verdicts: Array(count).fill({}) }];
  answers = [sent(16), [507, {}, UNAVAILABLE], sent(16), sent(8)];
  const messages = Array(40).fill({ type: "page", name: "é".repeat(15_000) });
  const { unsent } = await client.batch(messages).catch((error) => error);
  assert.equal((await client.batch(unsent)).verdicts.length, 24);
  assert.equal(requests[1].body, requests[2].body);
  assert.equal(requests[3].url, "/v1/batch?extends=p-1");
});

test("a Date becomes a time or a day, and an invalid one is an error", async () => {
  const from = new Date("2026-02-01T00:30:00+01:00");
  answers = Array(2).fill([200, {}, {}]);
  await client.timeline("a", { from });
  await client.measures({ from });
  await assert.rejects(client.identify({ traits: { birthday: new Date("?") } }), RangeError);
  const queries = requests.map(({ url }) => url.split("?")[1]);
  assert.deepEqual(queries, ["from=2026-01-31T23%3A30%3A00.000Z", "from=2026-01-31"]);
});
