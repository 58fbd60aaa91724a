//! The place of a key, read from its bytes: its column family, and the anchor, vertex or thing to
//! which it belongs.

use super::engine::{CURRENT, HISTORY, ROWS, STATE};
use crate::KeyRange;
use crate::keys::{ShortKey, identity_key as graph, kind};

/// The upper four bits of the sections.
const SLOTS: u8 = 0;
const IDENTITY: u8 = 1;
const ANCHORS: u8 = 2;
const LOCAL: u8 = 4;

/// The offset of the kind in a key, after the section.
pub(super) const KIND_AT: usize = 2;
/// The offset of the table in a key of the identity graph, after workspace and epoch.
pub(super) const TABLE_AT: usize = KIND_AT + 9;
/// The size of a workspace with an anchor or a thing, and that of the id of a vertex.
const ANCHOR_BYTES: usize = 20;
const VERTEX_BYTES: usize = 16;

fn area(key: &[u8]) -> Option<u8> {
    key.first().map(|first| first >> 4)
}

fn is_of_graph(key: &[u8]) -> bool {
    area(key) == Some(IDENTITY) && key.get(KIND_AT) == Some(&kind::IDENTITY)
}

/// The offset of the letter of a key's table.
fn table_at(key: &[u8]) -> usize {
    if is_of_graph(key) { TABLE_AT } else { KIND_AT }
}

/// The column family of a key. It is the same for all keys of a table.
pub(super) fn family_of(key: &[u8]) -> &'static str {
    let table = key.get(table_at(key)).copied().unwrap_or_default();
    match (area(key), table) {
        (Some(SLOTS), kind::HEAD) | (Some(IDENTITY), graph::RECORD) => CURRENT,
        (
            Some(SLOTS),
            kind::INTERACTION | kind::SEEN | kind::NOTABLE | kind::STRAND_INTERACTION,
        )
        | (Some(ANCHORS), kind::OF_THING | kind::OUTBOX)
        | (Some(LOCAL), _) => HISTORY,
        _ => ROWS,
    }
}

/// The column families that can have keys of a range.
pub(super) fn families_of(range: &KeyRange) -> impl Iterator<Item = &'static str> + use<> {
    let is_one_table = range.is_within(table_at(&range.from) + 1);
    let only = is_one_table.then(|| family_of(&range.from));
    STATE.into_iter().filter(move |name| only.is_none_or(|only| only == *name))
}

/// The part of a key that all rows of its anchor or its vertex share. It lacks the table.
pub(super) fn owner_of(key: &[u8]) -> Option<ShortKey> {
    let at = table_at(key);
    let id_bytes = match area(key)? {
        SLOTS => ANCHOR_BYTES,
        _ if is_of_graph(key) && graph::OF_VERTEX.contains(key.get(at)?) => VERTEX_BYTES,
        _ => return None,
    };
    ShortKey::joined(&[key.get(..at)?, key.get(at + 1..=at + id_bytes)?])
}

/// The owner of the rows of a range, if all have the same one.
pub(super) fn owner_of_range(range: &KeyRange) -> Option<ShortKey> {
    owner_of(&range.from).filter(|owner| range.is_within(owner.len() + 1))
}

/// The start of a key in the index of things, which all rows of its thing in this group share.
pub(super) fn thing_of(key: &[u8]) -> Option<&[u8]> {
    let is_of_thing = area(key)? == ANCHORS && key.get(KIND_AT) == Some(&kind::OF_THING);
    key.get(..=KIND_AT + ANCHOR_BYTES).filter(|_| is_of_thing)
}
