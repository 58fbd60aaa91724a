// Attacks on the console by wrong and weak tokens, on the data of the demo.
import assert from "node:assert/strict";
import { after, test } from "node:test";

import {
  CONSOLE, EMAIL, NODES, PAGES, PHONE, api, assertUsable, browser, createToken, customer, facts,
  follow, likeTheDemo, open, press, profileId, see, signIn, signedIn, visitor,
} from "./browser.mjs";

after(() => browser.close());
await likeTheDemo();

test("a login returns to its page, hides its token, and ends with it", async () => {
  const { key, secret } = await createToken("Desk", ["profiles:read"]);
  const page = await visitor();
  for (const [, path] of PAGES) assert.equal((await page.request.get(CONSOLE + path)).status(), 401);
  await page.goto(CONSOLE + customer(EMAIL));
  await signIn(page, { token: "a-wrong-secret" });
  await see(page, "invalid token");
  assert.ok(!(await page.content()).includes("a-wrong-secret"));
  await assertUsable(page);
  await signIn(page, { token: secret });
  await see(page, "Elena Young");
  assert.equal(await page.evaluate(() => document.cookie), "");
  assert.equal((await page.request.get(`${NODES[0]}/v1/search`)).status(), 401);
  await press(page, "Sign out");
  await see(page, "Sign in");
  assert.deepEqual(await page.context().cookies(), []);
  await signIn(page, { token: secret });
  await see(page, "Sign out");
  await api("DELETE", `/v1/keys/${key.id}`);
  assert.equal((await page.reload()).status(), 401);
});

test("a masked token sees no identifier and changes nothing", async () => {
  const { secret } = await createToken("Masked", ["profiles:masked", "facts:read"]);
  const [page, id, before] = [await signedIn({ token: secret }), await profileId(EMAIL), await facts()];
  await page.getByLabel("Find a customer").fill(EMAIL);
  await follow(page, "Elena Young");
  await see(page, "y***@example.net");
  assert.equal(await page.locator("main form").count(), 0);
  await follow(page, "Identity");
  await press(page, "Explain");
  await see(page, /^One customer/);
  assert.equal(await page.getByText("Separate…").count(), 0);
  const own = ["", "/timeline", "/identity", "/graph.svg"].map((path) => customer(id, path));
  for (const path of [...own, ...PAGES.map(([, path]) => path)]) {
    let html = await (await page.request.get(CONSOLE + path)).text();
    // A form repeats what the viewer has entered.
    if (path.includes("what-if")) html = html.replaceAll(PHONE.slice(6), "").replace("ada@", "");
    html = html.replace(/ada@(example.com|console.example)/g, "");
    assert.deepEqual(html.match(/\w{2,}(@|%40)\w+|\d{4}555\d{4}/g), null, path);
  }
  for (const path of ["/review/state", "/cluster/move", customer(id)]) {
    const form = { kind: "block", a: EMAIL, reason: "x", group: "registry", node: 1,
      form: "consent", purpose: "ads", granted: true };
    const response = await page.request.post(CONSOLE + path, { form, headers: { origin: NODES[0] } });
    assert.match(await response.text(), /lacks the scope/);
  }
  assert.equal(await facts(), before);
});

test("a purpose limits every page, and the audit log has the reason", async () => {
  const policy = '[purpose.greeting]\nfields = ["traits.firstName"]\n[purpose.billing]\nfields = ["orders"]';
  await api("PUT", "/v1/privacy", { policy });
  const { key, secret } = await createToken("Bound", ["profiles:read", "facts:read"], ["greeting", "billing"]);
  const page = await visitor();
  await page.goto(CONSOLE);
  await signIn(page, { token: secret });
  await see(page, "billing, greeting");
  await signIn(page, { token: secret, purpose: "greeting", reason: "Rückfrage 4711" });
  await see(page, "purpose: greeting");
  await open(page, customer(EMAIL), "Withheld for this purpose");
  for (const [, path] of PAGES) {
    const html = await (await page.request.get(CONSOLE + path)).text();
    assert.doesNotMatch(html, /Young|example\.net|two-person|Order Completed|\d orders/, path);
  }
  const auditor = await createToken("Auditor", ["audit:read"]);
  const filters = `key=${key.id}&action=read_profile&customer=${EMAIL}`;
  const log = await api("GET", `/v1/audit?${filters}`, undefined, auditor.secret);
  assert.match(log, /"reason":"console: Rückfrage 4711"/);

  const [cookie] = await page.context().cookies();
  for (const forged of ["purpose=other", "purpose="]) {
    await page.context().addCookies([{ ...cookie, value: cookie.value.replace("purpose=greeting", forged) }]);
    assert.ok(!(await page.request.get(CONSOLE + customer(EMAIL))).ok(), forged);
  }
});
