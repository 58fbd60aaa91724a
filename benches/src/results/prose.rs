//! The texts of the report.

/// The figures that come from tests, which follow those of the run.
pub(crate) const ACCURACY: &str = include_str!("accuracy.txt");

/// The text before the table of ratios.
pub(crate) const RATIOS: &str = "
Each ratio divides the rate of the node by that of [another contender](#contenders), so the node is
faster where it is above 1. Ratios vary less between runs than rates do.
";

/// The method that all benchmarks share.
pub(crate) const METHOD: &str = "
## Method

- The contenders take turns, round by round, so that a drift of the machine meets them all. A value
  is the median of the rounds, with the lowest and the highest in brackets. A value without brackets
  was measured once, or was equal in all rounds.
- A turn begins when all servers are idle. Indexing and compactions after it are not timed, unless
  its section says so. **Most rates of ingest are therefore those of a burst.**
- Each client sends its next request after the last answer, unless a section names a fixed rate. If
  a turn has fewer than 100 requests, its p99 is the slowest of them.
- The load generator, the node and its peers share the cores of the machine. A small population fits
  into the caches, and the messages are shorter than many real ones.
- A round is repeated if the host of the virtual machine has taken more than 5 % of its time, up to
  twice the number of rounds in all. The least disturbed rounds count, whatever their rates.
- The Cargo profile `measure` is not that of a release, because it has no link-time optimisation.
  The `shared` RocksDB library computes checksums in software.

### Contenders

| contender | what it does |
|---|---|
| constant bytes | This HTTP server computes nothing, and its answers are as long as the node's. It shows the limit of HTTP on this machine. |
| Redis GET | It reads a cache that someone else must keep up to date, and it does not speak HTTP. |
| PostgreSQL join | One prepared statement finds an identifier, its profile as JSONB, and all identifiers of that profile. |
| PostgreSQL resolve-and-merge | One prepared statement stores a batch durably and merges its profiles. It does less than the node: it has no rules, cannot undo a merge, and keeps no sources of traits. |
| PostgreSQL insert-only | It only stores the messages. |
| PostgreSQL with equal memory | The same resolver has shared buffers as large as the node's caches and write buffers. |
| PostgreSQL with search indexes | The resolver also updates full-text and trigram indexes. It keeps no measures and no segments. |
| fdatasync | It appends 400 bytes to a file, and waits for the disk. |
| etcd put | Three members store bare values of 400 bytes. Like the three nodes, they share one disk. |
| hash map of identifiers | It only counts the identifiers of the same messages. |
";
