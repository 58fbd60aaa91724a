// The browser and the nodes of the scripts in this folder. tests/tests/console.rs starts the nodes,
// and sets CONSOLE_NODES, CONSOLE_TOKEN, CONSOLE_TOOLS and CONSOLE_CHROMIUM.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

import { EMAIL } from "./pages.mjs";
import { faultsOf, textsOf } from "./words.mjs";

export * from "./pages.mjs";

const require = createRequire(`${process.env.CONSOLE_TOOLS}/`);

/** The addresses of the running nodes. */
export const NODES = process.env.CONSOLE_NODES.split(" ");
export const CONSOLE = `${NODES[0]}/console`;
/** The token of a second workspace, which has no data. */
export const EMPTY_TOKEN = "token-of-the-empty-workspace";

const DESKTOP = { width: 1240, height: 800 };
const PHONE_SCREEN = { width: 320, height: 640 };

/** Each new window would render the pop-ups of its address bar, which takes seconds. */
const COSTLY_FEATURES = ["WebUIOmniboxPopup", "WebUIOmniboxAimPopup", "PreloadTopChromeWebUI"];
/** The flag replaces that of Playwright, which turns these off. */
const DISTURBING_FEATURES = [
  "AimEnabled", "AvoidCorsURLLoaderRestartOnRedirect", "AvoidUnnecessaryBeforeUnloadCheckSync",
  "DestroyProfileOnBrowserClose", "HttpsFirstBalancedModeAutoEnable", "HttpsUpgrades",
  "LensOverlay", "MediaRouter", "NetworkTimeServiceQuerying", "OptimizationHints", "PaintHolding",
  "PreconnectToSearch", "SuppressFullscreenFromUnfocusedView", "ThirdPartyStoragePartitioning",
];
const AXE = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");

export const browser = await require("playwright-core").chromium.launch({
  executablePath: process.env.CONSOLE_CHROMIUM,
  args: [
    "--disable-gpu", "--disable-lcd-text", "--font-render-hinting=none",
    `--disable-features=${[...COSTLY_FEATURES, ...DISTURBING_FEATURES]}`,
  ],
  // Chromium refuses to run its sandbox as root.
  chromiumSandbox: process.getuid() !== 0,
});

/** Calls the API. Returns JSON, or else text. */
export async function api(method, path, body, token = process.env.CONSOLE_TOKEN) {
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(new URL(path, NODES[0]), { method, headers, body: JSON.stringify(body) });
  const text = await response.text();
  assert.ok(response.ok, `${method} ${path}: ${text}`);
  return response.headers.get("content-type") === "application/json" ? JSON.parse(text) : text;
}

export const send = (...batch) => api("POST", "/v1/batch", { batch });

