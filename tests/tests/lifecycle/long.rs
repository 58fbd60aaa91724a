//! Long histories and large workspaces. The work is counted in commands, not in time.

use acquaint_testing::ImportOptions;

use super::retention::sweep;
use super::*;
use crate::backup::{Target, next_point};

/// The views of a long history. They fill 32 commands.
const VIEWS: usize = 8_192;
/// The commands of their removal, with one refold of as many views that stay.
const COMMANDS_MAX: f64 = 70.0;

fn views(days: i64) -> Vec<Value> {
    Vec::from_iter((0..VIEWS).map(|_| event("Viewed", days, json!({"userId": "bot"}))))
}

async fn load(server: &Server, messages: &[Value]) {
    let options = ImportOptions { batch_messages: 500, in_flight: 2 };
    acquaint_testing::import(server, messages, options).await;
}

/// The commands that the anchors groups have applied.
async fn commands(server: &Server) -> f64 {
    let response = server.http().get(server.url("/metrics")).send().await.unwrap();
    let text = response.text().await.unwrap();
    let lines = text.lines().filter(|line| line.starts_with("acquaint_group_applied_index{"));
    let of_anchors = lines.filter(|line| line.contains("anchors"));
    of_anchors.map(|line| line.rsplit_once(' ').unwrap().1.parse::<f64>().unwrap()).sum()
}

/// Checks the commands of a removal, and that it leaves the rows of these messages.
async fn check(mut server: Server, removal: impl AsyncFnOnce(&Server), kept: &[Value]) {
    let before = commands(&server).await;
    removal(&server).await;
    let count = commands(&server).await - before;
    assert!((32.0..COMMANDS_MAX).contains(&count), "{count} commands");
    let mut model = model_of(&server, &[]).await;
    load(&model, kept).await;
    assert_same_rows(&mut model, &mut server, " seen ").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_refolds_a_long_history_once() {
    let kept = customer("bob");
    let server = node_with(&[]).await;
    load(&server, &[customer("bot"), customer("ada"), kept.clone(), views(3)].concat()).await;
    let erase_both = async |server: &Server| {
        call(server, "PUT /v1/erasures/bot", json!({"keys": ["user_id:bot"]})).await;
        erase(server, "ada", "user_id:ada", "forget").await;
    };
    check(server, erase_both, &kept).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_after_the_request_outlives_a_long_history() {
    let server = node_with(&customer("bot")).await;
    load(&server, &views(3)).await;
    call(&server, "PUT /v1/erasures/bot", json!({"keys": ["user_id:bot"]})).await;
    let later = [event("Returned", 0, json!({"userId": "bot"}))];
    assert_eq!(send(&server, &later).await, ["accepted"]);
    until_erased(&server).await;
    assert_same_exports(&model_of(&server, &later).await, &server).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_undo_refolds_a_long_history_once() {
    let (server, kept) = (node_with(&[]).await, views(2));
    load(&server, &kept).await;
    let summary = undo::import(&server, &views(3));
    check(server, async |server| drop(undo::undo(server, &summary, "")), &kept).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn retention_refolds_a_long_history_once() {
    let (server, kept) = (node_with(&[]).await, views(2));
    load(&server, &[views(300), kept.clone()].concat()).await;
    let expire = async |server: &Server| drop(sweep(server, "--interactions 90"));
    check(server, expire, &kept).await;
}

/// More messages than one step reads. 2,100 mention Iris, and the last one is her order as a guest.
fn workspace_with_iris() -> Vec<Value> {
    let with = |browser: String, properties: Value| {
        event("Viewed", 4, json!({"anonymousId": browser, "properties": properties}))
    };
    let mut messages = customer("iris");
    messages.extend((0..5_000).map(|number| {
        let to = if number < 2_100 { "iris" } else { "other" };
        with(format!("browser-{}", number % 7), json!({"to": format!("{to}@shop.example")}))
    }));
    messages
        .push(with("checkout-7".into(), json!({"email": "iris@shop.example", "at": "Mill Lane"})));
    messages
}

async fn assert_free_of_iris(server: &Server) {
    let export = String::from_utf8(server.export_strong().await).unwrap();
    assert!(!export.contains("iris") && !export.contains("Mill Lane"));
    assert_eq!(export.matches(r#"{"interaction""#).count(), 5_000);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_search_continues_after_a_restart_and_has_its_own_step() {
    let mut server = node_with(&[]).await;
    load(&server, &workspace_with_iris()).await;
    let summary = server.get("/v1/profiles/user_id:iris/export").await.1["summary"].take();
    assert_eq!(summary["inferredLeftOut"], 1);
    erase(&server, "e", "user_id:iris", "forget").await;
    server.kill_nine();
    server.restart().await;
    let receipt = async || server.get("/v1/erasures/e").await.1;
    until(&server, "the search", async || receipt().await["search"]["done"].is_string()).await;
    let receipt = receipt().await;
    assert!(receipt["search"]["done"].as_str() > receipt["answers"]["done"].as_str(), "{receipt}");
    assert!(receipt["search"]["due"].as_str() < receipt["files"]["due"].as_str(), "{receipt}");
    assert_free_of_iris(&server).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_lacks_what_the_search_has_found() {
    let (target, messages) = (Target::new(), workspace_with_iris());
    let (order, earlier) = messages.split_last().unwrap();
    let server = target.start().await;
    load(&server, earlier).await;
    let before_order = next_point(&server).await;
    send(&server, std::slice::from_ref(order)).await;
    let before_erasure = next_point(&server).await;
    let receipt: Value =
        succeeds(at(&server, "erase user_id:iris --id e --yes --wait --json")).parse().unwrap();
    assert_eq!(receipt["counts"]["interactions"], 4);
    assert!(receipt["exceptions"].to_string().contains("name the person: 2100."), "{receipt}");
    assert_free_of_iris(&server).await;
    until(&server, "the ledger", async || {
        !server.get("/v1/erasures/e").await.1.to_string().contains("has not confirmed")
    })
    .await;
    for point in [before_erasure, before_order] {
        let restored = target.restore(&format!("--at {point}"), OPTIONS.anchors_groups).await;
        assert_free_of_iris(&restored).await;
        assert_eq!(send(&restored, std::slice::from_ref(order)).await, ["duplicate"]);
    }
}
