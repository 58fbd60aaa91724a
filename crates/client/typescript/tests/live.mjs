// A test of every method with a running node. It leaves two customers behind.
//
//     npm run build
//     ACQUAINT_URL=http://127.0.0.1:8080 node tests/live.mjs
//
// `ACQUAINT_TOKEN` and `ACQUAINT_WRITE_KEY` are necessary if the node has access keys. The token
// needs the scopes `ingest`, `profiles:read`, `export` and `admin`.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";

import { Client } from "../dist/index.js";

const url = process.env.ACQUAINT_URL || "http://127.0.0.1:8080";
const client = new Client(url, {
  token: process.env.ACQUAINT_TOKEN,
  writeKey: process.env.ACQUAINT_WRITE_KEY,
});
const name = randomUUID().replaceAll("-", "").slice(0, 12);
const userId = `ada-${name}`;
const email = `email:${userId}@example.com`;

/** Runs one step. A failed one ends the script with exit code 1. */
async function step(subject, run) {
  await run();
  console.log(`ok  ${subject}`);
}

async function values(topic, options) {
  const { preferences } = await client.preferences(email, { topic, ...options });
  return preferences.map(({ value }) => value).sort();
}

let profile;
let written;

await step("identify, and lookup after the position of the write", async () => {
  const traits = { firstName: "Ada", lastName: name, email: `${userId}@example.com` };
  const { verdicts, position } = await client.identify({ userId, traits });
  assert.equal(verdicts[0].verdict, "accepted");
  written = position;
  profile = await client.lookup(email, { fields: ["traits", "seen"], after: position });
  assert.equal(profile.traits.firstName, "Ada");
});

await step("track, timeline, and lookup with interactions", async () => {
  const properties = { title: "Notes on the engine" };
  const { position } = await client.track({ userId, event: "Article Read", properties });
  const options = { limit: 1, event: "Article Read", after: position };
  const { interactions } = await client.timeline(email, options);
  assert.deepEqual(interactions[0].properties, properties);
  assert.equal((await client.lookup(email, { interactions: 5 })).interactions.length, 2);
});

await step("timeline with a question, traitHistory, and lookup at an earlier time", async () => {
  const { hits } = await client.timeline(email, { q: "Which engines?" });
  assert.deepEqual(hits[0].passage.matched, ["title"]);
  assert.equal((await client.traitHistory(email, "firstName")).history[0].value, "Ada");
  assert.deepEqual((await client.lookup(email, { asOf: new Date(1e12) })).traits, {});
});

await step("setPreference, preferences and removePreference", async () => {
  const { position } = await client.setPreference(email, "size", "42", { scope: "shoes" });
  assert.deepEqual(await values("size", { scope: ["shoes", "acme"], after: position }), ["42"]);
  const { answers } = await client.lookupMany([email], { topic: ["size", "diet"], scope: "hats" });
  assert.deepEqual(answers[0].profile.preferences, []);
  await client.removePreference(email, "size", { scope: "shoes" });
  assert.deepEqual(await values("size"), []);
});

await step("several values of a topic", async () => {
  for (const hobby of ["chess", "sailing", "weaving"]) {
    await client.setPreference(email, "hobby", hobby, { several: true });
  }
  assert.deepEqual(await values("hobby"), ["chess", "sailing", "weaving"]);
  await client.removePreference(email, "hobby", { value: "chess" });
  assert.deepEqual(await values("hobby"), ["sailing", "weaving"]);
});

await step("setConsent", async () => {
  await client.setConsent(email, "email_marketing", true);
  const { consents } = await client.preferences(email);
  assert.deepEqual(consents.map(({ granted }) => granted), [true]);
});

await step("context", async () => {
  const { text, tokens } = await client.context(email, { budget: 200, topic: "sailing" });
  assert.match(text, /sailing/);
  assert.ok(tokens <= 200);
  const { facts } = await client.context(email, { budget: 200, format: "json" });
  assert.ok(facts.length > 0);
});

await step("search", async () => {
  // The index is a moment behind. Until then a search finds other customers named Ada.
  const options = { limit: 5, after: written };
  const { customers } = await client.search(`ada ${name}`, options);
  assert.equal(customers[0]?.id, profile.id);
});

