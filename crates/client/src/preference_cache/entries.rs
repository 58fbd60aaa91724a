//! The entries of the cache, and the rules by which they hold. Times arrive as arguments.
//!
//! - A *followed* entry holds as long as the feed is read up to a recent moment and has not named
//!   its profile id.
//! - The feed cannot name a customer without an id, so such an entry holds only for a second.

use std::collections::{HashSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use acquaint_api::Position;
use acquaint_api::changes::{ChangeKind, ChangesBody};
use acquaint_api::profiles::PreferencesBody;
use quick_cache::unsync::Cache;

/// The life of an entry that the feed does not cover.
const UNFOLLOWED_TIME: Duration = Duration::from_secs(1);
/// The pages with changes that a read can overlap, and still be stored.
const RECENT_PAGES_MAX: usize = 32;

pub(super) struct Entries {
    by_key: Cache<String, Entry>,
    staleness_max: Duration,
    /// The position that reads must include: that of the last page, and of the user's own writes.
    position: Option<Position>,
    has_cursor: bool,
    /// All changes before this instant are applied.
    verified: Option<Instant>,
    /// The number of pages with changes so far.
    pages: u64,
    /// The ids of the latest of them, oldest first. A read from before them is not stored.
    recent: VecDeque<HashSet<String>>,
}

struct Entry {
    answer: Arc<PreferencesBody>,
    /// The answer has all changes before this instant.
    fresh: Instant,
    valid_until: Option<SystemTime>,
    is_followed: bool,
}

/// The state of the cache at the start of a read.
pub(super) struct Ticket {
    pub(super) after: Option<Position>,
    has_cursor: bool,
    pages: u64,
}

impl Entries {
    pub(super) fn new(entries_max: usize, staleness_max: Duration) -> Self {
        let by_key = Cache::new(entries_max);
        Self {
            by_key,
            staleness_max,
            position: None,
            has_cursor: false,
            verified: None,
            pages: 0,
            recent: VecDeque::new(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.by_key.len()
    }

    pub(super) fn get(
        &self,
        key: &str,
        (now, wall): (Instant, SystemTime),
    ) -> Option<Arc<PreferencesBody>> {
        let entry = self.by_key.get(key)?;
        let end = match entry.is_followed {
            true => self.verified.unwrap_or(entry.fresh).max(entry.fresh) + self.staleness_max,
            false => entry.fresh + UNFOLLOWED_TIME,
        };
        let holds = now < end && entry.valid_until.is_none_or(|until| wall < until);
        holds.then(|| Arc::clone(&entry.answer))
    }

    pub(super) fn begin_read(&self) -> Ticket {
        Ticket { after: self.position.clone(), has_cursor: self.has_cursor, pages: self.pages }
    }

    /// Stores the answer of a read, unless a change may have overtaken it.
    pub(super) fn keep(
        &mut self,
        key: String,
        answer: Arc<PreferencesBody>,
        ticket: &Ticket,
        fresh: Instant,
    ) {
        let overlapped = usize::try_from(self.pages - ticket.pages).unwrap_or(usize::MAX);
        let Some(first) = self.recent.len().checked_sub(overlapped) else { return };
        let id = answer.id.as_ref();
        if id.is_some_and(|id| self.recent.range(first..).any(|ids| ids.contains(id))) {
            return;
        }
        // A time that cannot be read has passed.
        let valid_until = answer.valid_until.as_ref().map(|text| {
            text.parse::<jiff::Timestamp>()
                .and_then(SystemTime::try_from)
                .unwrap_or(SystemTime::UNIX_EPOCH)
        });
        let is_followed = id.is_some() && ticket.has_cursor && !answer.pending;
        self.by_key.insert(key, Entry { answer, fresh, valid_until, is_followed });
    }

    /// Applies a page. Unless there is more, it has all changes before `fresh`.
    pub(super) fn apply(&mut self, page: ChangesBody, fresh: Instant) {
        if page.changes.iter().any(|change| change.kind == ChangeKind::Everything) {
            self.clear();
        } else if !page.changes.is_empty() {
            let ids = page.changes.into_iter().flat_map(|one| one.old.into_iter().chain(one.new));
            let ids: HashSet<String> = ids.collect();
            self.by_key.retain(|_, one| one.answer.id.as_ref().is_none_or(|id| !ids.contains(id)));
            self.pages += 1;
            self.recent.push_back(ids);
            self.recent.drain(..self.recent.len().saturating_sub(RECENT_PAGES_MAX));
        }
        self.include(&page.position);
        self.has_cursor = true;
        if !page.more {
            self.verified = Some(fresh);
        }
    }

    /// Forgets everything, because the cursor is lost.
    pub(super) fn restart(&mut self) {
        self.clear();
        (self.position, self.verified, self.has_cursor) = (None, None, false);
    }

    pub(super) fn forget(&mut self, key: &str, written: &Position) {
        self.by_key.remove(key);
        self.include(written);
        self.void_reads();
    }

    fn include(&mut self, position: &Position) {
        self.position.get_or_insert_with(|| position.clone()).merge(position);
    }

    fn clear(&mut self) {
        self.by_key.clear();
        self.void_reads();
    }

    /// Keeps all reads in progress out of the cache.
    fn void_reads(&mut self) {
        self.pages += 1;
        self.recent.clear();
    }
}

#[cfg(test)]
mod tests {
    use acquaint_api::changes::{ChangeBody, ChangeCause};

    use super::*;

    const STALENESS: Duration = Duration::from_secs(5);

    fn answer(id: Option<&str>) -> Arc<PreferencesBody> {
        Arc::new(PreferencesBody { id: id.map(str::to_owned), ..Default::default() })
    }

    fn page(ids: &[&str], more: bool) -> ChangesBody {
        let change = |id: &&str| ChangeBody::new(vec![(*id).to_owned()], Vec::new(), None);
        ChangesBody { changes: ids.iter().map(change).collect(), more, ..ChangesBody::default() }
    }

    fn following(start: Instant) -> Entries {
        let mut entries = Entries::new(100, STALENESS);
        entries.apply(page(&[], false), start);
        entries
    }

    fn holds(entries: &Entries, key: &str, now: Instant) -> bool {
        entries.get(key, (now, SystemTime::now())).is_some()
    }

    #[test]
    fn an_entry_holds_only_while_the_feed_is_read_to_its_end() {
        let start = Instant::now();
        let mut entries = following(start);
        for (key, id) in [("known", Some("pf_a")), ("unknown", None)] {
            entries.keep(key.into(), answer(id), &entries.begin_read(), start);
            assert!(holds(&entries, key, start));
        }
        assert!(!holds(&entries, "unknown", start + UNFOLLOWED_TIME));
        let later = start + STALENESS;
        assert!(!holds(&entries, "known", later));
        entries.apply(page(&["pf_b"], true), later);
        assert!(!holds(&entries, "known", later));
        entries.apply(page(&["pf_b"], false), later);
        assert!(holds(&entries, "known", later) && !holds(&entries, "unknown", later));
        entries.apply(page(&["pf_a"], false), later);
        assert!(!holds(&entries, "known", later));
    }

    #[test]
    fn a_read_that_a_change_has_overtaken_is_not_stored() {
        let now = Instant::now();
        let mut everything = page(&[], false);
        everything.changes.push(ChangeBody::everything(ChangeCause::Rules));
        let many = vec![page(&["pf_b"], false); RECENT_PAGES_MAX + 1];
        for (pages, is_kept) in [
            (vec![page(&["pf_b"], false)], true),
            (vec![page(&["pf_a"], false), page(&["pf_b"], false)], false),
            (vec![everything, page(&["pf_b"], false)], false),
            (many, false),
        ] {
            let mut entries = following(now);
            let ticket = entries.begin_read();
            pages.into_iter().for_each(|page| entries.apply(page, now));
            entries.keep("key".into(), answer(Some("pf_a")), &ticket, now);
            assert_eq!(holds(&entries, "key", now), is_kept);
        }
    }

    #[test]
    fn a_read_from_before_the_first_cursor_is_not_followed() {
        let (start, mut entries) = (Instant::now(), Entries::new(100, STALENESS));
        let ticket = entries.begin_read();
        entries.apply(page(&[], false), start);
        entries.keep("key".into(), answer(Some("pf_a")), &ticket, start);
        assert!(!holds(&entries, "key", start + UNFOLLOWED_TIME));
    }
}
