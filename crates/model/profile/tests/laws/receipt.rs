//! The time and the way of receipt do not affect a rollup.

use acquaint_profile::{Flags, Rollup, Timestamp};
use proptest::prelude::*;

use super::draw;

proptest! {
    #![proptest_config(super::seeded(64))]

    #[test]
    fn receipt_does_not_show(draws in draw::few(), received in 0..1_000_000_i64) {
        for interaction in &mut draws.interactions() {
            let before = Rollup::of(interaction);
            interaction.received = Timestamp(received);
            interaction.flags |= Flags::ID_REUSED;
            prop_assert_eq!(Rollup::of(interaction), before);
        }
    }
}
