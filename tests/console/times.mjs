// Prints the time from the request to the last byte of each page, one request after the other.
// `make bench ONE=console` runs it.
// Pages about a customer take another one each time, so that no cache has their answer.
import {
  CONSOLE, EMAIL, PAGES, api, browser, customer, indexed, segmented, signedIn,
} from "./browser.mjs";

const REQUESTS = 100;

await indexed();
await segmented();
const [cookie] = await (await signedIn()).context().cookies();
await browser.close();
const headers = { cookie: `${cookie.name}=${cookie.value}` };
const { customers } = await api("GET", `/v1/search?sort=interactions&limit=${REQUESTS}`);

console.log("| page | median, ms | p95, ms |\n|---|--:|--:|");
for (const [name, path] of [...PAGES, ["graph", customer(EMAIL, "/graph.svg")]]) {
  const times = [];
  for (const { id, names = [""] } of customers) {
    const own = path.replace(customer(EMAIL), customer(id)).replace("elena+young", encodeURIComponent(names[0]));
    const start = performance.now();
    const response = await fetch(CONSOLE + own, { headers });
    await response.arrayBuffer();
    times.push(performance.now() - start);
    if (!response.ok) throw new Error(`${own}: ${response.status}`);
  }
  times.sort((a, b) => a - b);
  const percentile = (share) => times[Math.ceil(share * times.length) - 1].toFixed(1);
  console.log(`| ${name} | ${percentile(0.5)} | ${percentile(0.95)} |`);
}
