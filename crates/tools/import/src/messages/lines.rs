//! The messages of a file, each with its line number.
//!
//! - Malformed lines, rows and values are rejected here and not sent.

use std::io::{self, BufRead};
use std::path::Path;

use acquaint_api::PageToken;
use acquaint_api::tracking::RejectReason;
use acquaint_api::tracking::json::read_json;
use serde_json::Value;

use super::entries::Entries;
use super::entry::{Item, Reject};
use super::exported::{Exported, Line};
use super::table_lines::TableLines;
use crate::error::Error;
use crate::mail::Mailbox;
use crate::mapping::{Draft, Mapping};
use crate::proposal::Question;
use crate::settings::Settings;
use crate::tables::Table;
use crate::tables::kept_rows::KeptRows;
use crate::text::{
    JsonValue, JsonValues, LINE_BYTES_MAX, Source, TextLines, is_document, not_utf8,
};

/// The messages of a file.
pub struct Lines {
    reader: Reader,
    entries: Entries,
}

enum Reader {
    /// One message per line.
    Ndjson {
        lines: TextLines,
        exported: Exported,
    },
    /// An array, or messages over several lines.
    Document(JsonValues),
    Table(Box<TableLines>),
    Mail(Box<Mailbox>),
}

impl Lines {
    pub(crate) fn json(mut source: Source) -> Result<Self, Error> {
        let start = source.fill_buf()?;
        if is_csv(start) {
            let message = "the file has no JSON in its first line; is --format csv missing?";
            return Err(Error::Invalid(message.to_owned()));
        }
        let reader = match is_document(start) {
            true => Reader::Document(JsonValues::new(source)),
            false => {
                Reader::Ndjson { lines: TextLines::new(source), exported: Exported::default() }
            }
        };
        Ok(Self { reader, entries: Entries::default() })
    }

    pub(crate) fn table(table: Table, mapping: &Mapping<'_>) -> Result<Self, Error> {
        let reader = Reader::Table(Box::new(TableLines::new(table, mapping)?));
        Ok(Self { reader, entries: Entries::default() })
    }

    pub(crate) fn mail(mailbox: Mailbox) -> Self {
        Self { reader: Reader::Mail(Box::new(mailbox)), entries: Entries::default() }
    }

    /// The consent purposes that the mapping of a table names, each with its column.
    pub(crate) fn purposes(&self) -> Vec<(Option<String>, String)> {
        match &self.reader {
            Reader::Table(table) => table.columns.purposes(),
            _ => Vec::new(),
        }
    }

    /// Sets the company's side of mails. Other files have none.
    pub(crate) fn set_company(&mut self, settings: &Settings) -> Result<(), Error> {
        match &mut self.reader {
            Reader::Mail(mailbox) => mailbox.set_company(settings),
            _ => Ok(()),
        }
    }

    /// The questions about that side.
    pub(crate) fn questions(&self) -> &[Question] {
        match &self.reader {
            Reader::Mail(mailbox) => &mailbox.questions,
            _ => &[],
        }
    }

    /// Whether the whole input is read before the first message.
    pub(crate) fn reads_ahead(&self) -> bool {
        matches!(&self.reader, Reader::Table(table) if table.has_groups())
            || matches!(self.reader, Reader::Mail(_))
    }

    /// Tells the node which file the contacts are from, so that two lists do not correct each other
    /// for ever. Only the letters of its name count, because an export often has its date there.
    pub fn name_table(&mut self, file: &Path) {
        let name = file.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
        let letters = String::from_iter(name.chars().filter(|one| one.is_alphabetic()));
        self.entries.table = Some(format!("{:08x}", PageToken::digest([letters.as_str()])));
    }

    /// Keeps rows until they are taken. `None` if the file is no table.
    pub fn keep_rows(&mut self) -> Option<KeptRows> {
        match &mut self.reader {
            Reader::Table(table) => Some(table.keep_rows()),
            Reader::Ndjson { .. } | Reader::Document(_) | Reader::Mail(_) => None,
        }
    }

    /// The parts of an export that are no messages.
    pub fn exported(&self) -> Exported {
        match &self.reader {
            Reader::Ndjson { exported, .. } => exported.clone(),
            Reader::Document(_) | Reader::Table(_) | Reader::Mail(_) => Exported::default(),
        }
    }

