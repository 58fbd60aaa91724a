//! Rows survive the encoding of storage, and keys sort as their parts do.

#![allow(clippy::unwrap_used)]

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::{
    Day, Evidence, EvidenceIdentifier, Fact, FactId, IdentifierId, KeyId, MatchingRow, Memory,
    Rank, Resolver, RowKey, RowValue, Rules, RulesRow, SortedMap, Source, Statement, StrandId,
    Trust, Undo,
};

const CONFIG: bincode::config::Configuration = bincode::config::standard();

fn identifier(rank: u8, number: u8) -> EvidenceIdentifier {
    EvidenceIdentifier {
        id: IdentifierId([number; 16]),
        rank: Rank(rank),
        canonical: format!("Value{number}"),
    }
}

/// A graph with a row in every table of inputs and of the partition.
fn world() -> Memory {
    let rules = Rules::standard(&[("user_id", true), ("device_id", false)]);
    let mut memory = Memory::default();
    for (number, days) in [(1, 1..3), (2, 1..4)] {
        let identifiers = vec![identifier(0, number), identifier(1, 9)];
        let evidence = Evidence {
            strand: StrandId([number; 16]),
            source: Source("web".to_owned()),
            revision: 0,
            trust: Trust::Public,
            anchor: identifiers[0].id,
            identifiers,
            alias: false,
            from_mail: false,
            days: days.map(Day).collect(),
            first_names: [("anna".to_owned(), BTreeSet::from([Day(1)]))].into(),
            birth_dates: [("1990-01-01".to_owned(), BTreeSet::from([Day(1)]))].into(),
            identified_at: None,
        };
        let effects = Resolver::new(&memory, &rules).observe(&[evidence]).unwrap();
        memory.apply(effects);
    }
    let fact = Fact {
        id: FactId([7; 16]),
        statement: Statement::NeverLink(identifier(0, 1), identifier(0, 2)),
        author: "operator".to_owned(),
        reason: "twins".to_owned(),
        at_ms: -1,
    };
    let effects = Resolver::new(&memory, &rules).fact(&fact).unwrap().unwrap();
    memory.apply(effects);
    let undo = Undo { author: "operator".to_owned(), reason: "mistaken".to_owned(), at_ms: 2 };
    let effects = Resolver::new(&memory, &rules).undo(fact.id, &undo).unwrap().unwrap();
    memory.apply(effects);
    memory
}

#[test]
fn every_row_survives_bincode() {
    let memory = world();
    let mut kinds = BTreeSet::new();
    for (key, value) in memory.rows() {
        let bytes = bincode::serde::encode_to_vec((key, value), CONFIG).unwrap();
        let (back, read): ((RowKey, RowValue), usize) =
            bincode::serde::decode_from_slice(&bytes, CONFIG).unwrap();
        assert_eq!((&back.0, &back.1, read), (key, value, bytes.len()));
        kinds.insert(format!("{key:?}").split(' ').next().unwrap().to_owned());
    }
    let expected = [
        "Candidate",
        "CoOccurrence",
        "Evidence",
        "Extent",
        "Fact",
        "Identifier",
        "Link",
        "Member",
        "Profile",
        "Spelling",
        "Trait",
        "Vertex",
        "VertexEvidence",
    ];
    assert_eq!(kinds.iter().map(String::as_str).collect::<Vec<_>>(), expected);
}

#[test]
fn rules_survive_bincode() {
    let rules = RowValue::from(RulesRow {
        rules: Rules::parse("", &[("user_id", true), ("email", false)]).unwrap(),
        matching: MatchingRow { version: 1, settings: vec![1, 2] },
        text: "# none".to_owned(),
        author: "operator".to_owned(),
        reason: "first".to_owned(),
        at_ms: 1,
    });
    let bytes = bincode::serde::encode_to_vec(&rules, CONFIG).unwrap();
    let (back, _): (RowValue, usize) = bincode::serde::decode_from_slice(&bytes, CONFIG).unwrap();
    assert_eq!(back, rules);
}

#[test]
fn tables_keep_their_order() {
    let vertex = KeyId([1; 16]);
    let keys = [
        RowKey::Vertex { vertex },
        RowKey::Link { vertex, rank: Rank(0), neighbour: KeyId([9; 16]) },
        RowKey::Link { vertex, rank: Rank(1), neighbour: KeyId([0; 16]) },
        RowKey::Link { vertex: KeyId([2; 16]), rank: Rank(0), neighbour: vertex },
        RowKey::Profile { root: vertex },
        RowKey::Rules { epoch: 1 },
        RowKey::Rules { epoch: 256 },
    ];
    assert!(keys.is_sorted());
}

proptest::proptest! {
    /// Rows were stored with trees, and must be read and written with the same bytes.
    #[test]
    fn a_sorted_map_is_stored_as_a_tree(
        changes in proptest::collection::vec((0_u8..12, proptest::option::of(0_u32..9)), 0..40),
    ) {
        let (mut map, mut tree) = (SortedMap::new(), BTreeMap::new());
        for (key, value) in changes {
            match value {
                Some(value) => {
                    map.insert(key, value);
                    tree.insert(key, value);
                }
                None => {
                    map.remove(&key);
                    tree.remove(&key);
                }
            }
            assert_eq!(map.get(&key), tree.get(&key));
            assert!(map.iter().eq(&tree) && map.len() == tree.len());
        }
        let bytes = bincode::serde::encode_to_vec(&tree, CONFIG).unwrap();
        assert_eq!(bincode::serde::encode_to_vec(&map, CONFIG).unwrap(), bytes);
        let read: (SortedMap<u8, u32>, usize) =
            bincode::serde::decode_from_slice(&bytes, CONFIG).unwrap();
        assert_eq!(read, (map, bytes.len()));
    }
}
