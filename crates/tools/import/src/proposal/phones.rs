//! The country of phone numbers without a calling code.
//!
//! In the wrong country, a number misses its owner's opt-out, or is that of a stranger. So the
//! country of a row is used if its numbers confirm it, and is otherwise a question.

use super::question::{Question, constant, map};
use super::sample::Column;
use super::{Planner, path};
use crate::mapping::WORDS;
use crate::values::cells::{self, is_missing};
use crate::values::phones::{Country, is_national};
use crate::warnings::excerpt;

const COUNTRY: &str = "phone.country";
/// The constant that names a column with the country, which keeps its own target.
const COUNTRY_COLUMN: &str = "phone.country_column";

/// A number without a calling code.
struct National<'a> {
    column: &'a Column,
    line: u64,
    number: String,
}

impl<'a> Planner<'a> {
    pub(super) fn map_phone_country(&mut self) {
        let numbers = self.national_numbers();
        let is_decided = self.has(COUNTRY) || self.has(COUNTRY_COLUMN);
        let Some(first) = numbers.first().filter(|_| !is_decided) else { return };
        let lack = format!("`{}` has numbers without a calling code", first.column.name);
        if !self.map_calling_code(&lack) {
            self.use_country_of_address(&numbers, &lack);
        }
    }

    fn national_numbers(&self) -> Vec<National<'a>> {
        let mut numbers = Vec::new();
        for (column, target) in self.sample.columns.iter().zip(&self.targets) {
            if !matches!(target.as_deref().map(path), Some("traits.phone" | "id.phone")) {
                continue;
            }
            for (line, cell) in &column.cells {
                let own = cells::identifiers("phone", cell).into_iter();
                let own = own.filter(|number| is_national(number));
                numbers.extend(own.map(|number| National { column, line: *line, number }));
            }
        }
        numbers
    }

    /// Returns whether a column is about the phones, by its name or by values such as `+44`.
    fn map_calling_code(&mut self, lack: &str) -> bool {
        let patterns = &WORDS.patterns;
        let mut countries = self.unmapped();
        countries.retain(|(_, column)| {
            column.mostly(|value| Country::parse(value).is_some())
                && !patterns.stranger.is_in(&column.name)
        });
        // A calling code is better evidence than the letters of a country.
        countries.sort_by_key(|(_, column)| !has_digits(column));
        let has_codes = |column: &Column| column.values().any(|one| one.starts_with('+'));
        let is_country = |column: &Column| patterns.country.is_in(&column.name);
        let (named, others): (Vec<_>, Vec<_>) = countries.into_iter().partition(|(_, column)| {
            patterns.calling_code.is_in(&column.name) || is_country(column) && has_codes(column)
        });
        let doubtful = others.into_iter().find(|(_, column)| {
            has_codes(column)
                || is_country(column) && has_digits(column) && !patterns.id.is_in(&column.name)
        });
        let question = match (&named[..], doubtful) {
            // Each belongs to another phone, and a row has one country.
            ([(_, one), (_, other), ..], _) if has_digits(other) && differ(one, other) => {
                Question::new(format!("{lack}, and a row has several, but one must hold for all"))
                    .or_columns(&named, COUNTRY)
            }
            ([(index, column), ..], _) => {
                self.assign(*index, COUNTRY);
                self.warnings.add(&format!("{lack}, and takes it from `{}`", column.name));
                return true;
            }
            ([], Some((_, column))) => {
                Question::new(format!("{lack}, which `{}` can have", column.name))
                    .or("it is the calling code", [map(column, COUNTRY)])
            }
            ([], None) => return false,
        };
        self.ask_for_country(question);
        true
    }

    fn use_country_of_address(&mut self, numbers: &[National<'_>], lack: &str) {
        let patterns = &WORDS.patterns;
        let countries = self.sample.columns.iter().filter(|column| {
            patterns.country.is_in(&column.name)
                && !patterns.stranger.is_in(&column.name)
                && !has_digits(column)
                // `Pays` and `Land` are English words, too.
                && (column.name.to_lowercase().contains("country")
                    || column.values().any(|value| Country::parse(value).is_some()))
                && numbers.iter().any(|one| self.country_text(column, one.line).is_some())
        });
        let countries = Vec::from_iter(countries);
        if let Some(column) = countries.iter().find(|one| self.misfit(one, numbers).is_none()) {
            self.constant(COUNTRY_COLUMN, &column.key);
            return self.warnings.add(&format!("{lack}, and takes it from `{}`", column.name));
        }
        let Some(example) = countries.first().and_then(|one| self.misfit(one, numbers)) else {
            return;
        };
        let question = Question::new(format!("{lack}, and {example}"));
        self.ask_for_country(countries.iter().fold(question, |question, column| {
            let label = format!("the numbers are of the country in `{}`", column.name);
            question.or(label, [constant(COUNTRY_COLUMN, &column.key)])
        }));
    }

    /// The first number that is none of the country in its row, in words.
    fn misfit(&self, countries: &Column, numbers: &[National<'_>]) -> Option<String> {
        numbers.iter().find_map(|National { line, number, .. }| {
            let text = self.country_text(countries, *line)?;
            let name = excerpt(text);
            match Country::parse(text) {
                Some(country) if country.has(number) => None,
                Some(_) => Some(format!("the one in line {line} is not in use in `{name}`")),
                None => Some(format!("`{name}` in line {line} is no known country")),
            }
        })
    }

    fn country_text<'b>(&'b self, countries: &'b Column, line: u64) -> Option<&'b str> {
        let cell = countries.at(line)?;
        let text = self.formats.replacement(&countries.key, cell).unwrap_or(cell);
        (!text.is_empty() && !is_missing(text)).then_some(text)
    }

    fn ask_for_country(&mut self, question: Question) {
        let label = "the numbers are of the workspace's country";
        self.questions.push(question.or(label, [constant(COUNTRY, "-")]));
    }
}

fn has_digits(column: &Column) -> bool {
    column.mostly(|one| one.contains(char::is_numeric))
}

/// Whether the second column has a value that the first lacks in the same row.
fn differ(first: &Column, second: &Column) -> bool {
    second.cells.iter().any(|(line, cell)| first.at(*line) != Some(cell))
}
