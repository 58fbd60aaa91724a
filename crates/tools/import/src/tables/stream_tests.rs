//! Inputs whose pipe stays open, and the lines of a header that are no data.

#![allow(clippy::unwrap_used)]

use std::collections::VecDeque;
use std::io::{self, Cursor, Read, Write};

use flate2::Compression;
use flate2::write::GzEncoder;

use super::{Shape, Table};
use crate::file::File;
use crate::mapping::{Assignment, Mapping};
use crate::settings::{Format, Settings};
use crate::text::decompressed;
use crate::warnings::Warnings;

/// Delivers its bytes in pieces, and fails where a pipe would block.
struct OpenPipe {
    bytes: VecDeque<u8>,
    piece_bytes: usize,
}

impl Read for OpenPipe {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = buffer.len().min(self.piece_bytes);
        match self.bytes.read(&mut buffer[..length])? {
            0 => Err(io::Error::other("the reader waits")),
            count => Ok(count),
        }
    }
}

/// Checks the number of messages that are ready without more input, in each form of the text.
fn check_ready(text: &str, settings: &Settings, expected: usize) {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::fast());
    gzip.write_all(text.as_bytes()).unwrap();
    gzip.flush().unwrap();
    for (form, bytes) in [
        ("plain", text.as_bytes().to_vec()),
        ("marked", format!("\u{feff}\n{text}").into_bytes()),
        ("UTF-16", format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()),
        ("gzip", gzip.get_ref().clone()),
    ] {
        for piece_bytes in [1, 1_000] {
            let pipe = OpenPipe { bytes: bytes.clone().into(), piece_bytes };
            let file = File::open(settings, decompressed(pipe).unwrap()).unwrap();
            let ready = file.lines.map_while(Result::ok).filter(Result::is_ok).count();
            assert_eq!(ready, expected, "{text:?}, {form}, in pieces of {piece_bytes}");
        }
    }
}

#[test]
fn a_line_of_json_waits_for_no_other() {
    for text in ["{}\n", "{\"userId\":\"a\"}\r\n", "{\n\"userId\": \"a\"\n}\n", "[{},\n"] {
        check_ready(text, &Settings::default(), 1);
    }
}

#[test]
fn a_row_waits_only_if_it_may_be_a_footer() {
    let map = vec![Assignment::new("No", "userId"), Assignment::new("Town", "traits.city")];
    let settings = Settings { format: Some(Format::Csv), map, ..Settings::default() };
    for (text, expected) in [
        ("No,Town\n1,Bern\n", 1),
        ("Customers\nNo,Town\nada,Bern\n2,\n", 2),
        ("No,Town\n1,Bern\nExported by Ada,\n", 1),
        ("No,Town\n1,Bern\nExported by Ada,\n2,Chur\n", 3),
    ] {
        check_ready(text, &settings, expected);
    }
}

/// The header and the rows, and the number of warnings.
fn table(text: &str, columns: &[&str]) -> (Vec<String>, usize) {
    let map: Vec<Assignment> = columns.iter().map(|name| Assignment::new(name, "-")).collect();
    let (mapping, warnings) = (Mapping { map: &map, ..Mapping::default() }, Warnings::default());
    let source = Box::new(Cursor::new(text.to_owned()));
    let mut table = Table::open(source, Shape::default(), &mapping, warnings.clone()).unwrap();
    let mut lines = vec![table.header.iter().collect::<Vec<_>>().join(",")];
    lines.extend(std::iter::from_fn(|| table.next().unwrap()).map(|row| row.content));
    (lines, warnings.all().len())
}

#[test]
fn the_further_lines_of_qualtrics_are_skipped() {
    let (header, answer) = ("ResponseId,Q1,Q2", "R_abc,Ada,Hale");
    let ids = r#""{""ImportId"":""_recordId""}",{},{}"#;
    for (further, skipped) in [
        (format!("Response ID,First name,Last name\n{ids}"), 2),
        (format!("Antwort-ID,Vorname,Nachname\n{ids}"), 2),
        ("Response ID,First name,Last name".to_owned(), 1),
        (ids.to_owned(), 1),
        (String::new(), 0),
    ] {
        for columns in [&[][..], &["ResponseId", "Q1", "Q2"]] {
            let found = table(&format!("{header}\n{further}\n{answer}\n"), columns);
            assert_eq!(found, (vec![header.to_owned(), answer.to_owned()], skipped), "{further}");
        }
    }
    assert_eq!(table("userId,End Date\nada,open\nbo,open\n", &[]).0.len(), 3);
}

#[test]
fn the_second_line_of_surveymonkey_names_the_parts_of_a_question() {
    let (header, answer) = ("Respondent ID,Collector ID,You,,Why?", "1,2,Ada,a@b.example,Tea");
    let text = format!("{header}\n,,Name,Email,Open-Ended Response\n{answer}\n");
    let named = header.replace(",,", ",You: Email,");
    for (mapped, expected) in [("Why?", &*named), (&named, &named), (header, header)] {
        let columns: Vec<&str> = mapped.split(',').collect();
        assert_eq!(table(&text, &columns), (vec![expected.to_owned(), answer.to_owned()], 1));
    }
}
