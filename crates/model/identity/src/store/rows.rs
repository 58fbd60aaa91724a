//! Loose rows in memory, by the id that their key begins with.
//!
//! ```text
//! key ─► table ─► group of its first id ─► the rows with this id, in order of key
//! ```
//!
//! - Almost every range begins with one id, so that a group answers point reads and ranges alike.
//! - Ranges over a whole table need its ids in order. They are sorted when such a range is read,
//!   and again after the set of ids has changed.
//! - The rows of a command leave in the order in which it wrote them first. This order depends on
//!   the command and the rows before it alone, so it is the same on all replicas.

use std::collections::BTreeMap;
use std::hash::{BuildHasherDefault, Hasher};
use std::ops::Bound;
use std::sync::OnceLock;

use indexmap::IndexMap;
use indexmap::map::Entry;

use crate::model::{RowKey, RowPrefix};

/// A map of ids in order of insertion.
pub(crate) type IdMap<K, V> = IndexMap<K, V, BuildHasherDefault<IdHasher>>;

/// A hash function for keys that are ids. Ids are keyed hashes already, so that mixing their bytes
/// spreads them evenly, and no sender can choose them.
#[derive(Default)]
pub(crate) struct IdHasher(u64);

impl IdHasher {
    #[inline]
    fn add(&mut self, number: u64) {
        const ODD: u64 = 0x9e37_79b9_7f4a_7c15;
        self.0 = (self.0.rotate_left(5) ^ number).wrapping_mul(ODD);
    }
}

impl Hasher for IdHasher {
    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        if let ([low, high], []) = bytes.as_chunks::<8>() {
            let [low, high] = [low, high].map(|half| u64::from_le_bytes(*half));
            return self.add(low ^ high.rotate_left(32));
        }
        for byte in bytes {
            self.add(u64::from(*byte));
        }
    }

    #[inline]
    fn write_u8(&mut self, number: u8) {
        self.add(u64::from(number));
    }

    /// The variant of an enum.
    #[inline]
    fn write_isize(&mut self, number: isize) {
        self.add(number as u64);
    }

    /// The length of an id, which is always the same.
    #[inline]
    fn write_usize(&mut self, _: usize) {}

    #[inline]
    fn finish(&self) -> u64 {
        // The upper bits are the best ones, and maps also use the lower ones.
        self.0.rotate_left(32)
    }
}

/// The limit of rows in an array. Beyond it an insertion would move too many.
const FEW_MAX: usize = 32;

/// Rows of one table whose keys begin with the same id, in order of key.
#[derive(Clone, Debug)]
enum Group<V> {
    One((RowKey, V)),
    Few(Vec<(RowKey, V)>),
    Many(BTreeMap<RowKey, V>),
}

impl<V> Group<V> {
    fn get(&self, key: &RowKey) -> Option<&V> {
        match self {
            Self::One((known, value)) => (known == key).then_some(value),
            Self::Few(rows) => find(rows, key).ok().map(|at| &rows[at].1),
            Self::Many(rows) => rows.get(key),
        }
    }

    /// Removes a row. Returns whether rows are left.
    fn remove(&mut self, key: &RowKey) -> bool {
        match self {
            Self::One((known, _)) => known != key,
            Self::Few(rows) => {
                if let Ok(at) = find(rows, key) {
                    rows.remove(at);
                }
                !rows.is_empty()
            }
            Self::Many(rows) => {
                rows.remove(key);
                !rows.is_empty()
            }
        }
    }

    fn insert(&mut self, key: RowKey, value: V) {
        match self {
            Self::One(row) if row.0 == key => row.1 = value,
            Self::One(_) => {
                let Self::One(row) = std::mem::replace(self, Self::Few(Vec::with_capacity(4)))
                else {
                    return;
                };
                if let Self::Few(rows) = self {
                    let (first, second) =
                        if row.0 < key { (row, (key, value)) } else { ((key, value), row) };
                    rows.extend([first, second]);
                }
            }
            Self::Few(rows) => match find(rows, &key) {
                Ok(at) => rows[at].1 = value,
                Err(at) => {
                    rows.insert(at, (key, value));
                    if rows.len() > FEW_MAX {
                        *self = Self::Many(std::mem::take(rows).into_iter().collect());
                    }
                }
            },
            Self::Many(rows) => {
                rows.insert(key, value);
            }
        }
    }

