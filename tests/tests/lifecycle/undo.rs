//! The undo of an import. The reference is a node that never had the run.

use acquaint_testing::{Host, WRITE_KEY_PUBLIC, apply_layout, form_cluster};

use super::*;
use crate::backup::{Target, fails, next_point};

const RUN: &str = "5c1d0e7a92b4";

/// Imports a text, and returns the summary.
pub(super) fn import_text(server: &Server, name: &str, text: &str, flags: &str) -> Value {
    std::fs::write(server.dir().join(name), text).unwrap();
    let mut command = at(server, &format!("import {name} --json {flags}"));
    command.current_dir(server.dir());
    succeeds(command).parse().unwrap()
}

pub(super) fn import(server: &Server, messages: &[Value]) -> Value {
    let lines = String::from_iter(messages.iter().map(|one| format!("{one}\n")));
    import_text(server, "lines.ndjson", &lines, "")
}

pub(super) fn undo(server: &Server, summary: &Value, flags: &str) -> Value {
    let run = summary["run"].as_str().unwrap();
    succeeds(at(server, &format!("import --undo {run} --json {flags}"))).parse().unwrap()
}

/// The kept refusals as sorted texts.
fn listed(undone: &Value) -> Vec<String> {
    let text = |one: &Value| ["key", "purpose"].map(|name| one[name].as_str().unwrap()).join(" ");
    let mut all = Vec::from_iter(undone["refusals"].as_array().unwrap().iter().map(text));
    all.sort();
    all
}

pub(super) async fn token(server: &Server, scope: &str) -> String {
    let key = json!({"kind": "token", "name": scope, "scopes": [scope]});
    call(server, "POST /v1/keys", key).await["secret"].as_str().unwrap().to_owned()
}

pub(super) async fn profile(server: &Server, key: &str) -> Value {
    call(server, &format!("GET /v1/profiles/{key}?interactions=10"), Value::Null).await
}

pub(super) async fn consents(server: &Server, key: &str) -> Value {
    let profile = profile(server, key).await;
    let all = profile["consents"].as_array().into_iter().flatten();
    all.map(|one| (one["purpose"].as_str().unwrap(), one["granted"].clone())).collect()
}

