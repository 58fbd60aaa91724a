//! Examples of plans, and their laws on random clusters.

#![allow(clippy::unwrap_used)]

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::*;

const GIB: u64 = 1 << 30;
const THREE: Replicas = Replicas::Count(3);

/// A node for each letter, which is its zone. `-` is no zone.
fn nodes(zones: &str) -> Vec<Node> {
    let node = |(id, zone): (u64, char)| Node {
        id,
        zone: zone.to_string().replace('-', ""),
        capacity_bytes: 1_000 * GIB,
        ..Node::default()
    };
    (1..).zip(zones.chars()).map(node).collect()
}

/// The registry, an identity group and anchors groups, on the first nodes.
fn groups(sizes: &[u64], on: u64) -> Vec<Group> {
    let anchors = sizes.iter().map(|&bytes| (Kind::Anchors, bytes));
    let all = [(Kind::Registry, 0), (Kind::Identity, GIB)].into_iter().chain(anchors);
    all.map(|(kind, bytes)| Group { kind, bytes, voters: (1..=on).collect() }).collect()
}

fn applied(groups: &[Group], hosts: &[Hosts]) -> Vec<Group> {
    let both = groups.iter().zip(hosts);
    both.map(|(group, hosts)| Group { voters: hosts.voters.clone(), ..*group }).collect()
}

fn votes(nodes: &[Node], hosts: &[Hosts]) -> Vec<usize> {
    let of = |node: &Node| hosts.iter().filter(|hosts| hosts.voters.contains(&node.id)).count();
    nodes.iter().map(of).collect()
}

fn copies(groups: &[Group], hosts: &[Hosts]) -> usize {
    let anchors = groups.iter().zip(hosts).skip(2);
    anchors.map(|(group, hosts)| hosts.voters.difference(&group.voters).count()).sum()
}

#[test]
fn six_nodes_hold_half_each_with_the_fewest_copies() {
    for zones in ["------", "abcabc", "aabbcc", "aaaaaa", "ababab"] {
        for sizes in [[0; 4], [GIB; 4], [0, 900_000, 0, 7], [90, 100, 104, 111].map(|n| n * GIB)] {
            for (on, fewest) in [(0, 12), (3, 6), (6, 0)] {
                let (nodes, groups) = (nodes(zones), groups(&sizes, on));
                let hosts = plan(&nodes, &groups, THREE).unwrap();
                assert_eq!(votes(&nodes, &hosts[2..]), [2; 6], "{zones} {sizes:?} {on}");
                assert_eq!(copies(&groups, &hosts), fewest, "{zones} {sizes:?} {on}");
            }
        }
    }
}

#[test]
fn the_room_beside_the_shared_groups_decides() {
    let (mut nodes, mut groups) = (nodes("--"), groups(&[GIB; 12], 0));
    (groups[1].bytes, nodes[1].capacity_bytes) = (900 * GIB, 1_100 * GIB);
    assert_eq!(votes(&nodes, &plan(&nodes, &groups, Replicas::Count(1)).unwrap()[2..]), [4, 8]);
}

#[test]
fn a_replacement_receives_only_the_groups_of_the_old_node() {
    let (mut nodes, groups) = (nodes("abcabc"), groups(&[GIB; 16], 3));
    let groups = applied(&groups, &plan(&nodes, &groups, THREE).unwrap());
    nodes[1].id = 7;
    assert_eq!(copies(&groups, &plan(&nodes, &groups, THREE).unwrap()), 8);
    nodes[1].is_silent = true;
    assert_eq!(votes(&nodes, &plan(&nodes, &groups, THREE).unwrap())[1], 0);
}

#[test]
fn the_votes_of_identity_groups_are_spread() {
    let (nodes, groups) = (nodes("abcabc"), vec![groups(&[], 3).remove(1); 4]);
    assert_eq!(votes(&nodes, &plan(&nodes, &groups, THREE).unwrap()), [2; 6]);
}

#[test]
fn weak_layouts_have_warnings() {
    let check = |zones: &str, replicas, bytes, expected: &[Warning]| {
        let (nodes, groups) = (nodes(zones), groups(&[bytes], 3));
        let hosts = plan(&nodes, &groups, replicas).unwrap();
        assert_eq!(warnings(&nodes, &groups, &hosts), expected, "{zones}");
    };
    check("---", THREE, 0, &[]);
    check("aaabc", THREE, 0, &[]);
    check("abab", THREE, 0, &[Warning::TwoZones]);
    check("aa-", THREE, 0, &[Warning::NeededZone("a".to_owned()), Warning::NoZone(3)]);
    check("a", Replicas::All, 900 * GIB, &[Warning::FewVoters, Warning::NearlyFull(1)]);
}

#[test]
fn an_impossible_layout_has_a_reason() {
    let (mut nodes, groups) = (nodes("abc"), groups(&[GIB; 4], 3));
    assert_eq!(plan(&nodes, &groups, Replicas::Count(0)), Err(Error::NoReplicas));
    nodes[2].capacity_bytes = 4 * GIB;
    let no_room = Error::NoRoom { node: 3, bytes: 5 * GIB, capacity_bytes: 4 * GIB };
    assert_eq!(plan(&nodes, &groups, THREE), Err(no_room));
    nodes[2].is_read_replica = true;
    assert_eq!(plan(&nodes, &groups, THREE), Err(Error::TooFewNodes { replicas: 3, nodes: 2 }));
}

#[test]
fn random_plans_are_valid_and_stable() {
    let mut planned = 0;
    for seed in 0..300 {
        let mut random = StdRng::seed_from_u64(seed);
        let mut nodes = nodes(&"abcabacddbe"[..random.random_range(3..=11_usize)]);
        for node in &mut nodes {
            node.capacity_bytes = random.random_range(100..1_000_u64) * GIB;
            node.is_read_replica = node.id > 3 && random.random_ratio(1, 8);
            node.is_silent = random.random_ratio(1, 10);
        }
        let sizes: Vec<u64> = (0..=seed % 12).map(|_| random.random_range(0..60 * GIB)).collect();
        let groups = groups(&sizes, random.random_range(0..12));
        let Ok(hosts) = plan(&nodes, &groups, THREE) else { continue };
        planned += 1;
        assert!([3, 5].contains(&hosts[0].voters.len()), "seed {seed}");
        assert!(hosts[1..].iter().all(|hosts| hosts.voters.len() == 3), "seed {seed}");
        for Hosts { voters, learners } in &hosts {
            assert!(voters.is_disjoint(learners), "seed {seed}");
            for node in &nodes {
                assert_eq!(learners.contains(&node.id), node.is_read_replica, "seed {seed}");
                let lost =
                    nodes.iter().filter(|one| one.zone == node.zone && voters.contains(&one.id));
                assert!(lost.count() * 2 < voters.len(), "seed {seed}");
            }
        }
        nodes.reverse();
        assert_eq!(plan(&nodes, &groups, THREE).unwrap(), hosts, "seed {seed}");
        assert_eq!(plan(&nodes, &applied(&groups, &hosts), THREE).unwrap(), hosts, "seed {seed}");
    }
    assert!(planned > 200, "{planned}");
}
