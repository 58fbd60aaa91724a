//! Stored rollups, compared with a sum in memory while they grow beyond one row and shrink again.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use acquaint_profile::reading::{Aliases, Reading};
use acquaint_profile::rollup::{PartReader, Parts, TraitRule, TraitRules};
use acquaint_profile::{IdentifierId, Interaction, Kind, Monoid, Rollup, Timestamp, Trust};
use acquaint_storage::{
    Anchor, Error, GroupId, Key, Order, Read, RollupId, RollupUpdate, RowBytes, SlotMap, Store,
    StoreOptions, row::RollupRow,
};
use proptest::prelude::*;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::samples;

const GROUP: GroupId = GroupId::Anchors(0);
const ID: RollupId =
    RollupId { workspace: samples::WORKSPACE, anchor: IdentifierId([0xA1; 16]), day: None };
const ANCHOR: Anchor = Anchor { workspace: ID.workspace, id: ID.anchor };

struct Stored {
    store: Store,
    sum: Rollup,
    _directory: TempDir,
}

impl Stored {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let options = StoreOptions { sync: false, ..StoreOptions::new(directory.path()) };
        Self { store: Store::open(&options).unwrap(), sum: Rollup::empty(), _directory: directory }
    }

    /// Applies one command, and compares the result with the sum. Returns the changed rows.
    fn apply(&mut self, interactions: &[Interaction]) -> usize {
        let mut batch = self.store.batch(GROUP);
        let mut update = RollupUpdate::begin(ID, &mut batch).unwrap();
        for interaction in interactions {
            let added = RollupRow::new(Rollup::of(interaction), true);
            assert_eq!(update.add(&added, &batch).unwrap(), self.sum.overrules(&added.rollup));
            self.sum.merge(&added.rollup);
        }
        update.write(&mut batch).unwrap();
        let changed = batch.len();
        batch.commit().unwrap();
        // The head ends with the bytes of its empty tables.
        let bytes = self.rows().iter().map(|(_, value)| value.len()).sum::<usize>() - 7;
        let expected = (RollupRow::new(self.sum.clone(), true), bytes);
        assert!(self.read().unwrap() == expected);
        changed
    }

    fn read(&self) -> Result<(RollupRow, usize), Error> {
        self.read_parts(&PartReader::new(Parts::ALL))
    }

    fn read_parts(&self, reader: &PartReader) -> Result<(RollupRow, usize), Error> {
        let view = self.store.view();
        let main = Anchor::totals(&[ANCHOR], &view, reader)?.pop().flatten();
        ID.complete(&view, main.unwrap(), reader)
    }

    /// All rows of the store.
    fn rows(&self) -> Vec<RowBytes> {
        let scan = |range| self.store.view().scan_bytes(&range, Order::Ascending, 9).unwrap();
        SlotMap::new(1).ranges(GROUP).into_iter().flat_map(scan).collect()
    }
}

fn message(kind: Kind, time: i64, traits: &Value) -> Interaction {
    Interaction {
        time: Timestamp(samples::TIME.0 + time),
        ..samples::interaction(kind, "name", &traits.to_string(), "{}")
    }
}

/// Traits with these numbers in their names, and texts of one size.
fn traits(numbers: std::ops::Range<usize>, bytes: usize) -> Value {
    numbers.map(|number| (format!("t{number}"), "x".repeat(bytes))).collect()
}