    /// The rows in order of key, from a bound on.
    fn range(&self, start: Bound<RowKey>) -> impl Iterator<Item = (&RowKey, &V)> {
        let is_before = |(key, _): &(RowKey, V)| match start {
            Bound::Included(first) => *key < first,
            Bound::Excluded(last) => *key <= last,
            Bound::Unbounded => false,
        };
        let (few, many) = match self {
            Self::One(row) => (std::slice::from_ref(row), None),
            Self::Few(rows) => (&rows[..], None),
            Self::Many(rows) => (&[][..], Some(rows.range((start, Bound::Unbounded)))),
        };
        let few = few[few.partition_point(is_before)..].iter().map(|(key, value)| (key, value));
        few.chain(many.into_iter().flatten())
    }

    fn len(&self) -> usize {
        match self {
            Self::One(_) => 1,
            Self::Few(rows) => rows.len(),
            Self::Many(rows) => rows.len(),
        }
    }

    fn move_to(self, all: &mut Vec<(RowKey, V)>) {
        match self {
            Self::One(row) => all.push(row),
            Self::Few(rows) => all.extend(rows),
            Self::Many(rows) => all.extend(rows),
        }
    }
}

fn find<V>(rows: &[(RowKey, V)], key: &RowKey) -> Result<usize, usize> {
    rows.binary_search_by(|(known, _)| known.cmp(key))
}

/// The number of the table of a key, and the id that the key begins with.
fn table_and_id(key: &RowKey) -> (usize, [u8; 16]) {
    match key {
        RowKey::Evidence { anchor, .. } => (0, anchor.0),
        RowKey::Withheld { source, .. } => (1, source.0),
        RowKey::VertexEvidence { vertex, .. } => (2, vertex.0),
        RowKey::Vertex { vertex } => (3, vertex.0),
        RowKey::Link { vertex, .. } => (4, vertex.0),
        RowKey::Trait { vertex, .. } => (5, vertex.0),
        RowKey::Identifier { vertex, .. } => (6, vertex.0),
        RowKey::Profile { root } => (7, root.0),
        RowKey::Member { holder, .. } => (8, holder.0),
        RowKey::Candidate { vertex, .. } => (9, vertex.0),
        RowKey::Fact { fact } => (10, fact.0),
        RowKey::Pending { of, .. } => (11, *of),
        RowKey::Rules { epoch } => (12, (u128::from(*epoch) << 96).to_be_bytes()),
        RowKey::CoOccurrence { vertex, .. } => (13, vertex.0),
        RowKey::Attribution { strand } => (14, strand.0),
        RowKey::Revoked { source } => (15, source.0),
        RowKey::Epochs => (16, [0; 16]),
        RowKey::Extent { root } => (17, root.0),
        RowKey::PendingCount => (18, [0; 16]),
        RowKey::Claim { vertex, .. } => (19, vertex.0),
        RowKey::Mail { vertex, .. } => (20, vertex.0),
        RowKey::SafeguardCount => (21, [0; 16]),
        RowKey::Safeguards { vertex } => (22, vertex.0),
        RowKey::Spelling { id } => (23, id.0),
    }
}

const TABLES: usize = 24;

/// The rows of one table.
#[derive(Clone, Debug)]
struct Table<V> {
    groups: IdMap<[u8; 16], Group<V>>,
    /// The ids of the groups in order, if they were needed since the last change.
    order: OnceLock<Vec<[u8; 16]>>,
}

