//! The secrets that our examples publish, and that therefore protect nothing.
//!
//! - A store is not founded with them if other machines can reach the node.
//! - A node with a store always starts: it must run for its secrets to be replaced.

use std::net::SocketAddr;

use acquaint_storage::KeyDigest;

use crate::config::{Config, is_loopback};
use crate::{ConfigError, Secret, WorkspaceConfig};

/// The part by which an example marks a secret.
const MARK: &str = "change-me";

/// The secrets in the examples of every release. The registry has only digests, in which the mark
/// cannot be seen.
const EXAMPLES: [&str; 10] = [
    "0000000000000000000000000000000000000000000000000000000000000000",
    "0000000000000000000000000000change-me",
    "admin-0000-change-me",
    "agent-0000-change-me",
    "operator-0000-change-me",
    "replace-with-the-signing-secret",
    "server-0000-change-me",
    "the signing secret that the system shows",
    "web-0000-change-me",
    "web-0001-change-me",
];

/// The workspace secret of the examples.
pub const PUBLISHED_WORKSPACE_SECRET: [u8; 32] = [0; 32];

impl Secret {
    /// Whether it is the secret of an example, or still has the mark of one.
    pub fn is_published(&self) -> bool {
        EXAMPLES.contains(&self.expose()) || self.expose().to_ascii_lowercase().contains(MARK)
    }
}

impl WorkspaceConfig {
    /// The names of the connectors that accept a published secret.
    pub fn published_connectors(&self) -> impl Iterator<Item = &str> {
        self.connectors.iter().filter_map(|one| {
            let mut secrets =
                std::iter::once(&one.secret).chain(&one.previous_secrets).chain(&one.verify_token);
            secrets.any(Secret::is_published).then_some(one.name.as_str())
        })
    }

    /// The settings with a published secret, in words.
    fn published_settings(&self) -> Vec<String> {
        let mut found = Vec::new();
        if self.secret.iter().any(Secret::is_published) {
            found.push("`secret`".to_owned());
        }
        if self.identity_secrets.iter().any(Secret::is_published) {
            found.push("`identity_secrets`".to_owned());
        }
        let keys = self.write_keys.iter().filter(|one| one.valid_keys().any(Secret::is_published));
        found.extend(keys.map(|key| format!("write key `{}`", key.name)));
        let tokens = self.tokens.iter().filter(|one| one.valid_tokens().any(Secret::is_published));
        found.extend(tokens.map(|token| format!("token `{}`", token.author())));
        found.extend(self.published_connectors().map(|name| format!("connector `{name}`")));
        found
    }
}

impl Config {
    /// The digests of the keys that count as published: those of the examples, and those with the
    /// mark in this configuration.
    pub fn published_digests(&self) -> Vec<KeyDigest> {
        let own = self.workspaces.iter().flat_map(WorkspaceConfig::credentials);
        let own = own.filter(|secret| secret.is_published()).map(Secret::expose);
        own.chain(EXAMPLES).map(KeyDigest::of).collect()
    }

    /// A sentence that names the settings with published secrets, if there are any.
    pub fn published_secrets(&self) -> Option<String> {
        let of_workspace = |workspace: &WorkspaceConfig| {
            let found = workspace.published_settings().join(", ");
            (!found.is_empty()).then(|| format!("{found} of workspace `{}`", workspace.name))
        };
        let found: Vec<String> = self.workspaces.iter().filter_map(of_workspace).collect();
        (!found.is_empty()).then(|| {
            format!(
                "the configuration has published secrets, such as those with `{MARK}` ({})",
                found.join("; ")
            )
        })
    }

    /// Checks that a new store can begin with the secrets of this configuration.
    pub fn check_founding(&self) -> Result<(), ConfigError> {
        let (Some((key, address)), Some(published)) = (self.reachable(), self.published_secrets())
        else {
            return Ok(());
        };
        let message = format!(
            "cannot create a store: {address} is reachable from other machines, and {published}: \
             replace each with the output of `openssl rand -hex 32`, or a connector's with the \
             secret that its system shows"
        );
        Err(ConfigError::Conflict { key, message })
    }

    /// The same check, unless the data directory has a store.
    pub fn check_first_start(&self) -> Result<(), ConfigError> {
        if self.data_dir.join("db").exists() { Ok(()) } else { self.check_founding() }
    }

