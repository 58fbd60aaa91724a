//! The queue of the customers whose messages read like opt-outs, oldest first.

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::SegmentMemberBody;

/// The page of the queue of opt-outs to return.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct OptOutsQuery {
    /// The size of the page, up to 100; by default 20. With 0, the response has only the sizes.
    pub limit: Option<usize>,
    /// The `next` of the previous page.
    pub page: Option<String>,
}

/// The size of the queue of opt-outs, and a page of it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct OptOutsBody {
    /// The number of customers.
    pub customers: u64,
    /// The number of their messages.
    pub tasks: u64,
    /// The customers, by their oldest messages.
    pub entries: Vec<OptOutEntryBody>,
    /// The `page` of the next request, if there are more customers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// The progress in thousandths, while some customers are not evaluated yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub building: Option<u16>,
    /// Whether some customers have more interactions than an evaluation reads.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub truncated: bool,
}

/// A customer in the queue of opt-outs, with their oldest such message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct OptOutEntryBody {
    /// The customer.
    pub customer: SegmentMemberBody,
    /// The number of their messages in this queue.
    pub tasks: u64,
    /// The time of the message.
    pub since: String,
    /// The channel.
    pub channel: String,
    /// The words that read like an opt-out.
    pub text: String,
    /// The purposes to refuse if it is one: those of each medium that the words name, or else of
    /// their channel, or else `marketing`.
    #[serde(default)]
    pub purposes: Vec<String>,
    /// Whether only a public key has reported it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub claimed: bool,
}

impl OptOutEntryBody {
    /// The entry of a customer with one message, which a server has reported.
    pub fn new(customer: SegmentMemberBody, since: String, channel: String, text: String) -> Self {
        Self { customer, tasks: 1, since, channel, text, purposes: Vec::new(), claimed: false }
    }
}
