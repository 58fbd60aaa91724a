//! Keeps the searchable part of stories, so that a click does not read a whole story again.
//!
//! An entry holds while the profile has the same members, things, settings and number of notable
//! interactions. The indexer clears the cache when the feed reports a change of stored ones.

use std::mem::take;
use std::sync::Arc;

use acquaint_customer_view::{Folded, ReadContext};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::{ProfileId, WorkspaceId};
use acquaint_search::{Passages, ProfileDocument};
use quick_cache::Weighter;
use quick_cache::sync::Cache;

use crate::story::add_story;

/// The approximate memory of an identifier or a strand in the view of a profile.
const MEMBER_BYTES: usize = 256;
/// The size from which the cache computes its number of shards. With few, a long story fits.
const LARGE_ENTRY_BYTES: usize = 256 << 10;

type Key = (WorkspaceId, ProfileId);

struct Entry {
    view: ProfileView,
    /// The number of notable interactions, and the hashes of the settings and of the parts.
    state: (u64, u64, u64),
    document: ProfileDocument,
    bytes: usize,
}

#[derive(Clone)]
struct Bytes;

impl Weighter<Key, Arc<Entry>> for Bytes {
    fn weight(&self, _: &Key, entry: &Arc<Entry>) -> u64 {
        entry.bytes as u64
    }
}

/// The stories of the profiles that were indexed lately.
pub(crate) struct StoryCache(Cache<Key, Arc<Entry>, Bytes>);

impl StoryCache {
    pub(crate) fn new(bytes_max: usize) -> Self {
        Self(Cache::with_weighter(1 + bytes_max / LARGE_ENTRY_BYTES, bytes_max as u64, Bytes))
    }

    pub(crate) fn clear(&self) {
        self.0.clear();
    }
}

/// The use of the cache.
#[derive(Clone, Copy)]
pub(crate) enum Stories<'a> {
    /// The reader of the feed adds what it reads.
    Kept(&'a StoryCache),
    /// The writer adds nothing. Its view can be older than a revision that has cleared the cache.
    Read(&'a StoryCache),
}

impl Stories<'_> {
    /// A document with the story of a profile, and nothing else.
    pub(crate) fn document(
        self,
        context: &ReadContext<'_>,
        id: ProfileId,
        view: &ProfileView,
        folded: &Folded,
    ) -> Result<ProfileDocument, Error> {
        let (rollup, key) = (&folded.profile.rollup, (context.workspace.id, id));
        let mut document = ProfileDocument::new(key.0, id);
        let is_counted = acquaint_customer_view::is_complete(view, folded);
        if is_counted && rollup.story.notable == 0 {
            return Ok(document);
        }
        let state = (rollup.story.notable, context.workspace.settings_hash, folded.hash_of_parts());
        let holds = |entry: &Arc<Entry>| is_counted && entry.state == state && entry.view == *view;
        let (Self::Kept(cache) | Self::Read(cache)) = self;
        if let Some(entry) = cache.0.get(&key).filter(holds) {
            return Ok(entry.document.clone());
        }
        add_story(&mut document, context, view, folded)?;
        let notes = Passages::of(take(&mut document.notes));
        let texts = Passages::of(take(&mut document.texts));
        document.bound();
        // Passages count without their terms, or a few long histories would fill the cache.
        let story_bytes = document.memory_bytes() + notes.memory_bytes() + texts.memory_bytes();
        (document.story_notes, document.story_texts) = (notes, texts);
        if is_counted && matches!(self, Self::Kept(_)) {
            let identifiers: usize = view.members.iter().map(|one| one.identifiers.len()).sum();
            let bytes = story_bytes + (identifiers + view.strands.len()) * MEMBER_BYTES;
            let entry = Entry { view: view.clone(), state, document: document.clone(), bytes };
            cache.0.insert(key, Arc::new(entry));
        }
        Ok(document)
    }
}
