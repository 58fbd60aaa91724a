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
//! - Most customers do not change between lookups. Their entries are compressed and have no profile
//!   view, so that many fit.
//! - Only responses with a footprint are cached. Of ranges, only interactions have one.
//! - A response depends on the workspace, its choice of orders, the disclosure to the caller, and
//!   the options alone. Any other input must become a part of [`Question`].

use std::hash::{BuildHasher, Hash, Hasher, RandomState};
use std::sync::Arc;

use acquaint_access::{Disclosure, Workspace, now};
use acquaint_api::ProfileKey;
use acquaint_api::profiles::ProfileBody;
use acquaint_customer_view::{Dependencies, Linked};
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::Timestamp;
use acquaint_replica::Stamp;
use acquaint_storage::{Footprint, Store};
use bytes::Bytes;
use quick_cache::Weighter;
use quick_cache::sync::Cache;

use super::packed_json::PackedJson;
use super::{Form, Rendered};
use crate::options::LookupOptions;

/// The size of an entry without its content: key, footprint, and a share of the cache's tables.
const ENTRY_BYTES: usize = 256;
/// The size of a profile view without members, and that of each member.
const VIEW_BYTES: usize = 256;
const MEMBER_BYTES: usize = 256;
/// The largest response that is compressed. A hit of a larger one would take noticeably longer.
const PACKED_BYTES_MAX: usize = 8 << 10;
/// The largest cached response with interactions.
pub(super) const WITH_INTERACTIONS_BYTES_MAX: usize = 128 << 10;
/// The typical size of an entry, for the number of entries.
const ENTRY_BYTES_USUAL: u64 = 1_024;

/// The cache of lookup responses.
pub struct AnswerCache {
    entries: Cache<Question, Arc<Answer>, Bytewise>,
    /// The secret of the questions.
    hasher: RandomState,
}

/// A keyed hash of all inputs of a lookup. With 128 bits, two neither collide nor can be made to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Question([u64; 2]);

impl Question {
    /// The question of the same lookup in a form.
    pub(crate) fn in_form(self, form: Form) -> Self {
        if form == Form::Json { self } else { Self(self.0.map(|half| !half)) }
    }
}

/// A response, with the rows that it depends on.
pub struct Answer {
    pub(super) content: Content,
    /// The profile id.
    pub(crate) id: IdentifierId,
    /// The rows that it depends on.
    pub(super) footprint: Footprint,
    /// The accounts that it depends on.
    pub(super) accounts: Option<Box<Dependencies>>,
    /// The time from which on the response changes without any write.
    pub(super) valid_until: Option<Timestamp>,
}

pub(super) enum Content {
    Packed(PackedJson),
    Plain(Box<Plain>),
}

/// The response about a customer who is likely to change again.
pub(super) struct Plain {
    rendered: Rendered,
    /// Its size in memory.
    bytes: usize,
    pub(super) resolved: Resolved,
}

/// The result of resolving a key.
pub(super) struct Resolved {
    pub(super) view: Arc<ProfileView>,
    pub(super) linked: Linked,
    /// The rows that both depend on.
    pub(super) identity: Footprint,
}

impl Content {
    /// None if the response is too large for this form.
    pub(super) fn packed(json: &[u8]) -> Option<Self> {
        (json.len() <= PACKED_BYTES_MAX).then(|| PackedJson::new(json))?.map(Self::Packed)
    }

    pub(super) fn plain(json: &[u8], resolved: Resolved) -> Self {
        // A copy has no spare capacity, which the cache would not count.
        let rendered = Rendered::Json(Bytes::copy_from_slice(json));
        Self::Plain(Box::new(Plain { rendered, bytes: json.len(), resolved }))
    }

    pub(super) fn typed(body: &Arc<ProfileBody>, bytes: usize, resolved: Resolved) -> Self {
        let rendered = Rendered::Typed(Arc::clone(body));
        Self::Plain(Box::new(Plain { rendered, bytes, resolved }))
    }
}

impl Answer {
    /// The response. Without one, the entry counts as missing.
    pub(crate) fn rendered(&self) -> Option<Rendered> {
        match &self.content {
            Content::Packed(packed) => packed.unpack().map(Rendered::Json),
            Content::Plain(plain) => Some(plain.rendered.clone()),
        }
    }

    /// Whether no preference or consent has expired since, and no account has changed.
    pub(crate) fn is_valid(&self) -> bool {
        self.valid_until.is_none_or(|until| now() < until)
            && self.accounts.as_ref().is_none_or(|read| read.stamps.iter().all(Stamp::holds))
    }

    /// The members of accounts that it names, for the audit log.
    pub(crate) fn other_members(&self) -> &[IdentifierId] {
        self.accounts.as_ref().map_or(&[], |read| &read.members)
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
        let count = usize::try_from(bytes_max / ENTRY_BYTES_USUAL).unwrap_or(usize::MAX);
        let entries = Cache::with_weighter(count, bytes_max, Bytewise);
        Self { entries, hasher: RandomState::new() }
    }

    /// The approximate size of all entries.
    pub fn bytes(&self) -> u64 {
        self.entries.weight()
    }

    /// The key of a lookup's entry.
    pub fn question(
        &self,
        workspace: &Workspace,
        disclosure: &Disclosure,
        key: &ProfileKey,
        options: &LookupOptions,
    ) -> Question {
        let mut hasher = self.hasher.build_hasher();
        // The registry can change the settings for orders and stories at any time.
        (workspace.id, workspace.settings_hash, disclosure.id(), key, options).hash(&mut hasher);
        Question([0, 1].map(|half| {
            hasher.write_u8(half);
            hasher.finish()
        }))
    }

    /// The last response to a lookup, whether or not it is still valid.
    pub fn last(&self, question: Question) -> Option<Arc<Answer>> {
        self.entries.get(&question)
    }

    /// Adds a response, unless the cache has that of a later view.
    pub(super) fn keep(&self, question: Question, answer: Answer) {
        // A response that arrives between the two calls is replaced, which only costs a miss.
        let kept = self.entries.peek(&question);
        if !kept.is_some_and(|kept| kept.footprint.is_later_than(&answer.footprint)) {
            self.entries.insert(question, Arc::new(answer));
        }
    }
}

impl Weighter<Question, Arc<Answer>> for Bytewise {
    fn weight(&self, _question: &Question, answer: &Arc<Answer>) -> u64 {
        let content = match &answer.content {
            Content::Packed(packed) => packed.bytes(),
            Content::Plain(plain) => {
                VIEW_BYTES + plain.resolved.view.members.len() * MEMBER_BYTES + plain.bytes
            }
        };
        let stamps = answer.accounts.as_ref().map_or(0, |read| size_of_val(&*read.stamps));
        (ENTRY_BYTES + content + stamps + size_of_val(answer.other_members())) as u64
    }
}
