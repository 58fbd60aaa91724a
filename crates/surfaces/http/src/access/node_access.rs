//! The node behind its authentication.

use std::sync::Arc;

use acquaint_api::ErrorCode;
use acquaint_api::keys::customer_tokens::CUSTOMER_TOKEN_PREFIX;
use acquaint_api::profiles::HealthBody;
use acquaint_node::config::Scope;
use acquaint_node::scopes::{ClusterAdmin, ProfilesRead, ScopeMarker};
use acquaint_node::{
    AccessError, Authorized, Caller, ClusterAccess, Config, ConnectorAccess, Node, OAuthError,
};
use axum::http::HeaderMap;
use prometheus::Registry;

use super::credentials::{Credential, credential};
use super::{BootstrapAuth, reason};
use crate::clients::Rank;
use crate::failure::Failure;

/// The node behind its authentication.
///
/// The node itself is private to this room. A route handler can only reach its use cases, through
/// an [`Authorized`] caller or a [`ClusterAccess`]. Both exist only for a valid credential.
#[derive(Clone)]
pub(crate) struct NodeAccess {
    pub(super) node: Arc<Node>,
    bootstrap_auth: BootstrapAuth,
}

impl NodeAccess {
    pub(crate) fn new(node: Arc<Node>, bootstrap_auth: BootstrapAuth) -> Self {
        Self { node, bootstrap_auth }
    }

    /// Whether the node accepts requests.
    pub(crate) fn is_ready(&self) -> bool {
        self.node.is_ready()
    }

    /// Whether the node has no access keys, so that requests need no credential.
    pub(crate) fn is_open(&self) -> bool {
        self.node.anonymous().is_some()
    }

    /// The configuration in force.
    pub(crate) fn config(&self) -> Arc<Config> {
        self.node.local.config()
    }

    /// A connector, which checks its senders itself.
    pub(crate) fn connector(&self, workspace: &str, name: &str) -> Option<ConnectorAccess> {
        ConnectorAccess::find(&self.node, workspace, name)
    }

    /// The health of the node, which is public.
    pub(crate) fn health(&self) -> HealthBody {
        self.node.health()
    }

    /// The metrics of the node, which are public.
    pub(crate) async fn metrics(&self) -> &Registry {
        self.node.metrics().await.registry()
    }

    /// The rank of the credential of a request.
    pub(crate) fn rank(&self, headers: &HeaderMap) -> Rank {
        let caller = match credential(headers) {
            Some(Credential::Basic(key)) => self.node.authenticate_write(&key),
            Some(Credential::Bearer(token)) => self.node.authenticate_token(token),
            None => None,
        };
        match caller {
            Some(caller) if caller.is_public() || caller.is_confined() => Rank::Public,
            Some(_) => Rank::Trusted,
            // Callers of an open node need no credential.
            None if self.is_open() => Rank::Trusted,
            None => Rank::Unknown,
        }
    }

    /// Whether messages with this write key are accepted.
    pub(crate) fn accepts_write_key(&self, key: &str) -> bool {
        self.node.authenticate_write(key).is_some() || self.is_open()
    }

    /// Authenticates the sender of messages, by a write key or by a token with the scope `ingest`.
    ///
    /// SDKs send the write key as the Basic user name, as `writeKey` in the body, or both. One
    /// valid key is enough.
    pub(crate) fn sender<S: ScopeMarker>(
        &self,
        headers: &HeaderMap,
        body_key: Option<&str>,
    ) -> Result<Authorized<S>, Failure> {
        const { assert!(matches!(S::SCOPE, Scope::Ingest)) };
        let credential = credential(headers);
        let basic_key = match &credential {
            Some(Credential::Basic(key)) => Some(key.as_str()),
            _ => None,
        };
        for key in [basic_key, body_key].into_iter().flatten() {
            if let Some(caller) = self.node.authenticate_write(key) {
                return Ok(Authorized::new(&self.node, caller)?);
            }
        }
        if let Some(Credential::Bearer(token)) = credential {
            if let Some(caller) = self.node.authenticate_token(token) {
                return self.with_scope(caller, headers);
            }
            check_not_ended(token)?;
            match self.node.token_error(token) {
                // An SDK discards its messages after a 401.
                Some(error @ OAuthError::NoKeys) => {
                    return Err(Failure::new(ErrorCode::Unavailable, error.to_string()));
                }
                Some(error) => return Err(rejection(&error)),
                None => {}
            }
        }
        self.anonymous(
            headers,
            "missing or invalid write key: send it as the Basic user name or as `writeKey` in the body",
        )
    }

