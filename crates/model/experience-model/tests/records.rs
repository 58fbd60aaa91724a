//! Entries stand for their interactions, and segments know the messages that they read.

use acquaint_experience_model::{Customer, Definitions, Entry, History};
use acquaint_profile::reading::{Aliases, Reading};
use acquaint_profile::{Interaction, Rollup, Timestamp, fold};
use rand::prelude::*;
use serde_json::json;

use crate::laws::{definitions, messages};
use crate::support::*;

const SEEDS: u64 = 24;

fn entries(sent: &[Interaction], definitions: &Definitions) -> Vec<Entry> {
    let aliases = Aliases::default();
    sent.iter().filter_map(|one| Entry::of(&Reading::of(one, &aliases), 200, definitions)).collect()
}

fn page(entries: &[Entry]) -> Vec<u8> {
    let mut bytes = Vec::new();
    Entry::write_page(entries, &mut bytes).unwrap();
    bytes
}

#[test]
fn a_page_gives_the_results_of_its_messages() {
    let definitions = definitions();
    let results = |customer: &Customer<'_>| {
        let moment = customer.at(Timestamp(NOW));
        let explained = definitions.segments().values().map(|when| moment.explain(when));
        (Vec::from_iter(explained), moment.measures(), moment.stage(), moment.contribution())
    };
    for seed in 0..SEEDS {
        let sent = messages(&mut StdRng::seed_from_u64(seed));
        let mut written = entries(&sent, &definitions);
        written.sort_by_key(|entry| entry.time);
        let read = Entry::read_page(&page(&written)).unwrap();
        assert_eq!(page(&read), page(&written), "seed {seed}");
        let history = History::of_entries(read.into_iter(), &definitions);
        let recorded = with_history(&sent, &history, &definitions, results);
        assert_eq!(recorded, with_customer(&sent, &definitions, results), "seed {seed}");
    }
}

#[test]
fn a_routine_entry_is_small() {
    let clicks = Vec::from_iter((0..64).map(|number| event(NOW + number * 40_000, "Viewed")));
    let bytes = page(&entries(&clicks, &Definitions::default())).len();
    assert!(bytes <= 64 * 17, "{bytes}");
}

#[test]
fn a_page_without_its_end_is_an_error() {
    let bytes = page(&entries(&[order(NOW, 5), event(NOW, "Viewed")], &definitions()));
    assert!((0..bytes.len()).all(|length| Entry::read_page(&bytes[..length]).is_err()));
}

#[test]
fn a_message_that_a_segment_does_not_read_never_changes_its_result() {
    let (all, aliases, mut unread) = (definitions(), Aliases::default(), 0);
    let rollup = |one: &Interaction| Rollup::of(one).with_story(&Reading::of(one, &aliases));
    let lines = include_str!("conditions.ndjson").lines();
    for line in lines.filter(|line| !line.contains("in_segment")) {
        let segments = [("own".to_owned(), condition(&serde_json::from_str(line).unwrap()))];
        let definitions = Definitions::new(all.settings().clone(), None, segments.into());
        let results = |customer: &Customer<'_>| {
            [0, DAY, 9 * DAY, 50 * DAY].map(|ms| customer.at(Timestamp(NOW + ms)).is_member("own"))
        };
        for seed in 0..SEEDS / 4 {
            let sent = messages(&mut StdRng::seed_from_u64(seed));
            for end in 1..sent.len() {
                let (profile, new) = (fold(sent[..=end].iter().map(rollup)), &sent[end..=end]);
                let entry = entries(new, &definitions).remove(0);
                if !definitions.segments_read(&entry, &rollup(&new[0]), &profile) {
                    let [before, after] = [end, end + 1]
                        .map(|end| with_customer(&sent[..end], &definitions, results));
                    assert_eq!(before, after, "seed {seed}, message {end}: {line}");
                    unread += 1;
                }
            }
        }
    }
    assert!(unread > 500, "{unread}");
}

#[test]
fn a_count_needs_a_timer_only_where_it_crosses_its_threshold() {
    let views = Vec::from_iter((0..10).map(|days| event(NOW - days * DAY, "Viewed")));
    for (times, is_member, days) in [
        (json!({"at_least": 3}), true, Some(28)),
        (json!({"more_than": 3}), true, Some(27)),
        (json!({"less_than": 3}), false, Some(28)),
        (json!({"at_most": 3}), false, Some(27)),
        (json!({"at_least": 11}), false, None),
    ] {
        let when = condition(&json!({"did": "Viewed", "times": times, "within": "720h"}));
        let definitions = Definitions::default().with("own", when);
        with_customer(&views, &definitions, |customer| {
            let moment = customer.at(Timestamp(NOW));
            assert_eq!(moment.is_member("own"), is_member, "{times}");
            let next = days.map(|days| Timestamp(NOW + days * DAY));
            assert_eq!(moment.next_change(), next, "{times}");
        });
    }
}
