//! Restores a backup into an empty data directory.
//!
//! A lost object is an error that names what can still be restored. A restore never chooses an
//! earlier point because of one.

use std::path::PathBuf;

use acquaint_profile::Timestamp;
use acquaint_replica::delivery_of;
use acquaint_storage::command::AnnotatorRow;
use acquaint_storage::command::COMMANDS;
use acquaint_storage::row::{DeliveryRow, FeedCursor, WebhookFailure, WebhookRow};
use acquaint_storage::{GroupId, Key, KeyRange, SlotMap, Store, codec};
use futures::StreamExt;

use super::load::{OTHER_BASE, Source, still_restorable};
use super::new_cluster::{Handover, NewCluster};
use super::share::{RestoredShare, Share};
use super::staging::{Staging, check_empty};
use super::{all_rows, open_store};
use crate::archive::ledger::{Decisions, Dispensable};
use crate::archive::objects::{Base, Ledger, Point};
use crate::error::unless_lost;
use crate::{Archive, Error, Reapplied};

const WITHOUT_LEDGER: &str = "--skip-object with its name restores without its erasures or revocations of keys, and \
     --without-ledger without any";

/// The point to restore, and the form of the new cluster.
#[derive(Clone, Debug, Default)]
pub struct RestoreOptions {
    /// The new data directory.
    pub data_dir: PathBuf,
    /// The latest time of the point. By default the last point is restored.
    pub at: Option<Timestamp>,
    /// The base to begin with. By default it is the newest one before the point.
    pub base: Option<u64>,
    /// The number of anchors groups. By default it is that of the backup.
    pub anchors_groups: Option<u16>,
    /// The number of identity groups. It cannot be below that of the backup.
    pub identity_groups: Option<u16>,
    /// Their lowest number otherwise.
    pub identity_groups_min: u16,
    /// The share of a layout to restore. By default the node gets everything, and is alone.
    pub share: Option<Share>,
    /// Whether later erasures and revocations of access keys are left out.
    pub without_ledger: bool,
    /// The names of lost objects of the ledgers that are left out.
    pub skipped: Vec<String>,
}

/// The result of a restore.
#[derive(Clone, Debug)]
pub struct Restored {
    /// The id of the new cluster.
    pub cluster: String,
    /// The data has everything that was acknowledged before this time.
    pub time: Timestamp,
    /// The number of anchors groups.
    pub anchors_groups: u16,
    /// The number of webhooks, all of which are disabled.
    pub webhooks: u64,
    /// The effect of the ledgers.
    pub reapplied: Reapplied,
    /// The part of this node, if it has a share.
    pub share: Option<RestoredShare>,
}

/// The objects of a restore.
struct Plan {
    base: Base,
    points: Vec<Point>,
    time: Timestamp,
    decisions: Decisions,
    generation: u32,
}

/// Restores a backup. `progress` gets the number of objects so far, and of all: first for the
/// points, then for their pages.
pub async fn restore(
    archive: Archive,
    options: RestoreOptions,
    mut progress: impl FnMut(u64, u64) + Send + 'static,
) -> Result<Restored, Error> {
    check_empty(&options.data_dir)?;
    let plan = plan(&archive, &options, &mut progress).await?;
    tokio::task::spawn_blocking(move || build(&archive, plan, &options, progress)).await?
}

fn build(
    archive: &Archive,
    Plan { base, points, time, decisions, generation }: Plan,
    options: &RestoreOptions,
    progress: impl FnMut(u64, u64),
) -> Result<Restored, Error> {
    let map = new_map(base.slot_map, options)?;
    let end = points.last().unwrap_or(&base.point);
    let (cluster, share) = match &options.share {
        None => (NewCluster::single(map, generation), None),
        Some(share) => {
            let keys = codec::encode(&Ledger(decisions.keys.clone()));
            let mut content = vec![codec::encode(&base), codec::encode(end), keys];
            content.extend(decisions.erasures.iter().map(codec::encode));
            let (cluster, share) = share.plan(map, generation, &content.concat())?;
            (cluster, Some(share))
        }
    };
    let staging = Staging::begin(&options.data_dir)?;
    let source = Source { archive, base: &base, points: &points };
    let mut offline = source.load(&open_store(&staging.path())?, &cluster, progress)?;
    let handover = if share.is_some() {
        let mut handover = Handover::after(&end.indexes);
        offline.hand_over(map, &mut handover)?;
        handover
    } else {
        offline.drain_outboxes()?;
        Handover::after(&offline.applied)
    };
    let anchors_groups = map.anchors_groups;
    if anchors_groups != base.slot_map.anchors_groups {
        offline.regroup(&cluster)?;
    }
    let reapplied = offline.reapply(decisions)?;
    offline.pause_retention()?;
    reset_annotators(&offline)?;
    let webhooks = disable_webhooks(&offline.store, end.time)?;
    let cluster = offline.form_cluster(cluster, &handover)?;
    staging.finish()?;
    Ok(Restored { cluster, time, anchors_groups, webhooks, reapplied, share })
}

