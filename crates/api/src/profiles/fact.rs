//! Operator facts about identity. They take precedence over observed evidence, and each can be
//! undone.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::SafeguardBody;

/// The statement of a fact.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum FactStatement {
    /// Two identifiers belong to the same customer.
    MustLink {
        /// The first key.
        a: String,
        /// The second key.
        b: String,
    },
    /// Two identifiers belong to different customers.
    NeverLink {
        /// The first key.
        a: String,
        /// The second key.
        b: String,
    },
    /// An identifier does not identify a customer.
    Block {
        /// The identifier.
        key: String,
    },
    /// An identifier becomes a profile of its own.
    Split {
        /// The identifier.
        key: String,
    },
    /// All identity evidence of a source is ignored. Its interactions remain.
    Revoke {
        /// The name of the write key or import.
        source: String,
    },
    /// The identity evidence of a message is ignored. The interaction remains.
    RevokeMessage {
        /// An identifier in the message.
        key: String,
        /// The message id.
        message: String,
    },
    /// All interactions of a source are taken back, with their preferences, grants and notes. Its
    /// refusals and its identity evidence remain.
    RevokeStatements {
        /// The name of the key, such as that of an agent.
        source: String,
        /// The effect. Only responses have it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        effect: Option<RevocationBody>,
    },
    /// A decision stays, although its evidence was erased or has expired. Only exports have it, and
    /// only their import states it.
    Safeguard {
        /// The decision.
        safeguard: SafeguardBody,
    },
    /// The opt-outs that a public key has sent in a period are taken back, as after its abuse.
    /// Those of servers and of proved logins remain.
    RevokeOptOuts {
        /// The name of the write key.
        source: String,
        /// The start of the period in which they were received, RFC 3339.
        from: String,
        /// Its end, which is not included. The default and the latest one is now.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<String>,
        /// The effect. Only responses have it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        effect: Option<RevocationBody>,
    },
}

/// The effect of revoking the statements of a source on the interactions that were stored then.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RevocationBody {
    /// The number of interactions that were taken back.
    pub interactions: u64,
    /// The number of refusals of the source. They still count.
    pub refusals_kept: u64,
    /// Whether the work is incomplete. The list of facts shows its progress.
    pub pending: bool,
}

/// A new fact.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct FactRequest {
    /// The statement.
    #[serde(flatten)]
    pub statement: FactStatement,
    /// The author.
    pub author: String,
    /// The reason.
    pub reason: String,
}

/// A stored fact.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct FactBody {
    /// The id, which is needed to undo the fact.
    pub id: String,
    /// The statement.
    #[serde(flatten)]
    pub statement: FactStatement,
    /// The author.
    pub author: String,
    /// The reason.
    pub reason: String,
    /// The time of the statement, RFC 3339.
    pub time: String,
}

/// The facts of a workspace, in the order in which they were stated.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct FactsBody {
    /// The facts.
    pub facts: Vec<FactBody>,
    /// Whether there are more facts than listed.
    pub truncated: bool,
}
