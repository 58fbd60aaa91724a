//! The index of an anchor's notable interactions.

use acquaint_profile::reading::{Shelf, ThingEntry};

use super::table::Table;
use super::{Span, first_in};
use crate::row::{NotableRow, Shelved};
use crate::{Anchor, Batch, Error, GroupId, Key, KeyRange, Order, Position, Read, codec};

/// The encoded size beyond which the index of a head spills: about five orders.
const NOTABLE_BYTES_MAX: usize = 320;

const NOTABLE: Table<Shelved, NotableRow> = Table {
    has_spilled: |spilled| &mut spilled.notable,
    rows: |head| &mut head.notable,
    key: Anchor::notable_key,
    is_too_large: |rows| codec::body_bytes(rows) > NOTABLE_BYTES_MAX,
};

/// A part of the index.
#[derive(Clone, Copy, Debug)]
pub enum NotableRange {
    /// All shelves, after a place.
    All(Option<Shelved>),
    /// The shelves of servers, after a place.
    OfServers(Option<Shelved>),
    /// A span of one shelf, of public keys or of servers.
    Shelf(bool, Shelf, Span),
}

impl NotableRange {
    fn contains(&self, place: Shelved) -> bool {
        match *self {
            Self::All(after) => Some(place) > after,
            Self::OfServers(after) => Some(place) > after && !place.public,
            Self::Shelf(public, shelf, span) => {
                (place.public, place.shelf) == (public, shelf) && span.contains(place.position)
            }
        }
    }

    fn loose(&self, anchor @ Anchor { workspace, id }: Anchor) -> KeyRange {
        let (whole, after) = match *self {
            Self::All(after) => (KeyRange::notable(workspace, &id), after),
            Self::OfServers(after) => (KeyRange::notable_of_servers(workspace, &id), after),
            Self::Shelf(public, shelf, span) => {
                let period =
                    KeyRange::shelf_between(workspace, &id, (public, shelf), span.from, span.to);
                let key = |position| anchor.notable_key(Shelved { public, shelf, position });
                return span.narrow(period, key);
            }
        };
        after.into_iter().fold(whole, |range, after| range.after(&anchor.notable_key(after)))
    }
}

impl Shelved {
    fn of(key: &Key) -> Option<Self> {
        let Key::Notable { public, shelf, time, row, .. } = *key else { return None };
        Some(Self { public, shelf, position: (time, row) })
    }
}

impl Anchor {
    pub(super) fn notable_key(self, place: Shelved) -> Key {
        let Shelved { public, shelf, position: (time, row) } = place;
        let Self { workspace, id: anchor } = self;
        Key::Notable { slot: self.slot(), workspace, anchor, public, shelf, time, row }
    }

    /// The key of an entry of one of its interactions in a group's index of things.
    pub fn thing_key(self, group: GroupId, (time, row): Position, entry: &ThingEntry) -> Key {
        let Self { workspace, id: anchor } = self;
        Key::OfThing { group, workspace, thing: entry.thing(), tie: entry.tie, anchor, time, row }
    }

    /// The entry at a place.
    pub fn notable_at(self, place: Shelved, rows: &impl Read) -> Result<Option<NotableRow>, Error> {
        let head = rows.head(self)?;
        match head.spilled.notable {
            true => rows.get(&self.notable_key(place)),
            false => Ok(head.notable.get(&place).cloned()),
        }
    }

    /// The first entries of a range.
    pub fn notable(
        self,
        range: NotableRange,
        order: Order,
        limit: usize,
        rows: &impl Read,
    ) -> Result<Vec<(Shelved, NotableRow)>, Error> {
        let head = rows.head(self)?;
        if head.spilled.notable {
            let loose = rows.scan(&range.loose(self), order, limit)?.into_iter();
            return Ok(loose.filter_map(|(key, row)| Some((Shelved::of(&key)?, row))).collect());
        }
        let own = head.notable.iter().filter(|(place, _)| range.contains(**place));
        Ok(first_in(order, limit, own.map(|(place, row)| (*place, row.clone()))))
    }

    /// Only their places.
    pub fn notable_places(
        self,
        range: NotableRange,
        order: Order,
        limit: usize,
        rows: &impl Read,
    ) -> Result<Vec<Shelved>, Error> {
        let head = rows.head(self)?;
        if head.spilled.notable {
            let keys = rows.scan_keys(&range.loose(self), order, limit)?;
            let place = |key: &Vec<u8>| Key::decode(key).map(|key| Shelved::of(&key)).transpose();
            return keys.iter().filter_map(place).collect();
        }
        let own = head.notable.keys().copied().filter(|place| range.contains(*place));
        Ok(first_in(order, limit, own))
    }

    /// Writes an entry.
    pub fn put_notable(
        self,
        place: Shelved,
        row: &NotableRow,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        NOTABLE.put(self, place, row.clone(), batch)
    }

    /// Deletes an entry.
    pub fn delete_notable(self, place: Shelved, batch: &mut Batch<'_>) -> Result<(), Error> {
        NOTABLE.delete(self, place, batch)
    }
}
