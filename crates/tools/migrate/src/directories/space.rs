//! Checks that the disks have room for a conversion, before it writes anything.
//!
//! A new store is not larger than the old one. The first node also needs room for the store with
//! all groups. Directories on one file system share its free space.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::{fs, io};

use acquaint_backup::DB;
use acquaint_storage::GroupId;

use super::BUILT;
use super::members::{Member, Members};
use crate::Error;

/// The store with all groups counts twice, because compactions write it again.
const WHOLE_COPIES: u64 = 2;

/// Fails if a file system would have less than `free_bytes_min` left. `receivers` get a new store.
pub(super) fn check(
    members: &Members,
    receivers: &[Member],
    free_bytes_min: u64,
) -> Result<(), Error> {
    let whole_bytes = whole_bytes(members)?;
    // An interrupted build goes on in the room that it has taken.
    let built_bytes = folder_bytes(&receivers[0].directory.join(BUILT).join(DB))?;
    let mut needs = vec![(&receivers[0], (whole_bytes * WHOLE_COPIES).saturating_sub(built_bytes))];
    for member in receivers {
        let gets_all_groups = receivers.len() < members.all.len();
        let own_bytes = folder_bytes(&member.directory.join(DB))?;
        needs.push((member, if gets_all_groups { whole_bytes } else { own_bytes }));
    }
    let mut disks = BTreeMap::new();
    for (Member { directory, .. }, bytes) in needs {
        let device = fs::metadata(directory).map_err(Error::io("find", directory))?.dev();
        let (_, needed_bytes) = disks.entry(device).or_insert((directory, free_bytes_min));
        *needed_bytes = needed_bytes.saturating_add(bytes);
    }
    for (directory, needed_bytes) in disks.into_values() {
        let free_bytes = free_bytes(directory).map_err(Error::io("measure", directory))?;
        if free_bytes < needed_bytes {
            return Err(Error::Refused(format!(
                "cannot convert {}: its disk has {free_bytes} free bytes, and the conversion needs \
                 {needed_bytes}, of which {free_bytes_min} are disk_free_bytes_min",
                directory.display()
            )));
        }
    }
    Ok(())
}

/// The size of all groups. Slots are hashes, so the anchors groups count as equal in size.
fn whole_bytes(members: &Members) -> Result<u64, Error> {
    let groups = u64::from(members.slot_map.anchors_groups);
    let mut largest = 0;
    for member in &members.all {
        let held = member.replicas.keys().filter(|group| matches!(group, GroupId::Anchors(_)));
        let held = held.count() as u64;
        let bytes = folder_bytes(&member.directory.join(DB))?;
        largest = largest.max((bytes * groups).checked_div(held).unwrap_or(bytes));
    }
    Ok(largest)
}

/// The size of the files in a folder. 0 if there is no such folder.
fn folder_bytes(folder: &Path) -> Result<u64, Error> {
    let sum =
        || fs::read_dir(folder)?.map(|file| Ok(file?.metadata()?.len())).sum::<io::Result<_>>();
    match sum() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(0),
        sum => sum.map_err(Error::io("measure", folder)),
    }
}

fn free_bytes(directory: &Path) -> io::Result<u64> {
    let disk = rustix::fs::statvfs(directory)?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}
