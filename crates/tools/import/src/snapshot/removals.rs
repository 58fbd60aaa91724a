//! The traits of missing rows and of emptied cells.
//!
//! A trait is cleared only if its value is the snapshot's: the row has stated it last, and no other
//! source had given the customer that value before. A consent and an address always stay.
//!
//! Each later run looks at a kept trait again, because an undo can uncover the row's value.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use acquaint_api::imports::ImportRun;
use acquaint_api::limits::LOOKUP_KEYS_MAX;
use acquaint_api::profiles::{LookupRequest, ProfileBody, TraitBody, TraitHistoryQuery};
use acquaint_api::tracking::VerdictKind;
use acquaint_api::{Service, ServiceError};
use acquaint_profile::readable::counted;
use futures::{StreamExt, TryStreamExt};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::rows::add_id;
use super::state::{StoredRow, StoredValue, milliseconds};
use super::{RowStamp, SnapshotName, TRAIT, hash};
use crate::mapping::Members;
use crate::messages::ADDRESSES;
use crate::transfer::with_service_retries;

/// The customers whose histories are read at the same time.
const IN_FLIGHT: usize = 8;

/// The rows of a list by the hashes of their keys, each with the names of its values.
pub(super) type Present = HashMap<String, Arc<BTreeSet<String>>>;

/// The values that one row loses.
pub(super) struct Removal {
    mark: RowStamp,
    keys: Vec<String>,
    /// The traits, each with the time at which the row has stated it.
    traits: Vec<(String, i64)>,
    /// The same for those that earlier runs have kept.
    overdue: Vec<(String, i64)>,
}

/// The removals of a run.
pub struct Removals {
    name: SnapshotName,
    run: ImportRun,
    /// In the order of their rows' hashes, which is the same in each step of an upload.
    all: Vec<Removal>,
    present: Present,
}

/// The outcome of the removals so far.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Removed {
    /// The stored messages, one for each row.
    pub messages: u64,
    /// The traits that they have cleared.
    pub traits_cleared: u64,
    /// The traits that stay, because another source or row has stated them too.
    pub traits_kept: u64,
    /// The rows whose customer cannot be read or written now. The next run tries them again.
    pub postponed: u64,
}

/// The traits of one removal.
struct Counts {
    cleared: u64,
    kept: u64,
}

impl Removal {
    /// The removal of a row that the list lacks.
    pub(super) fn of_row(row: String, stored: StoredRow) -> Self {
        Self::new(RowStamp { row, gone: true, ..RowStamp::default() }, stored)
    }

    /// The removal of the stored values that a row no longer has, if there are any. Its consents
    /// always go, so that the next refusal is sent.
    pub(super) fn of_values(
        row: &str,
        stored: StoredRow,
        kept: &BTreeSet<String>,
        has_traits: bool,
    ) -> Option<Self> {
        let names = stored.values().map(|one| one.name.to_string());
        let names = names.filter(|name| has_traits || !name.starts_with(TRAIT));
        let left = Vec::from_iter(names.filter(|name| !kept.contains(name)));
        let mark = RowStamp { row: row.to_owned(), left, ..RowStamp::default() };
        Some(Self::new(mark, stored)).filter(Self::has_work)
    }

    /// The removal of the traits that earlier runs have kept, if there are any.
    pub(super) fn of_overdue(row: String, stored: StoredRow) -> Option<Self> {
        Some(Self::new(RowStamp { row, ..RowStamp::default() }, stored)).filter(Self::has_work)
    }

    /// Whether the row loses anything in this run.
    pub(super) fn is_news(&self) -> bool {
        self.mark.gone || !self.mark.left.is_empty()
    }

    fn has_work(&self) -> bool {
        self.is_news() || !self.overdue.is_empty()
    }

    /// The names of the values that a present row loses.
    pub(super) fn left(&self) -> &[String] {
        &self.mark.left
    }

    /// Leaves these values as they are. Returns whether the row still loses any: the end of a
    /// refusal must be recorded, or the next one would not be sent.
    pub(super) fn spare(&mut self, names: &[String]) -> bool {
        self.mark.left.retain(|name| !names.contains(name));
        self.traits.retain(|(name, _)| !names.contains(&format!("{TRAIT}{name}")));
        self.has_work()
    }

    fn new(mark: RowStamp, stored: StoredRow) -> Self {
        let lost = stored
            .values()
            .filter(|one| mark.gone || mark.left.iter().any(|name| **name == *one.name));
        let traits = lost.filter_map(clearable).collect();
        let overdue = stored.uncleared().filter_map(clearable).collect();
        let mut keys = stored.keys;
        // A login alone links nothing. Without one, the message needs the anchor of its row.
        if let Some(login) = keys.iter().find(|key| key.starts_with("user_id:")) {
            keys = vec![login.clone()];
        }
        Self { mark, keys, traits, overdue }
    }

    /// The key that belongs to the row's customer alone.
    fn own_key(&self) -> &str {
        let anonymous = self.keys.iter().find(|key| key.starts_with("anonymous_id:"));
        anonymous.or(self.keys.first()).map_or("", String::as_str)
    }

    fn message(&self, cleared: &[&str]) -> Members {
        let traits: Members =
            cleared.iter().map(|name| ((*name).to_owned(), Value::Null)).collect();
        let mut message = Members::new();
        message
            .extend([("type".to_owned(), "identify".into()), ("traits".to_owned(), traits.into())]);
        for (namespace, id) in self.keys.iter().filter_map(|key| key.split_once(':')) {
            match namespace {
                "user_id" => drop(message.insert("userId".to_owned(), id.into())),
                "anonymous_id" => drop(message.insert("anonymousId".to_owned(), id.into())),
                _ => add_id(&mut message, &serde_json::json!({"type": namespace, "id": id})),
            }
        }
        message
    }
}

