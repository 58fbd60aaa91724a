//! A running node notices what its target has lost, and prunes all that it should.

use std::fs;

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_page_is_reported_until_a_new_base_replaces_it() {
    let target = Target::new();
    let server = target.start().await;
    send(&server, 0..20).await;
    next_point(&server).await;
    succeeds(at(&server, "backup status"));
    // No base can begin while this folder is a file.
    let claims = target.folder().join("claims");
    fs::remove_dir_all(&claims).unwrap();
    fs::write(&claims, "").unwrap();
    fs::remove_file(target.objects("entries").pop().unwrap()).unwrap();
    until(&server, "the alert", async || metric(&server, "acquaint_backup_problem").await == 1.0)
        .await;
    assert!(fails(at(&server, "backup status"), "is missing").contains("entries/"));
    assert_eq!(status(&server).await["restorePoint"], Value::Null);
    fs::remove_file(&claims).unwrap();
    next_point(&server).await;
    succeeds(at(&server, "backup status"));

    // A page keeps its size, and the last point loses its ledger.
    let rows = target.objects("rows").pop().unwrap();
    let mut bytes = fs::read(&rows).unwrap();
    bytes[100] ^= 1;
    fs::write(rows, bytes).unwrap();
    target.objects("ledger").into_iter().for_each(|path| fs::remove_file(path).unwrap());
    until(&server, "the third base", async || target.objects("bases").len() == 3).await;
    next_point(&server).await;
    assert!(metric(&server, "acquaint_backup_losses_total").await >= 2.0);
    target.assert_restores(&server, "").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn interrupted_uploads_are_deleted_before_a_receipt_is_complete() {
    let mut target = Target::new();
    target.set("ACQUAINT_BACKUP__KEEP_S", 1);
    let server = target.start().await;
    send(&server, 0..4).await;
    next_point(&server).await;
    let uploads = ["rows", "entries"].map(|kind| {
        let page = target.objects(kind).pop().unwrap();
        let upload = PathBuf::from(format!("{}#1", page.display()));
        fs::copy(page, &upload).unwrap();
        upload
    });
    erase(&server, 0).await;
    succeeds(at(&server, "backup create"));
    until(&server, "the receipt", async || {
        receipt(&server, 0).await["backups"]["done"].is_string()
    })
    .await;
    assert!(!uploads.iter().any(|upload| upload.exists()));
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_clock_prunes_nothing() {
    let (target, clock) = (Target::new(), acquaint_testing::faults::WrongClock::build());
    let mut server = target.start().await;
    next_point(&server).await;
    succeeds(at(&server, "backup create"));
    let bases = target.objects("bases");
    for days in [400, -400, 0] {
        server.stop().await;
        let offset = clock.environment(days * 86_400);
        server.set_environment([target.variables.clone(), offset].concat());
        server.restart().await;
        // The pruning follows each base, and comes before the next one.
        succeeds(at(&server, "backup create"));
        succeeds(at(&server, "backup create"));
        assert!(bases.iter().all(|base| base.exists()), "{days}");
    }
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn a_base_from_a_fast_clock_does_not_stop_the_pruning() {
    let (mut target, clock) = (Target::new(), acquaint_testing::faults::WrongClock::build());
    target.set("ACQUAINT_BACKUP__KEEP_S", 1);
    let mut server = target.node(Host::loopback(), 2);
    server.set_environment([target.variables.clone(), clock.environment(86_400)].concat());
    server.restart().await;
    next_point(&server).await;
    server.stop().await;
    let future = target.objects("bases").remove(0);
    server.set_environment(target.variables.clone());
    server.restart().await;
    succeeds(at(&server, "backup create"));
    until(&server, "the pruning", async || !future.exists()).await;
}
