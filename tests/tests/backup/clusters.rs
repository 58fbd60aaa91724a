//! A cluster under load loses a node, and then its majority.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use acquaint_testing::{Writer, form_cluster};

use super::*;

/// Lets an empty node join, and checks that both work together.
async fn grow(target: &Target, first: &Server, groups: u16) {
    let mut second = target.node(Host::loopback_with_peers(), groups);
    second.spawn();
    until(&second, "the start", async || {
        second
            .http()
            .get(second.url("/v1/cluster"))
            .bearer_auth(TOKEN)
            .send()
            .await
            .is_ok_and(|one| one.status() == 200)
    })
    .await;
    succeeds(at(&second, &format!("cluster join --member {}", first.url(""))));
    second.wait_until_ok("/health/ready").await.unwrap();
    send(&second, 0..20).await;
    assert_same_exports(first, &second).await;
    succeeds(at(first, "cluster compare"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_cluster_returns_from_its_backup_and_from_a_survivor() {
    let target = Target::new();
    let mut nodes = [2; 3].map(|groups| target.node(Host::loopback_with_peers(), groups));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    let stop = Arc::new(AtomicBool::new(false));
    let writer = Writer::new(0, 63, nodes.iter().map(|node| node.url("")).collect());
    let writer = tokio::spawn(writer.run(Arc::clone(&stop)));
    let leads = r#"acquaint_group_leader{group="registry"}"#;
    while metric(&nodes[0], leads).await == 0.0 {
        nodes.rotate_left(1);
    }
    let [leader, second, survivor] = &mut nodes;
    succeeds(at(second, "backup create"));
    let under_load = next_point(leader).await;
    leader.kill_nine();
    stop.store(true, Ordering::Relaxed);
    let mut writer = writer.await.unwrap();
    writer.send_pending(&AtomicBool::new(false)).await;
    let export = survivor.export_settled().await;
    writer.ledger().check(&export).unwrap();
    next_point(survivor).await;
    second.kill_nine();
    let recover = "cluster recover --data-dir data";
    fails(at(survivor, recover), "in use");
    survivor.kill_nine();

    succeeds(target.command("backup verify"));
    let restored = target.restore(&format!("--at {under_load}"), 2).await;
    let earlier = restored.export_settled().await;
    succeeds(at(&restored, "identity rebuild"));
    assert_same_bytes(&earlier, &restored.export_settled().await, "a point under load");
    let restored = target.restore("", 3).await;
    assert_same_bytes(&export, &restored.export_settled().await, "the restore");
    grow(&target, &restored, 3).await;

    fails(at(survivor, recover), "may be lost");
    succeeds(at(survivor, &format!("{recover} --accept-data-loss")));
    survivor.restart().await;
    // A node of the old cluster that returns changes nothing.
    second.spawn();
    assert_same_bytes(&export, &survivor.export_settled().await, "the recovery");
    grow(&target, survivor, 2).await;
}
