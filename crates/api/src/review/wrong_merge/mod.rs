//! The report of a wrong merge: when two people were one profile, and who saw the data of the
//! other.

mod outline;

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::audit::Surface;
use crate::profiles::{FactBody, SinceBody};

/// The customers of a report.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct WrongMergeQuery {
    /// An identifier or the profile id of one customer.
    #[param(example = "email:young_elena0@example.net")]
    pub a: String,
    /// That of the other. By default it is the customer who has left the profile of `a` last.
    pub b: Option<String>,
}

/// The signed report of a wrong merge. All times are RFC 3339.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct WrongMergeBody {
    /// The name of the workspace.
    pub workspace: String,
    /// The time of the report.
    pub time: String,
    /// The two customers. Only `a`, if the request has no `b` and no other customer is found.
    pub customers: Vec<ExposedCustomerBody>,
    /// The periods in which a profile had data of both, earliest first.
    pub periods: Vec<ExposurePeriodBody>,
    /// An identifier of each further customer who was one profile with either of the two.
    pub others: Vec<String>,
    /// The recorded reads of such a profile.
    pub reads: Vec<ExposingReadBody>,
    /// The recorded lists, searches and exports that had it.
    pub lists: Vec<ExposingReadBody>,
    /// The triggers that fired for it.
    pub triggers: Vec<ExposingTriggerBody>,
    /// The webhooks that were told of it.
    pub webhooks: Vec<ExposingWebhookBody>,
    /// All that the report could not know.
    pub unknown: Vec<ReportGapBody>,
    /// The key that verifies the reports and the receipts of the workspace: Ed25519, in base64url.
    pub public_key: String,
    /// A compact JWS (EdDSA) whose payload is this report without the signature.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub signature: String,
}

/// One of the two customers, as they are now.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExposedCustomerBody {
    /// The profile id.
    pub profile_id: String,
    /// The strongest identifier, `namespace:value`. The rest of the report names the customer by
    /// it.
    pub key: String,
    /// The name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The data of this customer that the profile of the other had.
    pub shown: ExposedDataBody,
    /// The notes that this customer has now, and that may be about the other.
    pub doubtful_notes: Vec<ExposedNoteBody>,
    /// The consents and opt-outs that this customer has now, and that may be those of the other.
    pub doubtful_consents: Vec<ExposedConsentBody>,
}

/// Data of one customer that the profile of another had.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExposedDataBody {
    /// The number of all interactions.
    pub interactions: u64,
    /// The orders.
    pub orders: Vec<ExposedItemBody>,
    /// The conversations, tickets, promises and feedback.
    pub conversations: Vec<ExposedItemBody>,
    /// The names of the properties of these orders and conversations, such as `shipping_address`.
    pub properties: Vec<String>,
    /// The names of the traits.
    pub traits: Vec<String>,
    /// The topics of the preferences.
    pub preferences: Vec<String>,
    /// The identifiers, `namespace:value`.
    pub identifiers: Vec<String>,
    /// The latest grant and the latest opt-out of each purpose.
    pub consents: Vec<ExposedConsentBody>,
    /// The notes.
    pub notes: Vec<ExposedNoteBody>,
}

/// An order or a conversation in the profile of another customer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExposedItemBody {
    /// Its id. Without one, an order has that of its message, and a conversation its channel and
    /// day.
    pub id: String,
    /// The time of its first message.
    pub time: String,
    /// The time from which the other profile had it.
    pub shown_since: String,
}

/// A note in a report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExposedNoteBody {
    /// The beginning of its text.
    pub text: String,
    /// Its time.
    pub time: String,
    /// The key that has sent it.
    pub source: String,
    /// The id of its message.
    pub message_id: String,
}

/// A decision on a consent in a report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExposedConsentBody {
    /// The purpose.
    pub purpose: String,
    /// Whether it is a grant.
    pub granted: bool,
    /// Its time.
    pub time: String,
    /// The key that has sent it.
    pub source: String,
    /// The id of its message.
    pub message_id: String,
}

