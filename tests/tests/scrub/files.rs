//! The scanner finds every planted text before an erasure, and none after the scrub.

use std::collections::BTreeMap;
use std::fs;
use std::process::Command;

use acquaint_testing::{Host, Server, ServerOptions, form_cluster, repository};
use serde_json::Value;

use super::household::{ADA, ADA_KEY, BOB, BOB_KEY, plant, plant_sample};
use super::{OPTIONS, scan};
use crate::backup::layouts::{before_move, drain_first, finish_moves, is_copying, open_move};
use crate::backup::{self, Target, until};
use crate::story_surfaces::{check, output};

fn erase_ada(server: &Server) {
    output(server, &format!("erase {ADA_KEY} --id ada --yes --wait"), 0);
}

async fn receipt(server: &Server) -> Value {
    server.get("/v1/erasures/ada").await.1
}

/// Neither the data nor the log of the node has a text of Ada. Bob is still there.
fn assert_scrubbed(server: &Server, texts: &[String]) {
    let mut found = scan(server, server.dir(), &[texts, &[ADA.into(), BOB.into()]].concat());
    assert!(found.remove(BOB).is_some());
    assert_eq!(found, BTreeMap::new(), "{:#?}", rows_of_ada(server));
    server.assert_no_panic();
}

fn rows_of_ada(server: &Server) -> Vec<Value> {
    let rows = output(server, "inspect --data-dir data --family data --json --limit 99999", 0);
    rows.lines().filter(|row| row.contains(ADA)).map(|row| row.parse().unwrap()).collect()
}

#[tokio::test]
async fn no_file_keeps_a_planted_text() {
    let mut server = Server::start(&OPTIONS).await;
    let mut texts = plant(&server).await;
    texts.push(plant_sample(&server).await);
    server.stop().await;
    let rows = rows_of_ada(&server);
    assert!(rows.len() > 30);
    for row in rows {
        let treatment = row["erasure"].as_str().unwrap();
        assert!(["deleted", "recomputed", "blanked"].contains(&treatment), "{row}");
    }
    // A recovery, and an interrupted restore, conversion, transfer and export leave copies.
    output(&server, "cluster recover --data-dir data --accept-data-loss", 0);
    let data = server.data_dir();
    let left = ["restoring", "converting/old", "snapshots/registry/1.tmp"];
    for folder in left.map(|folder| data.join(folder)) {
        fs::create_dir_all(&folder).and_then(|()| fs::write(folder.join("rows"), ADA)).unwrap();
    }
    server.restart().await;
    output(&server, &format!("lookup {ADA_KEY} --reason qzadaqreason"), 0);
    let places = ["data/db/", "experience/", "before-recovery/", ".sst", ".log", ".store", ".term"];
    until(&server, "the texts in every kind of file", async || {
        let files = scan(&server, &data, &[ADA]).remove(ADA).unwrap().join(" ");
        places.iter().all(|place| files.contains(place))
    })
    .await;
    let bob = output(&server, &format!("timeline {BOB_KEY} --json"), 0);
    texts.sort();
    assert_eq!(Vec::from_iter(scan(&server, &data.join("db"), &texts).into_keys()), texts);

    erase_ada(&server);
    output(&server, "erasures scrub", 0);
    server.kill_nine();
    server.restart().await;
    check(&server, &[("erasures scrub --status --wait", 0, ": complete")]);
    assert_eq!(receipt(&server).await["status"], "completed");
    assert_scrubbed(&server, &texts);

    server.kill_nine();
    server.restart().await;
    check(&server, &[("search xwbobxlast --consistency strong", 0, "xwbobxfirst")]);
    let after = output(&server, &format!("timeline {BOB_KEY} --json"), 0);
    assert_eq!(after, bob);
    assert_scrubbed(&server, &texts);
}

#[tokio::test]
async fn the_schedule_also_scrubs_derived_data_that_is_disabled() {
    let mut server = Server::start(&OPTIONS).await;
    let texts = plant(&server).await;
    server.kill_nine();
    let sections = "scrub.interval_s = 2\nsearch.enabled = false\nexperience.enabled = false";
    server.configure(&ServerOptions { sections, ..OPTIONS });
    server.restart().await;
    erase_ada(&server);
    until(&server, "a round", async || receipt(&server).await["status"] == "completed").await;
    server.stop().await;
    assert_scrubbed(&server, &texts);
}

