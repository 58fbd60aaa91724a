//! Removes the sequences of messages from exports and rows.
//!
//! Two nodes that receive the same messages give them other sequences. All else is equal, unless
//! two messages of one time disagree.

/// The hexadecimal digits of a row id that are its sequence.
const ROW_DIGITS: usize = 16;

/// An export as it is on every node that has received its messages. The lines are sorted, because
/// the sequences order those of one time.
pub fn export_without_sequences(export: impl AsRef<[u8]>) -> Vec<u8> {
    let export = String::from_utf8_lossy(export.as_ref());
    let mut lines = Vec::from_iter(export.split_inclusive('\n').map(without_sequences));
    lines.sort();
    lines.concat().into_bytes()
}

/// A line of an export, or the text of a key or a row, without the digits of its sequences.
pub fn without_sequences(text: &str) -> String {
    let decimal = |rest: &str| rest.bytes().take_while(u8::is_ascii_digit).count();
    let of_row =
        |rest: &str| rest.bytes().take(ROW_DIGITS).take_while(u8::is_ascii_hexdigit).count();
    let text = cut_after(text, r#""sequence":""#, decimal);
    let text = cut_after(&text, "Sequence(", decimal);
    cut_after(&text, " row=", of_row)
}

/// Removes a number of bytes after each occurrence of `start`.
fn cut_after(text: &str, start: &str, length: impl Fn(&str) -> usize) -> String {
    let mut parts = text.split(start);
    let mut kept = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        kept.push_str(start);
        kept.push_str(&part[length(part)..]);
    }
    kept
}
