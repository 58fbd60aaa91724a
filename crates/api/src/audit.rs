//! The audit log of a workspace: who read or changed what, and why.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::ReadOptions;

/// The filters of the audit log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditQuery {
    /// Only requests about this customer: an identifier or a profile id.
    pub customer: Option<String>,
    /// Only requests with the access key that has this id.
    pub key: Option<String>,
    /// Only requests with this action.
    pub action: Option<String>,
    /// Only requests at this time or later, RFC 3339.
    pub from: Option<String>,
    /// Only requests before this time, RFC 3339.
    pub to: Option<String>,
    /// The guarantees of the read.
    pub at: ReadOptions,
}

/// The header with which a program says that it serves the tools of an agent.
pub const SURFACE_HEADER: &str = "acquaint-surface";

/// The way by which a request came.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Surface {
    /// The HTTP API with the token of a service, or a command.
    Api,
    /// The console.
    Console,
    /// The tools for agents, over HTTP or standard input.
    Mcp,
    /// The context for an agent, with the token of a service.
    Context,
    /// A connector that gives a voice agent the context of a caller.
    Connector,
    /// The HTTP API with a token for one customer.
    CustomerToken,
    /// The HTTP API with the token of a person from the OAuth issuer.
    Oauth,
    /// The page of a customer who has proved her login with an identity hash.
    Page,
    /// The record is that of an earlier release, or of no request.
    #[default]
    Unknown,
}

impl Surface {
    /// The stable name.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Api => "api",
            Self::Console => "console",
            Self::Mcp => "mcp",
            Self::Context => "context",
            Self::Connector => "connector",
            Self::CustomerToken => "customer_token",
            Self::Oauth => "oauth",
            Self::Page => "page",
            Self::Unknown => "unknown",
        }
    }

    /// The surface with this name.
    pub fn named(name: &str) -> Self {
        let known = [
            Self::Api,
            Self::Console,
            Self::Mcp,
            Self::Context,
            Self::Connector,
            Self::CustomerToken,
            Self::Oauth,
            Self::Page,
        ];
        known.into_iter().find(|surface| surface.as_str() == name).unwrap_or_default()
    }
}

/// Equal requests that one line sums up. The time of the line is that of the last one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AuditRepeats {
    /// Their number.
    pub count: u64,
    /// The time of the first.
    pub since: String,
}

/// A request in the audit log.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AuditLine {
    /// The time of the request.
    pub time: String,
    /// The id of the access key.
    pub key: String,
    /// The way by which the request came.
    #[serde(default)]
    pub surface: Surface,
    /// The use case, such as `read_profile`.
    pub action: String,
    /// The id of the fact, access key, segment, token for one customer or other object.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub object: Option<String>,
    /// The customers: the profile ids of the identifiers in the request, and those in the response.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub customers: Vec<String>,
    /// With the filter `customer`: the profile ids under which the response showed her data. They
    /// can be those of people from whom she has since been split.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shown_as: Vec<String>,
    /// Whether the response showed data of customers whom the record does not name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub incomplete: bool,
    /// Whether the request concerns every customer of the workspace, as an export does.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub all_customers: bool,
    /// The reason, from the header `Acquaint-Reason`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// `ok` or an error code. The outcome of a change is `unknown` if the node stopped meanwhile.
    pub outcome: String,
    /// The equal requests that the line sums up, if there are several.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeats: Option<AuditRepeats>,
    /// The log index of the record in the registry. It orders the records of all nodes.
    pub position: u64,
}
