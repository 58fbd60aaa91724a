//! Computes the rows with which access keys follow a configuration file.
//!
//! - A key gets the secrets and the rights of the file, and its other secrets end.
//! - A secret that a command has revoked or rotated stays ended, whatever the file says. As long as
//!   the file has only such secrets, the key keeps the one of its rotation.
//! - A key that a command has created is the file's only once the file has its id and its secret.
//! - No id is forgotten, because evidence and facts refer to it.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::WorkspaceId;
use acquaint_storage::KeyDigest;
use acquaint_storage::command::{ConfiguredKey, ConfiguredKeys};
use acquaint_storage::row::{AccessKeyRow, AccessRight};

/// A secret with its row.
pub(super) type Entry = (KeyDigest, AccessKeyRow);

/// The rows that must change so that the known keys follow the file, or the reason why they cannot.
pub fn changed_secrets(
    known: &BTreeMap<KeyDigest, AccessKeyRow>,
    file: &ConfiguredKeys,
) -> Result<Vec<(KeyDigest, AccessKeyRow)>, String> {
    let comparison = Comparison::new(known, file);
    let mut rows = Vec::new();
    for key in &file.keys {
        rows.extend(comparison.rows_after(key).map_err(|reason| {
            format!("cannot apply the key `{}` of the configuration: {reason}", key.id)
        })?);
    }
    rows.extend(comparison.emptied_ids(&rows));
    rows.retain(|(digest, row)| known.get(digest) != Some(row));
    Ok(rows)
}

/// The keys of the registry beside those of a file.
struct Comparison<'a> {
    known: &'a BTreeMap<KeyDigest, AccessKeyRow>,
    by_id: BTreeMap<(WorkspaceId, &'a str), Vec<(KeyDigest, &'a AccessKeyRow)>>,
    file: &'a ConfiguredKeys,
    in_file: BTreeSet<KeyDigest>,
}

impl<'a> Comparison<'a> {
    fn new(known: &'a BTreeMap<KeyDigest, AccessKeyRow>, file: &'a ConfiguredKeys) -> Self {
        let mut by_id: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (digest, row) in known {
            by_id.entry((row.workspace, row.id.as_str())).or_default().push((*digest, row));
        }
        let secrets = file.keys.iter().flat_map(|key| &key.secrets);
        Self { known, by_id, file, in_file: secrets.map(|(digest, _)| *digest).collect() }
    }

    /// All rows of a key once it follows the file.
    fn rows_after(&self, key: &'a ConfiguredKey) -> Result<Vec<Entry>, String> {
        let own = self.by_id.get(&(key.workspace, key.id.as_str())).map_or(&[][..], Vec::as_slice);
        let is_own = |digest: &KeyDigest| own.iter().any(|(other, _)| other == digest);
        let is_created = !own.is_empty()
            && own.iter().all(|(_, row)| !row.is_configured())
            && !key.secrets.iter().any(|(digest, _)| is_own(digest));
        if is_created && key.secrets.is_empty() {
            return Ok(Vec::new());
        }
        if is_created {
            return Err("a key of `acquaint key create` has this id: choose another name".into());
        }
        let mut rows = Vec::new();
        for (digest, wanted) in &key.secrets {
            let row = match self.known.get(digest) {
                Some(known) => self.taken_over(known, wanted)?,
                None => wanted.clone(),
            };
            rows.push((*digest, row));
        }
        let is_rotated = rows.iter().all(|(_, row)| row.expires_ms.or(row.revoked_ms).is_some());
        let has_new_secret = !key.secrets.iter().all(|(digest, _)| is_own(digest));
        for (digest, row) in own.iter().filter(|(digest, _)| !self.in_file.contains(digest)) {
            let is_successor = is_rotated && !row.is_configured();
            // The file has taken the secret of a rotation, whose overlap goes on.
            let overlaps = row.expires_ms.is_some() && !has_new_secret;
            let kept = with_rights_of(key, row).filter(|_| is_successor || overlaps);
            rows.push((*digest, kept.unwrap_or_else(|| self.ended(row))));
        }
        Ok(rows)
    }

