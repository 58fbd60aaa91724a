//! The secrets that their form gives away: card numbers, hashes of passwords, and tokens.

use std::borrow::Cow;
use std::sync::LazyLock;

use regex::{Captures, Regex};

/// The length of the shortest secret.
const BYTES_MIN: usize = 6;

/// The group `card` also needs the prefix of an issuer and a check digit. A fraction and a phone
/// number are matched only so that their digits are no card.
static CANDIDATES: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r"(?x-u)
        (?<token> \$(2[aby]|argon2id?|scrypt|P|[156])\$[!-~]{20,} | pbkdf2[_:]sha[0-9]+[$:][!-~]{20,}
            | \beyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]+ | \b([sr]k_(live|test)|gh[pous]|shpat)_\w{16,}
            | \bxox[abp]-[\w-]{16,} | \bAKIA[A-Z0-9]{16}\b
            | (?i: \b(passwor[dt]|kennwort)\ ?[:=]\ ?[!-~]+ | \b\w*token=[\w.%-]{6,} | \bcv[vc]2?:?\ ?\d{3,4}\b ) )
        | (\d\.|\+)\d+
        | \b(?<card> \d{4}([\ -]?\d{4}){3} | \d{4}[\ -]?\d{6}[\ -]?\d{4,5} )\b";
    Regex::new(pattern).expect("the pattern is valid")
});

/// Whether a text contains a secret.
pub(crate) fn has_secret(text: &str) -> bool {
    text.len() >= BYTES_MIN && CANDIDATES.captures_iter(text).any(|found| is_secret(&found))
}

/// The text with a mark in the place of each secret.
pub(crate) fn redacted(text: &str) -> Cow<'_, str> {
    CANDIDATES.replace_all(text, |found: &Captures<'_>| {
        if is_secret(found) { REMOVED } else { &found[0] }.to_owned()
    })
}

/// The mark in the place of a secret.
pub(crate) const REMOVED: &str = "[removed]";

fn is_secret(found: &Captures<'_>) -> bool {
    found.name("token").is_some() || found.name("card").is_some_and(|card| is_card(card.as_str()))
}

fn is_card(text: &str) -> bool {
    let digits: Vec<u32> = text.chars().filter_map(|one| one.to_digit(10)).collect();
    let has_issuer = matches!(
        (digits.len(), &digits[..]),
        (16, [4 | 6, ..] | [5, 0..=8, ..] | [2, 2..=7, ..] | [3, 5, ..])
            | (15, [3, 4 | 7, ..])
            | (14, [3, 0 | 6 | 8, ..])
    );
    // Luhn's check adds the digits of the double of every second digit.
    let weighted = digits.iter().rev().zip([1, 2].iter().cycle()).map(|(digit, by)| digit * by);
    has_issuer && weighted.map(|one| one / 10 + one % 10).sum::<u32>().is_multiple_of(10)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_removed_and_other_numbers_stay() {
        let hash = format!("$2y$10${}", "a".repeat(53));
        for secret in [
            "4242 4242 4242 4242",
            "5555555555554444",
            "3782-822463-10005",
            &hash,
            "Password: plum",
            "cvv 123",
        ] {
            assert_eq!(redacted(&format!("für {secret} now")), "für [removed] now");
        }
        for text in ["4242424242424241", "0.4242424242424242", "+378282246310005", "20250131140500"]
        {
            assert!(!has_secret(text), "{text}");
        }
    }
}
