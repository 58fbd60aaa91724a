//! Queues: the customers to whom the company owes something, oldest first.

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::SegmentMemberBody;

/// A queue. Its customers are those for whom a measure of conditions holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum QueueName {
    /// A request has no reply: `waiting_cases`.
    Waiting,
    /// An open promise is past its due time: `overdue_promises`.
    Overdue,
    /// No employee has answered the last, low NPS score: `unanswered_detractor`.
    Detractors,
}

impl QueueName {
    /// All queues.
    pub const ALL: [Self; 3] = [Self::Waiting, Self::Overdue, Self::Detractors];

    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::Overdue => "overdue",
            Self::Detractors => "detractors",
        }
    }
}

/// The page of a queue to return.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct QueuesQuery {
    /// The queue whose customers to list. Without it, the response has only the sizes.
    #[param(inline)]
    pub name: Option<QueueName>,
    /// The size of the page, 1 to 100; by default 20.
    pub limit: Option<usize>,
    /// The `next` of the previous page.
    pub page: Option<String>,
}

/// The sizes of the queues, and a page of one of them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct QueuesBody {
    /// The queues whose data the caller may read.
    pub queues: Vec<QueueSizeBody>,
    /// The customers of the named queue, by their oldest tasks.
    pub entries: Vec<QueueEntryBody>,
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

/// The size of a queue.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct QueueSizeBody {
    /// The queue.
    pub name: QueueName,
    /// The number of customers.
    pub customers: u64,
    /// The number of their requests, promises or scores.
    pub tasks: u64,
    /// The cases that have left the queue after 30 days without a reply. The measure
    /// `waiting` counts these and the tasks.
    pub lapsed: u64,
}

/// A customer in a queue, with their oldest task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct QueueEntryBody {
    /// The customer.
    pub customer: SegmentMemberBody,
    /// The number of their tasks in this queue.
    pub tasks: u64,
    /// The time of the request or the score, or that from which the promise is overdue.
    pub since: String,
    /// The kind of the task.
    pub kind: TaskKind,
    /// The id of the matter or conversation. A caller who does not see identifiers gets a
    /// pseudonym, which a statement accepts too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The channel.
    pub channel: String,
    /// The subject, or the promise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// The first words, or the comment of the score.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// The employee who has the matter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// The score of a detractor.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub score: Option<serde_json::Number>,
    /// Whether only a public key has reported it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub claimed: bool,
}

/// The kind of a task in a queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TaskKind {
    /// A ticket without a reply.
    Ticket,
    /// A chat, mail or missed call without a reply.
    Conversation,
    /// An overdue promise.
    Promise,
    /// A low score without a reply.
    Survey,
}

impl TaskKind {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Ticket => "ticket",
            Self::Conversation => "conversation",
            Self::Promise => "promise",
            Self::Survey => "survey",
        }
    }
}
