//! Makes a data directory private that an operator has created or copied.

use std::fs::{self, File};
use std::io;
use std::path::Path;

use acquaint_storage::private;

/// The folders that a node or a command creates in a data directory.
const FOLDERS: [&str; 7] = [
    "before-recovery",
    "conversion-report",
    "db",
    "experience",
    "restoring",
    "search",
    "snapshots",
];

/// Restricts the directory and its content. A failure is no reason to leave customers without a
/// node, since some file systems have no modes.
pub(super) fn restrict(data_dir: &Path) {
    if let Err(error) = restrict_own(data_dir) {
        tracing::warn!("cannot make {} private: {error}", data_dir.display());
    }
}

fn restrict_own(data_dir: &Path) -> io::Result<()> {
    for name in FOLDERS {
        private::restrict_tree(&data_dir.join(name))?;
    }
    let mut files = Vec::new();
    for entry in fs::read_dir(data_dir)? {
        let entry = entry?;
        let (name, kind) = (entry.file_name(), entry.file_type()?);
        if kind.is_file() {
            files.push(entry.path());
        } else if kind.is_dir() && name != "lost+found" && !FOLDERS.iter().any(|own| name == *own) {
            // The directory has other uses, such as a home. The data is in the private folders.
            return Ok(());
        }
    }
    private::restrict(&File::open(data_dir)?)?;
    files.iter().try_for_each(|file| private::restrict_tree(file))
}
