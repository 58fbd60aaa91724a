//! The messages of a file, each with its line number.
//!
//! - Malformed lines, rows and values are rejected here and not sent.

use std::io::{self, BufRead};

use acquaint_api::limits::MESSAGE_BYTES_MAX;
use acquaint_api::tracking::{RejectReason, quote_long_numbers};
use serde_json::{Map, Value};

use super::csv_mapping::{Columns, Mapping};
use super::csv_rows::{Row, Rows, not_utf8};
use super::encoding::Source;
use super::exported::{Exported, Line};
use super::json_values::{JsonValue, JsonValues, is_document};
use super::kept_rows::KeptRows;
use super::text_lines::{LINE_BYTES_MAX, TextLines};
use super::{contact_id, message_id};
use crate::exit::InvalidArguments;

/// The part of a rejected line that is reported, in characters.
const CONTENT_CHARS_MAX: usize = 2_000;

/// A message to send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Entry {
    /// The line number, from 1.
    pub(crate) line: u64,
    /// One JSON object.
    pub(crate) json: String,
}

/// A line that cannot be imported, with the reason.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub(crate) struct Reject {
    pub(crate) line: u64,
    pub(crate) reason: RejectReason,
    pub(crate) detail: String,
    pub(crate) content: String,
}

impl Reject {
    pub(crate) fn new(line: u64, reason: RejectReason, detail: String, content: &str) -> Self {
        Self { line, reason, detail, content: content.chars().take(CONTENT_CHARS_MAX).collect() }
    }
}

/// A message, a reject, or the read error that ends the import.
pub(crate) type Item = io::Result<Result<Entry, Reject>>;

/// The messages of a file.
pub(super) enum Lines {
    /// One message per line.
    Ndjson { lines: TextLines, exported: Exported },
    /// An array, or messages over several lines.
    Document(JsonValues),
    Csv {
        rows: Rows,
        columns: Columns,
        /// The text of the header.
        header: String,
        kept: Option<KeptRows>,
    },
}

impl Lines {
    pub(super) fn json(mut source: Source) -> anyhow::Result<Self> {
        let start = source.fill_buf()?;
        if is_csv(start) {
            let message = "the file has no JSON in its first line; is --format csv missing?";
            return Err(InvalidArguments(message.to_owned()).into());
        }
        Ok(match is_document(start) {
            true => Self::Document(JsonValues::new(source)),
            false => Self::Ndjson { lines: TextLines::new(source), exported: Exported::default() },
        })
    }

    /// Reads the header, so that an invalid mapping is an error before anything is sent.
    pub(super) fn csv(source: Source, delimiter: u8, mapping: Mapping) -> anyhow::Result<Self> {
        let mut rows = Rows::new(source, delimiter);
        let (text, header) = match rows.next()? {
            None => Default::default(),
            Some(row) => {
                let cells = row.cells.map_err(|(_, detail)| {
                    let line = row.line;
                    InvalidArguments(format!("cannot read the header in line {line}: {detail}"))
                })?;
                (row.content, cells)
            }
        };
        let columns = mapping.columns(&header).map_err(|error| {
            let one = header.len() == 1 && header[0].contains([',', ';', '\t', '|']);
            match one {
                true => InvalidArguments(format!(
                    "the header has one column, `{}`; is --delimiter missing?",
                    &header[0]
                ))
                .into(),
                false => error,
            }
        })?;
        Ok(Self::Csv { rows, columns, header: text, kept: None })
    }

    /// Keeps the texts of rows until they are taken. `None` if the file is not CSV.
    pub(super) fn keep_rows(&mut self) -> Option<KeptRows> {
        match self {
            Self::Csv { rows, header, kept, .. } => {
                Some(kept.insert(KeptRows::new(header, rows.delimiter())).clone())
            }
            Self::Ndjson { .. } | Self::Document(_) => None,
        }
    }

    /// The parts of an export that are no messages.
    pub(super) fn exported(&self) -> Exported {
        match self {
            Self::Ndjson { exported, .. } => exported.clone(),
            Self::Document(_) | Self::Csv { .. } => Exported::default(),
        }
    }

