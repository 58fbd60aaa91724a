//! The permissions of a token.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A permission of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Scope {
    /// Send interactions.
    #[serde(rename = "ingest")]
    Ingest,
    /// Look up profiles.
    #[serde(rename = "profiles:read")]
    ProfilesRead,
    /// Look up profiles with masked identifiers. Without `profiles:read`, identifiers are masked in
    /// every other response, too.
    #[serde(rename = "profiles:masked")]
    ProfilesMasked,
    /// Look up profiles, and never follow a claim: a key that is only claimed gives nothing but
    /// its own messages. This also holds beside the two scopes above.
    #[serde(rename = "profiles:proved")]
    ProfilesProved,
    /// Follow the ids and sections of changed customers.
    #[serde(rename = "changes:read")]
    ChangesRead,
    /// List operator facts.
    #[serde(rename = "facts:read")]
    FactsRead,
    /// Add and undo operator facts.
    #[serde(rename = "facts:write")]
    FactsWrite,
    /// Export all data. Includes `changes:read`.
    #[serde(rename = "export")]
    Export,
    /// Import an export: messages with their source and trust, and facts with their author.
    #[serde(rename = "restore")]
    Restore,
    /// Erase customers, read the receipts, and set the retention.
    #[serde(rename = "erase")]
    Erase,
    /// Operate the node.
    #[serde(rename = "admin")]
    Admin,
    /// Read the audit log.
    #[serde(rename = "audit:read")]
    AuditRead,
    /// Create, list, rotate and revoke access keys with any scope of the workspace.
    #[serde(rename = "keys:admin")]
    KeysAdmin,
    /// Form, inspect and change the cluster. Includes `keys:admin`.
    #[serde(rename = "cluster:admin")]
    ClusterAdmin,
}

impl Scope {
    /// Every scope.
    pub const ALL: [Self; 14] = [
        Self::Ingest,
        Self::ProfilesRead,
        Self::ProfilesMasked,
        Self::ProfilesProved,
        Self::ChangesRead,
        Self::FactsRead,
        Self::FactsWrite,
        Self::Export,
        Self::Restore,
        Self::Erase,
        Self::Admin,
        Self::AuditRead,
        Self::KeysAdmin,
        Self::ClusterAdmin,
    ];

    /// The scopes of a caller who may do everything, as on loopback if no key is configured.
    pub fn unrestricted() -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().filter(|scope| *scope != Self::ProfilesProved)
    }

    /// Whether a token with these scopes can create access keys.
    pub fn can_create_keys<'a>(scopes: impl IntoIterator<Item = &'a String>) -> bool {
        let names = [Self::KeysAdmin.as_str(), Self::ClusterAdmin.as_str()];
        scopes.into_iter().any(|scope| names.contains(&scope.as_str()))
    }

    /// The name of the scope in the configuration.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Ingest => "ingest",
            Self::ProfilesRead => "profiles:read",
            Self::ProfilesMasked => "profiles:masked",
            Self::ProfilesProved => "profiles:proved",
            Self::ChangesRead => "changes:read",
            Self::FactsRead => "facts:read",
            Self::FactsWrite => "facts:write",
            Self::Export => "export",
            Self::Restore => "restore",
            Self::Erase => "erase",
            Self::Admin => "admin",
            Self::AuditRead => "audit:read",
            Self::KeysAdmin => "keys:admin",
            Self::ClusterAdmin => "cluster:admin",
        }
    }
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}
