//! The finished store with all groups, from which each node gets its own.
//!
//! Every node's store is a copy of some of its groups, and all logs begin at one index. The
//! replicas are therefore equal.

use std::collections::BTreeMap;
use std::path::Path;

use acquaint_backup::{Handover, NewCluster, NodeRows, Offline, relocate};
use acquaint_config::Config;
use acquaint_storage::row::FeedCursor;
use acquaint_storage::{GroupId, Store, StoreOptions};
use tokio::runtime::Handle;

use crate::Error;
use crate::directories::remove_folder;
use crate::old::OldStore;
use crate::progress::Progress;
use crate::settle::{Findings, Report, settle};

/// A store with all groups, on which no node runs. Its methods block.
pub(crate) struct Whole {
    offline: Offline,
    config: Config,
    progress: Progress,
}

impl Whole {
    /// Opens or creates a store with the cache and the minimum of free space of a node.
    pub(crate) fn open_store(folder: &Path, config: &Config) -> Result<Store, Error> {
        Ok(Store::open(&StoreOptions {
            cache_bytes: usize::try_from(config.cache_bytes).unwrap_or(usize::MAX),
            free_bytes_min: config.disk_free_bytes_min,
            ..StoreOptions::new(folder)
        })?)
    }

    /// Finishes a built store by a node without network. The store must have no rows about nodes.
    /// `alone` is a cluster of one node with its groups.
    pub(crate) fn settle(
        built: Offline,
        alone: &NewCluster,
        config: &Config,
        findings: Findings,
        copies: &BTreeMap<GroupId, &OldStore>,
        progress: &Progress,
    ) -> Result<(Self, Report), Error> {
        progress.report("opt-outs and the report", 0, 1);
        let store = built.store.clone();
        let handover = Handover::after(&built.applied);
        built.form_cluster(alone, &handover)?;
        let config = Config {
            // The node must not open the derived folders of the old data.
            data_dir: store.path().to_owned(),
            anchors_groups: alone.slot_map.anchors_groups,
            identity_groups: alone.slot_map.identity_groups,
            ..config.clone()
        };
        let report = Handle::current().block_on(settle(&store, &config, findings, copies))?;
        let mut applied = FeedCursor::default();
        for group in alone.slot_map.groups() {
            applied.set(group, store.view().applied(group)?);
        }
        let mut offline = Offline::new(store, alone.slot_map, applied)?;
        // The nodes begin with empty outboxes, so identity must have all evidence now.
        offline.drain_outboxes()?;
        Ok((Self { offline, config, progress: progress.clone() }, report))
    }

    /// Tells the registry of the nodes that get the stores.
    pub(crate) fn set_nodes(&self, nodes: NodeRows) -> Result<(), Error> {
        Ok(self.offline.put_nodes(nodes)?)
    }

    /// Writes the store of the node of `cluster` into an empty folder. It is durable afterwards.
    pub(crate) fn write_node(&self, cluster: &NewCluster, folder: &Path) -> Result<(), Error> {
        let store = Self::open_store(folder, &self.config)?;
        let held = cluster.held();
        for (done, group) in (0..).zip(&held) {
            self.progress.report("the stores of the nodes", done, held.len() as u64);
            store.copy_group(&self.offline.store, *group, &cluster.slot_map)?;
        }
        let applied = &self.offline.applied;
        let node = Offline::new(store, cluster.slot_map, applied.clone())?;
        Ok(node.form_cluster(cluster, &Handover::after(applied))?)
    }

    /// Closes the store, and moves the files of the report into a directory.
    pub(crate) fn keep_report(self, directory: &Path) -> Result<(), Error> {
        let folder = self.offline.store.path().to_owned();
        drop(self);
        remove_folder(&directory.join(Report::DIRECTORY))?;
        Ok(relocate(Report::DIRECTORY, &folder, directory)?)
    }
}
