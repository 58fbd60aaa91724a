//! The benchmarks that are scripts. The start of each script explains its arguments.

use crate::harness::benchmark::{Benchmark, Task};

const fn script(
    [name, heading]: [&'static str; 2],
    path: &'static str,
    arguments: &'static [&'static str],
    note: &'static str,
) -> Benchmark {
    Benchmark { name, heading, note, parts: Vec::new, task: Task::Script { path, arguments } }
}

pub(super) const ACCURACY: Benchmark = script(
    ["accuracy", "Accuracy of identity"],
    "benches/accuracy.py",
    &[],
    "\
A new workspace with the standard rules receives the 30,000 messages of a generated shop with 1,000
customers. The shop has kiosks, shared tablets and mailboxes, typing errors, recycled numbers, family
cards, landlines and calls for others. Its rates are our estimates, so score your own data too. The
figures do not depend on the machine. These commands repeat all rows but the last:

```sh
acquaint generate --customers 1000 --out shop.ndjson --truth truth.csv
acquaint serve --data-dir accuracy-data & sleep 5
acquaint import shop.ndjson
acquaint identity score --truth truth.csv
```

- [Scoring](guides/scoring.md) defines the figures. Less harm and more own content are better.
- *Flat matching* is [our implementation](guides/scoring.md#the-baseline) of the rules that Segment
  documents. Segment's product was not measured.
- Some harm cannot be prevented. A purchase with nothing but the family's card looks like one of its
  holder.
- In the last row, the site and the app send with a public key, and prove no login.",
);
pub(super) const DUPLICATES: Benchmark = script(
    ["duplicates", "Duplicates"],
    "benches/duplicates/run.sh",
    &["febrl", "match=50000", "scale=100000"],
    "A node with its defaults is compared with Splink in \
     [one configuration](../benches/duplicates/peer.py), and neither sees labels. Precision and \
     recall are pairwise. Many duplicates in the public FEBRL data have another first name or birth \
     date. The matcher allows for relatives, so it never merges these in bulk. The FEBRL records \
     were in view during its development.",
);
pub(super) const SEGMENTS: Benchmark = script(
    ["segments", "Segments"],
    "benches/segments.py",
    &["100000"],
    "100 segments, and 100,000 profiles with five messages each.",
);
pub(super) const ERASURE: Benchmark = script(
    ["erasure", "Erasure"],
    "benches/erasure.py",
    &["100000", "1000", "100000"],
    "The lookups ask for other customers, 500 times a second.",
);
pub(super) const IMPORT: Benchmark = script(
    ["import", "Import"],
    "benches/imports.py",
    &["100000"],
    "The rate and the most resident memory of `acquaint import`, beside prepared batches.",
);
pub(super) const BACKUP: Benchmark = script(
    ["backup", "Backup"],
    "benches/backups.py",
    &["100000"],
    "The target is a directory on the node's disk.",
);
pub(super) const CONSOLE: Benchmark = script(
    ["console", "Console"],
    "tests/console/times.mjs",
    &[],
    "One request at a time, on demos of two sizes. The last three rows of each are parts that a \
     page loads after it has opened.",
);
pub(super) const RECALL: Benchmark = script(
    ["recall", "Search in one history"],
    "benches/recall.py",
    &[],
    "The hits and the time of a search in a timeline, beside SQLite's BM25.",
);
pub(super) const CUSTOMER_TOKEN: Benchmark = script(
    ["customer-token", "A token for one customer"],
    "benches/customer_token.py",
    &[],
    "1,000 customers, each with a token of its own, on 16 connections.",
);
pub(super) const CACHE_DELAY: Benchmark = script(
    ["cache-delay", "The cache of a client"],
    "benches/cache_delay.py",
    &[],
    "The time until the cache of the Python client shows a write, beside a strong read.",
);
pub(super) const ACCOUNTS: Benchmark = script(
    ["accounts", "Accounts"],
    "benches/accounts.py",
    &["100000"],
    "A large account beside a small one: reads, and the delay of a change.",
);
pub(super) const ANNOTATION: Benchmark = script(
    ["annotation", "Annotation"],
    "benches/annotation.py",
    &[],
    "The delay beyond the time of a model, and the cost for ingest.",
);
pub(super) const COMPUTED: Benchmark = script(
    ["computed", "Computed traits"],
    "benches/computed.py",
    &["4000", "20"],
    "Preferences with ten computed traits, beside those without, and with ten segments after a click.",
);
pub(super) const TOKENS: Benchmark = script(
    ["tokens", "Tokens of contexts"],
    "benches/token_counts.py",
    &["openai-community/gpt2"],
    "The tokens of contexts by other tokenizers.",
);
