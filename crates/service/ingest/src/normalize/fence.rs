//! Keeps erased people and expired messages out, before their bytes reach a log.

use acquaint_api::tracking::{Note, RejectReason, Rejection};
use acquaint_profile::IdentifierId;
use acquaint_replica::Erasures;
use acquaint_storage::command::IngestMessage;

use super::{Normalized, Normalizer};
use crate::expiry;

impl Normalizer<'_> {
    /// Rejects a message of an erased person, and applies the retention.
    pub(crate) fn admit(
        &self,
        erasures: &Erasures,
        mut one: Normalized,
    ) -> Result<Normalized, Rejection> {
        let mut refusal = None;
        if self.is_erased(erasures, &one.message) {
            refusal = Some((RejectReason::Erased, "the message names an erased person"));
        } else if let Some(retention) = &self.workspace.retention
            && expiry::is_expired(self.workspace, retention, &one.message.interaction)
        {
            let interaction = &mut one.message.interaction;
            // A link may carry a refusal to its customer. The next sweep decides on it.
            if !expiry::reduce(self.workspace, interaction) && interaction.identifiers.len() == 1 {
                refusal =
                    Some((RejectReason::Expired, "the message is older than the retention period"));
            }
            one.matter_id = None;
            if !one.notes.contains(&Note::Reduced) {
                one.notes.push(Note::Reduced);
            }
        }
        let Some((reason, detail)) = refusal else { return Ok(one) };
        let message_id = Some(one.message.interaction.message_id.to_string());
        Err(Rejection { message_id, reason, detail: detail.to_owned() })
    }

    /// Whether a mark rejects a message.
    pub(crate) fn is_erased(&self, erasures: &Erasures, message: &IngestMessage) -> bool {
        let is_erased = erasures.read(self.workspace.id, |own| {
            let identifiers = message.interaction.identifiers.iter().zip(&message.identifiers);
            identifiers
                .flat_map(|(one, hashed)| {
                    [Some(IdentifierId(hashed.id.0)), self.workspace.matching_id(one)]
                })
                .filter_map(|id| own.marks.get(&id?))
                .any(|mark| mark.rejects(message.interaction.time, message.by_day))
        });
        is_erased == Some(true)
    }
}
