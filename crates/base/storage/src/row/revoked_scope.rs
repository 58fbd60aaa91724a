//! The part of what a source has sent that an operator takes back.
//!
//! A scope is stored as one text, because that is what an operator fact holds. The text of all
//! statements is the name of the source. The other has a control character, which no such name has.

use std::fmt;

use acquaint_profile::{Flags, Interaction, Timestamp, Trust};
use serde::{Deserialize, Serialize};

/// The separator between a source and a period. It is frozen.
const OPT_OUTS: &str = "\u{1f}opt-outs ";

/// The interactions of a source that a revocation covers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub enum RevokedScope {
    /// All that a source has stated, except for its opt-outs.
    Statements(String),
    /// The opt-outs that a public key has sent in a period, without a proved login.
    OptOuts {
        /// The name of the key.
        source: String,
        /// The first time of receipt.
        from: Timestamp,
        /// The first time of receipt after the period.
        to: Timestamp,
    },
}

impl RevokedScope {
    /// The scope with this text.
    pub fn parse(text: &str) -> Self {
        let of_opt_outs = || {
            let (source, period) = text.split_once(OPT_OUTS)?;
            let (from, to) = period.split_once(' ')?;
            let time = |text: &str| text.parse().ok().map(Timestamp);
            Some(Self::OptOuts { source: source.to_owned(), from: time(from)?, to: time(to)? })
        };
        of_opt_outs().unwrap_or_else(|| Self::Statements(text.to_owned()))
    }

    /// The name of its source.
    pub fn source(&self) -> &str {
        match self {
            Self::Statements(source) | Self::OptOuts { source, .. } => source,
        }
    }

    /// The flag that it gives to an interaction, or [`Flags::NONE`].
    pub fn flag_of(&self, interaction: &Interaction) -> Flags {
        match self {
            _ if self.source() != interaction.source => Flags::NONE,
            Self::Statements(_) => Flags::REVOKED,
            Self::OptOuts { from, to, .. } => {
                // The sender chooses the time, but cannot put it after the receipt. An export has
                // only the day of the receipt, and the time is then the closer one.
                let received = interaction.received.max(interaction.time);
                let is_covered =
                    interaction.trust == Trust::Public && (*from..*to).contains(&received);
                if is_covered { Flags::OPT_OUT_REVOKED } else { Flags::NONE }
            }
        }
    }
}

impl From<String> for RevokedScope {
    fn from(text: String) -> Self {
        Self::parse(&text)
    }
}

impl From<RevokedScope> for String {
    fn from(scope: RevokedScope) -> Self {
        scope.to_string()
    }
}

impl fmt::Display for RevokedScope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Statements(source) => f.write_str(source),
            Self::OptOuts { source, from, to } => {
                write!(f, "{source}{OPT_OUTS}{} {}", from.0, to.0)
            }
        }
    }
}
