//! A page of orders, matters or conversations in one form, for callers that treat them alike.

use acquaint_api::PageToken;
use acquaint_api::profiles::WithheldBody;
use acquaint_api::story::{
    ConversationBody, ConversationsPage, MatterBody, MattersPage, OrderBody, OrdersPage, TallyBody,
};

/// A page of one part of a story.
pub struct StoryPage<T> {
    /// The name of the part, such as `orders`.
    pub part: &'static str,
    /// The profile id.
    pub id: String,
    /// The entries.
    pub entries: Vec<T>,
    /// The number of entries on all pages.
    pub total: usize,
    /// The token of the next page.
    pub next: Option<PageToken>,
    /// Whether older messages are missing, because a limit was reached.
    pub truncated: bool,
    /// The fields that the caller may not see, or sees in part.
    pub withheld: Vec<WithheldBody>,
    /// Whether identity work on the customer is pending.
    pub pending: bool,
    /// Whether the key only claims a customer.
    pub own_messages_only: bool,
    /// The ids of the profiles that are left out, because only a page connects them.
    pub claims: Vec<String>,
    /// The count and the sums of all pages, if they were requested.
    pub tally: Option<TallyBody>,
    /// The time zone of the workspace, unless it is UTC.
    pub time_zone: Option<String>,
}

macro_rules! from {
    ($page:ident, $part:ident, $entry:ident) => {
        impl From<$page> for StoryPage<$entry> {
            fn from(page: $page) -> Self {
                let $page {
                    id,
                    $part: entries,
                    total,
                    next,
                    truncated,
                    withheld,
                    pending,
                    own_messages_only,
                    claims,
                    tally,
                    time_zone,
                } = page;
                let part = stringify!($part);
                Self {
                    part,
                    id,
                    entries,
                    total,
                    next,
                    truncated,
                    withheld,
                    pending,
                    own_messages_only,
                    claims,
                    tally,
                    time_zone,
                }
            }
        }
    };
}

from!(OrdersPage, orders, OrderBody);
from!(MattersPage, matters, MatterBody);
from!(ConversationsPage, conversations, ConversationBody);
