//! The file with a line for each profile and each grant that the conversion changes.
//!
//! - The numbers of the report are those of its lines, so they outlast a crash.
//! - It has another name until the survey is complete. The lines of copies follow after that.
//! - It has profile ids and purposes, and no identifier.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use acquaint_profile::{IdentifierId, ProfileId};

use crate::Error;

/// The name of the file.
pub(super) const FILE: &str = "profiles.tsv";
const UNFINISHED: &str = "profiles.tsv.new";
const HEADER: &str = "workspace\tchange\tprofile\tpurpose\n";
/// The last lines that are not written again. A repetition begins with a batch that has fewer.
const RECENT_MAX: usize = 8_192;

/// A kind of change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// A read leaves out a part of the profile that is only claimed.
    Claims,
    /// Today's algorithm divides or joins the profile with this old id.
    Regrouped,
    /// A grant binds only its browser.
    GrantOfBrowser,
    /// An opt-out ends a grant.
    GrantEnded,
    /// The profile has got the copy of an opt-out.
    OptOutCopied,
    /// The address with this id has more customers than an opt-out reaches.
    Crowd,
}

impl Kind {
    pub(super) const ALL: [Self; 6] = [
        Self::Claims,
        Self::Regrouped,
        Self::GrantOfBrowser,
        Self::GrantEnded,
        Self::OptOutCopied,
        Self::Crowd,
    ];

    /// Its name in the file and in the report.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Claims => "claims_left_out",
            Self::Regrouped => "regrouped",
            Self::GrantOfBrowser => "grant_of_browser",
            Self::GrantEnded => "grant_ended",
            Self::OptOutCopied => "opt_out_copied",
            Self::Crowd => "crowded_address",
        }
    }
}

/// A change of one profile.
pub(super) struct Change {
    kind: Kind,
    profile: IdentifierId,
    purpose: String,
}

impl Change {
    pub(super) fn of(kind: Kind, profile: IdentifierId) -> Self {
        Self { kind, profile, purpose: String::new() }
    }

    /// The same for one consent.
    pub(super) fn on(self, purpose: &str) -> Self {
        Self { purpose: purpose.to_owned(), ..self }
    }
}

/// The number of lines, by the name of the workspace and of the kind.
pub(super) type Counts = BTreeMap<(String, String), u64>;

/// The open file.
pub(super) struct ChangesFile {
    path: PathBuf,
    file: File,
    /// The last lines, in their order and as a set.
    recent: VecDeque<String>,
    known: BTreeSet<String>,
}

impl ChangesFile {
    /// Continues the file of a finished survey, or else begins a new one.
    pub(super) fn open(directory: &Path) -> Result<Self, Error> {
        let created = DirBuilder::new().recursive(true).mode(0o700).create(directory);
        created.map_err(Error::io("create", directory))?;
        let has_survey = directory.join(FILE).exists();
        let path = directory.join(if has_survey { FILE } else { UNFINISHED });
        let file = OpenOptions::new().create(true).append(true).mode(0o600).open(&path);
        let file = file.map_err(Error::io("open", &path))?;
        let mut changes = Self { path, file, recent: VecDeque::new(), known: BTreeSet::new() };
        if has_survey {
            for line in changes.lines()? {
                changes.remember(line?);
            }
        } else {
            changes.file.set_len(0).map_err(Error::io("empty", &changes.path))?;
            changes.write(HEADER)?;
        }
        Ok(changes)
    }

    pub(super) fn has_survey(&self) -> bool {
        self.path.ends_with(FILE)
    }

    pub(super) fn finish_survey(&mut self) -> Result<(), Error> {
        let finished = self.path.with_file_name(FILE);
        let renamed = self.file.sync_data().and_then(|()| fs::rename(&self.path, &finished));
        renamed.map_err(Error::io("finish", &self.path))?;
        self.path = finished;
        Ok(())
    }

    /// Appends lines in one write, so that the end of the process leaves only whole ones.
    pub(super) fn add(&mut self, workspace: &str, changes: Vec<Change>) -> Result<(), Error> {
        let mut text = String::new();
        for Change { kind, profile, purpose } in changes {
            // A sender chooses the purpose, which can have a tab.
            let purpose = purpose.replace(char::is_control, " ");
            let line = format!("{workspace}\t{}\t{}\t{purpose}", kind.name(), ProfileId(profile));
            if !self.known.contains(&line) {
                text.extend([line.as_str(), "\n"]);
                self.remember(line);
            }
        }
        self.write(&text)
    }

    /// Syncs the file, and counts its lines.
    pub(super) fn counts(&self) -> Result<Counts, Error> {
        self.file.sync_data().map_err(Error::io("sync", &self.path))?;
        let mut counts = Counts::new();
        for line in self.lines()?.skip(1) {
            let line = line?;
            let mut cells = line.split('\t').map(str::to_owned);
            if let Some(key) = cells.next().zip(cells.next()) {
                *counts.entry(key).or_default() += 1;
            }
        }
        Ok(counts)
    }

    fn remember(&mut self, line: String) {
        if self.recent.len() == RECENT_MAX
            && let Some(oldest) = self.recent.pop_front()
        {
            self.known.remove(&oldest);
        }
        self.known.insert(line.clone());
        self.recent.push_back(line);
    }

    fn write(&mut self, text: &str) -> Result<(), Error> {
        self.file.write_all(text.as_bytes()).map_err(Error::io("write", &self.path))
    }

    fn lines(&self) -> Result<impl Iterator<Item = Result<String, Error>> + use<>, Error> {
        let path = self.path.clone();
        let file = File::open(&path).map_err(Error::io("read", &path))?;
        let named = move |line: io::Result<String>| line.map_err(Error::io("read", &path));
        Ok(BufReader::new(file).lines().map(named))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::os::unix::fs::PermissionsExt;

    use super::*;

    fn add(changes: &mut ChangesFile, kind: Kind, profiles: &[u8]) {
        let change = |id: &u8| Change::of(kind, IdentifierId([*id; 16])).on("a\tb\n");
        changes.add("shop", profiles.iter().map(change).collect()).unwrap();
    }

    #[test]
    fn a_repetition_counts_nothing_twice() {
        let directory = tempfile::tempdir().unwrap();
        let open = || ChangesFile::open(directory.path()).unwrap();
        add(&mut open(), Kind::Claims, &[1, 2, 3]);

        let mut changes = open();
        assert!(!changes.has_survey());
        add(&mut changes, Kind::Claims, &[1]);
        changes.finish_survey().unwrap();
        add(&mut changes, Kind::OptOutCopied, &[1, 2]);

        let mut changes = open();
        assert!(changes.has_survey());
        add(&mut changes, Kind::OptOutCopied, &[2, 3]);
        let key = |kind: Kind| ("shop".to_owned(), kind.name().to_owned());
        let expected = [(key(Kind::Claims), 1), (key(Kind::OptOutCopied), 3)];
        assert_eq!(changes.counts().unwrap(), expected.into());
        let mode = fs::metadata(directory.path().join(FILE)).unwrap().permissions().mode();
        assert_eq!(mode & 0o077, 0);
    }
}
