// Plays the OAuth issuer of a node, and calls the node as an official client and as an attacker.
//
// Usage: oauth.mjs ISSUER RESOURCE
//
// The node is configured with both addresses, and runs already.

import assert from "node:assert/strict";
import { constants, createHmac, generateKeyPairSync, sign } from "node:crypto";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const [issuer, resource] = process.argv.slice(2);
const require = createRequire(`${process.env.NODE_PATH}/`);
const sdk = (file) => require(`@modelcontextprotocol/sdk/client/${file}.js`);

const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 });
const curve = (namedCurve) => generateKeyPairSync("ec", { namedCurve });
let keys = {
  RS256: rsa, RS384: rsa, RS512: rsa, PS256: rsa,
  ES256: curve("P-256"), ES384: curve("P-384"), EdDSA: generateKeyPairSync("ed25519"),
};
const now = Math.floor(Date.now() / 1000);
const part = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");

function token(claims = {}, { alg = "ES256", kid = alg, pair = keys[kid] } = {}) {
  const usual = { iss: issuer, aud: resource, sub: "bot", exp: now + 600, scope: "profiles:read" };
  const signed = `${part({ alg, kid })}.${part({ ...usual, ...claims })}`;
  const padding = alg === "PS256" ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: 32 } : {};
  const key = { key: pair.privateKey, dsaEncoding: "ieee-p1363", ...padding };
  const signature = sign(alg === "EdDSA" ? null : `sha${alg.slice(2)}`, Buffer.from(signed), key);
  return `${signed}.${signature.toString("base64url")}`;
}

const documents = {
  "/.well-known/oauth-authorization-server": () => ({
    issuer, jwks_uri: `${issuer}/keys`, token_endpoint: `${issuer}/token`,
    authorization_endpoint: `${issuer}/authorize`, response_types_supported: ["code"],
  }),
  "/keys": () => ({
    keys: Object.entries(keys)
      .map(([kid, pair]) => ({ kid, ...pair.publicKey.export({ format: "jwk" }) }))
      .concat({ kty: "unknown" }, { kty: "oct", kid: "shared", k: "c2VjcmV0" }),
  }),
  "/token": (form) => ({
    token_type: "Bearer",
    access_token: token({ aud: form.get("resource"), scope: "ingest profiles:read" }),
  }),
};
createServer(async (request, response) => {
  const document = documents[request.url]?.(new URLSearchParams(await text(request)));
  response.writeHead(document ? 200 : 404, { "content-type": "application/json" });
  response.end(JSON.stringify(document ?? {}));
}).listen(new URL(issuer).port, "127.0.0.1");

const get = (bearer, path = "/v1/profiles/user_id:ada") =>
  fetch(new URL(path, resource), { headers: { authorization: `Bearer ${bearer}` } });
async function accepted(bearer) {
  for (let attempt = 0; (await get(bearer)).status === 401; attempt++) {
    assert(attempt < 300, "the node does not read the keys");
    await sleep(100);
  }
}
// The node has started before its issuer.
const first = token();
await accepted(first);

// The client finds the issuer and the audience by the challenge and the metadata.
const credentials = { clientId: "bot", clientSecret: "secret", expectedIssuer: issuer };
const authProvider = new (sdk("auth-extensions").ClientCredentialsProvider)(credentials);
const client = new (sdk("index").Client)({ name: "test", version: "1" });
const { StreamableHTTPClientTransport } = sdk("streamableHttp");
await client.connect(new StreamableHTTPClientTransport(new URL(resource), { authProvider }));
await fetch(new URL("/v1/identify", resource), {
  method: "POST",
  headers: { authorization: `Bearer ${token({ scope: "ingest" })}` },
  body: JSON.stringify({ userId: "ada" }),
});
const preference = { customer: "user_id:ada", topic: "size", value: "m" };
await client.callTool({ name: "set_preference", arguments: preference });
for (const alg of Object.keys(keys)) {
  const profile = await (await get(token({}, { alg }))).json();
  assert.equal(profile.preferences?.[0].source, "oauth:bot", alg);
}
assert.equal((await get(token({ scope: undefined, scp: ["profiles:read"] }))).status, 200);

const [header, claims, signature] = first.split(".");
function withSecret(kid, secret) {
  const signed = `${part({ alg: "HS256", kid })}.${claims}`;
  return `${signed}.${createHmac("sha256", secret).update(signed).digest("base64url")}`;
}
for (const [name, forged] of Object.entries({
  "another audience": token({ aud: "https://other.example.com" }),
  "no audience": token({ aud: undefined }),
  "another issuer": token({ iss: "https://other.example.com" }),
  "no issuer": token({ iss: undefined }),
  "expired": token({ exp: now - 120 }),
  "no expiry": token({ exp: undefined }),
  "not valid yet": token({ nbf: now + 500 }),
  "another key": token({}, { pair: curve("P-256") }),
  "other claims": `${header}.${token({ sub: "admin" }).split(".")[1]}.${signature}`,
  "no signature": `${part({ alg: "none" })}.${claims}.`,
  "a public key as the secret": withSecret("RS256", rsa.publicKey.export({ type: "spki", format: "pem" })),
  "a published secret": withSecret("shared", "secret"),
})) {
  const response = await get(forged);
  assert.equal(response.status, 401, name);
  assert.match(response.headers.get("www-authenticate"), /resource_metadata=".*resource\/mcp"/);
}
const narrow = await get(token({ scope: "ingest" }));
assert.match(narrow.headers.get("www-authenticate"), /insufficient_scope", scope="profiles:read", res/);
const write = await fetch(resource, {
  method: "POST",
  headers: { authorization: `Bearer ${token({ scope: "profiles:read" })}` },
  body: JSON.stringify({ jsonrpc: "2.0", id: 1, method: "tools/call", params: { name: "set_preference" } }),
});
assert.match(write.headers.get("www-authenticate"), /insufficient_scope", scope="ingest profiles:read", res/);
assert.equal((await get(token({ scope: "export" }), "/v1/export")).status, 403, "a scope beyond oauth.scopes");

const exchange = await fetch(new URL("/v1/customer-tokens", resource), {
  method: "POST",
  headers: { authorization: `Bearer ${first}` },
  body: JSON.stringify({ customer: "user_id:ada" }),
});
const { token: forAda } = await exchange.json();
assert.equal((await get(forAda, "/v1/profiles/me")).status, 200);
assert.equal((await get(forAda, "/v1/profiles/user_id:bob")).status, 403);

keys = { next: curve("P-256") };
await accepted(token({}, { kid: "next" }));
assert.equal((await get(first)).status, 401, "a withdrawn key");
assert.equal((await get(forAda)).status, 401, "a token for one customer ends with its parent");
process.exit(0);
