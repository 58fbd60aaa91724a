//! The places of the entries in a list of a story, and the page that a token asks for.
//!
//! A step moves its order to the front. A later page still has it, because it leaves out only the
//! [shown entries](ShownPages). A node that lacks these puts last what has changed since the first
//! page, so that a step of an unread entry does not end the list.

use std::collections::BTreeSet;

use acquaint_api::{ListChanged, PageToken, ShownPages};
use acquaint_profile::Timestamp;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// The latest time that a rank tells apart.
const TIME_MAX: i64 = (1 << 47) - 1;
/// The bit of a rank for the entries that come last.
const DEFERRED: u64 = 1 << 63;

/// The place of an entry in its list.
pub(crate) struct Place {
    /// A hash of its id and its beginning, which later steps do not change.
    pub(crate) id: u64,
    /// Whether it is behind the open ones.
    pub(crate) is_behind: bool,
    pub(crate) updated: Timestamp,
}

impl Place {
    pub(crate) fn new(id: Option<&str>, begun: Timestamp, updated: Timestamp) -> Self {
        let id = xxh3_64_with_seed(id.unwrap_or_default().as_bytes(), begun.0.cast_unsigned());
        Self { id, is_behind: false, updated }
    }
}

/// The content of a token.
#[derive(Clone, Copy)]
struct Cursor {
    /// The last rank so far.
    rank: u64,
    /// The checksum of the shown entries.
    shown: u64,
    /// The latest change that the first page knew.
    newest: Timestamp,
}

impl Cursor {
    fn of(token: PageToken) -> Self {
        let row = u128::from_be_bytes(token.row);
        Self { rank: (row >> 64) as u64, shown: row as u64, newest: Timestamp(token.time) }
    }

    fn token(self, query: u32) -> PageToken {
        let row = (u128::from(self.rank) << 64) | u128::from(self.shown);
        PageToken { query, time: self.newest.0, row: row.to_be_bytes() }
    }
}

/// The pages of one list.
pub(crate) struct Paging<'a> {
    pub(crate) pages: &'a ShownPages,
    pub(crate) workspace: u32,
    /// The digest of the filters.
    pub(crate) digest: u32,
    pub(crate) limit: usize,
}

impl Paging<'_> {
    /// The page of a sorted list that follows a token, and the next token.
    pub(crate) fn page<Body>(
        &self,
        entries: Vec<(Place, Body)>,
        token: Option<PageToken>,
    ) -> Result<(Vec<Body>, Option<PageToken>), ListChanged> {
        let cursor = token.map(Cursor::of);
        let last = cursor.map(|cursor| cursor.rank);
        let (places, bodies): (Vec<_>, Vec<_>) = entries.into_iter().unzip();
        let latest = || places.iter().map(|place| place.updated).max().unwrap_or(Timestamp(0));
        let newest = cursor.map_or_else(latest, |cursor| cursor.newest);
        let mut shown = self.pages.before(self.workspace, cursor.map(|cursor| cursor.shown));
        let ranks = ranks(&places, (!shown.is_known()).then_some(newest));

        let mut rest = Vec::from_iter(ranks.into_iter().zip(bodies));
        rest.retain(|&((rank, id), _)| !shown.has(id, Some(rank) <= last));
        shown.verify()?;
        rest.sort_by_key(|(rank, _)| *rank);
        let has_more = rest.len() > self.limit;
        let (ranks, bodies): (Vec<_>, Vec<_>) = rest.into_iter().take(self.limit).unzip();

        // A page can consist of entries that have risen above the earlier ones.
        let last = ranks.last().map(|(rank, _)| *rank).max(last);
        let next = last.filter(|_| has_more).map(|rank| {
            let ids = ranks.iter().map(|(_, id)| *id).collect();
            let shown = self.pages.add(self.workspace, shown, ids);
            Cursor { rank, shown, newest }.token(self.digest)
        });
        Ok((bodies, next))
    }
}

/// A rank and a distinct id for each place of a sorted list. A rank has the place itself, so new
/// entries shift no page. Those that have changed after `deferred_after` come last.
fn ranks(places: &[Place], deferred_after: Option<Timestamp>) -> Vec<(u64, u64)> {
    let mut ids = BTreeSet::new();
    let mut next = 0;
    let rank = |place: &Place| {
        let mut id = place.id;
        while !ids.insert(id) {
            id = id.wrapping_add(1);
        }
        if deferred_after.is_some_and(|time| place.updated > time) {
            return (DEFERRED | id, id);
        }
        // The lowest 15 bits number the entries of one time.
        let age = (TIME_MAX - place.updated.0.clamp(0, TIME_MAX)).cast_unsigned();
        let rank = ((u64::from(place.is_behind) << 62) | (age << 15)).max(next);
        next = rank + 1;
        (rank, id)
    };
    places.iter().map(rank).collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    /// A page of two orders, each with the time of its latest step.
    fn page(
        pages: &ShownPages,
        orders: &[(&'static str, i64)],
        token: Option<PageToken>,
    ) -> Result<(Vec<&'static str>, Option<PageToken>), ListChanged> {
        let entry = |&(id, updated): &(&'static str, i64)| {
            (Place::new(Some(id), Timestamp(0), Timestamp(updated)), id)
        };
        let paging = Paging { pages, workspace: 1, digest: 7, limit: 2 };
        paging.page(orders.iter().map(entry).collect(), token)
    }

    #[test]
    fn a_step_between_two_pages_hides_no_order_at_any_node() {
        let home = ShownPages::default();
        let (first, next) = page(&home, &[("a", 8), ("b", 6), ("c", 4), ("d", 2)], None).unwrap();
        assert_eq!(first, ["a", "b"]);
        let second = |pages, orders| page(pages, orders, next).map(|(ids, _)| ids);

        let other = ShownPages::default();
        let shipped = [("d", 9), ("a", 8), ("b", 6), ("c", 4)];
        assert_eq!(second(&home, &shipped), Ok(vec!["d", "c"]));
        assert_eq!(second(&other, &shipped), Ok(vec!["c", "d"]));

        let reported_late = [("a", 8), ("d", 7), ("b", 6), ("c", 4)];
        assert_eq!(second(&home, &reported_late), Ok(vec!["d", "c"]));
        assert_eq!(second(&other, &reported_late), Err(ListChanged));
    }
}