/// The groups of the new cluster. A node that joins expects the first version of the map.
fn new_map(old: SlotMap, options: &RestoreOptions) -> Result<SlotMap, Error> {
    let had = old.identity_groups;
    let wanted = options.identity_groups.unwrap_or(had.max(options.identity_groups_min));
    if wanted < had {
        return Err(Error::Refused(format!(
            "cannot restore with --identity-groups {wanted}: the backup has {had}, and a workspace \
             keeps its group"
        )));
    }
    Ok(SlotMap::new(options.anchors_groups.unwrap_or(old.anchors_groups))
        .with_identity_groups(wanted))
}

async fn plan(
    archive: &Archive,
    options: &RestoreOptions,
    progress: impl FnMut(u64, u64),
) -> Result<Plan, Error> {
    let head = match (archive.head().await, options.at) {
        (head, Some(_)) => unless_lost(head)?,
        (head, None) => Some(head.map_err(|error| error.advised("--at restores without it"))?),
    };
    let at = options.at.unwrap_or(Timestamp::MAX);
    let bases = match options.base {
        Some(chosen) => vec![chosen],
        None => archive.expected_bases(head.as_ref()).await?,
    };
    let base = newest_base(archive, bases, at).await?;
    let last = archive.last_number(head.as_ref()).await?.max(base.point.number);
    let points = points_until(archive, &base, last, at, progress).await?;
    let end = points.last().unwrap_or(&base.point);
    if end.commands > COMMANDS {
        return Err(Error::Refused(format!(
            "the backup has commands of version {}, and this program knows {COMMANDS}: restore it \
             with a newer program",
            end.commands
        )));
    }
    let decisions = match options.without_ledger {
        true => Decisions { unread: vec!["--without-ledger".to_owned()], ..Decisions::default() },
        false => decisions(archive, end, &options.skipped).await?,
    };
    let generation = archive.next_generation().await?;
    let head = head.filter(|head| head.point == end.number);
    let time = head.map_or(end.time, |head| head.time.min(at));
    Ok(Plan { base, points, time, decisions, generation })
}

async fn newest_base(archive: &Archive, bases: Vec<u64>, at: Timestamp) -> Result<Base, Error> {
    let mut error = archive.no_base();
    for number in bases.into_iter().rev() {
        let base = archive.base(number).await.map_err(|error| error.advised(OTHER_BASE))?;
        let first = base.point.time;
        if first <= at {
            return Ok(base);
        }
        error =
            Error::Refused(format!("there is no restore point before {at}: the first is {first}"));
    }
    Err(error)
}

/// The points from a base up to a time, or up to a gap.
async fn points_until(
    archive: &Archive,
    base: &Base,
    last: u64,
    at: Timestamp,
    mut progress: impl FnMut(u64, u64),
) -> Result<Vec<Point>, Error> {
    let mut read =
        archive.read::<Point>((base.after + 1..=last).map(|one| archive.point_name(one)));
    let mut points = Vec::new();
    while let Some(point) = read.next().await {
        let point = point.map_err(|error| error.advised(&still_restorable(base, points.last())))?;
        if point.chain != base.point.chain || (point.number > base.point.number && point.time > at)
        {
            break;
        }
        let is_last = point.number >= base.point.number && point.time == at;
        points.push(point);
        progress(points.len() as u64, last - base.after);
        if is_last {
            break;
        }
    }
    Ok(points)
}

/// The decisions that a point may lack.
async fn decisions(archive: &Archive, end: &Point, skipped: &[String]) -> Result<Decisions, Error> {
    let included = unless_lost(archive.ledger(end).await)?.map_or(0, |ledger| ledger.erasures());
    let found = archive.decisions(Dispensable::Only { names: skipped, included }).await;
    found.map_err(|error| error.advised(WITHOUT_LEDGER))
}

/// Makes all restored texts history, so that none is sent to a model or fires a trigger.
fn reset_annotators(offline: &super::Offline) -> Result<(), Error> {
    let mut batch = offline.store.batch(GroupId::Registry);
    for workspace in offline.workspaces()?.into_keys() {
        batch.delete(&AnnotatorRow::key(workspace));
    }
    Ok(batch.commit()?)
}

/// Disables every webhook, so that a drill does not reach the receivers. Returns their number.
fn disable_webhooks(store: &Store, since: Timestamp) -> Result<u64, Error> {
    let (mut batch, mut count) = (store.batch(GroupId::Registry), 0);
    for (key, row) in all_rows::<WebhookRow>(store, &KeyRange::all_webhooks())? {
        let Key::Webhook { workspace, id } = key else { continue };
        let failure = Some(WebhookFailure { since, error: "disabled by a restore".to_owned() });
        // With a lost cursor, its first message says that every customer may have changed.
        batch.put(&key, &WebhookRow { sent: FeedCursor::default(), failure, ..row });
        let delivery =
            DeliveryRow { pending: None, is_disabled: true, ..delivery_of(workspace, id, &batch)? };
        batch.put(&Key::Delivery { workspace, webhook: id }, &delivery);
        count += 1;
    }
    batch.commit()?;
    Ok(count)
}
