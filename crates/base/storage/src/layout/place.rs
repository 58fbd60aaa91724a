//! The place of a row, which follows from the bytes of its key. Frozen, except for limits above 0.

use std::ops::Deref;

use super::marks::{OF_STRAND_BYTES, SEEN_BYTES};
use crate::KeyRange;
use crate::keys::{identity_key as graph, kind};
use crate::store::engine::{HISTORY, ROWS};

/// The upper four bits of the sections.
const SLOTS: u8 = 0;
const IDENTITY: u8 = 1;
const ANCHORS: u8 = 2;
const LOCAL: u8 = 4;

/// A kind of pack. Its keys are those of its rows, up to the id and without the table.
#[derive(Debug)]
pub(super) struct Shape {
    /// The length of a row's key before the letter of its table.
    pub(super) scope_bytes: usize,
    pub(super) id_bytes: usize,
    /// The tables in order, each with the size of its rows beyond which it spills. With 0, a pack
    /// only records whether there are rows, and a range over the whole table reads no pack.
    pub(super) tables: &'static [(u8, usize)],
}

/// The messages whose marks stay in the head. Each further one costs two records in its place.
const MARKS_MAX: usize = 8;

/// The head of an anchor. Every message writes it, so the tables that grow with each are small.
const HEAD: Shape = Shape {
    scope_bytes: 2,
    id_bytes: 20,
    tables: &[
        (kind::SEEN, MARKS_MAX * SEEN_BYTES),
        (kind::NOTABLE, 320),
        (kind::ROLLUP, 2_048),
        (kind::STRAND, 2_048),
        (kind::STRAND_INTERACTION, MARKS_MAX * OF_STRAND_BYTES),
    ],
};

const VERTEX: Shape = Shape {
    scope_bytes: 11,
    id_bytes: 16,
    tables: &[
        (graph::VERTEX_EVIDENCE, 1_024),
        (graph::VERTEX, 4_096),
        (graph::LINK, 1_024),
        (graph::TRAIT, 1_024),
        (graph::PROFILE, 2_048),
        (graph::MEMBER, 2_048),
        (graph::CANDIDATE, 0),
        (graph::VIA, 1_024),
        (graph::EXTENT, 4_096),
        (graph::CLAIM, 1_024),
        (graph::MAIL, 1_024),
    ],
};

const OUTBOX: Shape = Shape { scope_bytes: 2, id_bytes: 8, tables: &[(kind::OUTBOX, 1 << 20)] };

impl Shape {
    /// The shape of the packs in the part of the store to which a key of a row or a pack belongs.
    pub(super) fn of(key: &[u8]) -> Option<&'static Self> {
        match key.first()? >> 4 {
            SLOTS => Some(&HEAD),
            IDENTITY if key.get(2) == Some(&kind::IDENTITY) => Some(&VERTEX),
            ANCHORS => Some(&OUTBOX),
            _ => None,
        }
    }

    /// The length of a row's key up to the end of its id.
    pub(super) fn prefix_bytes(&self) -> usize {
        self.scope_bytes + 1 + self.id_bytes
    }

    pub(super) fn bytes_max(&self, table: u8) -> Option<usize> {
        self.tables.iter().find(|(letter, _)| *letter == table).map(|(_, bytes)| *bytes)
    }

    fn pack_key(&self, key: &[u8]) -> Option<ShortKey> {
        let id = key.get(self.scope_bytes + 1..self.prefix_bytes())?;
        ShortKey::joined(&key[..self.scope_bytes], id)
    }

    /// The key of a row of a pack.
    pub(super) fn row_key(&self, pack: &[u8], table: u8, rest: &[u8]) -> Vec<u8> {
        let (scope, id) = pack.split_at(self.scope_bytes.min(pack.len()));
        [scope, &[table], id, rest].concat()
    }
}

/// The key of a pack or of a cached row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct ShortKey {
    bytes: [u8; 31],
    len: u8,
}

impl ShortKey {
    /// `None` if the parts are too long.
    pub(crate) fn joined(first: &[u8], second: &[u8]) -> Option<Self> {
        let (mut bytes, len) = ([0; 31], first.len() + second.len());
        bytes.get_mut(first.len()..len)?.copy_from_slice(second);
        bytes[..first.len()].copy_from_slice(first);
        Some(Self { bytes, len: len as u8 })
    }

    /// Whether the pack with this key is read again: it belongs to an anchor or a vertex.
    pub(crate) fn is_tracked(&self) -> bool {
        self.bytes[0] >> 4 != ANCHORS
    }
}

impl Deref for ShortKey {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.bytes[..usize::from(self.len)]
    }
}

/// The place of a row in a pack, unless its table has spilled.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Place<'k> {
    pub(super) shape: &'static Shape,
    pub(super) pack: ShortKey,
    pub(super) table: u8,
    /// The end of the key, after the id.
    pub(super) rest: &'k [u8],
}

impl<'k> Place<'k> {
    /// `None` for a row that is always loose.
    pub(super) fn of(key: &'k [u8]) -> Option<Self> {
        let shape = Shape::of(key)?;
        let table = *key.get(shape.scope_bytes)?;
        shape.bytes_max(table)?;
        let pack = shape.pack_key(key)?;
        let rest = &key[shape.prefix_bytes()..];
        (rest.len() <= usize::from(u8::MAX)).then_some(Place { shape, pack, table, rest })
    }
}

/// The column family of a loose row. It is the same for all rows of a table.
pub(super) fn family_of(key: &[u8]) -> &'static str {
    let table = key.get(table_at(key)).copied().unwrap_or_default();
    match (key.first().map(|first| first >> 4), table) {
        (
            Some(SLOTS),
            kind::INTERACTION | kind::SEEN | kind::NOTABLE | kind::STRAND_INTERACTION,
        )
        | (Some(IDENTITY), graph::SOURCE_STRAND)
        | (Some(ANCHORS), kind::OF_THING)
        | (Some(LOCAL), _) => HISTORY,
        _ => ROWS,
    }
}

/// The offset of the letter of a key's table.
pub(super) fn table_at(key: &[u8]) -> usize {
    Shape::of(key).map_or(2, |shape| shape.scope_bytes)
}

/// Whether a row stays in its pack when its table spills: the rollup of all days, which every
/// lookup reads.
pub(super) fn is_pinned(table: u8, rest: &[u8]) -> bool {
    table == kind::ROLLUP && rest == [0; 4]
}

/// The key of the pack of the anchor or vertex to which a row belongs, loose or not.
pub(crate) fn owner_of(key: &[u8]) -> Option<ShortKey> {
    match key.first()? >> 4 {
        SLOTS => HEAD.pack_key(key),
        IDENTITY => Place::of(key).map(|place| place.pack),
        _ => None,
    }
}

/// The start of a key in the index of things, which all rows of its thing in this group share.
pub(crate) fn thing_of(key: &[u8]) -> Option<&[u8]> {
    let is_of_thing = key.first()? >> 4 == ANCHORS && key.get(2) == Some(&kind::OF_THING);
    // The workspace and the thing are as long as the id of a head.
    key.get(..HEAD.prefix_bytes()).filter(|_| is_of_thing)
}

/// The owner of the rows of a range, if all have the same one.
pub(crate) fn owner_of_range(range: &KeyRange) -> Option<ShortKey> {
    owner_of(&range.from).filter(|owner| range.is_within(owner.len() + 1))
}
