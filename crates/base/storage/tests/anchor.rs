//! The tables of an anchor against maps, in its head and after they have spilled.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::reading::Shelf;
use acquaint_profile::{Day, IdentifierId, Monoid, Rollup, StrandId, Timestamp};
use acquaint_storage::row::{Head, NotableRow, RollupRow, SeenRow, Shelved, StrandRow};
use acquaint_storage::{
    Anchor, Batch, GroupId, InteractionId, Key, KeyRange, MessageHash, NotableRange, Order,
    Position, Read, RollupId, RollupUpdate, Span, Store, StoreOptions,
};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use tempfile::TempDir;

use crate::samples;

const GROUP: GroupId = GroupId::Anchors(0);
const ANCHOR: Anchor = Anchor { workspace: samples::WORKSPACE, id: IdentifierId([0xA1; 16]) };

fn open() -> (TempDir, Store) {
    let directory = tempfile::tempdir().unwrap();
    let options = StoreOptions { sync: false, ..StoreOptions::new(directory.path()) };
    let store = Store::open(&options).unwrap();
    (directory, store)
}

/// A message with an entry in every table. Number 0 has the first valid time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Message(u8);

impl Message {
    fn hash(self) -> MessageHash {
        MessageHash::of(&self.0.to_string())
    }

    /// Two messages share each strand.
    fn strand(self) -> StrandId {
        StrandId([self.0 / 2; 16])
    }

    fn position(self) -> Position {
        (Timestamp(i64::from(self.0) * 86_400_000), InteractionId::of(self.hash(), &self.strand()))
    }

    fn mark(self) -> SeenRow {
        let (time, row) = self.position();
        SeenRow { strand: self.strand(), reused: false, time, row }
    }

    fn place(self) -> Shelved {
        let shelf = Shelf::ALL[usize::from(self.0 % 2)];
        Shelved { public: self.0.is_multiple_of(3), shelf, position: self.position() }
    }

    fn day(self) -> RollupId {
        RollupId::of(ANCHOR, Some(Day(self.0.into())))
    }

    fn rollup(self) -> RollupRow {
        let mut rollup = Rollup::empty();
        rollup.seen.count = u64::from(self.0) + 1;
        RollupRow::new(rollup, false)
    }

    fn add(self, batch: &mut Batch<'_>) {
        ANCHOR.put_mark((self.hash(), None), self.mark(), batch).unwrap();
        ANCHOR.add_to_strand(self.strand(), self.position(), batch).unwrap();
        ANCHOR.put_strand(self.strand(), strand_row(), batch).unwrap();
        ANCHOR.put_notable(self.place(), &NotableRow { things: Vec::new() }, batch).unwrap();
        let mut update = RollupUpdate::begin(self.day(), batch).unwrap();
        update.add(&self.rollup(), batch).unwrap();
        update.write(batch).unwrap();
    }

    fn remove(self, others: &BTreeSet<Self>, batch: &mut Batch<'_>) {
        ANCHOR.remove_from_strand(self.strand(), self.position(), batch).unwrap();
        ANCHOR.delete_mark((self.hash(), None), batch).unwrap();
        if others.iter().all(|other| other.strand() != self.strand()) {
            ANCHOR.delete_strand(self.strand(), batch).unwrap();
        }
        ANCHOR.delete_notable(self.place(), batch).unwrap();
        self.day().delete(batch).unwrap();
    }
}

fn strand_row() -> StrandRow {
    let sources = BTreeMap::from([("web".to_owned(), samples::evidence())]);
    StrandRow { sources, last_outbox: None }
}

/// A head with an entry in every table, whose bytes are frozen.
pub(crate) fn sample_head() -> Head {
    let (_directory, store) = open();
    let mut batch = store.batch(GROUP);
    Message(7).add(&mut batch);
    let total = RollupUpdate::begin(RollupId::of(ANCHOR, None), &mut batch).unwrap();
    total.write(&mut batch).unwrap();
    Head::clone(&batch.head(ANCHOR).unwrap())
}

