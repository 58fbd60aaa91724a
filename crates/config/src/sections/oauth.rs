//! The authorization server whose tokens the node accepts beside its own.

use std::collections::BTreeSet;

use acquaint_access::Scope;
use acquaint_oauth::check_address;
use serde::{Deserialize, Serialize};

use super::access::WorkspaceConfig;

/// The OAuth settings.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct OAuthConfig {
    /// The address of the authorization server, exactly as in its tokens. Empty: none.
    pub issuer: String,
    /// The address at which agents reach the tools. It is the audience of the tokens.
    pub resource: String,
    /// The workspace of all tokens.
    pub workspace: String,
    /// The scopes that a token can have. Its other scopes have no effect.
    pub scopes: BTreeSet<Scope>,
    /// The purposes for which the tokens may read. Without any, they read everything.
    pub purposes: BTreeSet<String>,
}

impl Default for OAuthConfig {
    fn default() -> Self {
        Self {
            issuer: String::new(),
            resource: String::new(),
            workspace: "default".to_owned(),
            scopes: BTreeSet::from([Scope::Ingest, Scope::ProfilesRead]),
            purposes: BTreeSet::new(),
        }
    }
}

impl OAuthConfig {
    /// Whether there is an authorization server.
    pub fn is_enabled(&self) -> bool {
        !self.issuer.is_empty()
    }

    pub(crate) fn check(
        &self,
        workspaces: &[WorkspaceConfig],
    ) -> Result<(), (&'static str, String)> {
        if !self.is_enabled() {
            return Ok(());
        }
        for (key, address) in [("oauth.issuer", &self.issuer), ("oauth.resource", &self.resource)] {
            check_address(address).map_err(|error| (key, error.to_string()))?;
        }
        if !workspaces.iter().any(|workspace| workspace.name == self.workspace) {
            let message = format!(
                "unknown workspace `{}`: expected the name of a [[workspace]]",
                self.workspace
            );
            return Err(("oauth.workspace", message));
        }
        Ok(())
    }
}
