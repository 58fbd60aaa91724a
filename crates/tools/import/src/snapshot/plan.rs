//! The difference between a list and the state of its snapshot.

use std::collections::{BTreeSet, HashSet};

use acquaint_api::imports::ImportRun;
use serde::Serialize;
use serde_json::{Value, json};

use super::removals::{Removal, Removals};
use super::rows::{Rows, keep_address, parsed};
use super::state::{State, StoredRow};
use super::{CONSENT, Mark, Missing, SnapshotName, TRAIT, hash};
use crate::error::Error;
use crate::mapping::Members;
use crate::messages::{Entry, Item, Reject, identifiers};
use crate::proposal::Question;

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
    /// The messages with new values, and the rejected lines, in the order of the file.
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
    changes: Changes,
    removals: Vec<Removal>,
}

impl Plan {
    /// Reads all lines, and compares them with the state. It blocks.
    pub fn new(
        (name, missing): (&SnapshotName, Option<Missing>),
        run: ImportRun,
        mut state: State,
        lines: impl Iterator<Item = Item>,
    ) -> Result<Self, Error> {
        let rows = Rows::read(lines)?;
        let changes = Changes { unchanged: rows.repeats, ..Changes::default() };
        let mut comparing = Comparing { name, run, changes, removals: Vec::new() };
        state.rows.retain(|_, row| row.digest().is_some());
        let known = state.rows.values().filter(|row| !row.is_further).count() as u64;
        let (mut items, mut present) = (Vec::new(), HashSet::new());
        for (key, item) in rows.all {
            match (key, item) {
                (Some(key), Ok(entry)) => {
                    let stored = state.rows.remove(&key);
                    items.extend(comparing.compare(&key, entry, stored)?.map(Ok));
                    present.insert(key);
                }
                (_, item) => items.push(item),
            }
        }
        let Comparing { mut changes, mut removals, .. } = comparing;
        state.rows.retain(|_, row| !row.is_further);
        changes.missing = state.rows.len() as u64;
        // A line that cannot be read can be that of any missing row.
        let unread = items.iter().find_map(|item| Some(item.as_ref().err()?.line));
        let unread = unread.filter(|_| changes.missing > 0 && missing.is_none());
        if missing != Some(Missing::Keep) && unread.is_none() {
            removals.extend(state.rows.into_iter().map(|(key, row)| Removal::of_row(key, row)));
        }
        let is_doubtful = missing.is_none() && 2 * changes.missing > known;
        Ok(Self {
            changes,
            items,
            removals: Removals::new(name.clone(), run, removals, present),
            question: is_doubtful.then(|| question(name, changes.missing, known)),
            warning: unread.map(|line| {
                format!("no missing row is cleared, because line {line} is rejected and can be one")
            }),
        })
    }
}

fn question(name: &SnapshotName, missing: u64, known: u64) -> Question {
    let flag = |action: Missing| [("--missing", action.name().to_owned())];
    let name = name.as_str();
    Question::new(format!("the file lacks {missing} of the {known} rows of the snapshot `{name}`"))
        .or("it is only a part of the list, and they stay as they are", flag(Missing::Keep))
        .or("they have left the list, and lose the traits that it has set", flag(Missing::Clear))
}

impl Comparing<'_> {
    /// The message with what has changed in a row, if anything has.
    fn compare(
        &mut self,
        key: &str,
        entry: Entry,
        stored: Option<StoredRow>,
    ) -> Result<Option<Entry>, Error> {
        let mut message = parsed(&entry)?;
        // A decision with a time of its own is the same event in every run.
        let is_dated = message.get("type").is_some_and(|kind| kind == "track");
        if !is_dated {
            for member in ["messageId", "timestamp", "originalTimestamp"] {
                message.remove(member);
            }
        }
        let digest = digest(&message, entry.is_further);
        let is_same_digest = stored.as_ref().is_some_and(|row| row.digest() == Some(&digest));
        let mut is_sent = !is_same_digest;
        match stored {
            _ if entry.is_further => {}
            None => self.changes.new += 1,
            Some(stored) => {
                let names = names_in(&message);
                is_sent |= remove_unchanged(&mut message, &stored, is_same_digest);
                let removal = Removal::of_values(key, stored, &names);
                let changes = &mut self.changes;
                match is_sent {
                    true => changes.changed += 1,
                    false if removal.is_some() => changes.changed += 1,
                    false => changes.unchanged += 1,
                }
                self.removals.extend(removal);
            }
        }
        if !is_sent {
            return Ok(None);
        }
        let (row, further) = (key.to_owned(), entry.is_further);
        let mark = Mark { row, digest: Some(digest), further, ..Mark::default() };
        match is_dated {
            true => self.name.mark(&mut message, &mark),
            false => self.name.stamp(&mut message, self.run, &mark),
        }
        Ok(Some(Entry { json: Value::Object(message).to_string(), ..entry }))
    }
}

/// The hash of the parts of a message that are sent whole or not at all.
fn digest(message: &Members, is_further: bool) -> String {
    let mut rest = message.clone();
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
fn names_in(message: &Members) -> BTreeSet<String> {
    let named = |prefix: &str, all: Option<&Value>| {
        let names = all.and_then(Value::as_object).into_iter().flat_map(|all| all.keys());
        Vec::from_iter(names.map(|name| format!("{prefix}{name}")))
    };
    let consents = message.get("context").map(|one| &one["consent"]["categoryPreferences"]);
    named(TRAIT, message.get("traits")).into_iter().chain(named(CONSENT, consents)).collect()
}

/// Leaves only the values that differ from the stored ones. Returns whether there are any.
fn remove_unchanged(message: &mut Members, stored: &StoredRow, has_same_keys: bool) -> bool {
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
        // A refusal must reach a new address, too.
        decisions.retain(|purpose, granted| {
            !stored.has(&format!("{CONSENT}{purpose}"), granted)
                || !has_same_keys && *granted == false
        });
        has_changes |= !decisions.is_empty();
    }
    has_changes
}
