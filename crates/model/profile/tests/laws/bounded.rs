//! A part that exceeds its bound keeps exactly the right entries and is marked as truncated.
//!
//! The tests compute the expected entries a second time, from all interactions at once and without
//! intermediate bounds.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::rollup::{
    CHANNELS_MAX, CONSENTS_MAX, CURRENCIES_MAX, Days, EVENTS_MAX, Entry, GROUPS_MAX, Latest,
    PREFERENCES_MAX, Ranked, Sample, SampleKey, StatementKey, TRAITS_MAX,
};
use acquaint_profile::{Day, Interaction, Rollup, Trust};
use proptest::prelude::*;
use xxhash_rust::xxh3::xxh3_64;

use super::{draw, plus, sum};

/// The newest entry of each key over all interactions, for the first keys: trusted ones, then the
/// newest.
fn newest<K: Ord + Clone, V: Ranked, const MAX: usize>(
    interactions: &[Interaction],
    part: fn(&Rollup) -> &Latest<K, V, MAX>,
) -> (BTreeMap<StatementKey<K>, Entry<V>>, bool) {
    let mut all: BTreeMap<StatementKey<K>, Entry<V>> = BTreeMap::new();
    for interaction in interactions {
        for (key, entry) in &part(&Rollup::of(interaction)).entries {
            let held = all.entry(key.clone()).or_insert_with(|| entry.clone());
            *held =
                std::cmp::max_by(held.clone(), entry.clone(), |a, b| V::rank(a, b).then(a.cmp(b)));
        }
    }
    let mut keys: Vec<_> = all.keys().cloned().collect();
    keys.sort_by(|a, b| b.public.cmp(&a.public).then(V::rank(&all[a], &all[b])));
    let kept: BTreeSet<_> = keys.into_iter().rev().take(MAX).collect();
    let past = all.len() > MAX;
    all.retain(|key, _| kept.contains(key));
    (all, past)
}

/// The keys with the smallest hashes over all interactions.
fn smallest<K: SampleKey, V, const MAX: usize>(
    interactions: &[Interaction],
    part: fn(&Rollup) -> &Sample<K, V, MAX>,
) -> (BTreeSet<K>, bool) {
    let keys = |interaction: &Interaction| {
        part(&Rollup::of(interaction)).entries.keys().cloned().collect::<Vec<_>>()
    };
    let all: BTreeSet<K> = interactions.iter().flat_map(keys).collect();
    let mut hashed: Vec<_> =
        all.iter().map(|key| (xxh3_64(key.text().as_bytes()), key.clone())).collect();
    hashed.sort();
    (hashed.into_iter().take(MAX).map(|(_, key)| key).collect(), all.len() > MAX)
}

fn check_sample<K: SampleKey + std::fmt::Debug, V, const MAX: usize>(
    interactions: &[Interaction],
    whole: &Rollup,
    part: fn(&Rollup) -> &Sample<K, V, MAX>,
) -> Result<(), TestCaseError> {
    let (keys, past) = smallest(interactions, part);
    prop_assert!(past, "the draw does not go past the bound of {MAX}");
    prop_assert!(part(whole).truncated);
    let held: BTreeSet<K> = part(whole).entries.keys().cloned().collect();
    prop_assert_eq!(held, keys);
    Ok(())
}

fn check_latest<K, V, const MAX: usize>(
    interactions: &[Interaction],
    whole: &Rollup,
    part: fn(&Rollup) -> &Latest<K, V, MAX>,
) -> Result<(), TestCaseError>
where
    K: Ord + Clone + std::fmt::Debug,
    V: Ranked + std::fmt::Debug,
{
    let (entries, past) = newest(interactions, part);
    prop_assert!(past, "the draw does not go past the bound of {MAX}");
    prop_assert!(part(whole).truncated);
    prop_assert_eq!(&part(whole).entries, &entries);
    Ok(())
}

/// Checks that the trusted entries of a part are also those of the whole.
fn check_kept<K, V, const MAX: usize>(
    part: &Latest<K, V, MAX>,
    whole: &Latest<K, V, MAX>,
) -> Result<(), TestCaseError>
where
    K: Ord + Clone + std::fmt::Debug,
    V: Ord + Clone + std::fmt::Debug,
{
    let trusted: Vec<_> = whole.entries.iter().filter(|(key, _)| !key.public).collect();
    prop_assert_eq!(trusted, part.entries.iter().collect::<Vec<_>>());
    prop_assert!(whole.truncated, "the flood does not go past the bound of {MAX}");
    Ok(())
}

