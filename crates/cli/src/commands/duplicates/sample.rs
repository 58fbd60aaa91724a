//! `acquaint duplicates sample`: a random sample of the pairs that a reason holds back.
//!
//! It is drawn from the preview of the merge that accepts the reason, so it stands for exactly the
//! pairs that this merge adds. Each of them is equally likely, whatever its score.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::num::NonZeroUsize;

use acquaint_api::review::duplicates::DuplicateBody;
use acquaint_matcher::Hold;
use clap::Args;
use serde::Serialize;

use super::{all_steps, names, reason, text};
use crate::connect::{Connection, Output};
use crate::exit::Exit;

/// The arguments of `duplicates sample`.
#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// Reason, as `merge` prints it, or several with commas
    #[arg(required = true, value_name = "REASON", value_delimiter = ',', value_parser = reason(|_| true))]
    holds: Vec<Hold>,
    /// Lowest probability, from 0.5 to 1
    #[arg(long, value_name = "PROBABILITY", default_value_t = 0.99)]
    above: f64,
    /// Number of pairs
    #[arg(long, value_name = "N", default_value = "20")]
    limit: NonZeroUsize,
    /// Seed of the draw; another one gives other pairs
    #[arg(long, value_name = "N", default_value_t = 0)]
    seed: u64,
    #[command(flatten)]
    output: Output,
    #[command(flatten)]
    connection: Connection,
}

/// The result of a draw.
#[derive(Serialize)]
pub(super) struct Sample {
    pub(super) pairs: Vec<DuplicateBody>,
    /// The number of pairs that they were drawn from.
    pub(super) total: u64,
    /// The number of pairs with the reason that no acceptance of it merges.
    pub(super) held: u64,
    /// Whether the reasons can be accepted. If not, the sample is of the held pairs.
    pub(super) acceptable: bool,
}

pub(super) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let Arguments { holds, above, limit, seed, output, connection } = arguments;
    let acceptable = holds.iter().all(|hold| hold.is_acceptable());
    let accept = if acceptable { holds.as_slice() } else { &[] };
    let mut preview = all_steps(&connection.client()?, above, accept, false).await?;

    let wanted = names(&holds);
    let has_reason = |pair: &DuplicateBody| pair.reasons.iter().any(|one| wanted.contains(one));
    preview.merged.retain(has_reason);
    preview.held.retain(has_reason);
    let held = preview.held.len() as u64;
    let mut pairs = if acceptable { preview.merged } else { preview.held };
    let total = pairs.len() as u64;
    pairs.sort_by_cached_key(|pair| lot(seed, pair.profiles.each_ref().map(|one| one.id.as_str())));
    pairs.truncate(limit.get());

    let sample = Sample { pairs, total, held, acceptable };
    output.print(&sample, |sample| text::sample(sample, above, &holds))
}

/// The random number of two profiles. The pairs with the lowest ones are drawn.
fn lot(seed: u64, ids: [&str; 2]) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one((seed, ids))
}

#[cfg(test)]
mod tests {
    use super::lot;

    #[test]
    fn each_pair_is_drawn_equally_often() {
        let mut draws = [0; 10];
        for seed in 0..5_000 {
            let drawn = (0..draws.len()).min_by_key(|pair| lot(seed, ["a", &pair.to_string()]));
            draws[drawn.expect("there are pairs")] += 1;
        }
        assert!(draws.iter().all(|count| (400..600).contains(count)), "{draws:?}");
    }
}
