//! The files of rejected lines and of notes: one JSON object each, with the line number.
//!
//! - The rejected rows of a CSV file can be written as CSV.
//! - A file is created with its first line. An import without rejects leaves no file, and removes
//!   the one of an earlier import.

use std::fs::{self, File, Permissions};
use std::io::{self, BufWriter, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use acquaint_api::tracking::{Note, Verdict};
use serde::Serialize;

use super::sender::Outcomes;
use crate::messages::Reject;
use crate::tables::kept_rows::KeptRows;

/// The files of an import.
pub struct Rejects {
    rejects: LazyFile,
    /// The rows of the input, if rejects are written as CSV.
    rows: Option<KeptRows>,
    /// Without this file, notes are only counted.
    notes: Option<LazyFile>,
}

/// The notes on one line.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct NotedLine<'a> {
    line: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    message_id: Option<&'a str>,
    notes: &'a [Note],
    #[serde(skip_serializing_if = "Option::is_none")]
    detail: Option<&'a str>,
}

impl Rejects {
    /// The file of rejects.
    pub fn new(path: PathBuf) -> Self {
        Self { rejects: LazyFile { path, file: None }, rows: None, notes: None }
    }

    /// Adds the file of notes.
    pub fn with_notes(self, path: PathBuf) -> Self {
        Self { notes: Some(LazyFile { path, file: None }), ..self }
    }

    /// Writes rejects as CSV.
    pub fn with_rows(self, rows: KeptRows) -> Self {
        Self { rows: Some(rows), ..self }
    }

    /// Writes out what is buffered: a signal can end the import of a stream at any time.
    pub(crate) fn flush(&mut self) -> io::Result<()> {
        let files = [&mut self.rejects].into_iter().chain(&mut self.notes);
        files.filter_map(|lazy| lazy.file.as_mut()).try_for_each(Write::flush)
    }

    /// The paths of both files, if they were created.
    pub(crate) fn finish(self) -> io::Result<(Option<PathBuf>, Option<PathBuf>)> {
        let notes = self.notes.map(LazyFile::finish).transpose()?;
        Ok((self.rejects.finish()?, notes.flatten()))
    }
}

impl Outcomes for Rejects {
    fn write(&mut self, reject: &Reject) -> io::Result<()> {
        match &self.rows {
            None => self.rejects.write(reject),
            Some(rows) => {
                let row = rows.row(reject);
                self.rejects.open(&rows.header())?.write_all(row.as_bytes())
            }
        }
    }

    fn release(&self, line: u64) {
        if let Some(rows) = &self.rows {
            rows.take(line);
        }
    }

    fn write_notes(&mut self, line: u64, verdict: &Verdict) -> io::Result<()> {
        let Some(file) = &mut self.notes else {
            return Ok(());
        };
        file.write(&NotedLine {
            line,
            message_id: verdict.message_id.as_deref(),
            notes: &verdict.notes,
            detail: verdict.detail.as_deref(),
        })
    }
}

/// Creates a file that only its owner can read, also in place of an earlier one.
fn create_private(path: &Path) -> io::Result<File> {
    let file = File::create(path)?;
    if file.metadata()?.is_file() {
        // Some file systems have no modes, and the rows must not be lost there.
        let _ = file.set_permissions(Permissions::from_mode(0o600));
    }
    Ok(file)
}

struct LazyFile {
    path: PathBuf,
    file: Option<BufWriter<File>>,
}

impl LazyFile {
    /// The file; a new one starts with the header.
    fn open(&mut self, header: &str) -> io::Result<&mut BufWriter<File>> {
        let file = match self.file.take() {
            Some(file) => file,
            None => {
                let mut file = BufWriter::new(create_private(&self.path)?);
                file.write_all(header.as_bytes())?;
                file
            }
        };
        Ok(self.file.insert(file))
    }

    fn write(&mut self, line: &impl Serialize) -> io::Result<()> {
        let file = self.open("")?;
        serde_json::to_writer(&mut *file, line)?;
        file.write_all(b"\n")
    }

    fn finish(self) -> io::Result<Option<PathBuf>> {
        match self.file {
            None => {
                // Not a device such as /dev/null.
                if fs::symlink_metadata(&self.path).is_ok_and(|metadata| metadata.is_file()) {
                    fs::remove_file(&self.path)?;
                }
                Ok(None)
            }
            Some(mut file) => {
                file.flush()?;
                Ok(Some(self.path))
            }
        }
    }
}
