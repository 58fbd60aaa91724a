//! The customers that a read has touched, for its audit record.
//!
//! - A customer is *named* if the request or the response has one of her ids, and *shown* if the
//!   response has her data.
//! - The size of a trail is limited. One that lacks something says so.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_api::ProfileKey;
use acquaint_identity::ProfileView;
use acquaint_profile::IdentifierId;
use acquaint_storage::row::{AuditRow, ShownPart, ShownProfile};
use parking_lot::Mutex;

use crate::workspace::Workspace;

/// The limit of the parts of one profile. The weakest are left out, which are browsers.
const PROFILE_PARTS_MAX: usize = 2_048;
/// The limit of the parts of all profiles of one read.
const PARTS_MAX: usize = 50_000;

/// The customers that a read has found so far. The thread of the read shares it with the request.
#[derive(Clone, Debug, Default)]
pub struct Trail(Arc<Mutex<Noted>>);

#[derive(Debug, Default)]
struct Noted {
    named: BTreeSet<IdentifierId>,
    /// The shown profiles of which only the id is known so far.
    unresolved: BTreeSet<IdentifierId>,
    shown: BTreeMap<IdentifierId, ShownProfile>,
    /// The number of parts in `shown`.
    parts: usize,
    is_incomplete: bool,
}

impl Trail {
    /// Notes the identifier or the profile id that a request names.
    pub fn note_key(&self, workspace: &Workspace, key: &ProfileKey) {
        self.0.lock().named.extend(workspace.identifier_id(key));
    }

    /// Notes a profile id that the response has without data.
    pub fn note_named(&self, id: acquaint_identity::IdentifierId) {
        self.0.lock().named.insert(IdentifierId(id.0));
    }

    /// Notes a shown profile by its id. Its parts follow at the end of the read.
    pub fn note_unresolved(&self, id: acquaint_identity::IdentifierId) {
        self.note_named(id);
        self.0.lock().unresolved.insert(IdentifierId(id.0));
    }

    /// Takes the ids of the shown profiles whose parts are missing.
    pub fn take_unresolved(&self) -> Vec<acquaint_identity::IdentifierId> {
        let mut noted = self.0.lock();
        let ids = std::mem::take(&mut noted.unresolved).into_iter();
        let missing = ids.filter(|id| !noted.shown.contains_key(id));
        missing.map(|id| acquaint_identity::IdentifierId(id.0)).collect()
    }

    /// Notes a shown profile with its parts, strongest first.
    pub fn note_shown(&self, view: &ProfileView, mut parts: Vec<ShownPart>) {
        let noted = &mut *self.0.lock();
        let profile = IdentifierId(view.canonical.0);
        let room = PROFILE_PARTS_MAX.min(PARTS_MAX - noted.parts);
        noted.is_incomplete |= view.truncated || parts.len() > room;
        parts.truncate(room);
        if parts.is_empty() {
            noted.named.insert(profile);
            return;
        }
        let new = || ShownProfile { profile, keys: BTreeSet::new(), parts: BTreeSet::new() };
        let shown = noted.shown.entry(profile).or_insert_with(new);
        let known = shown.parts.len();
        shown.parts.extend(parts);
        noted.parts += shown.parts.len() - known;
        let identifiers = view.members.iter().flat_map(|member| &member.identifiers);
        let ids = identifiers.map(|identifier| IdentifierId(identifier.id.0));
        shown.keys.extend(ids.filter(|id| *id != profile && noted.named.contains(id)));
    }

    /// Notes that the response has data that the trail lacks.
    pub fn note_incomplete(&self) {
        self.0.lock().is_incomplete = true;
    }

    /// Moves the customers into a record. A read without an answer has shown none of them.
    pub fn finish(&self, row: &mut AuditRow, is_answered: bool) {
        let Noted { named, shown, is_incomplete, .. } = std::mem::take(&mut *self.0.lock());
        row.customers.extend(named);
        if !is_answered {
            row.customers.extend(shown.into_keys());
            return;
        }
        // An identifier can later pass to another person, whose data this read did not show.
        for id in shown.values().flat_map(|one| one.keys.iter().chain([&one.profile])) {
            row.customers.remove(id);
        }
        row.shown = shown.into_values().collect();
        row.is_incomplete = is_incomplete;
    }
}
