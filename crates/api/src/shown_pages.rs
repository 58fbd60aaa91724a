//! The entries that the earlier pages of a sorted list have shown.
//!
//! A visit or an order changes a customer's rank. A page that began after the last rank of the
//! previous one would then skip or repeat that customer. So each page has the first entries that no
//! earlier page has had.
//!
//! - A token has the last rank so far, and a checksum of all shown entries. It is the same on all
//!   nodes.
//! - A node keeps the entries of each page under that checksum, so a first page costs what it
//!   shows. A later one collects the earlier entries, beside its pass over all matches.
//! - A node that lacks them takes the entries up to that rank for the shown ones. If their checksum
//!   differs, the list has changed, and the page is an error.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex, PoisonError};

use crate::limits::{SHOWN_ENTRIES_MAX, SHOWN_ENTRIES_OF_NODE_MAX};

/// The checksum of no entries.
const NOTHING: u64 = 0;
/// The memory of a page without its entries, counted in entries.
const PAGE_OVERHEAD: usize = 8;

/// A page that could leave an entry out, or repeat one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "cannot continue the list: its order has changed, and this node does not know the earlier \
     pages; begin again without `page`, and send all pages to one node"
)]
pub struct ListChanged;

/// The entries of the pages before the requested one. By default there are none.
#[derive(Clone, Debug)]
pub struct Shown {
    checksum: u64,
    /// Their ids, if this node has them.
    known: Option<Arc<HashSet<u64>>>,
    /// Otherwise the ids up to the last rank. Beyond the limit, they are only in the checksum.
    assumed: Vec<u64>,
    assumed_checksum: u64,
}

impl Default for Shown {
    fn default() -> Self {
        Self::new(NOTHING, Some(HashSet::new()))
    }
}

impl Shown {
    fn new(checksum: u64, known: Option<HashSet<u64>>) -> Self {
        let known = known.map(Arc::new);
        Self { checksum, known, assumed: Vec::new(), assumed_checksum: NOTHING }
    }

    /// Whether this node has the entries, so that a changed rank does no harm.
    pub fn is_known(&self) -> bool {
        self.known.is_some()
    }

    /// Whether an entry has been shown. `is_passed` says whether its present rank is not after the
    /// last one of the token. Ask once for each such entry of the list.
    pub fn has(&mut self, id: u64, is_passed: bool) -> bool {
        if let Some(known) = &self.known {
            return known.contains(&id);
        }
        if is_passed {
            self.assumed_checksum = with(self.assumed_checksum, id);
            self.assumed.extend((self.assumed.len() <= SHOWN_ENTRIES_MAX).then_some(id));
        }
        is_passed
    }

    /// Takes over the entries that a clone has met in another part of the list.
    pub fn join(&mut self, part: Self) {
        self.assumed_checksum = self.assumed_checksum.wrapping_add(part.assumed_checksum);
        self.assumed.extend(part.assumed);
    }

    /// Checks the answers of [`has`](Self::has), after a pass over the whole list.
    pub fn verify(&self) -> Result<(), ListChanged> {
        if self.is_known() || self.assumed_checksum == self.checksum {
            return Ok(());
        }
        Err(ListChanged)
    }
}

/// The entries that a page has added to those with the checksum `before`.
struct Page {
    before: u64,
    ids: Vec<u64>,
}

/// Pages by their workspace and checksum. A page that is not used during a generation is dropped.
#[derive(Default)]
struct Generations {
    young: HashMap<(u32, u64), Page>,
    young_entries: usize,
    old: HashMap<(u32, u64), Page>,
}

impl Generations {
    fn insert(&mut self, key: (u32, u64), page: Page) {
        if self.young.contains_key(&key) {
            return;
        }
        self.young_entries += page.ids.len() + PAGE_OVERHEAD;
        self.young.insert(key, page);
    }

    /// The ids of a page and of all pages before it. These become young again.
    fn ids(&mut self, workspace: u32, mut checksum: u64) -> Option<Vec<u64>> {
        let mut ids = Vec::new();
        while checksum != NOTHING {
            let key = (workspace, checksum);
            if let Some(page) = self.old.remove(&key) {
                self.insert(key, page);
            }
            // No page is empty, so the limit ends every walk.
            let page = self.young.get(&key).filter(|_| ids.len() <= SHOWN_ENTRIES_MAX)?;
            ids.extend(&page.ids);
            checksum = page.before;
        }
        Some(ids)
    }

    fn age_if_full(&mut self) {
        if self.young_entries >= SHOWN_ENTRIES_OF_NODE_MAX / 2 {
            self.old = std::mem::take(&mut self.young);
            self.young_entries = 0;
        }
    }
}

/// The latest pages that a node has served for one kind of list.
#[derive(Default)]
pub struct ShownPages(Mutex<Generations>);

