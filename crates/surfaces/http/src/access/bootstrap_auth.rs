//! Authentication while a node has no registry.
//!
//! The registry contains the access tokens of the cluster. A node without one still has to let its
//! administrator form a cluster, join one, and see its progress.

use acquaint_api::ErrorCode;
use acquaint_node::Config;
use acquaint_node::config::{Scope, Secret, TokenConfig};
use axum::http::HeaderMap;

use super::credentials::{Credential, credential};
use super::rebinding_guard;
use crate::failure::Failure;

/// The configured tokens with the scope `cluster:admin`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct BootstrapAuth {
    /// Whether no access key is configured. Requests from the same machine then need no token.
    is_open: bool,
    tokens: Vec<Secret>,
}

impl BootstrapAuth {
    /// Reads the tokens of a configuration.
    pub(crate) fn of(config: &Config) -> Self {
        let tokens = config.workspaces.iter().flat_map(|workspace| &workspace.tokens);
        let tokens = tokens.filter(|token| token.scopes.contains(&Scope::ClusterAdmin));
        Self {
            is_open: config.is_open(),
            tokens: tokens.flat_map(TokenConfig::valid_tokens).cloned().collect(),
        }
    }

    /// Rejects a request that does not come from an administrator.
    pub(crate) fn require(&self, headers: &HeaderMap) -> Result<(), Failure> {
        if self.is_open {
            return rebinding_guard::check(headers);
        }
        match credential(headers) {
            Some(Credential::Bearer(given)) if self.tokens.iter().any(|token| token.is(given)) => {
                Ok(())
            }
            _ => Err(Failure::new(
                ErrorCode::Unauthorized,
                "missing or invalid token: send one with the scope `cluster:admin` from the \
                 configuration of this node, as `Authorization: Bearer <token>`",
            )),
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn only_tokens_with_the_scope_are_accepted() {
        let config: Config = toml::from_str(
            r#"
            [[workspace]]
            name = "shop"
            [[workspace.token]]
            name = "operator"
            token = "operator-token"
            previous_tokens = ["previous-token"]
            scopes = ["cluster:admin"]
            [[workspace.token]]
            name = "other"
            token = "other-token"
            scopes = ["admin", "export"]
            "#,
        )
        .unwrap();
        let auth = BootstrapAuth::of(&config);
        let check = |authorization: &str, expected: bool| {
            let mut headers = HeaderMap::new();
            if !authorization.is_empty() {
                headers.insert("authorization", authorization.parse().unwrap());
            }
            assert_eq!(auth.require(&headers).is_ok(), expected, "{authorization}");
        };
        check("Bearer operator-token", true);
        check("Bearer previous-token", true);
        check("Bearer operator-toke", false);
        check("Bearer operator-tokem", false);
        check("Bearer other-token", false);
        check("", false);
    }
}
