//! Readers of the local feed miss no change: not after a crash that loses the end of the state, nor
//! after an installed snapshot, nor behind deleted rows, nor when a group moves.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use acquaint_feed::{Feed, FeedBounds, FeedCopy, FeedCursor, FeedNews, FeedWriter, NextChange};
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::row::{AllChanged, FeedChange, FeedPosition, PositionRow};
use acquaint_storage::{GroupId, Key, SlotMap, StateMeta, Store, StoreOptions, codec};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

const GROUPS: [GroupId; 3] = [GroupId::Identity(0), GroupId::Anchors(0), GroupId::Anchors(1)];
const WORKSPACES: u32 = 3;

/// A change, by the place of its group in [`GROUPS`], its log index and its workspace.
type Change = (usize, u64, WorkspaceId);

#[derive(Clone, Debug)]
enum Event {
    /// The leader of a group appends an entry that changes some workspaces. The bits name them.
    Append(usize, u8),
    /// The node applies the next entries of a group.
    Apply(usize, u8),
    /// The node installs a snapshot of a group.
    Install(usize),
    /// The node drops its replica of a group.
    Drop(usize),
    /// The node copies the feed of a group from the leader.
    Copy(usize),
    /// The node stops and starts. What it has written until now survives every later crash.
    Restart,
    /// The node loses everything after its last restart.
    Crash,
    /// The reader of all workspaces continues.
    Read,
    /// The client of a workspace continues.
    ReadWorkspace(u32),
    /// Rows are deleted, down to a number of each workspace and group.
    Trim(u64),
}

fn event() -> impl Strategy<Value = Event> {
    let group = || 0..GROUPS.len();
    prop_oneof![
        6 => (group(), 0..8u8).prop_map(|(group, bits)| Event::Append(group, bits)),
        6 => (group(), 1..6u8).prop_map(|(group, count)| Event::Apply(group, count)),
        1 => group().prop_map(Event::Install),
        1 => group().prop_map(Event::Drop),
        2 => group().prop_map(Event::Copy),
        1 => Just(Event::Restart),
        1 => Just(Event::Crash),
        3 => Just(Event::Read),
        3 => (0..WORKSPACES).prop_map(Event::ReadWorkspace),
        1 => (1..5u64).prop_map(Event::Trim),
    ]
}

/// What a reader knows, with the position that it has stored.
#[derive(Default)]
struct Reader {
    known: BTreeSet<Change>,
    cursor: FeedCursor,
}

struct World {
    directory: tempfile::TempDir,
    /// The entries of each group. The bits name the workspaces that an entry changes.
    logs: Vec<Vec<u8>>,
    /// Has applied all entries, for snapshots.
    leader: Store,
    /// `None` while the node is stopped.
    node: Option<Store>,
    writers: Vec<FeedWriter>,
    feed: Feed,
    reader: Reader,
    clients: BTreeMap<WorkspaceId, Reader>,
}

fn open(path: PathBuf) -> Store {
    Store::open(&StoreOptions { sync: false, ..StoreOptions::new(path) }).unwrap()
}

fn copy(from: &Path, to: &Path) {
    let _ = std::fs::remove_dir_all(to);
    std::fs::create_dir_all(to).unwrap();
    for entry in std::fs::read_dir(from).unwrap() {
        let (path, to) = (entry.as_ref().unwrap().path(), to.join(entry.unwrap().file_name()));
        match path.is_dir() {
            true => copy(&path, &to),
            false => drop(std::fs::copy(&path, &to).unwrap()),
        }
    }
}

fn workspaces(bits: u8) -> impl Iterator<Item = WorkspaceId> {
    (0..WORKSPACES).filter(move |bit| bits & (1 << bit) != 0).map(WorkspaceId)
}

/// A change that says which one it is.
fn change(group: usize, index: u64) -> FeedChange {
    FeedChange::All(AllChanged::Rules(u32::try_from(index).unwrap() * 10 + group as u32))
}

fn change_of(workspace: WorkspaceId, change: &FeedChange) -> Change {
    match change {
        FeedChange::All(AllChanged::Rules(number)) => {
            ((number % 10) as usize, u64::from(number / 10), workspace)
        }
        other => panic!("{other:?}"),
    }
}

fn apply(store: &Store, group: usize, index: u64, bits: u8, writer: &FeedWriter) {
    let mut batch = store.batch(GROUPS[group]);
    if let GroupId::Anchors(_) = GROUPS[group] {
        let key = Key::Outbox { group: GROUPS[group], index, seq: 0 };
        batch.put(&key, &FeedPosition { index, seq: 0 });
    }
    let changes = workspaces(bits).map(|workspace| (workspace, change(group, index)));
    writer.put(index, changes, &mut batch).unwrap();
    let position = PositionRow { term: 1, node: 1, index };
    batch.put_meta(StateMeta::Applied, codec::encode(&position));
    batch.commit().unwrap();
    writer.publish();
}

