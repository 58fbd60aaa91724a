//! The kinds of tables.

use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// The subject of the rows of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// Customers, with traits and consents.
    Contacts,
    /// Orders.
    Orders,
    /// Items, of which several can be one order.
    Items,
    /// Payments, which count as orders.
    Payments,
    /// Tickets of a help desk.
    Tickets,
    /// Answers to surveys, and reviews.
    Answers,
    /// Subscriptions, each with its start, its plan and its end.
    Subscriptions,
    /// The messages of chats, or whole conversations.
    Conversations,
    /// The events of a mailer, such as opens and opt-outs.
    Mailings,
    /// Any other events.
    Events,
}

impl Kind {
    const ALL: [Self; 10] = [
        Self::Contacts,
        Self::Orders,
        Self::Items,
        Self::Payments,
        Self::Tickets,
        Self::Answers,
        Self::Subscriptions,
        Self::Conversations,
        Self::Mailings,
        Self::Events,
    ];

    /// The value of `--kind`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Contacts => "contacts",
            Self::Orders => "orders",
            Self::Items => "items",
            Self::Payments => "payments",
            Self::Tickets => "tickets",
            Self::Answers => "answers",
            Self::Subscriptions => "subscriptions",
            Self::Conversations => "conversations",
            Self::Mailings => "mailings",
            Self::Events => "events",
        }
    }

    /// The meaning of one row.
    pub fn row(self) -> &'static str {
        match self {
            Self::Contacts => "a row describes a customer",
            Self::Orders => "a row is an order",
            Self::Items => "the rows with one order id are one order",
            Self::Payments => "a row is a payment, which counts as an order",
            Self::Tickets => "a row is a ticket",
            Self::Answers => "a row is a review, or an answer to a survey",
            Self::Subscriptions => "a row is a subscription",
            Self::Conversations => "a row is a message in a chat, or a whole conversation",
            Self::Mailings => "a row is a sent mail, or a reaction to one",
            Self::Events => "a row is an event",
        }
    }

    /// Whether the rows become orders.
    pub(crate) fn has_money(self) -> bool {
        matches!(self, Self::Orders | Self::Items | Self::Payments)
    }
}

impl FromStr for Kind {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Self::ALL.into_iter().find(|kind| kind.name() == text).ok_or_else(|| {
            format!("unknown kind `{text}`: expected {}", Self::ALL.map(Self::name).join(", "))
        })
    }
}
