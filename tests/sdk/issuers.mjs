// Runs `oidc-provider` with the token form of a vendor, and calls a node with its tokens.
//
// Usage: issuers.mjs VENDOR ISSUER NODE
//
// The node runs already, with the vendor's recipe of docs/operating/oauth.md and this issuer.

import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

const [vendor, issuer, node] = process.argv.slice(2);
const require = createRequire(`${process.env.ACQUAINT_TEST_SDK_DIR}/vendors/`);
const { default: Provider } = await import(require.resolve("oidc-provider"));

const RESOURCE = "https://acquaint.example.com/mcp";
const OTHER = "https://billing.example.com";
const [READ, PREFIXED] = ["profiles:read", `${RESOURCE}/profiles:read`];
// The provider requires an audience. JSON leaves this one out.
const NONE = { toJSON() {} };
const [PROGRAM, PERSON] = [{ sub: "7", oid: "7" }, { sub: "ada", oid: "8" }];
const roles = (client) => ({ resource_access: { [client]: { roles: [READ] } } });

/** The prefix of the scopes, the claims of all tokens, and tokens with the status of a read. */
const [prefix, common, tokens] = {
  "Entra ID": [`${RESOURCE}/`, { aud: "APPLICATION_ID", azp: "agent", ver: "2.0", uti: "1" }, [
    [200, { scp: `ingest ${READ}` }],
    [200, { ...PROGRAM, roles: [READ] }],
    [200, { ...PROGRAM, roles: [PREFIXED] }],
    [403, { ...PERSON, scp: "ingest", roles: [READ] }],
    // ID tokens, with and without the scope `profile`.
    [403, { ...PERSON, azp: undefined, roles: [READ] }],
    [403, { sub: "ada", azp: undefined, roles: [READ] }],
    // A person of another vendor.
    [200, { sub: "ada", uti: undefined, roles: [READ] }],
    [200, { aud: "api://APPLICATION_ID", ver: "1.0", scp: READ }],
    [403, {}],
    [403, { ...PROGRAM, roles: [`not ${READ}`, 7], groups: [READ] }],
    [401, { aud: "agent", roles: [READ] }],
    [401, { aud: NONE, scp: READ }],
  ]],
  Cognito: [`${RESOURCE}/`, { aud: NONE, client_id: "APP_CLIENT_ID", token_use: "access" }, [
    [200, { scope: `${RESOURCE}/ingest ${PREFIXED}` }],
    [200, { aud: RESOURCE, client_id: "other", username: "ada", scope: `openid ${PREFIXED}` }],
    [403, { scope: `${OTHER}/${READ} ${READ}` }],
    [401, { client_id: "other", scope: PREFIXED }],
    [401, { aud: OTHER, scope: PREFIXED }],
    [401, { aud: "APP_CLIENT_ID", client_id: undefined, token_use: "id" }],
  ]],
  Keycloak: ["", { aud: "account", azp: "support-bot", typ: "Bearer", scope: "email" }, [
    [200, { scope: `email ingest ${READ}` }],
    [200, { aud: NONE, scope: READ }],
    [200, { aud: [RESOURCE, "account"], azp: "other", scope: READ }],
    [200, { aud: ["acquaint", "account"], azp: "other", ...roles("acquaint") }],
    [403, { ...roles("billing"), realm_access: { roles: [READ] } }],
    [401, { azp: "other", scope: READ }],
    [401, { aud: ["crm", "account"], scope: READ }],
    [401, { aud: "support-bot", typ: "ID", ...roles("acquaint") }],
  ]],
}[vendor];

let claims;
function customize(_context, _token, jwt) {
  jwt.header = { typ: "JWT" };
  Object.assign(jwt.payload, { client_id: undefined }, common, claims);
}
const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
const client = { client_id: "bot", client_secret: "secret", redirect_uris: [], response_types: [] };
const provider = new Provider(issuer, {
  clients: [{ ...client, grant_types: ["client_credentials"] }],
  jwks: { keys: [privateKey.export({ format: "jwk" })] },
  features: {
    clientCredentials: { enabled: true },
    resourceIndicators: { getResourceServerInfo: () => ({ scope: "", accessTokenFormat: "jwt" }) },
  },
  formats: { customizers: { jwt: customize } },
}).callback();

// The issuer of each vendor has a path.
const { port, pathname } = new URL(issuer);
let hasKeys = false;
const server = createServer((request, response) => {
  const isServed = request.url.startsWith(pathname) && (hasKeys || request.method === "POST");
  if (!isServed) return response.writeHead(404).end();
  Object.assign(request, { originalUrl: request.url, url: request.url.slice(pathname.length) });
  provider(request, response);
});
await once(server.listen(port, "127.0.0.1"), "listening");

async function call(own, path, body) {
  claims = own;
  const issued = await fetch(`${issuer}/token`, {
    method: "POST",
    headers: { authorization: `Basic ${btoa("bot:secret")}` },
    body: new URLSearchParams({ grant_type: "client_credentials", resource: RESOURCE }),
  });
  assert.equal(issued.status, 200, await issued.clone().text());
  const headers = { authorization: `Bearer ${(await issued.json()).access_token}` };
  return fetch(node + path, { method: body ? "POST" : "GET", headers, body });
}

const [[, writer]] = tokens;
const write = (own = writer) => call(own, "/v1/identify", '{"userId": "ada"}');
assert.equal((await write()).status, 503, "an SDK keeps its messages until the keys are there");
hasKeys = true;
for (let attempt = 0; (await write()).status !== 200; attempt += 1) {
  assert(attempt < 300, "the node does not accept the token");
  await sleep(200);
}
const CHALLENGES = {
  200: "",
  401: 'Bearer error="invalid_token", error_description="the token has another audience',
  403: `Bearer error="insufficient_scope", scope="${prefix}${READ}", resource_metadata="`,
};
for (const [status, own] of tokens) {
  const response = await call(own, "/v1/profiles/user_id:ada");
  assert.equal(response.status, status, JSON.stringify(own));
  const challenge = response.headers.get("www-authenticate") ?? "";
  assert(challenge.startsWith(CHALLENGES[status]), challenge);
}
// The audit log gets the reads of the two people, and not those of the programs.
for (const subject of [
  { sub: "person-1", oid: "8" },
  { sub: "person-2", preferred_username: "service-account-of-another-client" },
  { sub: "program-1", oid: "program-1" },
  { sub: "program-2", cid: "program-2" },
  { sub: "program-3", gty: "client-credentials" },
]) {
  const response = await call({ ...writer, ...subject }, "/v1/profiles/user_id:ada/timeline");
  assert.equal(response.status, 200, JSON.stringify(subject));
}
const expired = await write({ ...writer, exp: 1_000_000 });
assert.match(expired.headers.get("www-authenticate"), /invalid_token.*has expired", scope=/);

const scopes = [`${prefix}ingest`, prefix + READ];
const metadata = await (await fetch(`${node}/.well-known/oauth-protected-resource/mcp`)).json();
assert.deepEqual(metadata.scopes_supported, scopes);
const { headers } = await fetch(`${node}/mcp`, { method: "POST" });
assert(headers.get("www-authenticate").startsWith(`Bearer scope="${scopes.join(" ")}", res`));
process.exit(0);
