//! Agents: official clients call every tool on a cluster, a conversation changes channels, and the
//! context answers questions within its budget.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use acquaint_context::count_tokens;
use acquaint_testing::{
    AgentClient, Host, ImportOptions, Server, ServerOptions, TOKEN, WRITE_KEY_SERVER, binary,
    client_builder, form_cluster, import, repository, skip,
};
use serde_json::{Value, json};

const OPTIONS: ServerOptions = ServerOptions {
    anchors_groups: 2,
    cache_bytes: 8 << 20,
    disk_free_bytes_min: 64 << 20,
    sections: "",
    workspace: "",
};
/// Questions about the sample, at least.
const QUESTIONS_MIN: usize = 200;
/// The interactions that an agent would otherwise get.
const LAST_INTERACTIONS: usize = 20;

pub(crate) async fn track(server: &Server, message: &Value) {
    let request = server.http().post(server.url("/v1/batch"));
    let request = request.basic_auth(WRITE_KEY_SERVER, Some(""));
    let response = request.json(&json!({"batch": [message]})).send().await.unwrap();
    let body: Value = response.json().await.unwrap();
    assert_eq!(body["verdicts"][0]["verdict"], "accepted", "{body}");
}

/// Calls a tool without a client library.
pub(crate) async fn tool(server: &Server, name: &str, arguments: Value) -> Value {
    let request = server.http().post(server.url("/mcp")).bearer_auth(TOKEN);
    let request = request.header("accept", "application/json, text/event-stream");
    let call = json!({"jsonrpc": "2.0", "id": 1, "method": "tools/call",
        "params": {"name": name, "arguments": arguments}});
    let body: Value = request.json(&call).send().await.unwrap().json().await.unwrap();
    assert_eq!(body["result"]["isError"], false, "{name}: {body}");
    body["result"].clone()
}

/// The lines of the audit log that pass the filters. It creates a token, so a node is asked once.
pub(crate) async fn audit_log(server: &Server, filters: &str) -> String {
    let key = json!({"kind": "token", "name": "auditor", "scopes": ["audit:read"]});
    let request = server.http().post(server.url("/v1/keys")).bearer_auth(TOKEN).json(&key);
    let created: Value = request.send().await.unwrap().json().await.unwrap();
    let request = server.http().get(server.url(&format!("/v1/audit?{filters}")));
    let response = request.bearer_auth(created["secret"].as_str().unwrap()).send().await.unwrap();
    response.error_for_status().unwrap().text().await.unwrap()
}

pub(crate) fn text(result: &Value) -> &str {
    result["content"][0]["text"].as_str().unwrap()
}

#[tokio::test]
async fn official_clients_call_every_tool_on_a_cluster() {
    call_every_tool([AgentClient::NodeNewest, AgentClient::NodeFirst]).await;
}

