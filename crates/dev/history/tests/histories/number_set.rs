//! The set of numbers, compared with that of the standard library.

use std::collections::BTreeSet;

use acquaint_history::NumberSet;
use proptest::prelude::*;

proptest! {
    #[test]
    fn it_behaves_like_a_btree_set(
        put in prop::collection::vec(0_u32..300, 0..60),
        taken in prop::collection::vec(0_u32..300, 0..60),
        more in prop::collection::vec(0_u32..300, 0..60),
    ) {
        let mut set: NumberSet = put.iter().copied().collect();
        let mut truth: BTreeSet<u32> = put.into_iter().collect();
        for number in taken {
            set.remove(number);
            truth.remove(&number);
        }
        prop_assert_eq!(&set, &truth.iter().copied().collect());
        let other: NumberSet = more.iter().copied().collect();
        let missing = truth.iter().find(|number| !more.contains(number));
        prop_assert_eq!(set.first_missing_in(&other), missing.copied());
        set.extend(&other);
        truth.extend(more);
        prop_assert_eq!(set.len(), truth.len());
        prop_assert_eq!(set.is_empty(), truth.is_empty());
        prop_assert!((0..300).all(|number| set.contains(number) == truth.contains(&number)));
        prop_assert_eq!(set.iter().collect::<Vec<_>>(), truth.into_iter().collect::<Vec<_>>());
    }
}

#[test]
fn runs_are_printed_as_ranges() {
    let set: NumberSet = [0, 1, 2, 9, 64, 65].into_iter().collect();
    assert_eq!(format!("{set:?}"), "{0-2, 9, 64-65}");
}
