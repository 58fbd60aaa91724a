//! Personalization: how long a response holds, the proof of its key, the feed, and the cache.

mod cache;
mod claims;
mod feed;
mod proof;
mod traits;

use std::time::Duration;

use acquaint_http::Options;
use serde_json::{Value, json};

use crate::{KEYS, Surface, TOKEN};

const SECRET: &str = "the-secret-of-the-backend-of-the-shop";
const STOREFRONT: &str = "Bearer token-of-the-storefront";

async fn shop() -> Surface {
    let keys =
        KEYS.replacen("\"shop\"", &format!("\"shop\"\nidentity_secrets = [\"{SECRET}\"]"), 1);
    let storefront = r#"
        [[workspace.token]]
        name = "storefront"
        token = "token-of-the-storefront"
        scopes = ["profiles:proved", "changes:read", "ingest", "erase"]
    "#;
    Surface::with(&(keys + storefront), Options::default()).await
}

impl Surface {
    /// Sends a request that must succeed.
    async fn done(&self, line: &str, body: Value) -> Value {
        let answer = self.ask(line, TOKEN, body.to_string()).await;
        assert!(answer.status.is_success(), "{line}: {answer:?}");
        serde_json::from_str(&answer.text).unwrap_or_default()
    }

    async fn define_views(&self, within: &str) {
        let views = json!({"of": {"did": "Product Viewed", "within": within}, "op": "count"});
        self.done("PUT /v1/computed-traits/views", views).await;
        self.done(
            "PUT /v1/segments/viewers",
            json!({"when": {"computed": "views", "at_least": 1}}),
        )
        .await;
    }

    /// A strong read below `/v1/profiles`. The path has a query string.
    async fn strong(&self, token: &str, path: &str) -> Value {
        self.ask(&format!("GET /v1/profiles/{path}&consistency=strong"), token, "").await.json()
    }

    async fn erase_key(&self, token: &str, key: &str) {
        let request = json!({"keys": [key]}).to_string();
        assert!(self.ask("PUT /v1/erasures/e1", token, request).await.status.is_success());
        while self.get("/v1/erasures/e1").await.json()["status"] == "pending" {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
}

fn group(user: &str, traits: Value) -> Value {
    json!({"type": "group", "userId": user, "groupId": "acme", "traits": traits})
}
