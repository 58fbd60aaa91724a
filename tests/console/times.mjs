// Prints the time from the request to the last byte of each page, one request after the other.
//
//   node tests/console/times.mjs PROGRAM [CUSTOMERS]...
//
// Without a number, it measures the demo and then 100,000 customers.
// - Standard output has one row of the benchmark harness for each page: see benches/rows.py.
// - Pages about a customer take another one each time, so that no cache has their answer. For the
//   others, the first request shows the time without a cache.
// - The floor is the same client, reading the same bytes from a server that has them in memory.
import { once } from "node:events";
import { createServer } from "node:http";

import { withDemo } from "./demo.mjs";
import { EMAIL, PAGES, customer } from "./pages.mjs";

const DEMO = { customers: 2_000, interactions: 60_000 };
/** The interactions of a customer in a larger sample. */
const INTERACTIONS_EACH = 10;
const [REQUESTS_MIN, REQUESTS_MAX] = [5, 100];
/** The time after which a page gets no further request. */
const PAGE_MS_MAX = 3_000;
/** The parts that a page loads after it has opened. */
const PARTS = [
  ["graph", customer(EMAIL, "/graph.svg")],
  ["segment-count", '/segment?part=count&json={"measure":"orders","at_least":2}'],
  ["segment-proposals", "/segment?part=proposals"],
];

async function measure(urls) {
  const [times, end] = [[], performance.now() + PAGE_MS_MAX];
  let body;
  for (const url of urls) {
    const start = performance.now();
    if (start > end && times.length >= REQUESTS_MIN) break;
    const response = await fetch(url);
    body = Buffer.from(await response.arrayBuffer());
    times.push(performance.now() - start);
    // A page can show the failure of one part, which would be quick.
    const failure = body.toString().match(/class="notice bad">(.*?)<a/)?.[1];
    if (!response.ok || failure) return { failure: `${response.status} ${failure}` };
  }
  const sorted = times.toSorted((a, b) => a - b);
  const percentile = (share) => sorted[Math.ceil(share * sorted.length) - 1];
  return { first: times[0], median: percentile(0.5), p95: percentile(0.95), body };
}

async function floorOf(body) {
  const server = createServer((_, response) => response.end(body));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${server.address().port}`;
  const { median } = await measure(Array(REQUESTS_MAX).fill(url));
  server.close();
  return median;
}

/** Prints the row of a page. Its times are in milliseconds. */
function printRow(id, title, { first, median, p95 }, floor) {
  const rounded = (time) => Number(time.toFixed(3));
  const details = [["first", rounded(first)], ["p95", rounded(p95)]];
  const figures = [
    { name: "node", rounds: [rounded(median)], details },
    { name: "floor", rounds: [rounded(floor)] },
  ];
  console.log(JSON.stringify({ id, title, unit: "ms", figures }));
}

async function measurePages(node, size, sample) {
  const found = await fetch(`${node}/v1/search?sort=interactions&limit=${REQUESTS_MAX}`);
  const { customers } = await found.json();
  for (const [name, path] of [...PAGES, ...PARTS]) {
    const urls = customers.map(({ id, names = [""] }) => `${node}/console${path}`
      .replace(customer(EMAIL), customer(id))
      .replace("elena+young", encodeURIComponent(names[0])));
    const { body, failure, ...times } = await measure(urls);
    if (failure) {
      console.error(`cannot measure ${name} with ${sample}: ${failure}`);
      process.exitCode = 1;
      continue;
    }
    const kind = PARTS.some(([part]) => part === name) ? "part" : "page";
    const title = `${kind} "${name}" with ${sample}, median`;
    printRow(`${size}/${name}`, title, times, await floorOf(body));
  }
}

const [program, ...sizes] = process.argv.slice(2);
if (!program) throw new Error("usage: times.mjs PROGRAM [CUSTOMERS]...");
for (const customers of sizes.length > 0 ? sizes : [DEMO.customers, 100_000]) {
  const interactions = Math.max(DEMO.interactions, INTERACTIONS_EACH * customers);
  const grouped = (number) => Number(number).toLocaleString("en-US");
  const sample = `${grouped(customers)} customers and ${grouped(interactions)} interactions`;
  const flags = ["--customers", customers, "--interactions", interactions];
  await withDemo(program, flags, (node) => measurePages(node, customers, sample));
}
