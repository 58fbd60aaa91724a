//! The difference between a list and the state of its snapshot.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use acquaint_api::imports::ImportRun;
use serde::Serialize;
use serde_json::{Value, json};

use super::removals::{Present, Removal, Removals};
use super::rows::{self, Rows, keep_address, parsed};
use super::state::{Resident, State, StoredRow};
use super::{CONSENT, Missing, RowStamp, SnapshotName, TRAIT, hash, people};
use crate::error::Error;
use crate::mapping::Members;
use crate::messages::{ADDRESSES, Entry, Item, Reject, identifiers};
use crate::proposal::Question;
use crate::values::cells::is_blank;

/// The rows from which a trait that all have lost is a missing column, and no chance.
const COLUMN_ROWS_MIN: u64 = 10;

/// The rows of a list, by what the last run had of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Changes {
    /// Those that it lacked.
    pub new: u64,
    /// Those that had another value.
    pub changed: u64,
    /// The others, which are not sent.
    pub unchanged: u64,
    /// The rows of the last run that the list lacks.
    pub missing: u64,
}

/// The work of one run.
pub struct Plan {
    /// The numbers of rows.
    pub changes: Changes,
    /// The messages with new values, the duplicates for unchanged ones, and the rejected lines, in
    /// the order of the file.
    pub items: Vec<Result<Entry, Reject>>,
    /// The traits that go when those are stored.
    pub removals: Removals,
    /// The decision without which nothing may be sent.
    pub question: Option<Question>,
    /// The reason why missing rows are not cleared.
    pub warning: Option<String>,
}

/// The comparison of the rows so far.
struct Comparing<'a> {
    name: &'a SnapshotName,
    run: ImportRun,
    residents: HashMap<u64, Resident>,
    changes: Changes,
    removals: Vec<Removal>,
    present: Present,
    /// One copy of each set of names in `present`.
    name_sets: HashSet<Arc<BTreeSet<String>>>,
    /// The email addresses of the new rows.
    new_addresses: HashSet<String>,
}

impl Plan {
    /// Reads all lines, and compares them with the state. It blocks.
    pub fn new(
        (name, missing): (&SnapshotName, Option<Missing>),
        run: ImportRun,
        mut state: State,
        lines: impl Iterator<Item = Item>,
    ) -> Result<Self, Error> {
        let mut items = rows::read(lines)?;
        let residents = people::keep_ids(&mut items, &state)?;
        let rows = Rows::of(items)?;
        let mut comparing = Comparing {
            name,
            run,
            residents,
            changes: Changes { unchanged: rows.repeats, ..Changes::default() },
            removals: Vec::new(),
            present: Present::new(),
            name_sets: HashSet::new(),
            new_addresses: HashSet::new(),
        };
        let former = Vec::from_iter(state.rows.extract_if(|_, row| row.digest().is_none()));
        let known = state.rows.values().filter(|row| !row.is_further).count() as u64;
        let mut items = Vec::new();
        for (key, item) in rows.all {
            match (key, item) {
                (Some(key), Ok(entry)) => {
                    let stored = state.rows.remove(&key);
                    if let Some(stored) = &stored {
                        let repeated = repetitions(name, &key, &entry, stored)?;
                        items.extend(repeated.into_iter().map(Ok));
                    }
                    items.extend(comparing.compare(key, entry, stored)?.map(Ok));
                }
                (_, item) => items.push(item),
            }
        }
        let lost_columns = comparing.lost_columns(known);
        if missing == Some(Missing::Keep) {
            comparing.removals.retain_mut(|one| one.spare(&lost_columns));
        }
        // A line that cannot be read can be that of any missing row.
        let unread = items.iter().find_map(|item| Some(item.as_ref().err()?.line));
        let unread = unread.filter(|_| missing.is_none());
        comparing.add_missing(state, missing != Some(Missing::Keep) && unread.is_none());
        let Comparing { changes, mut removals, present, .. } = comparing;
        removals.extend(former.into_iter().filter_map(|(key, row)| Removal::of_overdue(key, row)));
        let doubt = match lost_columns.first() {
            _ if 2 * changes.missing > known => {
                Some(format!("the file lacks {} of the {known} rows", changes.missing))
            }
            Some(name) => Some(format!("the file lacks all values of `{}`", &name[TRAIT.len()..])),
            None => None,
        };
        Ok(Self {
            changes,
            items,
            removals: Removals::new(name.clone(), run, removals, present),
            question: doubt.filter(|_| missing.is_none()).map(|doubt| question(name, &doubt)),
            warning: unread.filter(|_| changes.missing > 0).map(|line| {
                format!("no missing row is cleared, because line {line} is rejected and can be one")
            }),
        })
    }
}

