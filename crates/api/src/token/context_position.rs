//! The position of a context: the state of its facts, to which a later context is compared.

use std::fmt;
use std::str::FromStr;

use super::{Reader, Seal, TokenError, open};

const KIND: u8 = b'x';

/// The state of the facts about one customer. Clients see an opaque text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContextPosition {
    /// The time of the latest fact, in milliseconds since 1970.
    pub latest_ms: u64,
    /// The digest of the facts of each section. An empty section has 0.
    pub digests: Vec<u32>,
}

impl fmt::Display for ContextPosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut seal = Seal::new(KIND, 6 + 5 * self.digests.len());
        seal.put_number(self.latest_ms);
        self.digests.iter().for_each(|digest| seal.put_number((*digest).into()));
        f.write_str(&seal.text())
    }
}

impl FromStr for ContextPosition {
    type Err = TokenError;

    fn from_str(text: &str) -> Result<Self, TokenError> {
        let payload = open(KIND, text)?;
        let mut reader = Reader(&payload);
        let mut position = Self { latest_ms: reader.take_number()?, digests: Vec::new() };
        while !reader.0.is_empty() {
            position.digests.push(reader.take_number()?);
        }
        Ok(position)
    }
}