    fn read(&mut self) -> io::Result<Option<Result<Entry, Reject>>> {
        Ok(match self {
            Self::Ndjson { lines, exported } => loop {
                let Some(line) = lines.next_filled()? else { break None };
                match exported.read(line.number, &line.bytes) {
                    None => break Some(entry_of_json(line.number, &line.bytes)),
                    Some(Line::Item(item)) => break Some(item),
                    Some(Line::Kept) => {}
                }
            },
            Self::Document(values) => values.next()?.map(|(line, value)| match value {
                JsonValue::Text(text) => entry_of_json(line, &text),
                JsonValue::MissingEnd => {
                    let detail = "the array has no end; is the file complete?".to_owned();
                    Err(Reject::new(line, RejectReason::InvalidJson, detail, ""))
                }
            }),
            Self::Csv { rows, columns, kept, .. } => rows.next()?.map(|row| {
                if let Some(kept) = kept {
                    kept.keep(row.line, row.content.clone());
                }
                entry_of_row(row, columns)
            }),
        })
    }
}

impl Iterator for Lines {
    type Item = Item;

    fn next(&mut self) -> Option<Item> {
        self.read().transpose()
    }
}

/// Whether the first line is the header of a table.
fn is_csv(start: &[u8]) -> bool {
    let start = start.trim_ascii_start();
    let line = start.split(|byte| matches!(byte, b'\n' | b'\r')).next().unwrap_or_default();
    let is_name = |byte: &u8| byte.is_ascii_alphabetic() || *byte == b'"';
    line.first().is_some_and(is_name) && line.iter().any(|byte| matches!(byte, b',' | b';' | b'\t'))
}

fn entry_of_json(line: u64, bytes: &[u8]) -> Result<Entry, Reject> {
    let bytes = bytes.trim_ascii();
    let text = String::from_utf8_lossy(bytes);
    let reject = |reason, detail: String| Reject::new(line, reason, detail, &text);
    if bytes.len() > LINE_BYTES_MAX {
        let detail = format!("line exceeds limit {LINE_BYTES_MAX} bytes");
        return Err(reject(RejectReason::TooLarge, detail));
    }
    if std::str::from_utf8(bytes).is_err() {
        return Err(reject(RejectReason::InvalidJson, not_utf8()));
    }
    let value: Value = serde_json::from_slice(&quote_long_numbers(bytes))
        .map_err(|error| reject(RejectReason::InvalidJson, error.to_string()))?;
    let Value::Object(message) = value else {
        let detail = "expected a JSON object".to_owned();
        return Err(reject(RejectReason::NotAnObject, detail));
    };
    finish(line, message, &text)
}

fn entry_of_row(row: Row, columns: &Columns) -> Result<Entry, Reject> {
    let message = row.cells.and_then(|cells| {
        columns.message(&cells).map_err(|detail| (RejectReason::InvalidMember, detail))
    });
    match message {
        Ok(message) => {
            // Derived from the message, so that columns without a target and the order do not
            // matter.
            let derived_from = Value::Object(message.clone()).to_string();
            finish(row.line, message, &derived_from)
        }
        Err((reason, detail)) => Err(Reject::new(row.line, reason, detail, &row.content)),
    }
}

/// Tells the node that an event on a consent has no time. It would count as a decision of today.
fn mark_undated_consent(message: &mut Map<String, Value>) {
    let text = |member: &str| message.get(member).and_then(Value::as_str).unwrap_or_default();
    let is_undated = text("timestamp").is_empty() && text("originalTimestamp").is_empty();
    if is_undated && text("event").to_lowercase().contains("consent") {
        let context = message.entry("context").or_insert(Value::Null);
        // PHP writes an empty list for an empty map.
        if context.as_array().is_some_and(Vec::is_empty) {
            *context = Value::Null;
        }
        if context.is_null() || context.is_object() {
            context["undated"] = true.into();
        }
    }
}

fn finish(line: u64, mut message: Map<String, Value>, content: &str) -> Result<Entry, Reject> {
    message_id::ensure(&mut message, content);
    mark_undated_consent(&mut message);
    // The node corrects clocks by `sentAt`. The time at which the line was first sent would move
    // the timestamps to the day of the import.
    message.remove("sentAt");
    contact_id::ensure(&mut message);
    let json = Value::Object(message).to_string();
    if json.len() > MESSAGE_BYTES_MAX {
        let detail = format!("message of {} bytes exceeds limit {MESSAGE_BYTES_MAX}", json.len());
        return Err(Reject::new(line, RejectReason::TooLarge, detail, content));
    }
    Ok(Entry { line, json })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::io::Cursor;

    use super::super::csv_mapping::Assignment;
    use super::super::encoding::to_utf8;
    use super::*;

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
            let source = to_utf8(Box::new(Cursor::new(text.to_owned())), None).unwrap();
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
