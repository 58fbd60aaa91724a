// A page of another origin uses the tools for agents. `http.cors_origins` has a free port for it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";

import { NODES, api, browser } from "./browser.mjs";

/** Opens an empty page on a port of its own. */
async function open(port) {
  const server = createServer((_, response) => response.end("desk")).listen(port, "127.0.0.1").unref();
  await once(server, "listening");
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${server.address().port}`);
  return page;
}

const fetchIn = (page, path, options) =>
  page.evaluate(
    async ([url, options]) => {
      const response = await fetch(url, options);
      const challenge = response.headers.get("www-authenticate");
      return { status: response.status, challenge, text: await response.text() };
    },
    [NODES[0] + path, options],
  );

function call(page, version, token, name, args) {
  const headers = {
    accept: "application/json, text/event-stream",
    authorization: `Bearer ${token}`,
    "content-type": "application/json",
    "mcp-protocol-version": version,
  };
  const params = { name, arguments: { customer: "user_id:ada", ...args } };
  if (version >= "2026") {
    Object.assign(headers, { "mcp-method": "tools/call", "mcp-name": name });
    params._meta = {
      "io.modelcontextprotocol/protocolVersion": version,
      "io.modelcontextprotocol/clientInfo": { name: "desk", version: "1" },
      "io.modelcontextprotocol/clientCapabilities": {},
    };
  }
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "tools/call", params });
  return fetchIn(page, "/mcp", { method: "POST", headers, body });
}

await api("POST", "/v1/identify", { userId: "ada" });
const reader = await api("POST", "/v1/keys", { kind: "token", name: "desk", scopes: ["profiles:read"] });
const { settings } = await api("GET", "/v1/node");
const [origin] = JSON.parse(settings.find(({ key }) => key === "http.cors_origins").value);
const [allowed, other] = [await open(new URL(origin).port), await open(0)];
const token = process.env.CONSOLE_TOKEN;

for (const version of ["2025-11-25", "2026-07-28"]) {
  const write = ["set_preference", { topic: "edition", value: version }];
  assert.equal((await call(allowed, version, token, ...write)).status, 200);
  const context = await call(allowed, version, token, "customer_context");
  assert.match(context.text, new RegExp(`edition: ${version}`));
  assert.equal((await call(allowed, version, "unknown", ...write)).challenge, "Bearer");
  assert.match((await call(allowed, version, reader.secret, ...write)).challenge, /insufficient_scope/);
  await assert.rejects(call(other, version, token, "customer_context"), /Failed to fetch/);

  // Clients also ask for a stream, and for the metadata of OAuth.
  const headers = { "mcp-protocol-version": version };
  assert.equal((await fetchIn(allowed, "/mcp", { headers })).status, 405);
  assert.equal((await fetchIn(allowed, "/.well-known/oauth-protected-resource/mcp", { headers })).status, 404);
}
await browser.close();
