//! The attempts of one call are one statement.
//!
//! - With an idempotency key, they have one id, so the second is a duplicate of the first.
//! - If the first was lost on its way, a retry has the time at which the call began, and does not
//!   outrank what was stated since. An opt-out has the time of its receipt, which only favours it.

use acquaint_api::ProfileKey;
use acquaint_api::profiles::StatementRequest;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{Identifiers, Interaction, MessageId, Timestamp};
use acquaint_storage::{MessageHash, Read};

use crate::Attempt;

/// The bytes from which the id of a statement is derived.
#[derive(Clone)]
pub(super) struct Call {
    origin: String,
    is_repeatable: bool,
}

impl Call {
    /// The content is part of it, so a key that is used again by mistake hides no other statement.
    pub(super) fn new(attempt: &Attempt, key: &ProfileKey, request: &StatementRequest) -> Self {
        let origin = match &attempt.idempotency_key {
            Some(own) => serde_json::json!([own, key.to_string(), request]).to_string(),
            None => rand::random::<u128>().to_string(),
        };
        Self { origin, is_repeatable: attempt.idempotency_key.is_some() }
    }

    /// The id of the statement, which says whether it has created its customer.
    pub(super) fn id(&self, creates: bool) -> MessageId {
        let prefix = if creates { MessageId::FIRST_STATEMENT } else { MessageId::STATEMENT };
        MessageId::derived_as(prefix, self.origin.as_bytes())
    }

    /// What an earlier attempt has stored under these identifiers.
    pub(super) fn earlier(
        &self,
        context: &ReadContext<'_>,
        draft: &Interaction,
        identifiers: &Identifiers,
    ) -> Result<Option<Earlier>, Error> {
        if !self.is_repeatable {
            return Ok(None);
        }
        let mut own = Interaction { identifiers: identifiers.clone(), ..draft.clone() };
        for created in [false, true] {
            own.message_id = self.id(created);
            if let Some(time) = stored_time(context, &own)? {
                return Ok(Some(Earlier { time, created }));
            }
        }
        Ok(None)
    }
}

/// The statement that an earlier attempt has stored.
#[derive(Clone, Copy)]
pub(super) struct Earlier {
    pub(super) time: Timestamp,
    /// Whether it has created its customer.
    pub(super) created: bool,
}

/// The time with which a message is stored. `None` if it is not, or an erasure has removed it.
pub(super) fn stored_time(
    context: &ReadContext<'_>,
    draft: &Interaction,
) -> Result<Option<Timestamp>, Error> {
    let ids = draft.identifiers.ids(&context.workspace.secret);
    let strand = acquaint_profile::strand_id(&ids, draft.trust, draft.is_from_mail());
    let (anchor, message) = (context.anchor(ids[0]), MessageHash::of(draft.message_id.as_str()));
    let Some(mark) = anchor.mark_in(message, strand, &context.view)? else { return Ok(None) };
    let key = anchor.interaction_key((mark.time, mark.row));
    Ok(context.view.contains(&key)?.then_some(mark.time))
}
