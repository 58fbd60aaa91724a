//! The characters of a text, whose character set can be missing.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::Encoding;

/// The start of a text in which HTML names its character set.
const META_BYTES_MAX: usize = 2 << 10;

/// The text of some bytes.
pub(crate) fn decode(bytes: &[u8], declared: Option<&str>) -> String {
    // This is the default of MIME, which programs write without knowing the text.
    let declared = declared.filter(|label| !label.eq_ignore_ascii_case("us-ascii"));
    let named = declared.and_then(|label| Encoding::for_label_no_replacement(label.as_bytes()));
    named.unwrap_or_else(|| guess(bytes)).decode(bytes).0.into_owned()
}

/// The character set in the `meta` element of HTML.
pub(crate) fn of_html(html: &[u8]) -> Option<String> {
    let start = String::from_utf8_lossy(&html[..html.len().min(META_BYTES_MAX)]).to_lowercase();
    let value = start.split_once("<meta")?.1.split_once("charset=")?.1;
    let mut words = value.split(|c: char| !(c.is_ascii_alphanumeric() || c == '-' || c == '_'));
    // Bytes in which this element can be read are not UTF-16.
    words.find(|word| !word.is_empty()).filter(|name| *name != "utf-16").map(str::to_owned)
}

fn guess(bytes: &[u8]) -> &'static Encoding {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Allow);
    // A limit may have cut the text within a character.
    detector.feed(bytes, false);
    detector.guess(None, Utf8Detection::Allow)
}
