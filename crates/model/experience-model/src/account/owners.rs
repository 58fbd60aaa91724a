//! The account to which an order, a matter or an answer belongs.
//!
//! It is the one that its messages name, else that of the ticket or order that it is about, else
//! the customer's only account at its start. Otherwise it belongs to none.

use std::collections::BTreeMap;

use acquaint_profile::Timestamp;
use acquaint_profile::reading::MatterKind;
use acquaint_story::{Matter, Order, Report, Story};

use super::Ties;

/// The accounts of the parts of a story whose matters are those of servers.
pub struct Owners<'a> {
    ties: &'a Ties,
    /// The accounts of the tickets, by their ids and those of their conversations.
    tickets: BTreeMap<&'a str, Option<&'a str>>,
    orders: BTreeMap<&'a str, Option<&'a str>>,
}

impl<'a> Owners<'a> {
    /// The owners for a customer with these ties.
    pub fn new(ties: &'a Ties, story: &'a Story) -> Self {
        debug_assert!(story.matters.iter().all(|one| !one.sender.public));
        let mut owners = Self { ties, tickets: BTreeMap::new(), orders: BTreeMap::new() };
        for ticket in story.matters.iter().filter(|one| one.kind == MatterKind::Ticket) {
            let owner = owners.of_matter(ticket);
            for key in &ticket.keys {
                // A conversation with tickets of two accounts belongs to neither.
                owners.tickets.entry(key).or_insert(owner).take_if(|known| Some(*known) != owner);
            }
        }
        // The latest renewal comes first.
        for order in story.orders.iter().filter(|one| !one.sender.public) {
            let owner = owners.of_order(order);
            if let Some(id) = &order.id {
                owners.orders.entry(id).or_insert(owner);
            }
        }
        owners
    }

    /// The account of a ticket, a promise or feedback.
    pub fn of_matter(&self, matter: &'a Matter) -> Option<&'a str> {
        let link = matter.link.as_deref().filter(|_| matter.kind != MatterKind::Ticket);
        let of_ticket = link.and_then(|link| self.tickets.get(link));
        self.owner(&matter.account, of_ticket, matter.opened.unwrap_or(matter.origin.0))
    }

    pub(super) fn of_order(&self, order: &'a Order) -> Option<&'a str> {
        let time = order.settlement.placed.unwrap_or(order.origin.0);
        let is_member = |id: &str| self.ties.accounts.get(id).is_some_and(|tie| tie.holds_at(time));
        // Through a public source of orders, anybody could name any account.
        self.owner(&order.account, None, time).filter(|id| !order.sender.public || is_member(id))
    }

    pub(super) fn of_answer(&self, answer: &'a Report) -> Option<&'a str> {
        let of_ticket = answer.links().find_map(|link| self.tickets.get(link));
        let of_order = || self.orders.get(answer.details.get("order_id")?.as_str());
        self.owner(&answer.account, of_ticket.or_else(of_order), answer.time)
    }

    fn owner(
        &self,
        named: &'a Option<String>,
        inherited: Option<&Option<&'a str>>,
        time: Timestamp,
    ) -> Option<&'a str> {
        named.as_deref().or_else(|| inherited.copied().unwrap_or_else(|| self.only_account(time)))
    }

    fn only_account(&self, time: Timestamp) -> Option<&'a str> {
        let mut joined = self.ties.accounts.iter().filter(|(_, tie)| tie.holds_at(time));
        let (id, _) = joined.next()?;
        (joined.next().is_none() && !self.ties.lacks_memberships).then_some(id)
    }
}
