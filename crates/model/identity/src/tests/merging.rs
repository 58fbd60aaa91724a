//! Merges and refusals of merges.

use crate::tests::{World, check, named, rules, seen, server_alias, trusted, vertex};
use crate::{Day, Explanation, Reason, Trust};

#[test]
fn identifiers_seen_together_are_one() {
    check(
        &[seen("u1 e1", &[1]), seen("e1 p1", &[2]), seen("u1 a1", &[1]), seen("a2", &[1])],
        "a2 | u1 e1 p1 a1",
    );
}

#[test]
fn identifiers_with_one_matching_key_are_one() {
    check(&[seen("u1 e1+shop", &[1]), seen("e1 a1", &[2])], "u1 e1 e1+shop a1");
}

#[test]
fn a_person_has_one_user_id() {
    // The mailbox belongs to its dominant account, if there is one.
    check(&[seen("u1 e1", &[2]), seen("u2 e1", &[1, 2, 3])], "u1 | u2 e1");
    check(&[seen("u1 e1", &[1, 2]), seen("u2 e1", &[1, 2, 3])], "e1 | u1 | u2");
    // A person who replaces one account by another has registered again.
    check(&[seen("u1 e1", &[1, 2]), seen("u2 e1", &[3, 4])], "u1 u2 e1");
}

#[test]
fn a_shared_browser_is_each_ones_on_days_of_their_own() {
    check(
        &[seen("u1 a1", &[1]), seen("u2 a1", &[1, 2]), seen("u1 e1", &[1])],
        "a1 | u1 e1 | u2 a1",
    );
}

#[test]
fn only_a_server_can_alias_accounts() {
    check(&[server_alias(seen("u1 u2", &[1])), seen("u2 e1", &[1])], "u1 u2 e1");
    let mut from_browser = seen("u1 u2", &[1]);
    from_browser.alias = true;
    check(&[from_browser, seen("u2 e1", &[1])], "u1 | u2 e1");
}

#[test]
fn different_names_stay_apart() {
    check(
        &[
            named("anna", seen("u1 e1", &[1])),
            named("ben", seen("e2 p1", &[1])),
            seen("e1 p1", &[1]),
        ],
        "e2 | p1 | u1 e1",
    );
    // A name that was given once among many counts as an error.
    check(
        &[
            named("anna", seen("u1 e1", &[1, 2, 3, 4])),
            named("anja", seen("u1", &[5])),
            named("anna", seen("e2 u1", &[1])),
        ],
        "u1 e1 e2",
    );
}

#[test]
fn a_shared_phone_does_not_join_two_customers() {
    let household = [seen("e1 p1", &[1]), seen("e2 p1", &[1, 2])];
    check(&household, "e1 | e2 | p1");
    let mut world = World::new(rules());
    world.observe(&household);
    let refused = world.resolver().candidates(vertex("e1"), 10).unwrap();
    assert_eq!(refused.len(), 1);
    assert_eq!(refused[0].refused.reason, Reason::Uncorroborated);
    // The same name on both corroborates the link.
    check(&[named("anna", seen("e1 p1", &[1])), named("anna", seen("e2 p1", &[1, 2]))], "e1 e2 p1");
}

#[test]
fn more_days_on_one_link_can_move_a_shared_asset() {
    let mut world = World::new(rules());
    world.observe(&[seen("u1 d1", &[1]), seen("u2 d1", &[1, 2, 3, 4])]);
    assert_eq!(world.profiles(), "u1 | u2 d1");
    let days: Vec<u32> = (5..30).collect();
    let effects = world.observe(&[seen("u1 d1", &days)]);
    assert_eq!(world.profiles(), "u1 d1 | u2");
    assert_eq!(effects.changes.len(), 1);
    assert_eq!((effects.changes[0].old.len(), effects.changes[0].new.len()), (2, 2));
}

#[test]
fn a_day_on_a_stable_profile_only_writes_its_rows() {
    let mut world = World::new(rules());
    world.observe(&[seen("u1 e1 a1", &[1, 2])]);
    let mut more = seen("u1 e1 a1", &[1, 2]);
    more.days.insert(Day(3));
    let effects = world.observe(&[more]);
    // The login for its evidence and its days, and the two others for the days of the three links.
    assert_eq!((effects.writes.len(), effects.vertices.len()), (0, 3));
    assert!(effects.changes.is_empty());
}

