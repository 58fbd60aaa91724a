//! The story of a customer: orders, subscriptions, matters, conversations and other events.

mod conversation;
mod matter;
mod order;
mod page;
mod subscription;
mod tally;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub use conversation::{ConversationBody, PeakEndBody, Side, WordsBody};
pub use matter::{MatterBody, MatterKind, MatterState};
pub use order::{OrderBody, OrderState, OrderStepBody, ParcelBody, ProductBody};
pub use page::{ConversationsPage, MattersPage, OrdersPage, StoryQuery};
pub use subscription::{SubscriptionBody, SubscriptionState};
pub use tally::{EVERYTHING, Period, TallyBody, TallyKindBody};

/// The name in `fields` that adds the story to a profile.
pub const STORY_FIELD: &str = "story";
/// The start of the `note` of an order that only the payment of its invoice has reported.
pub const PAID_INVOICE_NOTE: &str = "a paid invoice";
/// The name in the `details` of a conversation, a matter or an event under which the words of an
/// open opt-out stand. It is not in snake_case, so no property has it.
pub const OPT_OUT_DETAIL: &str = "possible opt-out";
/// The `id` of a note that ends the earlier possible opt-outs of its customer.
pub const OPT_OUT_REVIEW_ID: &str = "opt-out";

/// The recent part of a story. Each list has its latest change first.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct StoryBody {
    /// The orders.
    pub orders: Vec<OrderBody>,
    /// The subscriptions, running and paused ones first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub subscriptions: Vec<SubscriptionBody>,
    /// The matters, open ones first.
    pub matters: Vec<MatterBody>,
    /// The conversations.
    pub conversations: Vec<ConversationBody>,
    /// Notes, answers, failures, and the latest other events of each name.
    pub events: Vec<StoryEventBody>,
    /// The number of further entries, by the name of their list.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub more: BTreeMap<String, usize>,
    /// Whether there are older messages, which `more` does not count.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub truncated: bool,
}

/// The kind of an event in a story.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum StoryEventKind {
    /// A note of an employee or an agent.
    Note,
    /// An answer to a survey, or a review.
    Answer,
    /// A failure.
    Failure,
    /// Another event with a reference, a reason or a consequence.
    Notable,
    /// Anything else, such as a click.
    Routine,
}

impl StoryEventKind {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Note => "note",
            Self::Answer => "answer",
            Self::Failure => "failure",
            Self::Notable => "notable",
            Self::Routine => "routine",
        }
    }
}

/// An event that is part of no order, matter or conversation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct StoryEventBody {
    /// The kind.
    pub kind: StoryEventKind,
    /// The name of the event. A view has its type first, as in `page Checkout`.
    pub event: String,
    /// The time, RFC 3339.
    pub time: String,
    /// The channel.
    pub channel: String,
    /// The write key or import.
    pub source: String,
    /// Whether this key is public, so that anybody can have sent it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub claimed: bool,
    /// The words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// The reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The other properties as texts, by their names in snake_case.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub details: BTreeMap<String, String>,
}