#[test]
fn a_reader_of_some_parts_gets_those_of_the_whole() {
    let values = json!({"none": null, "yes": true, "number": -4, "part": 0.25, "text": "é",
        "list": [1, ["a"], {"b": 2}], "map": {"c": {"d": [null]}}});
    let preference = json!({"value": [1], "scope": "web", "expires_at": "2999-01-01T00:00:00Z"});
    let order = json!({"order_id": "o-1", "total": 9.5, "currency": "EUR",
        "products": [{"product_id": "p-1", "price": 9.5, "quantity": 1}]});
    let track = |event, properties: &Value| {
        samples::interaction(Kind::Track, event, "{}", &properties.to_string())
    };
    let interactions = [
        message(Kind::Identify, 0, &values),
        message(Kind::Group, 1, &values),
        message(Kind::Identify, 2, &json!({"preferences": {"size": "M", "colour": preference}})),
        track("Order Completed", &order),
        track("Order Refunded", &order),
        track("Order Completed", &json!({"total": 3})),
        track("Consent Updated", &json!({"purpose": "email", "granted": false})),
        track("Survey Answered", &json!({"survey": "nps", "score": 9, "sentiment": 0.5})),
        // With it, the rollup has an overflow row.
        message(Kind::Identify, 3, &traits(0..9, 900)),
    ];
    let rule: TraitRule = serde_json::from_value(json!({"keep": "oldest"})).unwrap();
    let (mut stored, aliases) = (Stored::new(), Aliases::default());
    let mut batch_of = |rollup: Rollup| {
        let mut batch = stored.store.batch(GROUP);
        let mut update = RollupUpdate::begin(ID, &mut batch).unwrap();
        update.add(&RollupRow::new(rollup, true), &batch).unwrap();
        update.write(&mut batch).unwrap();
        batch.commit().unwrap();
        stored.sum = stored.read().unwrap().0.rollup;
        for bits in 0..32 {
            let [events, traits, preferences, groups, ledger] =
                [1, 2, 4, 8, 16].map(|bit| bits & bit != 0);
            let reader = PartReader::new(Parts { events, traits, preferences, groups, ledger });
            let mut expected = stored.sum.clone();
            expected.events.entries.retain(|_, _| events);
            expected.traits.entries.retain(|_, _| traits);
            expected.preferences.entries.retain(|_, _| preferences);
            expected.groups.entries.retain(|_, _| groups);
            if !ledger {
                expected.story.ledger = Monoid::empty();
            }
            assert_eq!(stored.read_parts(&reader).unwrap().0.rollup, expected);
            assert!(!reader.may_hide_truncation(&expected));
        }
    };
    // Rows of versions 3, 4 and 5.
    interactions[..3].iter().for_each(|one| batch_of(Rollup::of(one)));
    for rules in [TraitRules::default(), TraitRules::from([("text".to_owned(), rule)])] {
        for one in &interactions {
            let mut rollup = Rollup::of(one).with_story(&Reading::of(one, &aliases));
            rollup.apply_trait_rules(&rules);
            batch_of(rollup);
        }
    }
    assert!(
        stored.sum.traits.entries.values().any(|entry| entry.precedence != Default::default())
            && stored.rows().len() == 2
    );
}

/// Few names, so that small values replace large ones. Rarely, values or names exceed a limit.
fn interaction() -> impl Strategy<Value = Interaction> {
    let bytes = prop_oneof![5 => 0..20usize, 4 => 900..2_000usize, 1 => Just(3_000usize)];
    let is_public = prop::bool::weighted(0.2);
    (0..30u8, 0..3usize, bytes, 0..20i64, is_public).prop_map(
        |(part, name, bytes, time, is_public)| {
            let one = traits(name..name + 1, bytes);
            let message = match part {
                0 => message(Kind::Identify, time, &traits(name * 100..name * 100 + 200, 1)),
                1..4 => message(Kind::Group, time, &one),
                4..9 => message(Kind::Identify, time, &json!({"preferences": one})),
                9..14 => samples::tracked(),
                _ => message(Kind::Identify, time, &one),
            };
            Interaction { trust: if is_public { Trust::Public } else { Trust::Server }, ..message }
        },
    )
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 64, max_shrink_iters: 200, failure_persistence: None, ..ProptestConfig::default()
    })]

    #[test]
    fn the_rows_depend_on_the_sum_alone(
        commands in prop::collection::vec(prop::collection::vec(interaction(), 1..3), 1..30),
    ) {
        let (mut in_turn, mut at_once) = (Stored::new(), Stored::new());
        for command in &commands {
            in_turn.apply(command);
        }
        at_once.apply(&commands.into_iter().flatten().rev().collect::<Vec<_>>());
        prop_assert!(in_turn.rows() == at_once.rows());
    }
}

