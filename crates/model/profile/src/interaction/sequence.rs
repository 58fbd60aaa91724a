//! The order of the messages that have the same time.
//!
//! ```text
//! 400 1799000000000007    the time had 400 more microseconds; the number of the receipt
//! ```
//!
//! - A message gets its sequence at its first receipt, and keeps it in exports. Stored messages
//!   therefore give one result in every order.
//! - The microseconds that a sender has stated count before the order of receipt.
//! - A message whose time is that of its receipt comes after those that state this time.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

use crate::{Error, Timestamp};

/// The numbers of receipts are below this one. They are microseconds since 1970, until 2286.
const RECEIPTS: u64 = 10_u64.pow(16);
/// The value in place of the microseconds, if the time is that of the receipt.
const AT_RECEIPT: u64 = 1_000;

/// The place of a message among those of its millisecond. The greater one is later.
///
/// It is stored big endian, as in keys, so a compressed record has it once.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Sequence([u8; 8]);

impl Sequence {
    /// That of a message whose order of receipt nobody has recorded. It comes first.
    pub const NONE: Self = Self([0; 8]);

    /// The sequence of a receipt. `microseconds` are the digits of the sender's time below a
    /// millisecond, or `None` if the time is that of the receipt.
    pub fn new(microseconds: Option<u16>, receipt: u64) -> Self {
        let stated = microseconds.map_or(AT_RECEIPT, |stated| u64::from(stated.min(999)));
        Self((stated * RECEIPTS + receipt.min(RECEIPTS - 1)).to_be_bytes())
    }

    /// The part that tells when the event happened. It is equal for messages that state the same
    /// time, such as two webhooks of one second, which can arrive in any order.
    #[must_use]
    pub fn instant(self) -> Self {
        match self.number() / RECEIPTS {
            AT_RECEIPT => self,
            stated => Self((stated * RECEIPTS).to_be_bytes()),
        }
    }

    /// The time of the first receipt, if it is recorded.
    pub fn first_receipt(self) -> Option<Timestamp> {
        let milliseconds = self.number() % RECEIPTS / 1_000;
        (self != Self::NONE).then_some(Timestamp(milliseconds.cast_signed()))
    }

    /// The bytes, which sort as the sequences do.
    pub fn to_bytes(self) -> [u8; 8] {
        self.0
    }

    fn number(self) -> u64 {
        u64::from_be_bytes(self.0)
    }
}

impl FromStr for Sequence {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let number = text.parse().ok().filter(|number: &u64| number / RECEIPTS <= AT_RECEIPT);
        let invalid = || Error::Invalid { what: "sequence".into(), expected: "that of an export" };
        number.map(|number| Self(number.to_be_bytes())).ok_or_else(invalid)
    }
}

impl fmt::Display for Sequence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.number())
    }
}

impl fmt::Debug for Sequence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Sequence({self})")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn microseconds_count_before_the_receipt() {
        let ascending = [
            Sequence::NONE,
            Sequence::new(Some(0), 255),
            Sequence::new(Some(0), 256),
            Sequence::new(Some(999), 1),
            Sequence::new(Some(999), u64::MAX),
            Sequence::new(None, 1),
            Sequence::new(None, u64::MAX),
        ];
        assert!(ascending.is_sorted_by(|one, next| one < next), "{ascending:?}");
        for one in ascending {
            assert_eq!(one.to_string().parse::<Sequence>().ok(), Some(one));
        }
        for text in ["", "-1", "1.5", "18446744073709551615"] {
            assert!(text.parse::<Sequence>().is_err(), "{text}");
        }
    }

    #[test]
    fn only_equal_stated_times_are_one_instant() {
        let instant = |microseconds, receipt| Sequence::new(microseconds, receipt).instant();
        assert_eq!(instant(Some(0), 7), Sequence::NONE);
        assert_eq!(instant(Some(400), 7), instant(Some(400), 8));
        assert!(instant(Some(400), 8) < instant(Some(600), 7));
        assert!(instant(None, 7) < instant(None, 8));
    }
}
