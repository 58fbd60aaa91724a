// Understand a number: its period, its change, its customers, their file and their segment.
import assert from "node:assert/strict";
import { after, test } from "node:test";

import {
  NODES, api, browser, card, createToken, evaluated, follow, press, see, send, signedIn,
} from "../browser.mjs";

after(() => browser.close());

const HOSTILE = '=1+1,"<img src=x onerror=alert(1)> for veteran-0@shop.example';
const track = (index, event, day, properties) => (
  { type: "track", userId: `veteran-${index}`, event, timestamp: `2011-${day}T00:00:00Z`, properties });
const answer = (index, day, score, comment) =>
  track(index, "Survey Answered", day, { survey: "nps", score, comment });
const order = (index, day, total) =>
  track(index, "Order Completed", day, { order_id: `V${index}-${day}`, total, currency: "CHF" });
const texts = (within, selector) => within.locator(selector).allTextContents();

async function fileOf(page) {
  const path = await page.getByRole("link", { name: "Download CSV" }).getAttribute("href");
  return (await (await page.request.get(NODES[0] + path)).text()).trim().split("\r\n");
}

test("a service lead understands a number", async () => {
  // March has 60 detractors, who fill more than a page, and 20 promoters.
  const scoreOf = (index) => (index === 0 ? 0 : index < 59 ? 3 : index === 59 ? 6 : 10);
  const indexes = [...Array(80).keys()];
  await send(
    ...indexes.map((index) => answer(index, "03-01", scoreOf(index), index ? "Slow" : HOSTILE)),
    ...indexes.slice(0, 20).map((index) => answer(index, "02-10", 8, "Fine")),
    answer(80, "04-01", 1, "Too late for March"),
    order(0, "02-15", 1000), order(0, "03-15", 1200), order(1, "03-31", 300),
  );
  await evaluated();
  const page = await signedIn();
  await follow(page, "Understand a number");
  await page.getByLabel("From", { exact: true }).fill("2011-05-01");
  await page.getByLabel("To", { exact: true }).fill("2011-05-31");
  await press(page, "Show");
  await see(page, "this period has no orders. The first is from");
  await follow(page, "Show the nearest period");
  await see(page, "1 Mar 2011 to 31 Mar 2011 (UTC), compared with 1 Feb 2011 to 28 Feb 2011");

  const [nps, revenue] = ["Net Promoter Score", "Revenue"].map((name) => card(page, name));
  for (const text of ["1,500.00 CHF", "up 50 % from 1,000.00 CHF"]) await see(revenue, text);
  for (const text of ["80 answers", "down 50.0 points", "of the change: -69.8 to -27.1"]) {
    await see(nps, text);
  }
  assert.deepEqual(await texts(nps, ".scale span"), ["100", "0", "-100"]);
  assert.deepEqual(await texts(revenue, ".scale span"), ["1,200", "600", "0"]);
  await page.locator(".flows a", { hasText: "purchase → retention: 1 move" }).click();
  await see(page, "No segment can select exactly these customers");
  assert.deepEqual(await texts(page, "#items .name"), ["veteran-0"]);
  await follow(page, "All numbers");

  await follow(nps, "detractor 60");
  const first = page.locator("#items li").first();
  await follow(page, "Highest first");
  await page.waitForURL(/order=highest/);
  await see(first, "6 of 10");
  await page.keyboard.press("End");
  await see(page.locator("#items li").nth(59), "0 of 10");
  await follow(page, "Lowest first");
  await page.waitForURL(/order=lowest/);
  await see(first, HOSTILE);
  const [list, lines] = [page.url(), await fileOf(page)];
  assert.equal(lines.length, 61);
  assert.match(lines[1], /"veteran-0",,,0,"0 to 10",1,"detractor",2011-03-01,"'=1\+1,""<img/);

  await page.getByText("Save as segment").click();
  await page.getByLabel("Name").fill("cart left");
  await press(page, "Save the segment");
  await see(page, "another one has this name");
  await page.getByLabel("Name").fill("March detractors");
  await press(page, "Save the segment");
  await page.waitForURL(/segments\/March_detractors/);
  await evaluated();
  await page.reload();
  await see(page, "60 customers");
  await api("DELETE", "/v1/segments/March_detractors");

  const masked = await signedIn({ token: (await createToken("Lead", ["profiles:masked"])).secret });
  await masked.goto(list);
  await see(masked, "60 customers");
  assert.doesNotMatch(await masked.content() + await fileOf(masked), /veteran-|Save as segment/);
  assert.deepEqual([...page.faults, ...masked.faults], []);
});
