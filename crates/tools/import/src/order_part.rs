//! The parts of an order without which a sum of money can be wrong, and the answer that a table
//! has none.

use std::str::FromStr;

/// A part that the orders of a table can lack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OrderPart {
    /// Without it, an order that another source has sent counts twice.
    Id,
    /// Without it, an order is revenue of today.
    Time,
    /// Without it, an order counts with 0.
    Amount,
    /// Without it, an order is in no sum of a currency.
    Currency,
}

impl OrderPart {
    const ALL: [Self; 4] = [Self::Id, Self::Time, Self::Amount, Self::Currency];

    /// The value of `--orders-lack`.
    fn name(self) -> &'static str {
        match self {
            Self::Id => "id",
            Self::Time => "time",
            Self::Amount => "amount",
            Self::Currency => "currency",
        }
    }

    /// The flag which confirms that orders lack it.
    pub(crate) fn flag(self) -> (&'static str, String) {
        ("--orders-lack", self.name().to_owned())
    }
}

impl FromStr for OrderPart {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Self::ALL.into_iter().find(|part| part.name() == text).ok_or_else(|| {
            format!("unknown part of an order `{text}`: expected id, time, amount or currency")
        })
    }
}
