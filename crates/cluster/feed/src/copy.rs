//! Copies the feed of a group to a node that does not apply its log.
//!
//! The rows of an entry are the same on every node. A replica that arrives can therefore write
//! beside the copy, and cursors stay valid when a group moves.

use std::collections::BTreeMap;

use acquaint_storage::row::{FeedChangeRow, FeedEntryRow, FeedSpan};
use acquaint_storage::{Error, GroupId, Key, Order, Read, StateMeta, Store, codec};
use serde::{Deserialize, Serialize};

use crate::FeedNews;
use crate::feed::entries;
use crate::writer::last_change;

/// The entries of one copy, and the size at which it takes no further one.
const ENTRIES_MAX: usize = 1_024;
const BYTES_MAX: u64 = 1 << 20;

/// A part of the feed of one group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedCopy {
    /// The log index at which it ends.
    pub through: u64,
    /// Whether rows up to there are gone, so that earlier cursors are lost.
    pub is_lost: bool,
    /// The entries by index, each with the change of each of its workspaces.
    entries: Vec<(u64, FeedEntryRow, Vec<FeedChangeRow>)>,
}

impl FeedCopy {
    /// A feed that begins anew at an index.
    pub fn lost(through: u64) -> Self {
        Self { through, is_lost: true, entries: Vec::new() }
    }

    /// The next part after an index.
    pub fn read(store: &Store, group: GroupId, after: u64) -> Result<Self, Error> {
        let view = store.view();
        let span = view.feed_span(group)?;
        if after < span.after {
            return Ok(Self::lost(span.through));
        }
        let range = entries(group, after, span.through);
        let mut copy = Self { through: after, ..Self::default() };
        for (key, entry) in view.scan::<FeedEntryRow>(&range, Order::Ascending, ENTRIES_MAX)? {
            let Key::FeedEntry { index, .. } = key else { continue };
            let key = |&workspace| Key::FeedChange { workspace, group, index };
            let keys: Vec<Key> = entry.workspaces.iter().map(key).collect();
            let changes: Option<Vec<_>> = view.multi_get(&keys)?.into_iter().collect();
            let Some(changes) = changes.filter(|_| entry.previous <= copy.through) else {
                return Ok(Self::lost(span.through));
            };
            copy.entries.push((index, entry, changes));
            copy.through = index;
            if copy.entries.len() == ENTRIES_MAX || view.spent() > BYTES_MAX {
                return Ok(copy);
            }
        }
        Ok(Self { through: after.max(span.through), ..copy })
    }

    /// Appends this part to the span at whose end it was read, and wakes the readers.
    pub fn write(
        self,
        store: &Store,
        group: GroupId,
        span: FeedSpan,
        news: &FeedNews,
    ) -> Result<(), Error> {
        let (mut batch, mut numbers) = (store.batch(group), BTreeMap::new());
        for (index, entry, changes) in self.entries {
            for (&workspace, change) in entry.workspaces.iter().zip(changes) {
                // Each node counts its own rows.
                let number = 1 + match numbers.get(&workspace) {
                    Some(number) => *number,
                    None => last_change(workspace, group, index, &store.view())?.number,
                };
                numbers.insert(workspace, number);
                let key = Key::FeedChange { workspace, group, index };
                batch.put(&key, &FeedChangeRow { number, ..change });
            }
            batch.put(&Key::FeedEntry { group, index }, &entry);
        }
        let through = span.through.max(self.through);
        let after = if self.is_lost { through } else { span.after };
        batch.put_meta(StateMeta::Copied, codec::encode(&FeedSpan { after, through }));
        batch.commit()?;
        // The rows of this node's own replica may count from now on.
        if self.is_lost || store.view().feed_span(group)?.through > through {
            news.wake_all();
        } else if through > span.through {
            news.publish(&numbers.into_keys().collect());
        }
        Ok(())
    }
}
