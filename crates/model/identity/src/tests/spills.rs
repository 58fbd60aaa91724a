//! The record of a vertex stays small, and ends with its last row, loose or not.

use crate::ownership::membership::member_key;
use crate::store::graph::Graph;
use crate::tests::{World, difference, from_scratch, identifier, rules, seen, vertex};
use crate::{
    Evidence, Fact, FactId, IdentifierId, KeyId, MatchingFunction, MatchingKey, MatchingTable,
    MemberRow, Rank, Reader, RowKey, RowPrefix, Rules, Scope, Source, Statement, StrandId,
};

fn browsers(count: u32) -> Vec<Evidence> {
    (0..count).map(|number| seen(&format!("u1 a{number}"), &[1 + number])).collect()
}

fn bytes(world: &World, name: &str) -> usize {
    let record = world.memory.vertex(vertex(name)).unwrap().unwrap();
    bincode::serde::encode_to_vec(record, bincode::config::standard()).unwrap().len()
}

#[test]
fn a_login_with_many_browsers_keeps_a_small_record() {
    let (mut world, mut largest) = (World::new(rules()), 0);
    for evidence in browsers(300) {
        world.observe(&[evidence]);
        largest = largest.max(bytes(&world, "u1"));
    }
    assert!(largest < 6_000 && bytes(&world, "u1") < 200, "{largest} {}", bytes(&world, "u1"));
    let links = world.memory.scan(&RowPrefix::Links(vertex("u1")), None, usize::MAX).unwrap();
    assert_eq!(links.len(), 300);
}

#[test]
fn the_rows_of_a_spilled_table_are_those_of_a_small_one() {
    let (mut world, evidence) = (World::new(rules()), browsers(100));
    world.observe(&evidence);
    for gone in &evidence[2..] {
        world.retract(gone);
    }
    let record = world.memory.vertex(vertex("u1")).unwrap().unwrap();
    assert!(record.loose_ranges(vertex("u1")).count() >= 3);
    assert_eq!(difference(&world, &from_scratch(&rules(), &evidence[..2], &[])), None);

    evidence[..2].iter().for_each(|gone| drop(world.retract(gone)));
    assert_eq!((world.memory.all_vertices().count(), world.memory.rows().count()), (0, 0));
}

/// The member row of a strand outlives its holder until a pending task deletes it.
#[test]
fn a_record_without_its_vertex_ends_with_its_last_member() {
    let key = |n| member_key(vertex("u1"), vertex("d1"), identifier("d1").id, StrandId([n; 16]));
    let (canonical, scope) = ("d1".to_owned(), Scope::All);
    let row = MemberRow { rank: Rank(4), canonical, key: None, is_anchor: true, scope };
    for count in [2, 100] {
        let mut world = World::new(rules());
        let mut graph = Graph::new(&world.memory, &world.rules);
        (1..=count).for_each(|number| graph.put(key(number), row.clone()).unwrap());
        let effects = graph.finish().unwrap();
        world.memory.apply(effects);
        for number in 1..=count {
            assert!(world.memory.get(&key(number)).unwrap().is_some(), "{number} of {count}");
            let mut graph = Graph::new(&world.memory, &world.rules);
            graph.delete(key(number)).unwrap();
            let effects = graph.finish().unwrap();
            world.memory.apply(effects);
        }
        assert_eq!((world.memory.all_vertices().count(), world.memory.rows().count()), (0, 0));
    }
}

#[test]
fn only_another_spelling_has_a_loose_row() {
    let evidence = seen("u1 e1", &[1]);
    let mut keys = MatchingTable::default();
    let [login, address] = [identifier("u1"), identifier("e1")];
    keys.insert(&login, MatchingKey { vertex: KeyId(login.id.0), value: "u1".to_owned() });
    keys.insert(&address, MatchingKey { vertex: KeyId([7; 16]), value: "e".to_owned() });
    let mut world = World::new(Rules { matching: MatchingFunction::new(keys), ..rules() });
    world.observe(std::slice::from_ref(&evidence));

    let loose = Vec::from_iter(world.memory.all_loose_rows().map(|(key, _)| *key));
    assert_eq!(loose, [RowKey::Spelling { id: address.id }]);
    let resolved =
        [login.id, address.id, IdentifierId([7; 16])].map(|id| world.resolver().resolve(id));
    assert_eq!(resolved, [Ok(Some(KeyId(login.id.0))), Ok(Some(KeyId([7; 16]))), Ok(None)]);

    world.retract(&evidence);
    assert_eq!(world.memory.rows().count(), 0);
}

#[test]
fn a_retraction_finds_an_anchor_that_is_another_spelling() {
    let evidence = seen("e1+shop a1", &[1]);
    let mut world = World::new(rules());
    world.observe(std::slice::from_ref(&evidence));
    let effects = world.retract(&evidence);
    assert_eq!(world.memory.rows().count(), 0);
    assert!(matches!(effects.changes[0].cause, crate::Cause::Retracted(..)));

    world.observe(&[evidence.clone(), evidence.retraction()]);
    assert_eq!(world.memory.rows().count(), 0, "in one command");
}

/// The pages of the search are small, and most have no evidence of the source.
#[test]
fn a_revocation_finds_its_source_among_all_evidence_in_steps() {
    let rare = Source("rare".to_owned());
    let evidence = Vec::from_iter((0..600).map(|number| {
        let one = seen(&format!("u{} a{number}", number % 200), &[1]);
        if number % 150 == 7 { Evidence { source: rare.clone(), ..one } } else { one }
    }));
    let mut world = World::new(Rules { work_max: 100, ..rules() });
    let settle = |world: &mut World| {
        let has_work = |world: &World| !world.resolver().pending(1).unwrap().is_empty();
        std::iter::from_fn(|| has_work(world).then(|| world.step())).count()
    };
    world.observe(&evidence);
    settle(&mut world);
    let statement = Statement::Revoke(rare.clone());
    let (author, reason) = ("operator".to_owned(), "a broken import".to_owned());
    let fact = Fact { id: FactId([1; 16]), statement, author, reason, at_ms: 0 };

    world.fact(&fact);
    assert!(settle(&mut world) >= 4);
    let withheld = world.memory.scan(&RowPrefix::Withheld(rare.id()), None, usize::MAX).unwrap();
    let others = Vec::from_iter(evidence.iter().filter(|one| one.source != rare).cloned());
    assert_eq!(
        (withheld.len(), world.profiles()),
        (4, from_scratch(&rules(), &others, &[]).profiles())
    );

    world.undo(1);
    settle(&mut world);
    assert_eq!(difference(&world, &from_scratch(&rules(), &evidence, &[])), None);
}
