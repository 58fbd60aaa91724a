//! The latest changes of accounts, by which the feed of changes names their members.
//!
//! | key, after its letter and the workspace | value |
//! |---|---|
//! | `l` number, latest first | [`AccountChange`] |
//!
//! An entry has a place in the feed, which is the same on every node. So a reader's cursor
//! continues on another node, although each node has a journal of its own.

use acquaint_error::Error;
use acquaint_feed::FeedCursor;
use serde::{Deserialize, Serialize};

use crate::accounts::{AccountRows, Table};
use crate::{Write, decode, encode};

/// The entries that a workspace keeps.
const ENTRIES_MAX: u64 = 10_000;

/// A change of an account.
#[derive(Serialize, Deserialize)]
pub struct AccountChange {
    /// The pseudonym of the account.
    pub account: Vec<u8>,
    /// Whether a value has changed that a condition reads.
    pub is_watched: bool,
    /// The end of the feed in the view of its step. Its cause is not later.
    pub through: FeedCursor,
}

impl AccountRows<'_> {
    /// The writes that add the entry with this number, and delete the oldest one.
    pub fn append(&self, number: u64, change: &AccountChange) -> Result<Vec<Write>, Error> {
        let key = |number: u64| self.key(Table::Journal, &(!number).to_be_bytes());
        let oldest = number.checked_sub(ENTRIES_MAX).map(|number| (key(number), None));
        Ok([(key(number), Some(encode(change)?))].into_iter().chain(oldest).collect())
    }

    /// The changes whose causes can be after a cursor. None if the journal may lack some.
    pub fn changes_after(&self, cursor: &FeedCursor) -> Result<Option<Vec<AccountChange>>, Error> {
        let mut changes = Vec::new();
        self.scan(&self.key(Table::Journal, &[]), &[], |_, value| {
            let change: AccountChange = decode(value)?;
            let is_later = !cursor.includes(&change.through);
            changes.extend(is_later.then_some(change));
            Ok(is_later)
        })?;
        Ok(((changes.len() as u64) < ENTRIES_MAX).then_some(changes))
    }
}
