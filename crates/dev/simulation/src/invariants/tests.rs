//! Every invariant detects its violation.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;

use acquaint_consensus::{At, NodeId, Role, Status};
use acquaint_history::NumberSet;
use acquaint_storage::GroupId;

use super::all;
use crate::audit::{Applied, Effect, Event, FinalState, Inspection, Look, SeenEntry};
use crate::machines::{Collected, Tally};

const BOARD: GroupId = GroupId::Anchors(0);

/// The names of the invariants that a sequence of events violates.
fn broken(events: &[Event<'_>]) -> Vec<&'static str> {
    let mut invariants = all();
    let mut broken = Vec::new();
    for event in events {
        for invariant in &mut invariants {
            if invariant.check(event).is_err() {
                broken.push(invariant.name());
            }
        }
    }
    broken
}

fn entry(index: u64, term: u64, leader: u64, payload: u64) -> SeenEntry {
    SeenEntry { index, term, leader: NodeId(leader), payload }
}

/// A follower whose log has these entries, all committed and applied.
fn inspection(node: u64, entries: &[SeenEntry]) -> Inspection {
    let last = entries.last().map_or(0, |entry| entry.index);
    let status = Status {
        group: BOARD,
        role: Role::Follower,
        leader: None,
        term: entries.last().map_or(0, |entry| entry.term),
        last_log: Some(last),
        committed: Some(last),
        applied: Some(last),
        snapshot: None,
        purged: None,
        in_flight_bytes: 0,
        followers: Vec::new(),
        digest: None,
    };
    Inspection {
        node: NodeId(node),
        group: BOARD,
        status,
        applied: last,
        purged: 0,
        last_log: last,
        entries: entries.to_vec(),
    }
}

fn leader(node: u64, term: u64, entries: &[SeenEntry]) -> Inspection {
    let mut inspection = inspection(node, entries);
    inspection.status.role = Role::Leader;
    inspection.status.term = term;
    inspection
}

fn applied(node: u64, index: u64, command: u64, digest: u64) -> Applied {
    Applied {
        node: NodeId(node),
        at: At { group: BOARD, index },
        command,
        effect: Effect::Pinned { key: 0, message: u32::try_from(index).unwrap() },
        tally: Tally { commands: index, digest },
    }
}

fn final_state(
    pinned: &[(u64, &[u32])],
    collected: &[(u32, u32)],
    acknowledged: &[u32],
) -> FinalState {
    let set = |messages: &[u32]| messages.iter().copied().collect::<NumberSet>();
    let by_node = pinned.iter().map(|(node, messages)| (NodeId(*node), set(messages)));
    let taken = collected.iter().map(|&(message, times)| Collected {
        from: BOARD.number(),
        key: 0,
        message,
        times,
    });
    FinalState {
        pinned: BTreeMap::from([((BOARD, 0), by_node.collect())]),
        collected: BTreeMap::from([(NodeId(1), taken.collect())]),
        acknowledged: BTreeMap::from([((BOARD, 0), set(acknowledged))]),
    }
}

#[test]
fn a_cluster_that_is_right_breaks_nothing() {
    let log = [entry(1, 1, 1, 10), entry(2, 2, 2, 11)];
    let seen: NumberSet = [1].into_iter().collect();
    let (first, second) = (applied(1, 1, 7, 8), applied(2, 1, 7, 8));
    let at = first.at;
    let events = [
        Event::Applied(&first),
        Event::Applied(&second),
        Event::Inspected(&leader(2, 2, &log)),
        Event::Inspected(&inspection(1, &log)),
        Event::Acknowledged { at, held: 2, voters: 3 },
        Event::Read { at, key: 0, seen: &seen },
        Event::FinalState(&final_state(&[(1, &[1]), (2, &[1])], &[(1, 1)], &[1])),
    ];
    assert_eq!(broken(&events), [""; 0]);
}

#[test]
fn a_log_that_goes_back_to_an_earlier_leader() {
    for (before, after) in [((2, 1), (1, 3)), ((2, 3), (2, 1))] {
        let log = [entry(1, before.0, before.1, 10), entry(2, after.0, after.1, 11)];
        assert_eq!(broken(&[Event::Inspected(&inspection(1, &log))]), ["leaders rise"]);
    }
}

/// In one term, the leader with the higher node id comes later.
#[test]
fn two_leaders_of_a_term_break_nothing() {
    let (one, two) = ([entry(1, 3, 1, 10)], [entry(1, 3, 2, 11)]);
    let (mut first, second) = (leader(1, 3, &one), leader(2, 3, &two));
    first.status.committed = None;
    first.status.applied = None;
    let events = [Event::Inspected(&first), Event::Inspected(&second)];
    assert_eq!(broken(&events), [""; 0]);
}

#[test]
fn two_entries_at_one_index() {
    let mut two = inspection(2, &[entry(1, 1, 1, 11)]);
    two.status.committed = None;
    two.status.applied = None;
    let events = [Event::Inspected(&inspection(1, &[entry(1, 1, 1, 10)])), Event::Inspected(&two)];
    assert_eq!(broken(&events), ["logs match"]);
}

#[test]
fn another_entry_committed() {
    let (one, two) = ([entry(1, 1, 1, 10)], [entry(1, 2, 2, 11)]);
    let events = [Event::Inspected(&inspection(1, &one)), Event::Inspected(&inspection(2, &two))];
    assert_eq!(broken(&events), ["committed entries stay"]);
}

#[test]
fn a_later_leader_without_what_was_committed() {
    let log = [entry(1, 1, 1, 10)];
    let events = [Event::Inspected(&inspection(1, &log)), Event::Inspected(&leader(2, 2, &[]))];
    assert_eq!(broken(&events), ["committed entries stay"]);
}

#[test]
fn an_index_applied_twice() {
    let (once, again) = (applied(1, 1, 7, 8), applied(1, 1, 7, 8));
    let events = [Event::Applied(&once), Event::Applied(&again)];
    assert_eq!(broken(&events), ["applied goes forward"]);
}

#[test]
fn more_applied_than_committed() {
    let mut eager = inspection(1, &[entry(1, 1, 1, 10)]);
    eager.status.committed = Some(0);
    assert_eq!(broken(&[Event::Inspected(&eager)]), ["applied goes forward"]);
}

#[test]
fn more_purged_than_applied() {
    let mut hasty = inspection(1, &[entry(1, 1, 1, 10)]);
    hasty.purged = 2;
    assert_eq!(broken(&[Event::Inspected(&hasty)]), ["what is purged was applied"]);
}

#[test]
fn replicas_that_have_come_to_other_states() {
    let (one, two) = (applied(1, 1, 7, 8), applied(2, 1, 7, 9));
    let events = [Event::Applied(&one), Event::Applied(&two)];
    assert_eq!(broken(&events), ["states are equal"]);
}

#[test]
fn acknowledged_by_a_minority() {
    let at = At { group: BOARD, index: 1 };
    for (held, voters) in [(1, 3), (1, 4), (2, 5)] {
        let event = Event::Acknowledged { at, held, voters };
        assert_eq!(broken(&[event]), ["what is acknowledged is in every majority"]);
    }
    assert!(broken(&[Event::Acknowledged { at, held: 2, voters: 4 }]).is_empty());
}

#[test]
fn a_read_of_something_else() {
    let first = applied(1, 1, 7, 8);
    let seen = NumberSet::new();
    let read = Event::Read { at: first.at, key: 0, seen: &seen };
    let events = [Event::Applied(&first), read];
    assert_eq!(broken(&events), ["reads show their position"]);
}

/// A lookup on node 1. Messages 1 and 2 were answered, the first by this node.
fn look(is_strong: bool, seen: Option<&[u32]>) -> Look {
    let set = |messages: &[u32]| messages.iter().copied().collect::<NumberSet>();
    Look {
        node: NodeId(1),
        key: (BOARD, 0),
        is_strong,
        answered_here: set(&[1]),
        answered: set(&[1, 2]),
        seen: seen.map(set),
    }
}

#[test]
fn lookups_that_show_what_they_must() {
    let (local, strong) = (look(false, Some(&[1])), look(true, Some(&[1, 2, 3])));
    assert_eq!(broken(&[Event::Looked(&local), Event::Looked(&strong)]), [""; 0]);
}

#[test]
fn a_node_without_its_own_answer() {
    for seen in [None, Some(&[2][..])] {
        let look = look(false, seen);
        assert_eq!(broken(&[Event::Looked(&look)]), ["a node shows what it has answered"]);
    }
    let (answered, seen) = ([7].into_iter().collect(), NumberSet::new());
    let listed = Event::Listed { node: NodeId(1), answered: &answered, seen: &seen };
    assert_eq!(broken(&[listed]), ["a node shows what it has answered"]);
}

#[test]
fn a_strong_read_without_the_answer_of_another_node() {
    let look = look(true, Some(&[1]));
    assert_eq!(broken(&[Event::Looked(&look)]), ["a strong read shows everything"]);
}

#[test]
fn an_empty_timeline_of_a_known_customer() {
    let mut look = look(false, Some(&[]));
    look.answered_here = NumberSet::new();
    assert_eq!(broken(&[Event::Looked(&look)]), ["known customers have messages"]);
}

#[test]
fn a_message_collected_twice_or_never() {
    let twice = final_state(&[(1, &[1])], &[(1, 2)], &[]);
    let never = final_state(&[(1, &[1])], &[], &[]);
    for final_state in [twice, never] {
        assert_eq!(broken(&[Event::FinalState(&final_state)]), ["the outbox is delivered once"]);
    }
}

#[test]
fn an_acknowledged_message_that_is_gone_or_only_here() {
    let gone = final_state(&[(1, &[]), (2, &[])], &[], &[1]);
    let only_here = final_state(&[(1, &[1]), (2, &[])], &[(1, 1)], &[]);
    for final_state in [gone, only_here] {
        assert_eq!(broken(&[Event::FinalState(&final_state)]), ["nothing is lost"]);
    }
}

#[test]
fn only_a_dropped_replica_applies_an_entry_again() {
    let entry = applied(1, 1, 7, 8);
    let around = |node, is_voter| {
        let dropped = Event::Dropped { node: NodeId(node), group: BOARD, is_voter };
        broken(&[Event::Applied(&entry), dropped, Event::Applied(&entry)])
    };
    assert_eq!(around(1, false), [""; 0]);
    assert_eq!(around(2, false), ["applied goes forward"]);
    assert_eq!(around(1, true), ["voters keep their replica"]);
}

#[test]
fn a_read_of_an_older_state() {
    let shown = Event::Shown { node: NodeId(1), at: At { group: BOARD, index: 4 }, before: 5 };
    assert_eq!(broken(&[shown]), ["reads go forward"]);
}