/** Waits for the search index of each node. After an import, this can outlast one request. */
export async function indexed() {
  const end = Date.now() + 120_000;
  for (const node of NODES) {
    const isCurrent = () =>
      api("GET", `${node}/v1/search?consistency=strong`).catch((error) => {
        if (!error.message.includes('"unavailable"') || Date.now() > end) throw error;
      });
    while (!(await isCurrent())) await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

/** Waits until each node has evaluated all customers. */
export async function evaluated() {
  const end = Date.now() + 120_000;
  for (const node of NODES) {
    const read = () => api("GET", `${node}/v1/segments`);
    while ((await read()).segments.some((segment) => "building" in segment)) {
      assert.ok(Date.now() < end, "the segments are still building");
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}

/** Defines the segments of the demo. */
export async function segmented() {
  const file = new URL("../../crates/cli/src/commands/demo/segments.json", import.meta.url);
  const segments = Object.entries(JSON.parse(readFileSync(file, "utf8")));
  await Promise.all(segments.map(([name, body]) => api("PUT", `/v1/segments/${name}`, body)));
  await evaluated();
}

/** Sends the company and the household of the demo. */
export async function grouped() {
  const file = new URL("../../crates/cli/src/commands/demo/accounts.json", import.meta.url);
  const { identifiers } = await api("GET", `/v1/profiles/${EMAIL}`);
  const userId = identifiers.find(({ namespace }) => namespace === "user_id").value;
  await send(...JSON.parse(readFileSync(file, "utf8")).map(({ daysAgo, ...message }) => (
    { userId, channel: "web", timestamp: new Date(Date.now() - daysAgo * 86_400_000), ...message }
  )));
}

/** Adds the accounts and segments of the demo to the sample, and waits for what they derive. */
export async function likeTheDemo() {
  await grouped();
  await indexed();
  await segmented();
}

export const facts = async () => (await api("GET", "/v1/facts")).facts.length;
export const profileId = async (key) =>
  (await api("GET", `/v1/profiles/${encodeURIComponent(key)}?consistency=strong`)).id;
export const createToken = (name, scopes, purposes = []) =>
  api("POST", "/v1/keys", { kind: "token", name, scopes, purposes });

/** Opens a page without a login. `page.faults` collects what no page of the console may cause. */
export async function visitor(options = {}) {
  const context = await browser.newContext({ viewport: DESKTOP, ...options });
  const page = await context.newPage();
  page.faults = [];
  page.on("pageerror", (error) => page.faults.push(error.message));
  page.on("console", (message) => {
    if (message.text().includes("Content Security Policy")) page.faults.push(message.text());
  });
  page.on("request", (request) => {
    if (!NODES.some((node) => request.url().startsWith(node))) page.faults.push(request.url());
  });
  return page;
}

export async function signIn(page, { token = process.env.CONSOLE_TOKEN, purpose, reason } = {}) {
  await page.getByLabel("Token").fill(token);
  if (purpose) await page.getByLabel("Purpose").fill(purpose);
  if (reason) await page.getByLabel("Reason").fill(reason);
  await press(page, "Sign in");
}

export async function signedIn(login, options) {
  const page = await visitor(options);
  await page.goto(CONSOLE);
  await signIn(page, login);
  await see(page, "Sign out");
  return page;
}

export const see = (within, text) => within.getByText(text).filter({ visible: true }).first().waitFor();
export const card = (page, name) =>
  page.locator("section").filter({ has: page.getByRole("heading", { name, exact: true }) });
export const press = (within, name) => within.getByRole("button", { name }).first().click();
export const follow = (within, name) => within.getByRole("link", { name }).first().click();

/** Opens a page and waits for a text on it. */
export async function open(page, path, text, base = CONSOLE) {
  const response = await page.goto(base + path);
  assert.equal(response.status(), 200, await page.locator("main").innerText());
  await see(page, text);
}

/** Fails on words that need the manual. */
export async function assertPlain(page) {
  assert.deepEqual(faultsOf(await textsOf(page)), [], page.url());
}

/** The same, and on any finding of axe-core: light on a desktop, and dark on a narrow screen. */
export async function assertUsable(page) {
  await assertPlain(page);
  // Unlike with `page.evaluate`, Chromium keeps the compiled script for the next page.
  page.session ??= await page.context().newCDPSession(page);
  await page.session.send("Runtime.evaluate", { expression: AXE });
  for (const [colorScheme, viewport] of [["dark", PHONE_SCREEN], ["light", DESKTOP]]) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(viewport);
    const findings = await page.evaluate(async () => {
      const { violations } = await axe.run({ resultTypes: ["violations"], preload: false });
      const isWide = document.documentElement.scrollWidth > innerWidth;
      const broken = [...document.images].filter((image) => image.naturalWidth === 0);
      return [
        ...violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}: ${nodes[0].failureSummary}`),
        ...broken.map((image) => `broken image: ${image.src}`),
        ...(isWide ? ["the page scrolls sideways"] : []),
      ];
    });
    assert.deepEqual([...findings, ...page.faults], [], `${page.url()}, ${colorScheme}: ${findings}`);
  }
}
