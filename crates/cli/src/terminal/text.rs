//! Text that is safe and aligned on a terminal.
//!
//! - Values come from outside: control characters and direction marks are replaced.
//! - Lengths are display widths: a CJK character or an emoji takes two columns.

use unicode_segmentation::UnicodeSegmentation;
use unicode_width::UnicodeWidthStr;

use super::width::width as terminal_width;

/// The width of a line of prose.
const LINE_WIDTH_MAX: usize = 90;

/// The text without characters that move the cursor or change the writing direction.
pub(crate) fn printable(text: &str) -> String {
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

/// The text, cut to a width with an ellipsis where it is longer.
pub(crate) fn truncated(text: &str, width_max: usize) -> String {
    if text.width() <= width_max {
        return text.to_owned();
    }
    let mut kept = String::new();
    for grapheme in text.graphemes(true) {
        if kept.width() + grapheme.width() >= width_max {
            break;
        }
        kept.push_str(grapheme);
    }
    format!("{}…", kept.trim_end())
}

/// The text, filled with spaces to a width.
pub(crate) fn padded(text: &str, width: usize) -> String {
    let missing = width.saturating_sub(text.width());
    format!("{text}{}", " ".repeat(missing))
}

/// The text in lines of a readable width, each after this indent.
pub(crate) fn wrapped(text: &str, indent: &str) -> String {
    let width_max = terminal_width().map_or(LINE_WIDTH_MAX, |width| width.min(LINE_WIDTH_MAX));
    let mut lines = String::new();
    let mut width = 0;
    for word in text.split_whitespace() {
        let longer = width + 1 + word.width();
        if width == 0 || longer > width_max {
            let end = if width == 0 { "" } else { "\n" };
            lines.push_str(&format!("{end}{indent}{word}"));
            width = indent.width() + word.width();
        } else {
            lines.push_str(&format!(" {word}"));
            width = longer;
        }
    }
    format!("{lines}\n")
}

/// An error with its causes. Causes that a message contains already are left out.
pub(crate) fn error_chain(error: &anyhow::Error) -> String {
    let mut text = error.to_string();
    let first_cause = error.root_cause().to_string();
    for cause in error.chain().skip(1) {
        // The layers of the HTTP library add nothing to a message that has their first cause.
        if cause.is::<reqwest::Error>() && text.contains(&first_cause) {
            break;
        }
        let cause = cause.to_string();
        if !text.contains(&cause) {
            text.push_str(": ");
            text.push_str(&cause);
        }
    }
    printable(&text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escape_sequences_do_not_reach_the_terminal() {
        assert_eq!(printable("a\u{1b}[2Jb\u{202e}c\nd"), "a\u{fffd}[2Jb\u{fffd}c d");
    }

    #[test]
    fn texts_are_cut_and_filled_by_their_width() {
        assert_eq!(truncated("four", 4), "four");
        assert_eq!(truncated("four more", 6), "four…");
        assert_eq!(truncated("山田太郎さん", 7), "山田太…");
        assert_eq!(truncated("👩‍🚀👩‍🚀👩‍🚀", 5), "👩‍🚀👩‍🚀…");
        assert_eq!(padded("山田", 6), "山田  ");
        assert_eq!(padded("longer", 3), "longer");
    }

    #[test]
    fn prose_is_wrapped_between_words() {
        let text = ["four"; 20].join(" ");
        let first = format!("  {}", ["four"; 17].join(" "));
        assert_eq!(wrapped(&text, "  "), format!("{first}\n  four four four\n"));
        assert_eq!(wrapped("one", ""), "one\n");
    }

    #[test]
    fn a_cause_is_printed_once() {
        let error = anyhow::anyhow!("refused").context("cannot read x: refused");
        assert_eq!(error_chain(&error), "cannot read x: refused");
        let error = anyhow::anyhow!("refused").context("cannot read x");
        assert_eq!(error_chain(&error), "cannot read x: refused");
    }
}
