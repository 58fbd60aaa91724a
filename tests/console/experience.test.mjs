// Experience and Segments: numbers lead to their customers, and the form stores what it shows.
import assert from "node:assert/strict";
import { after, test } from "node:test";

import {
  CONSOLE, EMAIL, NODES, api, browser, card, createToken, customer, evaluated, follow, open, press,
  see, segmented, send, signedIn,
} from "./browser.mjs";

after(() => browser.close());
await segmented();
const page = await signedIn();

test("each kind of number leads to its customers", async () => {
  await open(page, "/experience?within=182d&segment=campers", "Journey map");
  const nps = card(page, "Net Promoter Score");
  const read = (name, by) => api("GET", `/v1/measures/${name}?within=182d&segment=campers&by=${by}`);
  const group = async (name, by, key) => (await read(name, by)).groups.find((one) => one.key === key);
  const weeks = await read("nps", "week");
  await see(nps, `n = ${weeks.n}`);
  for (const [link, { customers }] of [
    [nps.locator("a"), weeks],
    [nps.locator("svg a"), weeks.groups[0]],
    [nps.locator("a.good"), await group("nps", "class", "promoter")],
    [page.locator("li", { hasText: "Retention" }).locator("a"), await group("retention", "class", "yes")],
    [page.locator("a.stage", { hasText: "retention" }), await group("stages", "stage", "retention")],
    [page.locator("a.step", { hasText: "purchase" }), await group("transitions", "stage", "awareness>purchase")],
    [page.locator("tr", { hasText: "checkout" }).locator("a"), await group("friction.events", "touchpoint", "checkout")],
  ]) {
    const path = await link.first().getAttribute("href");
    const html = await (await page.request.get(NODES[0] + path)).text();
    assert.match(html, new RegExp(`"count">${customers} customer`), path);
  }
});

test("an empty period leads to the whole history, and links keep its days", async () => {
  await send(...["01", "03"].map((month) => ({
    type: "track", userId: "early", event: "Order Completed", timestamp: `2011-${month}-15T10:00:00Z`,
    properties: { order_id: `E${month}`, total: 21, currency: "CHF" },
  })));
  await evaluated();
  await open(page, "/experience?within=7d&from=2011-03-01&to=2011-04-30", "Period before: 21.00 CHF");
  await page.locator(".headlines a", { hasText: "21.00 CHF" }).first().click();
  await see(page, "1 Mar 2011 to 30 Apr 2011");
  await open(page, "/experience/measure?name=revenue&currency=CHF", "older data exist");
  await follow(page, "Show the whole history");
  await see(page, "42.00 CHF");
  assert.equal(await card(page, "By month").locator("circle").count(), 2);
  await open(page, "/experience?to=2012-12-31", "older data exist");
  await follow(page, "Show the whole history");
  for (const text of ["by month", "95 % interval", "Unanswered cases", "lapsed"]) await see(page, text);
  await see(card(page, "Worst touchpoints"), "NPS");
});

test("a profile shows threads as text, and marks what waits", async () => {
  await send({ type: "identify", userId: "listed" }, ...[
    ["Ticket Opened", { id: "T1", text: "It jams" }],
    ["Ticket Replied", { id: "T1", from: "agent", text: "Use tray <2>" }],
    ["Ticket Replied", { id: "T1", from: "customer", text: "Thanks" }],
    ["Ticket Opened", { id: "T2", subject: "Toner" }],
    ["Order Completed", { order_id: "P1", total: 5, status: "pending" }],
  ].map(([event, properties], minute) => (
    { type: "track", userId: "asker", event, properties, timestamp: `2025-04-01T10:0${minute}:00Z` })));
  await open(page, customer("user_id:asker"), "unanswered since 1 Apr 2025");
  await see(card(page, "Recent orders"), "unpaid");
  for (const text of ["It jams", "Use tray <2>", "Thanks"]) {
    assert.equal(await card(page, "Open matters").getByText(text).count(), 1, text);
  }
  await open(page, customer("user_id:listed"), "No visit");
  await see(card(page, "Experience"), "unknown");
});

