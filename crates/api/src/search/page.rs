//! The token of the next page of a search.

use std::fmt;
use std::str::FromStr;

use super::Matching;
use crate::token::{self, Reader, Seal, TokenError};

const KIND: u8 = b's';

/// The position after the last customer of a page. Clients see an opaque text.
///
/// The position is a sort key and a part of a profile id: the lowest one of all pages so far.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SearchPage {
    /// The [`digest`](crate::PageToken::digest) of the query and the order.
    pub query: u32,
    /// The tolerance of the first page.
    pub matching: Matching,
    /// The time of the first page, in milliseconds since 1970. Recency refers to it.
    pub time: i64,
    /// The sort key of the last customer.
    pub key: u64,
    /// The order among customers with the same sort key.
    pub tie: u64,
    /// The checksum of the [shown customers](crate::ShownPages).
    pub shown: u64,
}

impl fmt::Display for SearchPage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut seal = Seal::new(KIND, 37);
        seal.put(&self.query.to_be_bytes());
        seal.put(&[match self.matching {
            Matching::Exact => 0,
            Matching::Similar => 1,
            Matching::Partial => 2,
        }]);
        seal.put(&self.time.to_be_bytes());
        seal.put(&self.key.to_be_bytes());
        seal.put(&self.tie.to_be_bytes());
        seal.put(&self.shown.to_be_bytes());
        f.write_str(&seal.text())
    }
}

impl FromStr for SearchPage {
    type Err = TokenError;

    fn from_str(text: &str) -> Result<Self, TokenError> {
        let payload = token::open(KIND, text)?;
        let mut reader = Reader(&payload);
        let query = u32::from_be_bytes(reader.take()?);
        let matching = match reader.take()? {
            [0] => Matching::Exact,
            [1] => Matching::Similar,
            [2] => Matching::Partial,
            _ => return Err(TokenError::Damaged),
        };
        let time = i64::from_be_bytes(reader.take()?);
        let key = u64::from_be_bytes(reader.take()?);
        let tie = u64::from_be_bytes(reader.take()?);
        let shown = u64::from_be_bytes(reader.take()?);
        reader.finish()?;
        Ok(Self { query, matching, time, key, tie, shown })
    }
}

token::as_text!(SearchPage);

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn a_token_is_parsed_and_is_no_other_token() {
        for matching in [Matching::Exact, Matching::Similar, Matching::Partial] {
            let page = SearchPage { query: 5, matching, time: -1, key: u64::MAX, tie: 7, shown: 3 };
            let text = page.to_string();
            assert_eq!(text.parse::<SearchPage>().unwrap(), page);
            assert_eq!(text.parse::<crate::PageToken>(), Err(TokenError::OtherKind));
        }
    }
}
