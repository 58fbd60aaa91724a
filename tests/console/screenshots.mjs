// Takes the pictures of docs/guides/console.md, into the working directory.
import {
  CONSOLE, EMAIL, PAGES, api, browser, createToken, customer, evaluated, grouped, indexed, open, press, see,
  segmented, send, signIn, visitor,
} from "./browser.mjs";

/** The heights of the pictures that need another one than the default. */
const HEIGHTS = {
  "sign-in": 680, profile: 1070, identity: 1500, candidates: 720, "what-if": 860, decisions: 320,
  cluster: 960, experience: 1900, segments: 840, "segment-form": 730, try: 800,
};
const WITHOUT_PICTURE = [
  "recall", "orders", "matters", "conversations", "membership", "accounts", "account", "measure",
  "segment",
];
const [WIDTH, HEIGHT] = [1240, 600];

const page = await visitor();
async function take(name, width = WIDTH, height = HEIGHTS[name] ?? HEIGHT) {
  await page.setViewportSize({ width, height });
  await page.screenshot({ path: `${name}.png` });
}

const scopes = ["ingest", "profiles:read", "facts:read", "facts:write", "export", "admin", "cluster:admin"];
const { secret } = await createToken("supervisor", scopes);
const { candidates: [{ refusal }] } = await api("GET", "/v1/identity/candidates");
const reason = "two members of one household, ticket 4711";
await api("POST", "/v1/facts", { kind: "never_link", a: refusal.a, b: refusal.b, author: "supervisor", reason });
await send({ type: "track", messageId: "till-2041", event: "Order Completed" });
await grouped();
await indexed();
await segmented();
await api("POST", "/v1/experience/forecast", {});
await evaluated();

await page.goto(CONSOLE);
await take("sign-in");
await signIn(page, { token: secret });
await see(page, "Sign out");
for (const [name, path, text] of PAGES) {
  if (WITHOUT_PICTURE.includes(name)) continue;
  await open(page, path, text);
  if (name === "identity") {
    await press(page, "Explain");
    await see(page, /^One customer/);
  } else if (name === "try") {
    await press(page, "Send");
    await page.locator("#feed li").first().waitFor();
  }
  await page.evaluate(() => scrollTo(0, 0));
  await take(name);
}
await page.emulateMedia({ colorScheme: "dark" });
await open(page, customer(EMAIL), "Traits");
await take("narrow-dark", 390, 760);
await browser.close();