    /// Adds the entries of the next line; none at the end.
    fn read(&mut self) -> io::Result<()> {
        let entries = &mut self.entries;
        match &mut self.reader {
            Reader::Ndjson { lines, exported } => {
                while entries.ready.is_empty()
                    && let Some(line) = lines.next_filled()?
                {
                    match exported.read(line.number, &line.bytes) {
                        None => add_json(entries, line.number, &line.bytes)?,
                        Some(Line::Item(item)) => entries.ready.push_back(item),
                        Some(Line::Kept) => {}
                    }
                }
            }
            Reader::Document(values) => match values.next()? {
                Some((line, JsonValue::Text(text))) => add_json(entries, line, &text)?,
                Some((line, JsonValue::MissingEnd)) => {
                    let detail = "the array has no end; is the file complete?".to_owned();
                    entries.ready.push_back(Err(Reject::new(
                        line,
                        RejectReason::InvalidJson,
                        detail,
                        "",
                    )));
                }
                None => {}
            },
            Reader::Table(table) => table.read(entries)?,
            Reader::Mail(mailbox) => mailbox.read(entries)?,
        }
        Ok(())
    }
}

impl Iterator for Lines {
    type Item = Item;

    fn next(&mut self) -> Option<Item> {
        if self.entries.ready.is_empty()
            && let Err(error) = self.read()
        {
            return Some(Err(error));
        }
        self.entries.ready.pop_front().map(Ok)
    }
}

/// Whether the first line is the header of a table.
fn is_csv(start: &[u8]) -> bool {
    let start = start.trim_ascii_start();
    let line = start.split(|byte| matches!(byte, b'\n' | b'\r')).next().unwrap_or_default();
    let is_name = |byte: &u8| byte.is_ascii_alphabetic() || *byte == b'"';
    line.first().is_some_and(is_name) && line.iter().any(|byte| matches!(byte, b',' | b';' | b'\t'))
}

fn add_json(entries: &mut Entries, line: u64, bytes: &[u8]) -> io::Result<()> {
    let bytes = bytes.trim_ascii();
    let text = String::from_utf8_lossy(bytes);
    match draft_of_json(bytes) {
        Ok(draft) => entries.add(line, draft, &text)?,
        Err((reason, detail)) => {
            entries.ready.push_back(Err(Reject::new(line, reason, detail, &text)))
        }
    }
    Ok(())
}

