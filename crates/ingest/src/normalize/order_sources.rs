//! The sources of orders at ingest. A website and a shop system often report the same order, so
//! only some sources count ([`OrderSources`]).
//!
//! - If the sources are configured, each order gets a flag with the decision.
//! - Otherwise servers are the sources ([`crate::server_orders`]).

use acquaint_profile::{Flags, Interaction};
use acquaint_storage::row::OrderSources;

/// The flag of an order or refund, if the sources are configured.
pub(crate) fn flags(sources: &OrderSources, interaction: &Interaction) -> Flags {
    if sources.names.is_empty() || !interaction.is_purchase() {
        return Flags::NONE;
    }
    match sources.names.contains(&interaction.source) {
        true => Flags::ORDER_SOURCE,
        false => Flags::NO_ORDER_SOURCE,
    }
}

/// Whether it is an order or refund that does not count.
pub(crate) fn is_kept_apart(sources: &OrderSources, interaction: &Interaction) -> bool {
    sources.are_known() && !interaction.is_of_order_source() && interaction.is_purchase()
}
