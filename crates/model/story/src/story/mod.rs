//! Joins reports to a story.

mod series;

use acquaint_profile::OrderRules;
use acquaint_profile::reading::Role;

use crate::{
    Conversation, Matter, OptOut, Order, Report, Subscription, Unclaimed, conversation, matter,
    opt_out, order, subscription, waiting,
};

/// The story of a customer. Each list has its latest change first.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Story {
    /// The orders.
    pub orders: Vec<Order>,
    /// The subscriptions, those first that are not over.
    pub subscriptions: Vec<Subscription>,
    /// The matters, open ones first.
    pub matters: Vec<Matter>,
    /// The conversations.
    pub conversations: Vec<Conversation>,
    /// The reports that are part of none of these.
    pub events: Vec<Report>,
    /// The possible opt-outs without a review, oldest first.
    pub opt_outs: Vec<OptOut>,
    /// The part of servers, if both they and public keys report matters or conversations.
    pub unclaimed: Option<Box<Unclaimed>>,
}

impl Story {
    /// The story of these reports, in any order.
    pub fn of(mut reports: Vec<Report>, rules: &OrderRules<'_>) -> Self {
        reports.sort_unstable();
        let opt_outs = opt_out::unreviewed(&reports);
        let of_servers = Unclaimed::reports(&reports).map(|own| Self::of(own, rules));
        series::number(&mut reports);
        let [mut orders, mut matters, mut contacts, mut events] = [(); 4].map(|()| Vec::new());
        for report in reports {
            match report.role {
                Role::Order(_) => orders.push(report),
                Role::Matter(..) => matters.push(report),
                Role::Contact(_) => contacts.push(report),
                _ => events.push(report),
            }
        }
        let orders = order::join(&orders, &events, rules);
        let subscriptions = subscription::join(events.iter().chain(&contacts), &orders);
        let mut matters = matter::join(matters, &mut events);
        let mut conversations = conversation::join(contacts);
        waiting::mark(&mut matters, &mut conversations);
        events.sort_by(|a, b| b.cmp(a));
        let mut story = Self {
            orders,
            subscriptions,
            matters,
            conversations,
            events,
            opt_outs,
            unclaimed: None,
        };
        story.unclaimed = of_servers.map(|own| Box::new(Unclaimed::within(&mut story, own)));
        story
    }

    /// Adds routine reports. They are a part of nothing else, so the result is that of all reports.
    pub fn add_routine(&mut self, reports: Vec<Report>) {
        debug_assert!(reports.iter().all(|one| one.role == Role::Routine && one.opt_out.is_none()));
        self.events.extend(reports);
        self.events.sort_by(|a, b| b.cmp(a));
    }
}