#[test]
fn changes_say_who_became_whom() {
    let mut world = World::new(rules());
    let count = |effects: crate::Effects| -> Vec<(usize, usize)> {
        effects.changes.iter().map(|change| (change.old.len(), change.new.len())).collect()
    };
    assert_eq!(count(world.observe(&[seen("u1", &[1])])), [(0, 1)], "a newcomer");
    assert_eq!(count(world.observe(&[seen("e1", &[1])])), [(0, 1)]);
    assert_eq!(count(world.observe(&[seen("u1 e1", &[1])])), [(2, 1)], "a merge");
    assert_eq!(count(world.observe(&[seen("u1 a1", &[1])])), [(1, 1)], "an identifier more");
    assert_eq!(count(world.observe(&[seen("u1 a1", &[2])])), [], "a day more");
    assert_eq!(count(world.retract(&seen("u1 e1", &[]))), [(1, 2)], "a split");
    assert_eq!(count(world.retract(&seen("e1", &[]))), [(1, 0)], "gone");
}

/// A browser key that knows the login, the mailbox and the phone of a customer of the servers.
#[test]
fn a_public_key_adds_nothing_to_a_customer_of_the_servers() {
    let mut world = World::new(rules());
    let server = |evidence| trusted(Trust::Server, evidence);
    world.observe(&[server(seen("u1 e1 p1", &[1, 2, 3])), server(seen("u2 e2", &[1, 2]))]);
    for day in 4..9 {
        // Takes over a mailbox, adds an address, joins two customers, and names a browser.
        world.observe(&[seen("u9 e1", &[day]), seen("u1 e9", &[day]), seen("u1 e2 p2", &[day])]);
        world.observe(&[seen("u1 a1", &[day])]);
    }
    assert_eq!(world.profiles(), "e9 | p2 | u1 e1 p1 a1 | u2 e2 | u9");
    let reason = |a: &str, b: &str| match world.resolver().explain(vertex(a), vertex(b)).unwrap() {
        Explanation::Refused(refused) => refused[0].reason.clone(),
        other => panic!("{a} and {b}: {other:?}"),
    };
    for (a, b) in [("u9", "e1"), ("e1", "u9"), ("u1", "e9"), ("u1", "e2")] {
        assert_eq!(reason(a, b), Reason::PublicSource, "{a} and {b}");
    }
    let candidates = world.resolver().candidates(vertex("u1"), 10).unwrap();
    assert_eq!(candidates.len(), 3);

    // A login that proved itself has the word of a server about its own address.
    world.observe(&[trusted(Trust::Verified, seen("u1 e9", &[9]))]);
    assert_eq!(world.profiles(), "p2 | u1 e1 e9 p1 a1 | u2 e2 | u9");
    // It has none about the addresses of others.
    world.observe(&[trusted(Trust::Verified, seen("u9 e1 e2", &[9, 10, 11]))]);
    assert_eq!(world.profiles(), "p2 | u1 e1 e9 p1 a1 | u2 e2 | u9");
}

/// A shop whose servers only mention logins, and whose pages know the addresses.
#[test]
fn pages_describe_a_customer_whom_servers_only_mention() {
    let server = |evidence| trusted(Trust::Server, evidence);
    check(
        &[
            server(seen("u1", &[1, 2])),
            seen("u1 e1 a1", &[1]),
            seen("a1", &[2]),
            seen("e1 p1", &[3]),
        ],
        "u1 e1 p1 a1",
    );
    // Two such customers stay two.
    check(
        &[
            server(seen("u1", &[1])),
            server(seen("u2", &[5])),
            seen("u1 e1", &[1]),
            seen("u2 e1", &[5, 6]),
        ],
        "u1 | u2 e1",
    );
}

/// Each deletion is a tombstone in the store, which later reads of its range have to skip.
#[test]
fn a_new_customer_deletes_no_row() {
    for strands in [&["u1 a1"][..], &["u1 e1 p1 d1 a1"], &["a1", "u1 a1", "u1 e1", "e1 p1"]] {
        let evidence: Vec<_> = strands.iter().map(|strand| seen(strand, &[1])).collect();
        let crate::Effects { vertices, writes, .. } = World::new(rules()).observe(&evidence);
        assert!(vertices.iter().all(|(_, record)| record.is_some()), "{strands:?}");
        let deleted: Vec<_> = writes.iter().filter(|(_, value)| value.is_none()).collect();
        assert!(deleted.is_empty(), "{strands:?}: {deleted:?}");
    }
}
