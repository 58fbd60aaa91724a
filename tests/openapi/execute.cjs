// Presses Execute on every operation of the page at /docs, and prints a line of JSON for each:
// {"operation": "get /v1/facts", "status": 200, "elements": 30}. `elements` is the size of the
// response in the DOM. A request to another origin is an error.
//
//   node execute.cjs DIRECTORY_OF_PLAYWRIGHT CHROMIUM URL
const [, , modules, executablePath, url] = process.argv;
const { chromium } = require(`${modules}/node_modules/playwright-core`);

// The page omits its requests to other hosts on `localhost` and 127.0.0.1. So the browser reaches
// the node under another address, and no other host at all.
const address = new URL(url);
const nodeHost = address.hostname;
address.hostname = "127.0.0.2";

const ARGUMENTS = [
  `--host-resolver-rules=MAP ${address.hostname} ${nodeHost}, MAP * ~NOTFOUND, EXCLUDE ${nodeHost}`,
  "--no-proxy-server",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

// Presses Execute until there is a response. The page marks a body as invalid for a moment after it
// opens, before it has taken over the example, and then sends nothing.
async function press(block) {
  const result = block.locator(".live-responses-table, textarea.invalid").first();
  for (let attempt = 0; attempt < 10; attempt += 1) {
    await block.locator("button.execute").click();
    await result.waitFor();
    if ((await block.locator(".live-responses-table").count()) > 0) return;
  }
  throw new Error("the body of the request stays invalid");
}

async function execute(block) {
  const summary = block.locator(".opblock-summary-control");
  const method = await block.locator(".opblock-summary-method").innerText();
  const path = await block.locator(".opblock-summary-path").getAttribute("data-path");
  const operation = `${method.toLowerCase()} ${path}`;
  await summary.dispatchEvent("click");
  await press(block).catch((cause) => {
    throw new Error(`cannot execute ${operation}`, { cause });
  });
  const status = await block.locator(".live-responses-table .response-col_status").last().innerText();
  const elements = await block.locator(".live-responses-table *").count();
  // Many open operations make the page slow.
  await summary.dispatchEvent("click");
  console.log(JSON.stringify({ operation, status: parseInt(status, 10), elements }));
}

async function main() {
  // Chromium refuses to run its sandbox as root.
  const browser = await chromium.launch({
    executablePath,
    args: ARGUMENTS,
    chromiumSandbox: process.getuid() !== 0,
  });
  // Operations of one section can depend on each other, but sections do not: two pages share them.
  let next = 0;
  const open = async () => {
    const page = await browser.newPage();
    // The limit detects a page that hangs. On busy cores, an operation can take over ten seconds.
    page.setDefaultTimeout(60_000);
    page.on("request", (request) => {
      if (new URL(request.url()).origin === address.origin) return;
      console.error(`request to another origin: ${request.url()}`);
      process.exitCode = 1;
    });
    await page.goto(address.href);
    await page.locator(".opblock").first().waitFor();
    return page;
  };
  const keys = (page) => page.locator('[data-path="/v1/keys"]');
  const work = async () => {
    const page = await open();
    const sections = await page.locator(".opblock-tag-section", { hasNot: keys(page) }).all();
    while (next < sections.length) {
      for (const block of await sections[next++].locator(".opblock").all()) {
        await execute(block);
      }
    }
    return page;
  };
  // The first key closes the node, so its section comes last, and goes on with the new token.
  const executeKeys = async (page) => {
    let authorized = Promise.resolve();
    page.on("response", (response) => {
      if (response.status() !== 201 || !response.url().endsWith("/v1/keys")) return;
      authorized = response.json().then(({ administrator }) =>
        page.setExtraHTTPHeaders({ authorization: `Bearer ${administrator.secret}` }));
    });
    const section = page.locator(".opblock-tag-section", { has: keys(page) });
    for (const block of await section.locator(".opblock").all()) {
      await execute(block);
      await authorized;
    }
  };
  try {
    const [page] = await Promise.all([work(), work()]);
    await executeKeys(page);
  } finally {
    await browser.close();
  }
}

main().catch((error) => {
  console.error(error);
  process.exitCode = 1;
});
