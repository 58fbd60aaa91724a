//! The rows of accounts.
//!
//! | key, after its letter and the workspace | value |
//! |---|---|
//! | `b` | nothing: the rows cover all customers |
//! | `f` profile id | [`Affiliation`] |
//! | `a` account | [`AccountRow`] |
//! | `m` account, profile id | [`MemberRow`] |
//! | `o` account, age of the latest open matter, profile id | the same |
//! | `n` account | the [`Totals`] of the customers who are no members |
//! | `v` account, trait, age, profile id | [`Candidate`] |
//! | `u` account | the progress of the evaluation of its members after a change |
//! | `l` number | an entry of the [journal](crate::journal) |
//!
//! A key has the pseudonym of an account or a trait, never its text: the manifest of RocksDB keeps
//! keys of deleted files, also after a scrub.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use acquaint_access::Workspace;
use acquaint_error::Error;
use acquaint_experience_model::account::{AccountTrait, Share, Ties, Totals};
use acquaint_identity::IdentifierId;
use acquaint_profile::Timestamp;
use acquaint_storage::DerivedView;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::{damaged, decode};

/// A kind of row.
#[derive(Clone, Copy)]
#[repr(u8)]
#[allow(missing_docs, reason = "the head of the module has the table")]
pub enum Table {
    Built = b'b',
    Affiliations = b'f',
    Accounts = b'a',
    Members = b'm',
    OpenMembers = b'o',
    NonMembers = b'n',
    Candidates = b'v',
    Updates = b'u',
    Journal = b'l',
}

/// All that one customer adds to accounts.
#[derive(Default, PartialEq, Serialize, Deserialize)]
pub struct Affiliation {
    /// The accounts.
    pub ties: SignedTies,
    /// The figures by account, also of one of which the customer is no member.
    pub shares: BTreeMap<String, Share>,
    /// The granted consents.
    pub consents: Vec<String>,
}

/// Ties, with a hash of the sums that change when they can.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct SignedTies {
    /// The ties.
    pub all: Ties,
    /// The hash.
    pub signature: u64,
}

/// A member of an account.
#[derive(Default, PartialEq, Serialize, Deserialize)]
pub struct MemberRow {
    /// The figures.
    pub share: Share,
    /// The granted consents. The row is written again when one ends.
    pub consents: Vec<String>,
}

/// An account.
#[derive(Default, Serialize, Deserialize)]
pub struct AccountRow {
    /// The id. It comes first, so that a list can read it alone.
    pub id: String,
    /// The present and former members. The account ends with the last one.
    pub customers: u64,
    /// Those whose ties have reached a limit.
    pub truncated_customers: u64,
    /// The sum of the present members.
    pub totals: Totals,
    /// The newest value of each trait.
    pub traits: BTreeMap<String, Candidate>,
    /// Whether it has more traits than it may keep.
    pub has_more_traits: bool,
}

/// The newest value of a trait in the messages of one customer.
#[derive(Clone, Serialize, Deserialize)]
pub struct Candidate {
    /// The name of the trait.
    pub name: String,
    /// The value.
    pub stated: AccountTrait,
    /// The profile id of the customer.
    pub author: IdentifierId,
}

/// The state of the accounts of a workspace.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct AccountProgress {
    /// The number of accounts.
    pub accounts: u64,
    /// The number of customers with an affiliation.
    pub customers: u64,
    /// The number of changed accounts whose members wait for their evaluation.
    pub updates: u64,
    /// The time since which there is such an account.
    pub updating_since: Option<Timestamp>,
    /// The account that has the next turn.
    pub next_update: Vec<u8>,
    /// The number of the next entry of the journal.
    pub journal: u64,
}

/// The accounts of a workspace in one state.
#[derive(Clone, Copy)]
pub struct AccountRows<'a> {
    /// The state.
    pub view: &'a DerivedView<'a>,
    /// The workspace.
    pub workspace: &'a Workspace,
}

impl AccountRows<'_> {
    /// The key of a row.
    pub fn key(&self, table: Table, rest: &[u8]) -> Vec<u8> {
        [&[table as u8][..], &self.workspace.id.0.to_be_bytes(), rest].concat()
    }

    /// The form of a text in a key. All have the same length.
    pub fn pseudonym(&self, text: &str) -> Vec<u8> {
        self.workspace.masked_id(text).into_bytes()
    }

    /// The key of a row of an account.
    pub fn key_within(&self, table: Table, account: &str, rest: &[u8]) -> Vec<u8> {
        self.key(table, &[&self.pseudonym(account)[..], rest].concat())
    }

    /// The value of a row.
    pub fn get<T: DeserializeOwned>(&self, table: Table, rest: &[u8]) -> Result<Option<T>, Error> {
        self.view.get(&self.key(table, rest))?.map(|bytes| decode(&bytes)).transpose()
    }

    /// Whether the rows cover all customers.
    pub fn is_built(&self) -> Result<bool, Error> {
        Ok(self.get::<()>(Table::Built, &[])?.is_some())
    }

    /// Visits the rows with a prefix from `start` on, until `visit` returns false. Returns the key
    /// for which it did. Keys are without the prefix.
    pub fn scan(
        &self,
        prefix: &[u8],
        start: &[u8],
        mut visit: impl FnMut(&[u8], &[u8]) -> Result<bool, Error>,
    ) -> Result<Option<Vec<u8>>, Error> {
        let mut end = None;
        self.view.for_each::<Error>(prefix, start, |key, value| {
            end = (!visit(key, value)?).then(|| key.to_vec());
            Ok(if end.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        Ok(end)
    }
}

/// A time within a key, by which later ones come first. Its first byte is at most 127.
pub fn age(time: Timestamp) -> [u8; 8] {
    i64::MAX.saturating_sub(time.0).to_be_bytes()
}

/// The profile id at the end of a key.
pub fn member_of(key: &[u8]) -> Result<IdentifierId, Error> {
    Ok(IdentifierId(*key.last_chunk().ok_or_else(|| damaged("short key"))?))
}
