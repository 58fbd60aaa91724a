// The console on the data of the demo: the tasks of its users.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";

import {
  CONSOLE, EMAIL, PHONE, api, assertUsable, browser, card, customer, evaluated, follow, open,
  press, profileId, see, send, signedIn,
} from "./browser.mjs";

after(() => browser.close());
await evaluated();
const page = await signedIn();
const shown = (key) => key.replace(":", " ");

test("a customer leads to the account, and on to the matter of a colleague", async () => {
  await open(page, customer(EMAIL), "Four helmets are missing");
  await follow(card(page, "Accounts"), "Summit Guides");
  await see(card(page, "Traits"), "wholesale");
  await follow(page, "With open matters");
  await page.getByText("Ines Okafor").waitFor({ state: "detached" });
  await follow(page, "Four helmets");
  await see(page, "eight of twelve");
});

// The three tasks of docs/guides/console.md, by visible words only.
for (const javaScriptEnabled of [true, false]) {
  test(`a newcomer does three tasks ${javaScriptEnabled ? "with" : "without"} scripts`, async () => {
    const page = await signedIn({}, { javaScriptEnabled });
    await page.getByLabel("Find a customer").fill("elena yuong");
    await press(page, "Search");
    await see(page, "similar spellings");
    await follow(page, "Elena Young");
    await see(page, "Preferences");

    await follow(page, "Identity");
    await page.getByLabel("First identifier").selectOption({ label: shown(EMAIL) });
    await page.getByLabel("Second identifier").selectOption({ label: shown(PHONE) });
    await press(page, "Explain");
    const link = page.getByRole("group", { name: "Path" }).getByRole("row").filter({ hasText: shown(PHONE) });
    await see(link, "Used by this customer");

    await follow(link, "Separate…");
    await see(page, "Then: 2 profiles");
    assert.equal(await profileId(PHONE), await profileId(EMAIL), "a preview changes nothing");
    await page.getByLabel("Reason").fill("a mistyped number");
    await press(page, "Apply the decision");
    await see(page, "The decision is in force.");
    assert.notEqual(await profileId(PHONE), await profileId(EMAIL));
    await press(page, "Undo");
    await see(page, "The decision is undone.");
    assert.equal(await profileId(PHONE), await profileId(EMAIL));
  });
}

test("a profile opens with the story, and a timeline has the content", async () => {
  await open(page, customer(EMAIL), "1 cancelled");
  const headings = await page.locator("h2").allTextContents();
  assert.deepEqual(headings.slice(0, 3), ["Open matters", "Last conversation", "Recent orders"]);
  await see(card(page, "Open matters").locator("li").first(), /overdue Send a replacement/);
  await open(page, customer(EMAIL, "/timeline"), /Promise Made P-\d+ Send a replacement/);
  await see(page, /Order Completed A-\d+ .* Two-person tent, Gas stove/);
});

test("forms store a note and a consent, and close a matter, without scripts", async () => {
  await send({ type: "identify", userId: "forms", traits: { name: "Fay Forms" } });
  const page = await signedIn({}, { javaScriptEnabled: false });
  const unfold = (name) => page.locator("summary", { hasText: name }).click();
  await open(page, customer("user_id:forms"), "Fay Forms");
  for (const [kind, title] of [["Note", "Notes and events"], ["Promise", "Open matters"]]) {
    await unfold("Add a note");
    await page.getByLabel("Text").fill(`${kind}: size < 40 & "narrow"`);
    await page.getByLabel("Kind").selectOption(kind);
    if (kind === "Promise") await page.getByLabel("Due").fill("2020-02-29");
    await press(page, "Save");
    await see(card(page, title), `${kind}: size < 40 & "narrow"`);
  }
  await see(page, "due 29 Feb 2020");
  await unfold("Close");
  await page.getByLabel("Outcome").fill("ordered");
  await press(page, "Mark as kept");
  await see(page, "The matter is closed.");
  const { matters } = await api("GET", "/v1/profiles/user_id:forms/matters");
  assert.deepEqual(matters.map(({ state, update }) => [state, update]), [["closed", "ordered"]]);
  for (const [decision, state] of [["agrees", "granted"], ["refuses", "refused"]]) {
    await unfold("Record a consent");
    await page.getByLabel("Consent to").fill("sms_marketing");
    await page.getByLabel("The customer").selectOption(decision);
    await page.getByRole("button", { name: "Record", exact: true }).click();
    await see(card(page, "Consents"), state);
  }
});

test("the keyboard alone searches while typing, and opens a timeline", async () => {
  const keys = async (...names) => {
    for (const name of names) await page.keyboard.press(name);
  };
  await page.goto(CONSOLE);
  await page.locator("input:focus").waitFor();
  await page.keyboard.type("young elena");
  await page.waitForURL(/q=young\+elena&/);
  assert.match(await page.getByRole("status").textContent(), /\d+ customer/);
  await keys("ArrowDown", "Enter");
  await page.waitForURL(/customers/);
  await keys("Tab");
  assert.equal(await page.locator(":focus").innerText(), "Skip to the content");
  await keys("Enter", "Tab", "Tab", "Enter");
  await page.waitForURL(/timeline/);
});

