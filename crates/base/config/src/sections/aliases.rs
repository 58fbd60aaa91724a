//! The names of events and properties that a workspace uses in place of the standard ones.

use std::collections::BTreeMap;

use acquaint_profile::FactEvent;
use acquaint_profile::reading::{Aliases, plain_name};
use serde::Deserialize;

/// The maximum number of aliases of events, and of properties.
const ALIASES_MAX: usize = 128;

/// The events that can have another name. `Consent Updated` cannot: no mapping may grant.
const EVENTS: &[&str] = &[
    "Order Completed",
    "Order Updated",
    "Order Shipped",
    "Order Delivered",
    "Order Cancelled",
    "Order Refunded",
    "Order Placed",
    "Order Paid",
    "Order Pending",
    "Order Failed",
    "Order Fulfilled",
    "Order Delayed",
    "Parcel Sent",
    "Parcel Delivered",
    "Invoice Issued",
    "Invoice Paid",
    "Credit Note Issued",
    "Subscription Started",
    "Subscription Renewed",
    "Subscription Resumed",
    "Subscription Created",
    "Subscription Changed",
    "Subscription Paused",
    "Subscription Cancelled",
    "Subscription Ended",
    "Subscription Expired",
    "Subscription Suspended",
    "Subscription Updated",
    "Cancellation Requested",
    "Cancellation Withdrawn",
    "Payment Charged",
    "Payment Received",
    "Account Deleted",
    "Trial Ended",
    "Ticket Opened",
    "Ticket Updated",
    "Ticket Solved",
    "Ticket Reopened",
    "Ticket Created",
    "Ticket Replied",
    "Ticket Escalated",
    "Ticket Closed",
    "Complaint Filed",
    "Promise Made",
    "Promise Updated",
    "Promise Kept",
    "Promise Withdrawn",
    "Feedback Given",
    "Feedback Updated",
    "Feedback Addressed",
    "Live Chat Conversation Started",
    "Live Chat Message Sent",
    "Live Chat Message Received",
    "Live Chat Conversation Transferred",
    "Live Chat Conversation Ended",
    "Conversation Ended",
    "Conversation Resolved",
    "Call Started",
    "Call Ended",
    "Email Sent",
    "Email Received",
    "Call Missed",
    "Call Message Sent",
    "Call Message Received",
    "Email Message Sent",
    "Email Message Received",
    "SMS Sent",
    "SMS Received",
    "Reminder Sent",
    "Unsubscribed",
    "Email Marked as Spam",
    "Note Added",
    "Survey Sent",
    "Survey Answered",
    "Product Reviewed",
    "Payment Failed",
    "Refund Failed",
    "Product Viewed",
    "Product Added",
    "Checkout Started",
    "Products Searched",
    "Product List Viewed",
    "Product Clicked",
    "Product Removed",
    "Cart Viewed",
    "Checkout Step Viewed",
    "Checkout Step Completed",
    "Payment Info Entered",
    "Coupon Entered",
    "Coupon Applied",
    "Coupon Denied",
    "Application Uninstalled",
    "Invite Sent",
];
/// The properties that can have another name.
const PROPERTIES: &[&str] = &[
    "order_id",
    "revenue",
    "total",
    "currency",
    "products",
    "payment_id",
    "refund_id",
    "refund_amount",
    "status",
    "payment_status",
    "invoice_id",
    "subscription_id",
    "plan",
    "renewal",
    "reason",
    "tracking_number",
    "fulfillment_id",
    "carrier",
    "ticket_id",
    "promise_id",
    "feedback_id",
    "what",
    "subject",
    "topic",
    "due_at",
    "conversation_id",
    "text",
    "from",
    "direction",
    "internal",
    "agent_id",
    "agent_name",
    "sentiment",
    "survey",
    "survey_id",
    "response_id",
    "product_id",
    "score",
    "scale",
    "rating",
    "error",
    "reference",
    "category",
    "touchpoint",
    "emotion",
    "list_id",
    "list_name",
];

/// Standard names by the names in messages.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct AliasesConfig {
    /// The names of events.
    pub events: BTreeMap<String, String>,
    /// The names of properties, in every event.
    pub properties: BTreeMap<String, String>,
}

impl AliasesConfig {
    /// The aliases in the form in which names are compared.
    pub(crate) fn plain(&self) -> Aliases {
        Aliases { events: plain(&self.events), properties: plain(&self.properties) }
    }

    /// Checks that each name has one meaning, which stories know.
    pub(crate) fn check(&self) -> Result<(), String> {
        for (kind, names, known) in
            [("event", &self.events, EVENTS), ("property", &self.properties, PROPERTIES)]
        {
            if names.len() > ALIASES_MAX {
                return Err(format!("number of {kind} names exceeds limit {ALIASES_MAX}"));
            }
            let compared = plain(names);
            for (own, standard) in names {
                // `Case` is another word for `Ticket`.
                let wanted = plain_name(standard).replace("case_", "ticket_");
                if !known.iter().any(|known| plain_name(known) == wanted) {
                    let known = known.join(", ");
                    return Err(format!("unknown {kind} `{standard}`: expected one of {known}"));
                }
                if plain_name(own).is_empty() || FactEvent::of(&plain_name(own)).is_some() {
                    return Err(format!("cannot give `{own}` another meaning"));
                }
                if compared[&*plain_name(own)] != plain_name(standard) {
                    return Err(format!("another spelling of `{own}` has another meaning"));
                }
            }
        }
        Ok(())
    }
}

fn plain(names: &BTreeMap<String, String>) -> BTreeMap<String, String> {
    let plain = |name: &str| plain_name(name).into_owned();
    names.iter().map(|(own, standard)| (plain(own), plain(standard))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_event_of_stories_and_measures_can_have_an_alias() {
        let pages = [
            include_str!("../../../../../docs/reference/story.md"),
            include_str!("../../../../../docs/reference/measures.md"),
        ];
        let is_event = |name: &&str| {
            name.contains(' ')
                && name.ends_with(char::is_lowercase)
                && name.split(' ').all(|word| word.starts_with(char::is_uppercase))
        };
        let quoted = pages.iter().flat_map(|page| page.split('`').skip(1).step_by(2));
        let events = quoted.filter(is_event).map(|name| (format!("Our {name}"), name.to_owned()));
        let aliases = AliasesConfig { events: events.collect(), ..AliasesConfig::default() };
        assert!(aliases.events.len() > 30);
        assert_eq!(aliases.check(), Ok(()));
    }

    #[test]
    fn an_alias_has_one_known_meaning() {
        for (text, error) in [
            ("events = { 'Booking Made' = 'order_completed' }", ""),
            ("events = { Agreed = 'Consent Updated' }", "unknown event `Consent Updated`"),
            ("events = { 'Consent Updated' = 'Note Added' }", "cannot give `Consent Updated`"),
            (
                "properties = { order_id = 'pnr' }",
                "unknown property `pnr`: expected one of order_id",
            ),
            ("properties = { myRef = 'order_id', my_ref = 'ticket_id' }", "another spelling of"),
        ] {
            let aliases: AliasesConfig = toml::from_str(text).expect("it is TOML");
            let found = aliases.check().err().unwrap_or_default();
            assert!(found.starts_with(error) && found.is_empty() == error.is_empty(), "{found}");
        }
    }
}
