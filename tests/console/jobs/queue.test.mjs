// The job "work a queue", in a workspace without any definition.
import assert from "node:assert/strict";
import { after, test } from "node:test";

import {
  CONSOLE, EMPTY_TOKEN, api, assertPlain, browser, follow, press, see, signedIn,
} from "../browser.mjs";

after(() => browser.close());

const HOSTILE = '"><img src=x onerror=alert(1)>';
const own = (method, path, body) => api(method, path, body, EMPTY_TOKEN);
const ago = (days) => new Date(Date.now() - days * 86_400_000);
const names = (page) => page.locator("#items .name").allInnerTexts();

/** The messages of a customer with one event. */
function did(name, days, event, properties) {
  const userId = `queue-${Buffer.from(name).toString("hex")}`;
  return [
    { type: "identify", userId, traits: { name } },
    { type: "track", userId, event, properties, timestamp: ago(days) },
  ];
}

async function loginWith(...scopes) {
  const { secret } = await own("POST", "/v1/keys", { kind: "token", name: "Queue", scopes });
  return signedIn({ token: secret });
}

/** Checks the oldest entry, answers it, and waits for the new count. */
async function answerOldest(page, expected, count) {
  const oldest = page.locator("#items > li").first();
  assert.match((await oldest.innerText()).replace(/\s+/g, " "), expected);
  await oldest.locator("summary").click();
  await oldest.getByRole("textbox").fill("Sorry, it is on its way");
  await press(oldest, "Mark as");
  await see(page.locator(".count"), count);
}

test("a service lead works the three queues, oldest first", async () => {
  const guests = Array.from({ length: 22 }, (_, number) => `Guest ${number}`);
  const batch = [
    did("Tina", 400, "Ticket Opened", { ticket_id: `a\n${HOSTILE}`, subject: HOSTILE }),
    did("Carl", 20, "Chat Message Received", { chat_id: "c-1", text: "I am carl@example.org" }),
    did("Mia", 10, "Call Missed", {}),
    did("Mia", 0.5, "Ticket Opened", { subject: "Nobody picks up" }),
    did("Otto", 45, "Email Received", { text: "Anybody?" }),
    ...guests.map((name, at) => did(name, 5 - at / 10, "Ticket Opened", { subject: "Late" })),
    did("Pia", 9, "Promise Made", { what: "A new lamp", due_at: ago(3) }),
    did("Paul", 9, "Promise Made", { what: "A call", due_at: ago(-3) }),
    did("Dora", 6, "Survey Answered", { survey: "nps", score: 2, comment: "Never again" }),
  ];
  await own("POST", "/v1/batch", { batch: batch.flat().reverse() });
  await own("GET", "/v1/search?consistency=strong");
  while ("building" in (await own("GET", "/v1/queues?consistency=strong")));

  const page = await signedIn({ token: EMPTY_TOKEN });
  assert.deepEqual(await page.locator(".jobs a").allTextContents(), [
    "Work the queue", "Waiting for a reply 25", "Overdue promises 1", "Unanswered detractors 1",
    "Understand a number", "Build a segment", "Import a list", "Connect a system",
  ]);
  await follow(page, "Work the queue");
  await see(page, /25 customers with 26 requests.*Not listed: 1 unanswered conversation/);
  const measure = await page.getByRole("link", { name: "See the oldest" }).evaluate((one) => one.href);
  assert.match(await (await page.request.get(measure)).text(), /Tina.*Otto.*Carl/s);
  await page.keyboard.press("End");
  await see(page, "Guest 21");
  assert.deepEqual(await names(page), ["Tina", "Carl", "Mia", ...guests]);
  await assertPlain(page);
  await answerOldest(page, /^400 days .* Tina "><img src=x/, "24 customers with 25 requests");

  const masked = await loginWith("profiles:masked", "ingest");
  await follow(masked, "Work the queue");
  await answerOldest(masked, /^20 days .* Carl I am c\*\*\*@/, "23 customers with 24 requests");
  await answerOldest(masked, /^10 days .* Call Missed .* 1 more request/, /23 customers(?! with)/);
  assert.equal((await names(masked))[0], "Guest 0");
  const reader = await loginWith("profiles:read");
  await reader.goto(`${CONSOLE}/queue`);
  assert.equal((await names(reader))[0], "Guest 0");
  assert.equal(await reader.locator("main form").count(), 0);

  await follow(page, "Overdue promises");
  await see(page, "A new lamp");
  await answerOldest(page, /^3 days overdue since .* Pia A new lamp/, "No promise is overdue.");
  await follow(page, "Unanswered detractors");
  await see(page, "Never again");
  await answerOldest(page, /^6 days .* Dora score 2/, "No detractor is without an answer.");
  assert.deepEqual([...page.faults, ...masked.faults], []);
});
