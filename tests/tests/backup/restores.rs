//! The data of a restored node, and the systems that it leaves alone.

use acquaint_testing::{RecordingProxy, WRITE_KEY_PUBLIC, free_address, repository};

use super::*;

/// Adds rules, facts and a key, and returns the secret of the key.
async fn administer(server: &Server) -> String {
    let rules = std::fs::read_to_string(repository().join("config/identity.toml")).unwrap();
    std::fs::write(
        server.dir().join("rules.toml"),
        rules.replace(r#""guest","#, r#""guest", "a-7","#),
    )
    .unwrap();
    succeeds(at(server, "identity apply --rules rules.toml --author test --reason test"));
    let public = server.http().post(server.url("/v1/identify"));
    let message = json!({"anonymousId": "visitor", "traits": {"name": "Mallory"}});
    let sent = public.basic_auth(WRITE_KEY_PUBLIC, Some("")).json(&message).send().await;
    assert_eq!(sent.unwrap().status(), 200);
    for mut fact in [
        json!({"kind": "must_link", "a": "user_id:u-1", "b": "user_id:u-2"}),
        json!({"kind": "revoke_message", "message": "m-3", "key": "user_id:u-3"}),
        json!({"kind": "revoke_statements", "source": "public"}),
    ] {
        (fact["author"], fact["reason"]) = (json!("test"), json!("test"));
        call(server, "POST /v1/facts", fact).await;
    }
    let key = json!({"kind": "token", "name": "desk", "scopes": ["profiles:read"]});
    call(server, "POST /v1/keys", key).await["secret"].as_str().unwrap().to_owned()
}

async fn accepts(server: &Server, token: &str) -> bool {
    let request = server.http().get(server.url("/v1/profiles/user_id:u-1")).bearer_auth(token);
    request.send().await.unwrap().status().is_success()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_has_everything_before_its_point() {
    let target = Target::new();
    let server = target.start().await;
    send(&server, 0..40).await;
    let desk = administer(&server).await;
    let (early, early_export) = (next_point(&server).await, server.export_settled().await);
    succeeds(at(&server, "backup create"));
    send(&server, 40..80).await;
    succeeds(at(&server, "key revoke desk"));
    next_point(&server).await;
    assert!(succeeds(at(&server, "status")).contains("last restore point"));
    assert!(succeeds(at(&server, "backup verify")).contains("2 bases"));

    let earlier = target.restore(&format!("--at {early}"), 1).await;
    assert_same_bytes(&early_export, &earlier.export_settled().await, "the earlier point");
    assert!(!accepts(&earlier, &desk).await, "the ledger has the revocation");
    let earlier = target.restore(&format!("--at {early} --without-ledger"), 2).await;
    assert!(accepts(&earlier, &desk).await);

    let restored = target.restore("", 5).await;
    assert_same_exports(&server, &restored).await;
    let orders = "/v1/profiles/user_id:u-5/orders";
    let expected = server.get(orders).await.1["orders"].take();
    assert!(expected.to_string().contains("o-51"), "{expected}");
    assert_eq!(restored.get(orders).await.1["orders"], expected);
    for path in ["/v1/facts", "/v1/identity/rules"] {
        assert_eq!(restored.get(path).await, (200, server.get(path).await.1), "{path}");
    }
    let search = async || {
        restored.get("/v1/search?q=person5@shop.example").await.1.to_string().contains("pf_")
    };
    until(&restored, "the search index", search).await;
    // Both continue alike: with duplicates, with new messages, and without the facts.
    for node in [&server, &restored] {
        send(node, 60..100).await;
        for fact in node.get("/v1/facts").await.1["facts"].as_array().unwrap() {
            succeeds(at(node, &format!("facts undo {}", fact["id"].as_str().unwrap())));
        }
    }
    assert_same_exports(&server, &restored).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_node_reaches_neither_webhooks_nor_the_backup_until_it_takes_over() {
    let (target, receiver) = (Target::new(), RecordingProxy::start(None, &[]).await);
    let mut server = target.start().await;
    let webhook = call(&server, "POST /v1/webhooks", json!({"url": receiver.host()})).await;
    send(&server, 0..20).await;
    next_point(&server).await;
    server.stop().await;

    let restored = target.restore("", 3).await;
    let received = receiver.recorded().len();
    send(&restored, 20..40).await;
    until(&restored, "the pause", async || status(&restored).await["paused"] == true).await;
    assert_eq!(std::fs::read_dir(target.path("backup")).unwrap().count(), 1);
    succeeds(at(&restored, "backup create"));
    target.assert_restores(&restored, "").await;
    assert_eq!(restored.get("/v1/webhooks").await.1["webhooks"][0]["disabled"], true);
    assert_eq!(receiver.recorded().len(), received);

    succeeds(at(
        &restored,
        &format!("webhook replay {}", webhook["webhook"]["id"].as_str().unwrap()),
    ));
    until(&restored, "the webhook", async || receiver.recorded().len() > received).await;
    assert!(receiver.recorded()[received].json().to_string().contains("missed"));

    server.restart().await;
    next_point(&server).await;
    fails(target.command("restore --data-dir new"), "--cluster");
    let old = target.bases()[0]["cluster"].take();
    target.assert_restores(&server, &format!("--cluster {}", old.as_str().unwrap())).await;
}

/// The profile ids of the members of the segment `mailed`, once there are so many.
async fn members(server: &Server, count: usize) -> Vec<String> {
    let mut ids = Vec::new();
    until(server, "the members", async || {
        let text = server.get("/v1/segments/mailed/members").await.1["members"].to_string();
        ids = text.split('"').filter(|word| word.starts_with("pf_")).map(str::to_owned).collect();
        ids.len() == count && server.get("/v1/segments/mailed").await.1["state"] == "ready"
    })
    .await;
    ids
}

#[tokio::test(flavor = "multi_thread")]
async fn a_segment_is_restored_and_fires_only_for_new_members() {
    let (target, receiver) = (Target::new(), RecordingProxy::start(None, &[]).await);
    let subscribe = async |server: &Server, user: &str| {
        call(server, "POST /v1/identify", json!({"userId": user, "traits": {"letter": 1}})).await;
    };
    let entries = || {
        let bodies = receiver.recorded().into_iter().map(|request| request.json().to_string());
        bodies.collect::<String>().matches("Audience Entered").count()
    };
    let mut server = target.start().await;
    send(&server, 0..5).await;
    call(&server, "PUT /v1/segments/mailed", json!({"when": {"trait": "letter", "exists": true}}))
        .await;
    let webhook = json!({"url": receiver.host(), "segments": ["mailed"]});
    let id = call(&server, "POST /v1/webhooks", webhook).await["webhook"]["id"].take();
    members(&server, 0).await;
    subscribe(&server, "u-1").await;
    until(&server, "the trigger", async || entries() == 1).await;
    let expected = members(&server, 1).await;
    next_point(&server).await;
    server.stop().await;

    let restored = target.restore("", 3).await;
    assert_eq!(members(&restored, 1).await, expected);
    assert_eq!(receiver.recorded().len(), 1);
    succeeds(at(&restored, &format!("webhook replay {}", id.as_str().unwrap())));
    until(&restored, "the webhook", async || receiver.recorded().len() > 1).await;
    assert_eq!(receiver.recorded()[1].json()["type"], "segments.missed");
    subscribe(&restored, "u-2").await;
    until(&restored, "the next trigger", async || entries() > 1).await;
    assert_eq!(entries(), 2);
    assert!(!receiver.recorded()[2].json().to_string().contains(&expected[0]));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_drill_of_the_manual_works() {
    let mut server = Server::prepare(&OPTIONS);
    let (dir, address) = (server.dir().display().to_string(), free_address().to_string());
    let page = std::fs::read_to_string(repository().join("docs/operating/backup.md")).unwrap();
    let (page, _) = page.split_once("## Restore a cluster").unwrap();
    let page = page.replace("/etc/acquaint", &dir).replace("/mnt", &dir);
    let page = page.replace("127.0.0.1:8090", &address).replace("\\\n", "");
    let blocks =
        page.split("```").skip(1).step_by(2).map(|block| block.split_once('\n').unwrap().1);
    let [key, section, drill, serve, lookup] = blocks.collect::<Vec<_>>()[..] else {
        panic!("the page has other blocks");
    };
    let command = |server: &Server, line: &str| {
        at(server, line.strip_prefix("acquaint").unwrap().split('#').next().unwrap())
    };
    succeeds(command(&server, key));
    server.configure(&ServerOptions { sections: section.to_owned().leak(), ..OPTIONS });
    server.restart().await;
    send(&server, 0..5).await;
    for line in drill.lines() {
        succeeds(command(&server, line));
    }
    let mut serve = tokio::process::Command::from(command(&server, serve));
    let _node = serve.kill_on_drop(true).spawn().unwrap();
    let ready = || server.http().get(format!("http://{address}/health/ready")).send();
    until(&server, "the drill", async || ready().await.is_ok_and(|one| one.status() == 200)).await;
    assert!(succeeds(command(&server, lookup)).contains("person1@shop.example"));
}

/// The sample is never edited. It has one message in its base, and one in its log.
#[tokio::test(flavor = "multi_thread")]
async fn a_backup_with_the_first_commands_is_converted() {
    let (target, sample) = (Target::new(), repository().join("tests/tests/backup/sample"));
    std::os::unix::fs::symlink(sample, target.path("sample")).unwrap();
    std::fs::write(target.path("sample.key"), "07".repeat(32)).unwrap();
    let flags = format!("--from file://{} --key-file sample.key", target.path("sample").display());
    let (_, profile) = target.restore(&flags, 2).await.get("/v1/profiles/user_id:u-1").await;
    assert_eq!(profile["seen"]["interactions"], 2, "{profile}");
}
