//! Accounts: companies, households and other groups of customers.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Number, Value};
use utoipa::{IntoParams, ToSchema};

use crate::profiles::{IdentifierBody, MoneyBody, WithheldBody};
use crate::story::MatterKind;

/// The name of a customer's accounts in `fields`.
pub const ACCOUNTS_FIELD: &str = "accounts";
/// The kind of an account whose members are relatives.
pub const HOUSEHOLD: &str = "household";

/// The request for an account with a page of its members.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct AccountQuery {
    /// Whether to list only members with an open matter, the latest matter first.
    #[serde(default, deserialize_with = "crate::operations::boolean")]
    pub open: bool,
    /// The number of members, 1 to 200; by default 50.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<usize>,
    /// The `next` token of the previous page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub page: Option<String>,
}

/// The request for a page of accounts.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct AccountsQuery {
    /// Words that the id or the texts among the traits contain, in any letter case.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub q: Option<String>,
    /// The only kind, such as `company` or `household`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<String>,
    /// The number of accounts, 1 to 200; by default 50.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<usize>,
    /// The `next` token of the previous page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub page: Option<String>,
}

/// A page of accounts, in the order of their ids.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AccountsBody {
    /// The accounts, with empty lists of members.
    pub accounts: Vec<AccountBody>,
    /// The token of the next page. A filtered page can be short or empty, and still have one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// Whether this node has not derived the accounts from all its messages yet.
    pub pending: bool,
}

/// An account.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AccountBody {
    /// The `groupId`. In place of a masked id stands a pseudonym, which a request accepts too.
    pub id: String,
    /// The trait `name`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The trait `kind` in lower case, such as `household`. Without one, it is `company`.
    pub kind: String,
    /// The newest value of each trait.
    pub traits: BTreeMap<String, Value>,
    /// The origin of each of these values.
    pub origins: BTreeMap<String, AccountTraitOriginBody>,
    /// The number of members.
    pub member_count: u64,
    /// The number of the open matters that belong to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub open_matters: Option<u64>,
    /// The orders that belong to it, by currency.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub orders: Option<BTreeMap<String, MoneyBody>>,
    /// The NPS of the last answer of each. Absent without an answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nps: Option<AccountNpsBody>,
    /// A page of the members. In a profile: a few of the others, those with open matters first.
    pub members: Vec<AccountMemberBody>,
    /// The token of the next page of members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// The parts that have reached a limit: `traits`, `totals` or `members`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub truncated: Vec<String>,
    /// The fields that the caller may not see, or sees in part.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub withheld: Vec<WithheldBody>,
    /// Whether this node has not derived the account from all its messages yet.
    pub pending: bool,
    /// In the response for one account, the time zone of the workspace, unless it is UTC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
}

/// The message that has given a trait of an account its value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AccountTraitOriginBody {
    /// Its write key or import.
    pub source: String,
    /// Its time, RFC 3339.
    pub time: String,
}

/// The net promoter score of an account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AccountNpsBody {
    /// The score from -100 to 100, rounded to a tenth.
    #[schema(value_type = f64)]
    pub score: Number,
    /// The members whose last answer is 9 or 10.
    pub promoters: u64,
    /// Those with 7 or 8.
    pub passives: u64,
    /// Those with 0 to 6.
    pub detractors: u64,
}

/// A member of an account.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AccountMemberBody {
    /// The profile id.
    pub id: String,
    /// The name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The three strongest identifiers. The profile of another member has none of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub identifiers: Vec<IdentifierBody>,
    /// The start of the membership, RFC 3339.
    pub since: String,
    /// The ten latest open matters.
    pub open_matters: Vec<AccountMatterBody>,
    /// The number of further open matters.
    pub matters_left_out: u64,
}

/// An open matter of a member, without the words of its messages.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AccountMatterBody {
    /// The id among the member's matters.
    pub id: String,
    /// The kind.
    pub kind: MatterKind,
    /// The subject of a ticket, or the promise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// The property `priority`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub priority: Option<String>,
    /// Whether it is past its due time.
    pub overdue: bool,
    /// The time of the latest step, RFC 3339.
    pub updated_at: String,
}
