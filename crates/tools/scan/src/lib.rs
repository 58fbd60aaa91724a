//! Finds texts in the files of a node, to show that an erasure has left none.
//!
//! It opens no database, because a database hides what was deleted. It searches the bytes of every
//! file, and also decodes those in which a text can be compressed or divided:
//!
//! | file | decoded |
//! |---|---|
//! | `*.sst` | all entries of a RocksDB table, also deleted and overwritten ones |
//! | `NUMBER.log`, `MANIFEST-*` | the records of a RocksDB log |
//! | `*.store`, `*.term` | all documents and terms of a search segment, also deleted ones |
//!
//! A value in a table or a write-ahead log can be compressed by the store, and is expanded.

mod batch;
#[cfg(test)]
mod fuzz;
mod records;
mod scanner;
mod segment;
mod table;
#[cfg(test)]
mod tests;

pub use scanner::{Error, Findings, scan};
