//! The identity of a node: its id and its cluster, which belong to the data directory.
//!
//! ```text
//! single node (no peer_listen)  first start ─► node 1 of a cluster of its own
//! configured for a cluster      first start ─► unjoined ─┬─ init ─► node 1 of a new cluster
//!                                                        └─ join ─► the node that was admitted
//! ```
//!
//! - It is written before any group starts, and only its number of identity groups can change. A
//!   directory that was wiped belongs to another node.
//! - The cluster id is random, so nodes of different clusters refuse each other.

use std::collections::BTreeMap;
use std::net::TcpListener;

use acquaint_api::cluster::ClusterBody;
use acquaint_config::Config;
use acquaint_error::Error;
use acquaint_replica::members::{FIRST_NODE, members};
use acquaint_replica::version::PROGRAM;
use acquaint_storage::command::COMMANDS;
use acquaint_storage::row::NodeRow;
use acquaint_storage::{SlotMap, Store, StoreOptions};
use data_encoding::HEXLOWER;
use rand::RngExt;

use super::applied_file::AppliedFile;
use crate::admin::admission::AdmittedNode;
use crate::{OpenFiles, StartupError};

/// A node that is configured for a cluster, with a data directory that belongs to none yet.
pub struct UnjoinedNode {
    store: Store,
    config: Box<Config>,
    /// Its identity if it forms a cluster.
    first: NodeRow,
}

impl UnjoinedNode {
    /// Opens the data directory. None if it belongs to a cluster, or the node is a single one.
    pub fn open(config: &Config) -> Result<Option<Self>, Error> {
        if config.cluster.is_alone() {
            return Ok(None);
        }
        let store = open_store(config)?;
        if store.node()?.is_some() {
            return Ok(None);
        }
        if config.is_open() {
            config.check_open().map_err(Error::Configuration)?;
        }
        can_listen(config)?;
        // A wrong certificate must not appear only when the node joins.
        config.check_certificates().map_err(StartupError::from)?;
        if let Some(published) = config.published_secrets() {
            tracing::warn!("{published}: replace each with the output of `openssl rand -hex 32`");
        }
        Ok(Some(Self { store, config: Box::new(config.clone()), first: first(config) }))
    }

    /// The status of the node.
    pub fn describe(&self) -> ClusterBody {
        let hint = "this node belongs to no cluster yet: form one with `acquaint cluster init`, or join one with `acquaint cluster join`";
        ClusterBody {
            cluster: None,
            node: None,
            peer_address: Some(self.config.cluster.peer_address.clone()),
            http_address: Some(self.config.cluster.http_address.clone()),
            program: PROGRAM.to_owned(),
            formed: false,
            ready: false,
            commands: COMMANDS,
            read_replica: self.config.cluster.read_replica,
            layout: None,
            problems: vec![hint.to_owned()],
            nodes: Vec::new(),
            groups: Vec::new(),
        }
    }

    /// Makes it the first node of a new cluster.
    pub fn init(self) -> Result<(), Error> {
        if self.config.cluster.read_replica {
            return Err(Error::conflict(
                "a read replica cannot form a cluster: form it on another node, and join this one",
            ));
        }
        self.config.check_founding().map_err(|error| Error::conflict(error.to_string()))?;
        Ok(self.store.set_node(&self.first)?)
    }

    /// Makes it the node that a member has admitted.
    pub fn join(self, admitted: AdmittedNode) -> Result<(), Error> {
        // The cluster has its keys. The file of a new member is no edit of them, and can be old.
        AppliedFile::of(&self.config, &admitted.0).save(&self.config.data_dir)?;
        Ok(self.store.set_node(&admitted.0)?)
    }
}

/// Checks that the peer address can be bound. The transport binds it only after the node has
/// joined.
fn can_listen(config: &Config) -> Result<(), Error> {
    let Some(listen) = config.cluster.peer_listen() else {
        return Ok(());
    };
    match TcpListener::bind(listen) {
        Ok(_freed_at_once) => Ok(()),
        Err(source) => Err(StartupError::PeerListen { listen, source }.into()),
    }
}

/// The identity of this node. A single node forms its own cluster at the first start.
pub(super) fn node_row(store: &Store, config: &Config) -> Result<NodeRow, Error> {
    let mut row = match store.node()? {
        Some(row) => row,
        None if config.cluster.is_alone() => {
            // A refused start founds nothing. The next one would else count as that of an existing
            // store, which starts with any secrets.
            if config.is_open() {
                config.check_open().map_err(Error::Configuration)?;
            }
            config.check_founding().map_err(|error| Error::Configuration(error.to_string()))?;
            let row = first(config);
            store.set_node(&row)?;
            row
        }
        None => {
            return Err(Error::Configuration(
                "the data directory belongs to no cluster yet".to_owned(),
            ));
        }
    };
    check_groups(&row, config)?;
    let others = members(&store.view())?.len() > 1 || !row.peers.is_empty();
    if others && config.cluster.is_alone() {
        return Err(StartupError::FrozenSetting {
            setting: "cluster.peer_listen",
            detail: format!(
                "the data directory belongs to node {} of cluster {}, which has other nodes: set the address for them",
                row.node,
                HEXLOWER.encode(&row.cluster)
            ),
        }.into());
    }
    let (made, wanted) = (row.slot_map.identity_groups, config.identity_groups);
    if wanted > made {
        // All nodes must run the same groups, and only a first node forms one.
        if others || !row.is_first {
            return Err(StartupError::FrozenSetting {
                setting: "identity_groups",
                detail: format!(
                    "the cluster has {made}, the configuration {wanted}, and only a single node can add groups: set identity_groups = {made}, or restore a backup with `acquaint restore --identity-groups {wanted}`"
                ),
            }.into());
        }
        row.slot_map = row.slot_map.with_identity_groups(wanted);
        store.set_node(&row)?;
        tracing::info!(from = made, to = wanted, "added identity groups for new workspaces");
    }
    Ok(row)
}

pub(super) fn check_groups(row: &NodeRow, config: &Config) -> Result<(), Error> {
    let made = row.slot_map.anchors_groups;
    if made != config.anchors_groups {
        return Err(StartupError::FrozenSetting {
            setting: "anchors_groups",
            detail: format!(
                "the data directory has {made} groups, the configuration {}: set anchors_groups = {made}, or import into a new data_dir",
                config.anchors_groups
            ),
        }.into());
    }
    Ok(())
}

pub(super) fn first(config: &Config) -> NodeRow {
    NodeRow {
        cluster: rand::rng().random(),
        node: FIRST_NODE,
        slot_map: SlotMap::new(config.anchors_groups).with_identity_groups(config.identity_groups),
        peers: BTreeMap::new(),
        is_first: true,
        generation: 0,
    }
}

/// Opens the configured store.
pub(super) fn open_store(config: &Config) -> Result<Store, Error> {
    acquaint_backup::check_start(config)?;
    // The verifier begins the compactions.
    let store = Store::open(&StoreOptions { compacts: false, ..store_options(config) })?;
    super::private_data::restrict(&config.data_dir);
    Ok(store)
}

pub(super) fn store_options(config: &Config) -> StoreOptions {
    StoreOptions {
        cache_bytes: usize::try_from(config.cache_bytes).unwrap_or(usize::MAX),
        free_bytes_min: config.disk_free_bytes_min,
        open_files_max: OpenFiles::of_process().for_store(),
        ..StoreOptions::new(&config.data_dir)
    }
}