impl World {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let mut world = Self {
            logs: vec![Vec::new(); GROUPS.len()],
            leader: open(directory.path().join("leader")),
            node: None,
            writers: Vec::new(),
            feed: Feed::new(GROUPS.to_vec()),
            reader: Reader::default(),
            clients: BTreeMap::new(),
            directory,
        };
        world.start();
        world.restart();
        world
    }

    fn start(&mut self) {
        self.node = Some(open(self.directory.path().join("node")));
        let news = Arc::new(FeedNews::default());
        let writer = |group: &GroupId| FeedWriter::new(*group, Arc::clone(&news));
        self.writers = GROUPS.iter().map(writer).collect();
    }

    fn restart(&mut self) {
        self.node = None;
        copy(&self.directory.path().join("node"), &self.directory.path().join("saved"));
        self.start();
    }

    fn node(&self) -> &Store {
        self.node.as_ref().unwrap()
    }

    fn applied(&self, group: usize) -> u64 {
        let applied = self.node().state_meta(GROUPS[group], StateMeta::Applied).unwrap();
        applied.map_or(0, |bytes| codec::decode::<PositionRow>(&bytes).unwrap().index)
    }

    /// The changes up to the end of the node's feed.
    fn state(&self) -> BTreeSet<Change> {
        let mut changes = BTreeSet::new();
        for (group, log) in self.logs.iter().enumerate() {
            let end = self.feed.end(&self.node().view()).unwrap().at(GROUPS[group]);
            for (index, bits) in (1..=end).zip(log) {
                changes.extend(workspaces(*bits).map(|workspace| (group, index, workspace)));
            }
        }
        changes
    }

    fn run(&mut self, event: Event) {
        match event {
            Event::Append(group, bits) => {
                self.logs[group].push(bits);
                let writer = FeedWriter::new(GROUPS[group], Arc::default());
                apply(&self.leader, group, self.logs[group].len() as u64, bits, &writer);
            }
            Event::Apply(group, count) => {
                for _ in 0..count {
                    let index = self.applied(group) + 1;
                    if let Some(bits) = self.logs[group].get(index as usize - 1) {
                        apply(self.node(), group, index, *bits, &self.writers[group]);
                    }
                }
            }
            Event::Install(group) if self.applied(group) < self.logs[group].len() as u64 => {
                self.node().copy_group(&self.leader, GROUPS[group], &SlotMap::new(2)).unwrap();
                self.writers[group].restored();
            }
            Event::Install(_) => {}
            Event::Drop(group) => {
                let last = PositionRow { term: 1, node: 1, index: self.applied(group) };
                self.node().drop_group(GROUPS[group], &SlotMap::new(2), last).unwrap();
                self.writers[group].restored();
            }
            Event::Copy(group) => {
                let span = self.node().view().feed_span(GROUPS[group]).unwrap();
                let copy = FeedCopy::read(&self.leader, GROUPS[group], span.through).unwrap();
                copy.write(self.node(), GROUPS[group], span, &FeedNews::default()).unwrap();
            }
            Event::Restart => self.restart(),
            Event::Crash => {
                self.node = None;
                copy(&self.directory.path().join("saved"), &self.directory.path().join("node"));
                self.start();
            }
            Event::Read => self.read(),
            Event::ReadWorkspace(workspace) => self.read_workspace(WorkspaceId(workspace)),
            Event::Trim(rows_max) => {
                let passed = self.reader.cursor.clone();
                let bounds = FeedBounds { passed, age_ms_max: i64::MAX, rows_max };
                while self.feed.trim(self.node(), &bounds, Timestamp(0)).unwrap() {}
            }
        }
    }

    fn read(&mut self) {
        loop {
            let view = self.node().view();
            let Some(page) = self.feed.after(&self.reader.cursor, &view).unwrap() else {
                let cursor = self.feed.end(&view).unwrap();
                drop(view);
                self.reader = Reader { known: self.state(), cursor };
                break;
            };
            drop(view);
            let changes = page.changes.iter();
            let changes = changes.map(|(workspace, change)| change_of(*workspace, change));
            self.reader.known.extend(changes);
            self.reader.cursor = page.cursor;
            if !page.more {
                break;
            }
        }
        let missed: Vec<_> = self.state().difference(&self.reader.known).copied().collect();
        assert_eq!(missed, []);
    }

    fn read_workspace(&mut self, workspace: WorkspaceId) {
        let mut client = self.clients.remove(&workspace).unwrap_or_default();
        let view = self.node().view();
        let lost = |world: &Self| Reader {
            known: world.state(),
            cursor: world.feed.end(&world.node().view()).unwrap(),
        };
        match self.feed.of_workspace(workspace, &client.cursor, &view).unwrap() {
            None => client = lost(self),
            Some(mut changes) => loop {
                match changes.next_change().unwrap() {
                    NextChange::Change(change) => {
                        client.known.insert(change_of(workspace, &change));
                    }
                    NextChange::End => {
                        let (cursor, more) = changes.cursor();
                        assert!(!more);
                        client.cursor = cursor;
                        break;
                    }
                    NextChange::Lost => {
                        client = lost(self);
                        break;
                    }
                }
            },
        }
        let mut of_workspace = self.state();
        of_workspace.retain(|(_, _, of)| *of == workspace);
        let missed: Vec<_> = of_workspace.difference(&client.known).copied().collect();
        assert_eq!(missed, []);
        drop(view);
        self.clients.insert(workspace, client);
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 40, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default()
    })]

    #[test]
    fn no_reader_misses_a_change(events in prop::collection::vec(event(), 1..80)) {
        let mut world = World::new();
        for event in events {
            world.run(event);
        }
        world.read();
        (0..WORKSPACES).for_each(|workspace| world.read_workspace(WorkspaceId(workspace)));
    }
}

