//! The metrics of the storage engine. They are read for each scrape.

use acquaint_storage::StoreStatistics;
use prometheus::{Counter, IntGauge, IntGaugeVec, Opts, Registry};

use super::{registered, signed};

/// The name, the help and the value of a metric.
type Declared<T> = (&'static str, &'static str, fn(&StoreStatistics) -> T);

const GAUGES: &[Declared<u64>] = &[
    ("acquaint_store_memtable_bytes", "Size of the write buffers.", |store| store.memtable_bytes),
    (
        "acquaint_store_compaction_pending_bytes",
        "Estimate of the bytes that compactions still have to rewrite.",
        |store| store.compaction_pending_bytes,
    ),
    ("acquaint_store_compactions_running", "Compactions in progress.", |store| {
        store.compactions_running
    }),
    ("acquaint_store_cache_bytes", "Used part of the store's cache.", |store| store.cache_bytes),
];

const COUNTERS: &[Declared<f64>] = &[
    ("acquaint_store_compacted_bytes_total", "Bytes that compactions have written.", |store| {
        store.compacted_bytes as f64
    }),
    (
        "acquaint_store_flushed_bytes_total",
        "Bytes that flushes of write buffers have written.",
        |store| store.flushed_bytes as f64,
    ),
    (
        "acquaint_store_written_records_total",
        "Records that were written or deleted, with the entries of the logs.",
        |store| store.written_records as f64,
    ),
    (
        "acquaint_store_written_bytes_total",
        "Size of the written records before compression, without flushes and compactions.",
        |store| store.written_bytes as f64,
    ),
    (
        "acquaint_store_read_records_total",
        "Records that were read, from a cache or not, for requests and for background work.",
        |store| store.read_records as f64,
    ),
    (
        "acquaint_store_decoded_interactions_total",
        "Stored interactions that were decoded, for requests and for background work.",
        |store| store.decoded_interactions as f64,
    ),
    (
        "acquaint_store_stall_seconds_total",
        "Time that writes have waited for flushes and compactions.",
        |store| store.stalled.as_secs_f64(),
    ),
    ("acquaint_store_cache_hits_total", "Blocks that were found in the block cache.", |store| {
        store.cache_hits as f64
    }),
    ("acquaint_store_cache_misses_total", "Blocks that were read from files.", |store| {
        store.cache_misses as f64
    }),
    ("acquaint_store_syncs_total", "Syncs of the write-ahead log.", |store| store.syncs as f64),
    (
        "acquaint_store_sync_seconds_total",
        "Total duration of the syncs of the write-ahead log, with their writes.",
        |store| store.syncing.as_secs_f64(),
    ),
];

/// The metrics of the storage engine, in the order of their declarations.
#[derive(Debug)]
pub struct StoreMetrics {
    level_bytes: IntGaugeVec,
    gauges: Vec<IntGauge>,
    counters: Vec<Counter>,
}

impl StoreMetrics {
    pub(super) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let levels = Opts::new("acquaint_store_level_bytes", "Size of the table files of a level.");
        let gauges =
            GAUGES.iter().map(|(name, help, _)| registered(registry, IntGauge::new(*name, *help)?));
        let counters = COUNTERS
            .iter()
            .map(|(name, help, _)| registered(registry, Counter::new(*name, *help)?));
        Ok(Self {
            level_bytes: registered(registry, IntGaugeVec::new(levels, &["level"])?)?,
            gauges: gauges.collect::<Result<_, _>>()?,
            counters: counters.collect::<Result<_, _>>()?,
        })
    }

    pub fn read(&self, statistics: &StoreStatistics) {
        for (level, bytes) in statistics.level_bytes.into_iter().enumerate() {
            self.level_bytes.with_label_values(&[level.to_string()]).set(signed(bytes));
        }
        for (gauge, (_, _, value)) in self.gauges.iter().zip(GAUGES) {
            gauge.set(signed(value(statistics)));
        }
        for (counter, (_, _, value)) in self.counters.iter().zip(COUNTERS) {
            counter.inc_by((value(statistics) - counter.get()).max(0.0));
        }
    }
}
