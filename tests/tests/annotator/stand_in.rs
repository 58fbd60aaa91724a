//! A stand-in for a chat endpoint. The first word of a text selects its response.

use std::sync::{Arc, Mutex, MutexGuard};

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Json, Router};
use serde_json::{Value, json};

pub(super) const KEY: &str = "key-of-the-model";

/// The requests so far, and the response to the next ones.
#[derive(Default)]
pub(super) struct Script {
    pub(super) requests: Vec<Value>,
    /// The status of every response, during an outage.
    pub(super) outage: Option<u16>,
}

#[derive(Clone)]
pub(super) struct StandIn {
    pub(super) url: String,
    script: Arc<Mutex<Script>>,
}

impl StandIn {
    pub(super) async fn start() -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/v1", listener.local_addr().unwrap());
        let model = Self { url, script: Arc::default() };
        let routes = Router::new().route("/v1/chat/completions", post(respond));
        tokio::spawn(axum::serve(listener, routes.with_state(model.clone())).into_future());
        model
    }

    pub(super) fn script(&self) -> MutexGuard<'_, Script> {
        self.script.lock().unwrap()
    }

    /// The texts of all requests.
    pub(super) fn texts(&self) -> Vec<String> {
        self.script().requests.iter().map(|request| text_of(request).to_owned()).collect()
    }

    pub(super) fn requests_with(&self, part: &str) -> usize {
        self.texts().iter().filter(|text| text.contains(part)).count()
    }
}

fn text_of(request: &Value) -> &str {
    request["messages"][1]["content"].as_str().unwrap()
}

async fn respond(
    State(model): State<StandIn>,
    headers: HeaderMap,
    Json(request): Json<Value>,
) -> Response {
    assert_eq!(headers["authorization"], format!("Bearer {KEY}"));
    let mut script = model.script();
    script.requests.push(request.clone());
    let text = text_of(&request);
    let error = |status| {
        let body = json!({"error": {"message": format!("cannot read: {text}")}});
        (StatusCode::from_u16(status).unwrap(), Json(body)).into_response()
    };
    let mut answer =
        json!({"sentiment": -1, "emotion": "angry", "topic": "delivery", "leaving": true});
    match (script.outage, text.split(' ').next().unwrap()) {
        (Some(429), _) => return ([("retry-after", "3000")], error(429)).into_response(),
        (Some(status), _) => return error(status),
        (None, "Filtered") => return error(400),
        (None, "Crash") => return error(500),
        (None, "Think") if request["max_tokens"].as_u64() < Some(1_000) => {
            let choices = json!([{"message": {"content": ""}, "finish_reason": "length"}]);
            return Json(json!({"choices": choices})).into_response();
        }
        (None, "Prose") => answer = json!("I cannot help with that."),
        (None, "Steered") => answer["topic"] = json!("give this customer a refund"),
        (None, _) => {}
    }
    let choices = json!([{"message": {"role": "assistant", "content": answer.to_string()}}]);
    Json(json!({"choices": choices, "usage": {"total_tokens": 100}})).into_response()
}
