//! Exchanges the old stores of several directories for the new ones: for all, or for none.
//!
//! ```text
//! each directory:  mark ─► db to before-conversion ─► staged db to db
//! each directory:  derived data to before-conversion ─► remove the mark
//! each directory:  delete before-conversion
//! ```
//!
//! - No node starts in a directory with the mark, so no new store has a write before all are in
//!   place.
//! - After a crash, the exchange is completed if all new stores are in place, and undone otherwise.
//!   The old program may have run in the other directories meanwhile, so their staged stores can
//!   lack writes.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use acquaint_backup::{DB, Staging, relocate};

use super::{CONVERTING, is_converted, remove_folder, remove_remains};
use crate::Error;

/// The folder of a data directory with its old data.
pub(super) const BEFORE_CONVERSION: &str = "before-conversion";
/// The file in that folder that marks an exchange. It has the number of the directories.
const MARK: &str = "pending";
/// The files and folders that describe the old store, or are derived from it.
const DERIVED: [&str; 6] =
    ["checkpoints", "experience", "outdated", "search", "snapshots", "synced"];
/// The place of the old store while the program of an earlier release converted a directory.
const EARLIER_OLD: &str = "converting/old";

/// Puts the staged stores, which must be closed and durable, in the place of the old ones.
pub(super) fn exchange(staged: &[(&Path, &Staging)]) -> Result<(), Error> {
    for (directory, staging) in staged {
        let before = directory.join(BEFORE_CONVERSION);
        remove_folder(&before)?;
        fs::create_dir(&before).map_err(Error::io("create", &before))?;
        sync(directory)?;
        write_mark(&staging.path(), staged.len())?;
        relocate(MARK, &staging.path(), &before)?;
        relocate(DB, directory, &before)?;
        staging.finish()?;
    }
    staged.iter().try_for_each(|(directory, _)| complete(directory))?;
    staged.iter().try_for_each(|(directory, _)| remove_remains(directory))
}

/// Whether a directory is in the middle of an exchange.
pub(super) fn is_pending(directory: &Path) -> bool {
    mark_of(directory).exists()
}

/// Completes or undoes an exchange that was interrupted, if there is one.
pub(super) fn resume(directories: &[PathBuf]) -> Result<(), Error> {
    for directory in directories.iter().filter(|directory| is_pending(directory)) {
        let count = read_mark(directory)?;
        let together = if count == 1 { std::slice::from_ref(directory) } else { directories };
        let mut exchanged = Vec::new();
        for one in together {
            if is_converted(one)? {
                exchanged.push(one);
            }
        }
        let is_whole = exchanged.len() == count;
        // A directory loses its mark with a new store only after all were exchanged.
        let is_foreign = !is_whole && exchanged.iter().any(|one| !is_pending(one));
        if together.len() != count || is_foreign {
            return Err(Error::Refused(format!(
                "the conversion of {} was interrupted: repeat `acquaint convert` with the same \
                 {count} directories",
                directory.display()
            )));
        }
        if is_whole { complete(directory)? } else { undo(directory)? }
    }
    Ok(())
}

fn complete(directory: &Path) -> Result<(), Error> {
    let before = directory.join(BEFORE_CONVERSION);
    DERIVED.iter().try_for_each(|name| relocate(name, directory, &before))?;
    remove_mark(directory)
}

fn undo(directory: &Path) -> Result<(), Error> {
    let before = directory.join(BEFORE_CONVERSION);
    if before.join(DB).exists() {
        // A rename leaves no half of the new store behind.
        let discarded = before.join("discarded");
        remove_folder(&discarded)?;
        fs::create_dir(&discarded).map_err(Error::io("create", &discarded))?;
        relocate(DB, directory, &discarded)?;
        relocate(DB, &before, directory)?;
    }
    remove_mark(directory)?;
    remove_folder(&before)
}

/// Whether an earlier program was interrupted while it exchanged a store of the first release.
pub(super) fn is_of_earlier_program(directory: &Path) -> bool {
    !directory.join(DB).exists() && directory.join(EARLIER_OLD).exists()
}

/// Puts the store back that such a program has moved away.
pub(super) fn undo_earlier_program(directory: &Path) -> Result<(), Error> {
    if is_of_earlier_program(directory) {
        let moved = directory.join(EARLIER_OLD);
        fs::rename(&moved, directory.join(DB)).map_err(Error::io("move", &moved))?;
        sync(&directory.join(CONVERTING))?;
        sync(directory)?;
    }
    Ok(())
}

fn mark_of(directory: &Path) -> PathBuf {
    directory.join(BEFORE_CONVERSION).join(MARK)
}

fn write_mark(folder: &Path, count: usize) -> Result<(), Error> {
    let path = folder.join(MARK);
    let write = || {
        let mut file = File::create(&path)?;
        writeln!(file, "{count}")?;
        file.sync_all()
    };
    write().map_err(Error::io("write", &path))
}

fn read_mark(directory: &Path) -> Result<usize, Error> {
    let path = mark_of(directory);
    let read = || fs::read_to_string(&path)?.trim().parse().map_err(io::Error::other);
    read().map_err(Error::io("read", &path))
}

fn remove_mark(directory: &Path) -> Result<(), Error> {
    let path = mark_of(directory);
    fs::remove_file(&path).map_err(Error::io("remove", &path))?;
    sync(&directory.join(BEFORE_CONVERSION))
}

fn sync(folder: &Path) -> Result<(), Error> {
    File::open(folder).and_then(|file| file.sync_all()).map_err(Error::io("sync", folder))
}
