//! The benchmark set: a node, its floors and its peers under the same load, in the same run.
//!
//! - Contenders take turns within each round, so that a drift of the machine's speed affects all of
//!   them. A ratio is the median of the ratios of the rounds.
//! - A peer that is not installed leaves its ratios empty, with the reason. The other results are
//!   complete. Any other failure ends the run before it writes results, a report or history.
//!   Only the [`sections`] of a full run fail one by one.
//! - `ACQUAINT_TEST_BIN` sets another binary to measure, and `BENCH_COMMIT` its commit. Variables
//!   that begin with `ACQUAINT_TEST_` are passed on to it. `BENCH_PROFILES`, `BENCH_SECONDS` (may
//!   be a fraction) and `BENCH_ROUNDS` set the size.

pub mod backlog;
pub mod change;
mod cluster;
mod compare;
pub mod contender;
mod conversation;
mod costs;
pub mod full;
mod growth;
mod history;
pub mod identity;
mod ingests;
mod lookups;
pub mod machine;
pub mod markdown;
mod node;
pub mod options;
pub mod peers;
pub mod pictures;
mod prose;
mod quick;
pub mod ratio;
pub mod results;
pub mod sections;
mod sizes;
pub mod steal;
pub mod store;
mod sustained;
mod variants;
mod versus;
mod webhooks;

use options::{Mode, Options};

/// Runs a part of the set.
pub(crate) async fn run(mode: Mode, arguments: &[String]) -> Result<(), String> {
    let options = Options::parse(mode, arguments)?;
    match mode {
        Mode::Full => full::run(&options).await,
        Mode::Quick => quick::run(&options).await,
        Mode::Compare => compare::run(&options).await,
        Mode::Conversation => conversation::run(&options).await,
        Mode::Growth => growth::run(&options).await,
        Mode::Costs => costs::run(&options).await,
        Mode::Connectors => webhooks::run(&options).await,
        Mode::Peers => versus::run(&options).await,
        Mode::Sustained => sustained::run(&options).await,
        Mode::Sizes => sizes::run(&options).await,
        Mode::Variants => variants::run(&options).await,
        Mode::Resume => full::resume(&options),
        Mode::Report => full::render_again(&options),
    }
}
