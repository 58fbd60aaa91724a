//! The folder in which a new store is built. It lies in the data directory, which can be a volume.
//!
//! - One rename makes the store that of the data directory.
//! - After an error the folder is removed. After a crash it stays: no node starts beside it, and
//!   the next attempt empties it.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use crate::Error;

/// The folder of a data directory in which a restore or a recovery builds the new store.
pub const RESTORING: &str = "restoring";

/// The folder of the database in a data directory.
pub const DB: &str = "db";

/// The folder, with a lock of its data directory against other commands.
pub struct Staging {
    data_dir: PathBuf,
    folder: &'static str,
    /// The directories that did not exist before, innermost first.
    created: Vec<PathBuf>,
    _lock: File,
}

/// Fails if a restore into this directory has not ended.
pub(crate) fn check_finished(data_dir: &Path) -> Result<(), Error> {
    if data_dir.join(RESTORING).exists() && !data_dir.join(DB).exists() {
        return Err(Error::Refused(format!(
            "{} has an unfinished restore or recovery: wait for its command, or repeat it",
            data_dir.display()
        )));
    }
    Ok(())
}

/// Fails if a directory has more than a new volume or an interrupted restore leaves in it.
pub(super) fn check_empty(data_dir: &Path) -> Result<(), Error> {
    let entries = match fs::read_dir(data_dir) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        entries => entries.map_err(Error::io("list", data_dir))?,
    };
    for entry in entries {
        let name = entry.map_err(Error::io("list", data_dir))?.file_name();
        if name != RESTORING && name != "lost+found" {
            return Err(Error::Refused(format!(
                "cannot restore into {}: the directory is not empty",
                data_dir.display()
            )));
        }
    }
    Ok(())
}

/// Moves a file or a folder to another directory durably, if it exists.
pub fn relocate(name: &str, from: &Path, to: &Path) -> Result<(), Error> {
    let path = from.join(name);
    let rename = || {
        if path.try_exists()? {
            fs::rename(&path, to.join(name))?;
        }
        [to, from].into_iter().try_for_each(|dir| File::open(dir)?.sync_all())
    };
    rename().map_err(Error::io("move", &path))
}

impl Staging {
    /// Locks a data directory, and creates or empties the folder with this name in it.
    pub fn begin(data_dir: &Path, folder: &'static str) -> Result<Self, Error> {
        let path = data_dir.join(folder);
        let created =
            path.ancestors().skip(1).take_while(|dir| !dir.exists()).map(Path::to_owned).collect();
        fs::create_dir_all(data_dir).map_err(Error::io("create", data_dir))?;
        let lock = File::open(data_dir).map_err(Error::io("open", data_dir))?;
        lock.try_lock().map_err(|error| {
            let dir = data_dir.display();
            Error::Refused(format!(
                "cannot lock {dir} against another restore or conversion: {error}"
            ))
        })?;
        // The directory can be an empty one of the operator. On a file system without modes, the
        // restore goes on, and the start warns.
        let _ = acquaint_storage::private::restrict(&lock);
        let staging = Self { data_dir: data_dir.to_owned(), folder, created, _lock: lock };
        if path.exists() {
            fs::remove_dir_all(&path).map_err(Error::io("remove", &path))?;
        }
        fs::create_dir_all(&path).map_err(Error::io("create", &path))?;
        Ok(staging)
    }

    /// The folder. It is the data directory of the new store.
    pub fn path(&self) -> PathBuf {
        self.data_dir.join(self.folder)
    }

    /// Moves the store, which must be closed, into the data directory.
    pub fn finish(&self) -> Result<(), Error> {
        relocate(DB, &self.path(), &self.data_dir)
    }
}

impl Drop for Staging {
    fn drop(&mut self) {
        // The next attempt removes what is left. A directory with a store is not empty, and stays.
        let _ = fs::remove_dir_all(self.path());
        let _ = self.created.iter().try_for_each(fs::remove_dir);
    }
}
