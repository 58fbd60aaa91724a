//! The cache of lookup responses. An unchanged customer is not folded again, and a changed one is
//! folded with less work.
//!
//! ```text
//! lookup ─► cached? ─► are all its rows unchanged? ─► the same bytes
//!                       └ those of identity? ─► the same profile view ─► fold ─► JSON
//! ```
//!
//! - A cached response is never stale. It is used only if a new view would read the same rows, and
//!   until the next preference or consent expires ([`acquaint_storage::Footprint`]).
//! - A worker computes the response of a customer in a conversation again after each message
//!   ([`super::conversations`]).
//! - Only responses with a footprint are cached. Of ranges, only interactions have one.
//! - A response depends on the workspace, its choice of orders, the disclosure to the caller, and
//!   the options alone. Any other input must become a part of [`Question`].

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_access::{Disclosure, Workspace, now};
use acquaint_api::ProfileKey;
use acquaint_api::profiles::Section;
use acquaint_identity::ProfileView;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::{Footprint, Store};
use bytes::Bytes;
use quick_cache::sync::Cache;
use quick_cache::{Equivalent, Weighter};

use crate::options::{ExperienceFields, LookupOptions};

/// The size of an entry without its response: key, footprints, and a share of the cache's tables.
const ENTRY_BYTES: u64 = 512;
/// The size of a member in the profile view of an entry.
const MEMBER_BYTES: u64 = 256;
/// The largest cached response with interactions.
const WITH_INTERACTIONS_BYTES_MAX: usize = 128 << 10;
/// The typical size of an entry, for the number of entries.
const ENTRY_BYTES_USUAL: u64 = 2_048;

/// The cache of lookup responses.
pub struct AnswerCache(Cache<Question, Arc<Answer>, Bytewise>);

/// The key of an entry.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Question {
    workspace: WorkspaceId,
    /// The id of the [`Disclosure`].
    disclosure: u64,
    /// The hash of the settings for orders and stories. The registry can change them at any time.
    settings: u64,
    key: ProfileKey,
    sections: Option<BTreeSet<Section>>,
    verbose: bool,
    interactions: usize,
    story: bool,
    experience: ExperienceFields,
}

/// The same key, borrowed from a request. Its fields have the same order, so that its hash is
/// equal.
#[derive(Hash)]
struct Asked<'a> {
    workspace: WorkspaceId,
    disclosure: u64,
    settings: u64,
    key: &'a ProfileKey,
    sections: &'a Option<BTreeSet<Section>>,
    verbose: bool,
    interactions: usize,
    story: bool,
    experience: ExperienceFields,
}

/// A response, with the rows that it depends on.
pub struct Answer {
    pub(crate) json: Bytes,
    /// The rows that it depends on.
    pub(crate) footprint: Footprint,
    /// The time from which on the response changes without any write.
    pub(crate) valid_until: Option<Timestamp>,
    /// The profile view.
    pub(crate) view: Arc<ProfileView>,
    /// The rows that the profile view depends on.
    pub(crate) identity: Footprint,
}

impl Answer {
    /// Whether no preference or consent has expired since.
    pub(crate) fn is_valid(&self) -> bool {
        self.valid_until.is_none_or(|until| now() < until)
    }

    /// Whether a new lookup would give the same response.
    pub fn is_current(&self, store: &Store) -> bool {
        store.holds(&self.footprint) && self.is_valid()
    }
}

/// Weighs entries by their size in memory.
#[derive(Clone)]
struct Bytewise;

impl AnswerCache {
    /// Creates a cache of about this size.
    pub(crate) fn new(bytes_max: u64) -> Self {
        let entries = usize::try_from(bytes_max / ENTRY_BYTES_USUAL).unwrap_or(usize::MAX);
        Self(Cache::with_weighter(entries, bytes_max, Bytewise))
    }

    /// The approximate size of all entries.
    pub fn bytes(&self) -> u64 {
        self.0.weight()
    }