    /// For each key whose secrets have all got other ids, a row that no secret opens.
    fn emptied_ids(&self, rows: &[Entry]) -> Vec<Entry> {
        let kept: BTreeSet<_> =
            rows.iter().map(|(_, row)| (row.workspace, row.id.as_str())).collect();
        let emptied = self.by_id.iter().filter(|(key, own)| {
            key.0 != AccessKeyRow::NO_WORKSPACE
                && !kept.contains(*key)
                && own.iter().all(|(digest, _)| self.in_file.contains(digest))
        });
        let placeholders = emptied.filter_map(|((workspace, id), own)| {
            let (_, row) = own.first()?;
            let expires_ms = Some(AccessKeyRow::REMOVED_MS);
            let row = AccessKeyRow { expires_ms, created_ms: None, ..(*row).clone() };
            Some((KeyDigest::of(&format!("{workspace} {id}")), row))
        });
        placeholders.collect()
    }

    /// The row of a secret that both the registry and the file have.
    fn taken_over(
        &self,
        known: &AccessKeyRow,
        wanted: &AccessKeyRow,
    ) -> Result<AccessKeyRow, String> {
        let is_same = (known.workspace, &known.id) == (wanted.workspace, &wanted.id);
        if !is_same && !self.can_lose_secret(known) {
            return Err(format!(
                "its secret belongs to the key `{}`: generate a new one, as with `openssl rand -hex 32`",
                known.id
            ));
        }
        let row = AccessKeyRow {
            name: if is_same { &known.name } else { &wanted.name }.clone(),
            messages_per_second: known.messages_per_second,
            expires_ms: known.expires_ms.filter(|_| !known.is_removed()),
            used_ms: known.used_ms,
            ..wanted.clone()
        };
        Ok(with_revocation(row, known.revoked_ms))
    }

    /// Whether a secret can get another id. It can if the same edit renames or removes its key, or
    /// if an earlier one has removed it.
    fn can_lose_secret(&self, row: &AccessKeyRow) -> bool {
        let is_its_key = |key: &ConfiguredKey| key.workspace == row.workspace && key.id == row.id;
        let mut rows = self.by_id.get(&(row.workspace, row.id.as_str())).into_iter().flatten();
        row.workspace == AccessKeyRow::NO_WORKSPACE
            || row.is_removed()
            || self.file.keys.iter().any(is_its_key) && rows.any(|(_, row)| row.is_configured())
    }

    /// The row of a secret that the file no longer has.
    fn ended(&self, row: &AccessKeyRow) -> AccessKeyRow {
        if row.revoked_ms.is_some() {
            return row.clone();
        }
        // The end of a rotation must not become one that the file can take back.
        let end = row.expires_ms.map_or(AccessKeyRow::REMOVED_MS, |end| end.min(self.file.at_ms));
        AccessKeyRow { expires_ms: Some(end), ..row.clone() }
    }
}

fn with_revocation(row: AccessKeyRow, revoked_ms: Option<i64>) -> AccessKeyRow {
    match revoked_ms {
        Some(at_ms) => row.revoked(at_ms),
        None => row,
    }
}

/// The row of a further secret with the rights that the file gives its key. None if the file has
/// no key of this kind under the id.
fn with_rights_of(key: &ConfiguredKey, row: &AccessKeyRow) -> Option<AccessKeyRow> {
    let kind = std::mem::discriminant(&row.right);
    let (_, wanted) =
        key.secrets.iter().find(|(_, wanted)| std::mem::discriminant(&wanted.right) == kind)?;
    let right = match row.right {
        // This right is the secret itself.
        AccessRight::VerifyLogins(_) => row.right.clone(),
        AccessRight::Write(_) | AccessRight::Token(_) => wanted.right.clone(),
    };
    Some(AccessKeyRow { right, purposes: wanted.purposes.clone(), ..row.clone() })
}
