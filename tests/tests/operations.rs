//! The tools of an operator: reloads, status, support bundles, request ids and traces.

#![allow(clippy::unwrap_used)]

use std::io::Read;
use std::net::TcpListener;
use std::os::unix::net::UnixDatagram;
use std::time::{Duration, Instant};

use acquaint_testing::{Host, Server, ServerOptions, TOKEN, WRITE_KEY_SERVER, form_cluster};
use serde_json::{Value, json};

const WITHIN: Duration = Duration::from_secs(30);

fn options(sections: &'static str) -> ServerOptions {
    ServerOptions { anchors_groups: 1, sections, ..ServerOptions::default() }
}

/// Runs a command that must end with this code. Returns its output with single spaces.
fn run(server: &Server, line: &str, code: i32) -> String {
    let output = server.command().args(line.split(' ')).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{line}: {text}");
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "`{part}` is not in: {text}");
    }
}

async fn wait_for_log(server: &Server, text: &str) {
    let begun = Instant::now();
    while !server.log().contains(text) {
        assert!(begun.elapsed() < WITHIN, "`{text}` is not in: {}", server.log());
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

fn batch(server: &Server, messages: usize) -> reqwest::RequestBuilder {
    let batch = vec![json!({"type": "track", "userId": "quill", "event": "Seen"}); messages];
    server.http().post(server.url("/v1/batch")).bearer_auth(TOKEN).json(&json!({"batch": batch}))
}

#[tokio::test]
async fn a_reload_applies_what_it_can_and_nothing_of_an_invalid_file() {
    let mut server = Server::prepare(&options(""));
    server.set_environment(vec![("ACQUAINT_INGEST__WAIT_MS_MAX".into(), "20000".into())]);
    server.restart().await;
    std::fs::copy(server.dir().join("acquaint.toml"), server.dir().join("old.toml")).unwrap();
    let limited = "[ingest]\nkey_messages_per_second_max = 1\n[read]\nwaiting_max = 7";
    server.configure(&ServerOptions { anchors_groups: 2, ..options(limited) });
    for earlier in ["--running", "--against old.toml"] {
        let text = run(&server, &format!("config check --config acquaint.toml {earlier}"), 0);
        assert_has(&text, &["max 0 1 at a reload", "max 512 7 at a restart", "groups 1 2 never"]);
    }
    assert_has(&run(&server, "config reload", 0), &["key_messages_per_second_max 0 1 now"]);
    assert_eq!(batch(&server, 200).send().await.unwrap().status(), 200);
    assert_eq!(batch(&server, 1).send().await.unwrap().status(), 429);
    let shown = run(&server, "config show --running --origin", 0);
    assert_has(
        &shown,
        &["acquaint.toml:8", "waiting_max = 512 # default", "20000 # ACQUAINT_INGEST__"],
    );

    server.configure(&options("[log]\nlevel = \"loud\""));
    assert_has(&run(&server, "config reload", 1), &["acquaint.toml:8: log.level: unknown level"]);
    run(&server, "config check --config acquaint.toml", 5);
    assert_eq!(batch(&server, 1).send().await.unwrap().status(), 429);
    assert_has(
        &run(&server, "status", 0),
        &["! the configuration file was invalid", "200 accepted"],
    );

    assert!(!server.log().contains("DEBUG"));
    server.configure(&options("[log]\nlevel = \"info,acquaint_http=debug\""));
    server.signal("HUP");
    wait_for_log(&server, "changed a setting key=\"log.level\"").await;
    assert_eq!(batch(&server, 1).send().await.unwrap().status(), 200);
    assert!(server.log().contains("DEBUG"));
}

#[tokio::test]
async fn a_bundle_has_the_slow_request_and_no_secret() {
    let mut server = Server::start(&options("[log]\nslow_request_ms = 60000")).await;
    batch(&server, 5).send().await.unwrap();
    server.configure(&options("[log]\nslow_request_ms = 0"));
    server.signal("HUP");
    wait_for_log(&server, "reloaded the configuration").await;
    let (_, page) = server.get("/v1/profiles/user_id:quill/timeline").await;

    run(&server, "support-bundle --output bundle.json", 0);
    let text = std::fs::read_to_string(server.dir().join("bundle.json")).unwrap();
    for secret in [TOKEN, WRITE_KEY_SERVER, "00112233445566778899", "quill"] {
        assert!(!text.contains(secret), "{secret}");
    }
    let bundle: Value = serde_json::from_str(&text).unwrap();
    assert!(bundle.as_object().unwrap().values().all(|part| part["error"].is_null()), "{text}");
    let mut lines =
        bundle["node"]["recentProblems"].as_array().unwrap().iter().map(Value::to_string);
    let slow = lines.find(|line| line.contains("{key}/timeline")).unwrap();
    assert_has(&slow, &["read_profiles=1", page["id"].as_str().unwrap(), "request_id="]);
    assert!(!slow.contains("read_bytes=0"), "{slow}");

    server.kill_nine();
    assert_has(&run(&server, "status", 1), &["not ready ! no response from"]);
    run(&server, "support-bundle --output down.json", 1);
}

#[tokio::test]
async fn a_node_without_a_cluster_has_started_and_is_not_ready() {
    let mut server = Server::prepare_at(Host::loopback_with_peers(), &options(""));
    let path = server.dir().join("notify");
    let supervisor = UnixDatagram::bind(&path).unwrap();
    supervisor.set_read_timeout(Some(WITHIN)).unwrap();
    let received = |state: &[u8]| {
        let mut bytes = [0; 64];
        supervisor.recv(&mut bytes).is_ok_and(|_| bytes.starts_with(state))
    };
    server.set_environment(vec![("NOTIFY_SOCKET".into(), path.display().to_string())]);
    server.spawn();
    assert!(received(b"READY=1"));
    server.signal("HUP");
    server.wait_until_ok("/health/startup").await.unwrap();
    assert_has(&run(&server, "status", 1), &["belongs to no cluster"]);
    assert!(server.stop().await.success());
    assert!(received(b"STOPPING=1"));
}

#[tokio::test]
async fn the_id_of_a_request_reaches_errors_and_the_log_of_the_leader() {
    let options = options("[log]\nformat = \"json\"\nlevel = \"info,acquaint_consensus=debug\"");
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &options));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    // Concurrent requests are combined into one command, which must keep all ids.
    let id = |node: usize, number: usize| format!("a{node}{number:030}");
    let mut requests = tokio::task::JoinSet::new();
    for (index, node) in nodes.iter().enumerate() {
        for id in (0..8).map(|number| id(index, number)) {
            let sent =
                batch(node, 1).header("traceparent", format!("00-{id}-00000000000000a1-01")).send();
            requests.spawn(
                async move { assert_eq!(sent.await.unwrap().headers()["x-request-id"], id) },
            );
        }
    }
    requests.join_all().await;
    let logs: String = nodes.iter().map(Server::log).collect();
    let lines = logs.lines().filter(|line| line.contains("applied a forwarded command"));
    let ids: String =
        lines.map(|line| line.parse::<Value>().unwrap()["request_id"].to_string()).collect();
    assert!((0..3).any(|node| (0..8).all(|number| ids.contains(&id(node, number)))), "{logs}");

    for path in ["/v1/track", "/v1/facts", "/unknown"] {
        let request = nodes[0].http().post(nodes[0].url(path)).header("x-request-id", "\"forged");
        let response = request.send().await.unwrap();
        let id = response.headers()["x-request-id"].to_str().unwrap().to_owned();
        assert_eq!(id.len(), 32);
        assert_eq!(response.json::<Value>().await.unwrap()["requestId"], id);
    }
}

