#!/usr/bin/env node
// Writes the models of the client from the OpenAPI document of a node.
//
//     curl -s http://127.0.0.1:8080/openapi.json > openapi.json
//     node generate.mjs openapi.json
//
// The same document always gives the same `src/models.ts`. It has the models of the routes that the
// client uses. `make clients` installs openapi-typescript, which writes the types.

import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { homedir } from "node:os";
import { resolve } from "node:path";

const cache = process.env.TOOLS_CACHE || resolve(homedir(), ".cache/acquaint");
const require = createRequire(resolve(cache, "clients/node/package.json"));
const { default: openapiTypescript, astToString } = require("openapi-typescript");

const ROUTES = [
  ["get", "/v1/profiles/{key}"],
  ["post", "/v1/profiles/lookup"],
  ["get", "/v1/profiles/{key}/context"],
  ["get", "/v1/profiles/{key}/preferences"],
  ["put", "/v1/profiles/{key}/preferences/{topic}"],
  ["delete", "/v1/profiles/{key}/preferences/{topic}"],
  ["put", "/v1/profiles/{key}/consents/{purpose}"],
  ["get", "/v1/profiles/{key}/timeline"],
  ["get", "/v1/profiles/{key}/traits/{name}/history"],
  ["get", "/v1/profiles/{key}/orders"],
  ["get", "/v1/profiles/{key}/matters"],
  ["get", "/v1/profiles/{key}/conversations"],
  ["post", "/v1/profiles/{key}/statements"],
  ["post", "/v1/customer-tokens"],
  ["get", "/v1/accounts"],
  ["get", "/v1/search"],
  ["post", "/v1/match"],
  ["get", "/v1/duplicates"],
  ["post", "/v1/duplicates/runs"],
  ["delete", "/v1/duplicates/runs/{id}"],
  ["get", "/v1/computed-traits"],
  ["put", "/v1/computed-traits/{name}"],
  ["get", "/v1/segments"],
  ["put", "/v1/segments/{name}"],
  ["get", "/v1/segments/{name}/members"],
  ["get", "/v1/segments/{name}/persona"],
  ["get", "/v1/segments/changes"],
  ["get", "/v1/profiles/{key}/segments/{name}/explain"],
  ["get", "/v1/measures"],
  ["get", "/v1/measures/{name}/customers/{order}"],
  ["get", "/v1/catalog"],
  ["get", "/v1/journey"],
  ["get", "/v1/comments"],
  ["get", "/v1/queues"],
  ["get", "/v1/queues/opt-outs"],
  ["get", "/v1/webhooks/{id}/deliveries"],
  ["get", "/v1/experience"],
  ["post", "/v1/experience/forecast"],
  ["get", "/v1/profiles/{key}/export"],
  ["get", "/v1/identity/merges"],
  ["get", "/v1/identity/wrong-merge"],
  ["post", "/v1/erasures/preview"],
  ["get", "/v1/erasures"],
  ["post", "/v1/annotation/history"],
  ["post", "/v1/annotation/history/preview"],
  ["put", "/v1/retention"],
  ["post", "/v1/retention/preview"],
  ["post", "/v1/imports/{run}/undo"],
  ["get", "/v1/imports/{run}/refusals"],
  ["get", "/v1/imports"],
  ["get", "/v1/changes"],
  ["post", "/v1/webhooks"],
  ["post", "/v1/batch"],
];
const OUTPUT = new URL("src/models.ts", import.meta.url);
const HEADER =
  "// The models of the API. Written by generate.mjs from the OpenAPI document; do not edit.\n";
const OPTIONS = {
  rootTypes: true,
  rootTypesNoSchemaPrefix: true,
  emptyObjectsUnknown: true,
  defaultNonNullable: false,
  alphabetize: true,
};

/** The schemas that the routes reach, without their examples. */
function usedSchemas(document) {
  const schemas = {};
  const visit = (value) => {
    if (typeof value !== "object" || value === null) return;
    const name = value.$ref?.split("/").at(-1);
    if (name && !schemas[name]) visit((schemas[name] = document.components.schemas[name]));
    delete value.example;
    delete value.examples;
    Object.values(value).forEach(visit);
  };
  for (const [method, path] of ROUTES) {
    const operation = document.paths[path]?.[method];
    if (!operation) throw new Error(`the document has no route ${method.toUpperCase()} ${path}`);
    for (const body of [operation.requestBody, operation.responses[200], operation.responses[201]]) {
      visit(body?.content?.["application/json"]?.schema);
    }
  }
  return schemas;
}

async function generate(document) {
  const { openapi, info } = document;
  const models = { openapi, info, components: { schemas: usedSchemas(document) } };
  return `${HEADER}\n${astToString(await openapiTypescript(models, OPTIONS))}`;
}

if (process.argv.length !== 3) {
  console.error("usage: node generate.mjs openapi.json");
  process.exit(2);
}
writeFileSync(OUTPUT, await generate(JSON.parse(readFileSync(process.argv[2], "utf8"))));
