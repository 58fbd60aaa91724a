//! The text of a file: its compression, its encoding, and its lines, CSV rows or JSON values.

mod csv_rows;
mod encoding;
mod gzip;
mod json_values;
mod start;
mod text_lines;

pub(crate) use csv_rows::{Row, Rows, not_utf8};
pub use encoding::{Encoding, encoding_of};
pub(crate) use encoding::{guess_encoding, has_utf8, to_utf8};
pub use gzip::decompressed;
pub(crate) use json_values::{JsonValue, JsonValues, is_document};
pub(crate) use text_lines::{LINE_BYTES_MAX, TextLines};

/// A readable input.
pub type Source = Box<dyn std::io::BufRead + Send>;