fn question(name: &SnapshotName, doubt: &str) -> Question {
    let flag = |action: Missing| [("--missing", action.name().to_owned())];
    Question::new(format!("{doubt} of the snapshot `{}`", name.as_str()))
        .or("it is only a part of the list, and they stay as they are", flag(Missing::Keep))
        .or("they have left the list, and their traits are cleared", flag(Missing::Clear))
}

impl Comparing<'_> {
    /// The message with what has changed in a row, if anything has.
    fn compare(
        &mut self,
        key: String,
        entry: Entry,
        stored: Option<StoredRow>,
    ) -> Result<Option<Entry>, Error> {
        let (mut message, digest) = with_digest(&entry)?;
        let is_same_digest = stored.as_ref().is_some_and(|row| row.digest() == Some(&digest));
        let resident = self.residents.get(&entry.line).copied().filter(|_| !entry.is_further);
        let mut is_sent =
            !is_same_digest || stored.as_ref().is_some_and(|row| row.resident != resident);
        if !entry.is_further {
            let names = self.remember(&key, &message);
            match stored {
                None => {
                    self.changes.new += 1;
                    let all = identifiers(&message).into_iter().map(|one| one.to_string());
                    self.new_addresses.extend(all.filter(|key| key.starts_with("email:")));
                }
                Some(stored) => {
                    is_sent |= remove_unchanged(&mut message, &stored, is_same_digest);
                    // A cell that cannot be read is not an empty one.
                    let removal =
                        Removal::of_values(&key, stored, &names, entry.remarks.is_empty());
                    match is_sent || removal.as_ref().is_some_and(Removal::is_news) {
                        true => self.changes.changed += 1,
                        false => self.changes.unchanged += 1,
                    }
                    self.removals.extend(removal);
                }
            }
        }
        if !is_sent {
            return Ok(None);
        }
        let mark = RowStamp {
            row: key,
            digest: Some(digest),
            person: resident.map(|one| one.name),
            shared: resident.is_some_and(|one| one.is_shared),
            further: entry.is_further,
            ..RowStamp::default()
        };
        match is_dated(&message) {
            true => self.name.mark(&mut message, &mark),
            false => self.name.stamp(&mut message, self.run, &mark),
        }
        Ok(Some(Entry { json: Value::Object(message).to_string(), ..entry }))
    }

    /// Records that the list has a row, and returns the names of its values.
    fn remember(&mut self, key: &str, message: &Members) -> Arc<BTreeSet<String>> {
        let names = values_in(message).into_iter().map(|(name, _)| name);
        let names = Arc::new(BTreeSet::from_iter(names));
        let names = self.name_sets.get(&names).cloned().unwrap_or(names);
        self.name_sets.insert(Arc::clone(&names));
        self.present.insert(key.to_owned(), Arc::clone(&names));
        names
    }

    /// The traits that most rows had, and that no row has any more.
    fn lost_columns(&self, known: u64) -> Vec<String> {
        let mut counts: BTreeMap<&String, u64> = BTreeMap::new();
        for name in self.removals.iter().flat_map(Removal::left) {
            *counts.entry(name).or_default() += 1;
        }
        let is_lost = |(name, count): &(&String, u64)| {
            name.starts_with(TRAIT)
                && *count >= COLUMN_ROWS_MIN
                && 2 * count > known
                && self.name_sets.iter().all(|names| !names.contains(*name))
        };
        counts.into_iter().filter(is_lost).map(|(name, _)| name.clone()).collect()
    }

    /// Counts the stored rows that the list lacks, and plans their removals.
    fn add_missing(&mut self, state: State, clears: bool) {
        for (key, row) in state.rows.into_iter().filter(|(_, row)| !row.is_further) {
            // A row has another key when it gains a phone or a login.
            let has_moved = row.keys.iter().any(|key| self.new_addresses.remove(key));
            if has_moved {
                self.changes.new = self.changes.new.saturating_sub(1);
                self.changes.changed += 1;
            } else {
                self.changes.missing += 1;
            }
            if has_moved || clears {
                self.removals.push(Removal::of_row(key, row));
            } else {
                self.removals.extend(Removal::of_overdue(key, row));
            }
        }
    }
}