await step("duplicates", async () => {
  const traits = { name: "Nora Quell", birthday: "1974-09-15", national_id: `1${name}` };
  await client.identify({ userId: `a-${name}`, traits });
  const { position } = await client.identify({ userId: `b-${name}`, traits });
  const { matches } = await client.match(traits, { limit: 2, after: position });
  assert.deepEqual(matches.map((one) => one.profile.key.includes(name)), [true, true]);
  for (const found of [await client.duplicates({ limit: 1000 }), await client.previewDuplicates()]) {
    assert.ok(JSON.stringify(found).includes(name));
  }
  await assert.rejects(client.previewDuplicates(0.99, ["chain"]), /cannot accept/);
  const { run, merged } = await client.mergeDuplicates();
  assert.equal((await client.merges({ limit: 1 })).merges.length, 1);
  assert.equal((await client.undoMergeRun(run)).undone, merged.length);
});

await step("orders and conversations", async () => {
  const properties = { order_id: "A/1", total: 20, currency: "EUR" };
  await client.track({ userId, event: "Order Completed", properties });
  await client.track({ userId, event: "Order Cancelled", properties });
  const { orders } = await client.orders(email, { id: "A/1" });
  assert.deepEqual(orders.map(({ state }) => state), ["cancelled"]);
  const { token } = await client.createCustomerToken(email, { seconds: 60 });
  const own = await new Client(url, { token }).orders("me", { from: "2020-01-01", tally: true });
  assert.deepEqual(own.tally.kinds[0].notSummed, { cancelled: 1 });
  await client.record(email, "Call Ended", { text: "Asked why" }, { channel: "phone" });
  const { conversations } = await client.conversations(email, { limit: 1 });
  assert.equal(conversations[0].words[0].text, "Asked why");
});

await step("record, matters and closeMatter", async () => {
  const { matterId } = await client.record(email, "Ticket Opened", { subject: "Invoice" });
  const { matters } = await client.matters(email, { state: "open" });
  assert.deepEqual(matters.map(({ id }) => id), [matterId]);
  await client.closeMatter(email, "ticket", matterId, "Sent");
  assert.equal((await client.matters(email, { state: "open" })).total, 0);
  await assert.rejects(client.closeMatter(email, "ticket", matterId), /already closed/);
});

await step("the errors of an unknown customer and of a message without an event", async () => {
  const unknown = client.lookup(`email:unknown-${name}@example.com`);
  await assert.rejects(unknown, { status: 404, code: "profile_not_found" });
  await assert.rejects(client.track({ userId }), { status: 400, code: "invalid_message" });
});

await step("batch, lookupMany, times, and an unchanged response", async () => {
  const [key, timestamp] = [`user_id:bob-${name}`, new Date("2025-03-01T12:00:00Z")];
  const pages = Array(1001).fill({ type: "page", userId: `bob-${name}`, timestamp });
  const { verdicts, position } = await client.batch([...pages, { type: "page" }]);
  assert.deepEqual(verdicts.slice(1000).map(({ verdict }) => verdict), ["accepted", "rejected"]);
  const keys = [...Array(1000).fill(`user_id:unknown-${name}`), key];
  const { answers } = await client.lookupMany(keys, { fields: ["seen"], after: position });
  assert.equal(answers[999].error.code, "profile_not_found");
  const { interactions, last } = answers[1000].profile.seen;
  assert.deepEqual([interactions, new Date(last)], [1001, timestamp]);
  const read = () => client.timeline(key, { from: timestamp, limit: 1 });
  assert.deepEqual(await read(), await read());
});

await step("a segment, its members and its transitions", async () => {
  const properties = { survey: "nps", score: 3, text: "Too slow" };
  await client.track({ userId, event: "Survey Answered", properties });
  const when = { trait: "lastName", is: name };
  let page = await client.transitions();
  await client.putSegment(name, { when });
  for (let round = 0; round < 30 && page.changes.length === 0; round += 1) {
    page = await client.transitions({ cursor: page.cursor, segment: name, wait: 2 });
  }
  assert.deepEqual(page.changes.map(({ kind, fired }) => [kind, fired]), [["entered", false]]);
  for (const method of ["segment", "members", "persona"]) {
    assert.equal((await client[method](name)).total, 1, method);
  }
  assert.equal((await client.previewSegment(when)).members[0].id, profile.id);
  assert.ok((await client.segments()).segments.some((one) => one.name === name));
  assert.ok((await client.membersCsv(name)).includes(`\r\n${profile.id},`));
  assert.ok((await client.explainMembership(email, name)).member);
  assert.ok((await client.preferences(email, { segments: true })).segments.includes(name));
});

