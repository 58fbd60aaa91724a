//! The characters of a text whose character set can be missing or wrong.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use mail_parser::decoders::charsets::charset_decoder;

/// The names that programs write whatever the text is.
const DEFAULTS: [&str; 4] = ["us-ascii", "ascii", "utf-8", "utf8"];
/// The names that forms write above UTF-8.
const WESTERN: [&str; 3] = ["iso-8859-1", "latin1", "windows-1252"];
/// The start of a text in which HTML names its character set.
const META_BYTES_MAX: usize = 2 << 10;
/// The bytes from which a character set is guessed.
const GUESSED_BYTES_MAX: usize = 16 << 10;

/// The text of some bytes.
pub(crate) fn decode(bytes: &[u8], declared: Option<&str>) -> String {
    let declared = declared.map(|name| name.trim().to_ascii_lowercase());
    let declared = declared.filter(|name| !DEFAULTS.contains(&name.as_str()));
    let is_doubtful = declared.as_deref().is_none_or(|name| WESTERN.contains(&name));
    // ISO-2022-JP has only the bytes of ASCII.
    let is_japanese = bytes.is_ascii() && bytes.windows(3).any(|three| three == b"\x1b$B");
    if is_doubtful && !is_japanese && is_utf8(bytes) {
        return String::from_utf8_lossy(bytes).into_owned();
    }
    let decoder = declared.and_then(|name| charset_decoder(name.as_bytes()));
    match decoder.filter(|_| !is_japanese) {
        Some(decoder) => decoder(bytes),
        None if !is_japanese && is_utf8(bytes) => String::from_utf8_lossy(bytes).into_owned(),
        None => guess(bytes),
    }
}

/// The character set in the `meta` element of HTML.
pub(crate) fn of_html(html: &[u8]) -> Option<String> {
    let start = String::from_utf8_lossy(&html[..html.len().min(META_BYTES_MAX)]).to_lowercase();
    let value = start.split_once("<meta")?.1.split_once("charset=")?.1;
    let mut words = value.split(|c: char| !(c.is_ascii_alphanumeric() || c == '-' || c == '_'));
    // Bytes in which this element can be read are not UTF-16.
    words.find(|word| !word.is_empty()).filter(|name| *name != "utf-16").map(str::to_owned)
}

/// Whether the bytes are UTF-8, perhaps with a damaged character among many.
fn is_utf8(bytes: &[u8]) -> bool {
    let (mut whole, mut damaged) = (0, 0);
    for chunk in bytes.utf8_chunks() {
        whole += chunk.valid().chars().filter(|letter| !letter.is_ascii()).count();
        damaged += usize::from(!chunk.invalid().is_empty());
    }
    damaged * 4 <= whole
}

fn guess(bytes: &[u8]) -> String {
    let start = bytes.iter().position(|byte| !byte.is_ascii() || *byte == 0x1b).unwrap_or(0);
    let end = bytes.len().min(start + GUESSED_BYTES_MAX);
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Allow);
    detector.feed(&bytes[..end], end == bytes.len());
    detector.guess(None, Utf8Detection::Deny).decode_without_bom_handling(bytes).0.into_owned()
}
