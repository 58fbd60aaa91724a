//! The texts of the report.

/// The beginning of the report.
pub(crate) const OPENING: &str = "\
# Benchmarks

`make bench` writes this page from one run on one machine. [Measuring](operating/measuring.md) explains how to measure your own store.
[`full.json`](../benches/results/full.json) has all results.

- **A ratio compares two contenders in the same round**: they take turns, round by round, so that a drift of the machine meets both. A
  cell shows the median of the ratios of all rounds, with the lowest and the highest in brackets.
- **Values** are medians of the rounds, with the lowest and the highest. Latencies are medians of each round's quantile.
- **The rates of two runs are not comparable**, because the machine varies. With `--before FILE`, a factor compares their ratios.
- **Steal** is the highest share of a turn in which the host of a virtual machine ran other guests. A round with more than 5 % is
  repeated, up to twice the number of rounds in all. The rounds with the least steal count, whatever their rates.
- **The build is not that of a release.** The Cargo profile `measure` has no link-time optimisation,
  and the `shared` RocksDB library computes checksums in software.
- **Load generator, node and peers share the cores** of the machine, for every contender alike.
- **A turn begins when all servers are idle**, so that the background work of one does not slow another. Indexing, compactions and vacuum
  after a turn are outside the timing, so **rates of ingest are those of a burst**.
  [Sustained ingest](#sustained-ingest) counts that work too.
- **Contenders receive equal work.** Lookups ask for other customers in each run, and a merge joins profiles of earlier batches.
- **A turn has few large batches.** With fewer than 100 requests in a turn, p99 and p99.9 are its slowest request.
- **Closed loop** unless a table says otherwise: each connection sends its next request after the answer.
";

/// The figures that depend on no machine and no build, which end the report.
pub(crate) const ACCURACY: &str = include_str!("accuracy.txt");

/// The text after the table of ratios.
pub(crate) const READING: &str = "
| ratio | meaning | disturbed by |
|---|---|---|
| lookup / constant bytes | share of the speed of an HTTP server that computes nothing (axum, the same answer length); 1 is the limit of HTTP on this machine with this client | other load on the cores: the floor needs fewer of them, so a busy machine moves the ratio towards 1 |
| lookup / Redis GET | a cache that someone else keeps up to date; another protocol, no HTTP | as above |
| lookup / PostgreSQL join | one prepared statement: identifier, profile as JSONB, all identifiers | PostgreSQL has a process for each connection; more connections cost it more |
| mid-conversation / constant bytes | lookups right after a write of the same customer; only the lookups are timed, in waves of 512 until the last answer, while the floor runs without pauses | background work after the writes: these messages have no texts, which would cost the search index more |
| ingest / PostgreSQL resolve-and-merge | durable ingest with identity, one prepared statement for each batch; PostgreSQL does less: no rules, no way back, no sources of traits | the latency of fdatasync, which both wait for; compactions and vacuum that begin during a turn; batches of PostgreSQL wait for each other if they share a customer, more often in a small population |
| ingest / PostgreSQL insert-only | the price of identity and profiles over storing messages | as above |
| sustained ingest / PostgreSQL with equal memory | the node without search and measures; PostgreSQL's shared buffers equal the sum of the node's caches and write buffers | one long turn, so a drift of the machine meets one contender; the file system's cache has no limit for either |
| sustained ingest / PostgreSQL with search indexes | the full node, with equal memory; each batch also updates the full-text and trigram indexes of the [search benchmark](#search), for the customers whose text changes; PostgreSQL keeps no measures | as above |
| one client / fdatasync | the share of a message's time that is one sync of the disk | a disk with a cache that survives power loss syncs in microseconds and moves the ratio down |
| three nodes / etcd put | single messages with identity beside bare puts of 400 bytes; both on a majority of three disks, which here is one disk | six processes on the same cores; one disk syncs for all |
| identity / hash map | the resolver in memory beside a hash map that counts the identifiers of the same messages; they alternate every 1,000 messages | size of the processor's caches, which both share |

Bytes of a message are those of the workload, not of a customer's real messages. A small population fits into caches.
";