await step("an account", async () => {
  const groupId = `org/${name}`;
  const { position: after } = await client.batch([{ type: "group", userId, groupId }]);
  const { accounts } = await client.accounts({ q: name, kind: "company", after });
  assert.deepEqual(accounts.map(({ id }) => id), [groupId]);
  assert.equal((await client.account(groupId, { open: false })).members[0].id, profile.id);
});

await step("measures, the journey and comments", async () => {
  const options = { segment: name, within: "7d" };
  assert.equal((await client.measure("nps", options)).value, -100);
  assert.equal((await client.measures(options)).measures.find((one) => one.name === "nps").n, 1);
  assert.equal((await client.measureRanking("nps", "lowest", options)).total, 1);
  assert.equal((await client.measureCustomers("nps", { ...options, class: "detractor" })).total, 1);
  assert.ok((await client.catalog()).names.some(({ kind }) => kind === "event"));
  assert.ok((await client.journey(options)).stages.some(({ customers }) => customers === 1));
  assert.equal((await client.comments(options)).comments[0].text, "Too slow");
  assert.ok((await client.queues("detractors")).entries.some(({ text }) => text === "Too slow"));
  assert.deepEqual((await client.optOuts({ limit: 0 })).entries, []);
});

await step("settings, a forecast without orders, and a webhook without its segment", async () => {
  const { settings } = await client.experience();
  assert.deepEqual((await client.setExperience(settings)).settings, settings);
  await assert.rejects(client.fitForecast({ until: "1999-01-01" }), { code: "invalid_request" });
  await client.deleteSegment(name);
  await assert.rejects(client.subscribeWebhook(url, [name]), { code: "segment_not_found" });
  await assert.rejects(client.testWebhook("wh_0"), { code: "webhook_not_found" });
  await assert.rejects(client.webhookDeliveries("wh_0"), { code: "webhook_not_found" });
});

await step("computed traits", async () => {
  const stored = await client.putComputedTrait(name, { of: { did: "Survey Answered" }, op: "count" });
  assert.deepEqual(await client.computedTrait(name), stored);
  assert.ok((await client.computedTraits()).traits.some((one) => one.name === name));
  assert.equal((await client.preferences(email, { computed: true })).computed[name], 1);
  const options = { fields: [`computed.${name}`], proof: true };
  assert.equal((await client.lookup(email, options)).link, "server");
  const { answers } = await client.lookupMany([email], options);
  assert.deepEqual(answers[0].profile.computed, { [name]: 1 });
  await client.deleteComputedTrait(name);
  await assert.rejects(client.computedTrait(name), { code: "computed_trait_not_found" });
});

await step("subject access, erasure and retention", async () => {
  const held = await client.exportSubject(email);
  assert.match(await client.exportSubjectPage(email, { inferred: true }), /<bdi>Too slow</);
  assert.equal((await client.wrongMerge(email)).customers[0].profileId, held.profile.id);
  assert.equal((await client.previewErasure(email)).counts.interactions, held.interactions.length);
  const { id } = await client.erase([email], { mode: "suppress", wait: true });
  await assert.rejects(client.lookup(email), { code: "profile_not_found" });
  assert.equal((await client.erasures({ limit: 1 })).erasures[0].id, id);
  await client.liftSuppression(id);
  assert.ok((await client.erasure(id)).lifted);
  assert.equal((await client.previewAnnotationHistory({ days: 30 })).withheld, 0);
  assert.deepEqual(await client.cancelAnnotationHistory(), await client.annotation());
  await assert.rejects(client.annotateHistory(), /annotation is off/);
  assert.equal((await client.previewRetention({ interactionsDays: 36_500 })).counts.removed, 0);
  assert.equal((await client.undoImport("5c1d0e7a92b4", { dryRun: true })).messages, 0);
  assert.ok((await client.importRuns()).runs.every((run) => run.messages > 0));
  assert.deepEqual((await client.keptRefusals("5c1d0e7a92b4")).refusals, []);
  const { policy } = await client.retention();
  assert.deepEqual((await client.setRetention(policy)).policy, policy);
});
