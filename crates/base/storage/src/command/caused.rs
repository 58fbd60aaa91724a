//! A command as a log has it: followed by the causes of its changes.

use serde::{Deserialize, Serialize, Serializer};

use super::Command;
use crate::Error;
use crate::codec::{self, Stored, decode_first, extended};
use crate::row::CauseList;

/// The first command version with causes.
pub const CAUSE_COMMANDS: u16 = 11;

/// A command with its causes. Without them it has the bytes of the command alone.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Caused<C> {
    /// The command. Its messages and rows have no causes of their own after they are decoded.
    pub command: C,
    /// Those of its messages or rows, or one for the whole command.
    pub causes: CauseList,
}

impl<C: Command> Caused<C> {
    /// The bytes of a command with its own [causes](Command::causes).
    pub fn encode(command: &C) -> Vec<u8> {
        match command.causes() {
            causes if causes.is_unnamed() => codec::encode(command),
            causes => codec::encode_as(Self::VERSION, &(command, causes)),
        }
    }
}

impl<C: Serialize> Serialize for Caused<C> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        extended(&self.command, Some(&self.causes).filter(|own| !own.is_unnamed()), serializer)
    }
}

impl<C: Command> Stored for Caused<C> {
    const NAME: &'static str = C::NAME;
    const VERSION: u8 = 2;

    fn version(&self) -> u8 {
        if self.causes.is_unnamed() { 1 } else { Self::VERSION }
    }

    fn decode_old(version: u8, body: &[u8]) -> Result<Self, Error> {
        Ok(Self { command: decode_first::<Self, C>(version, body)?, causes: CauseList::default() })
    }
}
