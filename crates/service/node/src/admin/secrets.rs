//! Warnings about secrets: published ones that are valid, and edits of the file without effect.
//!
//! - The registry decides which keys are valid. The file was only their first source.
//! - No warning shows a secret.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_access::{Workspace, now};
use acquaint_api::WarningBody;
use acquaint_config::{Config, PUBLISHED_WORKSPACE_SECRET, WorkspaceConfig};
use acquaint_profile::WorkspaceSecret;
use acquaint_storage::KeyDigest;
use acquaint_storage::row::AccessKeyRow;

use crate::Node;
use crate::startup::provision::access_keys;

/// The code of a valid secret that an example publishes.
const PUBLISHED: &str = "published_secret";
/// The code of a secret that is still valid, although the file no longer has it.
const STILL_VALID: &str = "old_secret_valid";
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
        warnings
    }

    /// The warnings about the secrets of these workspaces.
    pub(crate) fn secret_warnings(&self, workspaces: &[Arc<Workspace>]) -> Vec<WarningBody> {
        let file = Arc::clone(&self.reloads.lock().latest);
        // The configuration in force still has the keys of the start.
        let published = [file.published_digests(), self.local.config().published_digests()];
        let published = BTreeSet::from_iter(published.concat());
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
        let (valid, ended): (Vec<_>, Vec<_>) = known.partition(|(_, row)| row.is_valid(now_ms));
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
        warnings.extend(differences(name, &valid, &ended, &access_keys(workspace.id, configured)));
        // A start fails for this reason, so only a reload gets here.
        if configured
            .secret_bytes()
            .is_some_and(|own| WorkspaceSecret::new(own) != workspace.secret)
        {
            warnings.push(WarningBody::new(
                STILL_VALID,
                format!(
                    "The old `secret` of workspace `{name}` is still valid, and cannot change."
                ),
                "Restore it or remove it from the file, or else the next start fails.",
            ));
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
        WarningBody::new(PUBLISHED, message, how_to_end(id))
    };
    ids(valid, |digest, _| published.contains(digest)).into_iter().map(warning).collect()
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

/// The differences between the valid secrets of a workspace and those of the file.
fn differences(workspace: &str, valid: &Keys, ended: &Keys, configured: &Keys) -> Vec<WarningBody> {
    // A file without keys leaves them all to `acquaint key`.
    if configured.is_empty() {
        return Vec::new();
    }
    let has = |keys: &Keys, digest: &KeyDigest| keys.iter().any(|(other, _)| other == digest);
    let refused = ids(configured, |digest, _| !has(valid, digest));
    // A file with a secret that has ended is only behind the cluster.
    let edited = ids(configured, |digest, _| !has(valid, digest) && !has(ended, digest));
    let old = ids(valid, |digest, row| {
        // A key of `acquaint key` need not be in the file, and an overlap ends by itself.
        let was_in_file = row.created_ms.is_none() && row.expires_ms.is_none();
        !has(configured, digest) && (was_in_file || edited.contains(row.id.as_str()))
    });
    let still_valid = |id: &&str| {
        let effect = match refused.contains(id) {
            true => "the one in the file is not, also after a restart",
            false => "removing it from the file does not end it",
        };
        let message = format!(
            "The old secret of the key `{id}` of workspace `{workspace}` is still valid, and \
             {effect}. The cluster imports keys only once."
        );
        WarningBody::new(STILL_VALID, message, how_to_end(id))
    };
    let not_accepted = |id: &&str| {
        let message = format!(
            "The key `{id}` of workspace `{workspace}` is in the configuration, but the cluster \
             does not accept it."
        );
        let advice = "Give the file its present secret, or remove it there. `acquaint key import` \
                      creates a key that is new.";
        WarningBody::new(NOT_ACCEPTED, message, advice)
    };
    old.iter().map(still_valid).chain(refused.difference(&old).map(not_accepted)).collect()
}

/// The ids of the keys with a secret that meets a condition.
fn ids(keys: &Keys, meets: impl Fn(&KeyDigest, &AccessKeyRow) -> bool) -> BTreeSet<&str> {
    let found = keys.iter().filter(|(digest, row)| meets(digest, row));
    found.map(|(_, row)| row.id.as_str()).collect()
}

fn how_to_end(id: &str) -> String {
    format!(
        "End it with `acquaint key rotate {id} --overlap 0s`, which prints the new secret for \
         clients and the file, or with `acquaint key revoke {id}`."
    )
}
