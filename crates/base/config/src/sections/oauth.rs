//! The authorization server whose tokens the node accepts beside its own.

use std::collections::BTreeSet;

use acquaint_access::Scope;
use acquaint_oauth::{TokenForm, check_address};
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
    /// Further audiences that name this node, such as the id of an application of Entra ID.
    pub audiences: BTreeSet<String>,
    /// The clients whose tokens need no audience.
    pub clients: BTreeSet<String>,
    /// The claims with scopes. A dot leads into an object.
    pub scope_claims: BTreeSet<String>,
    /// The text that the issuer has before the name of each scope.
    pub scope_prefix: String,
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
            audiences: BTreeSet::new(),
            clients: BTreeSet::new(),
            scope_claims: ["scope", "scp"].map(str::to_owned).into(),
            scope_prefix: String::new(),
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

    /// The form of the tokens.
    pub fn token_form(&self) -> TokenForm {
        TokenForm {
            audiences: self.audiences.iter().chain([&self.resource]).cloned().collect(),
            clients: self.clients.clone(),
            scope_claims: self.scope_claims.clone(),
            scope_prefix: self.scope_prefix.clone(),
        }
    }

    pub(crate) fn check(
        &self,
        workspaces: &[WorkspaceConfig],
    ) -> Result<(), (&'static str, String)> {
        if !self.is_enabled() {
            return Ok(());
        }
        check_address(&self.issuer).map_err(|error| ("oauth.issuer", error.to_string()))?;
        check_address(&self.resource).map_err(|error| {
            ("oauth.resource", format!("{error}; another audience belongs in oauth.audiences"))
        })?;
        for (key, names) in [("oauth.audiences", &self.audiences), ("oauth.clients", &self.clients)]
        {
            if names.contains("") {
                return Err((key, "an entry is empty".to_owned()));
            }
        }
        if self.scope_claims.is_empty() {
            return Err(("oauth.scope_claims", "expected at least one claim".to_owned()));
        }
        // The characters of a scope in RFC 6749, which also fit between the quotes of a challenge.
        let is_allowed = |byte: u8| byte.is_ascii_graphic() && !matches!(byte, b'"' | b'\\');
        if !self.scope_prefix.bytes().all(is_allowed) {
            let message = "expected ASCII without spaces, quotes and backslashes";
            return Err(("oauth.scope_prefix", message.to_owned()));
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
