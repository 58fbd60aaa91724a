//! The later steps that a row reports beside its own event. Each becomes a further message.

pub(crate) mod chats;
pub(crate) mod mailings;
pub(crate) mod subscriptions;
pub(crate) mod tickets;

use super::draft::Draft;

/// Turns the members `ticket.…`, `subscription.…` and `mailing.…` into further events, and reads
/// those of `chat.…`.
pub(crate) fn add_all(row: &mut Draft) -> Result<(), String> {
    chats::complete(row)?;
    mailings::add_steps(row);
    subscriptions::add_steps(row)?;
    tickets::add_steps(row)
}