test("a timeline scrolls to its end, and keeps its filters", async () => {
  const day = (number) => new Date(Date.UTC(2025, 0, 1 + number, 12)).toISOString();
  await send(...Array.from({ length: 240 }, (_, number) => ({
    type: "track", userId: "long", messageId: `long-${number}`, event: `Step ${number}`,
    timestamp: day(number), context: { channel: number % 2 ? "web" : "chat" },
  })));
  await open(page, customer("user_id:long", "/timeline"), "Step 239");
  await page.getByLabel("Channel").selectOption("chat");
  await page.waitForURL(/channel=chat/);
  const events = page.locator("#items strong");
  for (const count of [100, 120]) {
    await events.last().scrollIntoViewIfNeeded();
    await events.nth(count - 1).waitFor();
  }
  const expected = Array.from({ length: 120 }, (_, number) => `Step ${238 - 2 * number}`);
  assert.deepEqual(await events.allTextContents(), expected);
  await page.getByLabel("To", { exact: true }).fill("2025-01-03");
  await see(page, /^2 interactions/);
});

test("a decided case leaves its queue, and returns with the undo", async () => {
  const first = () => page.locator("#items > li").first().innerText();
  for (const [path, decision] of [["/review/hubs", "Block…"], ["/review", "Keep apart…"], ["/review", "Merge…"], ["/review/merges", "Separate…"]]) {
    await open(page, path, decision);
    const before = await first();
    await follow(page, decision);
    await page.getByLabel("Reason").fill("ticket 4711");
    await press(page, "Apply the decision");
    await see(page, "The decision is in force.");
    assert.notEqual(await first(), before);
    await follow(page, "Decisions");
    await see(page, "ticket 4711");
    await press(page, "Undo");
    await see(page, "The decision is undone.");
    await open(page, path, decision);
    assert.equal(await first(), before);
  }
  await open(page, "/review/merges?recent=true", "by a decision");
  // A shared phone that returns to its owner can keep the number of profiles.
  assert.match(await first(), /(split|regrouped) by an undo/);
});

test("the merges begin with the doubtful ones, each with its time and its message", async () => {
  await open(page, "/review/merges", "Separate…");
  const first = await page.locator("#items > li").first().innerText();
  assert.match(first, /with a different name|with a guest|through a shared thing/);
  assert.match(first, /Since .*, by the message /);
  await open(page, "/sources/doctor", "doubtful merge");
  await follow(page, "Separate…");
  await see(page, "are different people");
});

test("a message gets its verdict, and the profile follows the feed", async () => {
  await open(page, "/try", "Send");
  await press(page, "Send");
  await see(page, "Accepted.");
  await page.locator("#feed li").first().waitFor();
  await api("POST", "/v1/identify", { userId: "console-example", traits: { city: "Elsewhere" } });
  await see(page, "Elsewhere");
  await assertUsable(page);
  await press(page, "Send");
  await see(page, "Duplicate.");
  await follow(page, "Mistake");
  await page.waitForURL(/Mistake/);
  await press(page, "Send");
  await see(page, "Rejected.");
  await open(page, "/sources", "missing event");
});

test("a customer gets a copy of their data, and is erased with a receipt", async () => {
  const name = "Lea <i>Leaving</i>";
  await send({ type: "identify", userId: "leaving", traits: { name } });
  const download = async (label) => {
    const [file] = await Promise.all([page.waitForEvent("download"), follow(page, label)]);
    return readFileSync(await file.path(), "utf8");
  };
  await open(page, customer("user_id:leaving", "/privacy"), "removes 1 interaction and");
  await assertUsable(page);
  assert.equal(JSON.parse(await download("Download JSON")).profile.traits.name, name);
  const copy = await browser.newPage();
  await copy.setContent(await download("Download the page"));
  await see(copy, name);

  await follow(page, "Erasures");
  await page.getByLabel("Customer to erase").fill("user_id:leaving");
  await press(page, "Preview");
  await page.getByLabel("Later messages").selectOption("suppress");
  await page.getByLabel("Id of the receipt").fill("T-4711");
  await page.getByLabel("cannot be undone").check();
  await press(page, "Erase the customer");
  await see(page, "All messages of the person are rejected.");
  await assertUsable(page);
  while ((await api("GET", "/v1/erasures/T-4711")).status === "pending") await page.waitForTimeout(100);
  await press(page, "Lift the suppression");
  await see(page, "Others begin a new profile.");
  assert.ok(JSON.parse(await download("Download the signed receipt")).signature);
  await open(page, "/erasures", "gone from answers");
  await assertUsable(page);
  assert.equal((await page.goto(CONSOLE + customer("user_id:leaving"))).status(), 404);
});

test("errors are pages, and a lost connection is reported", async () => {
  const { hubs } = await api("GET", "/v1/identity/hubs");
  for (const [path, status, text] of [
    ["/nothing", 404, "Unknown page"],
    [customer("user_id:u-absent"), 404, "is unknown"],
    ["/review?page=x", 400, "Invalid page"],
    [customer(hubs[0].id), 409, "who used it"],
  ]) {
    assert.equal((await page.goto(CONSOLE + path)).status(), status, path);
    await see(page, text);
  }
  await assertUsable(page);
  await page.goto(CONSOLE);
  await page.context().setOffline(true);
  await page.getByLabel("Find a customer").fill("ada");
  await see(page, "The node does not respond.");
});
