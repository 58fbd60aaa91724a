//! The choice of the rows that the report shows. `full.json` has all of them.

use super::row::Row;
use super::run::Run;
use crate::servers::peers::{
    ETCD_PUT, POSTGRES_CONVERSATION, POSTGRES_EQUAL, POSTGRES_INDEXED, POSTGRES_LOOKUP,
    POSTGRES_MERGE,
};

/// The table of one benchmark.
pub(super) struct Section {
    pub(super) benchmark: &'static str,
    /// The last parts of the ids of its rows. Without any, it has all rows.
    endings: &'static [&'static str],
}

impl Section {
    pub(super) fn rows<'a>(&self, run: &'a Run) -> Vec<&'a Row> {
        let is_shown = |row: &&Row| {
            let has_ending = |ending: &&str| row.id.ends_with(&format!("/{ending}"));
            row.benchmark() == self.benchmark
                && (self.endings.is_empty() || self.endings.iter().any(has_ending))
        };
        run.rows.iter().filter(is_shown).collect()
    }
}

const fn section(benchmark: &'static str, endings: &'static [&'static str]) -> Section {
    Section { benchmark, endings }
}

/// The sections before the ratios.
pub(super) const LEADING: [Section; 2] = [section("live", &[]), section("latency", &[])];

/// The sections after the ratios.
pub(super) const OTHERS: [Section; 13] = [
    section("sustained", &[]),
    section("lookups", &["hot", "strong", "uniform", "uniform-again"]),
    section("rates", &["lookup", "message"]),
    section(
        "ingest",
        &["known/1", "new/100", "omnichannel/100", "new-and-known/100", "same-day/100"],
    ),
    section("cluster", &["singles", "hot", "strong", "many", "beside-one/batches", "live"]),
    section("operations", &["fail-over", "planned"]),
    section("population", &["disk"]),
    section("sizes", &[]),
    section("growth", &["load", "catch-up", "disk", "memory", "lookups"]),
    section("search", &["all", "new/index", "caught-up"]),
    section("identity", &["resolve", "group", "unmerge"]),
    section("accuracy", &[]),
    section("duplicates", &["2/from-50", "2/from-99", "2/bulk-merge", "3/bulk-merge"]),
];

/// The ratios for judging changes: a row, another contender and a description.
pub(super) const RATIOS: [(&str, &str, &str); 15] = [
    ("live/sustained", POSTGRES_INDEXED, "live traffic"),
    ("sustained/full", POSTGRES_MERGE, "sustained ingest"),
    ("sustained/full", POSTGRES_INDEXED, "sustained ingest"),
    ("sustained/core", POSTGRES_EQUAL, "sustained ingest without search and measures"),
    ("ingest/new-and-known/100", POSTGRES_MERGE, "a burst of batches of 100"),
    ("ingest/known/1", POSTGRES_MERGE, "a burst of single messages from 64 clients"),
    ("ingest/known/one-client", "fdatasync", "single messages from one client"),
    ("cluster/singles", ETCD_PUT, "single messages on three nodes"),
    ("conversations/lookup", POSTGRES_CONVERSATION, "a message and then its lookup"),
    ("lookups/hot", "constant bytes", "lookups of 1,000 hot customers"),
    ("lookups/hot", POSTGRES_LOOKUP, "lookups of 1,000 hot customers"),
    ("lookups/uniform", POSTGRES_LOOKUP, "lookups of all customers, partly cached"),
    ("lookups/uniform-again", POSTGRES_LOOKUP, "lookups of all customers, each asked for before"),
    ("lookups/mid-conversation", "constant bytes", "lookups right after a write of the customer"),
    ("identity/resolve", "hash map of identifiers", "identity resolution in memory"),
];
