//! The row by which every node knows that the cluster has a backup.

use acquaint_profile::Timestamp;
use serde::{Deserialize, Serialize};

use super::SettingRow;
use crate::{Error, Key, Read};

/// The backup of the cluster. The row outlasts the settings of the nodes, as the backup does.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupRow {
    /// The setting `backup.url` of the node that writes it.
    pub url: String,
    /// Its setting `backup.key_file`.
    pub key_file: String,
    /// Whether this cluster has completed a base, so that an empty target is a loss.
    pub has_base: bool,
    /// The last time at which it began anew in an empty target.
    pub restarted: Option<Timestamp>,
}

impl BackupRow {
    /// The key of the setting.
    #[must_use]
    pub fn key() -> Key {
        Key::Setting { name: "backup".to_owned() }
    }

    /// The row, if the cluster has a backup.
    pub fn read(rows: &impl Read) -> Result<Option<Self>, Error> {
        Ok(match rows.get(&Self::key())? {
            Some(SettingRow::Backup(row)) => Some(row),
            _ => None,
        })
    }
}
