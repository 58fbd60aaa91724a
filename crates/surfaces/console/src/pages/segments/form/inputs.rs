//! The inputs for the rows of a condition. `draft/edit.rs` reads their fields.

use jiff::civil::Date;
use maud::{Markup, html};

use super::proposals::{names_id, values_id};
use crate::pages::segments::draft::{
    Aspect, Family, JOINS, KINDS, Kind, Line, Operand, ROOT, Row, TESTS, Type, UNITS, length_parts,
    measures, title,
};
use crate::view::{hidden, options};

/// The buttons for further lines that a row shows at once.
const OFFERS_SHOWN: usize = 4;
/// The levels of groups that a button adds. With a negation in each, the node allows no more.
const LEVELS_MAX: usize = 4;

pub(super) fn conditions(root: &Row) -> Markup {
    html! { #conditions .stack tabindex="-1" { (group(root, ROOT, html! {})) } }
}

fn group(group: &Row, path: &str, remove: Markup) -> Markup {
    html! {
        .clause {
            .inputs {
                @if path == ROOT { strong { "Customers who meet" } } @else { (number(path)) }
                (kinds(&JOINS, "Conditions to meet", group, path))
            }
            (remove)
        }
        @for (index, (own, row)) in group.children(path).enumerate() {
            @let remove = remover(path, index, &title(&own).to_lowercase());
            .condition role="group" aria-label=(title(&own)) {
                @if row.kind.family == Family::Group { (self::group(row, &own, remove)) }
                @else { (single(row, &own, remove)) }
            }
        }
        .actions {
            button name="do" value={ "add:" (path) ":did" } { "Add a condition" }
            @if path.split('.').count() < LEVELS_MAX {
                @let join = if group.kind.id == "all" { "any" } else { "all" };
                button name="do" value={ "add:" (path) ":" (join) } { "Add a group" }
            }
        }
    }
}

fn number(path: &str) -> Markup {
    html! { span.badge aria-hidden="true" { (path.split_once('.').unwrap_or_default().1) } }
}

fn kinds(all: &[Kind], label: &str, row: &Row, path: &str) -> Markup {
    let all = all.iter().map(|kind| (kind.id, kind.label));
    html! {
        select name={ (path) "-kind" } aria-label=(label) { (options(all, Some(row.kind.id))) }
    }
}

fn remover(path: &str, index: usize, what: &str) -> Markup {
    html! {
        button.remove name="do" value={ "remove:" (path) ":" (index) }
            aria-label={ "Remove " (what) } { "×" }
    }
}

fn single(row: &Row, path: &str, remove: Markup) -> Markup {
    let inputs = |index| line(row, &row.lines[index], &format!("{path}-{index}"));
    // The row needs its first comparison, which stands beside the subject.
    let first = row.lines.iter().position(|line| line.aspect == Aspect::Comparison);
    let offers = row.offers();
    let (usual, others) = offers.split_at(offers.len().min(OFFERS_SHOWN));
    let adder = |aspect: &Aspect| {
        html! { button name="do" value={ "add:" (path) ":" (aspect.id()) } { (label(*aspect)) } }
    };
    html! {
        (hidden(&format!("{path}-shown-kind"), row.kind.id))
        .clause {
            .inputs {
                (number(path)) (kinds(&KINDS, "Kind", row, path)) (subject(row, path))
                @if let Some(index) = first { (inputs(index)) }
            }
            (remove)
        }
        @for (index, line) in row.lines.iter().enumerate().filter(|(at, _)| Some(*at) != first) {
            .clause.further role="group" aria-label=(label(line.aspect)) {
                .inputs { span.quiet { (lead(line.aspect)) } (inputs(index)) }
                (remover(path, index, "this line"))
            }
        }
        .actions.further.offers {
            @for aspect in usual { (adder(aspect)) }
            @if !others.is_empty() {
                details {
                    summary { "More" } .actions { @for aspect in others { (adder(aspect)) } }
                }
            }
        }
    }
}

fn subject(row: &Row, path: &str) -> Markup {
    let (name, subject) = (format!("{path}-of"), row.subject.as_str());
    match (row.kind.family, row.kind.subject) {
        (Family::Json, _) => html! {
            textarea name=(name) rows="3" spellcheck="false" aria-label="JSON" { (subject) }
        },
        (Family::Measure, _) => html! {
            (hidden(&format!("{path}-shown-measure"), subject))
            select.measure name=(name) aria-label="Measure" { (measure_options(subject)) }
        },
        (Family::Event, Some(label)) => name_input(&name, subject, label, &names_id("event", "")),
        (_, Some(label)) => name_input(&name, subject, label, &names_id(row.kind.id, "")),
        (_, None) => html! {},
    }
}

fn measure_options(chosen: &str) -> Markup {
    let mut listed = measures::TOPICS.iter().flat_map(|(_, measures)| *measures);
    html! {
        @if !listed.any(|(name, ..)| *name == chosen) {
            (options([(chosen, measures::label(chosen).unwrap_or(chosen))], Some(chosen)))
        }
        @for (topic, measures) in measures::TOPICS {
            optgroup label=(topic) {
                (options(measures.iter().map(|(name, words, _)| (*name, *words)), Some(chosen)))
            }
        }
    }
}

fn name_input(name: &str, value: &str, label: &str, list: &str) -> Markup {
    html! {
        input.subject name=(name) value=(value) aria-label=(label) placeholder=(label) list=(list);
    }
}

fn line(row: &Row, line: &Line, place: &str) -> Markup {
    let is_sequence = matches!(line.aspect, Aspect::Then | Aspect::ThenNot);
    let names =
        if is_sequence { names_id("event", "") } else { names_id("property", &row.subject) };
    let length = |index: usize| {
        let [count, unit] = ["count", "unit"].map(|part| format!("{place}-{part}{index}"));
        let label = if index == 0 { "Length of time" } else { "Shorter length of time" };
        length(label, &count, &unit, line.values.get(index).map_or("", String::as_str))
    };
    html! {
        (hidden(&format!("{place}-aspect"), line.aspect.id()))
        @if let Some(label) = line.aspect.name_label() {
            (name_input(&format!("{place}-name"), &line.name, label, &names))
        }
        (tests(row, line, place).unwrap_or_default())
        @if is_sequence { span.quiet { "within" } }
        @match line.operand(row) {
            Operand::Fixed(_) => {}
            Operand::Length => (length(0)),
            Operand::Lengths => { (length(0)) span.quiet { "and" } (length(1)) }
            Operand::One(expected) => (values(row, line, place, expected, 1)),
            Operand::List(expected) => {
                (values(row, line, place, expected, line.values.len() + 1))
                button name="do" value={ "value:" (place) } { "Add a value" }
            }
        }
        @if matches!(line.aspect, Aspect::Between | Aspect::Earlier) { span.quiet { "ago" } }
    }
}

fn tests(row: &Row, line: &Line, place: &str) -> Option<Markup> {
    let (compared, chosen) = (line.aspect.compared(row)?, line.test?.words);
    // A count or a sum is always known.
    let is_counted = compared == Type::Number && row.kind.family != Family::Measure;
    let offered = TESTS.iter().filter(|test| {
        let suits = test.suits.contains(&compared) && !(is_counted && test.field == "exists");
        suits || test.words == chosen || test.field == "claims" && row.kind.id == "group"
    });
    let labeled = offered.map(|test| match compared {
        Type::Flag => (test.words, test.words.strip_prefix("is ").unwrap_or(test.words)),
        _ => (test.words, test.words),
    });
    Some(html! {
        select name={ (place) "-test" } aria-label="Test" { (options(labeled, Some(chosen))) }
    })
}

fn values(row: &Row, line: &Line, place: &str, expected: Type, inputs_min: usize) -> Markup {
    let list = match line.aspect {
        Aspect::Where => Some(values_id("property", &row.subject, &line.name)),
        Aspect::Channel => Some(names_id("channel", "")),
        Aspect::Comparison if row.kind.id == "stage" => Some(names_id("stage", "")),
        Aspect::Comparison => Some(values_id(row.kind.id, "", &row.subject)),
        _ => None,
    };
    html! {
        @for index in 0..line.values.len().max(inputs_min) {
            @let value = line.values.get(index).map_or("", String::as_str);
            @let name = format!("{place}-value{index:04}");
            @if expected == Type::Time && (value.is_empty() || is_day(value)) {
                input type="date" name=(name) value=(value) aria-label="Day";
            } @else if expected == Type::Number {
                input.short name=(name) value=(value) aria-label="Value" placeholder="Number";
            } @else {
                input name=(name) value=(value) aria-label="Value" placeholder="Value" list=[&list];
            }
        }
    }
}

/// Whether an input of days can hold a text. A browser empties it otherwise.
fn is_day(text: &str) -> bool {
    text.parse::<Date>().is_ok_and(|day| day.year() > 0 && day.to_string() == text)
}

/// The two inputs for a length of time such as `30d`.
pub(crate) fn length(label: &str, count_name: &str, unit_name: &str, length: &str) -> Markup {
    let (count, unit) = length_parts(length).unwrap_or(("", "d"));
    let seconds = (unit == "s").then_some(("s", "seconds"));
    html! {
        span.length {
            input.short name=(count_name) value=(count) aria-label=(label) inputmode="numeric";
            select name=(unit_name) aria-label="Unit" {
                (options(seconds.into_iter().chain(UNITS), Some(unit)))
            }
        }
    }
}

/// The name of a line, and of the button that adds it.
pub(super) fn label(aspect: Aspect) -> &'static str {
    match aspect {
        Aspect::Scope => "Only for",
        Aspect::Currency => "Currency",
        Aspect::Comparison => "Another test",
        Aspect::Times => "How often",
        Aspect::Channel => "Channel",
        Aspect::Within => "Period",
        Aspect::Between => "Earlier period",
        Aspect::Earlier => "Some time ago",
        Aspect::After => "From a day",
        Aspect::Before => "Before a day",
        Aspect::Where => "Filter",
        Aspect::Sum => "Sum",
        Aspect::Then => "Then another event",
        Aspect::ThenNot => "Then not",
    }
}

/// The words before the inputs of a line.
fn lead(aspect: Aspect) -> &'static str {
    match aspect {
        Aspect::Scope => "for",
        Aspect::Currency => "in the currency",
        Aspect::Comparison => "and",
        Aspect::Times => "the number of times",
        Aspect::Channel => "by the channel",
        Aspect::Within => "in the last",
        Aspect::Between => "between",
        Aspect::Earlier => "at least",
        Aspect::After => "on or after",
        Aspect::Before => "before",
        Aspect::Where => "where",
        Aspect::Sum => "the sum of",
        Aspect::Then => "then",
        Aspect::ThenNot => "then not",
    }
}