    /// Authenticates the caller by a token with the scope `S`.
    pub(crate) fn caller<S: ScopeMarker>(
        &self,
        headers: &HeaderMap,
    ) -> Result<Authorized<S>, Failure> {
        match credential(headers) {
            Some(Credential::Bearer(token)) => {
                if let Some(caller) = self.node.authenticate_token(token) {
                    return self.with_scope(caller, headers);
                }
                check_not_ended(token)?;
                if let Some(error) = self.node.token_error(token) {
                    return Err(rejection(&error));
                }
            }
            Some(Credential::Basic(key)) if self.node.authenticate_write(&key).is_some() => {
                let message = "a write key can only send messages: use a token instead";
                return Err(Failure::new(ErrorCode::Forbidden, message));
            }
            _ => {}
        }
        let refusal = "missing or invalid token: send it as `Authorization: Bearer <token>`";
        self.anonymous(headers, refusal)
    }

    /// Authenticates a reader whose token can also be the Basic user name.
    pub(crate) fn basic_reader(
        &self,
        headers: &HeaderMap,
    ) -> Result<Authorized<ProfilesRead>, Failure> {
        let holder = match credential(headers) {
            Some(Credential::Bearer(_)) => return self.caller(headers),
            Some(Credential::Basic(token)) => self.node.authenticate_token(&token),
            None => None,
        };
        let refusal = "missing or invalid token: send it as the Basic user name";
        match holder {
            Some(caller) => self.with_scope(caller, headers),
            None => self.anonymous(headers, refusal),
        }
    }

    /// Authenticates an administrator of the cluster. The registry has the valid tokens. Until the
    /// node can read it, the configuration decides.
    pub(crate) fn cluster_admin(&self, headers: &HeaderMap) -> Result<ClusterAccess, Failure> {
        if self.node.is_ready() {
            return Ok(self.caller::<ClusterAdmin>(headers)?.into());
        }
        // A file without keys must not open a node whose store has some.
        if self.config().is_open() && !self.node.local.workspaces().are_open() {
            self.caller::<ClusterAdmin>(headers)?;
        } else {
            self.bootstrap_auth.require(headers)?;
            // The file can still have a token that a command has ended.
            if super::bearer(headers).is_some_and(|token| self.node.is_ended_by_command(token)) {
                return Err(Failure::new(
                    ErrorCode::Unauthorized,
                    "the token is revoked or rotated",
                ));
            }
        }
        Ok(ClusterAccess::before_ready(&self.node))
    }

    fn with_scope<S: ScopeMarker>(
        &self,
        caller: Caller,
        headers: &HeaderMap,
    ) -> Result<Authorized<S>, Failure> {
        // No further scope would help a token for one customer.
        let missing_scope = (!caller.is_confined()).then_some(S::SCOPE);
        let lacking = |error: AccessError| Failure { missing_scope, ..error.into() };
        let authorized = Authorized::new(&self.node, caller).map_err(lacking)?;
        let surface = reason::surface(headers)?.unwrap_or(authorized.surface);
        Ok(authorized.with_reason(reason::of(headers)?).through(surface))
    }

    /// The caller of an open node, which has every scope.
    fn anonymous<S: ScopeMarker>(
        &self,
        headers: &HeaderMap,
        refusal: &'static str,
    ) -> Result<Authorized<S>, Failure> {
        let caller = self.node.anonymous();
        let caller = caller.ok_or_else(|| Failure::new(ErrorCode::Unauthorized, refusal))?;
        self.with_scope(caller, headers)
    }
}

/// Fails for a token for one customer that was not accepted. On a node without keys, its holder
/// would otherwise get every scope.
fn check_not_ended(token: &str) -> Result<(), Failure> {
    let message =
        "the token for one customer has expired, or the token that requested it has ended";
    match token.starts_with(CUSTOMER_TOKEN_PREFIX) {
        true => Err(Failure::new(ErrorCode::Unauthorized, message)),
        false => Ok(()),
    }
}

fn rejection(error: &OAuthError) -> Failure {
    let failure = Failure::new(ErrorCode::Unauthorized, error.reason());
    Failure { invalid_token: Some(error.reason()), ..failure }
}
