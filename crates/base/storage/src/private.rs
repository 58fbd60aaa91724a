//! Keeps files with the data of customers, or with secrets, from the other users of a machine.
//!
//! - The mask of the process covers each new file, also those of RocksDB and other libraries.
//! - A file of another user keeps its mode, as does a directory that is meant for all users.

use std::fs::{self, File, Metadata, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;

use rustix::fs::Mode;
use rustix::process::{geteuid, umask};

/// The permissions of the group and of all others.
const OTHERS: u32 = 0o077;
/// The mark of a directory for all users, such as `/tmp`.
const STICKY: u32 = 0o1000;

/// Makes each file and directory private that this process creates from now on.
pub fn create_privately() {
    umask(Mode::RWXG | Mode::RWXO);
}

/// Makes an open file or directory private. A pipe or a device stays as it is.
pub fn restrict(file: &File) -> io::Result<()> {
    narrowed(&file.metadata()?).map_or(Ok(()), |mode| file.set_permissions(mode))
}

/// Makes a file private, or a directory with all that it contains. Links inside are not followed.
pub fn restrict_tree(path: &Path) -> io::Result<()> {
    // No file is opened: closing any descriptor of `LOCK` would release the lock of an open store.
    let walk = || {
        let metadata = fs::metadata(path)?;
        narrowed(&metadata).map_or(Ok(()), |mode| fs::set_permissions(path, mode))?;
        if metadata.is_dir() {
            for entry in fs::read_dir(path)? {
                let entry = entry?;
                if !entry.file_type()?.is_symlink() {
                    restrict_tree(&entry.path())?;
                }
            }
        }
        Ok::<(), io::Error>(())
    };
    match walk() {
        // A running store deletes files at any time.
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        walked => walked,
    }
}

/// The private mode of a file or directory of this user that others can use.
fn narrowed(metadata: &Metadata) -> Option<Permissions> {
    let mode = metadata.mode();
    let is_ours = metadata.uid() == geteuid().as_raw() && mode & STICKY == 0;
    (is_ours && (metadata.is_file() || metadata.is_dir()) && mode & OTHERS != 0)
        .then(|| Permissions::from_mode(mode & !OTHERS))
}
