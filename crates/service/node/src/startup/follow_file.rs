//! Brings the keys, privacy policies and quotas of the configuration into the registry, at a start
//! and at a reload.
//!
//! - A node applies what was edited since it has last applied its file, and what the cluster never
//!   had. A file that is only behind therefore undoes neither a command nor the edit of another node.
//! - A node without a record of its last file applies all keys, and removes those that it lacks.
//! - Only an edit brings a removed secret back. The file of a restore or of a new member is none.
//! - An edit that cannot be applied is an error.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_access::{Workspace, now};
use acquaint_config::{Config, QuotasConfig, Secret, TrustClass, WorkspaceConfig};
use acquaint_error::Error;
use acquaint_identity::Trust;
use acquaint_profile::{IdentitySecret, WorkspaceId};
use acquaint_replica::changed_secrets;
use acquaint_storage::command::{ConfiguredKey, ConfiguredKeys, RegistryCommand};
use acquaint_storage::row::{AccessKeyRow, AccessRight, QuotasRow};
use acquaint_storage::{Key, KeyDigest, Read};

use super::applied_file::AppliedFile;
use super::provision::register;
use crate::Node;

/// Applies the configuration that was read last, and lets each further reload do so.
pub(super) async fn begin_to_follow(node: &Node) -> Result<(), Error> {
    let mut is_following = node.is_following.lock().await;
    let file = Arc::clone(&node.reloads.lock().latest);
    follow_file(node, &file).await?;
    *is_following = true;
    Ok(())
}

/// Applies a configuration to the workspaces that exist. The caller holds [`Node::is_following`].
pub(crate) async fn follow_file(node: &Node, file: &Config) -> Result<(), Error> {
    let directory = node.local.config().data_dir.clone();
    let earlier = AppliedFile::load(&directory, node.local.row())?;
    // A node that never had a file, such as that of a restore drill, has removed nothing from it.
    if earlier.is_none() && file.workspaces.is_empty() && !node.local.workspaces().are_open() {
        return Ok(());
    }
    let mut present = AppliedFile::of(file, node.local.row());
    present.retain(|name| node.local.workspaces().by_name(name).is_some());
    let edits = Edits { node, file, earlier: earlier.as_ref(), present: &present };
    edits.apply_keys().await?;
    for configured in &file.workspaces {
        if let Some(workspace) = node.local.workspaces().by_name(&configured.name) {
            edits.apply_privacy_policy(workspace.id, configured).await?;
            edits.apply_quotas(workspace.id, configured).await?;
        }
    }
    // Last, so that a crash repeats the edits.
    if earlier.as_ref() == Some(&present) { Ok(()) } else { present.save(&directory) }
}

/// A configuration beside the one that the node has applied last.
struct Edits<'a> {
    node: &'a Node,
    file: &'a Config,
    earlier: Option<&'a AppliedFile>,
    present: &'a AppliedFile,
}

