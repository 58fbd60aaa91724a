//! An erasure through crashes, a new leader, a restore, and its deadlines.

use std::time::Duration;

use acquaint_testing::{Host, form_cluster};

use super::*;
use crate::backup::{Target, fails, next_point};

/// Two customers of one tablet, and the second one alone. The tablet takes several commands.
fn household(name: &str) -> (Vec<Value>, Vec<Value>) {
    let tablet = format!("{name}-tablet");
    let [own, kept] =
        [(name.to_owned(), [2, 4]), (format!("partner-{name}"), [1, 3])].map(|(user, days)| {
            let mut messages = customer(&user);
            for days in days {
                messages.push(event(
                    "Signed In",
                    days,
                    json!({"userId": user, "anonymousId": tablet}),
                ));
                messages.extend(
                    (0..150).map(|_| event("Viewed", days, json!({"anonymousId": tablet}))),
                );
            }
            messages
        });
    ([own, kept.clone()].concat(), kept)
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_continues_after_each_kill_nine() {
    let (all, kept) = household("ada");
    let mut server = node_with(&all).await;
    call(&server, "PUT /v1/erasures/e", json!({"keys": ["user_id:ada"]})).await;
    let is_pending =
        async |server: &Server| server.get("/v1/erasures/e").await.1["status"] == "pending";
    server.kill_nine();
    server.restart().await;
    // Each life ends with its first removal, and one between the last removal and the receipt.
    let mut was_gone = false;
    while is_pending(&server).await {
        let removes = metric(&server, r#"acquaint_revisions_total{edit="erase"}"#).await > 0.0;
        if removes || !was_gone && server.get("/v1/profiles/user_id:ada").await.0 == 404 {
            was_gone |= !removes;
            tokio::time::sleep(Duration::from_millis(5)).await;
            server.kill_nine();
            server.restart().await;
        }
    }
    assert_same_rows(&mut model_of(&server, &kept).await, &mut server, " seen ").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_leader_finishes_and_the_old_one_returns_without_the_person() {
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &OPTIONS));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    let (all, kept) = household("ada");
    send(&nodes[0], &all).await;
    while metric(&nodes[0], r#"acquaint_group_leader{group="registry"}"#).await == 0.0 {
        nodes.rotate_left(1);
    }
    let [leader, second, _] = &mut nodes;
    call(second, "PUT /v1/erasures/e", json!({"keys": ["user_id:ada"]})).await;
    leader.kill_nine();
    until_erased(second).await;
    let receipt = second.get("/v1/erasures/e").await.1;
    assert_eq!(
        (&receipt["status"], receipt["nodes"].as_array().unwrap().len()),
        (&json!("in_progress"), 3)
    );
    leader.restart().await;
    assert!(!is_known(leader, "user_id:ada").await);
    assert_eq!(send(leader, &all[..1]).await, ["erased"]);
    assert_same_exports(&model_of(leader, &kept).await, leader).await;
    succeeds(at(leader, "cluster compare"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_of_an_earlier_time_does_not_bring_the_person_back() {
    let mut target = Target::new();
    let (mut server, (all, _)) = (target.start().await, household("ada"));
    send(&server, &all).await;
    call(&server, "PUT /v1/retention", json!({"ordersDays": 3_650})).await;
    let before = format!("--at {}", next_point(&server).await);
    let receipt = erase(&server, "e", "user_id:ada", "suppress").await;
    assert_eq!(receipt["backups"]["done"], Value::Null);
    until(&server, "the ledger", async || target.folder().join("erasures/000000000001").exists())
        .await;

    let restored = target.restore(&before, 3).await;
    assert!(!is_known(&restored, "user_id:ada").await);
    assert_same_exports(&server, &restored).await;
    assert_eq!(send(&restored, &[event("New", 0, json!({"userId": "ada"}))]).await, ["erased"]);
    assert_eq!(restored.get("/v1/retention").await.1["paused"], true);

    next_point(&server).await;
    server.stop().await;
    std::fs::rename(target.folder().join("erasures"), target.path("lost")).unwrap();
    fails(target.command("backup verify"), "erasures/000000000001");
    fails(target.command(&format!("restore {before} --data-dir new")), "--without-ledger");
    std::fs::rename(target.path("lost"), target.folder().join("erasures")).unwrap();

    target.set("ACQUAINT_BACKUP__KEEP_S", 1);
    server.set_environment(target.variables.clone());
    server.restart().await;
    succeeds(at(&server, "backup create"));
    until(&server, "the pruning", async || {
        server.get("/v1/erasures/e").await.1["backups"]["done"].is_string()
    })
    .await;
    assert_eq!(target.bases().len(), 1);
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn a_backup_that_keeps_the_person_is_overdue() {
    let (target, clock) = (Target::new(), acquaint_testing::faults::WrongClock::build());
    let mut server = target.start().await;
    let overdue = r#"acquaint_erasures_overdue{step="backups"}"#;
    assert_eq!(erase(&server, "e", "user_id:ada", "forget").await["overdue"], false);
    assert_eq!(metric(&server, overdue).await, 0.0);
    server.stop().await;
    server.set_environment([target.variables.clone(), clock.environment(29 * 86_400)].concat());
    server.restart().await;
    assert_eq!(server.get("/v1/erasures/e").await.1["overdue"], true);
    assert_eq!(metric(&server, overdue).await, 1.0);
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn a_restore_makes_no_punctual_erasure_overdue() {
    let (mut target, clock) = (Target::new(), acquaint_testing::faults::WrongClock::build());
    let server = target.start().await;
    send(&server, &customer("ada")).await;
    let point = next_point(&server).await;
    erase(&server, "e", "user_id:ada", "forget").await;
    target.variables.extend(clock.environment(120));
    let restored = target.restore(&format!("--at {point}"), OPTIONS.anchors_groups).await;
    let receipt = restored.get("/v1/erasures/e").await.1;
    assert!(receipt["answers"]["done"].as_str() > receipt["answers"]["due"].as_str(), "{receipt}");
    assert_eq!(receipt["overdue"], false);
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn a_step_that_has_ended_late_stays_overdue() {
    let clock = acquaint_testing::faults::WrongClock::build();
    let mut server = node_with(&customer("ada")).await;
    // The removal takes half a second at least.
    call(&server, "PUT /v1/erasures/e", json!({"keys": ["user_id:ada"]})).await;
    server.kill_nine();
    server.set_environment(clock.environment(120));
    server.restart().await;
    until_erased(&server).await;
    let receipt = server.get("/v1/erasures/e").await.1;
    let is_late = receipt["answers"]["done"].as_str() > receipt["answers"]["due"].as_str();
    assert_eq!(receipt["overdue"], is_late, "{receipt}");
    assert_eq!(metric(&server, r#"acquaint_erasures_overdue{step="answers"}"#).await, 0.0);
}
