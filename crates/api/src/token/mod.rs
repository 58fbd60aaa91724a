//! The encoding of opaque tokens: `version | kind | payload | crc32`, in base64url.
//!
//! - The checksum detects truncated or edited tokens. It does not prevent forgery, because a token
//!   contains no secret and grants no access.
//! - Numbers have seven bits in each byte, the lowest first. The highest bit says that more follow.

mod context_position;
mod origin;

use std::collections::BTreeMap;

use data_encoding::BASE64URL_NOPAD;

use crate::limits::TOKEN_BYTES_MAX;
pub use context_position::ContextPosition;
pub use origin::TokenOrigin;

const VERSION: u8 = 2;
const HEADER_BYTES: usize = 2;
const CHECKSUM_BYTES: usize = 4;

/// The error for an invalid token.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TokenError {
    /// The text is not base64url, has a wrong length, or has a wrong checksum.
    #[error("the token is damaged: send it exactly as a response returned it")]
    Damaged,
    /// The token is of another kind, such as a page token in place of a position.
    #[error(
        "the token is of another kind: positions, page tokens and cursors are not interchangeable"
    )]
    OtherKind,
    /// The token is from another version of Acquaint.
    #[error("unsupported token version {0}")]
    Version(u8),
}

/// The writer of a token.
pub(crate) struct Seal(Vec<u8>);

impl Seal {
    /// Starts a token of a kind, with capacity for its payload.
    pub(crate) fn new(kind: u8, payload_bytes: usize) -> Self {
        let mut bytes = Vec::with_capacity(HEADER_BYTES + payload_bytes + CHECKSUM_BYTES);
        bytes.extend_from_slice(&[VERSION, kind]);
        Self(bytes)
    }

    /// Appends bytes to the payload.
    pub(crate) fn put(&mut self, bytes: &[u8]) {
        self.0.extend_from_slice(bytes);
    }

    /// Appends a number to the payload. Small ones take one byte.
    pub(crate) fn put_number(&mut self, mut number: u64) {
        while number >= 0x80 {
            self.0.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.0.push(number as u8);
    }

    /// Appends the log index of each group, given by their numbers.
    pub(crate) fn put_groups(&mut self, groups: &BTreeMap<u16, u64>) {
        let mut last = 0;
        for (group, index) in groups {
            // Most groups follow the one before, so that the difference takes one byte.
            self.put_number((group - last).into());
            self.put_number(*index);
            last = *group;
        }
    }

    /// Completes the text of the token.
    pub(crate) fn text(mut self) -> String {
        let checksum = crc32fast::hash(&self.0);
        self.0.extend_from_slice(&checksum.to_be_bytes());
        BASE64URL_NOPAD.encode(&self.0)
    }
}

pub(crate) fn seal(kind: u8, payload: &[u8]) -> String {
    let mut seal = Seal::new(kind, payload.len());
    seal.put(payload);
    seal.text()
}

pub(crate) fn open(kind: u8, text: &str) -> Result<Vec<u8>, TokenError> {
    if text.len() > TOKEN_BYTES_MAX {
        return Err(TokenError::Damaged);
    }
    let bytes = BASE64URL_NOPAD.decode(text.as_bytes()).map_err(|_| TokenError::Damaged)?;
    let Some((body, checksum)) = bytes.split_last_chunk::<CHECKSUM_BYTES>() else {
        return Err(TokenError::Damaged);
    };
    if crc32fast::hash(body) != u32::from_be_bytes(*checksum) {
        return Err(TokenError::Damaged);
    }
    let Some((&[version, found], payload)) = body.split_first_chunk::<HEADER_BYTES>() else {
        return Err(TokenError::Damaged);
    };
    if version != VERSION {
        return Err(TokenError::Version(version));
    }
    if found != kind {
        return Err(TokenError::OtherKind);
    }
    Ok(payload.to_vec())
}

/// The reader of a payload.
pub(crate) struct Reader<'a>(pub(crate) &'a [u8]);

impl Reader<'_> {
    pub(crate) fn take<const N: usize>(&mut self) -> Result<[u8; N], TokenError> {
        let (head, rest) = self.0.split_first_chunk::<N>().ok_or(TokenError::Damaged)?;
        self.0 = rest;
        Ok(*head)
    }

    /// Reads a number, which must fit its type.
    pub(crate) fn take_number<N: TryFrom<u64>>(&mut self) -> Result<N, TokenError> {
        let mut number = 0_u64;
        for shift in (0..u64::BITS).step_by(7) {
            let [byte] = self.take()?;
            let bits = u64::from(byte & 0x7F);
            if bits << shift >> shift != bits {
                return Err(TokenError::Damaged);
            }
            number |= bits << shift;
            if byte & 0x80 == 0 {
                return N::try_from(number).map_err(|_| TokenError::Damaged);
            }
        }
        Err(TokenError::Damaged)
    }

    /// Reads the log indexes of groups, with which the payload ends.
    pub(crate) fn take_groups(mut self) -> Result<BTreeMap<u16, u64>, TokenError> {
        let (mut groups, mut last) = (BTreeMap::new(), 0_u16);
        while !self.0.is_empty() {
            last = last.checked_add(self.take_number()?).ok_or(TokenError::Damaged)?;
            groups.insert(last, self.take_number()?);
        }
        Ok(groups)
    }

    pub(crate) fn finish(self) -> Result<(), TokenError> {
        if self.0.is_empty() { Ok(()) } else { Err(TokenError::Damaged) }
    }
}

/// Implements serde for a token by its text.
macro_rules! as_text {
    ($token:ty) => {
        impl serde::Serialize for $token {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        impl<'de> serde::Deserialize<'de> for $token {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let text = <String as serde::Deserialize>::deserialize(deserializer)?;
                text.parse().map_err(serde::de::Error::custom)
            }
        }
    };
}

pub(crate) use as_text;
