//! Pages of one part of a story.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{ConversationBody, MatterBody, OrderBody, TallyBody};
use crate::profiles::WithheldBody;
use crate::{PageToken, ReadOptions};

/// The parameters of a page of orders, matters or conversations.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StoryQuery {
    /// Only the entry with this id.
    pub id: Option<String>,
    /// Only entries in this state: that of an order; `open`, `overdue` or `closed` for matters;
    /// `open` or `ended` for conversations.
    pub state: Option<String>,
    /// Only entries that began at this time or later, RFC 3339, or from this day on.
    pub from: Option<String>,
    /// Only entries that began before this time, RFC 3339, or until the end of this day.
    pub to: Option<String>,
    /// Whether the page has the tally of all entries that pass the filters.
    pub tally: bool,
    /// The page size, 1 to 200; by default 50.
    pub limit: Option<usize>,
    /// The `next` token of the previous page.
    pub page: Option<PageToken>,
    /// The options of every read.
    pub at: ReadOptions,
}

macro_rules! page {
    ($(#[$doc:meta])* $name:ident { $entries:ident: $entry:ident }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
        #[serde(rename_all = "camelCase")]
        pub struct $name {
            /// The canonical profile id.
            pub id: String,
            /// The entries.
            pub $entries: Vec<$entry>,
            /// The number of entries on all pages.
            pub total: usize,
            /// The token of the next page, for the parameter `page`. Absent on the last page.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            #[schema(value_type = Option<String>)]
            pub next: Option<PageToken>,
            /// Whether older messages are missing, because a limit was reached.
            #[serde(default, skip_serializing_if = "std::ops::Not::not")]
            pub truncated: bool,
            /// The fields that the caller may not see, or sees in part.
            #[serde(default, skip_serializing_if = "Vec::is_empty")]
            pub withheld: Vec<WithheldBody>,
            /// Whether identity work on the customer is pending.
            pub pending: bool,
            /// Whether the key only claims a customer, and so gives only its own messages.
            #[serde(default, skip_serializing_if = "std::ops::Not::not")]
            pub own_messages_only: bool,
            /// The ids of up to 32 profiles that are left out, because only a page connects them.
            #[serde(default, skip_serializing_if = "Vec::is_empty")]
            pub claims: Vec<String>,
            /// With `tally`, the count and the sums of all pages.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            #[schema(value_type = TallyBody, required = false)]
            pub tally: Option<TallyBody>,
            /// The time zone of the workspace, unless it is UTC.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            pub time_zone: Option<String>,
        }
    };
}

page! {
    /// A page of the orders of a customer, latest change first.
    OrdersPage { orders: OrderBody }
}

page! {
    /// A page of the matters of a customer: open ones first, then by their latest change.
    MattersPage { matters: MatterBody }
}

page! {
    /// A page of the conversations of a customer, latest message first.
    ConversationsPage { conversations: ConversationBody }
}
