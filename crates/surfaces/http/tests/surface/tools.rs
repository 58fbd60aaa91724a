//! The tools for agents, as clients with different habits use them.

use axum::body::Body;
use axum::http::Request;
use serde_json::{Value, json};

use crate::{Answer, READER, Surface, TOKEN};

const ADA: &str = "user_id:0042";

async fn with_ada() -> Surface {
    let surface = Surface::open().await;
    for (day, text) in [(1, "the kettle leaks"), (2, "the lamp flickers")] {
        let chat = json!({"userId": "0042", "event": "Chat Ended", "properties": {"text": text},
            "timestamp": format!("2026-01-0{day}T00:00:00Z"),
            "context": {"channel": "chat", "traits": {"name": "Ada", "email": "ada@example.com"}}});
        surface.track("/v1/track", &chat).await;
    }
    surface
}

pub(crate) async fn request(surface: &Surface, token: &str, method: &str, params: Value) -> Answer {
    let request = Request::post("/mcp")
        .header("authorization", token)
        .header("content-type", "application/json")
        .header("accept", "application/json, text/event-stream");
    let body = json!({"jsonrpc": "2.0", "id": 1, "method": method, "params": params});
    surface.send(request.body(Body::from(body.to_string())).unwrap()).await
}

async fn call(surface: &Surface, name: &str, arguments: Value) -> Value {
    let params = json!({"name": name, "arguments": arguments});
    request(surface, TOKEN, "tools/call", params).await.json()["result"].take()
}

async fn tools(surface: &Surface) -> Vec<Value> {
    let listed = request(surface, READER, "tools/list", json!({})).await.json();
    listed["result"]["tools"].as_array().unwrap().clone()
}

/// The text of a result, and the values in its lines after the fence.
fn text_view(result: &Value) -> Value {
    let text = result["content"][0]["text"].as_str().unwrap();
    let lines = text.rsplit("[end ").next().unwrap().lines();
    lines.filter_map(|line| line.split_once(": ")).chain([("text", text)]).collect()
}

fn structured_view(result: &Value) -> Value {
    result["structuredContent"].clone()
}

fn is_fenced(view: &Value, words: &str) -> bool {
    let (_, data) = view["text"].as_str().unwrap().split_once("[data ").unwrap();
    data.split_once("[end ").unwrap().0.contains(words)
}

#[tokio::test]
async fn each_form_of_a_result_is_enough_for_a_conversation() {
    for view in [text_view, structured_view] {
        let surface = with_ada().await;
        let see = async |name, arguments| view(&call(&surface, name, arguments).await);
        let context = see("customer_context", json!({"customer": ADA})).await;
        assert!(is_fenced(&context, "lamp"), "{context}");
        let id = context["id"].as_str().unwrap();
        surface.get("/v1/search?q=ada&consistency=strong").await;
        let found = see("find_customer", json!({"query": "ada"})).await;
        assert!(is_fenced(&found, &format!("{id}: Ada")), "{found}");

        let first = see("customer_timeline", json!({"customer": id, "limit": 1})).await;
        let rest = see("customer_timeline", json!({"customer": id, "page": first["next"]})).await;
        assert!(is_fenced(&rest, "kettle") && !is_fenced(&rest, "lamp"), "{rest}");
        assert!(rest["next"].is_null(), "{rest}");

        let set = see("set_preference", json!({"customer": id, "topic": "size", "value": "m"}));
        assert!(set.await["messageId"].is_string());
        let new = see("what_changed", json!({"customer": id, "since": context["asOf"]})).await;
        assert!(is_fenced(&new, "size: m") && !is_fenced(&new, "kettle"), "{new}");
        let why = see("explain_identity", json!({"a": ADA, "b": "email:ada@example.com"})).await;
        assert!(why["verdict"] == "same_profile" && is_fenced(&why, ADA), "{why}");
    }
}

#[tokio::test]
async fn one_customer_of_several_is_not_shown_as_the_only_one() {
    let surface = with_ada().await;
    surface.track("/v1/identify", &json!({"userId": "other", "traits": {"name": "Ada"}})).await;
    surface.get("/v1/search?q=ada&consistency=strong").await;
    let found = call(&surface, "find_customer", json!({"query": "ada", "limit": 1})).await;
    assert!(text_view(&found).to_string().contains("2 customers match"), "{found}");
}

#[tokio::test]
async fn null_and_empty_optional_arguments_are_absent() {
    let surface = with_ada().await;
    surface.get("/v1/search?q=ada&consistency=strong").await;
    let tools = tools(&surface).await;
    let note = json!({"customer": ADA, "event": "Call Ended", "channel": "phone", "text": "fine"});
    for (name, required) in [
        ("customer_context", json!({"customer": ADA})),
        ("find_customer", json!({"query": "zzzz"})),
        ("customer_timeline", json!({"customer": ADA})),
        ("set_preference", json!({"customer": ADA, "topic": "size", "value": "m"})),
        ("record_interaction", note),
    ] {
        let tool = tools.iter().find(|tool| tool["name"] == name).unwrap();
        for empty in [Value::Null, json!(""), json!(" ")] {
            let names = tool["inputSchema"]["properties"].as_object().unwrap().keys();
            let all = names.map(|name| (name, required.get(name).unwrap_or(&empty).clone()));
            let result = call(&surface, name, all.collect()).await;
            assert_eq!(result["isError"], false, "{name} with {empty}: {result}");
            if tool["annotations"]["readOnlyHint"] == true {
                assert_eq!(result, call(&surface, name, required.clone()).await);
            }
        }
    }
    for (arguments, error) in [
        (json!({"customer": null}), "missing field `customer`"),
        (json!({"customer": ADA, "subject": ""}), "unknown field `subject`"),
    ] {
        let result = call(&surface, "customer_context", arguments).await;
        assert!(result["isError"] == true && result.to_string().contains(error), "{result}");
    }
}

#[tokio::test]
async fn a_write_without_its_scope_gets_a_challenge() {
    let surface = Surface::open().await;
    for tool in tools(&surface).await {
        let answer = request(&surface, READER, "tools/call", json!({"name": tool["name"]})).await;
        if tool["annotations"]["readOnlyHint"] == true {
            assert_eq!(answer.status, 200, "{answer:?}");
            continue;
        }
        assert!(answer.status == 403 && answer.text.contains("scope `ingest`"), "{answer:?}");
        assert_eq!(answer.json()["id"], 1);
        let challenge = r#"Bearer error="insufficient_scope", scope="ingest profiles:read""#;
        assert_eq!(answer.headers["www-authenticate"], challenge);
    }
}

#[tokio::test]
async fn a_resource_has_its_key_in_the_path_or_as_the_host() {
    let surface = with_ada().await;
    for key in ["/user_id:0042", "/email%3Aada%40example.com", "user_id:0042"] {
        let uri = json!({"uri": format!("customer://{key}")});
        let read = request(&surface, READER, "resources/read", uri).await.json();
        assert!(is_fenced(&read["result"]["contents"][0], "lamp"), "{read}");
    }
}
