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
  await see(nps, `${weeks.n} answers`);
  for (const [link, { customers }] of [
    [nps.locator("a"), weeks],
    [nps.locator("svg a"), weeks.groups[0]],
    [nps.locator("a.good"), await group("nps", "class", "promoter")],
    [page.locator("li", { hasText: "at first contact" }).locator("a"), await group("fcr", "class", "yes")],
    [page.locator("a.stage", { hasText: "retention" }), await group("stages.main", "stage", "retention")],
    [page.locator("a.step", { hasText: "awareness → purchase" }), await group("transitions.main", "stage", "awareness>purchase")],
    [page.locator("tr", { hasText: "checkout" }).locator("td:nth-of-type(2) a"), await group("friction.events", "touchpoint", "checkout")],
  ]) {
    const path = await link.first().getAttribute("href");
    const html = await (await page.request.get(NODES[0] + path)).text();
    assert.match(html, new RegExp(`"count">${customers} customer`), path);
  }
});

test("the overview has few tiles, the count of the queue, and no line through few answers", async () => {
  await open(page, "/experience?within=30d&by=day", "Journey map");
  const { queues } = await api("GET", "/v1/queues");
  const tiles = page.locator(".headlines li");
  assert.ok((await tiles.count()) <= 4);
  const waiting = tiles.filter({ hasText: "Waiting for a reply" }).locator("strong");
  assert.equal(await waiting.textContent(), `${queues.find((one) => one.name === "waiting").customers}`);
  const days = (await api("GET", "/v1/measures/nps?within=30d&by=day")).groups;
  assert.ok(days.length > 1 && days.every((day) => day.n < 10));
  const nps = card(page, "Net Promoter Score");
  assert.deepEqual([await nps.locator("circle.thin").count(), await nps.locator("line.value").count()], [days.length, 0]);
  const journey = card(page, "Journey map");
  assert.equal(await journey.locator("a.stage, a.step").filter({ hasText: "support" }).count(), 0);
  await see(journey, "in support");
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
  await follow(card(page, "Experience"), "promise overdue");
  await see(page, "Decisive");
  await page.getByLabel("Segment").selectOption("win back");
  await see(page, "Not a member of");
});

test("a computed trait is defined, shown on a customer, and deleted", async () => {
  await send({ type: "track", userId: "listener", event: "Song Played", properties: { genre: "<jazz>" } });
  await open(page, "/computed", "New trait");
  await page.getByLabel("Name").fill("top_genre");
  await page.getByLabel("Event, such as").fill("Song Played");
  await press(page, "Save");
  await see(page, "the name of a property");
  await page.getByLabel("Property").fill("<b>mood");
  await press(page, "Save");
  await see(page.getByRole("status"), "no customer has the property `<b>mood`");
  await page.getByLabel("Property").fill("genre");
  await press(page, "Save");
  await see(page, "most frequent value of genre in “Song Played”");
  await open(page, customer("user_id:listener"), "top genre");
  await see(card(page, "Computed"), "<jazz>");
  await open(page, "/computed?edit=top_genre", "Edit a trait");
  await page.getByText("Delete…").click();
  await press(page, "Delete the definition");
  await see(page, "New trait");
  assert.equal(await page.getByText("top genre").count(), 0);
});

test("a reader changes no segment", async () => {
  const page = await signedIn({ token: (await createToken("Reader", ["profiles:read"])).secret });
  await open(page, "/segments/promise_overdue", "Elena Young");
  assert.equal(await page.getByText(/Edit…|Delete…/).count(), 0);
  const url = `${CONSOLE}/segments/campers`;
  const sent = await page.request.post(url, { form: { change: "delete" }, headers: { origin: NODES[0] } });
  assert.match(await sent.text(), /lacks the scope/);
});
