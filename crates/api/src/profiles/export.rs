//! The lines of an export.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{FactBody, InteractionBody, ProfileBody};
use crate::tracking::json::members;

/// A line of an export. All profiles come first, then the interactions, then the operator facts in
/// force, then the safeguards.
///
/// Lines contain no positions, so the same stored messages and facts always give the same bytes.
/// Each message has its sequence, and one with a public key has the day of its receipt.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum ExportLine {
    /// A profile.
    Profile(Box<ProfileBody>),
    /// An interaction and its profile.
    Interaction {
        /// The canonical profile id. An interaction without a known customer belongs to the profile
        /// of its asset. Absent if the identity group has no evidence of the anchor: it has not
        /// arrived yet, or its source was revoked.
        #[serde(default, rename = "profileId", skip_serializing_if = "Option::is_none")]
        profile_id: Option<String>,
        /// The interaction.
        #[serde(flatten)]
        interaction: Box<InteractionBody>,
        /// The format of the export, which is 4.
        format: u32,
    },
    /// An operator fact or a safeguard.
    Fact(Box<FactBody>),
}

impl ExportLine {
    /// The format of an export. Each interaction has it, so a part of an export has it too.
    pub const FORMAT: u32 = 4;
}

/// A line of an export that is imported again, with the unparsed text of its member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExportedLine<'a> {
    /// A profile. It follows from the interactions and facts.
    Profile,
    /// An interaction.
    Interaction(&'a [u8]),
    /// An operator fact or a safeguard.
    Fact(&'a [u8]),
}

impl<'a> ExportedLine<'a> {
    /// Recognises an object with one of the three members, and no other. `None` for other text,
    /// such as a tracking message.
    pub fn of(text: &'a [u8]) -> Option<Self> {
        // Most texts are tracking messages, and the first bytes are enough to see it.
        let start = text.trim_ascii_start().strip_prefix(b"{")?.trim_ascii_start();
        let names: [&[u8]; 3] = [b"\"profile\"", b"\"interaction\"", b"\"fact\""];
        if !names.iter().any(|name| start.starts_with(name)) {
            return None;
        }
        match members(text)?.as_slice() {
            [(name, body)] if body.starts_with(b"{") => match name.as_str() {
                "profile" => Some(Self::Profile),
                "interaction" => Some(Self::Interaction(body)),
                "fact" => Some(Self::Fact(body)),
                _ => None,
            },
            _ => None,
        }
    }
}
