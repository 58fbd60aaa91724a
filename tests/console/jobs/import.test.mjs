// The job "import a list": questions, preview, progress, rejected rows, a segment, and undo.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";

import {
  CONSOLE, api, assertUsable, browser, createToken, evaluated, follow, press, see, send, signedIn,
} from "../browser.mjs";

after(() => browser.close());

const EVIL = "'></select><img id=evil src=x>";
const FILE = `Email;First name;Birthday;Accepts Email Marketing;${EVIL};Stand
ida@fair.example;Ida;03/04/1990;yes;${EVIL};A1
jon@fair.example;Jörg;05/06/1985;no;;A2
kim@fair.example;Kim;07/08/1970;yes;;A3
;=1+2;01/02/2000;yes;;A4
`;

const choose = (page, buffer) =>
  page.locator("[type=file]").setInputFiles({ name: `${EVIL}.csv`, mimeType: "text/csv", buffer });
const figures = async (page) =>
  (await page.locator(".figures strong").allTextContents()).map(Number);
const profile = (name) => api("GET", `/v1/profiles/email:${name}@fair.example?consistency=strong`);
const members = async () =>
  (await api("GET", "/v1/segments/spring_fair/members?consistency=strong")).total;

async function preview(page) {
  await choose(page, Buffer.from(FILE, "latin1"));
  await page.getByLabel("the day is first").check();
  assert.doesNotMatch(await page.locator("main").innerText(), /--|traits\./);
  await page.getByLabel("Stand", { exact: true }).selectOption("left out");
  await press(page, "Show the effect");
  await see(page, "What the import will do");
}

test("a list is previewed, imported, saved as a segment and taken back", async () => {
  await send({ type: "identify", userId: "fair-kim", traits: { email: "kim@fair.example" } });
  const page = await signedIn();
  await follow(page.getByRole("navigation", { name: "Main" }), "Import");
  await page.locator(".scripted").waitFor();
  await choose(page, Buffer.alloc((8 << 20) + 1));
  await see(page, "exceeds the limit of 8 MB");
  await preview(page);
  assert.deepEqual(await figures(page), [2, 1, 0, 0, 1]);
  await see(page, "email marketing: 2 yes, 1 no");
  assert.equal(await page.locator("#evil").count(), 0);
  await assertUsable(page);

  // Only what the preview has shown is imported, and no other segment is replaced.
  await page.getByLabel(EVIL, { exact: true }).selectOption("left out");
  await page.getByLabel("Segment for").fill("Cart left");
  await press(page, "Import 3 rows");
  await see(page, "has changed since the preview");
  await press(page, "Import 3 rows");
  await see(page, "choose another name");
  await assert.rejects(profile("ida"), /profile_not_found/);

  await page.getByLabel("Segment for").fill("Spring fair");
  await press(page, "Import 3 rows");
  await see(page, "The import is complete");
  assert.deepEqual(await figures(page), [3, 0, 1]);
  await see(page, "Line 5");
  await assertUsable(page);
  assert.deepEqual((await profile("jon")).traits, {
    email: "jon@fair.example", firstName: "Jörg", birthday: "1985-06-05", list_spring_fair: true,
  });
  await evaluated();
  assert.equal(await members(), 3);
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Download")]);
  const [, rejected] = readFileSync(await download.path(), "utf8").split("\n");
  assert.match(rejected, /^5;missing_identifier;.*;;'=1\+2;01\/02\/2000;yes;;A4$/);

  // A key that can only send learns nothing of the customers, and cannot undo.
  const clerk = await signedIn({ token: (await createToken("Importer", ["ingest"])).secret });
  await clerk.goto(`${CONSOLE}/import`);
  await preview(clerk);
  assert.deepEqual(await figures(clerk), [3, 1]);
  await see(clerk, "cannot undo");
  assert.equal(await clerk.getByLabel("Segment for").count(), 0);

  await page.reload();
  await follow(page, "Earlier imports");
  await see(page, "6 records");
  await assertUsable(page);
  await follow(page.locator("#items li").first(), "Undo…");
  await see(page, "Delete all");
  assert.equal((await clerk.request.get(page.url())).status(), 403);
  await press(page, "Undo the import");
  await see(page, "The import is undone");
  await follow(page, "refusals that stay");
  await see(page, "jon@fair.example");
  await assert.rejects(profile("ida"), /profile_not_found/);
  assert.deepEqual((await profile("kim")).traits, { email: "kim@fair.example" });
  assert.equal(await members(), 0);
  await api("DELETE", "/v1/segments/spring_fair");
  assert.deepEqual(page.faults, []);
});
