//! The access keys, as rows of the registry.
//!
//! ```text
//! configured ─┐
//! created ────┴─► valid ─┬─ rotated ─► further secret, the others end later
//!                        └─ revoked ─► one row stays, so that its id is not reused
//! ```
//!
//! A key of the configuration keeps the rows of all its ended secrets. A file can still have any
//! of them, and it would otherwise pass for a new one.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::{IdentitySecret, WorkspaceId};
use acquaint_storage::command::{ConfiguredKeys, RegistryOutcome};
use acquaint_storage::row::{AccessKeyRow, AccessRight};
use acquaint_storage::{Batch, Error, Key, KeyDigest, KeyRange, Order, Read};

use super::configured_keys::{Entry, changed_secrets};
use super::registry::refused;

/// Access keys in the registry, at most.
pub(crate) const ACCESS_KEYS_MAX: usize = 100_000;

/// All access keys, in the order of the digests.
pub(crate) fn access_keys(rows: &impl Read) -> Result<Vec<Entry>, Error> {
    let range = KeyRange::access_keys();
    let found = rows.scan::<AccessKeyRow>(&range, Order::Ascending, ACCESS_KEYS_MAX)?;
    let entries = found.into_iter().filter_map(|(key, row)| match key {
        Key::AccessKey { digest } => Some((digest, row)),
        _ => None,
    });
    Ok(entries.collect())
}

/// The rows of one key.
fn rows_of(workspace: WorkspaceId, id: &str, batch: &Batch<'_>) -> Result<Vec<Entry>, Error> {
    let mut entries = access_keys(batch)?;
    entries.retain(|(_, row)| row.workspace == workspace && row.id == id);
    Ok(entries)
}

fn put(digest: KeyDigest, row: &AccessKeyRow, batch: &mut Batch<'_>) {
    batch.put(&Key::AccessKey { digest }, row);
}

fn no_room() -> RegistryOutcome {
    refused(format!("number of access keys exceeds the limit {ACCESS_KEYS_MAX}"))
}

/// Adds the keys of workspaces that never had one.
pub(super) fn import(keys: Vec<Entry>, batch: &mut Batch<'_>) -> Result<RegistryOutcome, Error> {
    let known = access_keys(batch)?;
    if known.len() + keys.len() > ACCESS_KEYS_MAX {
        return Ok(no_room());
    }
    let workspaces: BTreeSet<_> = known.iter().map(|(_, row)| row.workspace).collect();
    for (digest, row) in keys {
        if workspaces.contains(&row.workspace) {
            continue;
        }
        if batch.contains(&Key::AccessKey { digest })? {
            return Ok(refused(format!(
                "the secret of key `{}` belongs to another workspace: generate a new one",
                row.id
            )));
        }
        put(digest, &row, batch);
    }
    Ok(RegistryOutcome::Done)
}

/// Makes keys follow a configuration file.
pub(super) fn configure(
    file: &ConfiguredKeys,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let known = BTreeMap::from_iter(access_keys(batch)?);
    let changed = match changed_secrets(&known, file) {
        Ok(changed) => changed,
        Err(reason) => return Ok(refused(reason)),
    };
    let added = changed.iter().filter(|(digest, _)| !known.contains_key(digest)).count();
    if known.len() + added > ACCESS_KEYS_MAX {
        return Ok(no_room());
    }
    changed.iter().for_each(|(digest, row)| put(*digest, row, batch));
    Ok(RegistryOutcome::Done)
}

pub(super) fn create(
    secret: KeyDigest,
    key: &AccessKeyRow,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let known = access_keys(batch)?;
    if let Some((_, same)) = known.iter().find(|(digest, _)| *digest == secret) {
        // The command was repeated.
        return Ok(if same.id == key.id && same.workspace == key.workspace {
            RegistryOutcome::Done
        } else {
            refused("the secret belongs to another key: generate a new one")
        });
    }
    if known.iter().any(|(_, row)| row.workspace == key.workspace && row.id == key.id) {
        return Ok(refused(format!("the id `{}` is in use, or belonged to a revoked key", key.id)));
    }
    if known.len() >= ACCESS_KEYS_MAX {
        return Ok(no_room());
    }
    put(secret, key, batch);
    Ok(RegistryOutcome::Done)
}

/// A new secret for a key.
pub(super) struct Rotation {
    pub(super) workspace: WorkspaceId,
    pub(super) id: String,
    pub(super) secret: KeyDigest,
    pub(super) identity_secret: Option<IdentitySecret>,
    pub(super) at_ms: i64,
    pub(super) until_ms: i64,
}

impl Rotation {
    pub(super) fn apply(self, batch: &mut Batch<'_>) -> Result<RegistryOutcome, Error> {
        let known = rows_of(self.workspace, &self.id, batch)?;
        if known.iter().any(|(digest, _)| *digest == self.secret) {
            // The command was repeated.
            return Ok(RegistryOutcome::Done);
        }
        if batch.contains(&Key::AccessKey { digest: self.secret })? {
            return Ok(refused("the secret belongs to another key: generate a new one"));
        }
        if access_keys(batch)?.len() >= ACCESS_KEYS_MAX {
            return Ok(no_room());
        }
        let newest = AccessKeyRow::present(known.iter().map(|(_, row)| row));
        let Some(newest) = newest.filter(|row| row.revoked_ms.is_none()) else {
            return Ok(refused(format!("no valid key has the id `{}`", self.id)));
        };
        let mut row = AccessKeyRow { created_ms: Some(self.at_ms), ..newest.clone() };
        if let AccessRight::VerifyLogins(secret) = &mut row.right {
            let Some(new) = self.identity_secret else {
                return Ok(refused(format!("the key `{}` is an identity secret", self.id)));
            };
            *secret = new;
        }
        put(self.secret, &row, batch);
        let is_configured = known.iter().any(|(_, row)| row.is_configured());
        for (digest, mut earlier) in known {
            if earlier.is_valid(self.at_ms) {
                let until = earlier.expires_ms.map_or(self.until_ms, |end| end.min(self.until_ms));
                earlier.expires_ms = Some(until);
                put(digest, &earlier, batch);
            } else if !is_configured {
                batch.delete(&Key::AccessKey { digest });
            }
        }
        Ok(RegistryOutcome::Done)
    }
}

