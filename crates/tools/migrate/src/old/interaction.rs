//! The interaction of the releases e4eb9d30 to 0.3.0, and the types that contain it.
//!
//! It has no sequence, and gets none. Its key then stays, and its message id still breaks a tie.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::{Contribution, Day, FactId};
use acquaint_ingest::contribution_of;
use acquaint_profile::{
    Channel, Flags, IdentifierId, Identifiers, Interaction, Kind, MessageId, Sequence, StrandId,
    Timestamp, Trust, Value, WorkspaceId,
};
use acquaint_storage::InteractionId;
use acquaint_storage::command::{Edit, Revise, Revision, StrandPlace};
use acquaint_storage::row::InteractionRow;
use serde::Deserialize;

#[derive(Deserialize)]
pub(super) struct OldInteraction {
    message_id: MessageId,
    kind: Kind,
    event: Option<String>,
    channel: Channel,
    time: Timestamp,
    received: Timestamp,
    identifiers: Identifiers,
    traits: BTreeMap<String, Value>,
    properties: BTreeMap<String, Value>,
    context: BTreeMap<String, Value>,
    source: String,
    trust: Trust,
    flags: Flags,
}

impl From<OldInteraction> for Interaction {
    fn from(old: OldInteraction) -> Self {
        Self {
            message_id: old.message_id,
            kind: old.kind,
            event: old.event,
            channel: old.channel,
            time: old.time,
            sequence: Sequence::NONE,
            received: old.received,
            identifiers: old.identifiers,
            traits: old.traits,
            properties: old.properties,
            context: old.context,
            source: old.source,
            trust: old.trust,
            flags: old.flags,
        }
    }
}

/// The evidence of a message: its trust, whether it is an alias and from a mail, its day, its name
/// and its birth date.
#[derive(Deserialize)]
pub(super) struct OldContribution(
    acquaint_identity::Trust,
    bool,
    bool,
    Day,
    Option<String>,
    Option<String>,
);

impl OldContribution {
    /// Reads the person again, as it is read today. The stored name and date stand in for traits
    /// that retention has removed.
    pub(super) fn living(self, interaction: &Interaction) -> Contribution {
        let Self(trust, alias, from_mail, day, name, birth_date) = self;
        let today = contribution_of(interaction, trust);
        Contribution {
            trust,
            alias,
            from_mail,
            day,
            first_name: today.first_name.or(name),
            birth_date: today.birth_date.or(birth_date),
            identified_at: today.identified_at,
        }
    }
}

/// An interaction, its strand, its evidence, and the facts that revoke it.
pub(super) type OldInteractionRow = (OldInteraction, StrandId, OldContribution, BTreeSet<FactId>);

#[derive(Deserialize)]
enum OldEdit {
    Erase,
    Expire,
    Replace(Box<OldInteractionRow>),
    Withdraw,
}

impl From<OldEdit> for Edit {
    fn from(old: OldEdit) -> Self {
        match old {
            OldEdit::Erase => Self::Erase,
            OldEdit::Expire => Self::Expire,
            OldEdit::Replace(row) => {
                let (interaction, strand, contribution, revoked_by) = *row;
                let interaction = interaction.into();
                let contribution = contribution.living(&interaction);
                let row = InteractionRow { interaction, strand, contribution, revoked_by };
                Self::Replace(Box::new(row))
            }
            OldEdit::Withdraw => Self::Withdraw,
        }
    }
}

/// The command that changes stored interactions.
#[derive(Deserialize)]
pub(super) struct OldRevise {
    workspace: WorkspaceId,
    revisions: Vec<(IdentifierId, Timestamp, InteractionId, OldEdit)>,
    retracted: Vec<StrandPlace>,
}

impl From<OldRevise> for Revise {
    fn from(OldRevise { workspace, revisions, retracted }: OldRevise) -> Self {
        let revisions = revisions.into_iter().map(|(anchor, time, row, edit)| Revision {
            anchor,
            time,
            row,
            edit: edit.into(),
        });
        Self { workspace, revisions: revisions.collect(), retracted }
    }
}
