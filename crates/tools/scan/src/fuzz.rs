//! Fuzz targets: the tables and logs of RocksDB.

#![allow(clippy::unwrap_used)]

use acquaint_fuzz::Target;
use rocksdb::DBCompressionType;

use crate::tests::write_table;
use crate::{batch, records, table};

#[test]
fn scanned_tables() {
    let directory = tempfile::tempdir().unwrap();
    let corpus = [DBCompressionType::None, DBCompressionType::Lz4]
        .map(|compression| std::fs::read(write_table(directory.path(), compression)).unwrap());
    Target::new("scanned_tables", corpus, 2_000)
        .test(|input| table::decode(input, &mut |_, _| {}).is_some());
}

#[test]
fn scanned_logs() {
    let corpus = [b"sum.\x03\0\x01onesum.\x02\0\x02twsum.\x01\0\x04o".to_vec()];
    Target::new("scanned_logs", corpus, 2_000).test(|input| {
        let mut bytes = 0;
        let decoded = records::decode(input, &mut |record| bytes += record.len());
        assert!(bytes <= input.len());
        decoded.is_ok()
    });
}

#[test]
fn scanned_batches() {
    let corpus = [b"sequence\x03\0\0\0\x05\x04\x01k\x03one\x00\x01k\x0E\x02\x01a\x01z".to_vec()];
    Target::new("scanned_batches", corpus, 2_000).test(|input| {
        let mut bytes = 0;
        let decoded = batch::decode(input, &mut |key, value| bytes += key.len() + value.len());
        assert!(bytes <= input.len());
        decoded.is_ok()
    });
}
