//! Keeps the secrets ended that earlier releases have forgotten.
//!
//! They deleted the row of a secret at a revocation, and at the rotation after its end. Today the
//! keys follow the configuration file, which can still have such a secret.

use std::collections::BTreeMap;

use acquaint_access::now;
use acquaint_config::Config;
use acquaint_node::configured_keys;
use acquaint_storage::command::ConfiguredKey;
use acquaint_storage::row::{AccessKeyRow, WorkspaceRow};
use acquaint_storage::{GroupId, Key, KeyDigest, KeyRange, Order, Read, Store};

use crate::Error;

/// The rows of one kind that a registry has, at most.
const ROWS_MAX: usize = 100_000;

type Secrets = BTreeMap<KeyDigest, AccessKeyRow>;

/// Mends the rows of the keys, before the groups start.
pub(super) fn mend(store: &Store, config: &Config) -> Result<(), Error> {
    let view = store.view();
    let mut known = Secrets::new();
    for (key, row) in view.scan(&KeyRange::access_keys(), Order::Ascending, ROWS_MAX)? {
        if let Key::AccessKey { digest } = key {
            known.insert(digest, row);
        }
    }
    let mut file = Vec::new();
    for (_, row) in
        view.scan::<WorkspaceRow>(&KeyRange::workspaces(), Order::Ascending, ROWS_MAX)?
    {
        let configured = config.workspaces.iter().filter(|one| one.name == row.name);
        file.extend(configured.flat_map(|one| configured_keys(row.id, one)));
    }
    let mut batch = store.batch(GroupId::Registry);
    for (digest, row) in mended(&known, &file, now().0) {
        batch.put(&Key::AccessKey { digest }, &row);
    }
    batch.commit()?;
    Ok(())
}

/// The rows to write.
fn mended(known: &Secrets, file: &[ConfiguredKey], now_ms: i64) -> Secrets {
    let mut rows = Secrets::new();
    // This expiry now means that the file has removed the secret, and may bring it back.
    for (digest, row) in known.iter().filter(|(_, row)| row.is_removed()) {
        let expires_ms = Some(AccessKeyRow::REMOVED_MS + 1);
        rows.insert(*digest, AccessKeyRow { expires_ms, ..row.clone() });
    }
    for key in file {
        let is_own = |row: &&AccessKeyRow| row.workspace == key.workspace && row.id == key.id;
        let own = Vec::from_iter(known.values().filter(is_own));
        let revoked_ms = own.iter().find_map(|row| row.revoked_ms);
        // Only the secrets of its rotations are left of a key that was rotated twice.
        let is_rotated = !own.is_empty()
            && own.iter().all(|row| !row.is_configured())
            && !key.secrets.iter().any(|(digest, _)| known.contains_key(digest));
        if revoked_ms.is_none() && !is_rotated {
            continue;
        }
        for (digest, row) in key.secrets.iter().filter(|(digest, _)| !known.contains_key(digest)) {
            let ended = AccessKeyRow { expires_ms: Some(now_ms), ..row.clone() };
            rows.insert(*digest, revoked_ms.into_iter().fold(ended, AccessKeyRow::revoked));
        }
    }
    rows
}

/// The ids of the valid keys that were rotated, and of which no file has a secret.
///
/// A key of the file looks so after its second rotation, and so does one that a command has
/// created. The file cannot end the first kind, and only the operator can tell them apart.
pub(super) fn of_unknown_origin(rows: &[(KeyDigest, AccessKeyRow)]) -> Vec<String> {
    let mut by_id = BTreeMap::<&str, Vec<&AccessKeyRow>>::new();
    for (_, row) in rows {
        by_id.entry(&row.id).or_default().push(row);
    }
    by_id.retain(|_, own| {
        own.len() > 1
            && own.iter().all(|row| !row.is_configured())
            && own.iter().any(|row| row.is_valid(now().0))
    });
    by_id.into_keys().map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_profile::WorkspaceId;
    use acquaint_replica::changed_secrets;
    use acquaint_storage::command::ConfiguredKeys;
    use acquaint_storage::row::AccessRight;

    use super::*;

    const NOW_MS: i64 = 1_000;

    fn desk() -> AccessKeyRow {
        AccessKeyRow::new(WorkspaceId(1), "desk", AccessRight::Token(Default::default()))
    }

    fn rotated_twice() -> Secrets {
        let first = AccessKeyRow { created_ms: Some(10), expires_ms: Some(30), ..desk() };
        let second = AccessKeyRow { created_ms: Some(20), ..desk() };
        [(KeyDigest::of("first"), first), (KeyDigest::of("second"), second)].into()
    }

    /// The valid secrets after the conversion and a start with the secret `file`.
    fn valid_after_start(mut known: Secrets) -> Vec<&'static str> {
        let secrets = vec![(KeyDigest::of("file"), desk())];
        let keys = vec![ConfiguredKey { workspace: WorkspaceId(1), id: "desk".into(), secrets }];
        known.extend(mended(&known, &keys, NOW_MS));
        assert_eq!(mended(&known, &keys, NOW_MS), Secrets::new());
        known.extend(changed_secrets(&known, &ConfiguredKeys { keys, at_ms: NOW_MS }).unwrap());
        let is_valid = |secret: &&str| {
            known.get(&KeyDigest::of(secret)).is_some_and(|row| row.is_valid(NOW_MS))
        };
        ["file", "first", "second"].into_iter().filter(is_valid).collect()
    }

    #[test]
    fn the_file_brings_no_ended_secret_back() {
        assert_eq!(valid_after_start(rotated_twice()), ["second"]);
        let revoked = [(KeyDigest::of("first"), desk().revoked(20))];
        assert_eq!(valid_after_start(revoked.into()), [""; 0]);
        let expired = [(KeyDigest::of("file"), AccessKeyRow { expires_ms: Some(0), ..desk() })];
        assert_eq!(valid_after_start(expired.into()), [""; 0]);
        assert_eq!(valid_after_start([(KeyDigest::of("first"), desk())].into()), ["file"]);
    }

    #[test]
    fn a_rotated_key_without_a_secret_of_the_file_is_reported() {
        let mut rows = Vec::from_iter(rotated_twice());
        assert_eq!(of_unknown_origin(&rows), ["desk"]);
        rows.push((KeyDigest::of("file"), desk()));
        assert_eq!(of_unknown_origin(&rows), [""; 0]);
    }
}