    /// The last response to a lookup, whether or not it is still valid.
    pub fn last(
        &self,
        workspace: &Workspace,
        disclosure: &Disclosure,
        key: &ProfileKey,
        options: &LookupOptions,
    ) -> Option<Arc<Answer>> {
        let asked = Asked::new(workspace, disclosure, key, options);
        self.0.get(&asked)
    }

    /// Adds a response, unless its interactions would displace many others, or the cache has the
    /// response of a later view.
    pub(crate) fn keep(
        &self,
        workspace: &Workspace,
        disclosure: &Disclosure,
        key: &ProfileKey,
        options: &LookupOptions,
        answer: Answer,
    ) {
        if options.has_interactions() && answer.json.len() > WITH_INTERACTIONS_BYTES_MAX {
            return;
        }
        let sections = options.sections.clone();
        let question = Question {
            workspace: workspace.id,
            disclosure: disclosure.id(),
            settings: workspace.settings_hash,
            key: key.clone(),
            sections,
            verbose: options.verbose,
            interactions: options.interactions,
            story: options.story,
            experience: options.experience,
        };
        // A response that arrives between the two calls is replaced, which only costs a miss.
        let kept = self.0.peek(&question);
        if !kept.is_some_and(|kept| kept.footprint.is_later_than(&answer.footprint)) {
            self.0.insert(question, Arc::new(answer));
        }
    }
}

impl<'a> Asked<'a> {
    fn new(
        workspace: &Workspace,
        disclosure: &Disclosure,
        key: &'a ProfileKey,
        options: &'a LookupOptions,
    ) -> Self {
        Self {
            workspace: workspace.id,
            disclosure: disclosure.id(),
            settings: workspace.settings_hash,
            key,
            sections: &options.sections,
            verbose: options.verbose,
            interactions: options.interactions,
            story: options.story,
            experience: options.experience,
        }
    }
}

impl Equivalent<Question> for Asked<'_> {
    fn equivalent(&self, question: &Question) -> bool {
        self.workspace == question.workspace
            && self.disclosure == question.disclosure
            && self.settings == question.settings
            && *self.key == question.key
            && *self.sections == question.sections
            && self.verbose == question.verbose
            && self.interactions == question.interactions
            && self.story == question.story
            && self.experience == question.experience
    }
}

impl Weighter<Question, Arc<Answer>> for Bytewise {
    fn weight(&self, _question: &Question, answer: &Arc<Answer>) -> u64 {
        let members = answer.view.members.len() as u64;
        ENTRY_BYTES + members * MEMBER_BYTES + answer.json.len() as u64
    }
}

#[cfg(test)]
mod tests {
    use std::hash::{BuildHasher, RandomState};

    use super::*;

    #[test]
    fn a_borrowed_question_hashes_as_the_kept_one() {
        let state = RandomState::new();
        for sections in [None, Some(BTreeSet::from([Section::Traits, Section::Orders]))] {
            for text in ["email:ada@example.com", "pf_n7r2dgvmereux22purtdqgmxhe"] {
                let key: ProfileKey = text.parse().expect("it is a key");
                let options = LookupOptions { sections: sections.clone(), ..Default::default() };
                let asked = Asked {
                    workspace: WorkspaceId(7),
                    disclosure: 3,
                    settings: 9,
                    key: &key,
                    sections: &options.sections,
                    verbose: false,
                    interactions: 5,
                    story: true,
                    experience: options.experience,
                };
                let question = Question {
                    workspace: WorkspaceId(7),
                    disclosure: 3,
                    settings: 9,
                    key: key.clone(),
                    sections: sections.clone(),
                    verbose: false,
                    interactions: 5,
                    story: true,
                    experience: options.experience,
                };
                assert_eq!(state.hash_one(&asked), state.hash_one(&question));
                assert!(asked.equivalent(&question));
                // The answer to one disclosure is never that to another.
                assert!(!Asked { disclosure: 2, ..asked }.equivalent(&question));
            }
        }
    }
}