proptest! {
    #![proptest_config(super::seeded(8))]

    #[test]
    fn last_writer_maps_hold_the_newest(draws in draw::many()) {
        let interactions = draws.interactions();
        let whole = sum(&interactions);
        check_latest::<_, _, TRAITS_MAX>(&interactions, &whole, |rollup| &rollup.traits)?;
        check_latest::<_, _, PREFERENCES_MAX>(&interactions, &whole, |rollup| &rollup.preferences)?;
        check_latest::<_, _, CONSENTS_MAX>(&interactions, &whole, |rollup| &rollup.consents)?;
        check_latest::<_, _, GROUPS_MAX>(&interactions, &whole, |rollup| &rollup.groups)?;
    }

    #[test]
    fn sums_hold_the_smallest_hashes(draws in draw::many()) {
        let interactions = draws.interactions();
        let whole = sum(&interactions);
        check_sample::<_, _, CHANNELS_MAX>(&interactions, &whole, |rollup| &rollup.channels)?;
        check_sample::<_, _, EVENTS_MAX>(&interactions, &whole, |rollup| &rollup.events)?;
        let interactions = draws.interactions_of(Trust::Server);
        let whole = sum(&interactions);
        check_sample::<_, _, CURRENCIES_MAX>(&interactions, &whole, |rollup| &rollup.purchases)?;
        let interactions = draws.interactions_of(Trust::Public);
        let whole = sum(&interactions);
        check_sample::<_, _, CURRENCIES_MAX>(&interactions, &whole, |rollup| &rollup.claimed_purchases)?;
    }

    #[test]
    fn public_keys_push_out_nothing_of_a_server(flood in draw::many(), few in draw::few()) {
        let trusted = sum(&few.interactions_of(Trust::Server));
        let flood = sum(&flood.interactions_of(Trust::Public));
        let whole = plus(&trusted, &flood);
        check_kept(&trusted.traits, &whole.traits)?;
        check_kept(&trusted.preferences, &whole.preferences)?;
        check_kept(&trusted.consents, &whole.consents)?;
        check_kept(&trusted.groups, &whole.groups)?;
        prop_assert_eq!(trusted.purchases, whole.purchases);
    }

    #[test]
    fn sums_that_are_held_are_whole(draws in draw::many()) {
        let interactions = draws.interactions();
        let whole = sum(&interactions);
        prop_assert_eq!(whole.seen.count, u64::try_from(interactions.len()).unwrap());
        for (channel, tally) in &whole.channels.entries {
            let of_channel: Vec<_> = interactions.iter().filter(|i| &i.channel == channel).map(|i| i.time).collect();
            prop_assert_eq!(tally.count, u64::try_from(of_channel.len()).unwrap());
            prop_assert_eq!(tally.first, of_channel.iter().min().copied());
            prop_assert_eq!(tally.last, of_channel.iter().max().copied());
        }
    }

    #[test]
    fn the_latest_days_are_held(draws in draw::many()) {
        let interactions = draws.interactions();
        let whole = sum(&interactions);
        let days: BTreeSet<Day> = interactions.iter().map(|interaction| interaction.time.day()).collect();
        let blocks: BTreeSet<u32> = days.iter().map(|day| day.0 / 32).collect();
        prop_assert!(blocks.len() > Days::BLOCKS_MAX, "the draw does not go past the bound");
        let kept: BTreeSet<_> = blocks.iter().rev().take(Days::BLOCKS_MAX).collect();
        let expected: Vec<_> = days.into_iter().filter(|day| kept.contains(&(day.0 / 32))).collect();
        prop_assert_eq!(whole.active_days.iter().collect::<Vec<_>>(), expected);
        prop_assert!(whole.active_days.truncated);
    }
}

/// The sum of 2⁶⁴ amounts of the maximum size fits, and so does the sum of scores.
#[test]
fn sums_never_overflow() {
    let count = 1_i128 << 64;
    let amount = acquaint_profile::Money::UNITS_MAX * 1_000_000;
    assert!(amount.checked_mul(count).is_some());
    assert!(i128::from(i32::MAX).checked_mul(count).is_some());
}
