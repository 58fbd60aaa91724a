//! Applies the ledgers to the rows of a restore or a recovery.

use std::collections::BTreeSet;

use acquaint_storage::row::{AccessKeyRow, AccessRight};
use acquaint_storage::{GroupId, Key, Read};

use super::Offline;
use crate::Error;
use crate::archive::ledger::Decisions;
use crate::archive::objects::Decision;

/// The decisions that the rows lacked, and that the ledgers have put into force again.
#[derive(Clone, Debug, Default)]
pub struct Reapplied {
    /// The ids of the access keys that have ended.
    pub ended_keys: BTreeSet<String>,
    /// The number of erasures. The node applies them before it serves.
    pub erasures: u64,
    /// The reasons why ledgers, or parts of them, were not read.
    pub unread: Vec<String>,
}

impl Offline {
    /// Puts the decisions into force that the rows lack.
    pub fn reapply(&self, decisions: Decisions) -> Result<Reapplied, Error> {
        let Decisions { keys, erasures, unread } = decisions;
        Ok(Reapplied {
            ended_keys: self.end_keys(keys)?,
            erasures: self.add_erasures(erasures)?,
            unread,
        })
    }

    /// Gives each key the earliest end that any ledger has. Returns the ids of the changed ones.
    fn end_keys(&self, decisions: Vec<Decision>) -> Result<BTreeSet<String>, Error> {
        // A file can take a removal back, so the end that a command has set comes before it.
        let order = |end: &i64| (*end == AccessKeyRow::REMOVED_MS, *end);
        let earliest = |one: Option<i64>, other| one.into_iter().chain(other).min_by_key(order);
        let (mut batch, mut ended) = (self.store.batch(GroupId::Registry), BTreeSet::new());
        for decision in decisions {
            let Decision::KeyEnded { digest, revoked_ms, expires_ms } = decision else { continue };
            let key = Key::AccessKey { digest };
            // The key can be newer than the restored rows, and the file can still have its secret.
            let row = batch.get::<AccessKeyRow>(&key)?.unwrap_or_else(|| {
                let right = AccessRight::Token(BTreeSet::new());
                AccessKeyRow::new(AccessKeyRow::NO_WORKSPACE, "", right)
            });
            let revoked_ms = earliest(row.revoked_ms, revoked_ms);
            let expires_ms = earliest(row.expires_ms, expires_ms);
            if (row.revoked_ms, row.expires_ms) != (revoked_ms, expires_ms) {
                if row.workspace != AccessKeyRow::NO_WORKSPACE {
                    ended.insert(row.id.clone());
                }
                batch.put(&key, &AccessKeyRow { revoked_ms, expires_ms, ..row });
            }
        }
        batch.commit()?;
        Ok(ended)
    }
}
