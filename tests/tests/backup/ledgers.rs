//! Erasures and revoked keys stay in force, whatever has happened to the target or the cluster.

use std::fs;

use acquaint_testing::form_cluster;

use super::*;

const UNREAD: &str = "the ledger of the backup was not read";

/// A node with four customers, and the flag for a restore point that has them.
async fn with_customers(target: &Target) -> (Server, String) {
    let server = target.start().await;
    send(&server, 0..4).await;
    let before = format!("--at {}", next_point(&server).await);
    (server, before)
}

async fn token(server: &Server, name: &str) -> String {
    let key = json!({"kind": "token", "name": name, "scopes": ["profiles:read"]});
    call(server, "POST /v1/keys", key).await["secret"].as_str().unwrap().to_owned()
}

async fn accepts(server: &Server, token: &str) -> bool {
    let request = server.http().get(server.url("/v1/profiles/user_id:u-3")).bearer_auth(token);
    request.send().await.unwrap().status().is_success()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_emptied_target_gets_all_erasures_again() {
    let target = Target::new();
    let (mut server, _) = with_customers(&target).await;
    erase(&server, 0).await;
    next_point(&server).await;
    fs::rename(target.path("backup"), target.path("lost")).unwrap();
    succeeds(at(&server, "backup create"));
    let between = format!("--at {}", next_point(&server).await);
    assert!(erase(&server, 1).await["exceptions"].to_string().contains("began anew"));
    server.stop().await;
    server.restart().await;
    succeeds(at(&server, "backup create"));
    succeeds(target.command("backup verify"));
    assert_eq!(known(&target.restore(&between, 2).await).await, [2, 3]);
    assert!(succeeds(at(&server, "backup status")).contains("began anew"));
    assert!(!succeeds(at(&server, "backup forget")).contains("began anew"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_object_of_the_ledger_is_skipped_or_written_again() {
    let target = Target::new();
    let (mut server, before) = with_customers(&target).await;
    for number in 0..3 {
        erase(&server, number).await;
    }
    next_point(&server).await;
    server.stop().await;
    let objects = target.objects("erasures");
    fs::remove_file(&objects[0]).unwrap();
    assert_eq!(known(&target.restore("", 2).await).await, [3], "the last point has them all");
    fails(target.command(&format!("restore --data-dir new {before}")), "--skip-object");
    let skip = format!("restore --data-dir new {before} --skip-object erasures/000000000001");
    let report = succeeds(target.command(&skip));
    assert!(report.contains(UNREAD) && report.contains("later erasures"), "{report}");

    fs::write(&objects[1], "damaged").unwrap();
    fs::remove_file(objects.last().unwrap()).unwrap();
    server.restart().await;
    until(&server, "the repair", async || server.log().contains("repaired the ledger")).await;
    succeeds(target.command("backup verify"));
    assert_eq!(known(&target.restore(&before, 2).await).await, [3]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_share_gets_the_erasures_that_it_has_missed_while_it_was_not_mounted() {
    let target = Target::new();
    let (mut server, before) = with_customers(&target).await;
    // The share and the empty directory each get an object with the number 1.
    erase(&server, 0).await;
    server.stop().await;
    let (mounted, share) = (target.path("backup"), target.path("share"));
    fs::rename(&mounted, &share).unwrap();
    server.restart().await;
    next_point(&server).await;
    erase(&server, 1).await;
    server.stop().await;
    fs::rename(&mounted, target.path("below")).unwrap();
    fs::rename(&share, &mounted).unwrap();
    server.restart().await;
    until(&server, "the repair", async || target.objects("erasures").len() > 1).await;
    assert_eq!(known(&target.restore(&before, 2).await).await, [2, 3]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_without_a_target_completes_no_receipt_and_the_others_write_the_ledger() {
    let target = Target::new();
    let mut nodes = [2; 3].map(|groups| target.node(Host::loopback_with_peers(), groups));
    nodes[0].set_environment(Vec::new());
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    let [bare, second, _] = &nodes;
    send(bare, 0..4).await;
    succeeds(at(second, "backup create"));
    let before = format!("--at {}", status(second).await["base"].as_str().unwrap());
    until(bare, "the record", async || metric(bare, "acquaint_backup_problem").await == 1.0).await;
    let leads = r#"acquaint_group_leader{group="registry"}"#;
    assert_eq!(metric(bare, leads).await, 1.0, "the first node leads the registry");
    assert!(erase(bare, 0).await["exceptions"].to_string().contains("has not confirmed"));
    until(bare, "the ledger", async || target.folder().join("erasures/000000000001").exists())
        .await;
    assert_eq!(known(&target.restore(&before, 2).await).await, [1, 2, 3]);
    assert_eq!(receipt(bare, 0).await["backups"]["done"], Value::Null);
    fails(at(bare, "backup status"), "this node has no backup.url");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_outlasts_its_setting_until_it_is_forgotten() {
    let target = Target::new();
    let (mut server, _) = with_customers(&target).await;
    server.stop().await;
    server.set_environment(Vec::new());
    server.restart().await;
    erase(&server, 0).await;
    succeeds(at(&server, "erasures scrub --wait"));
    assert_eq!(receipt(&server, 0).await["backups"]["done"], Value::Null);
    succeeds(at(&server, "backup forget"));
    until(&server, "the receipt", async || receipt(&server, 0).await["status"] == "completed")
        .await;
    assert_eq!(metric(&server, "acquaint_backup_problem").await, 0.0);

    // Even the plan of a complete erasure reaches a backup that returns.
    server.stop().await;
    let before = format!("--at {}", target.bases()[0]["until"].as_str().unwrap());
    server.set_environment(target.variables.clone());
    server.restart().await;
    succeeds(at(&server, "backup create"));
    assert_eq!(known(&target.restore(&before, 2).await).await, [1, 2, 3]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_applies_the_ledgers_of_all_generations() {
    let target = Target::new();
    let mut old = target.start().await;
    send(&old, 0..4).await;
    let tokens = [token(&old, "first").await, token(&old, "second").await];
    next_point(&old).await;
    old.stop().await;
    let (folder, id) = (target.folder(), target.bases()[0]["cluster"].take());

    let mut paused = target.restore("", 2).await;
    assert_eq!(erase(&paused, 0).await["backups"]["done"], Value::Null);
    succeeds(at(&paused, "key revoke first"));
    let has_keys =
        |entry: std::io::Result<fs::DirEntry>| entry.unwrap().path().join("ledger").exists();
    until(&paused, "the revocation", async || {
        fs::read_dir(target.path("backup")).unwrap().map(has_keys).filter(|has| *has).count() == 2
    })
    .await;
    assert_eq!(status(&paused).await["paused"], true);
    paused.stop().await;

    let mut successor = target.restore("", 2).await;
    assert_eq!(known(&successor).await, [1, 2, 3]);
    assert!(!accepts(&successor, &tokens[0]).await && accepts(&successor, &tokens[1]).await);
    succeeds(at(&successor, "backup create"));
    succeeds(at(&successor, "key revoke second"));
    erase(&successor, 1).await;
    next_point(&successor).await;
    successor.stop().await;

    let again = target.restore(&format!("--cluster {}", id.as_str().unwrap()), 2).await;
    assert_eq!(known(&again).await, [2, 3]);
    assert!(!accepts(&again, &tokens[1]).await);
    // What is left of a predecessor does not stop the restore of the cluster that took over last.
    succeeds(at(&again, "backup create"));
    fs::remove_file(folder.join("head")).unwrap();
    fs::remove_dir_all(folder.join("ledger")).unwrap();
    assert!(succeeds(target.command("restore --data-dir new")).contains(UNREAD));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recovery_applies_the_ledger_or_says_that_it_was_not_read() {
    let target = Target::new();
    let (mut server, _) = with_customers(&target).await;
    let desk = token(&server, "desk").await;
    server.stop().await;
    // A copy from before the erasure is what a survivor has that was down.
    let mut survivor = target.node(Host::loopback(), 2);
    let copy = [server.data_dir(), survivor.data_dir()];
    assert!(Command::new("cp").arg("-R").args(copy).status().unwrap().success());
    server.restart().await;
    erase(&server, 0).await;
    succeeds(at(&server, "key revoke desk"));
    next_point(&server).await;
    server.kill_nine();

    let recover = |flags: &str| {
        let mut command = Command::new(binary());
        command.args(["cluster", "recover", "--data-dir"]).arg(survivor.data_dir());
        command.args(flags.split_whitespace());
        command
    };
    fails(recover("--without-ledger"), UNREAD);
    fails(recover("--accept-data-loss --key-file /absent"), "cannot read the key file");
    fs::rename(target.path("backup"), target.path("away")).unwrap();
    assert!(fails(recover(""), UNREAD).contains("has no backup of cluster"));
    fs::rename(target.path("away"), target.path("backup")).unwrap();
    let report = succeeds(recover("--accept-data-loss"));
    assert!(report.contains("1 later erasure") && !report.contains(UNREAD), "{report}");
    survivor.restart().await;
    assert_eq!(known(&survivor).await, [1, 2, 3]);
    assert_eq!(receipt(&survivor, 0).await["status"], "in_progress");
    assert!(!accepts(&survivor, &desk).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn ended_keys_of_the_file_stay_ended_at_a_point_before_them() {
    let token = |name| {
        format!(
            "\n[[workspace.token]]\nname = '{name}'\ntoken = 'secret-of-{name}'\n\
             scopes = ['profiles:read']\n"
        )
    };
    let mut target = Target::new();
    let (server, before) = with_customers(&target).await;
    let path = server.dir().join("acquaint.toml");
    let first = fs::read_to_string(&path).unwrap();
    let reload = |lines: &str| {
        fs::write(&path, format!("{first}{lines}")).unwrap();
        succeeds(at(&server, "config reload"));
    };
    let all = ["kept", "revoked", "removed"].map(token);
    reload(&all.concat());
    assert!(accepts(&server, "secret-of-removed").await);
    succeeds(at(&server, "key revoke revoked"));
    reload(&all[..2].concat());
    next_point(&server).await;

    target.workspace = all.concat().leak();
    let restored = target.restore(&before, 2).await;
    for (name, is_valid) in [("kept", true), ("revoked", false), ("removed", false)] {
        assert_eq!(accepts(&restored, &format!("secret-of-{name}")).await, is_valid, "{name}");
    }
}
