//! The rows of the derived store `experience`: their keys, their values, and their one format.
//!
//! The evaluator of `acquaint-experience` writes them, each step in one write. Lookups read records
//! and accounts. The first byte of a key names its table, and the head of each module lists them.
//!
//! The rows follow from the definitions of a workspace, which are parsed here too ([`Experience`]).

pub mod accounts;
pub mod customers;
mod definitions;
pub mod journal;
pub mod queues;
pub mod records;

use acquaint_error::Error;
use serde::Serialize;
use serde::de::DeserializeOwned;

pub use definitions::{Experience, HasExperience, StoredSettings, with_sections};

/// The folder of the store in the data directory.
pub const FOLDER: &str = "experience";
/// The version of the rows and of their meaning. With another one, they are built again.
pub const FORMAT: u32 = 13;

/// A key with its new value, or with none to delete it.
pub type Write = (Vec<u8>, Option<Vec<u8>>);

/// The stored form of a derived row.
pub fn encode(value: &impl Serialize) -> Result<Vec<u8>, Error> {
    bincode::serde::encode_to_vec(value, bincode::config::standard())
        .map_err(|error| Error::Inconsistent(format!("cannot write a derived row: {error}")))
}

/// Reads this form.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Error> {
    let config = bincode::config::standard().with_limit::<{ 64 << 20 }>();
    Ok(bincode::serde::decode_from_slice(bytes, config).map_err(damaged)?.0)
}

/// The error after which the store is built again.
pub fn damaged(error: impl ToString) -> Error {
    let (path, message) = (FOLDER.into(), error.to_string());
    acquaint_storage::Error::Derived { path, is_damaged: true, message }.into()
}
