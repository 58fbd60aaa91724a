//! Subgraphs of profiles: complete if they are small, counted if they are large.

use crate::tests::{World, named, rules, seen, vertex};
use crate::{LinkRule, Lookup, Rank, Reason, SUBGRAPH_VERTICES_PER_RANK_MAX, Scope, Subgraph};

fn subgraph(world: &World, of: &str) -> Subgraph {
    let Lookup::Profile(view) = world.resolver().lookup(vertex(of)).unwrap() else {
        panic!("{of} is nobody's")
    };
    world.resolver().subgraph(&view).unwrap()
}

fn keys(subgraph: &Subgraph) -> Vec<&str> {
    subgraph.vertices.iter().map(|vertex| vertex.key.as_str()).collect()
}

#[test]
fn a_profile_is_drawn_with_its_links_its_assets_and_what_was_kept_out() {
    let mut world = World::new(rules());
    world.observe(&[
        named("ada", seen("u1 e1", &[1, 5, 9])),
        seen("u1 e2", &[2]),
        named("ada", seen("u1 p1", &[1, 2])),
        named("grace", seen("u2 p1", &[3])),
        seen("e2 d1", &[4]),
        seen("d1 a1", &[4, 5]),
    ]);
    let subgraph = subgraph(&world, "a1");
    assert_eq!(keys(&subgraph), ["u1", "e1", "e2", "d1", "a1", "u2"]);
    let strangers = subgraph.vertices.iter().filter(|vertex| vertex.scope.is_none());
    assert_eq!(strangers.count(), 1);
    let links: Vec<_> = subgraph.links.iter().map(|link| (link.rule, link.seen.days)).collect();
    assert_eq!(
        links,
        [
            (LinkRule::SeenTogether { tier: 1 }, 3),
            (LinkRule::SeenTogether { tier: 1 }, 1),
            (LinkRule::Owned, 1),
            (LinkRule::Owned, 2),
        ]
    );
    assert_eq!(subgraph.weakest, Some(1));
    assert_eq!(subgraph.refused.len(), 1);
    assert_eq!((subgraph.refused[0].from, subgraph.refused[0].to), (vertex("u1"), vertex("u2")));
    assert_eq!(subgraph.refused[0].reason, Reason::Exclusive(Rank(0)));
    assert!(subgraph.omitted.is_empty() && !subgraph.unlinked);
}

#[test]
fn a_tablet_of_a_household_is_drawn_with_each_on_their_days() {
    let mut world = World::new(rules());
    world.observe(&[seen("u1 d1", &[1, 3]), seen("u2 d1", &[2, 4])]);
    let subgraph = subgraph(&world, "u1");
    assert_eq!(keys(&subgraph), ["u1", "d1", "u2"]);
    assert!(matches!(subgraph.vertices[1].scope, Some(Scope::Days(_))));
    assert_eq!((subgraph.links[0].from, subgraph.links[0].to), (vertex("d1"), vertex("u1")));
    assert_eq!(subgraph.links[0].seen.days, 2);
}

#[test]
fn of_a_thousand_browsers_some_are_drawn_and_the_rest_are_counted() {
    let mut world = World::new(rules());
    let browsers: Vec<_> = (0..400).map(|one| seen(&format!("u1 a{one}"), &[one])).collect();
    world.observe(&browsers);
    let subgraph = subgraph(&world, "u1");
    assert_eq!(subgraph.vertices.len(), 1 + SUBGRAPH_VERTICES_PER_RANK_MAX);
    assert_eq!(subgraph.links.len(), SUBGRAPH_VERTICES_PER_RANK_MAX);
    let omitted = 400 - u32::try_from(SUBGRAPH_VERTICES_PER_RANK_MAX).unwrap();
    assert_eq!(subgraph.omitted.into_iter().collect::<Vec<_>>(), [(Rank(7), omitted)]);
}
