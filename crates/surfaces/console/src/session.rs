//! An authenticated viewer with the service that acts for them.

use std::sync::Arc;

use acquaint_api::Service;
use acquaint_profile::Zone;

/// The result of a valid login, for one request.
pub struct Session {
    /// The use cases, with the scopes, the purpose and the reason of the login.
    pub service: Arc<dyn Service>,
    /// The description of the login.
    pub viewer: Viewer,
}

/// The description of a login. Pages use it to leave out what the service would refuse.
#[derive(Clone, Debug)]
pub struct Viewer {
    /// The id of the token, which is the author of facts.
    pub name: String,
    /// The number of its workspace.
    pub workspace: u32,
    /// The time zone of its workspace.
    pub zone: Zone,
    /// The names of its scopes, with those that they include.
    pub scopes: Vec<&'static str>,
    /// The purpose of all reads.
    pub purpose: Option<String>,
    /// Whether identifiers are masked.
    pub is_masked: bool,
    /// Whether the node has no access keys, so that there is no login to end.
    pub is_anonymous: bool,
}

impl Viewer {
    pub(crate) fn may(&self, scopes: &[&str]) -> bool {
        scopes.iter().all(|scope| self.scopes.contains(scope))
    }

    /// Whether the viewer can preview facts. A fact needs identifiers, and a mask is none.
    pub(crate) fn may_preview(&self) -> bool {
        self.may(&["facts:read", "profiles:read"]) && !self.is_masked
    }

    /// Whether the viewer can change segments, which apply to all data.
    pub(crate) fn may_define(&self) -> bool {
        self.may(&["admin"]) && !self.is_masked && self.purpose.is_none()
    }

    /// Whether the viewer can read all that is held on a person.
    pub(crate) fn may_export_all(&self) -> bool {
        self.may(&["export"]) && !self.is_masked && self.purpose.is_none()
    }

    /// Whether the viewer can state and undo facts.
    pub(crate) fn may_decide(&self) -> bool {
        self.may(&["facts:write"])
    }
}