#[tokio::test]
async fn a_collector_receives_the_sampled_requests() {
    let collector = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/v1/traces", collector.local_addr().unwrap());
    let mut server = Server::prepare(&options("[log]\notlp_percent = 100"));
    // All spans are in the one batch that the node sends when it stops.
    let delay = ("OTEL_BSP_SCHEDULE_DELAY".into(), "600000".into());
    let name = ("OTEL_SERVICE_NAME".into(), "shop-profiles".into());
    server.set_environment(vec![("ACQUAINT_LOG__OTLP_URL".into(), url), delay, name]);
    server.restart().await;
    // The bytes of these ids are the letters A to D.
    for (header, value) in [
        ("traceparent", format!("00-{}-{}-01", "41".repeat(16), "42".repeat(8))),
        ("x-request-id", "43".repeat(16)),
        ("traceparent", format!("00-{}-{}-00", "44".repeat(16), "42".repeat(8))),
    ] {
        let request = server.http().get(server.url("/v1/profiles/user_id:quill"));
        request.header(header, value).send().await.unwrap();
    }
    assert!(server.stop().await.success(), "a silent collector must not prevent the exit");
    collector.set_nonblocking(true).unwrap();
    let mut bytes = Vec::new();
    collector.accept().unwrap().0.read_to_end(&mut bytes).unwrap();
    let text = String::from_utf8_lossy(&bytes);
    assert_has(
        &text,
        &["GET /v1/profiles/{key}", &"A".repeat(16), &"B".repeat(8), &"C".repeat(16)],
    );
    assert_has(&text, &["shop-profiles", "service.instance.id", &server.address().to_string()]);
    assert!(!text.contains("DDDDDDDD") && !text.contains("quill"), "{text}");
}