impl ShownPages {
    /// The entries behind the checksum of a token. A first page has no token.
    pub fn before(&self, workspace: u32, checksum: Option<u64>) -> Shown {
        let Some(checksum) = checksum else { return Shown::default() };
        let ids = self.0.lock().unwrap_or_else(PoisonError::into_inner).ids(workspace, checksum);
        Shown::new(checksum, ids.map(HashSet::from_iter))
    }

    /// Keeps the ids of a page that follows verified ones. Returns the checksum for its token.
    pub fn add(&self, workspace: u32, earlier: Shown, mut ids: Vec<u64>) -> u64 {
        debug_assert!(earlier.verify().is_ok(), "the earlier pages are verified");
        let checksum = ids.iter().copied().fold(earlier.checksum, with);
        let before = if earlier.is_known() { earlier.checksum } else { NOTHING };
        ids.extend(earlier.assumed);
        let shown = earlier.known.map_or(0, |known| known.len()) + ids.len();
        let mut pages = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if !ids.is_empty() && shown <= SHOWN_ENTRIES_MAX {
            ids.shrink_to_fit();
            pages.insert((workspace, checksum), Page { before, ids });
        }
        pages.age_if_full();
        checksum
    }
}

/// A checksum with one more id. It is a sum of hashes (SplitMix64), so the order does not matter.
fn with(checksum: u64, id: u64) -> u64 {
    let hash = id.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let hash = (hash ^ (hash >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let hash = (hash ^ (hash >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    checksum.wrapping_add(hash ^ (hash >> 31))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    /// The last rank so far, and the checksum.
    type Token = Option<(u64, u64)>;

    /// A page of two entries. Each entry of the list is a rank and an id.
    fn page(
        node: &ShownPages,
        list: &[(u64, u64)],
        token: Token,
    ) -> Result<(Vec<u64>, Token), ListChanged> {
        let (last, checksum) = token.unzip();
        let mut shown = node.before(1, checksum);
        let mut rest = list.to_vec();
        rest.retain(|&(rank, id)| !shown.has(id, Some(rank) <= last));
        shown.verify()?;
        rest.sort_unstable();
        let has_more = rest.len() > 2;
        let (ranks, ids): (Vec<u64>, Vec<u64>) = rest.into_iter().take(2).unzip();
        let last = ranks.last().copied().max(last).filter(|_| has_more);
        Ok((ids.clone(), last.map(|last| (last, node.add(1, shown, ids)))))
    }

    #[test]
    fn each_entry_comes_once_or_the_page_is_an_error() {
        let mut outcomes = HashSet::new();
        for seed in 0..500 {
            let mut state = seed;
            let mut below = |end: u64| {
                state = with(NOTHING, state);
                state % end
            };
            let nodes = Vec::from_iter((0..=seed % 2).map(|_| ShownPages::default()));
            let mut list = Vec::from_iter((0..9).map(|id| (below(100) * 10 + id, id)));
            let (mut read, mut token) = (Vec::new(), None);
            let is_complete = loop {
                let node = &nodes[below(nodes.len() as u64) as usize];
                let Ok((ids, next)) = page(node, &list, token) else { break false };
                read.extend(ids);
                token = next;
                if token.is_none() {
                    break true;
                }
                let moved = below(9);
                list[moved as usize].0 = below(100) * 10 + moved;
            };
            read.sort_unstable();
            assert!(is_complete || nodes.len() > 1, "seed {seed}");
            assert!(!is_complete || read == Vec::from_iter(0..9), "seed {seed}: {read:?}");
            outcomes.insert((nodes.len(), is_complete));
        }
        assert_eq!(outcomes, HashSet::from([(1, true), (2, true), (2, false)]));
    }

    #[test]
    fn an_unchanged_list_goes_on_at_any_node_with_the_same_tokens() {
        let list = Vec::from_iter((0..7).map(|id| (id, id)));
        let (home, mut token) = (ShownPages::default(), None);
        for expected in list.chunks(2) {
            let answer = page(&home, &list, token).unwrap();
            assert_eq!(answer.0, Vec::from_iter(expected.iter().map(|(_, id)| *id)));
            assert_eq!(page(&home, &list, token).as_ref(), Ok(&answer));
            assert_eq!(page(&ShownPages::default(), &list, token).as_ref(), Ok(&answer));
            token = answer.1;
        }
        assert_eq!(token, None);
    }

    #[test]
    fn pages_stay_while_they_are_used() {
        let node = ShownPages::default();
        let first = node.add(1, Shown::default(), vec![1]);
        let used = node.add(1, node.before(1, Some(first)), vec![2]);
        let idle = node.add(1, Shown::default(), vec![3]);
        for start in (0..SHOWN_ENTRIES_OF_NODE_MAX as u64 * 2).step_by(50_000) {
            node.add(1, Shown::default(), Vec::from_iter(start..start + 50_000));
            let mut shown = node.before(1, Some(used));
            assert_eq!([1, 2, 3].map(|id| shown.has(id, false)), [true, true, false]);
        }
        assert!(!node.before(1, Some(idle)).is_known() && !node.before(2, Some(used)).is_known());
    }
}
