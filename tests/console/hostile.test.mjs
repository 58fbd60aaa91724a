// Attacks on the console by customers through their data, and by other pages. They need no sample.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";

import {
  CONSOLE, EMAIL, api, assertUsable, browser, createToken, customer, evaluated, facts, indexed,
  press, see, send, signedIn, whatIf,
} from "./browser.mjs";

after(() => browser.close());

test("hostile text is only text, even without the content security policy", async () => {
  const evil = `"'></textarea></select><img id=evil src=x>`;
  const [key, other] = [`user_id:${evil}`, `anonymous_id:${evil}`];
  const track = (event, properties) => ({ type: "track", userId: evil, event, properties });
  await send(
    { type: "identify", userId: evil, anonymousId: evil, messageId: evil,
      traits: { name: `Mallory ${evil}\u202e`, [evil]: { [evil]: evil }, long: "W".repeat(900) } },
    { type: "group", userId: evil, groupId: evil, traits: { [evil]: evil } },
    { type: evil, userId: evil, messageId: evil },
    track(evil, { text: evil, [evil]: evil, sentiment: -1 }),
    track("Preference Stated", { topic: evil, value: evil, scope: evil }),
    track("Order Completed", { order_id: evil, products: [{ name: evil }], tracking_number: evil }),
    track("Promise Made", { id: evil, what: evil, agent: evil, due_at: "2020-01-01" }),
    track("Ticket Opened", { id: evil, subject: evil, topic: evil, touchpoint: evil }),
    track("Survey Answered", { survey: "nps", score: 0, comment: evil, touchpoint: evil }),
    // The oldest entries are on the first page of a queue.
    ...[
      track("Ticket Opened", { subject: evil }),
      track("Survey Answered", { survey: "nps", score: 0, comment: evil }),
    ].map((message) => ({ ...message, userId: "oldest", timestamp: "2005-01-01T00:00:00Z" })),
    track("Consent Updated", { purpose: evil, granted: true }),
  );
  await api("POST", "/v1/facts", { kind: "must_link", a: key, b: other, author: evil, reason: evil });
  await api("PUT", "/v1/segments/evil", { says: evil, when: { did: evil } });
  await createToken(evil, ["profiles:read"]);
  await indexed();
  await evaluated();
  const page = await signedIn({}, { bypassCSP: true });
  const encoded = encodeURIComponent(evil);
  const assertHarmless = async () => {
    assert.match(await page.content(), /id=evil/, `${page.url()} lacks the text`);
    assert.equal(await page.locator("#evil").count(), 0, page.url());
    assert.ok(!(await page.content()).includes("\u202e"), page.url());
  };
  for (const path of [
    "?q=mallory", `?q=${encoded}`, "/sources", "/review/decisions", `/review?stated=${encoded}`,
    "/accounts?q=evil", `/accounts/${encoded}`,
    ...["waiting", "overdue", "detractors"].map((name) => `/queue?name=${name}`),
    "/experience", "/experience/measure?name=nps&class=detractor&by=touchpoint", "/connect/keys",
    "/segments", "/segments/evil", "/segments/evil/edit", customer(key, "/segments?segment=evil"),
    customer(key, "/privacy"), customer(key, "/timeline?q=evil"),
    whatIf("split", other), customer(`${key}?`), customer(key, "/timeline"),
    customer(key, "/identity"), customer(key, "/orders"), customer(key, "/matters"), customer(key),
  ]) {
    await page.goto(CONSOLE + path);
    await assertHarmless();
  }
  for (const form of await page.locator(".opens summary").all()) await form.click();
  await assertUsable(page);
  const drawing = await page.request.get(CONSOLE + customer(key, "/graph.svg"));
  assert.doesNotMatch(await drawing.text(), /<img/);
  await page.goto(`${CONSOLE}/try`);
  await page.getByLabel("Message").fill(JSON.stringify({ type: evil, userId: evil }));
  await press(page, "Send");
  await see(page, "Rejected.");
  await assertHarmless();
});

test("the content security policy stops a script that got into a page", async () => {
  const page = await signedIn();
  const ran = await page.evaluate(() => {
    document.body.append(Object.assign(document.createElement("script"), { text: "window.ran = 1" }));
    return window.ran;
  });
  assert.equal(ran, undefined);
});

test("a page on another port, which shares the cookie, sends no form and has no frame", async (t) => {
  const paths = ["review/state", "review/undo", "cluster/move", "try", "sign-in", "sign-out"];
  const forms = paths.map((path) => `<form method=post action=${CONSOLE}/${path}>
    <input name=kind value=block><input name=a value=${EMAIL}><input name=reason value=x>
    <button>${path}</button></form>`);
  const server = createServer((_, response) => {
    response.setHeader("content-type", "text/html");
    response.end(`<iframe src=${CONSOLE}></iframe>${forms.join("")}`);
  });
  await once(server.listen(0, new URL(CONSOLE).hostname), "listening");
  t.after(() => server.close());
  const [page, before] = [await signedIn(), await facts()];
  for (const path of paths) {
    await page.goto(`http://${server.address().address}:${server.address().port}`);
    assert.doesNotMatch(await page.frames()[1].content(), /Find a customer/);
    await press(page, path);
    await see(page, "not from a page of this console");
  }
  assert.equal(await facts(), before);
});
