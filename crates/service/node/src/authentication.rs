//! Finds the caller that a credential belongs to.

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};

use acquaint_access::{Caller, ISSUED_PREFIX, Scope, now};
use acquaint_api::audit::Surface;
use acquaint_identity::Trust;
use acquaint_profile::Interaction;
use acquaint_storage::KeyDigest;
use data_encoding::HEXLOWER;
use sha2::{Digest, Sha256};

use crate::Node;
use crate::node::DEFAULT_WORKSPACE;

/// The source of callers without a key.
pub(crate) const ANONYMOUS: &str = "anonymous";
/// The scopes of callers without a key.
static ALL_SCOPES: LazyLock<Arc<BTreeSet<Scope>>> =
    LazyLock::new(|| Arc::new(Scope::unrestricted().collect()));

impl Node {
    /// The caller with this write key.
    pub fn authenticate_write(&self, key: &str) -> Option<Caller> {
        self.local.workspaces().holder_of_write_key(key)
    }

    /// The caller with a token of the cluster, for one customer, or of the OAuth issuer.
    pub fn authenticate_token(&self, token: &str) -> Option<Caller> {
        let holder = self.holder_of_customer_token(token);
        let holder = holder.or_else(|| self.local.workspaces().holder_of_token(token));
        holder.or_else(|| self.holder_of_issued(token))
    }

    /// Whether a command has revoked or rotated this secret, as far as this node knows.
    pub fn is_ended_by_command(&self, secret: &str) -> bool {
        let row = self.local.workspaces().all_access_keys().remove(&KeyDigest::of(secret));
        row.is_some_and(|row| !row.is_valid(now().0) && !row.is_removed())
    }

    /// The reason why a token is none of the OAuth issuer, if there is an issuer.
    pub fn token_error(&self, token: &str) -> Option<acquaint_oauth::Error> {
        self.issuer.as_ref()?.verify(token).err()
    }

    /// The caller without a key. It has every scope as long as the cluster never had a key;
    /// otherwise there is none.
    pub fn anonymous(&self) -> Option<Caller> {
        // A new member has no registry yet, and so does not know the keys.
        if !self.is_ready() || !self.local.workspaces().are_open() || self.issuer.is_some() {
            return None;
        }
        let config = self.local.config();
        let configured = config.workspaces.first();
        let name = configured.map_or(DEFAULT_WORKSPACE, |workspace| workspace.name.as_str());
        Some(Caller {
            workspace: self.local.workspaces().by_name(name)?.id,
            source: ANONYMOUS.to_owned(),
            trust: Trust::Server,
            scopes: Arc::clone(&ALL_SCOPES),
            purposes: Arc::default(),
            messages_per_second: 0,
            reason: String::new(),
            surface: Surface::Api,
            confinement: None,
            proof: None,
        })
    }

    /// The caller with a token of the OAuth issuer.
    pub(crate) fn holder_of_issued(&self, token: &str) -> Option<Caller> {
        let verified = self.issuer.as_ref()?.verify(token);
        let grant =
            verified.inspect_err(|error| tracing::debug!(%error, "rejected a token")).ok()?;
        let oauth = &self.local.config().oauth;
        let scopes = oauth.scopes.iter().filter(|scope| grant.has_scope(scope.as_str()));
        Some(Caller {
            workspace: self.local.workspaces().by_name(&oauth.workspace)?.id,
            source: source_of(&grant.subject),
            trust: Trust::Server,
            scopes: Arc::new(scopes.copied().collect()),
            purposes: Arc::new(oauth.purposes.clone()),
            messages_per_second: 0,
            reason: String::new(),
            surface: if grant.is_of_program { Surface::Api } else { Surface::Oauth },
            confinement: None,
            proof: None,
        })
    }
}

/// The source of a subject. A digest stands for one that is too long or not printable.
fn source_of(subject: &str) -> String {
    let fits = ISSUED_PREFIX.len() + subject.len() <= Interaction::SOURCE_BYTES_MAX;
    match fits && subject.bytes().all(|byte| byte.is_ascii_graphic()) {
        true => format!("{ISSUED_PREFIX}{subject}"),
        false => format!("{ISSUED_PREFIX}{}", HEXLOWER.encode(&Sha256::digest(subject)[..16])),
    }
}