impl<V> Default for Table<V> {
    fn default() -> Self {
        Self { groups: IdMap::default(), order: OnceLock::new() }
    }
}

impl<V> Table<V> {
    fn insert(&mut self, id: [u8; 16], key: RowKey, value: V) {
        match self.groups.entry(id) {
            Entry::Occupied(group) => group.into_mut().insert(key, value),
            Entry::Vacant(group) => {
                group.insert(Group::One((key, value)));
                self.order.take();
            }
        }
    }

    fn remove(&mut self, id: &[u8; 16], key: &RowKey) {
        if self.groups.get_mut(id).is_some_and(|group| !group.remove(key)) {
            self.groups.swap_remove(id);
            self.order.take();
        }
    }

    /// The groups in order of id, from an id on.
    fn from(&self, id: [u8; 16]) -> impl Iterator<Item = &Group<V>> {
        let order = self.order.get_or_init(|| {
            let mut order: Vec<[u8; 16]> = self.groups.keys().copied().collect();
            order.sort_unstable();
            order
        });
        let rest = &order[order.partition_point(|known| *known < id)..];
        rest.iter().filter_map(|id| self.groups.get(id))
    }
}

/// The rows of all tables.
#[derive(Clone, Debug)]
pub(crate) struct Rows<V> {
    tables: [Table<V>; TABLES],
}

impl<V> Default for Rows<V> {
    fn default() -> Self {
        Self { tables: std::array::from_fn(|_| Table::default()) }
    }
}

impl<V> Rows<V> {
    pub(crate) fn get(&self, key: &RowKey) -> Option<&V> {
        let (table, id) = table_and_id(key);
        self.tables[table].groups.get(&id)?.get(key)
    }

    pub(crate) fn insert(&mut self, key: RowKey, value: V) {
        let (table, id) = table_and_id(&key);
        self.tables[table].insert(id, key, value);
    }

    pub(crate) fn remove(&mut self, key: &RowKey) {
        let (table, id) = table_and_id(key);
        self.tables[table].remove(&id, key);
    }

    /// The rows of a range in order of key, starting after the key `after`.
    pub(crate) fn range<'a>(
        &'a self,
        prefix: &'a RowPrefix,
        after: Option<&RowKey>,
    ) -> impl Iterator<Item = (&'a RowKey, &'a V)> {
        let first = prefix.first();
        let start = match after {
            Some(after) if *after >= first => Bound::Excluded(*after),
            _ => Bound::Included(first),
        };
        let (Bound::Included(key) | Bound::Excluded(key)) = start else {
            unreachable!("a range has a start")
        };
        let (table, id) = table_and_id(&key);
        let table = &self.tables[table];
        let (one, all) = match prefix.is_whole_table() {
            true => (None, Some(table.from(id))),
            false => (table.groups.get(&id), None),
        };
        let groups = one.into_iter().chain(all.into_iter().flatten());
        let rows = groups.flat_map(move |group| group.range(start));
        rows.take_while(|(key, _)| prefix.contains(key))
    }

    /// The ids that the keys of a table begin with. The range is the whole table.
    pub(crate) fn ids(&self, table: &RowPrefix) -> impl Iterator<Item = [u8; 16]> {
        let (table, _) = table_and_id(&table.first());
        self.tables[table].groups.keys().copied()
    }

    /// All rows in order of key.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&RowKey, &V)> {
        let groups = self.tables.iter().flat_map(|table| table.from([0; 16]));
        groups.flat_map(|group| group.range(Bound::Unbounded))
    }

    /// All rows in order of insertion.
    pub(crate) fn into_rows(self) -> Vec<(RowKey, V)> {
        let groups = self.tables.iter().flat_map(|table| table.groups.values());
        let count: usize = groups.map(Group::len).sum();
        let mut rows = Vec::with_capacity(count);
        for table in self.tables {
            for group in table.groups.into_values() {
                group.move_to(&mut rows);
            }
        }
        rows
    }
}
