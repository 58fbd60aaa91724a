//! Computed traits in the history: their definitions, and the law that they keep.

use acquaint_testing::Server;
use serde_json::{Value, json};

use super::checks::logins;
use crate::backup::call;

pub(super) async fn define(server: &Server) {
    let sign_ins = json!({"of": {"did": "Signed In"}, "op": "count"});
    call(server, "PUT /v1/computed-traits/logins", sign_ins).await;
    let spent = json!({"of": {"did": "Order Completed"}, "op": "sum", "property": "revenue"});
    call(server, "PUT /v1/computed-traits/spent", spent).await;
}

/// Law: the values are a function of the interactions that a customer has now.
pub(super) async fn the_interactions_decide_the_values(server: &Server) {
    let export = String::from_utf8(server.export_settled().await).unwrap();
    let lines = Vec::from_iter(export.lines().map(|line| line.parse::<Value>().unwrap()));
    for profile in lines.iter().filter_map(|line| line.get("profile")) {
        let id = profile["id"].as_str().unwrap();
        let (_, found) = server.get(&format!("/v1/profiles/{id}/preferences?computed=true")).await;
        // An export also has the profile of a shared tablet, or of a blocked address. A lookup
        // gives its owner, if any.
        let is_person = !logins(profile).is_empty();
        let code = found["error"]["code"].as_str();
        if !is_person && matches!(code, Some("identifier_shared" | "identifier_blocked")) {
            continue;
        }
        let owner = found["id"].as_str().unwrap_or_else(|| panic!("{id}: {found}"));
        assert!(!is_person || owner == id, "{id} leads to {owner}");
        let count = |event: &str| {
            let interactions = lines.iter().map(|line| &line["interaction"]);
            let own = interactions.filter(|one| one["profileId"] == owner);
            own.filter(|one| one["event"] == event).count()
        };
        let expected = json!({"logins": count("Signed In"), "spent": 5 * count("Order Completed")});
        assert_eq!(found["computed"], expected, "{found}");
    }
}