#[test]
fn a_cursor_stays_valid_when_a_group_moves_away_and_back() {
    use Event::{Apply, Copy, Drop, Install};
    let mut world = World::new();
    let steps = [(Apply(1, 1), 1), (Drop(1), 1), (Copy(1), 3), (Install(1), 3), (Apply(1, 1), 3)];
    for (event, end) in steps.into_iter().chain([(Copy(1), 6), (Apply(1, 2), 7)]) {
        world.run(Event::Append(1, 1));
        world.run(event);
        let page = world.feed.after(&FeedCursor::default(), &world.node().view()).unwrap().unwrap();
        let expected = (1..=end).map(|index| (WorkspaceId(0), change(1, index)));
        assert_eq!(page.changes, Vec::from_iter(expected));
    }
    world.run(Event::Trim(2));
    assert_eq!(FeedCopy::read(world.node(), GROUPS[1], 1).unwrap(), FeedCopy::lost(7));
}

#[test]
fn an_entry_that_is_applied_after_its_copy_hides_no_deleted_rows() {
    use Event::{Append, Apply, Copy, Restart, Trim};
    for copied in 1..=2 {
        let mut world = World::new();
        [Append(1, 1), Apply(1, 1)].into_iter().for_each(|event| world.run(event));
        (0..copied).for_each(|_| world.run(Append(1, 1)));
        [Copy(1), Trim(1), Restart, Apply(1, 1)].into_iter().for_each(|event| world.run(event));
        world.read();
        world.read_workspace(WorkspaceId(0));
    }
}

/// A quiet workspace keeps its changes while a busy one loses them, and a reader learns of it.
#[test]
fn a_workspace_loses_changes_by_its_own_number_only() {
    let mut world = World::new();
    let (quiet, busy) = (WorkspaceId(0), WorkspaceId(1));
    world.run(Event::Append(1, 1));
    (0..50).for_each(|_| world.run(Event::Append(1, 2)));
    (0..12).for_each(|_| world.run(Event::Apply(1, 5)));
    world.run(Event::Trim(5));
    let view = world.node().view();
    let first = |workspace| {
        let start = FeedCursor::default();
        let changes = world.feed.of_workspace(workspace, &start, &view).unwrap();
        changes.unwrap().next_change().unwrap()
    };
    assert_eq!(first(quiet), NextChange::Change(change(1, 1)));
    assert_eq!(first(busy), NextChange::Lost);
}

/// Rows expire by the marks, which say how far the feed was at a time.
#[test]
fn rows_expire_with_their_age() {
    let mut world = World::new();
    let day = 86_400_000;
    let trim = |world: &World, now| {
        let bounds =
            FeedBounds { passed: FeedCursor::default(), age_ms_max: 3 * day, rows_max: u64::MAX };
        while world.feed.trim(world.node(), &bounds, Timestamp(now)).unwrap() {}
        let view = world.node().view();
        world.feed.after(&FeedCursor::default(), &view).unwrap().is_some()
    };
    for now in 0..3 {
        world.run(Event::Append(2, 1));
        world.run(Event::Apply(2, 1));
        assert!(trim(&world, now * day), "day {now}");
    }
    assert!(trim(&world, 3 * day), "the first entry is no older than three days");
    assert!(!trim(&world, 3 * day + 1));
}

/// A reader remembers a bounded number of customers, so their changes must stay close together.
#[test]
fn groups_pass_a_backlog_at_one_pace() {
    let mut world = World::new();
    let lengths = [(0, 1_200), (1, 300), (2, 60)];
    for (group, length) in lengths {
        for _ in 0..length {
            world.run(Event::Append(group, 1));
            world.run(Event::Apply(group, 1));
        }
    }
    let (view, mut cursor, mut pages) = (world.node().view(), FeedCursor::default(), 0);
    while cursor != world.feed.end(&view).unwrap() {
        cursor = world.feed.after(&cursor, &view).unwrap().unwrap().cursor;
        let percents = lengths.map(|(group, length)| cursor.at(GROUPS[group]) * 100 / length);
        assert!(percents.iter().all(|one| one.abs_diff(percents[0]) <= 5), "{percents:?}");
        pages += 1;
    }
    assert_eq!(pages, 7);
}
