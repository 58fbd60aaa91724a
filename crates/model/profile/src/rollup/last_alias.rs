//! The login that the latest `alias` has given to a customer.

use serde::{Deserialize, Serialize};

use crate::{Interaction, Kind, Sequence, Timestamp, Trust};

/// An alias of a server from one login to another. The greater one is the later one.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LastAlias {
    moment: (Timestamp, Sequence),
    /// The canonical value of the new login.
    pub login: String,
}

impl LastAlias {
    /// The member of the context with the former login. The identifiers of a message have no order.
    pub const PREVIOUS_MEMBER: &str = "previousId";

    /// None for any other message.
    pub(super) fn of(interaction: &Interaction) -> Option<Self> {
        if interaction.kind != Kind::Alias || interaction.trust != Trust::Server {
            return None;
        }
        let previous = interaction.context.get(Self::PREVIOUS_MEMBER)?.as_str()?;
        let mut identifiers = interaction.identifiers.iter();
        let new =
            identifiers.find(|one| one.namespace.as_str() == "user_id" && one.value != previous)?;
        Some(Self { moment: (interaction.time, interaction.sequence), login: new.value.clone() })
    }
}