#[tokio::test]
async fn a_scrub_leaves_no_gap_in_the_backup() {
    let target = Target::new();
    let server = target.start().await;
    backup::send(&server, 0..40).await;
    output(&server, "erasures scrub --wait", 0);
    backup::send(&server, 40..80).await;
    backup::next_point(&server).await;
    assert!(!server.log().contains("has a gap"), "{}", server.log());
    target.assert_restores(&server, "").await;
}

#[tokio::test]
async fn a_node_that_was_down_keeps_the_receipt_open_until_its_scrub() {
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &OPTIONS));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    let texts = plant(&nodes[0]).await;
    let [down, up @ ..] = &mut nodes;
    down.kill_nine();
    up[0].export_strong().await;
    erase_ada(&up[0]);
    output(&up[1], "erasures scrub", 0);
    until(&up[0], "the scrubs of two nodes", async || {
        receipt(&up[0]).await["nodes"].to_string().matches("scrubbed").count() == 2
    })
    .await;
    up.iter().for_each(|node| assert_scrubbed(node, &texts));
    assert_eq!(receipt(&up[0]).await["status"], "in_progress");
    assert!(!scan(down, &down.data_dir().join("db"), &[ADA]).is_empty());

    // The logs are purged, so it receives snapshots.
    down.restart().await;
    until(down, "its scrub", async || receipt(down).await["status"] == "completed").await;
    nodes.iter().for_each(|node| assert_scrubbed(node, &texts));
    output(&nodes[0], "cluster compare", 0);
}

#[tokio::test]
async fn an_erasure_completes_during_a_move() {
    // The second identity group stays idle, and must not hold the erasure back.
    let groups = ("ACQUAINT_IDENTITY_GROUPS".to_owned(), "2".to_owned());
    let [old, mut new] = before_move(vec![groups]).await;
    let texts = plant(&old).await;
    open_move(&old, &mut new).await;
    // The leader of the registry then reads all anchors from the other node.
    drain_first(&old).await;
    erase_ada(&new);
    output(&new, "erasures scrub --wait", 0);
    assert_eq!(receipt(&new).await["status"], "completed");
    assert!(is_copying(&old).await);
    [&old, &new].into_iter().for_each(|node| assert_scrubbed(node, &texts));
    finish_moves(&old);
    [&old, &new].into_iter().for_each(|node| assert_scrubbed(node, &texts));

    // Each node now lacks a group, and the first one is a former host.
    output(&old, "retention set --interactions 1 --orders 1 --yes --wait", 0);
    assert!(!String::from_utf8_lossy(&new.export_settled().await).contains("order_id"));
    output(&old, &format!("erase {BOB_KEY} --yes --wait"), 0);
    output(&old, "erasures scrub --wait", 0);
    for node in [&old, &new] {
        assert_eq!(scan(node, node.dir(), &[BOB]), BTreeMap::new());
    }
}

#[tokio::test]
async fn the_files_of_the_last_release_are_scrubbed() {
    let texts = [
        "ada@example.com",
        "2055228041",
        "1985-03-04",
        "Köln",
        "card-kx",
        "ada-browser",
        "ada-before",
        "ada-order",
        "ada-chat",
        "The kettle leaks",
    ];
    let mut server = Server::prepare(&OPTIONS);
    let sample = repository().join("tests/releases/e4eb9d30/node.tar.gz");
    let unpacked = Command::new("tar").arg("xzf").arg(sample).current_dir(server.dir()).status();
    assert!(unpacked.unwrap().success());
    assert_eq!(scan(&server, server.dir(), &texts).len(), texts.len());
    server.set_environment(vec![("ACQUAINT_LISTEN".to_owned(), server.address().to_string())]);
    server.restart().await;
    let token = super::token(&server, "erase --token token-of-admin");
    output(&server, &format!("erase user_id:ada --yes --wait --token {token}"), 0);
    output(&server, &format!("erasures scrub --wait --token {token}"), 0);
    assert_eq!(scan(&server, server.dir(), &texts), BTreeMap::new());
    check(&server, &[("lookup email:max@example.com --token token-of-admin", 0, "Max")]);
}
