//! The score of a profile: exactness of its words, weight of their fields, recency.
//!
//! ```text
//! score  = 10 × (points of each word, added up) + recency
//! points = weight of the field × quality of the match (+ 110 within a whole address)
//! ```
//!
//! - A score depends on the query, the profile and the time only. It is the same on every node, and
//!   does not change with other profiles.
//! - Of several matches of one word, the best counts.
//! - Recency is worth a tenth of a name, so that it orders customers who match equally well.

use crate::Field;

/// The factor of points in a score.
const POINT: u64 = 10;
/// The recency of a customer who was just seen.
const RECENCY_MAX: u64 = 100;
/// The time after which recency is half.
const RECENCY_HALF_DAYS: u64 = 30;
const DAY_MILLISECONDS: i64 = 86_400_000;

/// The kind of a match. The texts are in the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    /// The whole identifier.
    Identifier,
    /// The same word.
    Exact,
    /// The words of a phrase, or of an address.
    Phrase,
    /// The same word in another script, or with written-out letters.
    Script,
    /// Two words that are written as one, or the reverse.
    Compound,
    /// Digits of a phone number, at its end or elsewhere.
    Digits,
    /// Another form of a first name.
    Nickname,
    /// A word that begins with the one in the query.
    Prefix,
    /// A word with a typing error.
    Typo,
    /// A name that sounds alike.
    Sound,
}

impl Kind {
    /// The text in the API.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Identifier => "identifier",
            Self::Exact => "exact",
            Self::Phrase => "phrase",
            Self::Script => "script",
            Self::Compound => "compound",
            Self::Digits => "digits",
            Self::Nickname => "nickname",
            Self::Prefix => "prefix",
            Self::Typo => "typo",
            Self::Sound => "sound",
        }
    }
}

/// The quality of a match, in percent of an exact one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Quality {
    /// The points that it adds in any field.
    bonus: u32,
    percent: u32,
    pub(crate) kind: Kind,
}

impl Quality {
    /// A whole identifier names a customer better than any word.
    pub(crate) const IDENTIFIER: Self = Self::new(200, Kind::Identifier);
    /// A whole address in any field is better than its words in the name of a customer who was just
    /// seen, and worse than an identifier.
    pub(crate) const ADDRESS: Self = Self { bonus: 110, ..Self::new(50, Kind::Phrase) };
    pub(crate) const EXACT: Self = Self::new(100, Kind::Exact);
    pub(crate) const PHRASE: Self = Self::new(100, Kind::Phrase);
    pub(crate) const SCRIPT: Self = Self::new(95, Kind::Script);
    pub(crate) const COMPOUND: Self = Self::new(90, Kind::Compound);
    pub(crate) const NICKNAME: Self = Self::new(80, Kind::Nickname);
    /// The first one or two letters of a name.
    pub(crate) const START: Self = Self::new(70, Kind::Prefix);
    /// The beginning of a name, which the query does not mark as one.
    pub(crate) const BEGINNING: Self = Self::new(55, Kind::Prefix);
    pub(crate) const ONE_TYPO: Self = Self::new(60, Kind::Typo);
    pub(crate) const PREFIX_TYPO: Self = Self::new(45, Kind::Typo);
    pub(crate) const TWO_TYPOS: Self = Self::new(40, Kind::Typo);
    pub(crate) const SOUND: Self = Self::new(35, Kind::Sound);

    const fn new(percent: u32, kind: Kind) -> Self {
        Self { bonus: 0, percent, kind }
    }

    /// The quality of digits of a phone number, at its end or elsewhere. Few digits are rather a
    /// house number, and many phone numbers have them by chance.
    pub(crate) fn digits(count: usize, is_end: bool) -> Self {
        let percent = match (count, is_end) {
            (..=3, true) => 50,
            (..=4, false) => 30,
            (_, true) => 90,
            (_, false) => 70,
        };
        Self::new(percent, Kind::Digits)
    }

    /// The quality of a word that begins with the one in the query: better, the more of it is
    /// there.
    pub(crate) fn prefix(prefix: &str, word: &str) -> Self {
        let share = 15 * prefix.len() / word.len().max(1);
        Self::new(70 + share as u32, Kind::Prefix)
    }

    /// The points of a match in a field, at least 1.
    pub(crate) fn points(self, field: Field<'_>) -> u8 {
        let points = self.bonus + field.weight() * self.percent / 100;
        u8::try_from(points.max(1)).unwrap_or(u8::MAX)
    }
}

/// The recency of a profile that was last seen at a time, both in milliseconds.
pub(crate) fn recency(last_seen: Option<i64>, now: i64) -> u64 {
    let Some(last_seen) = last_seen else {
        return 0;
    };
    let days = u64::try_from(now.saturating_sub(last_seen) / DAY_MILLISECONDS).unwrap_or(0);
    RECENCY_MAX * RECENCY_HALF_DAYS / (RECENCY_HALF_DAYS + days)
}

/// The score of a profile.
pub(crate) fn score(points: u64, recency: u64) -> u64 {
    points * POINT + recency
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn points_fit_their_type_and_order_matches() {
        assert_eq!(Quality::IDENTIFIER.points(Field::Name), 200);
        assert_eq!(Quality::SOUND.points(Field::Channel), 7);
        let prefix = |word| Quality::prefix("ann", word).points(Field::Name);
        assert!(Quality::EXACT.points(Field::Name) > prefix("anna"));
        assert!(prefix("anna") > prefix("annabelle"));
        assert!(prefix("annabelle") > Quality::ONE_TYPO.points(Field::Name));
    }

    #[test]
    fn recency_halves_after_a_month() {
        let now = 1_000 * DAY_MILLISECONDS;
        let days = |days: i64| recency(Some(now - days * DAY_MILLISECONDS), now);
        assert_eq!([days(0), days(30), days(270), days(-5)], [100, 50, 10, 100]);
        assert_eq!(recency(None, now), 0);
    }
}
