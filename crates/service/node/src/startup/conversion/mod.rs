//! Converts a data directory of release 25b63bb at the start.
//!
//! ```text
//! old store ─► primary data ─► commands ─► a node without network, on a new store ─► exchange
//! ```
//!
//! - Today's state machines compute everything else. Identifiers and secrets stay the same, and so
//!   do the ids that are made from them.
//! - The result is the only node of a new cluster.
//! - The old store stays until the new one is complete. An interrupted conversion begins again.

mod peers;
mod rules;
mod transfer;

use std::time::Duration;

use acquaint_config::Config;
use acquaint_error::Error;
use acquaint_replica::Replica;
use acquaint_storage::legacy::{LegacyStore, Staging};
use acquaint_storage::{Store, StoreOptions};
use acquaint_transport::NodeId;

use super::bootstrap::{check_groups, first, open_store, store_options};
use super::open::adjust;
use crate::Node;

/// The timeout of one step. No client waits, and a failure would repeat all the work.
const STEP_MS_MAX: u64 = 300_000;
const CLOSE_POLL: Duration = Duration::from_millis(5);

/// Opens the configured store, after its conversion if it needs one.
pub(super) async fn open_converted(config: &Config) -> Result<Store, Error> {
    let store = open_store(config)?;
    let Some(old) = LegacyStore::read(&store)? else { return Ok(store) };
    drop(store);
    check_groups(&old.node, config)?;
    let listener = peers::check_stopped(&old, config).await?;
    let path = config.data_dir.display();
    tracing::info!(%path, "converting the data of release 25b63bb");
    tokio::select! {
        converted = Box::pin(convert(old, config)) => converted?,
        never = peers::answer(listener) => match never {},
    }
    tracing::info!(%path, "converted the data of release 25b63bb");
    open_store(config)
}

async fn convert(mut old: LegacyStore, config: &Config) -> Result<(), Error> {
    let staging = Staging::begin(&old.store)?;
    let mut config = Config { data_dir: staging.path(), ..config.clone() };
    config.ingest.wait_ms_max = STEP_MS_MAX;
    config.search.enabled = false;
    config.backup.url.clear();
    config.workspaces.iter_mut().for_each(|workspace| workspace.name_keys_by_place());
    // The commit syncs it.
    let new = Store::open(&StoreOptions { sync: false, ..store_options(&config) })?;
    let filled = fill(&mut old, &new, config).await;
    let released = async {
        while new.is_shared() {
            tokio::time::sleep(CLOSE_POLL).await;
        }
    };
    let released = tokio::time::timeout(Duration::from_millis(STEP_MS_MAX), released).await;
    let in_use = |_| Error::Inconsistent("the converted store is still in use".to_owned());
    if let Err(error) = filled.and(released.map_err(in_use)) {
        tracing::error!("the conversion has failed, and the old data is unchanged");
        drop(new);
        staging.discard()?;
        return Err(error);
    }
    Ok(staging.commit(old.store, new)?)
}

async fn fill(old: &mut LegacyStore, new: &Store, config: Config) -> Result<(), Error> {
    let row = first(&config);
    new.set_node(&row)?;
    let replica =
        Replica::start_on_tokio(NodeId(row.node), new.clone(), row.slot_map, &|options| {
            adjust(options, &config, &row, None);
            options.propose_timeout = Duration::from_millis(STEP_MS_MAX);
            options.disk_stall_max = options.propose_timeout;
            options.disk_stall_exit = options.propose_timeout * 2;
        })
        .await?;
    let node = Node::new(config, row, replica, None)?;
    let done = transfer::everything(old, &node).await;
    node.local.replica().shutdown().await;
    done
}

fn unexpected(outcome: &impl std::fmt::Debug) -> Error {
    Error::Inconsistent(format!("unexpected outcome in the conversion: {outcome:?}"))
}
