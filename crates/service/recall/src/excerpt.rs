//! The part of a long text that fits a question.

use crate::Ranking;

/// The characters from which a sentence is divided at the next space.
const PIECE_CHARS_USUAL: usize = 100;
/// The characters at which it is divided anywhere.
const PIECE_CHARS_MAX: usize = 140;

impl Ranking<'_> {
    /// The best sentence of a text with those around it, in about `chars_max` characters. The
    /// words are unchanged, and `…` stands for the rest.
    pub fn excerpt(&self, text: &str, chars_max: usize) -> String {
        if text.chars().nth(chars_max).is_none() {
            return text.to_owned();
        }
        let pieces = pieces(text);
        let weights = pieces.iter().map(|piece| self.weight_of(piece)).enumerate();
        let best = weights.min_by(|(_, a), (_, b)| b.total_cmp(a)).map_or(0, |(place, _)| place);

        let mut left = chars_max.saturating_sub(pieces[best].chars().count());
        let mut fits = |piece: &&&str| {
            left.checked_sub(piece.chars().count()).inspect(|rest| left = *rest).is_some()
        };
        // The answer follows its subject more often than it precedes it.
        let end = best + 1 + pieces[best + 1..].iter().take_while(&mut fits).count();
        let start = best - pieces[..best].iter().rev().take_while(&mut fits).count();
        let before = if start > 0 { "… " } else { "" };
        let after = if end < pieces.len() { " …" } else { "" };
        format!("{before}{}{after}", pieces[start..end].concat().trim())
    }
}

/// The sentences of a text, each with the space after it.
fn pieces(text: &str) -> Vec<&str> {
    let (mut length, mut last) = (0, ' ');
    let ends_piece = |letter: char| {
        length += 1;
        let is_due = matches!(last, '.' | '!' | '?' | ';') || length >= PIECE_CHARS_USUAL;
        let ends = letter.is_whitespace() && is_due
            || matches!(letter, '。' | '！' | '？')
            || length >= PIECE_CHARS_MAX;
        (length, last) = (if ends { 0 } else { length }, letter);
        ends
    };
    text.split_inclusive(ends_piece).collect()
}
