//! The rows of a snapshot as its stored messages have them.
//!
//! The messages come in no order, so each part keeps its latest statement.

use std::collections::{BTreeSet, HashMap};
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
    /// The latest message that has sent the row.
    sent: Option<Arc<Sent>>,
    /// The time of the latest run that has missed it.
    gone: Option<i64>,
    pub(super) is_further: bool,
    pub(super) resident: Option<Resident>,
    /// The identifiers by which its customer gets a removal.
    pub(super) keys: Vec<String>,
    values: Vec<StoredValue>,
}

/// A message that has sent a row.
struct Sent {
    id: String,
    time: i64,
    digest: String,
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
    /// The hash of the value, and its message.
    stated: Option<(u64, Arc<Sent>)>,
    /// The time of the latest run in which the row has lost it.
    left: Option<i64>,
    /// The time of the latest run that has cleared the trait.
    cleared: Option<i64>,
}

impl StoredValue {
    /// The time of the statement, in milliseconds since 1970.
    pub(super) fn time(&self) -> Option<i64> {
        self.stated.as_ref().map(|(_, sent)| sent.time)
    }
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
        let mut shared = |name: String| {
            Arc::clone(self.names.entry(name).or_insert_with_key(|name| name.as_str().into()))
        };
        let Some(digest) = mark.digest else {
            row.gone = row.gone.max(mark.gone.then_some(time));
            for name in mark.left {
                let value = row.value(shared(name));
                value.left = value.left.max(Some(time));
            }
            for name in message.traits.keys() {
                let value = row.value(shared(format!("{TRAIT}{name}")));
                value.cleared = value.cleared.max(Some(time));
            }
            return;
        };
        let sent = Arc::new(Sent { id: message.id, time, digest });
        if row.sent.as_ref().is_none_or(|latest| latest.time <= time) {
            row.sent = Some(Arc::clone(&sent));
            row.keys = message.keys;
            row.resident = mark.person.map(|name| Resident { name, is_shared: mark.shared });
        }
        for (name, value) in &message.traits {
            row.state(shared(format!("{TRAIT}{name}")), value, &sent);
        }
        for (purpose, granted) in &message.consents {
            row.state(shared(format!("{CONSENT}{purpose}")), &Value::Bool(*granted), &sent);
        }
    }
}

impl StoredRow {
    fn value(&mut self, name: Arc<str>) -> &mut StoredValue {
        let place = self.values.iter().position(|known| known.name == name).unwrap_or_else(|| {
            self.values.push(StoredValue { name, stated: None, left: None, cleared: None });
            self.values.len() - 1
        });
        &mut self.values[place]
    }

    fn state(&mut self, name: Arc<str>, value: &Value, sent: &Arc<Sent>) {
        let known = self.value(name);
        if known.time() <= Some(sent.time) {
            known.stated = Some((hash_of(value), Arc::clone(sent)));
        }
    }

    /// The digest, if the last run had the row.
    pub(super) fn digest(&self) -> Option<&str> {
        let sent = self.sent.as_ref()?;
        (Some(sent.time) > self.gone).then_some(sent.digest.as_str())
    }

    fn is_held(&self, value: &StoredValue) -> bool {
        value.time() > self.gone.max(value.left)
    }

    /// The traits and consents that the row had in the last run.
    pub(super) fn values(&self) -> impl Iterator<Item = &StoredValue> {
        self.values.iter().filter(|one| self.is_held(one))
    }

    /// The values that the row has lost in earlier runs, and that none of them has cleared.
    pub(super) fn uncleared(&self) -> impl Iterator<Item = &StoredValue> {
        self.values.iter().filter(|one| !self.is_held(one) && one.time() > one.cleared)
    }

    pub(super) fn has(&self, name: &str, value: &Value) -> bool {
        self.holder(name, value).is_some()
    }

    /// The message by which the row has this value.
    fn holder(&self, name: &str, value: &Value) -> Option<&Sent> {
        let (hash, sent) = self.values().find(|one| *one.name == *name)?.stated.as_ref()?;
        (*hash == hash_of(value)).then_some(&**sent)
    }

    /// The ids of the messages that a row with this digest and these values states again. One with
    /// another digest can have other identifiers, which an undo must be able to take back.
    pub(super) fn restated(&self, digest: &str, values: &[(String, &Value)]) -> BTreeSet<String> {
        let holders = values.iter().filter_map(|(name, value)| self.holder(name, value));
        // The latest message stands for the row, unless the run sends a new one.
        let is_unchanged = holders.clone().count() == values.len();
        let all = holders.chain(self.sent.as_deref().filter(|_| is_unchanged));
        all.filter(|sent| sent.digest == digest).map(|sent| sent.id.clone()).collect()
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
