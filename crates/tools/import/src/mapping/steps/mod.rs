//! The later steps that a row reports beside its own event. Each becomes a further message.

mod mailings;
pub(crate) mod subscriptions;
pub(crate) mod tickets;

use super::draft::Draft;

/// Turns the members `ticket.…`, `subscription.…` and `mailing.…` into further events.
pub(crate) fn add_all(row: &mut Draft) -> Result<(), String> {
    mailings::add_steps(row);
    subscriptions::add_steps(row)?;
    tickets::add_steps(row)
}
