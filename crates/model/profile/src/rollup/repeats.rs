//! Whether statements that repeat stored values change a profile.
//!
//! A writer sees one anchor, and a profile has several. A repeated value is newer than before, so
//! it can displace that of another anchor:
//!
//! ```text
//! login     city = Salem (Monday)                          city = Salem (Friday)
//! address                          city = Bend (Tuesday)
//! ```
//!
//! The writer notes the time of the statement that was repeated, Monday. The profile has changed
//! only if it has a displaced value of this time or a later one.

use super::{Latest, Ranked};
use crate::Timestamp;

impl<K: Ord + Clone, V: Ranked, const MAX: usize> Latest<K, V, MAX> {
    /// The earliest time of the statements that `added` repeats, or the last possible time if it
    /// replaces none. None if it changes or adds a value.
    pub fn repeated_since(&self, added: &Self) -> Option<Timestamp> {
        let mut since = Timestamp(i64::MAX);
        for (key, entry) in &added.entries {
            // The trusted entry of a subject comes directly before that of a public key.
            let before = key.public.then(|| self.entries.range(..key).next_back()).flatten();
            if before.is_some_and(|(trusted, _)| trusted.subject == key.subject) {
                continue;
            }
            let held = self.entries.get(key)?;
            if !entry.outranks(held) {
                continue;
            }
            // With another precedence, or as the oldest one, it can displace values of any time.
            let is_later = entry.precedence == held.precedence && entry.time >= held.time;
            if entry.value != held.value || !is_later {
                return None;
            }
            since = since.min(held.time);
        }
        Some(since)
    }

    /// The latest time of a statement in `parts` that a later one has displaced from this sum of
    /// them.
    pub fn last_displaced<'p>(&self, parts: impl Iterator<Item = &'p Self>) -> Option<Timestamp>
    where
        Self: 'p,
    {
        let stated = parts.flat_map(|part| &part.entries);
        let displaced = stated.filter(|(key, entry)| {
            self.entries
                .get(*key)
                .is_none_or(|held| held.precedence == entry.precedence && held.value != entry.value)
        });
        displaced.map(|(_, entry)| entry.time).max()
    }
}
