//! A sum follows one of its rollups by the increments of that rollup.

use proptest::prelude::*;

use super::{draw, plus, sum};

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn an_increment_updates_a_sum(a in draw::some(), b in draw::some(), c in draw::some()) {
        let [others, mut own, added] = [a, b, c].map(|draws| sum(&draws.interactions()));
        let (total, later) = (plus(&others, &own), plus(&own, &added));
        let increment = own.advance(later.clone()).unwrap();
        prop_assert_eq!(plus(&total, &increment), plus(&others, &later));
        prop_assert_eq!(own, later);
    }

    #[test]
    fn an_unrelated_state_gives_no_wrong_increment(a in draw::few(), b in draw::some()) {
        let [earlier, later] = [a, b].map(|draws| sum(&draws.interactions()));
        let mut own = earlier.clone();
        if let Some(increment) = own.advance(later.clone()) {
            prop_assert_eq!(&plus(&earlier, &increment), &later);
        }
        prop_assert_eq!(own, later);
    }
}

#[test]
fn a_removal_has_no_increment() {
    let interactions = draw::fixed(50);
    let all = sum(&interactions);
    assert_eq!(all.clone().advance(sum(&interactions[1..])), None);
    // No count decreases.
    let mut without_trait = all.clone();
    without_trait.traits.entries.pop_first().unwrap();
    assert_eq!(all.clone().advance(without_trait), None);
}
