//! The rows of records.
//!
//! | key, after its letter and the workspace | value |
//! |---|---|
//! | `s` | [`BasisRow`] |
//! | `r` profile id | [`Head`], followed by the latest page |
//! | `r` profile id, number | an earlier page |

use std::ops::Range;

use acquaint_error::Error;
use acquaint_experience_model::Basis;
use acquaint_feed::FeedCursor;
use acquaint_identity::IdentifierId;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::DerivedView;
use serde::{Deserialize, Serialize};

use crate::{Write, damaged, decode, encode};

const BASIS: u8 = b's';
const RECORDS: u8 = b'r';

/// What holds for all records of a workspace.
#[derive(Serialize, Deserialize)]
pub struct BasisRow {
    /// The settings and properties of their entries.
    pub basis: Basis,
    /// None of them has an interaction that was changed or removed up to here.
    pub cursor: FeedCursor,
}

/// The interactions that a record stands for.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Coverage {
    /// The signature of the profile's members.
    pub members: u64,
    /// The number of the profile's interactions, also of those below the floor.
    pub count: u64,
    /// Up to this time it has only notable interactions. None if it has all.
    pub floor: Option<Timestamp>,
    /// The size of the rows whose entries were added since it was built.
    pub added_bytes: usize,
}

/// The description of a page.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Summary {
    /// The number in its key.
    pub number: u32,
    /// The time of its first entry. No time has entries in two pages.
    pub first: Timestamp,
    /// Whether it has a notable entry.
    pub has_notable: bool,
}

/// The start of a record's first row.
#[derive(Serialize, Deserialize)]
pub struct Head {
    /// The interactions that the record stands for.
    pub coverage: Coverage,
    /// All pages in the order of time. The last one has no row of its own.
    pub pages: Vec<Summary>,
}

/// The records of a workspace in one state.
#[derive(Clone, Copy)]
pub struct Records<'a> {
    /// The state.
    pub view: &'a DerivedView<'a>,
    /// The workspace.
    pub workspace: WorkspaceId,
}

impl Records<'_> {
    fn key(&self, table: u8, rest: &[u8]) -> Vec<u8> {
        [&[table][..], &self.workspace.0.to_be_bytes(), rest].concat()
    }

    /// The key of the first row.
    pub fn head_key(&self, id: IdentifierId) -> Vec<u8> {
        self.key(RECORDS, &id.0)
    }

    /// The key of an earlier page.
    pub fn page_key(&self, id: IdentifierId, number: u32) -> Vec<u8> {
        self.key(RECORDS, &[&id.0[..], &number.to_be_bytes()].concat())
    }

    /// The keys of all of them.
    pub fn range(&self) -> Range<Vec<u8>> {
        // No key is as long as this end.
        self.key(RECORDS, &[])..self.key(RECORDS, &[u8::MAX; 32])
    }

    /// Their basis. None before the first step of the evaluator.
    pub fn basis(&self) -> Result<Option<BasisRow>, Error> {
        self.view.get(&self.key(BASIS, &[]))?.map(|bytes| decode(&bytes)).transpose()
    }

    /// The write that replaces their basis.
    pub fn put_basis(&self, row: &BasisRow) -> Result<Write, Error> {
        Ok((self.key(BASIS, &[]), Some(encode(row)?)))
    }

    /// The head of a record, with the bytes of its latest page.
    pub fn head(&self, id: IdentifierId) -> Result<Option<(Head, Vec<u8>)>, Error> {
        let Some(mut bytes) = self.view.get(&self.head_key(id))? else { return Ok(None) };
        let config = bincode::config::standard().with_limit::<{ 64 << 20 }>();
        let (head, length) = bincode::serde::decode_from_slice(&bytes, config).map_err(damaged)?;
        bytes.drain(..length);
        Ok(Some((head, bytes)))
    }

    /// The writes that delete the record of a profile id, if it has one.
    pub fn delete(&self, id: IdentifierId) -> Result<Vec<Write>, Error> {
        let Some((head, _)) = self.head(id)? else { return Ok(Vec::new()) };
        let earlier = head.pages.iter().rev().skip(1).map(|page| self.page_key(id, page.number));
        Ok(earlier.chain([self.head_key(id)]).map(|key| (key, None)).collect())
    }
}