impl Edits<'_> {
    async fn apply_keys(&self) -> Result<(), Error> {
        let workspaces = self.node.local.workspaces();
        let known = workspaces.all_access_keys();
        let keys = workspaces.all().iter().flat_map(|one| self.edited_keys(one, &known)).collect();
        let edited = ConfiguredKeys { keys, at_ms: now().0 };
        // An edit is always proposed, because the keys of this node can be behind the registry.
        let is_applied = self.earlier.is_none()
            && changed_secrets(&known, &edited).is_ok_and(|changed| changed.is_empty());
        if edited.keys.is_empty() || is_applied {
            return Ok(());
        }
        edited.keys.iter().try_for_each(|key| self.check_new_purposes(key))?;
        let ids = Vec::from_iter(edited.keys.iter().map(|key| key.id.as_str())).join(", ");
        register(self.node, RegistryCommand::ConfigureAccessKeys(edited)).await?;
        tracing::info!(keys = ids, "applied keys of the configuration");
        Ok(())
    }

    /// Fails if a token gains a purpose that the policy lacks which a command has set. One that it
    /// had before passes, so that a later policy keeps no node from starting.
    fn check_new_purposes(&self, key: &ConfiguredKey) -> Result<(), Error> {
        let workspace = self.node.local.workspace(key.workspace)?;
        let configured = self.file.workspaces.iter().find(|one| one.name == workspace.name);
        // The reader of the file has checked its own policy. A first policy can still follow.
        if configured.is_none_or(|one| one.privacy.is_some()) || workspace.privacy.version() == 0 {
            return Ok(());
        }
        let known = self.node.local.workspaces().access_keys(key.workspace);
        let is_new = |purpose: &&String| {
            !known.iter().any(|(_, row)| row.id == key.id && row.purposes.contains(*purpose))
        };
        let mut new = key.secrets.iter().flat_map(|(_, row)| &row.purposes).filter(is_new);
        new.try_for_each(|purpose| workspace.privacy.check(purpose))
            .map_err(|reason| Error::Configuration(format!("invalid token `{}`: {reason}", key.id)))
    }

    fn edited_keys(
        &self,
        workspace: &Workspace,
        known: &BTreeMap<KeyDigest, AccessKeyRow>,
    ) -> Vec<ConfiguredKey> {
        let mut keys = whole_file(self.node, workspace, self.file);
        let Some(earlier) = self.earlier else {
            // Such a member leaves the keys to the files of the others.
            if self.file.is_open() && self.node.transport().is_some() {
                keys.clear();
            }
            keys.retain(|key| !has_removed_secret(key, known));
            return keys;
        };
        let earlier = &earlier.workspace(&workspace.name).keys;
        let present = &self.present.workspace(&workspace.name).keys;
        let own = known.values().filter(|row| row.workspace == workspace.id);
        let ids: BTreeSet<&str> = own.map(|row| row.id.as_str()).collect();
        let is_new = |key: &ConfiguredKey| {
            !ids.contains(key.id.as_str())
                && !key.secrets.iter().any(|(digest, _)| known.contains_key(digest))
        };
        keys.retain(|key| earlier.get(&key.id) != present.get(&key.id) || is_new(key));
        keys
    }

    async fn apply_privacy_policy(
        &self,
        workspace: WorkspaceId,
        configured: &WorkspaceConfig,
    ) -> Result<(), Error> {
        let Some(file) = &configured.privacy else {
            return Ok(());
        };
        let name = &configured.name;
        if let Some(known) = self.node.privacy_policy_row(workspace)? {
            let is_edited = match self.earlier {
                Some(earlier) => {
                    earlier.workspace(name).privacy != self.present.workspace(name).privacy
                }
                // No command has replaced a first policy.
                None => known.version == 1 && known.text != file.text(),
            };
            if !is_edited {
                if known.text != file.text() {
                    let path = file.path().display();
                    tracing::warn!(
                        workspace = %name,
                        "the privacy policy was set elsewhere, and differs from {path}: an edit of \
                         this file, or `acquaint privacy set {path}`, replaces it"
                    );
                }
                return Ok(());
            }
        }
        let text = file.text().to_owned();
        register(self.node, RegistryCommand::SetPrivacyPolicy { workspace, text }).await
    }

    async fn apply_quotas(
        &self,
        workspace: WorkspaceId,
        configured: &WorkspaceConfig,
    ) -> Result<(), Error> {
        let QuotasConfig { messages_per_second, lookups_per_second, stored_bytes } =
            configured.quotas;
        let quotas = QuotasRow { messages_per_second, lookups_per_second, stored_bytes };
        let name = &configured.name;
        let known = self.node.local.store().view().get::<QuotasRow>(&Key::Quotas { workspace })?;
        let is_edited = self.earlier.is_some_and(|earlier| {
            earlier.workspace(name).quotas != self.present.workspace(name).quotas
        });
        let is_set = quotas != QuotasRow::default();
        if is_edited || is_set && known.is_none() {
            return register(self.node, RegistryCommand::SetQuotas { workspace, quotas }).await;
        }
        if is_set && known != Some(quotas) {
            tracing::warn!(
                workspace = %name,
                "the quotas were set elsewhere, and differ from the configuration: an edit of it, or \
                 `acquaint cluster set-quotas {name}`, replaces them"
            );
        }
        Ok(())
    }
}

/// Whether a key has a secret that another file has removed, and so is older than that file.
pub(crate) fn has_removed_secret(
    key: &ConfiguredKey,
    known: &BTreeMap<KeyDigest, AccessKeyRow>,
) -> bool {
    key.secrets.iter().any(|(digest, _)| known.get(digest).is_some_and(AccessKeyRow::is_removed))
}

/// The keys of a workspace in a file, and without secrets those that only an earlier file had.
pub(crate) fn whole_file(node: &Node, workspace: &Workspace, file: &Config) -> Vec<ConfiguredKey> {
    let configured = file.workspaces.iter().find(|one| one.name == workspace.name);
    let mut keys = configured.map(|one| configured_keys(workspace.id, one)).unwrap_or_default();
    let mut ids: BTreeSet<String> = keys.iter().map(|key| key.id.clone()).collect();
    for (_, row) in node.local.workspaces().access_keys(workspace.id) {
        if row.is_configured() && ids.insert(row.id.clone()) {
            keys.push(ConfiguredKey { workspace: workspace.id, id: row.id, secrets: Vec::new() });
        }
    }
    keys
}

/// The keys of a workspace, as the configuration has them. Entries with one name are one key.
pub fn configured_keys(workspace: WorkspaceId, configured: &WorkspaceConfig) -> Vec<ConfiguredKey> {
    let mut keys: BTreeMap<String, Vec<_>> = BTreeMap::new();
    let all_purposes = BTreeSet::new();
    let mut add = |secret: &Secret, name: &str, right, purposes: &BTreeSet<String>| {
        let row = AccessKeyRow::new(workspace, name, right);
        let row = AccessKeyRow { purposes: purposes.clone(), ..row };
        keys.entry(name.to_owned()).or_default().push((KeyDigest::of(secret.expose()), row));
    };
    for entry in &configured.write_keys {
        let trust = match entry.trust {
            TrustClass::Public => Trust::Public,
            TrustClass::Server => Trust::Server,
        };
        let right = AccessRight::Write(trust);
        entry.valid_keys().for_each(|key| add(key, &entry.name, right.clone(), &all_purposes));
    }
    for entry in &configured.tokens {
        let scopes: BTreeSet<String> =
            entry.scopes.iter().map(|scope| scope.as_str().to_owned()).collect();
        let right = AccessRight::Token(scopes);
        let author = entry.author();
        let purposes = &entry.purposes;
        entry.valid_tokens().for_each(|token| add(token, &author, right.clone(), purposes));
    }
    for secret in &configured.identity_secrets {
        let right = AccessRight::VerifyLogins(IdentitySecret::new(secret.expose()));
        add(secret, "identity_secrets", right, &all_purposes);
    }
    keys.into_iter().map(|(id, secrets)| ConfiguredKey { workspace, id, secrets }).collect()
}
