//! The kind of a table: by the flags, else by the export of a system, else by its signs and values.

mod conversations;
mod mailings;
mod subscriptions;

use super::question::Question;
use super::sample::{Column, Sample, is_date};
use crate::mapping::{Evidence, Kind, Layout, Layouts, Mapping, Sign, Target, WORDS, comparable};

/// The repeated customers from which a table is no plain list of contacts.
const REPEATS_MIN: usize = 3;
/// The kinds that are offered if nothing hints at one.
const USUAL: [Kind; 8] = [
    Kind::Contacts,
    Kind::Events,
    Kind::Orders,
    Kind::Tickets,
    Kind::Answers,
    Kind::Subscriptions,
    Kind::Conversations,
    Kind::Mailings,
];

/// The kind that the given targets and constants leave.
pub(super) fn of_mapping(
    sample: &Sample,
    targets: &[Option<String>],
    given: &Mapping<'_>,
) -> Option<Kind> {
    let constant = |name| given.constants.iter().find(|one| one.column() == name);
    let has_column = |name: &str| targets.iter().flatten().any(|target| target == name);
    if let Some(event) = constant("event") {
        return Some(match comparable(event.target()).as_str() {
            "ordercompleted" | "orderplaced" | "orderrefunded" | "creditnoteissued" => {
                of_columns(sample).into_iter().find(|kind| kind.has_money()).unwrap_or(Kind::Orders)
            }
            "ticketopened" | "ticketcreated" => Kind::Tickets,
            "surveyanswered" | "productreviewed" => Kind::Answers,
            _ => Kind::Events,
        });
    }
    match constant("type").map(|one| one.target()) {
        Some("identify" | "group" | "alias") => Some(Kind::Contacts),
        Some("page" | "screen") => Some(Kind::Events),
        // Many mailers call their column `event`. A mapping without gaps keeps its messages.
        _ if has_column("event") && targets.contains(&None) && mailings::are_in(sample) => {
            Some(Kind::Mailings)
        }
        _ => (has_column("event") || has_column("type")).then_some(Kind::Events),
    }
}

/// The kinds that the table can have, the most likely first.
pub(super) fn of_columns(sample: &Sample) -> Vec<Kind> {
    let names = sample.names();
    if let Some(system) = Layout::system(&names) {
        return vec![system.kinds[0]];
    }
    let contacts = Layouts::of_kind(&names, Kind::Contacts);
    let target = |column: &Column| contacts.known(&column.name).map(|known| known.target);
    // Seconds since 1970 are dates only under the name of a time.
    let is_named_time =
        |column: &Column| target(column) == Some("created") && column.mostly(is_date);
    let mut dated =
        sample.columns.iter().filter(|column| column.has_dates() || is_named_time(column));
    let is_dated = dated.any(|column| target(column) != Some("traits.birthday:date"));
    let is_identifier = |target: &str| {
        target == "customer" || target.parse().is_ok_and(|one: Target| one.is_identifier())
    };
    let identifiers = sample.columns.iter().filter(|one| target(one).is_some_and(is_identifier));
    let filled: Vec<&Column> = identifiers.filter(|column| !column.cells.is_empty()).collect();
    let repeats = !filled.is_empty() && filled.into_iter().all(repeats);
    let has_numbers = |index: usize| sample.columns[index].has_numbers();
    let has_amounts = sample.columns.iter().any(Column::has_amounts);
    let sign = Sign::of(&names, has_numbers, Evidence { is_dated, repeats, has_amounts });
    let kinds = sign.map_or(vec![Kind::Contacts], |sign| sign.kinds.clone());
    // The values decide only where the names show nothing more special.
    if kinds == [Kind::Orders] && !has_amounts && sample.columns.iter().any(has_ticket_statuses) {
        // A ticket names the order that it is about.
        vec![Kind::Tickets, Kind::Orders]
    } else if !(kinds[0] == Kind::Events || kinds[0] == Kind::Contacts && is_dated) {
        kinds
    } else if mailings::are_in(sample) {
        vec![Kind::Mailings]
    } else if conversations::are_in(sample) {
        vec![Kind::Conversations]
    } else {
        kinds
    }
}

/// Whether a column has open and solved, in words that no order has.
fn has_ticket_statuses(column: &Column) -> bool {
    let (open, solved) = (&WORDS.tickets.open, &WORDS.tickets.solved);
    column.is_category()
        && column.mostly(|value| open.has(value) || solved.has(value))
        && column.values().any(|value| solved.has(value) && WORDS.outcome(value).is_none())
}

/// Whether more than a quarter of the values are repetitions.
fn repeats(column: &Column) -> bool {
    let count = column.values().count();
    let repeats = count.saturating_sub(column.distinct().len());
    repeats >= REPEATS_MIN && 4 * repeats > count
}

/// The question what a row is, if there are several kinds or a reason to doubt the only one.
pub(super) fn question(kinds: &[Kind], doubt: Option<String>) -> Option<Question> {
    const REASON: &str = "the table does not show what a row is";
    let (reason, kinds) = match doubt {
        Some(doubt) => (format!("{REASON}: {doubt}"), &USUAL[..]),
        None if kinds.len() > 1 => (REASON.to_owned(), kinds),
        None => return None,
    };
    Some(kinds.iter().fold(Question::new(reason), |question, kind| {
        question.or(kind.row(), [("--kind", kind.name().to_owned())])
    }))
}
