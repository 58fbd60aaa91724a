//! Statements about customers: a success is true, and an error stores nothing.

mod agents;
mod claims;
mod consents;
mod copies;
mod lasting;
mod preferences;
pub(crate) mod purposes;
mod receivers;
mod retries;
mod senders;
mod sequence;

use axum::body::Body;
use axum::http::Request;
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::{Answer, BASIC, Surface, TOKEN};

/// `browser-write-key:` in base64.
pub(crate) const PUBLIC: &str = "Basic YnJvd3Nlci13cml0ZS1rZXk6";
const DAY: i64 = 86_400;

pub(crate) fn ago(seconds: i64) -> String {
    (Timestamp::now() - SignedDuration::from_secs(seconds)).to_string()
}

/// An object with the members of another one.
fn with(mut object: Value, more: Value) -> Value {
    object.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    object
}

fn decision(granted: bool, members: Value) -> Value {
    let properties = json!({"purpose": "ads", "granted": granted});
    with(json!({"type": "track", "event": "Consent Updated", "properties": properties}), members)
}

impl Surface {
    /// Sends messages with a key, and returns their verdicts.
    pub(crate) async fn batch(&self, key: &str, messages: &[Value]) -> Value {
        let answer = self.ask("POST /v1/batch", key, json!({"batch": messages}).to_string()).await;
        assert!(answer.status == 200 && !answer.text.contains("rejected"), "{answer:?}");
        answer.json()["verdicts"].take()
    }

    async fn identify(&self, user: &str, traits: Value) {
        let on = |day| json!({"type": "identify", "userId": user, "traits": traits, "timestamp": ago(day * DAY)});
        self.batch(BASIC, &[60, 40, 20].map(on)).await;
    }

    async fn put(&self, credential: &str, path: &str, body: Value) -> Answer {
        self.ask(&format!("PUT /v1/profiles/{path}"), credential, body.to_string()).await
    }

    async fn decide(&self, key: &str, granted: bool) -> Answer {
        self.put(TOKEN, &format!("{key}/consents/ads"), json!({"granted": granted})).await
    }

    async fn profile(&self, key: &str) -> Value {
        self.get(&format!("/v1/profiles/{key}?interactions=50")).await.json()
    }

    /// The decision on `ads`, or null.
    async fn granted(&self, key: &str) -> Value {
        let profile = self.profile(key).await;
        let mut consents = profile["consents"].as_array().unwrap().iter();
        consents
            .find(|one| one["purpose"] == "ads")
            .map_or(Value::Null, |one| one["granted"].clone())
    }

    /// The text of a tool's result or of its error.
    async fn tool(&self, name: &str, arguments: Value) -> Result<String, String> {
        let request = Request::post("/mcp")
            .header("authorization", TOKEN)
            .header("content-type", "application/json")
            .header("accept", "application/json, text/event-stream");
        let call = json!({"jsonrpc": "2.0", "id": 1, "method": "tools/call",
            "params": {"name": name, "arguments": arguments}});
        let answer = self.send(request.body(Body::from(call.to_string())).unwrap()).await.json();
        let text = answer["result"]["content"][0]["text"].as_str().unwrap().to_owned();
        if answer["result"]["isError"] == true { Err(text) } else { Ok(text) }
    }
}
