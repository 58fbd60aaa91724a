//! The laws hold under rules for traits, also for rollups from before and after a change of them.

use acquaint_profile::rollup::{Keep, TraitRule, TraitRules};
use acquaint_profile::{Monoid, Rollup, fold};
use proptest::prelude::*;

use super::{draw, plus};

/// Every combination of the parts of a rule, for more traits than a rollup has room for.
fn rules(shift: usize) -> TraitRules {
    let rule = |number: usize| TraitRule {
        sources: (0..number % 3).map(|source| format!("source-{source}")).collect(),
        keep: [Keep::Newest, Keep::Oldest][number % 2],
        ignore_empty: number % 5 < 2,
    };
    (0..400).map(|number| (format!("trait-{number}"), rule(number + shift))).collect()
}

proptest! {
    #![proptest_config(super::seeded(16))]

    #[test]
    fn order_grouping_and_repetition_do_not_show(draws in draw::some(), size in 1..60_usize) {
        let mut rollups = Vec::from_iter(draws.interactions().iter().map(Rollup::of));
        let epochs = [rules(0), rules(1), TraitRules::new()];
        let mut expected = Rollup::empty();
        for (rollup, rules) in rollups.iter_mut().zip(epochs.iter().cycle()) {
            rollup.apply_trait_rules(rules);
            expected.merge(rollup);
        }
        let groups = rollups.chunks(size).rev().map(|group| fold(group.to_vec()).rollup);
        let actual = fold(groups).rollup;
        prop_assert_eq!(&actual, &expected);
        prop_assert_eq!(plus(&actual, &expected).traits, expected.traits);
    }
}