#[tokio::test]
async fn a_read_over_standard_input_is_audited_as_that_of_an_agent() {
    if !AgentClient::NodeNewest.is_installed() {
        return skip("mcp-audit", "not installed; run `make sdk`");
    }
    let server = Server::start(&OPTIONS).await;
    track(&server, &json!({"type": "identify", "userId": "ada"})).await;
    let (program, url) = (binary().display().to_string(), server.url(""));
    let calls = [("customer_timeline", json!({"customer": "user_id:ada"}))];
    AgentClient::NodeNewest.call(&[&program, "mcp", "--url", &url], &calls).await;
    let log = audit_log(&server, "customer=user_id:ada&action=read_timeline").await;
    assert!(log.contains(r#""surface":"mcp""#), "{log}");
}

#[tokio::test]
async fn python_clients_call_every_tool_on_a_cluster() {
    call_every_tool([AgentClient::PythonNewest, AgentClient::PythonFirst]).await;
}

async fn call_every_tool(clients: [AgentClient; 2]) {
    let node = || Server::prepare_at(Host::loopback_with_peers(), &OPTIONS);
    let mut nodes = [node(), node(), node()];
    form_cluster(&mut nodes.iter_mut().collect::<Vec<_>>()).await.unwrap();
    track(
        &nodes[0],
        &json!({"type": "identify", "userId": "ada", "messageId": "m-1",
            "traits": {"name": "Ada", "email": "ada@example.com"}}),
    )
    .await;
    let mut contexts = Vec::new();
    for node in &nodes {
        let path = "/v1/profiles/user_id:ada/context?consistency=strong";
        contexts.push(node.get(path).await.1["text"].clone());
    }
    assert!(contexts[0].as_str().unwrap().contains("Ada"), "{contexts:?}");
    assert!(contexts.iter().all(|text| *text == contexts[0]), "{contexts:?}");

    let program = binary().display().to_string();
    for (number, client) in clients.into_iter().enumerate() {
        if !client.is_installed() {
            skip(client.name(), "not installed; run `make sdk`");
            continue;
        }
        let base = nodes[number % nodes.len()].url("");
        let url = format!("{}/mcp", base.trim_end_matches('/'));
        let customer = json!({"customer": "email:ada@example.com"});
        let with = |members: Value| {
            let mut all = customer.clone();
            all.as_object_mut().unwrap().extend(members.as_object().unwrap().clone());
            all
        };
        let calls = [
            ("customer_context", customer.clone()),
            ("find_customer", json!({"query": "ada"})),
            ("customer_timeline", with(json!({"limit": 5}))),
            ("what_changed", with(json!({"since": "2026-01-01T00:00:00Z"}))),
            ("set_preference", with(json!({"topic": "size", "value": "m", "stated": true}))),
            (
                "record_interaction",
                with(json!({"event": "Call Ended", "channel": "phone", "text": "All is well"})),
            ),
            ("record_opt_out", with(json!({"purpose": "phone_marketing"}))),
            ("explain_identity", json!({"a": "user_id:ada", "b": "email:ada@example.com"})),
            ("customer_context", json!({"customer": "email:unknown@example.com"})),
        ];
        for server in [vec![url.as_str()], vec![&program, "mcp", "--url", &base]] {
            let (names, results) = client.call(&server, &calls).await;
            assert_eq!(names.len(), 8, "{client:?}: {names:?}");
            assert_eq!(results.len(), calls.len(), "{client:?}: {results:?}");
            let (unknown, known) = results.split_last().unwrap();
            for ((name, _), result) in calls.iter().zip(known) {
                assert_eq!(result["error"], false, "{client:?} {name}: {result}");
                let facts = result["structured"]["text"].as_str().unwrap();
                assert!(result["text"].as_str().unwrap().starts_with(facts), "{result}");
            }
            assert_eq!(unknown["error"], true, "{unknown}");
            assert!(unknown["text"].as_str().unwrap().contains("profile_not_found"), "{unknown}");
        }
    }
    let (_, preferences) =
        nodes[1].get("/v1/profiles/user_id:ada/preferences?consistency=strong").await;
    assert_eq!(preferences["preferences"][0]["value"], "m", "{preferences}");
}

#[tokio::test]
async fn an_official_client_records_the_opt_out_of_a_guest_on_three_nodes() {
    let Some(client) = AgentClient::ALL.into_iter().find(|client| client.is_installed()) else {
        return skip("mcp-opt-out", "not installed; run `make sdk`");
    };
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &OPTIONS));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    for (name, day) in [("Greta", 1), ("Greta", 2), ("Hugo", 8), ("Hugo", 9)] {
        let visit = json!({"type": "identify", "anonymousId": "laptop",
            "timestamp": format!("2026-01-0{day}T12:00:00Z"),
            "traits": {"firstName": name, "email": format!("{name}@example.com")},
            "context": {"consent": {"categoryPreferences": {"news": true}}}});
        track(&nodes[0], &visit).await;
    }
    let call = async |node: &Server, name, arguments| {
        // The tools read what their node has applied.
        assert_eq!(node.get("/v1/search?q=greta&consistency=strong").await.0, 200);
        let (_, results) = client.call(&[&node.url("/mcp")], &[(name, arguments)]).await;
        assert_eq!(results[0]["error"], false, "{name}: {results:?}");
        results[0]["text"].as_str().unwrap().to_owned()
    };
    let found = call(&nodes[0], "find_customer", json!({"query": "Greta"})).await;
    let id = &found[found.find("pf_").unwrap()..][..29];
    call(&nodes[1], "record_opt_out", json!({"customer": id, "purpose": "news"})).await;
    for node in &nodes {
        let context = call(node, "customer_context", json!({"customer": id})).await;
        assert!(context.contains("news: refused"), "{context}");
        let (_, hugo) = node.get("/v1/profiles/email:hugo@example.com").await;
        assert_eq!(hugo["consents"][0]["granted"], true, "{hugo}");
    }
}

