//! The errors that many operations return for the same reasons.
//!
//! - Each is one response of the document, and the operations refer to it.
//! - An operation that describes a status itself keeps its description.
//! - Errors of tracking routes have another form, and `routes::tracking` describes them.

use std::collections::BTreeSet;

use utoipa::openapi::path::Operation;
use utoipa::openapi::{ContentBuilder, OpenApi, Ref, RefOr, ResponseBuilder};

use super::examples::operations;
use crate::routes::tracking;

/// An error that many operations return.
struct Common {
    status: &'static str,
    name: &'static str,
    description: &'static str,
    /// Whether an operation can return it.
    applies: fn(&str, &Operation) -> bool,
}

const COMMON: [Common; 8] = [
    Common {
        status: "400",
        name: "InvalidRequest",
        description: "A parameter or the body is invalid.",
        applies: |_, operation| operation.parameters.is_some() || has_body(operation),
    },
    Common {
        status: "401",
        name: "Unauthorized",
        description: "The token is missing or invalid.",
        applies: |path, _| needs_token(path),
    },
    Common {
        status: "403",
        name: "Forbidden",
        description: "The token lacks the scope of the operation.",
        applies: |path, _| needs_token(path),
    },
    Common {
        status: "408",
        name: "Timeout",
        description: "The body did not arrive in time.",
        applies: |_, operation| has_body(operation),
    },
    Common {
        status: "409",
        name: "TokenMismatch",
        description: "The position or cursor belongs to other data.",
        applies: |_, operation| takes_a_position(operation),
    },
    Common {
        status: "413",
        name: "TooLarge",
        description: "The body or the response exceeds its limit.",
        applies: |_, operation| has_body(operation) || takes_a_position(operation),
    },
    Common {
        status: "429",
        name: "RateLimited",
        description: "The workspace exceeds its quota of lookups; see `Retry-After`.",
        applies: |path, _| path.starts_with("/v1/profiles/") || path == "/v1/explain",
    },
    Common {
        status: "503",
        name: "Unavailable",
        description: "The node is overloaded, or cannot answer reliably at the moment. The request \
                      can be repeated; see `Retry-After`.",
        applies: |path, _| needs_token(path),
    },
];

fn needs_token(path: &str) -> bool {
    path.starts_with("/v1/")
}

fn has_body(operation: &Operation) -> bool {
    operation.request_body.is_some()
}

/// Whether the operation is a read with a consistency level.
fn takes_a_position(operation: &Operation) -> bool {
    let mut parameters = operation.parameters.iter().flatten();
    parameters.any(|parameter| matches!(parameter, RefOr::T(given) if given.name == "after"))
}

/// Adds the errors to the document.
pub(super) fn add(document: &mut OpenApi) {
    let components = document.components.get_or_insert_default();
    for Common { name, description, .. } in &COMMON {
        let body = ContentBuilder::new().schema(Some(Ref::from_schema_name("ErrorBody"))).build();
        let response = ResponseBuilder::new().description(*description);
        let response = response.content("application/json", body);
        components.responses.insert((*name).to_owned(), response.into());
    }
    let tracking: BTreeSet<String> = tracking::paths().collect();
    for (path, item) in &mut document.paths.paths {
        if tracking.contains(path) {
            continue;
        }
        for (_, operation) in operations(item) {
            for Common { status, name, applies, .. } in &COMMON {
                if applies(path, operation) {
                    let response = operation.responses.responses.entry((*status).to_owned());
                    response.or_insert_with(|| Ref::from_response_name(*name).into());
                }
            }
        }
    }
}
