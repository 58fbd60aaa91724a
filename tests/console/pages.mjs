// The pages that the tests check, and of which there are times and pictures.

/** Two identifiers of the first customer of the demo. */
export const EMAIL = "email:young_elena0@example.net";
export const PHONE = "phone:+12015550100";

export const customer = (key, path = "") => `/customers/${encodeURIComponent(key)}${path}`;
export const whatIf = (kind, a, b = "") => `/review/what-if?${new URLSearchParams({ kind, a, b })}`;

/** Every page: its name, its path, and a text that only its data can put there. */
export const PAGES = [
  ["start", "", "Overdue promises"],
  ["queue", "/queue?name=overdue", "overdue since"],
  ["search", "?q=elena+young", "elena0@example.net"],
  ["profile", customer(EMAIL), "Lowest:"],
  ["timeline", customer(EMAIL, "/timeline"), "Order Completed"],
  ["recall", customer(EMAIL, "/timeline?q=What+was+damaged"), "arrived damaged"],
  ["orders", customer(EMAIL, "/orders"), "out of stock"],
  ["matters", customer(EMAIL, "/matters"), "overdue"],
  ["conversations", customer(EMAIL, "/conversations"), "arrived damaged"],
  ["identity", customer(EMAIL, "/identity"), "Seen in the same message"],
  ["membership", customer(EMAIL, "/segments?segment=promise_overdue"), "A member of"],
  ["privacy", customer(EMAIL, "/privacy"), "This removes"],
  ["accounts", "/accounts?q=summit", "3 members"],
  ["account", "/accounts/summit-guides", "Four helmets are missing"],
  ["experience", "/experience", "I had to chase the replacement"],
  ["measure", "/experience/measure?name=nps&class=detractor&within=7d", "Elena Young"],
  ["segments", "/segments", "Buy camping gear"],
  ["segment", "/segments/promise_overdue", "Elena Young"],
  ["segment-form", "/segments/win_back/edit", /\d+ customers/],
  ["computed", "/computed", "New trait"],
  ["connect", "/connect", "Create a key"],
  ["keys", "/connect/keys", "your login"],
  ["webhooks", "/connect/webhooks", "All webhooks"],
  ["import", "/import", "100,000 rows"],
  ["duplicates", "/review/duplicates", /% likely|There are none/],
  ["candidates", "/review", "Keep apart…"],
  ["hubs", "/review/hubs", "count as shared"],
  ["decisions", "/review/decisions", /^(Undo|There are none.)$/],
  ["merges", "/review/merges", "Separate…"],
  ["history", "/review/merges?recent=true", "Before"],
  ["what-if", whatIf("split", PHONE), "Then: 2 profiles"],
  ["wrong-merge", `/wrong-merge?a=${encodeURIComponent(EMAIL)}`, "Not known"],
  ["sources", "/sources", "Accepted"],
  ["doctor", "/sources/doctor", "shared identifier"],
  ["erasures", "/erasures", "Customer to erase"],
  ["cluster", "/cluster", "identity-0"],
  ["try", "/try", "console-example"],
];
