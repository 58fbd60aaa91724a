//! The warnings of an import about skipped lines and assumptions.

use std::sync::{Arc, Mutex, PoisonError};

/// The warnings that are listed. Further ones are counted.
const WARNINGS_MAX: usize = 100;

/// The warnings of a file. Clones share them.
#[derive(Clone, Default)]
pub struct Warnings(Arc<Mutex<(Vec<String>, u64)>>);

impl Warnings {
    /// Adds a warning, unless it is there.
    pub fn add(&self, text: &str) {
        let (listed, more) = &mut *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let text = printable(text);
        if listed.len() == WARNINGS_MAX {
            *more += 1;
        } else if !listed.contains(&text) {
            listed.push(text);
        }
    }

    /// The warnings in their order, without control characters.
    pub fn all(&self) -> Vec<String> {
        let (mut listed, more) = self.0.lock().unwrap_or_else(PoisonError::into_inner).clone();
        listed.extend((more > 0).then(|| format!("{more} more warnings")));
        listed
    }
}

/// The start of a cell or line, for a message.
pub(crate) fn excerpt(text: &str) -> String {
    text.chars().take(60).collect()
}

/// The text without characters that move a cursor or change the writing direction.
fn printable(text: &str) -> String {
    text.chars()
        .map(|character| match character {
            '\n' | '\t' => ' ',
            '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => {
                '\u{fffd}'
            }
            _ if character.is_control() => '\u{fffd}',
            _ => character,
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_warning_is_printable_and_listed_once() {
        let warnings = Warnings::default();
        warnings.add("a\u{1b}[2Jb\u{202e}c\nd");
        warnings.add("a\u{1b}[2Jb\u{202e}c\td");
        assert_eq!(warnings.all(), ["a\u{fffd}[2Jb\u{fffd}c d"]);
    }
}
