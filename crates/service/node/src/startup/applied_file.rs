//! The record of the configuration that a node has applied last.
//!
//! - It tells an edit from a file that is only behind the cluster.
//! - It belongs to one node and one generation of its data, so a restore begins without one.
//! - It has only digests.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

use acquaint_config::{Config, WorkspaceConfig};
use acquaint_error::Error;
use acquaint_storage::row::{AccessKeyRow, NodeRow};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::follow_file::configured_keys;

/// The name of the record in the data directory.
const FILE: &str = "applied-config.json";

/// The digests of the settings that are state of the cluster, by workspace.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AppliedFile {
    node: String,
    workspaces: BTreeMap<String, Digests>,
}

/// The digests of the settings of one workspace.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Digests {
    pub(super) keys: BTreeMap<String, String>,
    pub(super) privacy: Option<String>,
    pub(super) quotas: [u64; 3],
}

impl AppliedFile {
    /// The record of a configuration.
    pub(crate) fn of(config: &Config, node: &NodeRow) -> Self {
        let workspaces = config.workspaces.iter().map(|one| (one.name.clone(), Digests::of(one)));
        Self { node: owner(node), workspaces: workspaces.collect() }
    }

    /// The record in a data directory, if this node has written one.
    pub(super) fn load(directory: &Path, node: &NodeRow) -> Result<Option<Self>, Error> {
        let path = directory.join(FILE);
        let unreadable = |error: &dyn std::error::Error| {
            Error::Configuration(format!(
                "cannot read {}: {error}; without this record, the next start applies all keys of \
                 the configuration",
                path.display()
            ))
        };
        let bytes = match fs::read(&path) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(unreadable(&error)),
        };
        let record: Self = serde_json::from_slice(&bytes).map_err(|error| unreadable(&error))?;
        Ok((record.node == owner(node)).then_some(record))
    }

    /// Replaces the record at once, so that a crash leaves a whole one.
    pub(crate) fn save(&self, directory: &Path) -> Result<(), Error> {
        let path = directory.join(FILE);
        let write = || {
            let new = path.with_extension("new");
            let mut file = File::create(&new)?;
            file.write_all(&serde_json::to_vec(self)?)?;
            file.sync_data()?;
            fs::rename(new, &path)?;
            File::open(directory)?.sync_all()
        };
        write().map_err(|error| {
            Error::Configuration(format!("cannot write {}: {error}", path.display()))
        })
    }

    /// The digests of a workspace. One that the file lacks has no settings.
    pub(super) fn workspace(&self, name: &str) -> &Digests {
        static NONE: Digests = Digests { keys: BTreeMap::new(), privacy: None, quotas: [0; 3] };
        self.workspaces.get(name).unwrap_or(&NONE)
    }

    /// Leaves out the workspaces whose settings could not be applied yet.
    pub(super) fn retain(&mut self, exists: impl Fn(&str) -> bool) {
        self.workspaces.retain(|name, _| exists(name));
    }
}

impl Digests {
    fn of(workspace: &WorkspaceConfig) -> Self {
        // A node that joins does not know the number of the workspace yet.
        let keys = configured_keys(AccessKeyRow::NO_WORKSPACE, workspace).into_iter();
        let keys = keys.map(|key| (key.id, digest(&serde_json::json!(key.secrets).to_string())));
        let quotas = workspace.quotas;
        Self {
            keys: keys.collect(),
            privacy: workspace.privacy.as_ref().map(|file| digest(file.text())),
            quotas: [
                quotas.messages_per_second.into(),
                quotas.lookups_per_second.into(),
                quotas.stored_bytes,
            ],
        }
    }
}

fn owner(node: &NodeRow) -> String {
    format!("{}-{}-{}", HEXLOWER.encode(&node.cluster), node.generation, node.node)
}

fn digest(text: &str) -> String {
    HEXLOWER.encode(&Sha256::digest(text))
}