/// A period in which a profile had data of both customers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExposurePeriodBody {
    /// Its beginning. That by a message is the time of its receipt, and not of its event.
    pub since: String,
    /// Its end. Absent if the report cannot find it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
    /// Whether the two were one profile. If not, one had some messages of the other, such as the
    /// calls from a number that had changed hands.
    pub merged: bool,
    /// The ids that the profile had.
    pub profile_ids: Vec<String>,
    /// The cause of its beginning.
    pub began: ExposureCauseBody,
    /// The cause of its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended: Option<ExposureCauseBody>,
    /// The rule of the link between the two, as an explanation names it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
    /// The identifier that both were seen with, if the link went through one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub through: Option<String>,
}

/// The cause of the beginning or the end of a period.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum ExposureCauseBody {
    /// A message has arrived.
    Message {
        /// The message.
        message: SinceBody,
    },
    /// An operator has stated a fact.
    Fact {
        /// The fact. Absent for a safeguard whose identifiers are gone.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        fact: Option<FactBody>,
    },
    /// An operator has undone a fact.
    Undo {
        /// The fact that was undone.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        fact: Option<FactBody>,
    },
    /// Other identity rules apply.
    Rules {
        /// The epoch of the new rules.
        epoch: u32,
    },
}

/// The recorded reads of one kind by one reader.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExposingReadBody {
    /// The id of the access key. That of a customer token is the key that has made it.
    pub key: String,
    /// The surface.
    pub surface: Surface,
    /// The use case, such as `read_profile`.
    pub action: String,
    /// The segment or other object of a list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub object: Option<String>,
    /// The `key` of the customer whom the reader asked for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub asked_for: Option<String>,
    /// Whether the reader is that customer herself: with a token for one customer, or on her page.
    pub by_customer: bool,
    /// The number of reads.
    pub count: u64,
    /// The time of the first one.
    pub first: String,
    /// The time of the last one.
    pub last: String,
    /// The first few reasons that the reader gave.
    pub reasons: Vec<String>,
    /// Whether the records name the profile. If not, as with an export, only their time tells.
    pub certain: bool,
}

/// A trigger that fired for a profile with data of both customers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExposingTriggerBody {
    /// The name of the segment. Absent if it was deleted long ago.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub segment: Option<String>,
    /// Whether it is an entry. If not, it is an exit.
    pub entered: bool,
    /// Its time.
    pub time: String,
    /// The profile id that it had.
    pub profile_id: String,
}

/// A webhook that was told of a profile with data of both customers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExposingWebhookBody {
    /// The id.
    pub id: String,
    /// The host of its address. It needs the scope `admin`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
    /// Whether it receives the ids of all changed profiles. If not, it receives triggers.
    pub changes: bool,
    /// The segments of the triggers that were for it.
    pub segments: Vec<String>,
    /// The number of those that it has received.
    pub delivered: u64,
    /// The number of those that wait, or are dead letters.
    pub undelivered: u64,
}

/// Something that a report could not know.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ReportGapBody {
    /// The kind.
    pub code: ReportGap,
    /// The same in words.
    pub says: String,
}

/// The kind of something that a report could not know.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReportGap {
    /// The token of the report lacks `audit:read`.
    ReadsWithheld,
    /// Plain lookups of services are not recorded, or only a sample of them.
    ReadsUnrecorded,
    /// Audit records of the period were dropped.
    AuditDropped,
    /// The audit log does not reach back to the period.
    AuditExpired,
    /// The transitions of segments do not reach back to the period.
    TriggersExpired,
    /// Deliveries follow from the progress of each webhook.
    DeliveriesInferred,
    /// A webhook was deleted since the period began.
    WebhookDeleted,
    /// Retention, an erasure or the undo of an import may have removed messages.
    MessagesRemoved,
    /// The rules of an earlier time, or the time of their change, are unknown.
    RulesUnknown,
    /// The stored messages do not lead to the present profiles.
    HistoryDiffers,
    /// A limit was reached.
    Limit,
    /// The limits of the method, which every report has.
    Method,
}
