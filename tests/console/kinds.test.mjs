// One page of each kind, for `make test`. pages.test.mjs checks all pages.
import { after, test } from "node:test";

import { PAGES, assertUsable, browser, likeTheDemo, open, signedIn } from "./browser.mjs";

const KINDS = {
  list: "queue", cards: "profile", drawing: "identity", charts: "experience", form: "computed",
};

after(() => browser.close());
await likeTheDemo();
const page = await signedIn();

for (const [kind, example] of Object.entries(KINDS)) {
  test(`the ${kind} of the page ${example}: data, plain words and accessibility`, async () => {
    const [, path, text] = PAGES.find(([name]) => name === example);
    await open(page, path, text);
    await assertUsable(page);
  });
}