/// The duplicates by which a run marks the stored messages that its row states again.
fn repetitions(
    name: &SnapshotName,
    key: &str,
    entry: &Entry,
    stored: &StoredRow,
) -> Result<Vec<Entry>, Error> {
    let (mut message, digest) = with_digest(entry)?;
    let values = if entry.is_further { Vec::new() } else { values_in(&message) };
    let ids = stored.restated(&digest, &values);
    if !entry.is_further {
        // Id and identifiers make a duplicate.
        remove_values(&mut message);
    }
    let row = key.to_owned();
    name.mark(&mut message, &RowStamp { row, further: entry.is_further, ..RowStamp::default() });
    let repetition = |id: String| {
        message.insert("messageId".to_owned(), id.into());
        Entry { is_further: true, ..Entry::new(entry.line, json!(message).to_string()) }
    };
    Ok(ids.into_iter().map(repetition).collect())
}

/// Removes the consents, and the traits that are no identifiers.
fn remove_values(message: &mut Members) {
    if let Some(Value::Object(traits)) = message.get_mut("traits") {
        traits.retain(|name, _| ADDRESSES.contains(&name.as_str()));
    }
    if let Some(decisions) = decisions(message) {
        decisions.clear();
    }
}

/// The message of a row as a run sends it, and its digest.
fn with_digest(entry: &Entry) -> Result<(Members, String), Error> {
    let mut message = parsed(entry)?;
    // A blank trait of JSON is an empty cell. Sent as it is, it would clear nothing.
    if let Some(Value::Object(traits)) = message.get_mut("traits").filter(|_| !entry.is_further) {
        traits.retain(|_, value| !is_blank(value));
    }
    let time = if is_dated(&message) { None } else { remove_time_and_id(&mut message) };
    // A refusal with another time can be a new one.
    let is_refusing =
        decisions(&mut message).is_some_and(|all| all.values().any(|one| *one == false));
    let digest = digest(&message, entry.is_further, time.filter(|_| is_refusing));
    Ok((message, digest))
}

/// Whether it is a decision with a time of its own, which is the same event in every run.
fn is_dated(message: &Members) -> bool {
    message.get("type").is_some_and(|kind| kind == "track")
}

/// Lets a message count at its receipt. Returns the time that it had.
fn remove_time_and_id(message: &mut Members) -> Option<Value> {
    message.remove("messageId");
    let original = message.remove("originalTimestamp");
    message.remove("timestamp").or(original)
}

/// The hash of the parts of a message that are sent whole or not at all.
fn digest(message: &Members, is_further: bool, time: Option<Value>) -> String {
    let mut rest = message.clone();
    rest.extend(time.map(|time| ("timestamp".to_owned(), time)));
    if !is_further {
        rest.remove("traits");
        if let Some(Value::Object(context)) = rest.get_mut("context") {
            context.remove("consent");
        }
        rest.retain(|_, value| *value != json!({}));
    }
    let addresses = Vec::from_iter(identifiers(message).iter().map(ToString::to_string));
    hash(&json!([rest, addresses]).to_string())[..16].to_owned()
}

fn decisions(message: &mut Members) -> Option<&mut Members> {
    message.get_mut("context")?.get_mut("consent")?.get_mut("categoryPreferences")?.as_object_mut()
}

/// The traits and consents of a row, by their names in the state.
fn values_in(message: &Members) -> Vec<(String, &Value)> {
    let consents = message.get("context").map(|one| &one["consent"]["categoryPreferences"]);
    let mut values = Vec::new();
    for (prefix, all) in [(TRAIT, message.get("traits")), (CONSENT, consents)] {
        let members = all.and_then(Value::as_object).into_iter().flatten();
        values.extend(members.map(|(name, value)| (format!("{prefix}{name}"), value)));
    }
    values
}

/// Leaves only the values that differ from the stored ones. Returns whether there are any.
fn remove_unchanged(message: &mut Members, stored: &StoredRow, is_same_digest: bool) -> bool {
    let mut has_changes = false;
    if let Some(Value::Object(traits)) = message.remove("traits") {
        let mut changed = Members::new();
        for (name, value) in traits {
            match stored.has(&format!("{TRAIT}{name}"), &value) {
                true => keep_address(message, &name, &value),
                false => drop(changed.insert(name, value)),
            }
        }
        has_changes = !changed.is_empty();
        message.insert("traits".to_owned(), changed.into());
    }
    if let Some(decisions) = decisions(message) {
        // A refusal is repeated for a new address, and with a new time.
        decisions.retain(|purpose, granted| {
            !stored.has(&format!("{CONSENT}{purpose}"), granted)
                || !is_same_digest && *granted == false
        });
        // A node takes no other value, and says so.
        has_changes |= decisions.values().any(Value::is_boolean);
    }
    has_changes
}
