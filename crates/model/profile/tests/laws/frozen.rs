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
    assert_eq!(digest(&rollups), "90ebddc904675cad6d99bdf85faec565");
}

#[test]
fn the_sum_of_rollups_is_frozen() {
    let interactions = draw::fixed(2 * draw::PAST_BOUNDS);
    assert_eq!(digest(&[sum(&draw::doubted(interactions))]), "f3bf45e85d227bfd6a67c1e6a1934a5b");
}
