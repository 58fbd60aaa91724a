//! The cursor of a reader of changes.

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use crate::TokenOrigin;
use crate::token::{self, Reader, Seal, TokenError};

const KIND: u8 = b'c';
/// The kind of a cursor that also follows derived sections.
const DERIVED_KIND: u8 = b'D';

/// The last changes that a client has read: for each group a log index. Clients see an opaque text.
///
/// Unlike a [`Position`](crate::Position), it says what a client has read, and not what a node can
/// show. A client that continued after a position would miss changes.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ChangeCursor {
    /// The data that the indexes belong to.
    pub origin: TokenOrigin,
    /// The log index by group number.
    pub groups: BTreeMap<u16, u64>,
    /// A hash of the definitions at that time, and the log indexes by group number up to which the
    /// changes of accounts were read. None for a reader without derived sections.
    pub derived: Option<(u64, BTreeMap<u16, u64>)>,
}

impl fmt::Display for ChangeCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = if self.derived.is_some() { DERIVED_KIND } else { KIND };
        let mut seal = Seal::new(kind, 20 + 8 * self.groups.len());
        self.origin.write(&mut seal);
        if let Some((definitions, accounts)) = &self.derived {
            seal.put(&definitions.to_be_bytes());
            seal.put_number(self.groups.len() as u64);
            // Both indexes of a group are close, so their differing bits take a byte or two.
            for (group, index) in &self.groups {
                seal.put_number(index ^ accounts.get(group).copied().unwrap_or(0));
            }
        }
        seal.put_groups(&self.groups);
        f.write_str(&seal.text())
    }
}

impl FromStr for ChangeCursor {
    type Err = TokenError;

    fn from_str(text: &str) -> Result<Self, TokenError> {
        let payload = match token::open(KIND, text) {
            Err(TokenError::OtherKind) => return with_derived(&token::open(DERIVED_KIND, text)?),
            payload => payload?,
        };
        let mut reader = Reader(&payload);
        let origin = TokenOrigin::read(&mut reader)?;
        Ok(Self { origin, groups: reader.take_groups()?, derived: None })
    }
}

/// Reads the payload of a cursor that also follows derived sections.
fn with_derived(payload: &[u8]) -> Result<ChangeCursor, TokenError> {
    let mut reader = Reader(payload);
    let origin = TokenOrigin::read(&mut reader)?;
    let definitions = u64::from_be_bytes(reader.take()?);
    let differences = (0..reader.take_number::<u16>()?).map(|_| reader.take_number::<u64>());
    let differences = differences.collect::<Result<Vec<_>, _>>()?;
    let groups = reader.take_groups()?;
    if groups.len() != differences.len() {
        return Err(TokenError::Damaged);
    }
    let accounts = groups.iter().zip(differences).map(|((group, at), bits)| (*group, at ^ bits));
    let derived = Some((definitions, accounts.collect()));
    Ok(ChangeCursor { origin, groups, derived })
}

token::as_text!(ChangeCursor);

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn a_cursor_is_parsed_and_is_not_a_position() {
        let origin = TokenOrigin::new(&[0xC1; 16], 300);
        let groups = BTreeMap::from([(0, 41), (0x2000, u64::MAX)]);
        let derived = Some((u64::MAX - 1, BTreeMap::from([(0, 300), (0x2000, 0)])));
        for (groups, derived) in
            [(BTreeMap::new(), None), (groups.clone(), None), (groups, derived)]
        {
            let cursor = ChangeCursor { origin, groups, derived };
            let text = cursor.to_string();
            assert_eq!(text.parse::<ChangeCursor>().unwrap(), cursor);
            assert_eq!(text.parse::<crate::Position>(), Err(TokenError::OtherKind));
        }
        let position = crate::Position::default().to_string();
        assert_eq!(position.parse::<ChangeCursor>(), Err(TokenError::OtherKind));
    }
}
