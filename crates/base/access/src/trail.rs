//! The customers that a read has touched, for its audit record.

use std::sync::Arc;

use acquaint_api::ProfileKey;
use acquaint_identity::IdentifierId;
use parking_lot::Mutex;

use crate::workspace::Workspace;

/// The customers that a read has found so far. The thread of the read shares it with the request.
#[derive(Clone, Debug, Default)]
pub struct Trail(Arc<Mutex<Vec<acquaint_profile::IdentifierId>>>);

impl Trail {
    /// Takes the noted customers.
    pub fn take(&self) -> Vec<acquaint_profile::IdentifierId> {
        std::mem::take(&mut self.0.lock())
    }

    /// Notes the identifier or the profile id that a request names.
    pub fn note_key(&self, workspace: &Workspace, key: &ProfileKey) {
        self.0.lock().extend(workspace.identifier_id(key));
    }

    /// Notes a customer: the key in the request, and the profile id in the answer.
    pub fn note(&self, workspace: &Workspace, key: &ProfileKey, id: IdentifierId) {
        self.note_key(workspace, key);
        self.note_profile(id);
    }

    /// Notes the profile id of an answer.
    pub fn note_profile(&self, id: IdentifierId) {
        self.0.lock().push(acquaint_profile::IdentifierId(id.0));
    }
}
