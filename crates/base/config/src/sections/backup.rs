//! The settings of the continuous backup.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::bounds::between;

/// The target and the schedule of the backup.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct BackupConfig {
    /// The target, as a [`BackupUrl`]. Empty: no backup.
    pub url: String,
    /// The file with the key that encrypts the backup.
    pub key_file: String,
    /// The time between two restore points.
    #[serde(deserialize_with = "between::<_, u64, 1, 3_600>")]
    pub interval_s: u64,
    /// The time between two bases.
    #[serde(deserialize_with = "between::<_, u64, 1, 31_536_000>")]
    pub base_interval_s: u64,
    /// The time for which restore points are kept.
    #[serde(deserialize_with = "between::<_, u64, 1, 315_360_000>")]
    pub keep_s: u64,
    /// The rate at which a base reads rows.
    #[serde(deserialize_with = "between::<_, u64, 1_048_576, 1_099_511_627_776>")]
    pub base_bytes_per_second_max: u64,
    /// The log entries that a group keeps because they are not archived yet.
    #[serde(deserialize_with = "between::<_, u64, 0, 1_099_511_627_776>")]
    pub log_bytes_max: u64,
}

impl Default for BackupConfig {
    fn default() -> Self {
        Self {
            url: String::new(),
            key_file: String::new(),
            interval_s: 10,
            base_interval_s: 7 * 86_400,
            keep_s: 14 * 86_400,
            base_bytes_per_second_max: 64 << 20,
            log_bytes_max: 1 << 30,
        }
    }
}

impl BackupConfig {
    /// Whether there is a target.
    pub fn is_enabled(&self) -> bool {
        !self.url.is_empty()
    }

    pub(crate) fn check(&self) -> Result<(), (&'static str, String)> {
        if !self.is_enabled() {
            return Ok(());
        }
        self.url.parse::<BackupUrl>().map_err(|message| ("backup.url", message))?;
        if self.key_file.is_empty() {
            let message = "needs backup.key_file: create one with `acquaint backup key FILE`";
            return Err(("backup.url", message.to_owned()));
        }
        Ok(())
    }
}

/// The place of a backup. Its path is taken literally, without percent-decoding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BackupUrl {
    /// `file:///directory`
    Directory(PathBuf),
    /// `s3://bucket/prefix`
    S3 {
        /// The bucket.
        bucket: String,
        /// The start of the names in it. It can be empty.
        prefix: String,
    },
}

impl FromStr for BackupUrl {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if let Some(path) = text.strip_prefix("file://").filter(|path| path.starts_with('/')) {
            return Ok(Self::Directory(path.into()));
        }
        let rest = text.strip_prefix("s3://").unwrap_or_default();
        let (bucket, prefix) = rest.split_once('/').unwrap_or((rest, ""));
        let is_in_name = |letter: char| letter.is_ascii_alphanumeric() || "-._".contains(letter);
        // Settings and errors are shown, so neither may have a credential.
        if bucket.is_empty() || !bucket.chars().all(is_in_name) || prefix.contains(['?', '@']) {
            return Err("invalid URL: expected file:///absolute/directory or s3://bucket/prefix; \
                        the endpoint and the credentials of S3 belong in AWS_ variables"
                .to_owned());
        }
        Ok(Self::S3 { bucket: bucket.to_owned(), prefix: prefix.to_owned() })
    }
}

impl fmt::Display for BackupUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Directory(path) => write!(f, "file://{}", path.display()),
            Self::S3 { bucket, prefix } => write!(f, "s3://{bucket}/{prefix}"),
        }
    }
}