test("a profile has its measures, and the reason of each segment", async () => {
  await open(page, customer(EMAIL), "4 (0-10), detractor");
  await follow(card(page, "Experience"), "promise_overdue");
  await see(page, "holds decides");
  await page.getByLabel("Segment").selectOption("win_back");
  await see(page, "No member of");
});

test("the form counts while typing, keeps a refused draft, and stores a segment", async () => {
  await send(...[1, 2, 3].map((floor) => (
    { type: "identify", userId: `floor-${floor}`, traits: { floor, name: `=<i>${floor}` } })));
  await open(page, "/segment", "Enter a condition");
  const row = page.getByRole("group", { name: "Condition 1" });
  await row.getByLabel("Value").fill("2");
  await row.getByLabel("Subject").fill("ordrs");
  await see(page.locator("#results code"), "orders");
  await row.getByLabel("Kind").selectOption("Trait");
  await row.getByLabel("Subject").fill("flor");
  await see(page.locator("#results .notice"), "floor");
  await row.getByLabel("Subject").fill("floor");
  await see(page, "present for 3 of");
  await see(page, /^2 customers/);
  await page.getByLabel("Name").fill("campers");
  await page.getByLabel("Description").fill("<b>Upstairs");
  await press(page, "Save");
  await see(page, "exists: edit it");
  await page.getByLabel("Name").fill("upstairs");
  await press(page, "Save");
  await page.waitForURL(/segments\/upstairs/);
  await evaluated();
  await open(page, "/segments/upstairs", "<b>Upstairs");
  assert.deepEqual((await page.locator("#items .name").allTextContents()).sort(), ["=<i>2", "=<i>3"]);
  const file = await page.request.get(`${CONSOLE}/segments/upstairs/members.csv`);
  assert.equal((await file.text()).match(/"'=<i>\d"/g).length, 2);
  await press(page, "Disable");
  await see(page, "The segment is disabled.");
  await page.getByText("Delete…").click();
  await press(page, "Delete the definition");
  await see(page, "New segment");
  assert.equal(await page.getByText("upstairs").count(), 0);
});

test("a form that is saved as it is changes nothing, without scripts", async () => {
  const page = await signedIn({}, { javaScriptEnabled: false });
  const trigger = { purpose: "ads", cooldown: "7d", once: true };
  for (const when of [
    { any: [{ trait: "zip", is: "10115" }, { trait: "a", is: "b\nc" }, { did: "X", times: { is: 2 }, within: "9d" }] },
    { not: { trait: "tier", in: ["</textarea>"] } },
  ]) {
    const stored = await api("PUT", "/v1/segments/draft", { when, trigger, enabled: false, says: "A draft" });
    await open(page, "/segments/draft/edit", "Edit a segment");
    assert.equal(await page.getByLabel("JSON").isVisible(), "not" in when);
    await press(page, "Save");
    await see(page, "The segment is disabled.");
    assert.deepEqual(await api("GET", "/v1/segments/draft"), stored);
  }
});

test("a computed trait is defined, shown on a customer, and deleted", async () => {
  await send({ type: "track", userId: "listener", event: "Song Played", properties: { genre: "<jazz>" } });
  await open(page, "/computed", "New trait");
  await page.getByLabel("Name").fill("top_genre");
  await page.getByLabel("Event, such as").fill("Song Played");
  await press(page, "Save");
  await see(page, "the name of a property");
  await page.getByLabel("Property").fill("genre");
  await press(page, "Save");
  await see(page, 'most frequent genre of "Song Played"');
  await open(page, customer("user_id:listener"), "top genre");
  await see(card(page, "Computed"), "<jazz>");
  await open(page, "/computed?edit=top_genre", "Edit a trait");
  await page.getByText("Delete…").click();
  await press(page, "Delete the definition");
  await see(page, "New trait");
  assert.equal(await page.getByText("top_genre").count(), 0);
});

test("a reader changes no segment", async () => {
  const page = await signedIn({ token: (await createToken("Reader", ["profiles:read"])).secret });
  await open(page, "/segments/promise_overdue", "Elena Young");
  assert.equal(await page.getByText(/Edit…|Delete…/).count(), 0);
  const url = `${CONSOLE}/segments/campers`;
  const sent = await page.request.post(url, { form: { change: "delete" }, headers: { origin: NODES[0] } });
  assert.match(await sent.text(), /lacks the scope/);
});
