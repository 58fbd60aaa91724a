//! The read options of a command: consistency, position, staleness, purpose.

use acquaint_api::cluster::Consistency;
use acquaint_api::{Position, ReadOptions};
use clap::Args;

/// The arguments of every command that reads.
#[derive(Debug, Args)]
pub(crate) struct ReadArguments {
    /// Consistency of the read: strong (every write acknowledged by any node), session (the writes
    /// up to --after), or local (the state of this node)
    #[arg(long, help_heading = "Consistency", value_name = "LEVEL")]
    consistency: Option<Consistency>,
    /// Position that the response must include, as an earlier response returned it
    #[arg(long, help_heading = "Consistency", value_name = "POSITION")]
    after: Option<Position>,
    /// Maximum staleness of the response, in milliseconds; by default a minute
    #[arg(long, help_heading = "Consistency", value_name = "MILLISECONDS")]
    max_staleness_ms: Option<u64>,
    /// Purpose of the read, such as support; it decides what the response contains; by default that
    /// of the token
    #[arg(long, help_heading = "Privacy", value_name = "PURPOSE")]
    purpose: Option<String>,
    /// Also show the data of a customer whom only a page connects with the key
    #[arg(long, help_heading = "Privacy")]
    follow_claims: bool,
}

impl From<ReadArguments> for ReadOptions {
    fn from(arguments: ReadArguments) -> Self {
        Self {
            consistency: arguments.consistency,
            after: arguments.after,
            max_staleness_ms: arguments.max_staleness_ms,
            purpose: arguments.purpose,
            proof: arguments.follow_claims.then_some(false),
        }
    }
}
