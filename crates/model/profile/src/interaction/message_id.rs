//! Message ids, by which a repeated message is recognised as a duplicate.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

use crate::{Error, digest};

/// The id that the sender gave to a message, or a hash of the message: 1 to 100 characters.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct MessageId(String);

impl MessageId {
    /// The maximum length of an id, in characters.
    pub const CHARACTERS_MAX: usize = 100;
    /// The prefix of a statement about a known customer. It says nothing on who the customer is.
    pub const STATEMENT: &str = "statement-";
    /// The prefix of the id of a statement that creates its customer.
    pub const FIRST_STATEMENT: &str = "first-statement-";
    /// The prefix of a further copy of a refusal, under another identifier.
    pub const COPY: &str = "statement-copy-";
    /// The prefix of such a copy under an address, which holds for all customers of the address.
    pub const ADDRESS_COPY: &str = "statement-copy-address-";
    /// The prefix of an id that an import has derived from the content of a line.
    pub const LINE: &str = "line-";

    /// Whether the id has one of these prefixes.
    pub fn is(&self, prefix: &str) -> bool {
        self.0.starts_with(prefix)
    }

    /// Whether the message was stated about the customer, and not tracked.
    pub fn is_of_statement(&self) -> bool {
        self.is(Self::STATEMENT) || self.is(Self::FIRST_STATEMENT)
    }

    /// Derives the id of a message without one, by hashing the bytes that identify it.
    pub fn derived(bytes: &[u8]) -> Self {
        Self::derived_as("derived-", bytes)
    }

    /// The same with another prefix.
    pub fn derived_as(prefix: &'static str, bytes: &[u8]) -> Self {
        let hash = digest::plain(b"acquaint message 1", bytes);
        MessageId(format!("{prefix}{}", data_encoding::HEXLOWER.encode(&hash)))
    }

    /// The id as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for MessageId {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let what = || "messageId".to_owned();
        let text = text.trim();
        if text.is_empty() {
            return Err(Error::Empty { what: what() });
        }
        if text.chars().count() > Self::CHARACTERS_MAX {
            return Err(Error::Invalid { what: what(), expected: "at most 100 characters long" });
        }
        if text.chars().any(char::is_control) {
            return Err(Error::ControlCharacter { what: what() });
        }
        Ok(MessageId(text.to_owned()))
    }
}

impl fmt::Display for MessageId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