fn draft_of_json(bytes: &[u8]) -> Result<Draft, (RejectReason, String)> {
    if bytes.len() > LINE_BYTES_MAX {
        return Err((RejectReason::TooLarge, format!("line exceeds limit {LINE_BYTES_MAX} bytes")));
    }
    if std::str::from_utf8(bytes).is_err() {
        return Err((RejectReason::InvalidJson, not_utf8()));
    }
    let read = read_json(bytes).map_err(|error| (RejectReason::InvalidJson, error.to_string()))?;
    let remark =
        || "a value such as NaN is not valid JSON, and was left out or repaired".to_owned();
    let remarks = read.is_repaired.then(remark).into_iter().collect();
    let reason =
        if read.is_repaired { RejectReason::InvalidJson } else { RejectReason::NotAnObject };
    match read.value {
        Value::Object(message) => Ok(Draft { message, remarks, ..Draft::default() }),
        _ => Err((reason, "expected a JSON object".to_owned())),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::io::Cursor;

    use acquaint_api::limits::MESSAGE_BYTES_MAX;

    use super::super::entry::{CONTENT_CHARS_MAX, Entry};
    use super::*;
    use crate::mapping::Assignment;
    use crate::tables::Shape;
    use crate::text::to_utf8;

    impl Lines {
        pub(crate) fn csv(source: Source, delimiter: u8, mapping: Mapping) -> Result<Self, Error> {
            let shape = Shape { delimiter: Some(delimiter), ..Shape::default() };
            Self::table(Table::open(source, shape, &mapping, Default::default())?, &mapping)
        }
    }

    fn ndjson(text: &[u8]) -> Vec<Result<Entry, Reject>> {
        Lines::json(Box::new(Cursor::new(text.to_vec()))).unwrap().map(Result::unwrap).collect()
    }

    #[test]
    fn lines_are_numbered_and_blank_ones_skipped() {
        let entries = ndjson(b"{\"messageId\":\"a\"}\n\n  \r\n{\"messageId\":\"b\"}");
        let lines: Vec<(u64, String)> = entries
            .into_iter()
            .map(|entry| entry.map(|entry| (entry.line, entry.json)).unwrap())
            .collect();
        let expected = [(1, "{\"messageId\":\"a\"}"), (4, "{\"messageId\":\"b\"}")];
        assert_eq!(lines, expected.map(|(line, json)| (line, json.to_owned())));
    }

    #[test]
    fn malformed_lines_are_rejected_with_their_number() {
        let long = format!("{{\"a\":\"{}\"}}", "x".repeat(LINE_BYTES_MAX));
        let large = format!("{{\"a\":\"{}\"}}", "x".repeat(MESSAGE_BYTES_MAX));
        let text = format!("{{{{\n[1]\n\u{fffd}\n{long}\n{large}\n{{\"messageId\":\"z\"}}\n");
        let mut bytes = text.into_bytes();
        let at = bytes.iter().position(|byte| *byte == 0xef).unwrap();
        bytes[at] = 0xff;
        let entries = ndjson(&bytes);
        let reasons: Vec<(u64, RejectReason)> = entries
            .iter()
            .filter_map(|entry| entry.as_ref().err())
            .map(|reject| (reject.line, reject.reason))
            .collect();
        let expected = [
            (1, RejectReason::InvalidJson),
            (2, RejectReason::NotAnObject),
            (3, RejectReason::InvalidJson),
            (4, RejectReason::TooLarge),
            (5, RejectReason::TooLarge),
        ];
        assert_eq!(reasons, expected);
        assert_eq!(entries[5].as_ref().unwrap().line, 6);
        assert!(entries[3].as_ref().unwrap_err().content.len() <= CONTENT_CHARS_MAX);
    }

    #[test]
    fn the_first_send_time_is_removed() {
        let line = br#"{"messageId":"m","sentAt":"2024-01-01T00:00:05Z","timestamp":"2024-01-01T00:00:00Z"}"#;
        let expected = r#"{"messageId":"m","timestamp":"2024-01-01T00:00:00Z"}"#;
        assert_eq!(ndjson(line)[0].as_ref().unwrap().json, expected);
    }

    #[test]
    fn rows_with_only_an_email_get_an_anonymous_id() {
        let text = "note;traits.email\nx, y;ada@example.com\nz;\n";
        let map = [Assignment::of_column("note=-").unwrap()];
        let lines = Lines::csv(
            Box::new(Cursor::new(text)),
            b';',
            Mapping { map: &map, ..Mapping::default() },
        )
        .unwrap();
        let entries: Vec<Value> =
            lines.map(|item| serde_json::from_str(&item.unwrap().unwrap().json).unwrap()).collect();
        assert_eq!(entries.len(), 2);
        assert!(entries[0]["anonymousId"].is_string());
        assert_eq!(entries[1]["anonymousId"], Value::Null);
    }

    #[test]
    fn a_header_of_one_column_hints_at_the_delimiter() {
        let csv = |text: &'static str| {
            Lines::csv(Box::new(Cursor::new(text)), b',', Mapping::default())
                .map(drop)
                .unwrap_err()
                .to_string()
        };
        assert!(csv("userId;event\n").ends_with("is --delimiter missing?"));
        assert!(csv("Mail\n").contains("no --map for `Mail`"));
    }

    #[test]
    fn the_same_line_gets_the_same_id_whatever_surrounds_it() {
        let one = ndjson(b"{\"event\":\"x\"}\n");
        let two = ndjson(b"\n\n  {\"event\":\"x\"}  \r\n");
        let json = |entries: &[Result<Entry, Reject>]| entries[0].as_ref().unwrap().json.clone();
        assert_eq!(json(&one), json(&two));
    }

    #[test]
    fn json_is_read_in_every_layout() {
        let expected = [r#"{"messageId":"a"}"#, r#"{"messageId":"b"}"#];
        for text in [
            "\u{feff}{\"messageId\":\"a\"}\n{\"messageId\":\"b\"}",
            "[{\"messageId\":\"a\"},{\"messageId\":\"b\"}]",
            "\u{feff}[\n  {\n    \"messageId\": \"a\"\n  },\n  {\"messageId\": \"b\"}\n]\n",
            "{\r\n  \"messageId\": \"a\"\r\n}\r\n{\r\n  \"messageId\": \"b\"\r\n}",
        ] {
            let (source, _) = to_utf8(Box::new(Cursor::new(text.to_owned())), None).unwrap();
            let lines = Lines::json(source).unwrap();
            let found: Vec<String> = lines.map(|item| item.unwrap().unwrap().json).collect();
            assert_eq!(found, expected, "{text}");
        }
    }

    #[test]
    fn a_table_without_its_format_is_refused() {
        for (text, refused) in [
            ("userId,event\n1,2\n", true),
            ("\"Name\";\"Mail\"\r\n", true),
            ("null\n{}", false),
            ("{\"a\":1,\"b\":2}", false),
            ("", false),
        ] {
            assert_eq!(Lines::json(Box::new(Cursor::new(text))).is_err(), refused, "{text}");
        }
    }
}
