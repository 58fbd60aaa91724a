//! Standard output, written in whole texts.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsFd;

use acquaint_storage::private;
use serde::Serialize;

/// Writes a text. A closed pipe is an error that ends the program quietly, not a panic.
pub(crate) fn print(text: &str) -> io::Result<()> {
    let mut stdout = io::stdout().lock();
    stdout.write_all(text.as_bytes())?;
    stdout.flush()
}

/// Makes the file private into which the shell has redirected the output, if there is one.
pub(crate) fn restrict_output() {
    if let Ok(output) = io::stdout().as_fd().try_clone_to_owned() {
        restrict(&File::from(output));
    }
}

/// Makes an output file private. Some file systems have no modes, so a failure only warns.
pub(crate) fn restrict(file: &File) {
    if let Err(error) = private::restrict(file) {
        eprintln!("warning: cannot make the output private: {error}");
    }
}

/// Writes indented JSON and a newline.
pub(crate) fn print_json(value: &impl Serialize) -> anyhow::Result<()> {
    let mut text = serde_json::to_string_pretty(value)?;
    text.push('\n');
    Ok(print(&text)?)
}
