//! The function from interactions to rollups, and their sum, are frozen.
//!
//! Replicas store both. When a test here fails, the change needs a new store format, whose
//! conversion computes the rollups again.

use acquaint_profile::Rollup;
use xxhash_rust::xxh3::xxh3_128;

use super::{draw, sum};

fn digest(rollups: &[Rollup]) -> String {
    let bytes = bincode::serde::encode_to_vec(rollups, bincode::config::standard()).unwrap();
    format!("{:032x}", xxh3_128(&bytes))
}

#[test]
fn the_rollup_of_an_interaction_is_frozen() {
    let rollups: Vec<Rollup> = draw::fixed(2_000).iter().map(Rollup::of).collect();
    assert_eq!(digest(&rollups), "1208958e608c63323c59f47e4d513bc4");
}

#[test]
fn the_sum_of_rollups_is_frozen() {
    let interactions = draw::fixed(2 * draw::PAST_BOUNDS);
    assert_eq!(digest(&[sum(&draw::doubted(interactions))]), "6babb0c6b7b614f8297de9173874d216");
}
