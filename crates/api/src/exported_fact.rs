//! The facts of an export: those of operators, and safeguards.
//!
//! A safeguard is no [`FactStatement`](crate::profiles::FactStatement), because programs match on
//! all variants of that type. For the same reason an export has safeguards only on request.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

use crate::profiles::{FactBody, SafeguardBody};

/// The member `fact` of a line of an export.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(untagged)]
pub enum ExportedFact {
    /// The fact of an operator.
    Operator(FactBody),
    /// A safeguard.
    Safeguard(SafeguardFactBody),
}

/// A stored safeguard.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SafeguardFactBody {
    /// The id, which is needed to undo the fact.
    pub id: String,
    /// The kind of the fact.
    pub kind: SafeguardKind,
    /// The decision.
    pub safeguard: SafeguardBody,
    /// The author.
    pub author: String,
    /// The reason.
    pub reason: String,
    /// The time of the statement, RFC 3339.
    pub time: String,
}

/// The `kind` that distinguishes a safeguard from the facts of operators.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SafeguardKind {
    /// A decision stays, although its evidence was erased or has expired.
    Safeguard,
}

impl ExportedFact {
    /// The id of the fact.
    pub fn id(&self) -> &str {
        match self {
            Self::Operator(fact) => &fact.id,
            Self::Safeguard(fact) => &fact.id,
        }
    }
}

// The error of a derived implementation would not name the invalid member.
impl<'de> Deserialize<'de> for ExportedFact {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let json = Value::deserialize(deserializer)?;
        let fact = match SafeguardKind::deserialize(&json["kind"]) {
            Ok(_) => serde_json::from_value(json).map(Self::Safeguard),
            Err(_) => serde_json::from_value(json).map(Self::Operator),
        };
        fact.map_err(D::Error::custom)
    }
}
