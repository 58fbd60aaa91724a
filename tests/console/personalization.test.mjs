// The commands, the page and the backend of docs/guides/personalization.md, taken from its text.
// Three backends share a browser's cookies: one without a login, one for Ada and one for Bob.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

import { NODES, api, browser, evaluated, send } from "./browser.mjs";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const GUIDE = readFileSync(`${ROOT}/docs/guides/personalization.md`, "utf8");
const DEFAULT = "Welcome";
const MARKUP = `"><img src=x onerror="document.title='broken'">`;

const folder = mkdtempSync(`${tmpdir()}/personalization-`);
const backends = [];
const faults = [];
// A failure before the first test skips `after`.
process.on("exit", () => {
  backends.forEach((backend) => backend.kill());
  rmSync(folder, { recursive: true });
});
after(() => browser.close());

const blocks = (language) =>
  Array.from(GUIDE.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, "gms")), (found) => found[1]);

/** Follows the guide up to its last command. Returns that, and the variables of its shell. */
function prepare() {
  const commands = blocks("sh");
  const start = commands.pop();
  const cwd = `${folder}/repository`;
  mkdirSync(cwd);
  symlinkSync(process.env.CONSOLE_PROGRAM, `${folder}/acquaint`);
  for (const name of ["config", "crates"]) symlinkSync(`${ROOT}/${name}`, `${cwd}/${name}`);
  // tests/sdk/install.sh has installed the package.
  const npm = 'npm() { ln -s "$CONSOLE_TOOLS/../vendors/node_modules" .; }';
  const env = {
    ...process.env,
    PATH: `${folder}:${process.env.PATH}`,
    ACQUAINT_URL: NODES[0],
    ACQUAINT_TOKEN: process.env.CONSOLE_TOKEN,
  };
  const script = [npm, ...commands, "node -p 'JSON.stringify(process.env)'"].join("\n");
  const output = execFileSync("sh", ["-ec", script], { cwd, env, encoding: "utf8" });
  writeFileSync(`${folder}/shop/page.html`, blocks("html")[0]);
  writeFileSync(`${folder}/shop/shop.py`, blocks("python")[0]);
  return { start, variables: JSON.parse(output.trim().split("\n").pop()) };
}

