//! Examines the parts of a packed workbook before it is opened.
//!
//! The reader loads all texts and styles at once. Each takes many times its bytes in the file.

use std::io::{BufRead, Read};

use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};

use super::{CELLS_MAX, Reason, ods_extent};

/// The limit of the XML elements of the styles. Excel allows 65,490 formats of cells.
const STYLE_ELEMENTS_MAX: u64 = 1_000_000;
/// The type and the length of the first record of the texts in an `.xlsb` file.
const BINARY_TEXTS_START: &[u8] = b"\x9f\x01\x08";

/// The settings of a workbook that the reader of its cells does not report.
#[derive(Default)]
pub(crate) struct Parts {
    /// Whether the writer has left the results of formulas to the next spreadsheet.
    pub(super) awaits_calculation: bool,
}

impl Parts {
    /// Checks the limits of a part.
    pub(crate) fn examine(&mut self, path: &str, part: impl BufRead) -> Result<(), Reason> {
        let name = path.rsplit(['/', '\\']).next().unwrap_or_default().to_lowercase();
        match name.as_str() {
            "content.xml" => ods_extent::check(part),
            "sharedstrings.xml" => {
                let texts = count(part, |element| element.local_name().as_ref() == "si")?;
                check_number("texts", texts, CELLS_MAX)
            }
            "sharedstrings.bin" => check_number("texts", binary_texts(part)?, CELLS_MAX),
            "styles.xml" => {
                check_number("elements of styles", count(part, |_| true)?, STYLE_ELEMENTS_MAX)
            }
            _ if name.starts_with("workbook") && name.ends_with(".xml") => {
                self.awaits_calculation |= count(part, defers_calculation)? > 0;
                Ok(())
            }
            _ => Ok(()),
        }
    }
}

pub(super) fn check_number(things: &str, number: u64, max: u64) -> Result<(), Reason> {
    if number > max {
        let reason = format!("its number of {things} exceeds limit {max}: save the table as CSV");
        return Err(reason.into());
    }
    Ok(())
}

/// The number of the elements that meet a condition. It is as lenient as the reader of workbooks.
fn count(part: impl BufRead, counts: impl Fn(&BytesStart<'_>) -> bool) -> Result<u64, Reason> {
    let mut reader = Reader::from_reader(part);
    reader.config_mut().check_end_names = false;
    let (mut number, mut buffer) = (0, Vec::new());
    loop {
        buffer.clear();
        match reader.read_event_into(&mut buffer)? {
            Event::Start(element) | Event::Empty(element) => number += u64::from(counts(&element)),
            Event::Eof => return Ok(number),
            _ => {}
        }
    }
}

fn defers_calculation(element: &BytesStart<'_>) -> bool {
    element.local_name().as_ref() == "calcPr"
        && element.attributes().with_checks(false).flatten().any(|attribute| {
            matches!(
                (attribute.key.as_ref(), attribute.value.as_ref()),
                ("fullCalcOnLoad", "1" | "true") | ("calcOnSave", "0" | "false")
            )
        })
}

/// The first record has the number of uses of texts, and then the number of texts.
fn binary_texts(part: impl Read) -> Result<u64, Reason> {
    let mut record = Vec::new();
    part.take(BINARY_TEXTS_START.len() as u64 + 8).read_to_end(&mut record)?;
    let texts = record.strip_prefix(BINARY_TEXTS_START).and_then(|numbers| numbers.last_chunk());
    Ok(u32::from_le_bytes(*texts.ok_or("its texts are damaged")?).into())
}
