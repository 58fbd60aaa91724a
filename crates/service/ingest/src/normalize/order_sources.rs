//! The sources of orders at ingest. A website and a shop system often report the same order, so
//! only some sources count ([`OrderSources`]).
//!
//! - If the sources are configured, each order gets a flag with the decision at its arrival. Only
//!   a profile without a complete ledger still uses it.
//! - Otherwise servers are the sources ([`crate::firsts`]). An import says nothing about who
//!   reports new orders, so its orders get the flag, and count beside those of pages.

use acquaint_access::Workspace;
use acquaint_profile::reading::{OrderStep, Reading, Role};
use acquaint_profile::{Flags, Interaction, OrderRules, Trust};
use acquaint_storage::row::OrderSources;

/// The flag of an order or refund, if the sources are configured.
pub(crate) fn flags(sources: &OrderSources, interaction: &Interaction) -> Flags {
    if sources.names.is_empty() || !interaction.is_purchase() {
        return Flags::NONE;
    }
    match sources.names.contains(&interaction.source)
        || sources.names.contains(OrderRules::ALL_SOURCES)
    {
        true => Flags::ORDER_SOURCE,
        false => Flags::NO_ORDER_SOURCE,
    }
}

/// The flag of an order that an import brings to a workspace without configured sources.
pub(crate) fn import_flags(workspace: &Workspace, interaction: &Interaction) -> Flags {
    let aliases = &workspace.story.aliases;
    let is_imported_order = interaction.import_run().is_some()
        && workspace.order_sources.names.is_empty()
        && interaction.tracked_event().is_some_and(|event| aliases.fact_event(event).is_some())
        && Reading::of(interaction, aliases).role == Role::Order(OrderStep::Placed);
    if is_imported_order { Flags::ORDER_SOURCE } else { Flags::NONE }
}

/// Whether it is an order, a refund or a cancellation that does not count at present.
pub(crate) fn is_kept_apart(rules: OrderRules<'_>, reading: &Reading<'_>) -> bool {
    use OrderStep::{Cancelled, Placed, Refunded};
    matches!(reading.role, Role::Order(Placed | Cancelled | Refunded))
        && !counts(rules, reading.interaction)
}

/// Whether the orders of the sender of an interaction count at present.
pub(crate) fn counts(rules: OrderRules<'_>, interaction: &Interaction) -> bool {
    rules.counts_source(&interaction.source, interaction.trust != Trust::Server)
}
