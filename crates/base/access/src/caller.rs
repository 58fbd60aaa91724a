//! The authenticated caller of a use case.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_api::audit::Surface;
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_identity::Trust;
use acquaint_profile::WorkspaceId;

use crate::Error;
use crate::scope::Scope;
use crate::workspace::Workspace;

/// The start of the source of a caller with an OAuth token.
pub const ISSUED_PREFIX: &str = "oauth:";

/// A caller with a valid key or token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    /// The workspace of the key. A caller has no access to others.
    pub workspace: WorkspaceId,
    /// The id of the key: the source of its messages, and the author of its facts.
    pub source: String,
    /// The trust in evidence from this key.
    pub trust: Trust,
    /// The permissions of the key.
    pub scopes: Arc<BTreeSet<Scope>>,
    /// The purposes for which the key may read, or the one of this request. Without any, the caller
    /// reads everything.
    pub purposes: Arc<BTreeSet<String>>,
    /// The average number of messages per second. 0 is the limit of the configuration.
    pub messages_per_second: u32,
    /// The reason of the request, for the audit log. Empty if the caller gave none.
    pub reason: String,
    /// The way by which the request came, for the audit log.
    pub surface: Surface,
    /// The limit of a token for one customer. All other members are those of its parent, or less.
    pub confinement: Option<Arc<Confinement>>,
    /// The parameter `proof` of the request. Without it, the workspace decides about claims.
    pub proof: Option<bool>,
}

/// The limit of a token for one customer.
#[derive(Debug, PartialEq, Eq)]
pub struct Confinement {
    /// The name of the token in the audit log.
    pub token_id: String,
    /// The identifier of its customer. Each request resolves it.
    pub key: ProfileKey,
}

impl Caller {
    /// The source as a label of metrics. The subjects of an issuer have no bound, and share one.
    pub fn label(&self) -> &str {
        if self.source.starts_with(ISSUED_PREFIX) { "oauth" } else { &self.source }
    }

    /// Whether the key is public: anyone can read it in a page.
    pub fn is_public(&self) -> bool {
        self.trust == Trust::Public
    }

    /// Whether it has a token for one customer.
    pub fn is_confined(&self) -> bool {
        self.confinement.is_some()
    }

    /// Fails for a token for one customer.
    pub fn require_unconfined(&self) -> Result<(), Error> {
        let message = "a token for one customer cannot do this";
        if self.is_confined() { Err(Error::refused(ErrorCode::Forbidden, message)) } else { Ok(()) }
    }

    /// Whether the key has this scope, or one that includes it.
    pub fn may(&self, scope: Scope) -> bool {
        let including: &[Scope] = match scope {
            Scope::KeysAdmin => &[Scope::ClusterAdmin],
            Scope::ProfilesRead => &[Scope::ProfilesMasked, Scope::ProfilesProved],
            Scope::ChangesRead => &[Scope::Export],
            _ => &[],
        };
        self.scopes.contains(&scope) || including.iter().any(|other| self.scopes.contains(other))
    }

    /// Fails unless the key has this scope, or one that includes it.
    pub fn require(&self, scope: Scope) -> Result<(), Error> {
        if self.may(scope) {
            return Ok(());
        }
        Err(Error::refused(ErrorCode::Forbidden, format!("the token lacks the scope `{scope}`")))
    }

    /// Whether the key sees identifiers in masked form only, in every response.
    pub fn is_masked(&self) -> bool {
        !self.scopes.contains(&Scope::ProfilesRead) && self.scopes.contains(&Scope::ProfilesMasked)
    }

    /// Whether the token or the request demands proof, as one does whose keys come from visitors.
    /// It sees no links between identifiers.
    pub fn demands_proof(&self) -> bool {
        self.proof == Some(true) || self.scopes.contains(&Scope::ProfilesProved)
    }

    /// Whether a key gives this caller the data of a customer whom only a page connects with it.
    pub fn follows_claims(&self, workspace: &Workspace) -> bool {
        !self.demands_proof()
            && !self.is_confined()
            && (self.proof == Some(false) || workspace.trusts_pages)
    }

    /// The caller of a read with the parameter `proof`. Fails if its token cannot follow claims.
    pub fn with_proof(self, proof: Option<bool>) -> Result<Self, Error> {
        let reason = match proof {
            None => return Ok(self),
            Some(false) if self.proof == Some(true) => "the request also demands proof",
            Some(false) if self.is_confined() => "the token is for one customer",
            Some(false) if self.scopes.contains(&Scope::ProfilesProved) => {
                "the token has the scope `profiles:proved`"
            }
            Some(_) => return Ok(Self { proof, ..self }),
        };
        Err(Error::refused(ErrorCode::Forbidden, format!("cannot follow claims: {reason}")))
    }

    /// Lets the caller see whole profiles, for a use case that is no read of a customer.
    pub fn drop_proof(&mut self) {
        self.proof = Some(false);
        if self.demands_proof() {
            Arc::make_mut(&mut self.scopes).remove(&Scope::ProfilesProved);
        }
    }

    /// The caller of a read for one purpose. Without one, those of the key remain.
    pub fn for_purpose(self, purpose: Option<&str>) -> Result<Self, Error> {
        let Some(purpose) = purpose else {
            return Ok(self);
        };
        if !self.purposes.is_empty() && !self.purposes.contains(purpose) {
            let names = self.purpose_names();
            let message = format!("the token lacks the purpose `{purpose}`: it has {names}");
            return Err(Error::refused(ErrorCode::Forbidden, message));
        }
        Ok(Self { purposes: Arc::new(BTreeSet::from([purpose.to_owned()])), ..self })
    }

    /// The purposes of the key, for messages.
    pub(crate) fn purpose_names(&self) -> String {
        self.purposes.iter().map(String::as_str).collect::<Vec<_>>().join(", ")
    }
}
