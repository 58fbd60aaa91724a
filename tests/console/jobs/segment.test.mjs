// Build a segment: from proposals to its members, and back into the form without a change.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";

import {
  CONSOLE, api, assertPlain, assertUsable, browser, createToken, evaluated, follow, open, press,
  see, segmented, send, signedIn,
} from "../browser.mjs";

after(() => browser.close());

const HOSTILE = '"><img src=x>';
const STOCK = ["two_bad", "promise_overdue", "cart_left", "valuable_at_risk", "anniversary"];

const group = (within, name) => within.getByRole("group", { name, exact: true });
const field = (within, label) => within.getByLabel(label, { exact: true });
const rebuilt = (within) => within.page().locator("#segment:not([aria-busy])").waitFor();

async function click(within, name) {
  await within.getByRole("button", { name }).last().click();
  await rebuilt(within);
}

async function choose(within, label, option) {
  await field(within, label).selectOption(option);
  await rebuilt(within);
}

/** Enters a value after its input has proposed it with this count. */
async function take(within, label, value, customers) {
  const input = field(within, label).last();
  const option = await within.page().waitForFunction(
    ([{ list }, wanted]) => [...(list?.options ?? [])].find((one) => one.value === wanted)?.label,
    [await input.elementHandle(), value],
  );
  assert.equal(await option.jsonValue(), `${value} (${customers} customers)`);
  await input.fill(value);
}

/** Six pupils have booked. Only 3 and 4 play the odd instrument, stayed away, and live upstairs. */
function pupils() {
  const at = (hoursAgo) => new Date(Date.now() - hoursAgo * 3_600_000);
  return [1, 2, 3, 4, 5, 6].flatMap((number) => [
    { type: "identify", traits: { home: { floor: number }, name: `=<i>${number}` } },
    {
      event: "Lesson Booked", timestamp: at(72),
      properties: { instrument: number > 4 ? "harp" : HOSTILE },
    },
    ...([2, 6].includes(number) ? [{ event: "Lesson Taken", timestamp: at(70) }] : []),
  ].map((message) => ({ type: "track", userId: `pupil-${number}`, ...message })));
}

async function build(page) {
  const form = page.locator("#segment");
  const [first, second] = [group(page, "Condition 1"), group(page, "Condition 2")];
  await take(first, "Event", "Lesson Booked", 6);
  await click(first, "Filter");
  await first.locator(":focus[placeholder=Property]").waitFor();
  await take(first, "Property", "instrument", 6);
  await take(first, "Value", HOSTILE, 4);
  await click(first, "Then not");
  await take(first, "Next event", "Lesson Taken", 2);
  await click(form, "Add a condition");
  await choose(second, "Kind", "Trait");
  await choose(second, "Test", "is at least");
  await field(second, "Trait").fill("floor");
  await field(second, "Value").fill("two");
  await see(page, "Condition 2: enter a number");
  await field(second, "Value").fill("2");
  await see(page, "Condition 2: no customer has the trait floor. The nearest is home.floor");
  await take(second, "Trait", "home.floor", 6);
  await see(page.locator("#results"), /^2 customers/);
  await click(form, "Add a group");
}

async function save(page) {
  await page.getByLabel("Name").fill("cart left");
  await press(page, "Save");
  await see(page.locator(".notice.bad"), "Condition 3.1: choose the event");
  await page.waitForLoadState();
  await click(page.locator("#segment"), /^Remove condition 3$/);
  await press(page, "Save");
  await see(page, "exists: edit it");
  await assertUsable(page);
  await page.getByLabel("Name").fill("absent pupils");
  await press(page, "Save");
  await page.waitForURL(/segments\/absent_pupils/);
}