/// A row of a list with a login, an address, a trait, a grant and a refusal.
fn subscriber(login: &str, name: &str) -> Value {
    let traits = json!({"email": format!("{name}@shop.example"), "tier": "gold"});
    let consent = json!({"categoryPreferences": {"mail": false, "sms": true}});
    event("Listed", 3, json!({"userId": login, "context": {"traits": traits, "consent": consent}}))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_corrected_import_gives_what_a_first_one_would() {
    let known = [customer("501"), customer("bob")].concat();
    let (mut model, mut server) = (node_with(&known).await, node_with(&known).await);
    let table = "no,mail,time,tier\n501,cleo@shop.example,2026-01-02T10:00:00Z,zircon\n\
                 502,bob@shop.example,2026-01-03T10:00:00Z,gold\n";
    let load = |server: &Server, target: &str| {
        let flags = "--map mail=traits.email --map time=timestamp --map tier=traits.tier";
        import_text(server, "list.csv", table, &format!("{flags} --map no={target}"))
    };
    let finds = async |expected| {
        let (status, found) = server.get("/v1/search?q=cleo@shop.example").await;
        status == 200 && found.to_string().contains("pf_") == expected
    };
    for _ in 0..2 {
        let wrong = load(&server, "userId");
        assert_eq!(wrong["accepted"], 2);
        assert!(wrong["undo"].as_str().unwrap().contains(wrong["run"].as_str().unwrap()));
        until(&server, "the index", async || finds(true).await).await;
        for (flags, messages) in [("--dry-run", 2), ("", 2), ("", 0)] {
            assert_eq!(undo(&server, &wrong, flags)["messages"], messages);
        }
        assert_same_exports(&model, &server).await;
        until(&server, "the index", async || finds(false).await).await;
    }
    let auditor = token(&server, "audit:read").await;
    assert!(
        succeeds(at(&server, &format!("audit --json --token {auditor}"))).contains("undo_import")
    );
    for node in [&model, &server] {
        assert_eq!(load(node, "traits.ticket")["accepted"], 2);
    }
    assert_same_rows(&mut model, &mut server, "no exception").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_goes_with_the_last_run_that_has_stated_it() {
    let server = node_with(&[]).await;
    let ada = customer("ada");
    let wrong = import(&server, &[ada.clone(), customer("bob")].concat());
    let corrected = import(&server, &ada);
    for counts in [[ada.len(), ada.len()], [0, 0]] {
        let undone = undo(&server, &wrong, "");
        assert_eq!([&undone["messages"], &undone["shared"]], counts);
    }
    let model = node_with(&[]).await;
    import(&model, &ada);
    assert_same_exports(&model, &server).await;
    assert_eq!(undo(&server, &corrected, "")["messages"], ada.len());
    assert!(!is_known(&server, "user_id:ada").await);
}

#[tokio::test(flavor = "multi_thread")]
async fn duplicates_stay_and_reused_ids_leave_no_trace() {
    let reused = |browser: u32| {
        (0..12).map(move |id| {
            let (id, browser) = (format!("m-{id}"), format!("browser-{id}-{browser}"));
            event("Viewed", 2, json!({"messageId": id, "userId": "ada", "anonymousId": browser}))
        })
    };
    let earlier = Vec::from_iter(reused(0).take(8).chain(reused(1).take(4)).chain(customer("bob")));
    let added = Vec::from_iter(reused(2).chain(reused(3)).chain(customer("cleo")));
    let (mut model, mut server) = (node_with(&[]).await, node_with(&[]).await);
    for node in [&model, &server] {
        import(node, &earlier);
    }
    for _ in 0..2 {
        let run = import(&server, &[&earlier[..], &added].concat());
        assert_eq!([&run["accepted"], &run["duplicate"]], [added.len(), earlier.len()]);
        assert_eq!(undo(&server, &run, "")["messages"], added.len());
    }
    assert_eq!(import(&server, &earlier).get("undo"), None);
    assert_same_rows(&mut model, &mut server, "no exception").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn refusals_stay_without_the_links_traits_and_grants_of_their_messages() {
    let server = node_with(&customer("ada")).await;
    let rows = [subscriber("ada", "cleo"), event("Unsubscribed", 2, json!({"userId": "bob"}))];
    let run = import(&server, &rows);
    assert_eq!(undo(&server, &run, "--dry-run")["refusing"], 2);
    let kept = ["email:cleo@shop.example mail", "user_id:ada mail", "user_id:bob email_marketing"];
    for _ in 0..2 {
        assert_eq!(listed(&undo(&server, &run, "")), kept);
    }
    for key in ["user_id:ada", "email:cleo@shop.example"] {
        assert_eq!(consents(&server, key).await, json!({"mail": false}));
    }
    let ada = profile(&server, "user_id:ada").await.to_string();
    assert!(!ada.contains("cleo") && !ada.contains("gold") && !ada.contains("u0000"), "{ada}");
    assert_eq!(import(&server, &rows)["accepted"], 2);

    let eraser = token(&server, "erase").await;
    let sender = token(&server, "ingest").await;
    let blind = undo(&server, &run, &format!("--token {eraser}"));
    assert_eq!(blind["refusals"][2].as_object().unwrap().get("key"), None);
    fails(at(&server, &format!("import --undo {RUN} --token {sender}")), "erase");
}

#[tokio::test(flavor = "multi_thread")]
async fn neither_a_public_key_nor_a_message_sets_the_mark() {
    let server = node_with(&[]).await;
    let line = event("Viewed", 1, json!({"anonymousId": "browser"})).to_string();
    let public = import_text(&server, "a", &line, &format!("--write-key {WRITE_KEY_PUBLIC}"));
    assert_eq!((&public["unmarked"], public.get("undo")), (&json!(1), None));
    let number = i64::from_str_radix(public["run"].as_str().unwrap(), 16).unwrap();
    let marked = event("Viewed", 1, json!({"userId": "ada", "context": {"\0run": number}}));
    let answer = call(&server, "POST /v1/track", marked).await;
    assert_eq!(answer["verdicts"][0]["notes"], json!(["value_dropped"]));
    assert_eq!(undo(&server, &public, "")["messages"], 0);
    fails(at(&server, "import --undo yesterday"), "12 hexadecimal digits");
    fails(at(&server, &format!("import a.csv --undo {RUN}")), "cannot be used with");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_run_that_stops_names_its_undo() {
    let server = node_with(&[]).await;
    // A write key cannot restore the line of an export.
    let exported = json!({"interaction": {"messageId": "m", "type": "page", "channel": "web",
        "time": "2026-01-01T00:00:00Z", "identifiers": ["user_id:u"], "source": "s", "trust": "server"}});
    let lines = format!("{}\n{exported}\n", event("Viewed", 1, json!({"userId": "ada"})));
    std::fs::write(server.dir().join("a"), lines).unwrap();
    let mut command = at(&server, "import a --write-key");
    command.arg(acquaint_testing::WRITE_KEY_SERVER).current_dir(server.dir());
    let output = fails(command, "cannot import line 2");
    let run = &output.split_once("--undo ").unwrap().1[..RUN.len()];
    assert_eq!(undo(&server, &json!({"run": run}), "")["messages"], 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_undo_takes_steps_and_continues_after_kill_nine() {
    let known = customer("user-1");
    let mut server = node_with(&known).await;
    let visit = |number| event("Viewed", 2, json!({"userId": format!("user-{}", number % 20)}));
    let run = import(&server, &Vec::from_iter((0..2_100).map(visit)));
    assert_eq!(undo(&server, &run, "--dry-run")["messages"], 2_100);
    let route = format!("POST /v1/imports/{}/undo", run["run"].as_str().unwrap());
    let of_dry_run = call(&server, &route, json!({"dryRun": true})).await["next"].take();
    assert_eq!(refusal(&server, TOKEN, &route, json!({"page": of_dry_run})).await, "invalid_token");
    let first = call(&server, &route, json!({})).await["messages"].as_u64().unwrap();
    assert!(first <= 2_048);
    server.kill_nine();
    server.restart().await;
    assert_eq!(undo(&server, &run, "")["messages"], 2_100 - first);
    assert_same_rows(&mut node_with(&known).await, &mut server, "no exception").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_mark_outlasts_retention_an_unmerge_an_erasure_and_a_restore() {
    let target = Target::new();
    let server = target.start().await;
    call(&server, "PUT /v1/retention", json!({"interactionsDays": 1})).await;
    let run = import(&server, &[subscriber("ada", "ada"), subscriber("bob", "bob")]);
    assert_eq!(run["notes"]["reduced"], 2);
    let fact = json!({"kind": "never_link", "a": "user_id:bob", "b": "email:bob@shop.example",
        "author": "test", "reason": "two people"});
    call(&server, "POST /v1/facts", fact).await;
    erase(&server, "e", "user_id:ada", "forget").await;
    next_point(&server).await;
    let restored = target.restore("", 3).await;
    until_erased(&restored).await;
    let kept = listed(&undo(&restored, &run, ""));
    assert_eq!(kept, ["email:bob@shop.example mail", "user_id:bob mail"]);
    assert_eq!(consents(&restored, "user_id:bob").await, json!({"mail": false}));
    assert_eq!(send(&restored, &[subscriber("ada", "ada")]).await, ["erased"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn any_node_of_a_layout_takes_a_run_back() {
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &OPTIONS));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    apply_layout(&nodes[0], 1).unwrap();
    let names = ["ada", "bob", "cleo", "dora", "emil", "finn"];
    let rows = [names.map(customer).concat(), names.map(|one| subscriber(one, one)).into()];
    let run = import(&nodes[0], &rows.concat());
    let undone = undo(&nodes[2], &run, "");
    assert_eq!((&undone["messages"], listed(&undone).len()), (&json!(24), 12));
    let export = String::from_utf8(nodes[1].export_settled().await).unwrap();
    assert_eq!(export.matches(r#"{"interaction""#).count(), 12);
    assert!(!export.contains("browser") && !export.contains("gold"), "{export}");
    succeeds(at(&nodes[1], "cluster compare"));
}

#[tokio::test(flavor = "multi_thread")]
async fn runs_are_listed_as_long_as_they_have_messages() {
    let server = node_with(&customer("ada")).await;
    let runs = || {
        let all: Value = succeeds(at(&server, "import --runs --json")).parse().unwrap();
        let brief = |one: &Value| json!([one["run"], one["messages"], one["events"]]);
        Vec::from_iter(all["runs"].as_array().unwrap().iter().map(brief))
    };
    assert!(succeeds(at(&server, "import --runs")).contains("no run has stored messages"));
    let first = import(&server, &[subscriber("ada", "ada"), subscriber("bob", "bob")]);
    let second = import(&server, &customer("cleo")[1..]);
    let of_second = json!([second["run"], 2, {"Order Completed": 1, "Signed In": 1}]);
    assert_eq!(runs(), [of_second.clone(), json!([first["run"], 2, {"Listed": 2}])]);
    assert!(succeeds(at(&server, "import --runs")).contains(first["run"].as_str().unwrap()));
    erase(&server, "e", "user_id:bob", "forget").await;
    assert_eq!(runs()[1][1], 1);
    undo(&server, &first, "");
    assert_eq!(runs(), [of_second], "its refusals stay, but are no run");
    let sender = token(&server, "ingest").await;
    fails(at(&server, &format!("import --runs --token {sender}")), "lacks the scope `erase`");
}