/** Repeats a check until it passes. */
async function eventually(check) {
  for (const end = Date.now() + 20_000; ; await sleep(100)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

/** Starts a backend, and returns its address. */
async function serve({ start, variables }, further) {
  const free = createServer().listen(0, "127.0.0.1");
  await once(free, "listening");
  const { port } = free.address();
  await once(free.close(), "close");
  const env = { ...variables, ...further, PORT: port };
  const backend = spawn("sh", ["-c", `exec ${start}`], { cwd: `${folder}/shop`, env });
  backends.push(backend);
  backend.stderr.on("data", (text) => text.includes("Traceback") && faults.push(`${text}`));
  backend.stdio.forEach((pipe) => pipe.unref());
  backend.unref();
  const address = `http://127.0.0.1:${port}`;
  await eventually(() => fetch(address));
  return address;
}

const setup = prepare();
const SHOP = await serve(setup, {});
const AS_ADA = await serve(setup, { SHOP_LOGIN: "ada" });
const AS_BOB = await serve(setup, { SHOP_LOGIN: "bob" });
await evaluated();

/** A browser without cookies. `page.sent` counts its requests to the node. */
async function newBrowser() {
  const page = await browser.newPage({ viewport: { width: 640, height: 360 } });
  page.sent = 0;
  page.on("pageerror", (error) => faults.push(error.message));
  page.on("request", (request) => (page.sent += request.url().startsWith(NODES[0])));
  await page.route(
    (url) => ![SHOP, AS_ADA, AS_BOB, NODES[0]].includes(url.origin),
    (route) => (faults.push(route.request().url()), route.abort()),
  );
  return page;
}

const shown = async (page) => (await page.locator("main").innerText()).split(/\n+/).join(" | ");
const visitorOf = async (page) =>
  (await page.context().cookies()).find(({ name }) => name === "visitor")?.value;
const preferences = (key) =>
  api("GET", `/v1/profiles/${key}/preferences?computed=true`, undefined, setup.variables.SHOP_TOKEN);

/** Reloads until the page shows this. The default for a slow store does not count. */
const shows = (page, address, expected, state = "on") =>
  eventually(async () => {
    await page.goto(address);
    assert.equal(await shown(page), expected);
    assert.match(await page.locator("form").innerText(), new RegExp(`This is ${state}`));
  });

/** Repeats an action until the node has accepted a message of this type from the page. */
const sends = (page, type, action) =>
  eventually(async () => {
    const isAccepted = (response) => response.url().endsWith(`/v1/${type}`) && response.ok();
    await Promise.all([page.waitForResponse(isAccepted, { timeout: 5_000 }), action()]);
  });

const view = (page, product) =>
  sends(page, "track", () => page.goto(`${SHOP}/?product=${encodeURIComponent(product)}`));

async function choose(page, name) {
  await Promise.all([page.waitForEvent("load"), page.getByRole("button", { name }).click()]);
}

const offer = (...products) =>
  ["Still deciding?", "You found us through spring.", "You have looked at:", ...products].join(" | ");

const [first, second, stranger] = [await newBrowser(), await newBrowser(), await newBrowser()];

test("a first visit gets the default page, and leaves no trace", async () => {
  await shows(first, `${SHOP}/?product=tent`, DEFAULT, "off");
  await first.waitForLoadState("networkidle");
  assert.deepEqual([first.sent, await first.context().cookies()], [0, []]);
});

test("a history without a consent is withheld", async () => {
  const viewed = { type: "track", anonymousId: "old", event: "Product Viewed" };
  await send(...["tent", "stove"].map((product_id) => ({ ...viewed, properties: { product_id } })));
  assert.equal((await preferences("anonymous_id:old")).computed, undefined);
  await stranger.context().addCookies([{ name: "visitor", value: "old", url: SHOP }]);
  await shows(stranger, SHOP, DEFAULT, "off");
  await stranger.context().clearCookies();
});

test("after a grant, the page has the campaign and the viewed products", async () => {
  await first.goto(`${SHOP}/?utm_campaign=spring`);
  await choose(first, "Allow");
  assert.equal(first.url(), `${SHOP}/?utm_campaign=spring`);
  await sends(first, "page", () => first.reload());
  await view(first, "tent");
  await view(first, "stove");
  await shows(first, SHOP, offer("stove", "tent"));
});

test("a bought product leaves the page", async () => {
  await view(first, "stove");
  await sends(first, "track", () => first.getByRole("button", { name: "Buy" }).click());
  await shows(first, SHOP, offer("tent"));
});

test("a proved login brings the customer's page to a second browser", async () => {
  const anonymous = `anonymous_id:${await visitorOf(first)}`;
  // The account has no consent yet. The first page after the login must link the browser.
  await sends(first, "identify", () => first.goto(AS_ADA));
  await shows(second, AS_ADA, offer("tent"));
  assert.equal((await preferences(anonymous)).link, "verified");
  await sends(second, "identify", () => second.goto(AS_ADA));
  await shows(second, SHOP, offer("tent"));
});

test("another login in this browser does not get her page", async () => {
  await second.goto(AS_BOB);
  assert.equal(await shown(second), DEFAULT);
});

/** Sends the login of Ada from a page that has no proof of it. */
async function claim(page) {
  await page.goto(SHOP);
  await choose(page, "Allow");
  await shows(page, SHOP, DEFAULT);
  await sends(page, "identify", () =>
    page.evaluate(() => rudderanalytics.identify("ada", {}, tracking.ids)),
  );
  const { link, ownMessagesOnly } = await preferences(`anonymous_id:${await visitorOf(page)}`);
  assert.deepEqual([link, ownMessagesOnly], ["claimed", true]);
}

test("a browser that only claims the login gets the default page", async () => {
  await claim(stranger);
  // The cache of this backend has the claim once it has a later event.
  await view(first, "lamp");
  await shows(first, SHOP, offer("lamp", "tent"));
  await shows(stranger, SHOP, DEFAULT);
});

test("a product with markup stays text", async () => {
  await view(first, MARKUP);
  await shows(first, SHOP, offer(MARKUP, "lamp", "tent"));
  assert.deepEqual([await first.locator("img").count(), await first.title()], [0, "Shop"]);
});

test("a refusal stops the personalization in each browser", async () => {
  await shows(second, AS_ADA, offer(MARKUP, "lamp", "tent"));
  await choose(second, "Refuse");
  assert.equal(await shown(second), DEFAULT);
  await shows(first, AS_ADA, DEFAULT, "off");
  await shows(first, SHOP, DEFAULT, "off");
});

test("only the customer lifts the refusal", async () => {
  await stranger.context().clearCookies();
  await claim(stranger);
  assert.equal((await preferences("user_id:ada")).consents[0].granted, false);
  await choose(second, "Allow");
  await shows(first, AS_ADA, offer(MARKUP, "lamp", "tent"));
});

test("a refusal before the login holds after it", async () => {
  await stranger.context().clearCookies();
  // Python's own parser drops all cookies beside this one.
  await stranger.context().addCookies([{ name: "other", value: '{"a":1}', url: SHOP }]);
  await stranger.goto(SHOP);
  await choose(stranger, "Refuse");
  await stranger.goto(AS_ADA);
  assert.equal(await shown(stranger), DEFAULT);
});

test("a linked browser refuses for its customer without a login", async () => {
  await shows(first, SHOP, offer(MARKUP, "lamp", "tent"));
  await choose(first, "Refuse");
  await shows(second, AS_ADA, DEFAULT, "off");
});

test("no page or backend has failed, or has called another host", () => {
  assert.deepEqual(faults, []);
});
