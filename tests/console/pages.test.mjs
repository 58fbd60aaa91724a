// Every page on the data of the demo: its words, its accessibility, and its counts beside others.
// It adds the accounts and segments of the demo, on which the later scripts rely.
import assert from "node:assert/strict";
import { after, test } from "node:test";

import {
  CONSOLE, EMAIL, PAGES, api, assertUsable, browser, customer, likeTheDemo, open, see,
  signedIn,
} from "./browser.mjs";
import { faultsOf, textsOf } from "./words.mjs";

after(() => browser.close());
await likeTheDemo();
const page = await signedIn();
/** The text of each page by its name, and the links of all. */
const [texts, links] = [{}, new Set()];

for (const [name, path, text] of PAGES) {
  test(`the page ${name} has its data and plain words, and is accessible`, async () => {
    await open(page, path, text);
    // The form loads its count later, and its proposals have counts of their own.
    const part = name === "segment-form" ? "#results .count" : "main";
    texts[name] = (await page.locator(part).innerText()).replace(/\s+/g, " ");
    const own = await page.$$eval("a[href^='/console']:not([download])", (all) =>
      all.map((link) => link.getAttribute("href")));
    for (const link of own) links.add(link.slice("/console".length));
    await assertUsable(page);
  });
}

/** The kind of a page: the path without its ids, and the name of a measure or queue. */
function kindOf(link) {
  const { pathname, searchParams } = new URL(CONSOLE + link);
  const path = pathname.replace(/\/(customers|accounts)\/[^/]+/, "/$1");
  return `${path} ${searchParams.get("name")}`;
}

test("the pages that these link to have plain words, too", async () => {
  const seen = new Set(PAGES.map(([, path]) => kindOf(path)));
  for (const link of links) {
    if (seen.has(kindOf(link)) || /\.(svg|csv)\b/.test(link)) continue;
    seen.add(kindOf(link));
    const response = await page.request.get(CONSOLE + link);
    assert.equal(response.status(), 200, link);
    assert.deepEqual(faultsOf(await textsOf(page, await response.text())), [], link);
  }
  assert.ok(seen.size > PAGES.length);
});

test("counts agree between pages", async () => {
  texts.graph = await (await page.request.get(CONSOLE + customer(EMAIL, "/graph.svg"))).text();
  texts.context = JSON.stringify(await api("GET", `/v1/profiles/${EMAIL}/context?budget=8000`));
  assert.match(texts.context, /has a login/);
  // Each # is a number. Several in one phrase are added.
  const count = ([name, phrase]) => {
    const found = texts[name].match(phrase.replaceAll("#", "(\\d[\\d,]*(?:\\.\\d+)?)"));
    assert.ok(found, `${name} lacks "${phrase}"`);
    return found.slice(1).reduce((sum, digits) => sum + Number(digits.replaceAll(",", "")), 0);
  };
  // On a busy machine, the form ends its count early and says so.
  const isEstimate = /About \d+ customers/.test(texts["segment-form"]);
  for (const places of [
    { profile: "Identifiers \\(12 of #", identity: "# identifiers", graph: "# identifiers" },
    { profile: "Interactions #", timeline: "# interactions", privacy: "# interactions" },
    { profile: "# channels", context: "# channels" },
    { profile: "# orders", search: "# orders", context: "# orders, " },
    { profile: "# orders plus # cancelled", orders: "# in all" },
    { profile: "Revenue #", search: "# USD" },
    { profile: "summit-guides # members", accounts: "# members", account: "Members #" },
    { accounts: "# open matter", account: "Open matters #" },
    { accounts: "# USD", account: "Revenue #" },
    { start: "Waiting for a reply #", queue: "Waiting for a reply #" },
    { start: "Unanswered detractors #", queue: "Unanswered detractors #" },
    { start: "Overdue promises #", queue: "# customer", segment: "# customer" },
    { segments: "promise overdue .*?# customer", segment: "# customer" },
    ...(isEstimate ? [] : [{ segments: "win back .*?# customer", "segment-form": "# customers" }]),
  ]) {
    const counts = Object.entries(places).map(count);
    assert.equal(new Set(counts).size, 1, `${JSON.stringify(places)}: ${counts}`);
  }
});

test("the drawing, channels and exceptions of an erasure have plain words", async () => {
  const drawing = await (await page.request.get(CONSOLE + customer(EMAIL, "/graph.svg"))).text();
  assert.match(drawing, /class="title"[^>]*>login u-/);
  assert.doesNotMatch(drawing, /_id:|pf_|\btier\b|\d{4}-\d\d-\d\d\b/);
  assert.doesNotMatch(texts.profile + texts.timeline, /\b(server|pos)\b/);
  await open(page, customer(EMAIL, "/timeline?channel=server"), "Order Shipped");
  assert.equal(await page.locator("[name=channel] :checked").textContent(), "other");
  await open(page, customer(EMAIL, "/privacy"), "What stays");
  assert.doesNotMatch(await page.locator("main").textContent(), /hashes|replays|cluster|\bnode/);
});

test("the names of commands stand apart, for engineers", async () => {
  assert.match(texts.cluster, /Technical name .*Recalculate profiles .*refolder/);
  assert.doesNotMatch(texts.cluster, /Other work|Node|Group|Elections/);
  assert.doesNotMatch(texts.doctor, /acquaint |userId|alias|reset|shared_/);
  await open(page, "/sources/doctor", "have it corrected");
  for (const block of await page.getByText("For engineers").all()) await block.click();
  await see(page, "shared_identifier");
});

test("a phone shows the whole graph, and each identifier as text", async () => {
  await page.setViewportSize({ width: 390, height: 760 });
  await open(page, customer(EMAIL, "/identity"), "Links");
  assert.ok((await page.locator(".graph img").boundingBox()).width <= 390);
  const listed = await page.locator("ul.actions .key").count();
  assert.ok(texts.identity.includes(` ${listed} identifiers`));
  assert.equal(await page.getByLabel("First identifier").locator("option").count(), listed);
});

test("the check of words finds terms, times and units", () => {
  for (const text of [
    "Behind the number, class yes", "n = 599", "Friction ‰", "Weights in bits", "open.promise",
    "2026-12-30T06:51:57.539Z", "from anonymous", "a part of activeDays", "within 90d", "user_id",
  ]) assert.equal(faultsOf([text]).length, 1, text);
  assert.deepEqual(faultsOf(["30 Dec 2026, 06:51", "1,200.50 EUR", "a_b@example.com"]), []);
});