async function readBack(page) {
  const sentence = `Customers who did “Lesson Booked” where instrument is “${HOSTILE}”, then not `
    + "“Lesson Taken” within 24 hours of the last time, and whose home floor is at least 2.";
  await evaluated();
  await open(page, "/segments", sentence);
  await open(page, "/segments/absent_pupils", sentence);
  const names = await page.locator("#items .name").allTextContents();
  assert.deepEqual(names.sort(), ["=<i>3", "=<i>4"]);
  const file = await page.request.get(`${CONSOLE}/segments/absent_pupils/members.csv`);
  assert.equal((await file.text()).match(/"'=<i>\d"/g).length, 2);
  await follow(page.locator("#items li", { hasText: "=<i>4" }), "Why?");
  await see(page, "This customer: 4.");
  await assertPlain(page);
  await follow(page, "absent pupils");
  await press(page, "Disable");
  await see(page, "The segment is disabled.");
  await page.getByText("Delete…").click();
  await press(page, "Delete the definition");
  await see(page, "New segment");
  assert.equal(await page.getByText("absent pupils").count(), 0);
}

test("a segment is built from proposals, and reads back as a sentence", async () => {
  await send(...pupils());
  await evaluated();
  const page = await signedIn();
  await follow(page, "Build a segment");
  for (const step of [build, save, readBack]) await step(page);
  assert.deepEqual(page.faults, []);

  const { secret } = await createToken("Masked builder", ["profiles:masked"]);
  const masked = await signedIn({ token: secret });
  await open(masked, '/segment?json={"trait":"home.floor","is":2}', "hidden from you");
  await see(masked, "In your data");
  const proposed = await masked.locator("#proposals").innerHTML();
  assert.match(proposed, /Lesson Booked/);
  assert.doesNotMatch(proposed, /harp|floor/);
  assert.equal(await masked.getByRole("button", { name: "Save" }).count(), 0);
});

async function definition(name) {
  const { says, when, trigger, state, version } = await api("GET", `/v1/segments/${name}`);
  // A stock segment has the version 0 until it is first stored.
  return { says, when, trigger, disabled: state === "disabled", version: Math.max(version, 1) };
}

test("stock segments and the whole language save back unchanged, without scripts", async () => {
  const file = new URL("../../../crates/model/experience-model/tests/conditions.ndjson", import.meta.url);
  // A segment can name only a purpose that the workspace knows.
  const text = readFileSync(file, "utf8").replace('"consent": "email"', '"consent": "newsletter"');
  const any = [
    ...text.trim().split("\n").map((line) => JSON.parse(line)),
    { not: { trait: " a\nb", in: ["10115", 10115, "true", "", " ", '"q"', "</textarea>"] } },
    { did: "X", times: 2, where: { a: 1 } },
    { did: "X", after: "2011-02-28T23:59:59.999Z", before: "2011-05-01" },
  ];
  // One condition names a stock segment, which the demo enables.
  await segmented();
  const trigger = { purpose: "ads", cooldown: "90s", once: true };
  await api("PUT", "/v1/segments/draft", { when: { any }, trigger, enabled: false, says: "A\nb" });
  const page = await signedIn({}, { javaScriptEnabled: false });
  for (const name of [...STOCK, "draft"]) {
    const stored = await definition(name);
    await open(page, `/segments/${name}/edit`, "Edit a segment");
    assert.equal(await page.locator("textarea").count(), 0, name);
    await press(page, "Save");
    await see(page, "Definition");
    assert.deepEqual(await definition(name), stored);
  }
  await api("DELETE", "/v1/segments/draft");

  // The node lists its measures in an error. The form has words for each, under one of its names.
  const when = { measure: "NPS", is: 1 };
  const { message } = await api("POST", "/v1/segments/preview", { when }).catch((error) => error);
  await open(page, `/segment?json=${JSON.stringify(when)}`, "New segment");
  await press(page, "Count");
  await see(page, "Condition 1: choose a measure from the list.");
  const html = await page.content();
  const measures = message.match(/a measure \((.*?)\)/)[1].split(", ");
  assert.deepEqual(measures.filter((name) => !html.includes(`value="${name}"`)), ["clv.historic"]);
});
