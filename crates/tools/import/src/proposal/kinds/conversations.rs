//! The columns of conversations: the words, and the side that speaks.

use std::collections::HashSet;

use acquaint_profile::reading::{SIDES, Side};

use crate::mapping::{WORDS, comparable, member};
use crate::proposal::Planner;
use crate::proposal::question::{Question, map, translation};
use crate::proposal::sample::{Column, Sample};
use crate::proposal::statuses::unknown_question;

const SIDE: &str = "properties.from";
const ANSWER: &str = "chat.answer";
const TEXT: &str = "properties.text";
/// The different values up to which a column of any name can have the sides.
const SIDES_MAX: usize = 3;
/// The different values up to which a column with the name of the side has no names of people.
const ROLES_MAX: usize = 6;

/// Whether a table has words with the customer's side and another one, or two messages in a row.
pub(super) fn are_in(sample: &Sample) -> bool {
    // The roles in a list of users look the same, but each user has one row.
    let is_list = sample.columns.iter().any(|one| one.has_addresses() && one.is_unique());
    let texts = Vec::from_iter(sample.columns.iter().filter(|one| one.has_sentences()));
    let messages = texts.iter().filter(|one| comparable(&one.name).ends_with("message"));
    !is_list
        && (messages.count() > 1
            || !texts.is_empty() && sample.columns.iter().any(Column::has_sides))
}

impl Column {
    fn has_sides(&self) -> bool {
        let is_customer = |value: &str| WORDS.side(value) == Some(Side::Customer);
        self.mostly(|value| WORDS.side(value).is_some())
            && self.values().any(is_customer)
            && self.values().any(|value| !is_customer(value) && WORDS.side(value).is_some())
    }
}

impl<'a> Planner<'a> {
    pub(in crate::proposal) fn map_conversations(&mut self) {
        self.constant("event", "Chat Message");
        self.pair_turns();
        let is_whole =
            ["properties.transcript", "chat.question", ANSWER].iter().any(|one| self.has(one));
        if !self.has(TEXT) && !is_whole {
            self.map_longest_text(TEXT, "the words");
        }
        if !self.has(SIDE) && !is_whole {
            self.map_side();
        }
        let Some(sides) = self.column(SIDE) else { return };
        let mut unknown = self.untranslated(sides);
        // A node knows the usual words itself.
        unknown.retain(|value| Side::parse(value).is_none());
        for value in Vec::from_iter(unknown.extract_if(.., |value| WORDS.side(value).is_some())) {
            self.translate(sides, value, WORDS.side(value).map_or("", name_of));
        }
        self.ask_for_values(sides, &unknown, |value| {
            let all = [
                ("the customer", Side::Customer),
                ("an employee", Side::Agent),
                ("a bot", Side::Bot),
            ];
            all.into_iter().fold(unknown_question(sides, value), |question, (who, side)| {
                question.or(format!("{who} writes"), [translation(sides, value, name_of(side))])
            })
        });
    }

    /// Finds out whether the identifier is that of the writer, who can be an employee.
    pub(in crate::proposal) fn find_senders(&mut self) {
        let identifier =
            ["userId", "traits.email", "traits.phone"].iter().find_map(|one| self.column(one));
        let (Some(sides), Some(identifier)) = (self.column(SIDE), identifier) else { return };
        let conversations = self.column("properties.conversation_id");
        let (mut of_customers, mut of_others) = (HashSet::new(), Vec::new());
        for (line, side) in &sides.cells {
            let Some(id) = identifier.at(*line) else { continue };
            let writer = (conversations.and_then(|all| all.at(*line)), id);
            match WORDS.side(self.formats.replacement(&sides.key, side).unwrap_or(side)) {
                Some(Side::Customer) => drop(of_customers.insert(writer)),
                Some(_) => of_others.push(writer),
                None => {}
            }
        }
        // A company also writes to customers who never answer, but not only to those.
        let are_apart = of_others.iter().all(|writer| !of_customers.contains(writer));
        if are_apart
            && !of_customers.is_empty()
            && !of_others.is_empty()
            && !self.has("chat.senders")
        {
            self.constant("chat.senders", "yes");
            self.warnings.add(&format!(
                "`{}` names the writer, so the replies find their customer by the id of the \
                 conversation",
                identifier.name
            ));
        }
    }

    /// Completes a row that has a request and its answer.
    fn pair_turns(&mut self) {
        let Some(other) = [["chat.question", ANSWER], [ANSWER, "chat.question"]]
            .into_iter()
            .find_map(|[one, other]| (self.has(one) && !self.has(other)).then_some(other))
        else {
            return;
        };
        match self.index(TEXT).filter(|index| !self.is_given[*index]) {
            Some(index) => {
                self.taken.retain(|(own, _)| *own != Some(index));
                self.assign(index, other);
            }
            None => self.map_longest_text(other, "the other side's words"),
        }
    }

    fn map_side(&mut self) {
        let mut columns = self.unmapped();
        let is_named = |column: &Column| {
            let is_side = |word: &str| SIDES.contains(&word) || word == "inbound";
            member(&column.name).split('_').any(is_side)
                && !comparable(&column.name).ends_with("id")
                && (1..=ROLES_MAX).contains(&column.distinct().len())
        };
        let by_values = columns.iter().find(|(_, column)| column.has_sides());
        if let Some((index, _)) = by_values.or(columns.iter().find(|(_, one)| is_named(one))) {
            self.assign(*index, SIDE);
            return;
        }
        columns.retain(|(_, column)| {
            let count = column.distinct().len();
            (2..=SIDES_MAX).contains(&count) && count < column.cells.len()
        });
        if columns.is_empty() {
            return self.warnings.add(&format!(
                "no column says who writes, so no customer waits and no first response is known: \
                 map a column to {SIDE}"
            ));
        }
        let plain = Vec::from_iter(columns.iter().map(|(_, column)| self.as_plain(column)));
        let question = Question::new("no column is certain to say who writes");
        // One answer gives the column and the meaning of its values.
        let question = columns.iter().fold(question, |question, (_, column)| {
            column.distinct().into_iter().fold(question, |question, own| {
                let sides = column.distinct().into_iter().map(|value| {
                    translation(column, value, if value == own { "customer" } else { "agent" })
                });
                let label = format!(
                    "`{own}` in `{}` is the customer, the others are employees",
                    column.name
                );
                question.or(label, [map(column, SIDE)].into_iter().chain(sides))
            })
        });
        self.questions.push(question.or("none does", plain));
    }
}

fn name_of(side: Side) -> &'static str {
    match side {
        Side::Customer => "customer",
        Side::Agent => "agent",
        Side::Bot => "bot",
    }
}
