//! The result of a read that has waited for its guarantee.

use acquaint_api::Position;
use acquaint_error::Error;
use acquaint_replica::Freshness;
use bytes::Bytes;
use tokio::sync::mpsc::Receiver;

/// The parts of an export. An early end sends an error last.
pub type Chunks = Receiver<Result<Bytes, Error>>;

/// The guarantees that a read has kept.
#[derive(Debug)]
pub struct Reached {
    /// The consistency level, and the staleness before the read.
    pub freshness: Freshness,
    /// The position after the read. It covers everything in the outcome.
    pub position: Position,
}

/// The outcome of a read. An error such as `profile_not_found` is as fresh as an answer.
#[derive(Debug)]
pub struct Read<T, E = Error> {
    /// The guarantees of the outcome.
    pub reached: Reached,
    /// The answer, or the reason why there is none.
    pub outcome: Result<T, E>,
}
