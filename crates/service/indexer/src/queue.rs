//! The changes between the reader of the feed and the writer of the index.
//!
//! - The writer opens the queue at its cursor. After a failure it closes the queue and opens it
//!   again, and the reader repeats the changes from there.
//! - The writer can take documents before their part has ended. The cursor moves only at its end.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_feed::FeedCursor;
use acquaint_feed_reader::Ending;
use acquaint_profile::{ProfileId, WorkspaceId};
use acquaint_search::{Activity, ProfileDocument};

/// The approximate memory of an activity, or of a removal.
const SMALL_BYTES: usize = 512;

/// The new state of a profile id.
pub(crate) enum State {
    Ended,
    Document(Box<ProfileDocument>),
    /// Only routine events were added since its last document.
    Activity(Activity),
    /// The writer has to read the customer.
    Unknown,
}

/// The changes that wait.
#[derive(Default)]
pub(crate) struct Delivery {
    pub(crate) profiles: BTreeMap<(WorkspaceId, ProfileId), State>,
    /// The workspaces in which every profile may have changed.
    pub(crate) whole: BTreeSet<WorkspaceId>,
    /// Whether changes are missing, so that a new index must be built.
    pub(crate) is_lost: bool,
}

/// The queue.
#[derive(Default)]
pub(crate) struct Queue {
    /// The end of the changes that the index has together with the delivery. None if it is closed.
    cursor: Option<FeedCursor>,
    /// The number of times that it was closed. It refuses the rest of a part from before.
    opening: u64,
    delivery: Delivery,
    bytes: usize,
}

impl Queue {
    /// The cursor and the opening for the next part. None if it is closed.
    pub(crate) fn next_part(&self) -> Option<(FeedCursor, u64)> {
        Some((self.cursor.clone()?, self.opening))
    }

    /// Whether it still takes a part that began in this opening.
    pub(crate) fn takes(&self, opening: u64) -> bool {
        self.opening == opening
    }

    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Adds the state of a profile from a later view than all before.
    pub(crate) fn add(&mut self, profile: (WorkspaceId, ProfileId), new: State) {
        self.bytes += match &new {
            State::Document(document) => document.memory_bytes(),
            _ => SMALL_BYTES,
        };
        match (self.delivery.profiles.entry(profile), new) {
            (Entry::Vacant(place), new) => drop(place.insert(new)),
            // An activity must not take the place of the content before it.
            (Entry::Occupied(mut known), State::Activity(activity)) => match known.get_mut() {
                State::Activity(earlier) => *earlier = activity,
                State::Document(document) if document.follows_activity() => {
                    document.set_activity(activity);
                }
                earlier => *earlier = State::Unknown,
            },
            (Entry::Occupied(mut known), new) => drop(known.insert(new)),
        }
    }

    /// Ends a part. Returns whether the writer has something new.
    pub(crate) fn finish(&mut self, Ending { cursor, whole, is_lost }: Ending) -> bool {
        let Some(own) = &mut self.cursor else { return false };
        let is_new = is_lost || !own.includes(&cursor) || !whole.is_empty() || self.bytes > 0;
        own.advance(&cursor);
        self.delivery.whole.extend(whole);
        self.delivery.is_lost |= is_lost;
        is_new
    }

    /// Takes the changes, with the cursor that the index has after them. A closed queue opens at
    /// the cursor of the writer.
    pub(crate) fn take(&mut self, of_writer: &FeedCursor) -> (Delivery, FeedCursor) {
        self.bytes = 0;
        let cursor = self.cursor.get_or_insert_with(|| of_writer.clone());
        debug_assert!(cursor.includes(of_writer));
        (std::mem::take(&mut self.delivery), cursor.clone())
    }

    /// Drops all changes, and refuses further ones.
    pub(crate) fn close(&mut self) {
        *self = Self { opening: self.opening + 1, ..Self::default() };
    }
}

#[cfg(test)]
mod tests {
    use acquaint_profile::IdentifierId;
    use acquaint_search::Named;
    use acquaint_storage::GroupId;

    use super::*;

    const ADA: (WorkspaceId, ProfileId) = (WorkspaceId(1), ProfileId(IdentifierId([1; 16])));

    fn at(index: u64) -> FeedCursor {
        [(GroupId::Anchors(0), index)].into_iter().collect()
    }

    fn ending(index: u64) -> Ending {
        Ending { cursor: at(index), whole: Vec::new(), is_lost: false }
    }

    #[test]
    fn the_cursor_moves_with_finished_parts_until_the_queue_closes() {
        let mut queue = Queue::default();
        assert!(queue.next_part().is_none());
        queue.take(&at(5));
        let (_, opening) = queue.next_part().expect("it is open");
        queue.add(ADA, State::Ended);
        let (delivery, cursor) = queue.take(&at(5));
        assert_eq!((delivery.profiles.len(), cursor), (1, at(5)));
        assert_eq!([9, 7].map(|index| queue.finish(ending(index))), [true, false]);
        assert_eq!(queue.take(&at(5)).1, at(9));
        queue.close();
        assert_eq!((queue.take(&at(5)).1, queue.takes(opening)), (at(5), false));
    }

    #[test]
    fn an_activity_keeps_the_content_before_it() {
        let activity = Activity {
            workspace: ADA.0,
            edition: 0,
            id: ADA.1,
            events: Vec::new(),
            channels: Vec::new(),
            first_seen: None,
            last_seen: None,
            interactions: 7,
            orders: 0,
            revenue: 0,
        };
        let after = |earlier| {
            let mut queue = Queue::default();
            queue.add(ADA, earlier);
            queue.add(ADA, State::Activity(activity.clone()));
            queue.take(&at(0)).0.profiles.remove(&ADA)
        };
        let mut document = Box::new(ProfileDocument::new(ADA.0, ADA.1));
        document.names.push("Ada".to_owned());
        let Some(State::Document(joined)) = after(State::Document(document.clone())) else {
            panic!()
        };
        assert_eq!((joined.names.len(), joined.interactions), (1, 7));
        document.texts.push(Named::new("Searched", "tents"));
        assert!(matches!(after(State::Document(document)), Some(State::Unknown)));
        assert!(matches!(after(State::Ended), Some(State::Unknown)));
    }
}
