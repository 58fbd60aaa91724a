//! The target of the backup of a new cluster, and the access of the unit to it.

use std::path::{Component, Path};

use acquaint_node::config::BackupUrl;

/// The directories that the unit hides from a node, and that of its data.
const UNFIT: [&str; 6] = ["/home", "/root", "/run/user", "/tmp", "/var/tmp", "/var/lib/acquaint"];

/// A target that a node can write to under its unit.
pub(super) fn url(text: &str) -> Result<BackupUrl, String> {
    // A line break would end the setting in a unit.
    if text.contains(char::is_control) {
        return Err("expected a URL without control characters".to_owned());
    }
    let url = text.parse()?;
    if let BackupUrl::Directory(path) = &url {
        if path.parent().is_none() || path.components().any(|part| part == Component::ParentDir) {
            return Err("expected a directory below /, without `..`".to_owned());
        }
        if let Some(unfit) = UNFIT.iter().find(|unfit| path.starts_with(unfit)) {
            return Err(format!(
                "the service cannot keep a backup in {unfit}: expected a share of all hosts, such \
                 as file:///mnt/backup"
            ));
        }
    }
    Ok(url)
}

/// The addition to the unit that lets a node write to this directory.
pub(super) fn drop_in(directory: &Path) -> String {
    let path = directory.to_string_lossy();
    let path = path.replace('\\', r"\\").replace('"', "\\\"").replace('%', "%%");
    format!(
        "[Unit]\n\
         After=remote-fs.target\n\n\
         [Service]\n\
         # With the `-`, the node also starts without its share, and reports that.\n\
         ReadWritePaths=\"-{path}\"\n"
    )
}
