//! The ids that other systems give their customers, such as `stripe:cus_1`.
//!
//! - They identify only in the messages of connectors and imports. Elsewhere they stay in the
//!   context.
//! - A workspace can have a namespace `vendor_id` of its own. It keeps the ids that it always got:
//!   those in the collection `users`, unless a connector sends them.

use acquaint_api::tracking::Message;
use acquaint_profile::Namespaces;
use serde_json::Value;

use super::candidates::{Candidate, PLACEHOLDER, Role, candidate};

/// The way by which messages arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// The tracking API, or a statement.
    Api,
    /// A run of an import.
    Import,
    /// The mapping of a connector.
    Connector,
}

/// Replaces the candidates that are vendor ids by those that the origin may state.
pub(super) fn select(
    message: &Message,
    namespaces: &Namespaces,
    origin: Origin,
    found: &mut Vec<Candidate>,
) {
    let Some(spec) = namespaces.vendor_ids() else { return };
    let namespace = spec.name.as_str();
    found.retain(|one| one.namespace != namespace);
    let takes_users = match origin {
        Origin::Api => return,
        Origin::Import => namespace == Namespaces::VENDOR_ID,
        Origin::Connector => true,
    };
    if takes_users {
        found.retain(|one| one.namespace != Namespaces::VENDOR_ID);
    }
    let entries = message.context.get("externalIds").and_then(Value::as_array);
    for entry in entries.into_iter().flatten() {
        let is_taken = match entry["collection"].as_str() {
            None | Some("users") => takes_users,
            Some(other) => other == Namespaces::VENDOR_COLLECTION,
        };
        let is_plain = matches!(entry["encoding"].as_str(), None | Some("none"));
        if entry["type"] == Namespaces::VENDOR_ID && is_taken && is_plain {
            let id = entry["id"].as_str().filter(|id| names_customer(id));
            found.push(candidate(namespace, id.unwrap_or(PLACEHOLDER), Role::Attribute));
        }
    }
}

/// Whether an id is `SYSTEM:ID`. A mapping that meets no id writes `stripe:null`, and shops give
/// every guest the id 0.
fn names_customer(id: &str) -> bool {
    id.rsplit_once(':').is_some_and(|(system, own)| {
        !system.is_empty() && !matches!(own.trim(), "" | "null" | "undefined" | "0" | "-1")
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_profile::CustomNamespace;
    use serde_json::json;

    use super::super::candidates::candidates;
    use super::*;

    #[test]
    fn an_own_namespace_of_that_name_gets_nothing_new() {
        let spec = Namespaces::builtin().with_vendor_ids().vendor_ids().unwrap().clone();
        let declared = Namespaces::with_custom(vec![CustomNamespace { spec, after: None }]);
        let namespaces = declared.unwrap().with_vendor_ids();
        let text = json!({"type": "page", "context": {"externalIds": [
            {"type": "vendor_id", "id": "a:1"},
            {"type": "vendor_id", "id": "b:1", "collection": "vendors"},
            {"type": "vendor_id_2", "id": "c:1"}]}});
        let message = Message::from_connector(text.to_string().as_bytes()).unwrap();
        for (origin, expected) in [
            (Origin::Api, "vendor_id:a:1"),
            (Origin::Import, "vendor_id:a:1 vendor_id_2:b:1"),
            (Origin::Connector, "vendor_id_2:a:1 vendor_id_2:b:1"),
        ] {
            let mut found = candidates(&message, &namespaces, false);
            select(&message, &namespaces, origin, &mut found);
            let texts = found.iter().map(|one| format!("{}:{}", one.namespace, one.value));
            assert_eq!(Vec::from_iter(texts).join(" "), expected);
        }
    }
}
