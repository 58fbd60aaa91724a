//! The further lines of the header in the exports of survey tools.
//!
//! | tool | second line | third line |
//! |---|---|---|
//! | Qualtrics | the questions, in the language of the account | ids as JSON; not in a workbook |
//! | SurveyMonkey | the parts of each question, whose text is only above its first part | |

use csv::StringRecord;

/// Columns of Qualtrics whose values are ids, times or addresses.
const QUALTRICS_COLUMNS: [&str; 5] =
    ["responseid", "recordeddate", "recipientemail", "startdate", "enddate"];
/// Columns of SurveyMonkey that every answer fills.
const SURVEYMONKEY_COLUMNS: [&str; 2] = ["respondentid", "collectorid"];

/// A header and the row below it.
#[derive(Clone, Copy)]
pub(super) struct SecondLine<'a> {
    pub(super) header: &'a StringRecord,
    pub(super) row: &'a StringRecord,
}

impl<'a> SecondLine<'a> {
    /// Whether the row belongs to the header.
    pub(super) fn is_header(self, third: Option<&StringRecord>) -> bool {
        let repeats_name = |name: &&str| self.cell(name).is_some_and(|cell| spells(cell, name));
        self.has_parts()
            || self.may_have_questions()
                && (QUALTRICS_COLUMNS.iter().any(repeats_name) || third.is_some_and(has_import_ids))
    }

    /// Whether the row has words in place of Qualtrics' values, so that the third line matters.
    pub(super) fn may_have_questions(self) -> bool {
        let is_label = |cell: &str| {
            cell.contains(char::is_alphabetic)
                && !cell.contains(|one: char| one.is_numeric() || matches!(one, '@' | '_'))
        };
        let mut cells = QUALTRICS_COLUMNS.iter().filter_map(|name| self.cell(name)).peekable();
        cells.peek().is_some() && cells.all(is_label)
    }

    /// Whether the row is the second line of SurveyMonkey.
    pub(super) fn has_parts(self) -> bool {
        SURVEYMONKEY_COLUMNS.iter().all(|name| self.cell(name) == Some(""))
    }

    /// The header, in which a column without a name is `question: part`.
    pub(super) fn with_parts(self) -> StringRecord {
        let (mut names, mut question) = (StringRecord::new(), String::new());
        for index in 0..self.header.len().max(self.row.len()) {
            let name = self.header.get(index).unwrap_or_default().trim();
            let part = self.row.get(index).unwrap_or_default().trim();
            if !name.is_empty() {
                question = crate::warnings::excerpt(name.trim_end_matches(':'));
            }
            match name.is_empty() && !part.is_empty() {
                true => names.push_field(&format!("{question}: {part}")),
                false => names.push_field(name),
            }
        }
        names
    }

    fn cell(self, name: &str) -> Option<&'a str> {
        let index = self.header.iter().position(|one| spells(one, name))?;
        self.row.get(index).map(str::trim)
    }
}

/// Whether a row is the third line of Qualtrics. Its older exports have single quotes.
pub(super) fn has_import_ids(row: &StringRecord) -> bool {
    let first = row.get(0).unwrap_or_default();
    first.starts_with("{\"ImportId\"") || first.starts_with("{'ImportId'")
}

/// Whether a text is a name, apart from letter case and separators.
fn spells(text: &str, name: &str) -> bool {
    let letters = text.chars().filter(|one| one.is_alphanumeric());
    letters.map(|one| one.to_ascii_lowercase()).eq(name.chars())
}