#[tokio::test]
async fn tokens_of_an_issuer_are_accepted_and_forged_ones_are_not() {
    if !AgentClient::NodeFirst.is_installed() {
        skip("mcp-oauth", "not installed; run `make sdk`");
        return;
    }
    let mut server = Server::prepare(&OPTIONS);
    let (issuer, resource) = (format!("http://{}", Host::loopback().address), server.url("/mcp"));
    let keys = [("ISSUER", issuer.as_str()), ("RESOURCE", &resource), ("WORKSPACE", "tests")];
    let keys = keys.map(|(key, value)| (format!("ACQUAINT_OAUTH__{key}"), value.to_owned()));
    server.set_environment(keys.into());
    server.restart().await;
    if let Err(output) = AgentClient::check_oauth(&issuer, &resource).await {
        panic!("{output}\n{}", server.log());
    }
    assert_eq!(server.get("/v1/profiles/user_id:ada").await.0, 200, "a token of the cluster");
}

/// The suite sends no credential, so the node has no access keys.
#[tokio::test]
async fn the_conformance_suite_passes_where_it_applies() {
    if !AgentClient::ALL.iter().all(|client| client.is_installed()) {
        skip("mcp-conformance", "not installed; run `make sdk`");
        return;
    }
    let directory = tempfile::tempdir().unwrap();
    let address = Host::loopback().address.to_string();
    let mut node = Command::new(binary())
        .args(["serve", "--listen", &address, "--data-dir"])
        .arg(directory.path())
        .env("ACQUAINT_DISK_FREE_BYTES_MIN", "67108864")
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .spawn()
        .unwrap();
    let begun = Instant::now();
    let ready = format!("http://{address}/health/ready");
    let http = client_builder().build().unwrap();
    while !http.get(&ready).send().await.is_ok_and(|response| response.status().is_success()) {
        assert!(begun.elapsed() < Duration::from_secs(60), "the node does not start");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    let checked = AgentClient::check_conformance(&format!("http://{address}/mcp")).await;
    node.kill().unwrap();
    node.wait().unwrap();
    checked.unwrap_or_else(|output| panic!("{output}"));
}

#[tokio::test]
async fn a_customer_is_asked_nothing_twice() {
    let server = Server::start(&OPTIONS).await;
    let page = json!({"type": "identify", "anonymousId": "browser-1", "messageId": "w-1",
        "traits": {"email": "ada@example.com", "firstName": "Ada", "size": "m"}});
    track(&server, &page).await;

    // A bot answers the chat of the same browser.
    let bot =
        tool(&server, "customer_context", json!({"customer": "anonymous_id:browser-1"})).await;
    assert!(text(&bot).contains("Ada") && text(&bot).contains("size: m"), "{bot}");
    let chat = json!({"customer": "anonymous_id:browser-1", "event": "Chat Ended",
        "channel": "chat", "text": "The zip of the green jacket is broken"});
    tool(&server, "record_interaction", chat).await;
    let promise = json!({"customer": "anonymous_id:browser-1", "event": "Promise Made",
        "channel": "chat", "text": "a call about the repair", "id": "p-1",
        "due": "2020-01-31T12:00:00Z"});
    tool(&server, "record_interaction", promise).await;

    // A person continues on the phone, and knows the customer by the address.
    let person =
        tool(&server, "customer_context", json!({"customer": "email:ada@example.com"})).await;
    for known in ["Ada", "green jacket", "promised: a call about the repair", "overdue"] {
        assert!(text(&person).contains(known), "{known}: {person}");
    }
    let kept = json!({"customer": "email:ada@example.com", "event": "Promise Kept",
        "channel": "phone", "text": "Called about the repair", "id": "p-1"});
    tool(&server, "record_interaction", kept).await;
    let later =
        tool(&server, "customer_context", json!({"customer": "email:ada@example.com"})).await;
    assert!(!text(&later).contains("promised:"), "{later}");
    assert_eq!(later["structuredContent"]["id"], bot["structuredContent"]["id"], "{later}");
}

/// A question with its answer, as the context words it and as an interaction has it.
struct Question {
    answer: String,
    in_interaction: String,
}

fn questions(profile: &Value, interactions: &[Value]) -> Vec<Question> {
    let list = |name: &str| profile[name].as_array().cloned().unwrap_or_default();
    let words = |value: &Value| value.as_str().unwrap_or_default().replace('_', " ");
    let mut all = Vec::new();
    let mut ask = |answer: String, in_interaction: String| {
        all.push(Question { answer, in_interaction });
    };
    for preference in list("preferences") {
        let value = preference["value"].as_str().unwrap_or_default();
        ask(format!("{}: {value}", words(&preference["topic"])), value.to_owned());
    }
    for consent in list("consents") {
        let state = if consent["granted"] == true { "granted" } else { "refused" };
        let purpose = consent["purpose"].as_str().unwrap_or_default();
        ask(format!("{}: {state}", words(&consent["purpose"])), purpose.to_owned());
    }
    for (currency, money) in profile["orders"].as_object().into_iter().flatten() {
        let revenue = money["revenue"].as_str().unwrap_or_default();
        let noun = if money["orders"] == 1 { "order" } else { "orders" };
        let text = format!("{} {noun}, {revenue} {currency}", money["orders"]);
        ask(text.clone(), text);
    }
    let mut said = interactions.iter().filter_map(|one| one["properties"]["text"].as_str());
    if let Some(said) = said.next() {
        let start: String = said.replace('"', "'").chars().take(60).collect();
        ask(start.clone(), start);
    }
    let is_order = |one: &&Value| one["event"] == "Order Completed";
    if let Some(order) = interactions.iter().find(is_order) {
        let id = order["properties"]["order_id"].as_str().unwrap_or_default();
        ask(id.to_owned(), id.to_owned());
    }
    all
}

/// The latest interactions, as many as the budget has room for.
fn latest(interactions: &[Value], budget: usize) -> String {
    let mut text = String::new();
    for interaction in interactions.iter().take(LAST_INTERACTIONS) {
        let line = format!("{interaction}\n");
        if count_tokens(&text) + count_tokens(&line) > budget {
            break;
        }
        text += &line;
    }
    text
}

#[tokio::test]
async fn the_context_answers_questions_within_its_budget() {
    let server = Server::start(&OPTIONS).await;
    let generated = Command::new(binary())
        .args(["generate", "--customers", "120", "--interactions", "4000", "--seed", "7"])
        .output()
        .unwrap();
    let lines = String::from_utf8(generated.stdout).unwrap();
    let messages: Vec<Value> =
        lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert!(!messages.is_empty(), "{}", String::from_utf8_lossy(&generated.stderr));
    import(&server, &messages, ImportOptions { batch_messages: 200, in_flight: 2 }).await;
    let mut users: Vec<&str> =
        messages.iter().filter_map(|message| message["userId"].as_str()).collect();
    users.sort_unstable();
    users.dedup();

    let mut asked = 0;
    let mut answered: BTreeMap<usize, [usize; 2]> = BTreeMap::new();
    for user in users.into_iter().take(40) {
        let profile = server.get(&format!("/v1/profiles/user_id:{user}")).await.1;
        let path = format!("/v1/profiles/user_id:{user}/timeline?limit=100");
        let timeline = server.get(&path).await.1["interactions"].as_array().unwrap().clone();
        let questions = questions(&profile, &timeline);
        asked += questions.len();
        for budget in [300, 600, 1_200] {
            let path = format!("/v1/profiles/user_id:{user}/context?budget={budget}");
            let context = server.get(&path).await.1;
            let text = context["text"].as_str().unwrap();
            assert!(count_tokens(text) <= budget, "{budget}: {text}");
            assert_eq!(context["tokens"], count_tokens(text));
            let others = latest(&timeline, budget);
            let counts = answered.entry(budget).or_default();
            counts[0] += questions.iter().filter(|one| text.contains(&one.answer)).count();
            counts[1] +=
                questions.iter().filter(|one| others.contains(&one.in_interaction)).count();
        }
    }
    assert!(asked >= QUESTIONS_MIN, "{asked} questions");
    for (budget, [context, interactions]) in &answered {
        println!(
            "{budget} tokens: the context answers {context} of {asked} questions, and the last \
             {LAST_INTERACTIONS} interactions {interactions}"
        );
    }
    let [context, interactions] = answered[&600];
    assert!(context * 100 >= asked * 95, "{answered:?} of {asked}");
    assert!(context > interactions, "{answered:?}");
}

#[tokio::test]
async fn the_public_chat_of_the_guide_works_on_every_node() {
    let node = || Server::prepare_at(Host::loopback_with_peers(), &OPTIONS);
    let mut nodes = [node(), node(), node()];
    form_cluster(&mut nodes.iter_mut().collect::<Vec<_>>()).await.unwrap();
    for name in ["Ada", "Bob"] {
        let traits = json!({"name": name});
        track(
            &nodes[0],
            &json!({"type": "identify", "userId": name.to_lowercase(), "traits": traits}),
        )
        .await;
    }
    let read = |path: &str| std::fs::read_to_string(repository().join(path)).unwrap();
    let policy = json!({"policy": read("config/privacy.toml")});
    let set = nodes[0].http().put(nodes[0].url("/v1/privacy")).bearer_auth(TOKEN).json(&policy);
    assert!(set.send().await.unwrap().status().is_success());
    for node in &nodes {
        node.get("/v1/profiles/user_id:bob?consistency=strong").await;
    }

    let guide = read("docs/guides/public-chat.md");
    let (example, _) = guide.split_once("```python\n").unwrap().1.split_once("```").unwrap();
    let script = format!(
        "{example}\nimport json\nprint(json.dumps([begin_chat('ada'), begin_chat('new')]))"
    );
    let mut python = Command::new("python3");
    python.args(["-B", "-c", &script]).current_dir(repository().join("crates/client/python"));
    let output =
        python.env("ACQUAINT_URL", nodes[0].url("")).env("ACQUAINT_TOKEN", TOKEN).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let chat = serde_json::from_slice::<Value>(&output.stdout).unwrap()[0].take();
    assert!(chat["prompt"].as_str().unwrap().contains("Ada"), "{chat}");

    let authorization = chat["tools"]["headers"]["Authorization"].as_str().unwrap();
    for node in &nodes {
        for (arguments, expected) in
            [(json!({}), "Ada"), (json!({"customer": "user_id:bob"}), "another customer")]
        {
            let call = json!({"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                "params": {"name": "customer_context", "arguments": arguments}});
            let request = node.http().post(node.url("/mcp")).header("authorization", authorization);
            let request = request.header("accept", "application/json, text/event-stream");
            let body: Value = request.json(&call).send().await.unwrap().json().await.unwrap();
            assert!(text(&body["result"]).contains(expected), "{body}");
        }
    }
}