fn check(rows: &impl Read, model: &BTreeSet<Message>, pivot: Message) {
    let wanted =
        |keep: &dyn Fn(&Message) -> bool| Vec::from_iter(model.iter().copied().filter(keep));
    let mark = ANCHOR.mark_in(pivot.hash(), pivot.strand(), rows).unwrap();
    assert_eq!(mark, model.get(&pivot).map(|one| one.mark()));
    assert_eq!(ANCHOR.marks(pivot.hash(), 9, rows).unwrap(), Vec::from_iter(mark));

    let of_strand =
        |span, order| ANCHOR.positions(Some(pivot.strand()), span, order, 9, rows).unwrap();
    let own = wanted(&|one| one.strand() == pivot.strand());
    let own = || own.iter().map(|one| one.position());
    assert!(own().eq(of_strand(Span::ALL, Order::Ascending)));
    let (at, time) = (pivot.position(), Some(pivot.position().0));
    assert!(own().filter(|one| *one > at).eq(of_strand(Span::ALL.after(at), Order::Ascending)));
    assert!(
        own().filter(|one| *one < at).eq(of_strand(Span::between(None, time), Order::Ascending))
    );
    assert!(
        own()
            .rev()
            .filter(|one| *one >= at)
            .eq(of_strand(Span::between(time, None), Order::Descending))
    );

    let mut strands = wanted(&|one| one.strand() > pivot.strand());
    strands.dedup_by_key(|one| one.strand());
    let (heads, after) =
        (KeyRange::heads(ANCHOR.slot(), ANCHOR.workspace), (ANCHOR, pivot.strand()));
    let found = Anchor::strands_in(heads, Some(after), 3, rows).unwrap();
    assert!(strands.iter().take(3).map(|one| (ANCHOR, one.strand(), strand_row())).eq(found));

    let places = BTreeSet::from_iter(model.iter().map(|one| one.place()));
    let Shelved { public, shelf, .. } = pivot.place();
    let in_range = |range, order| ANCHOR.notable_places(range, order, 4, rows).unwrap();
    let later = places.iter().copied().filter(|one| *one > pivot.place() && !one.public);
    assert!(
        later.take(4).eq(in_range(NotableRange::OfServers(Some(pivot.place())), Order::Ascending))
    );
    let on_shelf =
        places.iter().copied().rev().filter(|one| (one.public, one.shelf) == (public, shelf));
    let earlier = NotableRange::Shelf(public, shelf, Span::ALL.before(at));
    assert!(
        on_shelf.filter(|one| one.position < at).take(4).eq(in_range(earlier, Order::Descending))
    );

    let loose = rows.scan(&ANCHOR.earlier_days(&(Day(0)..=Day(99))), Order::Ascending, 99).unwrap();
    let loose = loose.into_iter().map(|(_, row): (Key, RollupRow)| row);
    let last = ANCHOR.last_day_in(&(Day(0)..=Day(99)), rows).unwrap().map(|(_, row, _)| row);
    assert!(model.iter().map(|one| one.rollup()).eq(loose.chain(last)));
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 48,
        rng_seed: RngSeed::Fixed(120),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn the_tables_are_maps_and_the_head_ends_with_their_last_row(
        batches in (2..40_u8).prop_flat_map(|messages| {
            prop::collection::vec(prop::collection::vec(0..messages, 1..6), 12)
        }),
    ) {
        let (_directory, store) = open();
        let mut model = BTreeSet::new();
        for numbers in batches {
            let mut batch = store.batch(GROUP);
            for message in numbers.iter().copied().map(Message) {
                match model.take(&message) {
                    Some(_) => message.remove(&model, &mut batch),
                    None => {
                        message.add(&mut batch);
                        model.insert(message);
                    }
                }
                check(&batch, &model, message);
            }
            batch.commit().unwrap();
            numbers.into_iter().for_each(|number| check(&store.view(), &model, Message(number ^ 1)));
        }
        let mut batch = store.batch(GROUP);
        while let Some(message) = model.pop_last() {
            message.remove(&model, &mut batch);
        }
        ANCHOR.unspill_empty_tables(&mut batch).unwrap();
        batch.commit().unwrap();
        prop_assert_eq!(store.count_records().unwrap(), 0);
    }
}

#[test]
fn a_head_is_one_record_at_first_and_stays_small() {
    let (_directory, store) = open();
    for number in 1..=200 {
        let mut batch = store.batch(GROUP);
        Message(number).add(&mut batch);
        batch.commit().unwrap();
        let bytes = store.view().get_bytes(&ANCHOR.head_key(), |head| Ok(head.len())).unwrap();
        assert!(bytes < Some(if number < 100 { 3_000 } else { 100 }), "{number}: {bytes:?}");
        // Each earlier day has a record.
        assert!(number > 8 || store.count_records().unwrap() == u64::from(number));
    }
}
