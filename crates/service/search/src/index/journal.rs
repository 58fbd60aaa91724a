//! The amendments of an index on disk: a file with a line of JSON for each change of one.
//!
//! - A commit names the file, its length and its checksum. The lines are synced before the commit,
//!   and those of a failed commit are overwritten.
//! - If most lines are outdated, the next file begins with the present amendments.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::amendments::{Amendment, Amendments};
use crate::Error;

/// The outdated lines that a file may have in addition to one for each amendment.
const OUTDATED_LINES_MAX: usize = 4_096;

/// A line of the journal.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Record {
    /// The profile has this amendment.
    Amend(Amendment),
    /// The profile has no amendment any more.
    End(Amendment),
}

/// The committed part of a journal.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(super) struct Journal {
    /// Whether it is in the second of two files, which take turns.
    is_second: bool,
    lines: usize,
    bytes: u64,
    /// The CRC-32 of these bytes.
    checksum: u32,
}

impl Journal {
    /// Reads the amendments. A damaged file is an error.
    pub(super) fn read(&self, directory: &Path) -> Result<Vec<Amendment>, Error> {
        let mut bytes = Vec::new();
        if self.bytes > 0 {
            let file = File::open(self.path(directory));
            let read = file.and_then(|file| file.take(self.bytes).read_to_end(&mut bytes));
            read.map_err(Error::directory(directory))?;
        }
        if crc32fast::hash(&bytes) != self.checksum {
            let damage = io::Error::other("the journal of amendments has a wrong checksum");
            return Err(Error::directory(directory)(damage));
        }
        let mut amendments = BTreeMap::new();
        for record in serde_json::Deserializer::from_slice(&bytes).into_iter() {
            match record.map_err(Error::Document)? {
                Record::Amend(amendment) => amendments.insert(amendment.profile(), amendment),
                Record::End(amendment) => amendments.remove(&amendment.profile()),
            };
        }
        Ok(amendments.into_values().collect())
    }

    /// Writes the records of an update, after which there are these amendments. Returns the journal
    /// for its commit. This one stays readable.
    pub(super) fn write(
        &self,
        directory: &Path,
        records: &[Record],
        amendments: &Amendments,
    ) -> Result<Self, Error> {
        if self.lines + records.len() <= 2 * amendments.len() + OUTDATED_LINES_MAX {
            return self.append(directory, records);
        }
        self.rewrite(directory, amendments)
    }

    /// The same without outdated lines, in the other file.
    pub(super) fn rewrite(&self, directory: &Path, amendments: &Amendments) -> Result<Self, Error> {
        let all: Vec<Record> = amendments.iter().map(|(_, (_, one))| Record::Amend(*one)).collect();
        Self { is_second: !self.is_second, ..Self::default() }.append(directory, &all)
    }

    /// Deletes the file, if the journal of the following commit is in the other one.
    pub(super) fn delete_if_replaced(&self, directory: &Path, next: &Self) -> Result<(), Error> {
        if self.is_second == next.is_second || self.bytes == 0 {
            return Ok(());
        }
        // The commit first: after a power loss, the previous one would need the file.
        let synced = File::open(directory).and_then(|directory| directory.sync_all());
        synced
            .and_then(|()| fs::remove_file(self.path(directory)))
            .map_err(Error::directory(directory))
    }

    /// Deletes the files without committed lines, which a crash can leave.
    pub(super) fn delete_unused(&self, directory: &Path) -> Result<(), Error> {
        let other = Self { is_second: !self.is_second, ..Self::default() };
        for journal in [self, &other] {
            if journal.bytes == 0 && journal.path(directory).exists() {
                fs::remove_file(journal.path(directory)).map_err(Error::directory(directory))?;
            }
        }
        Ok(())
    }

    fn append(&self, directory: &Path, records: &[Record]) -> Result<Self, Error> {
        if records.is_empty() {
            return Ok(*self);
        }
        let mut bytes = Vec::new();
        for record in records {
            serde_json::to_writer(&mut bytes, record).map_err(Error::Document)?;
            bytes.push(b'\n');
        }
        let write = || {
            let mut options = File::options();
            options.write(true).create(true).truncate(self.bytes == 0);
            let file = options.open(self.path(directory))?;
            file.write_all_at(&bytes, self.bytes)?;
            // Tantivy syncs the directory before a commit.
            file.sync_data()
        };
        write().map_err(Error::directory(directory))?;
        let mut checksum = crc32fast::Hasher::new_with_initial(self.checksum);
        checksum.update(&bytes);
        Ok(Self {
            is_second: self.is_second,
            lines: self.lines + records.len(),
            bytes: self.bytes + bytes.len() as u64,
            checksum: checksum.finalize(),
        })
    }

    fn path(&self, directory: &Path) -> PathBuf {
        directory.join(if self.is_second { "amendments-2.ndjson" } else { "amendments-1.ndjson" })
    }
}