#[test]
fn only_a_change_of_the_overflow_row_writes_it() {
    let mut stored = Stored::new();
    let email = json!({"email": "ada@example.com"});
    assert_eq!(stored.apply(&[message(Kind::Identify, 1, &traits(0..15, 1_900))]), 2);
    assert_eq!(stored.apply(&[samples::tracked()]), 1);
    stored.apply(&[message(Kind::Track, 2, &email)]);
    assert_eq!(stored.apply(&[message(Kind::Track, 3, &email)]), 1, "a repeated trait");
    assert_eq!(stored.apply(&[message(Kind::Identify, 0, &traits(5..6, 1))]), 1, "an older value");
    assert_eq!(stored.apply(&[message(Kind::Identify, 4, &traits(5..6, 1))]), 2);
    assert!(stored.rows()[0].1.len() < 3 << 10);
}

#[test]
fn a_rollup_that_shrinks_loses_its_overflow_row() {
    let mut stored = Stored::new();
    for (time, bytes, rows) in [(0, 10, 1), (1, 2_000, 2), (2, 10, 1)] {
        stored.apply(&[message(Kind::Identify, time, &traits(0..4, bytes))]);
        assert_eq!(stored.rows().len(), rows);
    }
}

#[test]
fn a_ledger_of_many_orders_or_answers_has_its_own_row() {
    check_long_ledger("Order Completed", &json!({"total": 9.5, "currency": "EUR"}));
    check_long_ledger("Survey Answered", &json!({"survey": "nps", "score": 9}));
}

fn check_long_ledger(event: &str, properties: &Value) {
    let (stored, aliases) = (Stored::new(), Aliases::default());
    let add = |numbers: std::ops::Range<usize>| {
        let mut batch = stored.store.batch(GROUP);
        let mut update = RollupUpdate::begin(ID, &mut batch).unwrap();
        for number in numbers {
            let mut properties = properties.clone();
            properties["order_id"] = number.into();
            let order = samples::interaction(Kind::Track, event, "{}", &properties.to_string());
            let rollup = Rollup::of(&order).with_story(&Reading::of(&order, &aliases));
            update.add(&RollupRow::new(rollup, false), &batch).unwrap();
        }
        update.write(&mut batch).unwrap();
        batch.commit().unwrap();
        (stored.rows().len(), stored.read().unwrap().0)
    };
    assert_eq!(add(0..4).0, 1);
    let (rows, whole) = add(4..30);
    assert_eq!((rows, whole.rollup.seen.count), (2, 30));
    assert!(stored.rows()[0].1.len() < 256);
}

/// Replicas that divide differently have different states.
#[test]
fn the_division_is_frozen() {
    let in_main_row = |count: usize| {
        let mut stored = Stored::new();
        stored.apply(&[message(Kind::Identify, 0, &traits(10..10 + count, 28))]);
        let main = stored.store.view().head(ANCHOR).unwrap().total().unwrap().clone();
        main.rollup.traits.entries.into_keys().next_back().unwrap().subject
    };
    // Each of these traits has 64 bytes.
    assert_eq!([63, 64].map(in_main_row), ["t72", "t41"]);
}

#[test]
fn a_lost_overflow_row_is_an_error_where_it_is_needed() {
    let mut stored = Stored::new();
    stored.apply(&[message(Kind::Identify, 0, &traits(0..4, 2_000))]);
    let mut batch = stored.store.batch(GROUP);
    batch.delete(&Key::decode(&stored.rows()[1].0).unwrap());
    batch.commit().unwrap();
    assert!(stored.read().unwrap_err().to_string().ends_with("whole overflow"));

    let mut batch = stored.store.batch(GROUP);
    let mut update = RollupUpdate::begin(ID, &mut batch).unwrap();
    let mut add = |one| update.add(&RollupRow::new(Rollup::of(&one), false), &batch);
    assert!(add(samples::tracked()).is_ok());
    assert!(matches!(add(samples::identified()), Err(Error::MissingRow { .. })));
}

#[test]
fn a_read_of_some_parts_has_the_decisions_and_the_precedences() {
    for (name, rollup) in samples::anchors::rollups() {
        let bytes = acquaint_storage::codec::encode(&RollupRow::new(rollup.clone(), true));
        for traits in [false, true] {
            let reader = PartReader::new(Parts { traits, ..Parts::default() });
            let read = RollupRow::decode_parts(&bytes, &reader).unwrap();
            assert!(read.has_texts && read.rollup.decisions == rollup.decisions, "{name}");
            assert!(!traits || read.rollup.traits == rollup.traits, "{name}");
        }
    }
}