    /// The first address that other machines can reach, with its key.
    fn reachable(&self) -> Option<(&'static str, SocketAddr)> {
        let listeners = [
            ("listen", Some(self.listen)),
            ("cluster.peer_listen", self.cluster.peer_listen()),
            ("http.health_listen", self.http.health_listen()),
        ];
        let mut bound = listeners.into_iter().filter_map(|(key, address)| Some((key, address?)));
        bound.find(|(_, address)| !is_loopback(address.ip()))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::path::Path;

    use acquaint_testing::repository;

    use super::*;

    fn founding(top: &str, workspace: &str) -> Result<(), String> {
        let text = format!("{top}\n[[workspace]]\nname = 'shop'\n{workspace}");
        let config: Config = toml::from_str(&text).unwrap();
        config.check_founding().map_err(|error| error.to_string())
    }

    #[test]
    fn every_published_setting_is_refused_on_every_reachable_address() {
        let token = |keys| format!("token = [{{ name = 't', scopes = [], {keys} }}]");
        let key = |keys| format!("write_key = [{{ name = 'k', {keys} }}]");
        let connector = |keys| format!("connector = [{{ name = 'c', {keys} }}]");
        for (workspace, setting) in [
            (format!("secret = '{}'", "0".repeat(64)), "`secret`"),
            (format!("identity_secrets = ['{}']", EXAMPLES[1]), "`identity_secrets`"),
            (token("token = 'mine-CHANGE-ME-1'"), "token `t`"),
            (token("token = 'our-own-1', previous_tokens = ['change-me']"), "token `t`"),
            (key("key = 'web-0001-change-me'"), "write key `k`"),
            (key("key = 'our-own-1', previous_keys = ['change-me']"), "write key `k`"),
            (connector("secret = 'replace-with-the-signing-secret'"), "connector `c`"),
            (connector("secret = 'our-own-1', previous_secrets = ['change-me']"), "connector `c`"),
            (connector("secret = 'our-own-1', verify_token = 'change-me'"), "connector `c`"),
        ] {
            for top in [
                "listen = '0.0.0.0:8080'",
                "listen = '[::]:8080'",
                "cluster.peer_listen = '192.0.2.1:7400'",
                "http.health_listen = '0.0.0.0:8079'",
            ] {
                let error = founding(top, &workspace).unwrap_err();
                assert!(error.starts_with(top.split(' ').next().unwrap()), "{error}");
                assert!(error.contains(&format!("({setting} of workspace `shop`)")), "{error}");
                assert!(error.contains("openssl rand -hex 32"), "{error}");
            }
            for top in ["", "listen = '[::1]:8080'", "cluster.peer_listen = '127.0.0.2:7400'"] {
                assert_eq!(founding(top, &workspace), Ok(()));
            }
        }
        assert_eq!(founding("listen = '0.0.0.0:8080'", &token("token = 'our-own-1'")), Ok(()));
    }

    /// The texts that the files under a path give to the keys of secrets.
    fn example_secrets(path: &Path, found: &mut Vec<String>) {
        const KEYS: &str = "key previous_keys token previous_tokens secret previous_secrets \
                            identity_secrets verify_token";
        if path.is_dir() {
            let entries = std::fs::read_dir(path).unwrap();
            return entries.for_each(|entry| example_secrets(&entry.unwrap().path(), found));
        }
        // Pictures are no text.
        for line in std::fs::read_to_string(path).unwrap_or_default().lines() {
            if let Some((key, value)) = line.trim_start_matches("#: ").split_once(" = ")
                && KEYS.split(' ').any(|known| known == key)
                && let Some(text) = value.trim_start_matches('[').strip_prefix('"')
            {
                found.extend(text.split('"').next().map(str::to_owned));
            }
        }
    }

    #[test]
    fn the_list_has_the_secret_of_every_example() {
        let mut found = Vec::new();
        for path in ["README.md", "config", "deploy", "docs"] {
            example_secrets(&repository().join(path), &mut found);
        }
        assert!(found.len() >= EXAMPLES.len(), "{found:?}");
        found.retain(|secret| !EXAMPLES.contains(&secret.as_str()));
        assert_eq!(found, [""; 0]);
    }
}
