//! Scripts that substitute for programs in tests.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

/// Writes an executable file. The text begins with its interpreter, such as `#!/bin/sh`.
///
/// # Panics
///
/// If the file cannot be written.
pub fn write_script(path: &Path, text: &str) {
    fs::write(path, text).expect("the script can be written");
    fs::set_permissions(path, Permissions::from_mode(0o755)).expect("its mode can be set");
}
