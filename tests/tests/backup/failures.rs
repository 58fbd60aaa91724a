//! Lost objects, wrong input, outages of the target, and pruning.

use std::fs;

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_object_or_a_wrong_input_is_named_and_changes_nothing() {
    let target = Target::new();
    let refused = |flags: &str, reason: &str| {
        let text = fails(target.command(&format!("restore --data-dir new/data {flags}")), reason);
        assert!(!target.path("new").exists(), "{text}");
        text
    };
    refused("", "has no backup");
    let mut server = target.start().await;
    send(&server, 0..20).await;
    succeeds(at(&server, "backup create"));
    send(&server, 20..40).await;
    next_point(&server).await;
    server.stop().await;

    fails(target.command("backup key backup.key"), "exists");
    succeeds(target.command("backup key other.key"));
    refused("--key-file other.key", "wrong key");
    fs::write(target.path("other.key"), "password").unwrap();
    refused("--key-file other.key", "invalid key file");
    refused("--at 2001-01-01T00:00:00Z", "no restore point before");
    refused("--at yesterday", "RFC 3339");
    refused("--from backup", "invalid URL");
    fails(target.command("restore --data-dir ."), "not empty");

    let newest = |kind| target.objects(kind).pop().unwrap();
    let other = fs::read(&target.objects("rows")[0]).unwrap();
    let objects = ["bases", "rows", "points", "entries", "ledger"].map(newest);
    for path in objects.into_iter().chain([target.folder().join("head")]) {
        let name = path.strip_prefix(target.path("backup")).unwrap().display();
        let intact = fs::read(&path).unwrap();
        assert!(!String::from_utf8_lossy(&intact).contains("shop.example"));
        for content in [Some(&intact[..intact.len() - 1]), Some(&other[..]), None] {
            content
                .map_or_else(|| fs::remove_file(&path), |bytes| fs::write(&path, bytes))
                .unwrap();
            let reason =
                format!("{name} of the backup is {}", content.map_or("missing", |_| "damaged"));
            fails(target.command("backup verify"), &reason);
            refused("", &reason);
        }
        fs::write(&path, intact).unwrap();
    }

    // The advice of the errors works, also after an interrupted restore.
    fs::remove_file(newest("rows")).unwrap();
    refused("", "--base");
    let base = format!("--base {}", target.bases()[0]["base"]);
    let restored = target.restore(&base, 2).await;
    assert_eq!(restored.get("/v1/profiles/anonymous_id:a-39").await.0, 200);
    fs::remove_file(newest("points")).unwrap();
    let advice = refused(&base, "--at ");
    let time = advice.split("--at ").nth(1).unwrap().split(' ').next().unwrap();
    fs::create_dir_all(target.path("new/restoring/db")).unwrap();
    fails(target.command("serve --data-dir new --listen 127.0.0.1:0"), "unfinished restore");
    succeeds(target.command(&format!("restore --data-dir new {base} --at {time}")));
}

#[tokio::test(flavor = "multi_thread")]
async fn ingest_continues_without_the_target_and_the_backup_catches_up() {
    let target = Target::new();
    let mut server = target.start().await;
    server.kill_nine();
    fs::rename(target.path("backup"), target.path("away")).unwrap();
    fs::write(target.path("backup"), "no directory").unwrap();
    server.restart().await;
    until_failing(&server).await;
    send(&server, 0..20).await;
    fails(at(&server, "backup create"), "cannot use the target");
    assert!(succeeds(at(&server, "status")).contains("backup-points makes no progress"));
    server.kill_nine();
    fs::remove_file(target.path("backup")).unwrap();
    fs::rename(target.path("away"), target.path("backup")).unwrap();
    server.restart().await;
    next_point(&server).await;
    assert_eq!(target.bases().len(), 1);
    target.assert_restores(&server, "").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_with_another_history_begins_a_new_base() {
    let target = Target::new();
    let mut server = target.start().await;
    server.stop().await;
    let (data, older) = (server.data_dir(), server.dir().join("older"));
    assert!(Command::new("cp").arg("-R").args([&data, &older]).status().unwrap().success());
    server.restart().await;
    send(&server, 0..20).await;
    let (before, export) = (next_point(&server).await, server.export_settled().await);
    server.kill_nine();
    fs::remove_dir_all(&data).unwrap();
    fs::rename(older, data).unwrap();
    // The other history grows beyond the archived one.
    server.set_environment(Vec::new());
    server.restart().await;
    fails(at(&server, "backup create"), "set backup.url");
    send(&server, 20..80).await;
    server.stop().await;
    server.set_environment(target.variables.clone());
    server.restart().await;
    next_point(&server).await;
    assert_eq!(metric(&server, "acquaint_backup_gaps_total").await, 1.0);
    succeeds(target.command("backup verify"));
    target.assert_restores(&server, "").await;
    let earlier = target.restore(&format!("--at {before}"), 2).await;
    assert_same_bytes(&export, &earlier.export_settled().await, "before the gap");
}

#[tokio::test(flavor = "multi_thread")]
async fn pruning_keeps_what_the_window_needs() {
    let mut target = Target::new();
    target.set("ACQUAINT_BACKUP__BASE_INTERVAL_S", 1);
    target.set("ACQUAINT_BACKUP__KEEP_S", 2);
    let mut server = target.start().await;
    send(&server, 0..20).await;
    next_point(&server).await;
    let oldest = ["bases", "rows", "points", "entries"].map(|kind| target.objects(kind).remove(0));
    until(&server, "the pruning", async || !oldest.iter().any(|object| object.exists())).await;
    let export = server.export_settled().await;
    server.kill_nine();
    succeeds(target.command("backup verify"));
    let bases = target.bases();
    assert!(bases.len() > 1, "{bases:?}");
    let restored = target.restore(&format!("--base {}", bases[0]["base"]), 2).await;
    assert_same_bytes(&export, &restored.export_settled().await, "from the oldest base");
}