/// Stops a node, and returns the errors that it has logged meanwhile.
async fn errors_of_stop(server: &mut Server) -> Vec<String> {
    let logged = server.log().len();
    assert!(server.stop().await.success());
    let log = server.log();
    assert_has(&log[logged..], &["stopping"]);
    log[logged..].lines().filter(|line| line.contains("ERROR")).map(str::to_owned).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clean_stop_logs_no_error() {
    let mut alone = Server::start(&options("")).await;
    assert_eq!(errors_of_stop(&mut alone).await, [""; 0]);

    let mut members =
        [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &options("")));
    form_cluster(&mut members.each_mut()).await.unwrap();
    assert_eq!(errors_of_stop(&mut members[0]).await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_log_line_has_an_identifier() {
    let server = Server::start(&options("[log]\nlevel = \"trace\"\nslow_request_ms = 1\n")).await;
    let send = async |method: &str, path: &str, body: Value| {
        let request = server.http().request(method.parse().unwrap(), server.url(path));
        let request = request.header("accept", "application/json, text/event-stream");
        request.bearer_auth(TOKEN).json(&body).send().await.unwrap().text().await.unwrap()
    };
    let known = json!({"userId": "quill", "traits": {"email": "quill@example.com"}});
    send("POST", "/v1/identify", known).await;
    send("POST", "/v1/track", json!({"userId": "quill\u{0}", "event": "Seen"})).await;
    for (number, key) in ["email:quill@example.com", "user_id:quill-2", "quill"].iter().enumerate()
    {
        for part in ["", "/timeline", "/context", "/export", "/quill"] {
            server.get(&format!("/v1/profiles/{key}{part}")).await;
        }
        server.get(&format!("/v1/search?q={key}")).await;
        send("PUT", &format!("/v1/profiles/{key}/consents/ads"), json!({"granted": false})).await;
        send("POST", "/v1/facts", json!({"kind": "block", "identifier": key})).await;
        send("PUT", &format!("/v1/erasures/e{number}"), json!({"keys": [key]})).await;
        let arguments = json!({"customer": key});
        for (method, params) in [
            ("tools/call", json!({"name": "customer_context", "arguments": arguments})),
            ("tools/call", json!({"name": key, "arguments": arguments})),
            ("prompts/get", json!({"name": key, "arguments": arguments})),
            ("resources/read", json!({"uri": format!("acquaint://customers/{key}")})),
        ] {
            let call = json!({"jsonrpc": "2.0", "id": 1, "method": method, "params": params});
            assert_has(&send("POST", "/mcp", call).await, &["jsonrpc"]);
        }
    }
    let log = server.log();
    assert_has(&log, &["/mcp", "/v1/profiles/{key}"]);
    assert_eq!(log.lines().find(|line| line.contains("quill")), None);
}
