//! Words of other scripts in Latin letters.

/// The word in Latin letters and digits. None if it is already, or if it has no such form.
pub(crate) fn latin(word: &str) -> Option<String> {
    if word.is_ascii() {
        return None;
    }
    let letters = any_ascii::any_ascii(word);
    let letters: String = letters
        .chars()
        .filter(char::is_ascii_alphanumeric)
        .map(|c| c.to_ascii_lowercase())
        .collect();
    (!letters.is_empty()).then_some(letters)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scripts_become_latin_letters() {
        for (word, expected) in [
            ("иванов", Some("ivanov")),
            ("γιωργοσ", Some("giorgos")),
            ("محمد", Some("mhmd")),
            ("王", Some("wang")),
            ("やまだ", Some("yamada")),
            ("anna", None),
            ("\u{fffd}", None),
        ] {
            assert_eq!(latin(word).as_deref(), expected, "{word}");
        }
    }
}
