//! Converts the data directories of a stopped cluster, or that of a single node.
//!
//! ```text
//! data directory
//! ├── db                  the old store, until the exchange
//! ├── converting
//! │   ├── built           all groups; after a crash, the build goes on in it (first node only)
//! │   └── staged          emptied by each attempt
//! │       ├── whole       a copy of `built`, which a node finishes (first node only)
//! │       └── db          the new store of this node
//! └── before-conversion   the old store, during the exchange
//! ```
//!
//! The cluster keeps its id and its generation. Positions therefore stay valid, and the backup goes
//! on in its folder.

mod exchange;
mod members;
mod space;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use acquaint_backup::{DB, Decisions, NewCluster, NodeRows, Offline, Reapplied, Staging, Target};
use acquaint_config::Config;
use acquaint_storage::{Store, StoreOptions};
use tokio::runtime::Handle;
use tokio::task::spawn_blocking;

use self::members::{Member, Members};
use crate::progress::Progress;
use crate::settle::Report;
use crate::whole::Whole;
use crate::{Error, build, old};

/// The folder with the work of a conversion. The programs of the releases delete it when they
/// start, so it does not outlive an erasure of theirs.
const CONVERTING: &str = "converting";
const BUILT: &str = "converting/built";
const STAGED: &str = "converting/staged";

/// The result of a conversion.
pub struct Converted {
    /// The id of the cluster.
    pub cluster: String,
    /// The ids of the converted nodes, with their directories. The first has the report's files.
    pub nodes: Vec<(u64, PathBuf)>,
    /// The ids and peer addresses of the nodes that got no new store.
    pub left_out: Vec<(u64, String)>,
    /// The effect of the ledgers, if a majority was missing and the cluster is a new one.
    pub recovered: Option<Reapplied>,
    /// The effect of the new defaults.
    pub report: Report,
}

/// Converts the data directory of a single node that is about to start, if it is old. A member of a
/// larger cluster gets an error that names the step, and stays as it is.
pub async fn convert_at_start(config: &Config) -> Result<Option<Converted>, Error> {
    let config = config.clone();
    spawn_blocking(move || {
        let directory = &config.data_dir;
        if !needs_conversion(directory) {
            return remove_remains(directory).map(|()| None);
        }
        exchange::undo_earlier_program(directory)?;
        if !exchange::is_pending(directory) {
            Member::open(directory)?.check_alone()?;
        }
        convert_directories(std::slice::from_ref(directory), &config, false)
    })
    .await?
}

/// Converts the directories of the stopped members of a cluster. `None` if all are converted.
///
/// With `accepts_loss`, fewer than a majority become one node of a new cluster.
pub async fn convert(
    directories: Vec<PathBuf>,
    config: Config,
    accepts_loss: bool,
) -> Result<Option<Converted>, Error> {
    spawn_blocking(move || convert_directories(&directories, &config, accepts_loss)).await?
}

/// Refuses a directory with old data, for a command that does not convert it.
pub fn check_converted(directory: &Path) -> Result<(), Error> {
    if needs_conversion(directory) {
        return Err(Error::Refused(format!(
            "{} has the data of an earlier release: run `acquaint convert` first, with the \
             directories of all nodes, or use the program of that release",
            directory.display()
        )));
    }
    Ok(())
}

fn needs_conversion(directory: &Path) -> bool {
    // If the store cannot be read, its later opening names the cause, and may repair it.
    exchange::is_pending(directory)
        || exchange::is_of_earlier_program(directory)
        || old::format(directory).is_ok_and(|format| format.is_some())
}

fn convert_directories(
    directories: &[PathBuf],
    config: &Config,
    accepts_loss: bool,
) -> Result<Option<Converted>, Error> {
    let stagings = lock(directories)?;
    exchange::resume(directories)?;
    if are_converted(directories)? {
        directories.iter().try_for_each(|directory| remove_remains(directory))?;
        return Ok(None);
    }
    let members = Members::open(directories)?;
    let is_recovery = match members.check_majority() {
        Ok(()) => false,
        Err(_) if accepts_loss => true,
        Err(error) => return Err(error),
    };
    let receivers = if is_recovery { &members.all[..1] } else { &members.all[..] };
    space::check(&members, receivers, config.disk_free_bytes_min)?;
    let staging_of = |member: &Member| {
        let place = directories.iter().position(|directory| *directory == member.directory);
        &stagings[place.expect("each member is from one of the directories")]
    };
    let stagings: Vec<&Staging> = receivers.iter().map(staging_of).collect();

    tracing::info!(nodes = members.all.len(), "converting the data of an earlier release");
    let converted = stage(&members, &stagings, config, is_recovery)?;
    let receivers = receivers.iter().map(|member| member.directory.as_path());
    exchange::exchange(&Vec::from_iter(receivers.zip(stagings)))?;
    tracing::info!("converted the data of an earlier release");
    Ok(Some(converted))
}

