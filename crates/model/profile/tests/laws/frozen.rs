//! The function from interactions to rollups, and their sum, are frozen.
//!
//! Replicas of different programs store both. When a test here fails, the function needs another
//! version, beside the one that gave these digests: see `docs/internals/decisions`, number 0027.

use acquaint_profile::{Monoid, Rollup};
use xxhash_rust::xxh3::xxh3_128;

use super::{draw, sum};

fn digest(rollups: &[Rollup]) -> String {
    let bytes = bincode::serde::encode_to_vec(rollups, bincode::config::standard()).unwrap();
    format!("{:032x}", xxh3_128(&bytes))
}

#[test]
fn the_rollup_of_an_interaction_is_frozen() {
    let rollups: Vec<Rollup> = draw::fixed(2_000).iter().map(Rollup::of).collect();
    assert_eq!(digest(&rollups), "ec56face5abc683dc0ca74ceb8bbe0f0");
}

#[test]
fn the_sum_of_rollups_is_frozen() {
    let interactions = draw::fixed(2 * draw::PAST_BOUNDS);
    let mut first = Rollup::empty();
    interactions.iter().for_each(|one| first.merge_by_first_rule(&Rollup::of(one)));
    assert_eq!(digest(&[first]), "163e8dacaa4e6648975b76f6ffd64c23");
    assert_eq!(digest(&[sum(&draw::doubted(interactions))]), "b7c298a3f305d0c4ece40f9fc9251dc6");
}

#[test]
fn the_first_rule_knows_no_doubt() {
    let interactions = draw::fixed(draw::PAST_BOUNDS);
    let sums = [interactions.clone(), draw::doubted(interactions)].map(|interactions| {
        let mut sum = Rollup::empty();
        interactions.iter().for_each(|one| sum.merge_by_first_rule(&Rollup::of(one)));
        sum
    });
    assert_eq!(sums[0], sums[1]);
}
