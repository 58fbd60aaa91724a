//! Invariants of the cluster, one per file.

mod acknowledged_is_held;
mod applied_goes_forward;
mod committed_stays;
mod delivered_once;
mod known_customers_have_messages;
mod leaders_rise;
mod logs_match;
mod nodes_show_their_answers;
mod nothing_is_lost;
mod purged_was_applied;
mod reads_go_forward;
mod reads_show_their_position;
mod states_are_equal;
mod strong_reads_show_everything;
#[cfg(test)]
mod tests;
mod voters_keep_their_replica;

use crate::audit::Event;

/// An invariant, which is checked against every event.
pub(crate) trait Invariant: Send {
    /// The name for reports.
    fn name(&self) -> &'static str;

    /// Checks an event.
    ///
    /// # Errors
    /// A description of the violation.
    fn check(&mut self, event: &Event<'_>) -> Result<(), String>;
}

/// All invariants in their initial state.
pub(crate) fn all() -> Vec<Box<dyn Invariant>> {
    vec![
        Box::new(leaders_rise::LeadersRise),
        Box::new(logs_match::LogsMatch::default()),
        Box::new(committed_stays::CommittedStays::default()),
        Box::new(applied_goes_forward::AppliedGoesForward::default()),
        Box::new(purged_was_applied::PurgedWasApplied),
        Box::new(states_are_equal::StatesAreEqual::default()),
        Box::new(acknowledged_is_held::AcknowledgedIsHeld),
        Box::new(reads_show_their_position::ReadsShowTheirPosition::default()),
        Box::new(delivered_once::DeliveredOnce),
        Box::new(nothing_is_lost::NothingIsLost),
        Box::new(nodes_show_their_answers::NodesShowTheirAnswers),
        Box::new(strong_reads_show_everything::StrongReadsShowEverything),
        Box::new(known_customers_have_messages::KnownCustomersHaveMessages),
        Box::new(voters_keep_their_replica::VotersKeepTheirReplica),
        Box::new(reads_go_forward::ReadsGoForward),
    ]
}
