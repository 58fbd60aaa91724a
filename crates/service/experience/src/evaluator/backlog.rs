//! The changed customers who wait because their workspace has used up its turn.
//!
//! They are evaluated in the order of their arrival. Each waits once, so the backlog is no larger
//! than the workspace. It keeps what later steps no longer know: the last merges and splits, and
//! the causes of the changes.

use acquaint_error::Error;
use acquaint_experience_rows::customers::{Rows, Timeline};
use acquaint_experience_rows::{Write, decode, encode};
use acquaint_identity::IdentifierId;
use acquaint_profile::Timestamp;
use serde::{Deserialize, Serialize};

use crate::evaluator::cause::Ancestry;

/// A waiting customer.
#[derive(Serialize, Deserialize)]
pub(crate) struct Waiting {
    pub(crate) since: Timestamp,
    pub(crate) ancestry: Ancestry,
}

impl Waiting {
    pub(crate) fn get(rows: &Rows<'_>, id: IdentifierId) -> Result<Option<Self>, Error> {
        rows.view.get(&rows.waiting_key(id))?.map(|bytes| decode(&bytes)).transpose()
    }

    pub(crate) fn put(&self, rows: &Rows<'_>, id: IdentifierId) -> Result<[Write; 2], Error> {
        let place = rows.timed_key(Timeline::Backlog, self.since, id);
        Ok([(rows.waiting_key(id), Some(encode(self)?)), (place, Some(Vec::new()))])
    }

    pub(crate) fn delete(&self, rows: &Rows<'_>, id: IdentifierId) -> [Write; 2] {
        [(rows.waiting_key(id), None), (rows.timed_key(Timeline::Backlog, self.since, id), None)]
    }
}
