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
    assert_eq!(digest(&rollups), "4e9f52a2368275d421bb9032f526bb92");
}

#[test]
fn the_sum_of_rollups_is_frozen() {
    let interactions = draw::fixed(2 * draw::PAST_BOUNDS);
    assert_eq!(digest(&[sum(&draw::doubted(interactions))]), "2931b5d60137aee2f82ffd210b76d2b7");
}
