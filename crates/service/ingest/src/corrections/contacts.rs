//! The correction for a contact whose row returns to earlier values: gold, silver, gold.
//!
//! It is the row under a new id, so it has the effect of any changed row.
//!
//! Two lists that disagree look like one table whose value goes back and forth. Only the names of
//! their files tell them apart. So each of them corrects the other once, and then yields.

use acquaint_api::imports::{ImportRun, TABLE_MEMBER};
use acquaint_api::tracking::Message;
use acquaint_profile::{Interaction, Value};

use super::{CORRECTION, Outcome, TableRow, correction_id, is_correction_for};

/// The outcome for a row that was a duplicate of `own`.
pub(super) fn correction(
    run: ImportRun,
    row: &TableRow,
    own: &Interaction,
    stored: &[Interaction],
) -> Outcome {
    let message = &row.message;
    // Between rows with different times of their own, the times decide.
    let is_dated = message.timestamp.is_some() || message.original_timestamp.is_some();
    let is_version =
        |one: &&Interaction| (!is_dated || one.time == own.time) && has_same_columns(own, one);
    let mut versions = Vec::from_iter(stored.iter().filter(is_version));
    versions.sort_by_key(|one| place(one));
    let send =
        |id: String| Outcome::Send(vec![Message { message_id: Some(id), ..message.clone() }]);
    let grant = contradicting_grant(own, &versions);
    let contradictions = contradicting_traits(own, &versions).into_iter().chain(grant);
    match contradictions.max_by_key(|one| place(one)) {
        Some(last) if is_in_same_file(run, own, last) => Outcome::NOTHING,
        // An opt-out never yields.
        Some(_) if grant.is_none() && has_had_its_turn(message, own, &versions) => Outcome::Yield,
        Some(last) => send(correction_id(own, last, "")),
        None => match versions.last().filter(|last| is_correction_for(own, last)) {
            Some(standing) => send(standing.message_id.to_string()),
            None => Outcome::NOTHING,
        },
    }
}

fn place(version: &Interaction) -> impl Ord + use<> {
    (version.time, version.sequence, version.received)
}

/// Whether the row's table has restated it before, and only other tables have answered that with
/// rows of their own that were no news either.
fn has_had_its_turn(row: &Message, own: &Interaction, versions: &[&Interaction]) -> bool {
    let Some(table) = row.context.get(TABLE_MEMBER).and_then(|one| one.as_str()) else {
        return false;
    };
    let is_of_other_table = |one: &Interaction| table_of(one).is_some_and(|other| other != table);
    versions.iter().rfind(|one| !is_of_other_table(one)).is_some_and(|one| {
        table_of(one) == Some(table) && is_correction_for(own, one) && one.traits == own.traits
    })
}

/// The table of a correction. Other rows have none.
fn table_of(version: &Interaction) -> Option<&str> {
    version.context.get(TABLE_MEMBER).and_then(Value::as_str)
}

/// Whether two rows can be from one table, whose empty cells state nothing. Two tables that
/// disagree must not correct each other at each repetition.
fn has_same_columns(one: &Interaction, other: &Interaction) -> bool {
    let is_within = |part: &Interaction, whole: &Interaction| {
        part.traits.keys().all(|name| whole.traits.contains_key(name))
    };
    is_within(one, other) || is_within(other, one)
}

/// The last version that states a trait of the row, if it has another value.
fn contradicting_traits<'a>(
    own: &Interaction,
    versions: &[&'a Interaction],
) -> Option<&'a Interaction> {
    let latest_first = || versions.iter().rev().copied();
    let stated = own.traits.iter().filter(|(_, value)| !value.is_empty_field());
    let of_traits = stated.filter_map(|(name, value)| {
        let states =
            |one: &&Interaction| one.traits.get(name).is_some_and(|it| !it.is_empty_field());
        let last = latest_first().find(states)?;
        (last.traits.get(name) != Some(value)).then_some(last)
    });
    of_traits.max_by_key(|one| place(one))
}

/// The last version that decides on a purpose which the row refuses, if it grants.
fn contradicting_grant<'a>(
    own: &Interaction,
    versions: &[&'a Interaction],
) -> Option<&'a Interaction> {
    let latest_first = || versions.iter().rev().copied();
    let refused = decisions(own).into_iter().filter(|(_, granted)| !granted);
    let of_opt_outs = refused.filter_map(|(purpose, _)| {
        let decides = |one: &&Interaction| decisions(one).iter().any(|(name, _)| *name == purpose);
        let last = latest_first().find(decides)?;
        decisions(last).contains(&(purpose.clone(), true)).then_some(last)
    });
    of_opt_outs.max_by_key(|one| place(one))
}

fn decisions(row: &Interaction) -> Vec<(String, bool)> {
    let all = row.context.get("consent").and_then(|consent| consent.get("categoryPreferences"));
    let Some(Value::Map(all)) = all else { return Vec::new() };
    all.iter().map(|(purpose, one)| (purpose.to_owned(), one == Value::Bool(true))).collect()
}

/// Whether a file has both rows of the customer. The other one may still come in this run, so the
/// previous run of the row counts too.
fn is_in_same_file(run: ImportRun, own: &Interaction, other: &Interaction) -> bool {
    let runs = other.import_runs_of_files();
    let previous = own.import_runs_of_files().into_iter().rfind(|one| *one != run.number());
    // A correction of this run is no line of the file, and a later line takes its place.
    runs.contains(&run.number()) && !other.message_id.is(CORRECTION)
        || previous.is_some_and(|previous| runs.contains(&previous))
}
