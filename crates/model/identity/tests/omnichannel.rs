//! The sample in several orders and with duplicates gives one partition, without pending tasks or
//! merged logins.
//!
//! The sample is an outside data set. Without it the test reports that it was skipped.

#![allow(clippy::unwrap_used)]

use acquaint_identity::{Evidence, Memory, Resolver, RowValue, Rules};

use crate::sample;

/// The number of messages: enough for kiosks to become hubs, and few enough for CI.
const MESSAGES: usize = 8_000;
/// The number of messages per call.
const BATCH: usize = 100;

fn resolve(evidence: &[Evidence], rules: &Rules) -> Memory {
    let mut memory = Memory::default();
    for batch in evidence.chunks(BATCH) {
        let effects = Resolver::new(&memory, rules).observe(batch).unwrap();
        memory.apply(effects);
    }
    memory
}

#[test]
fn every_order_gives_one_partition() {
    let Some(directory) = sample::directory() else {
        eprintln!("SKIPPED: ACQUAINT_TEST_OMNICHANNEL names no folder");
        return;
    };
    let rules = sample::rules();
    let messages = sample::messages(&directory).into_iter().take(MESSAGES);
    let mut evidence: Vec<Evidence> = messages.collect();
    let in_order = resolve(&evidence, &rules);
    evidence.reverse();
    assert!(resolve(&evidence, &rules) == in_order, "in reverse order");
    evidence.extend(evidence.clone().into_iter().step_by(3));
    evidence.sort_by_cached_key(|one| {
        (one.strand, one.days.first().map(|day| day.0 % 7), one.source.clone())
    });
    assert!(resolve(&evidence, &rules) == in_order, "sorted by strand, with duplicates");

    let resolver = Resolver::new(&in_order, &rules);
    assert!(resolver.pending(1).unwrap().is_empty());
    for profile in resolver.profiles(None, usize::MAX).unwrap() {
        let logins = profile.members.iter().filter(|member| member.rank.0 == 0).count();
        // Two logins are only possible if one replaced the other.
        assert!(logins <= 2, "{} is several people", profile.root);
    }
    assert!(in_order.rows().any(|(_, value)| matches!(value, RowValue::Candidate(_))));
}
