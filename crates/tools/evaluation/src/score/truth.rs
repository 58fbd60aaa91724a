//! The truth: the person behind each message.

use std::collections::BTreeMap;
use std::io::BufRead;

use super::numbering::Numbering;
use super::table::Table;
use crate::error::EvaluationError;

/// The class that is scored by default.
const CLASS: &str = "ok";

/// The messages with their persons.
#[derive(Debug, Default)]
pub struct Truth {
    pub(super) messages: BTreeMap<String, TrueMessage>,
    pub(super) persons: Numbering,
    pub(super) classes: Numbering,
}

/// The truth about one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct TrueMessage {
    /// `None` if no person is behind it, as with a placeholder account or a bot.
    pub(super) person: Option<u32>,
    pub(super) class: u32,
    pub(super) is_scored: bool,
}

impl Truth {
    /// Reads `messageId`, `person_id` or `customer`, and `cls` if it is there.
    /// Without classes, those of class `ok` are scored.
    ///
    /// # Errors
    /// The file is malformed, or has no message of one of the classes.
    pub fn read(
        file: &str,
        reader: Box<dyn BufRead + Send>,
        classes: &[String],
    ) -> Result<Self, EvaluationError> {
        Self::of(Table::new(file, reader)?, classes)
    }

    fn of(mut table: Table, classes: &[String]) -> Result<Self, EvaluationError> {
        let message_column = table.column("messageId")?;
        // `acquaint generate` calls the person `customer`.
        let person_column =
            table.column("person_id").or_else(|missing| table.find("customer").ok_or(missing))?;
        let class_column = table.find("cls");
        let mut truth = Self::default();
        while let Some(row) = table.row()? {
            let id = row.filled(message_column)?;
            let class = class_column.map_or(CLASS, |column| row.cell(column));
            let is_scored = match classes {
                [] => class == CLASS,
                chosen => chosen.iter().any(|chosen| chosen == class),
            };
            let person = match is_scored {
                true => row.filled(person_column)?,
                false => row.cell(person_column),
            };
            let message = TrueMessage {
                person: (!person.is_empty()).then(|| truth.persons.number(person)),
                class: truth.classes.number(class),
                is_scored,
            };
            let other = truth.messages.insert(id.to_owned(), message);
            if other.is_some_and(|other| other != message) {
                return Err(row
                    .wrong(message_column, "an earlier line has another person or class for it")
                    .into());
            }
        }
        truth.check_classes(classes)?;
        Ok(truth)
    }

    /// A misspelt class would otherwise give a perfect score over no messages.
    fn check_classes(&self, classes: &[String]) -> Result<(), EvaluationError> {
        let known: Vec<&str> =
            (0..self.classes.len()).filter_map(|class| self.classes.name(class)).collect();
        let asked = match classes {
            [] => vec![CLASS],
            chosen => chosen.iter().map(String::as_str).collect(),
        };
        for class in asked {
            if !known.contains(&class) {
                let (class, known) = (class.to_owned(), known.join(", "));
                return Err(EvaluationError::UnknownClass { class, known });
            }
        }
        Ok(())
    }
}

#[cfg(test)]
pub(super) mod tests {
    #![allow(clippy::unwrap_used)]

    use super::super::table::tests::table;
    use super::*;

    /// The truth in a text.
    pub(crate) fn truth(text: &str) -> Truth {
        Truth::of(table(text.as_bytes()), &[]).unwrap()
    }

    fn read(text: &str, classes: &[&str]) -> Result<Truth, String> {
        let classes: Vec<String> = classes.iter().map(|class| (*class).to_owned()).collect();
        Truth::of(table(text.as_bytes()), &classes).map_err(|error| error.to_string())
    }

    const TRUTH: &str = "messageId,person_id,cls\nm1,p1,ok\nm2,p1,bot\nm1,p1,ok\n";

    #[test]
    fn one_class_is_scored_and_the_others_are_counted() {
        let truth = read(TRUTH, &[]).unwrap();
        assert_eq!(truth.messages.len(), 2);
        assert!(truth.messages["m1"].is_scored);
        assert!(!truth.messages["m2"].is_scored);
        assert!(read(TRUTH, &["ok", "bot"]).unwrap().messages["m2"].is_scored);
        assert_eq!(read(TRUTH, &["good"]).unwrap_err(), "unknown class `good`: expected ok, bot");
    }

    #[test]
    fn without_classes_every_message_counts() {
        let truth = read("person_id,messageId\np1,m1\n", &[]).unwrap();
        assert!(truth.messages["m1"].is_scored);
    }

    #[test]
    fn a_message_has_one_person() {
        let text = "messageId,person_id\nm1,p1\nm1,p2\n";
        let expected = "some.csv, line 3, column 1 (`messageId`): an earlier line has another person or class for it";
        assert_eq!(read(text, &[]).unwrap_err(), expected);
        let text = "messageId,person_id\nm1,\n";
        let expected = "some.csv, line 2, column 2 (`person_id`): empty cell";
        assert_eq!(read(text, &[]).unwrap_err(), expected);
        let text = "messageId,person_id,cls\nm1,,bot\nm2,p1,ok\n";
        assert_eq!(read(text, &[]).unwrap().messages["m1"].person, None);
    }
}
