//! Warnings about secrets: published ones that are valid, and a file that is behind the cluster.
//!
//! - No warning shows a secret.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_access::{Scope, Workspace, now};
use acquaint_api::WarningBody;
use acquaint_config::{Config, PUBLISHED_WORKSPACE_SECRET, WorkspaceConfig};
use acquaint_profile::WorkspaceSecret;
use acquaint_replica::changed_secrets;
use acquaint_storage::KeyDigest;
use acquaint_storage::command::ConfiguredKeys;
use acquaint_storage::row::{AccessKeyRow, AccessRight};

use crate::Node;
use crate::startup::follow_file::{has_removed_secret, whole_file};

/// The code of a valid secret that an example publishes.
const PUBLISHED: &str = "published_secret";
/// The code of a file that says something else than the cluster does.
const FILE_DIFFERS: &str = "file_differs";
/// The code of a secret of the file that the cluster does not accept.
const NOT_ACCEPTED: &str = "secret_not_accepted";

type Keys = [(KeyDigest, AccessKeyRow)];

impl Node {
    /// Logs and returns the warnings about the secrets of all workspaces.
    pub(crate) fn warn_of_secrets(&self) -> Vec<WarningBody> {
        let warnings = self.secret_warnings(&self.local.workspaces().all());
        for WarningBody { code, message, advice, .. } in &warnings {
            tracing::warn!(code, "{message} {advice}");
        }
        if self.is_locked_out() {
            tracing::warn!(
                "requests need a key, and no valid token can manage keys: declare one in the \
                 configuration, or start with `acquaint serve --recover-keys`"
            );
        }
        warnings
    }

    /// Whether neither the file nor a token manages the keys of a closed cluster.
    fn is_locked_out(&self) -> bool {
        let can_create = |row: &AccessKeyRow| {
            matches!(&row.right, AccessRight::Token(scopes) if Scope::can_create_keys(scopes))
                && row.is_valid(now().0)
        };
        let workspaces = self.local.workspaces();
        !workspaces.are_open()
            && self.issuer.is_none()
            && self.local.config().is_open()
            && !workspaces.all_access_keys().values().any(can_create)
    }

    /// The warnings about the secrets of these workspaces.
    pub(crate) fn secret_warnings(&self, workspaces: &[Arc<Workspace>]) -> Vec<WarningBody> {
        let file = Arc::clone(&self.reloads.lock().latest);
        let published = BTreeSet::from_iter(file.published_digests());
        workspaces.iter().flat_map(|one| self.warnings_of(one, &file, &published)).collect()
    }

    fn warnings_of(
        &self,
        workspace: &Workspace,
        file: &Config,
        published: &BTreeSet<KeyDigest>,
    ) -> Vec<WarningBody> {
        let (name, now_ms) = (&workspace.name, now().0);
        let known = self.local.workspaces().access_keys(workspace.id).into_iter();
        let valid = Vec::from_iter(known.filter(|(_, row)| row.is_valid(now_ms)));
        let mut warnings = published_keys(name, &valid, published);
        if workspace.secret == WorkspaceSecret::new(PUBLISHED_WORKSPACE_SECRET) {
            warnings.push(WarningBody::new(
                PUBLISHED,
                format!(
                    "Workspace `{name}` has the published `secret` of the example, so anybody can \
                     compute the hashes of its identifiers."
                ),
                "It cannot change. Import the data into a new workspace without a `secret`.",
            ));
        }
        let Some(configured) = file.workspaces.iter().find(|one| one.name == *name) else {
            return warnings;
        };
        warnings.extend(published_connectors(configured));
        warnings.extend(self.differences(workspace, file, &valid));
        // A start fails for this reason, so only a reload gets here.
        if configured
            .secret_bytes()
            .is_some_and(|own| WorkspaceSecret::new(own) != workspace.secret)
        {
            warnings.push(WarningBody::new(
                FILE_DIFFERS,
                format!(
                    "The file has another `secret` for workspace `{name}`, which cannot change."
                ),
                "Restore it or remove it from the file, or else the next start fails.",
            ));
        }
        warnings
    }

    /// The keys that a command or the file of another node has changed.
    fn differences(&self, workspace: &Workspace, file: &Config, valid: &Keys) -> Vec<WarningBody> {
        // A member without keys in its file leaves them to the others.
        if file.is_open() {
            return Vec::new();
        }
        let known = self.local.workspaces().all_access_keys();
        let is_valid = |digest: &KeyDigest| valid.iter().any(|(other, _)| other == digest);
        let name = &workspace.name;
        let mut warnings = Vec::new();
        for key in whole_file(self, workspace, file) {
            let id = key.id.clone();
            let is_accepted = key.secrets.iter().all(|(digest, _)| is_valid(digest));
            let is_removed = has_removed_secret(&key, &known);
            let alone = ConfiguredKeys { keys: vec![key], at_ms: now().0 };
            if is_removed {
                warnings.push(WarningBody::new(
                    NOT_ACCEPTED,
                    format!(
                        "The file has a secret of the key `{id}` of workspace `{name}` that a \
                         later file has removed."
                    ),
                    "Use that file, or put a new secret into this one, and reload.",
                ));
            } else if !changed_secrets(&known, &alone).is_ok_and(|changed| changed.is_empty()) {
                warnings.push(WarningBody::new(
                    FILE_DIFFERS,
                    format!(
                        "The key `{id}` of workspace `{name}` is not as the file of this node has \
                         it, because the file of another node has changed it."
                    ),
                    "Give all nodes the same file, and run `acquaint config reload` on each.",
                ));
            } else if !is_accepted {
                warnings.push(WarningBody::new(
                    NOT_ACCEPTED,
                    format!(
                        "The file has a secret of the key `{id}` of workspace `{name}` that a \
                         command has revoked or rotated."
                    ),
                    "Put a valid or a new secret into the file, or remove the key there.",
                ));
            }
        }
        warnings
    }
}

fn published_keys(
    workspace: &str,
    valid: &Keys,
    published: &BTreeSet<KeyDigest>,
) -> Vec<WarningBody> {
    let warning = |id| {
        let message = format!(
            "The key `{id}` of workspace `{workspace}` accepts a published secret, such as one \
             with `change-me`. Anybody who reaches a node can use it."
        );
        let advice = format!(
            "Replace it in the file and run `acquaint config reload`, or run \
             `acquaint key rotate {id} --overlap 0s`."
        );
        WarningBody::new(PUBLISHED, message, advice)
    };
    let found = valid.iter().filter(|(digest, _)| published.contains(digest));
    let ids: BTreeSet<&str> = found.map(|(_, row)| row.id.as_str()).collect();
    ids.into_iter().map(warning).collect()
}

fn published_connectors(workspace: &WorkspaceConfig) -> impl Iterator<Item = WarningBody> {
    workspace.published_connectors().map(|name| {
        let message = format!(
            "The connector `{name}` of workspace `{}` accepts a published secret, such as one \
             with `change-me`. Anybody who reaches a node can send through it.",
            workspace.name
        );
        let advice = "Replace it in the file of each node, and run `acquaint config reload`.";
        WarningBody::new(PUBLISHED, message, advice)
    })
}