pub(super) fn revoke(
    workspace: WorkspaceId,
    id: &str,
    at_ms: i64,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    let known = rows_of(workspace, id, batch)?;
    if known.is_empty() {
        return Ok(refused(format!("no key has the id `{id}`")));
    }
    let is_configured = known.iter().any(|(_, row)| row.is_configured());
    for (place, (digest, row)) in known.into_iter().enumerate() {
        match place == 0 || is_configured {
            true => put(digest, &row.revoked(at_ms), batch),
            false => batch.delete(&Key::AccessKey { digest }),
        }
    }
    Ok(RegistryOutcome::Done)
}

pub(super) fn record_use(
    used: Vec<(KeyDigest, i64)>,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    for (digest, hour) in used {
        if let Some(row) = batch.get::<AccessKeyRow>(&Key::AccessKey { digest })?
            && row.used_ms.is_none_or(|known| known < hour)
        {
            put(digest, &AccessKeyRow { used_ms: Some(hour), ..row }, batch);
        }
    }
    Ok(RegistryOutcome::Done)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_storage::{GroupId, Store, StoreOptions};

    use super::*;

    const SHOP: WorkspaceId = WorkspaceId(1);

    fn digest(secret: &str) -> KeyDigest {
        KeyDigest::of(secret)
    }

    fn token(id: &str) -> AccessKeyRow {
        AccessKeyRow::new(SHOP, id, AccessRight::Token(BTreeSet::new()))
    }

    /// Applies one command to the registry of `store`.
    fn apply(
        store: &Store,
        command: impl FnOnce(&mut Batch<'_>) -> Result<RegistryOutcome, Error>,
    ) -> RegistryOutcome {
        let mut batch = store.batch(GroupId::Registry);
        let outcome = command(&mut batch).unwrap();
        batch.commit().unwrap();
        outcome
    }

    /// The secrets of `candidates` that are valid at a time.
    fn valid<'a>(store: &Store, at_ms: i64, candidates: &[&'a str]) -> Vec<&'a str> {
        let view = store.view();
        let is_valid = |secret: &&&str| {
            let row = view.get::<AccessKeyRow>(&Key::AccessKey { digest: digest(secret) });
            row.unwrap().is_some_and(|row| row.is_valid(at_ms))
        };
        candidates.iter().filter(is_valid).copied().collect()
    }

    #[test]
    fn a_revoked_key_never_returns() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        let configured = || vec![(digest("old"), token("agent")), (digest("pos"), token("pos"))];
        apply(&store, |batch| import(configured(), batch));
        apply(&store, |batch| revoke(SHOP, "agent", 10, batch));
        // A restart with the old configuration.
        assert_eq!(apply(&store, |batch| import(configured(), batch)), RegistryOutcome::Done);
        assert_eq!(valid(&store, 20, &["old", "pos"]), ["pos"]);
        // Nor can another key take its name, since evidence and facts refer to it.
        let taken = apply(&store, |batch| create(digest("new"), &token("agent"), batch));
        assert!(matches!(taken, RegistryOutcome::Refused { .. }), "{taken:?}");
        let again = apply(&store, |batch| create(digest("old"), &token("desk"), batch));
        assert!(matches!(again, RegistryOutcome::Refused { .. }), "{again:?}");
        assert_eq!(valid(&store, 20, &["old", "new"]), <[&str; 0]>::default());
    }

    #[test]
    fn secrets_overlap_during_a_rotation() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&StoreOptions::new(directory.path())).unwrap();
        let key = AccessKeyRow { expires_ms: Some(1_000), created_ms: Some(0), ..token("agent") };
        apply(&store, |batch| create(digest("a"), &key, batch));
        let rotate = |secret: &str, at_ms: i64, until_ms: i64| {
            let rotation = Rotation {
                workspace: SHOP,
                id: "agent".to_owned(),
                secret: digest(secret),
                identity_secret: None,
                at_ms,
                until_ms,
            };
            assert_eq!(apply(&store, |batch| rotation.apply(batch)), RegistryOutcome::Done);
        };
        rotate("b", 10, 50);
        let all = ["a", "b", "c"];
        assert_eq!(valid(&store, 49, &all), ["a", "b"]);
        assert_eq!(valid(&store, 50, &all), ["b"]);
        // A repeated command changes nothing, and a later rotation never extends an overlap.
        rotate("b", 10, 90);
        rotate("c", 20, 90);
        assert_eq!(valid(&store, 49, &all), ["a", "b", "c"]);
        assert_eq!(valid(&store, 60, &all), ["b", "c"]);
        assert_eq!(valid(&store, 999, &all), ["c"]);
        assert_eq!(valid(&store, 1_000, &all), <[&str; 0]>::default());
        apply(&store, |batch| revoke(SHOP, "agent", 30, batch));
        assert_eq!(valid(&store, 40, &all), <[&str; 0]>::default());
    }
}