/// Takes the directories for this command, and empties their staging folders.
fn lock(directories: &[PathBuf]) -> Result<Vec<Staging>, Error> {
    let mut seen = BTreeSet::new();
    let mut stagings = Vec::new();
    for directory in directories {
        if !seen.insert(fs::canonicalize(directory).map_err(Error::io("find", directory))?) {
            let directory = directory.display();
            return Err(Error::Refused(format!("cannot convert {directory}: it is named twice")));
        }
        exchange::undo_earlier_program(directory)?;
        if !directory.join(DB).exists() && !exchange::is_pending(directory) {
            return Err(acquaint_storage::Error::NoStore { path: directory.clone() }.into());
        }
        stagings.push(Staging::begin(directory, STAGED)?);
    }
    Ok(stagings)
}

/// Whether a directory has a store of this program. One that cannot be read is an error, and never
/// a reason to delete anything.
fn is_converted(directory: &Path) -> Result<bool, Error> {
    if !directory.join(DB).exists() || old::format(directory)?.is_some() {
        return Ok(false);
    }
    Store::open(&StoreOptions::new(directory).read_only())?;
    Ok(true)
}

/// Whether all directories are converted. It is an error if only some are.
fn are_converted(directories: &[PathBuf]) -> Result<bool, Error> {
    let mut old = Vec::new();
    let mut converted = Vec::new();
    for directory in directories {
        match is_converted(directory)? {
            true => converted.push(directory),
            false => old.push(directory),
        }
    }
    if let (Some(old), Some(converted)) = (old.first(), converted.first()) {
        return Err(Error::Refused(format!(
            "cannot convert {}: {} is converted already, and a cluster is converted only once; \
             replace this node by an empty one",
            old.display(),
            converted.display()
        )));
    }
    Ok(old.is_empty())
}

/// Writes the new stores into the staging folders, which are those of the first members.
fn stage(
    members: &Members,
    stagings: &[&Staging],
    config: &Config,
    is_recovery: bool,
) -> Result<Converted, Error> {
    let progress = Progress::default();
    let first = &members.all[0];
    let copies = members.copies();
    let store = Whole::open_store(&first.directory.join(BUILT), config)?;
    let (built, findings) = build::build(&copies, members.slot_map, store, config, &progress)?;
    // The later steps cannot go on after a crash, so they leave the built store as it is.
    let mut offline = working_copy(built, &stagings[0].path().join("whole"), config)?;

    let mut alone = NewCluster::single(members.slot_map, first.node.generation);
    let mut nodes = offline.take_nodes()?;
    let mut recovered = None;
    if is_recovery {
        offline.check_workspaces()?;
        let decisions;
        (decisions, alone.generation) = read_ledgers(first, config)?;
        recovered = Some(offline.reapply(decisions)?);
        nodes = NodeRows::default();
        offline.take_over(nodes.clone())?;
    }
    let (whole, report) = Whole::settle(offline, &alone, config, findings, &copies, &progress)?;
    whole.set_nodes(nodes)?;

    let mut converted = Vec::new();
    let mut cluster = alone;
    for (member, staging) in members.all.iter().zip(stagings) {
        if !is_recovery {
            cluster = members.cluster_of(member);
        }
        whole.write_node(&cluster, &staging.path())?;
        converted.push((cluster.node, member.directory.clone()));
    }
    whole.keep_report(&first.directory)?;
    let left_out = members.without(&members.all[..stagings.len()]);
    Ok(Converted { cluster: cluster.name(), nodes: converted, left_out, recovered, report })
}

/// A copy of a store that shares its tables.
fn working_copy(built: Offline, folder: &Path, config: &Config) -> Result<Offline, Error> {
    fs::create_dir(folder).map_err(Error::io("create", folder))?;
    built.store.copy_to(folder)?;
    Ok(Offline::new(Whole::open_store(folder, config)?, built.slot_map, built.applied)?)
}

/// The erasures and the ends of keys that a minority may lack, and the next generation.
fn read_ledgers(survivor: &Member, config: &Config) -> Result<(Decisions, u32), Error> {
    let Some(target) = Target::configured(&config.backup)? else {
        let decisions = Decisions::unread("the configuration names no backup");
        return Ok((decisions, survivor.node.generation + 1));
    };
    let target = target.with_foreign_erasures(crate::old_erasures);
    Ok(Handle::current().block_on(Decisions::of_survivor(target, &survivor.node))?)
}

/// Deletes what a finished conversion has not deleted yet. It has the data of customers, which no
/// erasure would reach.
fn remove_remains(directory: &Path) -> Result<(), Error> {
    let remains = [CONVERTING, exchange::BEFORE_CONVERSION].map(|name| directory.join(name));
    // If the store cannot be read, its later opening names the cause.
    if remains.iter().any(|folder| folder.exists()) && is_converted(directory).unwrap_or(false) {
        remains.iter().try_for_each(|folder| remove_folder(folder))?;
    }
    Ok(())
}

/// Removes a folder with its content, if it exists.
pub(crate) fn remove_folder(folder: &Path) -> Result<(), Error> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed.map_err(Error::io("remove", folder)),
    }
}
