//! The limit on the length of the texts in a story.

/// A text of at most `chars_max` characters, and `…` if it was longer.
pub(crate) fn clipped(mut text: String, chars_max: usize) -> String {
    if let Some((end, _)) = text.char_indices().nth(chars_max) {
        text = format!("{}…", &text[..end]);
    }
    text
}
