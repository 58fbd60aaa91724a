//! Restores a backup. One of an earlier release is converted on the way.
//!
//! ```text
//! old base and entries ─► an old store ─► the conversion ─► the last steps of every restore
//! ```
//!
//! Two conversions of one backup can differ in their bytes. So one run writes the shares of all
//! nodes of a layout.

mod safeguards;
mod unpack;

use std::collections::BTreeMap;

use acquaint_backup::{
    Archive, NewCluster, NodeRows, PlacedCluster, RESTORING, RestoreOptions, RestorePlan, Restored,
    RestoredShare, Share, Staging, relocate,
};
use acquaint_config::Config;
use acquaint_storage::command::FIRST_COMMANDS;
use acquaint_storage::row::ErasureRow;
use tokio::task::spawn_blocking;

use crate::directories::remove_folder;
use crate::old::erasure::OldErasureRow;
use crate::old::{OldStore, value};
use crate::progress::Progress;
use crate::settle::Report;
use crate::whole::Whole;
use crate::{Error, build};

/// The address of a share that stands for all nodes.
const ALL_SHARES: &str = "all";

/// Restores a backup of any release. The report is that of its conversion, if it needed one.
///
/// `progress` gets the number of objects so far, and of all: first for the points, then for the
/// pages of a backup that needs no conversion.
pub async fn restore(
    archive: Archive,
    options: RestoreOptions,
    config: Config,
    mut progress: impl FnMut(u64, u64) + Send + 'static,
) -> Result<(Restored, Option<Report>), Error> {
    let plan = RestorePlan::read(archive, &options, &mut progress).await?;
    spawn_blocking(move || {
        if plan.commands() >= FIRST_COMMANDS {
            return Ok((plan.restore(&options, progress)?, None));
        }
        let (restored, report) = convert(plan, &options, &config)?;
        Ok((restored, Some(report)))
    })
    .await?
}

/// Decodes an object with erasures from the ledger of an earlier release. `None` for any other.
pub fn old_erasures(object: &[u8]) -> Result<Option<Vec<ErasureRow>>, acquaint_storage::Error> {
    const NAME: &str = "BackupErasures";
    const VERSION: u8 = 1;
    if object.first() != Some(&VERSION) {
        return Ok(None);
    }
    let rows = value::decode::<Vec<OldErasureRow>>(NAME, object).map_err(|error| {
        acquaint_storage::Error::Decode { name: NAME, version: VERSION, message: error.to_string() }
    })?;
    Ok(Some(rows.into_iter().map(ErasureRow::from).collect()))
}

fn convert(
    plan: RestorePlan,
    options: &RestoreOptions,
    config: &Config,
) -> Result<(Restored, Report), Error> {
    let placed = options.share.as_ref().map(|share| place(share, &plan)).transpose()?;
    let progress = Progress::default();
    let staging = Staging::begin(&options.data_dir, RESTORING)?;
    let unpacked = staging.path().join("old");
    unpack::unpack(&plan, &unpacked, &progress)?;

    let old = OldStore::open(&unpacked)?;
    let (old_map, _) = plan.base_groups();
    let copies = BTreeMap::from_iter(old_map.groups().into_iter().map(|group| (group, &old)));
    let store = Whole::open_store(&staging.path().join("whole"), config)?;
    let (mut offline, findings) = build::build(&copies, old_map, store, config, &progress)?;
    if plan.slot_map.anchors_groups != old_map.anchors_groups {
        offline.finish_refolds()?;
    }
    let later_safeguards = safeguards::after_the_point(&plan)?;
    let alone = NewCluster::single(plan.slot_map, plan.generation);
    let restored = plan.complete(&mut offline, &alone, NodeRows::default())?;
    safeguards::add_to_erasures(&mut offline, later_safeguards)?;
    let (whole, report) = Whole::settle(offline, &alone, config, findings, &copies, &progress)?;
    drop(old);
    remove_folder(&unpacked)?;

    let restored = match placed {
        Some(placed) => write_shares(&whole, placed, &staging, options, restored)?,
        None => {
            whole.write_node(&alone, &staging.path())?;
            staging.finish()?;
            restored
        }
    };
    whole.keep_report(&options.data_dir)?;
    Ok((restored, report))
}

/// Plans the layout of all nodes.
fn place(share: &Share, plan: &RestorePlan) -> Result<PlacedCluster, Error> {
    if share.address != ALL_SHARES {
        return Err(Error::Refused(format!(
            "cannot restore one share: the backup is of an earlier release, and is converted only \
             once; restore it on one machine with --share {ALL_SHARES}, and copy the shares to \
             their nodes"
        )));
    }
    let address = share.nodes.first().map(|node| node.address.clone()).unwrap_or_default();
    // The shares of another run must not pass for those of this cluster.
    let run: [u8; 16] = rand::random();
    Ok(Share { address, ..share.clone() }.plan(plan.slot_map, plan.generation, &run)?)
}

/// Writes the data directory of each node into a folder `node-<id>`.
fn write_shares(
    whole: &Whole,
    PlacedCluster { cluster, nodes, warnings }: PlacedCluster,
    staging: &Staging,
    options: &RestoreOptions,
    restored: Restored,
) -> Result<Restored, Error> {
    whole.set_nodes(nodes)?;
    let mut shares = Vec::new();
    for &node in cluster.addresses().keys() {
        let own = NewCluster { node, ..cluster.clone() };
        let folder = format!("node-{node}");
        whole.write_node(&own, &staging.path().join(&folder))?;
        shares.push(RestoredShare { folder: Some(folder), ..RestoredShare::of(&own) });
    }
    for folder in shares.iter().filter_map(|share| share.folder.as_ref()) {
        relocate(folder, &staging.path(), &options.data_dir)?;
    }
    Ok(Restored { cluster: cluster.name(), shares, warnings, ..restored })
}
