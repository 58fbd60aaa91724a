//! The rows of a snapshot as its stored messages have them.
//!
//! The messages come in no order, so each part keeps its latest statement.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

use acquaint_api::imports::{ImportsQuery, SnapshotMessageBody};
use acquaint_api::{ErrorCode, Service, ServiceError};
use jiff::Timestamp;
use serde::Deserialize;
use serde_json::Value;

use super::{CONSENT, ROWS_MAX, RowStamp, SnapshotName, TRAIT};
use crate::transfer::with_service_retries;

/// The rows that a state can have: those of a list, their further messages, and former ones.
const STORED_MAX: usize = 4 * ROWS_MAX;

/// The state of a snapshot.
#[derive(Default)]
pub struct State {
    /// By the hash of their key.
    pub(super) rows: HashMap<String, StoredRow>,
    /// One copy of each name of a trait or a consent.
    names: HashMap<String, Arc<str>>,
}

/// The statements of one row.
#[derive(Default)]
pub(super) struct StoredRow {
    /// The time and the digest of the latest message that has sent the row.
    sent: Option<(i64, String)>,
    /// The time of the latest run that has missed it.
    gone: Option<i64>,
    pub(super) is_further: bool,
    pub(super) resident: Option<Resident>,
    /// The identifiers by which its customer gets a removal.
    pub(super) keys: Vec<String>,
    values: Vec<StoredValue>,
}

/// The person of a row that has only addresses and a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Resident {
    /// The hash of the name.
    pub(super) name: u32,
    /// Whether the list has or had another name at the address.
    pub(super) is_shared: bool,
}

/// The latest statement of a trait or a consent.
pub(super) struct StoredValue {
    pub(super) name: Arc<str>,
    /// In milliseconds since 1970.
    pub(super) time: i64,
    /// `None` if the row no longer has it.
    hash: Option<u64>,
}

impl State {
    /// Reads all messages of a snapshot. A page is tried again up to `retries_max` times.
    pub async fn read(
        service: &dyn Service,
        name: &SnapshotName,
        retries_max: u32,
    ) -> Result<Self, ServiceError> {
        let (mut state, mut query) = (Self::default(), ImportsQuery::default());
        loop {
            let call = || service.import_snapshot(name.as_str(), &query);
            let page = with_service_retries(retries_max, call).await?;
            page.messages.into_iter().for_each(|message| state.add(message));
            if state.rows.len() > STORED_MAX {
                let message = format!("the snapshot exceeds limit {STORED_MAX} stored rows");
                return Err(ServiceError::refused(ErrorCode::TooLarge, message));
            }
            if page.next.is_none() {
                return Ok(state);
            }
            query = ImportsQuery::at(page.next);
        }
    }

    pub(super) fn add(&mut self, message: SnapshotMessageBody) {
        // Any server can send a message with a mark of another form.
        let (Ok(mark), Some(time)) =
            (RowStamp::deserialize(&message.mark), milliseconds(&message.time))
        else {
            return;
        };
        let row = self.rows.entry(mark.row).or_default();
        row.is_further = mark.further;
        let mut set = |row: &mut StoredRow, name: String, hash| {
            let name = self.names.entry(name).or_insert_with_key(|name| name.as_str().into());
            row.set(StoredValue { name: Arc::clone(name), time, hash });
        };
        let Some(digest) = mark.digest else {
            row.gone = row.gone.max(mark.gone.then_some(time));
            return mark.left.into_iter().for_each(|name| set(row, name, None));
        };
        if row.sent.as_ref().is_none_or(|(latest, _)| *latest <= time) {
            (row.sent, row.keys) = (Some((time, digest)), message.keys);
            row.resident = mark.person.map(|name| Resident { name, is_shared: mark.shared });
        }
        for (name, value) in &message.traits {
            set(row, format!("{TRAIT}{name}"), Some(hash_of(value)));
        }
        for (purpose, granted) in &message.consents {
            set(row, format!("{CONSENT}{purpose}"), Some(hash_of(&Value::Bool(*granted))));
        }
    }
}

impl StoredRow {
    fn set(&mut self, new: StoredValue) {
        match self.values.iter_mut().find(|old| old.name == new.name) {
            Some(old) if old.time <= new.time => *old = new,
            Some(_) => {}
            None => self.values.push(new),
        }
    }

    /// The digest, if the last run had the row.
    pub(super) fn digest(&self) -> Option<&str> {
        let (time, digest) = self.sent.as_ref()?;
        (Some(*time) > self.gone).then_some(digest)
    }

    /// The traits and consents that the row had in the last run.
    pub(super) fn values(&self) -> impl Iterator<Item = &StoredValue> {
        self.values.iter().filter(|one| one.hash.is_some() && Some(one.time) > self.gone)
    }

    pub(super) fn has(&self, name: &str, value: &Value) -> bool {
        self.values().any(|one| *one.name == *name && one.hash == Some(hash_of(value)))
    }
}

pub(super) fn milliseconds(time: &str) -> Option<i64> {
    time.parse::<Timestamp>().ok().map(Timestamp::as_millisecond)
}

/// The hash of a value as a node returns it, where 2.0 is 2.
fn hash_of(value: &Value) -> u64 {
    let stored = acquaint_profile::Value::from_json(value.clone());
    let mut hasher = DefaultHasher::new();
    stored.map_or_else(|_| value.to_string(), |one| one.to_json().to_string()).hash(&mut hasher);
    hasher.finish()
}
