//! The record of a vertex stays small, and ends with its last row, loose or not.

use crate::ownership::membership::member_key;
use crate::store::graph::Graph;
use crate::tests::{World, difference, from_scratch, identifier, rules, seen, vertex};
use crate::{Evidence, MemberRow, Rank, Reader, RowPrefix, Scope, StrandId};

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
