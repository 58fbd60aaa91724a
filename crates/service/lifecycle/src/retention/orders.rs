//! The links that connect a customer with their orders, for as long as these are kept.

use std::collections::BTreeSet;

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{KeyId, ProfileView, Rank, Reader, RowKey, RowPrefix};
use acquaint_profile::reading::Shelf;
use acquaint_profile::{IdentifierId, Interaction, Timestamp};
use acquaint_storage::{NotableRange, Order, Span};

use crate::erasure::plan::is_device;
use crate::rows;

/// The limit of links that are read for a device with an order. One with more is a hub.
const LINKS_READ_MAX: usize = 256;

/// The kept orders of a customer, as far as links depend on them.
#[derive(Default)]
pub(super) struct KeptOrders {
    exist: bool,
    /// The devices and browsers with such an order, and their neighbours.
    devices: BTreeSet<KeyId>,
}

impl KeptOrders {
    /// Finds the orders from a time on.
    pub(super) fn of(
        context: &ReadContext<'_>,
        profile: &ProfileView,
        since: Timestamp,
    ) -> Result<Self, Error> {
        let members = profile.members.iter().flat_map(|member| {
            let anchors = member.identifiers.iter().filter(|one| one.is_anchor);
            anchors.map(|one| (one.id, member.rank))
        });
        let of_strands = profile.strands.iter().map(|part| (part.anchor, part.rank));
        let mut orders = Self::default();
        for (anchor, rank) in members.chain(of_strands).collect::<BTreeSet<_>>() {
            if has_order(context, IdentifierId(anchor.0), since)? {
                orders.add(context, IdentifierId(anchor.0), rank)?;
            }
        }
        Ok(orders)
    }

    fn add(
        &mut self,
        context: &ReadContext<'_>,
        anchor: IdentifierId,
        rank: Rank,
    ) -> Result<(), Error> {
        self.exist = true;
        if is_device(context, rank)
            && let Some(vertex) = rows::vertex_of(context, anchor)?
        {
            self.devices.insert(vertex);
            for (key, _) in context.rows().scan(&RowPrefix::Links(vertex), None, LINKS_READ_MAX)? {
                if let RowKey::Link { neighbour, .. } = key {
                    self.devices.insert(neighbour);
                }
            }
        }
        Ok(())
    }

    /// Whether an order can depend on the link in a message. It does not on that of another device.
    pub(super) fn need(
        &self,
        context: &ReadContext<'_>,
        link: &Interaction,
    ) -> Result<bool, Error> {
        let mut ends = 0;
        for id in link.identifiers.ids(&context.workspace.secret).into_iter().filter(|_| self.exist)
        {
            let Some(vertex) = rows::vertex_of(context, id)? else { continue };
            let Some(row) = rows::vertex_row(context, vertex)? else { continue };
            // A browser can be all that joins two addresses.
            let is_between = self.devices.contains(&vertex) || row.co_occurring.len() > 1;
            ends += usize::from(is_between || !is_device(context, row.rank));
        }
        Ok(ends > 1)
    }
}

fn has_order(
    context: &ReadContext<'_>,
    anchor: IdentifierId,
    since: Timestamp,
) -> Result<bool, Error> {
    let anchor = context.anchor(anchor);
    for is_public in [false, true] {
        let range = NotableRange::Shelf(is_public, Shelf::Orders, Span::between(Some(since), None));
        if !anchor.notable_places(range, Order::Ascending, 1, &context.view)?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}
