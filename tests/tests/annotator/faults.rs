//! The worker through bad answers, outages, a new leader and a restore.

use acquaint_testing::{Host, form_cluster};

use super::*;
use crate::backup::{Target, next_point};

#[tokio::test(flavor = "multi_thread")]
async fn an_outage_loses_no_text_and_a_bad_text_holds_up_no_other() {
    let model = StandIn::start().await;
    model.script().outage = Some(400);
    let server = Server::start(&options(&model, "")).await;
    let kinds = ["Crash", "Filtered", "Late", "Prose", "Steered"];
    send(&server, &kinds.map(|kind| chat("ada", &format!("{kind} and private")))).await;
    until_problem(&server, "status 400: cannot read: Thank you").await;
    model.script().outage = None;
    until_counts(&server, [1, 4, 0]).await;

    let asked = model.requests_with("and private");
    send(&server, &[chat("ada", "Again")]).await;
    until_counts(&server, [2, 4, 0]).await;
    assert_eq!(model.requests_with("and private"), asked);
    until(&server, "no problem", async || status(&server).await["problem"].is_null()).await;
    let dropped = r#"acquaint_annotation_attempts_total{outcome="dropped",workspace="tests"}"#;
    assert_eq!(metric(&server, dropped).await, 4.0);
    assert!(!server.log().contains("and private") && !server.log().contains(KEY));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_text_waits_while_the_model_has_too_few_tokens() {
    let model = StandIn::start().await;
    let server = Server::start(&options(&model, "parameters = { max_tokens = 200 }")).await;
    send(&server, &[chat("ada", "Think about it")]).await;
    until_problem(&server, "raise `max_tokens`").await;
    reload(&server, &options(&model, ""));
    until_counts(&server, [1, 0, 0]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn retry_after_outlasts_a_crash_and_a_restore_sends_nothing_old() {
    let (model, mut target) = (StandIn::start().await, Target::new());
    model.script().outage = Some(429);
    target.workspace = options(&model, "").workspace;
    let mut server = target.start().await;
    send(&server, &[chat("ada", "Before")]).await;
    until_problem(&server, "status 429").await;
    model.script().outage = None;
    server.kill_nine();
    server.restart().await;
    next_point(&server).await;
    until_lag(&server).await;
    assert!(metric(&server, r#"acquaint_annotation_lag_seconds{workspace="tests"}"#).await >= 2.0);

    let restored = target.restore("", 3).await;
    send(&restored, &[chat("ada", "After")]).await;
    until_counts(&restored, [1, 0, 0]).await;
    assert_eq!(model.texts(), ["Before", "After"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn one_node_asks_and_a_new_leader_continues() {
    let model = StandIn::start().await;
    let options = options(&model, "");
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &options));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    send(&nodes[1], &[chat("ada", "First")]).await;
    until(&nodes[2], "an answer", async || annotation(&nodes[2], "ada").await.is_object()).await;

    model.script().outage = Some(503);
    let mut old = chat("cyd", "Stored");
    old["timestamp"] = json!("2020-01-01T00:00:00Z");
    send(&nodes[1], &[chat("bob", "Second"), old]).await;
    call(&nodes[2], "POST /v1/annotation/history", json!({})).await;
    until_problem(&nodes[0], "status 503").await;
    while metric(&nodes[0], r#"acquaint_group_leader{group="identity-0"}"#).await == 0.0 {
        nodes.rotate_left(1);
    }
    let [leader, other, _] = &mut nodes;
    leader.kill_nine();
    model.script().outage = None;
    for user in ["bob", "cyd"] {
        until(other, user, async || annotation(other, user).await.is_object()).await;
    }
    // A change of the leader in the new cluster can repeat a request, but not on every node.
    assert!(model.requests_with("First") < 3);
}