/// The name of a trait that a run can clear, and the time of its statement.
fn clearable(value: &StoredValue) -> Option<(String, i64)> {
    let name = value.name.strip_prefix(TRAIT).filter(|name| !ADDRESSES.contains(name))?;
    Some((name.to_owned(), value.time()?))
}

impl Removals {
    pub(super) fn new(
        name: SnapshotName,
        run: ImportRun,
        mut all: Vec<Removal>,
        present: Present,
    ) -> Self {
        all.sort_by(|one, other| one.mark.row.cmp(&other.mark.row));
        Self { name, run, all, present }
    }

    /// Stores the next removals after `position`, which is empty at first, and advances it. Returns
    /// whether there were any. Each call to the node is tried again up to `retries_max` times.
    pub async fn send_next(
        &self,
        service: &dyn Service,
        retries_max: u32,
        position: &mut String,
        removed: &mut Removed,
    ) -> Result<bool, ServiceError> {
        let rest = &self.all[self.all.partition_point(|one| one.mark.row <= *position)..];
        let page = &rest[..rest.len().min(LOOKUP_KEYS_MAX)];
        let Some(last) = page.last() else { return Ok(false) };
        let request = LookupRequest {
            keys: page.iter().map(|one| one.own_key().to_owned()).collect(),
            fields: Some(["identifiers", "traits"].map(str::to_owned).into()),
            verbose: true,
            ..LookupRequest::default()
        };
        let found = with_service_retries(retries_max, || service.profiles(&request)).await?;
        let mut reads = Vec::new();
        let mut postponed = 0;
        for (removal, answer) in page.iter().zip(&found.answers) {
            if let Some(profile) = &answer.profile {
                reads.push(self.message_of(removal, profile, service, retries_max));
            } else if removal.is_news() {
                postponed += 1;
            }
        }
        let messages: Vec<Option<(String, Counts)>> =
            futures::stream::iter(reads).buffered(IN_FLIGHT).try_collect().await?;
        let messages = Vec::from_iter(messages.into_iter().flatten());
        let mut stored = 0;
        if !messages.is_empty() {
            let texts = Vec::from_iter(messages.iter().map(|(json, _)| json.as_str()));
            let call = || service.ingest_in_run(self.run, &texts);
            let verdicts = with_service_retries(retries_max, call).await?.verdicts;
            for ((_, counts), verdict) in messages.iter().zip(verdicts) {
                if verdict.verdict != VerdictKind::Rejected {
                    stored += 1;
                    removed.traits_cleared = removed.traits_cleared.saturating_add(counts.cleared);
                    removed.traits_kept = removed.traits_kept.saturating_add(counts.kept);
                }
            }
        }
        // The numbers of an upload come from its form.
        removed.messages = removed.messages.saturating_add(stored);
        postponed += messages.len() as u64 - stored;
        removed.postponed = removed.postponed.saturating_add(postponed);
        position.clone_from(&last.mark.row);
        Ok(true)
    }

    /// The message of a removal, with the numbers of its traits. `None` if it would say nothing.
    async fn message_of(
        &self,
        removal: &Removal,
        profile: &ProfileBody,
        service: &dyn Service,
        retries_max: u32,
    ) -> Result<Option<(String, Counts)>, ServiceError> {
        let keys = profile.identifiers.iter().flatten();
        let keys = keys.map(|one| hash(&format!("{}:{}", one.namespace, one.value)));
        let listed = Vec::from_iter(keys.filter_map(|key| self.present.get(&key)));
        let (mut cleared, query) = (Vec::new(), TraitHistoryQuery::default());
        for (name, time) in removal.traits.iter().chain(&removal.overdue) {
            let stated = profile.traits.as_ref().and_then(|traits| traits.get(name));
            let is_last = matches!(stated, Some(TraitBody::Sourced(one)) if milliseconds(&one.time) == Some(*time));
            // Another row of the same customer can say the same.
            let is_listed = listed.iter().any(|names| names.contains(&format!("{TRAIT}{name}")));
            if is_listed || !is_last {
                continue;
            }
            let call = || service.trait_history(removal.own_key(), name, &query);
            let history = with_service_retries(retries_max, call).await?.history;
            let setter = history.first().and_then(|change| change.message_id.as_ref());
            if setter.is_some_and(|id| id.starts_with(&self.name.id_prefix())) {
                cleared.push(name.as_str());
            }
        }
        if cleared.is_empty() && !removal.is_news() {
            return Ok(None);
        }
        let mut message = removal.message(&cleared);
        self.name.stamp(&mut message, self.run, &removal.mark);
        // The traits of a row that has another key now are no news.
        let kept = if listed.is_empty() || !removal.mark.gone {
            removal.traits.iter().filter(|(name, _)| !cleared.contains(&name.as_str())).count()
        } else {
            0
        };
        let counts = Counts { cleared: cleared.len() as u64, kept: kept as u64 };
        Ok(Some((Value::Object(message).to_string(), counts)))
    }
}

impl Removed {
    /// The warnings about the traits that were not cleared.
    pub fn warnings(&self) -> Vec<String> {
        let kept = (self.traits_kept > 0).then(|| {
            let traits = counted(self.traits_kept, "trait");
            format!("{traits} of missing rows or empty cells kept: another source or import has stated them too")
        });
        let postponed = (self.postponed > 0).then(|| {
            let rows = counted(self.postponed, "row");
            format!("cannot clear the traits of {rows} now; the next run tries again")
        });
        kept.into_iter().chain(postponed).collect()
    }
}
