//! The fields that decide how a file is read: questions, columns and settings.
//!
//! Each filled field becomes an [`Answer`], which the next form carries as a checked box.

use acquaint_api::{ErrorCode, ServiceError};
use acquaint_import::upload::{Answer, meaning, plain, targets};
use acquaint_import::{Proposal, Question};
use maud::{Markup, html};
use serde_json::json;

use crate::request::Fields;
use crate::view::{card, hidden, options, sentence, text};

/// The fields of one kind: the columns of the widest table.
const NUMBERED_MAX: usize = 2_000;
/// The size of all answers. Each is compared with the others, and with cells.
const ANSWERS_BYTES_MAX: usize = 64 << 10;

/// A setting that the importer does not always ask for.
struct Setting {
    label: &'static str,
    flag: &'static str,
    /// The text before the viewer's in the value of the flag.
    prefix: &'static str,
    input: Input,
}

enum Input {
    /// Values with their labels.
    Choice(&'static [(&'static str, &'static str)]),
    /// A text, with an example.
    Text(&'static str),
}

const KINDS: Input = Input::Choice(&[
    ("contacts", "a customer"),
    ("orders", "an order"),
    ("items", "an item of an order"),
    ("payments", "a payment"),
    ("tickets", "a ticket"),
    ("answers", "a review or an answer"),
    ("subscriptions", "a subscription"),
    ("conversations", "a message in a chat"),
    ("mailings", "an event of a mailer"),
    ("events", "another event"),
]);
const DATES: Input = Input::Choice(&[("dmy", "day first"), ("mdy", "month first")]);
const NUMBERS: Input = Input::Choice(&[(".", "1,234.5"), (",", "1.234,5")]);
const MISSING: Input =
    Input::Choice(&[("clear", "lose their traits"), ("keep", "stay as they are")]);
const SETTINGS: [Setting; 9] = [
    setting("A row is", "--kind", KINDS),
    setting("Time zone", "--timezone", Input::Text("Europe/Berlin")),
    Setting {
        prefix: "properties.currency=",
        ..setting("Currency of all rows", "--constant", Input::Text("EUR"))
    },
    setting("Order of day and month", "--date-order", DATES),
    setting("Form of numbers", "--decimal", NUMBERS),
    setting("Sheet", "--sheet", Input::Text("Customers")),
    setting("Line of the header", "--header-line", Input::Text("3")),
    setting("Snapshot: keep a repeated list in step", "--snapshot", Input::Text("members")),
    setting("Its missing rows", "--missing", MISSING),
];

const fn setting(label: &'static str, flag: &'static str, input: Input) -> Setting {
    Setting { label, flag, prefix: "", input }
}

impl Setting {
    fn answer(&self, value: &str) -> Answer {
        let chosen = match self.input {
            Input::Choice(all) => all.iter().find(|(one, _)| *one == value),
            Input::Text(_) => None,
        };
        let label = chosen.map_or_else(|| format!("`{value}`"), |(_, label)| (*label).to_owned());
        Answer::of_flag(self.label, &label, self.flag, format!("{}{value}", self.prefix))
    }
}

/// The valid answers of a form, and the reasons why others are not.
pub(super) fn read(form: &Fields) -> Result<(Vec<Answer>, Vec<String>), ServiceError> {
    let field = |name: &str, index: usize| form.get(&format!("{name}{index}"));
    let all = |name| (0..NUMBERED_MAX).filter_map(move |index| Some((index, field(name, index)?)));
    let mut given: Vec<(Answer, Option<&str>)> = Vec::new();
    for (index, json) in all("kept").chain(all("answer")) {
        let answer = serde_json::from_str(json).map_err(|_| Fields::invalid("answer"))?;
        given.push((answer, field("typed", index)));
    }
    let mut changed = Vec::new();
    for (index, target) in all("target") {
        let key = serde_json::from_str::<String>(field("column", index).unwrap_or_default());
        let key = key.map_err(|_| Fields::invalid("column"))?;
        let (subject, value) = (format!("the column `{key}`"), format!("{key}={target}"));
        changed.push(Answer::of_flag(&subject, &meaning(target), "--map", value));
    }
    for (index, setting) in SETTINGS.iter().enumerate() {
        changed.extend(field("setting", index).map(|value| setting.answer(value)));
    }
    given.retain(|(old, _)| changed.iter().all(|new| new.subject != old.subject));
    given.extend(changed.into_iter().map(|answer| (answer, None)));
    if json!(given).to_string().len() > ANSWERS_BYTES_MAX {
        let message = format!("the answers exceed limit {ANSWERS_BYTES_MAX} bytes");
        return Err(ServiceError::refused(ErrorCode::TooLarge, message));
    }
    let (mut answers, mut problems) = (Vec::new(), Vec::new());
    for (answer, typed) in given {
        match answer.completed(typed) {
            Ok(answer) => answers.push(answer),
            Err(problem) => problems.push(problem),
        }
    }
    Ok((answers, problems))
}

/// The open questions. No choice is a default.
pub(super) fn questions(all: &[Question]) -> Markup {
    // A question has one field, and one more for each of its values.
    let indexes = all.iter().scan(0, |next, question| {
        Some(std::mem::replace(next, *next + 1 + question.values().len()))
    });
    html! {
        @for (index, question) in indexes.zip(all) {
            @if question.choices.is_empty() {
                p.notice.bad { (sentence(&plain(&question.reason))) }
            } @else {
                fieldset {
                    legend { (sentence(&plain(&question.reason))) } (choices(index, question))
                }
            }
        }
    }
}

fn choices(index: usize, question: &Question) -> Markup {
    html! {
        @for (field, value) in (index + 1..).zip(question.values()) {
            label {
                code { (text(value)) }
                select name={"answer" (field)} {
                    option value="" { "choose its meaning" }
                    @for choice in question.choices_of(Some(value)) {
                        option value=(json!(Answer::of_choice(question, choice))) {
                            (plain(&choice.label))
                        }
                    }
                }
            }
        }
        @for choice in question.choices_of(None) {
            @let answer = Answer::of_choice(question, choice);
            label.check {
                input type="radio" name={"answer" (index)} value=(json!(answer));
                span { (phrase(&answer.label)) }
            }
            @if let Some(blank) = choice.blank {
                @let hint = match blank {
                    "ZONE" => "A zone such as Europe/Berlin",
                    "LOW-HIGH" => "A scale such as 1-6",
                    "LABEL" => "An encoding such as windows-1250",
                    "CODE" => "A currency such as EUR",
                    "SYSTEM" => "A system such as crm",
                    _ => "A name",
                };
                input.typed name={"typed" (index)} aria-label=(hint) placeholder=(hint);
            }
        }
    }
}

/// Words whose parts between backticks are from the file.
fn phrase(words: &str) -> Markup {
    html! {
        @for (number, part) in words.split('`').enumerate() {
            @if number % 2 == 0 { (text(part)) } @else { code { (text(part)) } }
        }
    }
}

/// The answers so far, each of which the viewer can take back.
pub(super) fn kept(answers: &[Answer]) -> Markup {
    let boxes = html! {
        p.quiet { "Untick an answer and update the preview to take it back." }
        @for (index, answer) in answers.iter().enumerate() {
            label.check {
                input type="checkbox" name={"kept" (index)} value=(json!(answer)) checked;
                span { small { (phrase(&answer.subject)) } (phrase(&answer.label)) }
            }
        }
    };
    html! { @if !answers.is_empty() { (card("Your answers", boxes)) } }
}

/// The answers of an import that has begun.
pub(super) fn fixed(answers: &[Answer]) -> Markup {
    html! {
        @for (index, answer) in answers.iter().enumerate() {
            (hidden(&format!("kept{index}"), json!(answer).to_string()))
        }
    }
}

pub(super) fn columns(proposal: &Proposal) -> Markup {
    html! {
        ul.rows {
            @for (index, column) in proposal.columns.iter().enumerate() {
                @let proposed = meaning(&column.target);
                li {
                    div {
                        code id={"column" (index)} { (text(&column.key)) }
                        small translate="no" { (text(&column.example)) }
                    }
                    // As JSON, because a browser changes the line breaks in a field.
                    (hidden(&format!("column{index}"), json!(column.key).to_string()))
                    select name={"target" (index)} aria-labelledby={"column" (index)} {
                        (options([("", proposed.as_str())], None))
                        @for target in targets(proposal.kind, &column.key) {
                            @let label = meaning(&target);
                            @if label != proposed { (options([(&*target, &*label)], None)) }
                        }
                    }
                }
            }
        }
    }
}

pub(super) fn settings() -> Markup {
    html! {
        @for (index, setting) in SETTINGS.iter().enumerate() {
            @let name = format!("setting{index}");
            label {
                (setting.label)
                @match setting.input {
                    Input::Text(example) => {
                        input name=(name) placeholder={"such as " (example)};
                    }
                    Input::Choice(all) => {
                        select name=(name) {
                            option value="" { "no change" } (options(all.iter().copied(), None))
                        }
                    }
                }
            }
        }
    }
}
