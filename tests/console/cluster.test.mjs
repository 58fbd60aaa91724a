// The console on the two running nodes of a cluster of three.
import assert from "node:assert/strict";
import { after, test } from "node:test";

import {
  EMAIL, NODES, PAGES, PHONE, api, assertUsable, browser, grouped, indexed, open, press, profileId, see,
  segmented, send, signedIn, whatIf,
} from "./browser.mjs";

after(() => browser.close());
// The small sample may have no hub.
await send(...Array.from({ length: 30 }, (_, number) => (
  { type: "identify", userId: `guest-${number}`, anonymousId: "kiosk" }
)));
await grouped();
await indexed();
await segmented();
const page = await signedIn();
const [first, second] = NODES.map((node) => `${node}/console`);
// Behind a load balancer, all nodes have one name and receive the same cookie.
const [cookie] = await page.context().cookies();
await page.context().addCookies([{ ...cookie, domain: new URL(second).hostname }]);

test("a decision on one node is undone on the other", async () => {
  await open(page, whatIf("split", PHONE), "Then: 2 profiles", first);
  await page.getByLabel("Reason").fill("during an outage");
  await press(page, "Apply the decision");
  await see(page, "The decision is in force.");
  assert.notEqual(await profileId(PHONE), await profileId(EMAIL));
  await page.goto(page.url().replace(first, second));
  await press(page, "Undo");
  await see(page, "The decision is undone.");
  assert.equal(await profileId(PHONE), await profileId(EMAIL));
});

test("one login opens every page on both nodes", async () => {
  for (const base of [first, second]) {
    for (const [, path, text] of PAGES) await open(page, path, text, base);
  }
});

test("a leader is moved, and its page shows the node that is down", async () => {
  const { node } = await api("GET", "/v1/cluster");
  await open(page, "/cluster", "Move a leader");
  await page.getByRole("combobox", { name: "Part" }).selectOption("identity-0");
  await page.getByLabel("New leader").selectOption(`${node}`);
  await Promise.all([page.waitForEvent("load"), press(page, "Move")]);
  const row = page.getByRole("row", { name: /^Identities, part 0 .*identity-0/ });
  await see(row, new RegExp(`^Server ${node}$`));
  await see(page, "Unreachable: 1 of 3 servers.");
  await page.getByLabel("Keep up to date").uncheck();
  await assertUsable(page);
});
