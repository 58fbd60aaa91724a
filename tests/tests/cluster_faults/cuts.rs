//! Writes and strong reads return while links stay cut. The tests print after which time.
//!
//! Each cut hits the leader of the identity group, which every write needs. `make faults` tries all
//! kinds of cuts, also on five nodes under a layout. A group without a majority stops no other.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use acquaint_testing::faults::{Fault, FaultyCluster};
use acquaint_testing::{
    Isolation, Server, WRITE_KEY_SERVER, apply_layout, isolated, number_from, run_command,
};
use futures::future::{join_all, select_ok};
use rand::SeedableRng;
use rand::rngs::ChaCha8Rng;
use serde_json::{Value, json};

use super::{FAULTS, PATIENCE, start};

/// The customers of a batch: enough for every anchors group.
const CUSTOMERS: usize = 32;
/// The time for which the leaders must stay: several rounds of the balancer.
const WATCHED: Duration = Duration::from_secs(4);

/// A kind of cut, made of the leader of the identity group and another node.
type Kind = (&'static str, fn(u8, u8) -> Fault);

const KINDS: [Kind; 8] = [
    ("one link", Fault::Cut),
    ("a silent leader", |leader, _| Fault::Isolation(leader)),
    ("the packets from the leader to one node", Fault::OneWayCut),
    ("the packets from one node to the leader", |leader, other| Fault::OneWayCut(other, leader)),
    ("the connections from the leader to one node", Fault::Firewall),
    ("the connections from one node to the leader", |leader, other| Fault::Firewall(other, leader)),
    ("a leader that only sends", |leader, _| Fault::Deafness(leader)),
    ("a leader that only receives", |leader, _| Fault::Muteness(leader)),
];

async fn until(what: &str, is_true: impl AsyncFn() -> bool) {
    let begun = Instant::now();
    while !is_true().await {
        assert!(begun.elapsed() < PATIENCE, "waited in vain for {what}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

async fn health(server: &Server) -> Value {
    server.get("/health/ready").await.1
}

/// The leader and the term of each group.
async fn leaders(server: &Server) -> Vec<(String, Value, Value)> {
    let (_, cluster) = server.get("/v1/cluster").await;
    let groups = cluster["groups"].as_array().unwrap().iter();
    let name = |group: &Value| group["group"].as_str().unwrap().to_owned();
    groups.map(|group| (name(group), group["leader"].clone(), group["term"].clone())).collect()
}

/// Waits until every node leads a group, and the balancer rests.
async fn wait_balanced(servers: &[&Server]) {
    until("balanced leaderships", async || {
        let before = leaders(servers[0]).await;
        tokio::time::sleep(Duration::from_millis(1_500)).await;
        let leading: BTreeSet<_> = before.iter().filter_map(|group| group.1.as_u64()).collect();
        leading.len() >= 3 && leaders(servers[0]).await == before
    })
    .await;
}

async fn write(server: &Server, round: &str, customers: usize) -> bool {
    let message = |number| {
        let id = format!("{round}-{}-{number}", server.address());
        json!({"type": "identify", "messageId": id, "userId": id, "anonymousId": id})
    };
    let batch: Vec<Value> = (0..customers).map(message).collect();
    let request = server.http().post(server.url("/v1/batch"));
    let request = request.basic_auth(WRITE_KEY_SERVER, Some("")).json(&json!({ "batch": batch }));
    let Ok(response) = request.send().await else { return false };
    response.status() == 200 && response.text().await.unwrap().contains("\"verdicts\"")
}

/// The times after which a write and then a strong read of it have succeeded at a node.
async fn serve_again(server: &Server, round: &str, cut: Instant) -> (Duration, Duration) {
    until("a write", async || write(server, round, CUSTOMERS).await).await;
    let written = cut.elapsed();
    let path = format!("/v1/profiles/user_id:{round}-{}-0?consistency=strong", server.address());
    until("a strong read", async || server.get(&path).await.0 == 200).await;
    (written, cut.elapsed())
}

fn servers(cluster: &FaultyCluster) -> Vec<&Server> {
    cluster.nodes.iter().map(|node| &node.server).collect()
}

/// The ids of the nodes.
async fn ids(cluster: &FaultyCluster) -> Vec<Value> {
    let all = join_all(servers(cluster).into_iter().map(health)).await;
    all.iter().map(|health| health["nodeId"].clone()).collect()
}

async fn check_cut(cluster: &mut FaultyCluster, round: &str, (name, kind): Kind) {
    wait_balanced(&servers(cluster)).await;
    let (ids, led) = (ids(cluster).await, leaders(servers(cluster)[0]).await);
    let place = |id: &Value| u8::try_from(ids.iter().position(|one| one == id).unwrap()).unwrap();
    let leader = place(&led.iter().find(|group| group.0 == "identity-0").unwrap().1);
    let anchors = led.iter().filter(|group| group.0.starts_with("anchors"));
    let other = anchors.map(|group| place(&group.1)).find(|node| *node != leader).unwrap();
    let fault = kind(leader, other);
    let is_link = matches!(fault, Fault::Cut(..) | Fault::OneWayCut(..) | Fault::Firewall(..));
    cluster.inject(fault);

    let (cut, mut serving) = (Instant::now(), servers(cluster));
    let isolated = (!is_link).then(|| serving.remove(usize::from(leader)));
    let times = join_all(serving.iter().map(|server| serve_again(server, round, cut))).await;
    let (written, read): (Vec<_>, Vec<_>) = times.into_iter().unzip();
    let [written, read] = [written, read].map(|times| times.into_iter().max().unwrap());
    let nodes = ids.len();
    println!("{nodes} nodes, {name}: writes after {written:.1?}, strong reads after {read:.1?}");

    match isolated {
        Some(node) => until("its report", async || health(node).await["ready"] == false).await,
        None => {
            check_shown_and_steady(&serving, [leader, other].map(|end| &ids[usize::from(end)]))
                .await
        }
    }
    cluster.recover(&[fault], &mut ChaCha8Rng::seed_from_u64(0)).await.unwrap();
    for server in servers(cluster) {
        until("no problem", async || health(server).await["problems"].is_null()).await;
    }
}

/// Every node is ready and names the cut link, whose ends lead nothing from now on.
async fn check_shown_and_steady(servers: &[&Server], ends: [&Value; 2]) {
    let [one, other] = ends.map(|end| end.as_u64().unwrap());
    let text = format!("between node {} and node {} is cut", one.min(other), one.max(other));
    for server in servers {
        until("the report of the cut", async || {
            let (health, cluster) = (health(server).await, server.get("/v1/cluster").await.1);
            let is_named = |body: &Value| body["problems"].to_string().contains(&text);
            health["ready"] == true && is_named(&health) && is_named(&cluster)
        })
        .await;
    }
    let is_away = async || {
        let led = leaders(servers[0]).await;
        led.iter().all(|group| !group.1.is_null() && !ends.contains(&&group.1))
    };
    until("the leaderships to move", is_away).await;
    let begun = Instant::now();
    while begun.elapsed() < WATCHED {
        let led = leaders(servers[0]).await;
        assert!(led.iter().all(|group| !ends.contains(&&group.1)), "{led:?}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

fn check(name: &str, nodes: u8, kinds: &[Kind]) {
    isolated(name, Isolation::Network, async {
        let mut cluster = start(nodes, 1).await.unwrap();
        if nodes > 3 {
            apply_layout(servers(&cluster)[0], 3).unwrap();
        }
        for (round, kind) in kinds.iter().enumerate() {
            check_cut(&mut cluster, &format!("round-{round}"), *kind).await;
        }
        run_command(servers(&cluster)[0], &["cluster", "compare"]).unwrap();
        servers(&cluster).iter().for_each(|server| server.assert_no_panic());
    });
}

#[test]
fn writes_return_while_links_are_cut() {
    let kinds = if number_from(FAULTS).is_some() { &KINDS[..] } else { &KINDS[..1] };
    check("writes_return_while_links_are_cut", 3, kinds);
}

#[test]
#[ignore = "takes minutes: make faults"]
fn writes_return_while_links_are_cut_under_a_layout() {
    check("writes_return_while_links_are_cut_under_a_layout", 5, &KINDS);
}

async fn check_serves_beside_a_loss(server: &Server) {
    let is_named = |health: Value| health["problems"].to_string().contains("no read index");
    until("the report of the loss", async || is_named(health(server).await)).await;
    assert_eq!(server.get("/health/ready").await.0, 200);
    let write_one = async |number| {
        write(server, &format!("customer-{number}"), 1).await.then_some(()).ok_or(())
    };
    let writes = (0..CUSTOMERS).map(|number| Box::pin(write_one(number)));
    assert!(select_ok(writes).await.is_ok(), "no group takes a message");
}

#[test]
fn a_lost_group_leaves_the_nodes_ready_for_the_others() {
    isolated("a_lost_group_leaves_the_nodes_ready_for_the_others", Isolation::Network, async {
        let mut cluster = start(3, 1).await.unwrap();
        apply_layout(servers(&cluster)[0], 1).unwrap();
        let (ids, (_, status)) =
            (ids(&cluster).await, servers(&cluster)[0].get("/v1/cluster").await);
        let votes_in = |id: &Value, kind: &str| {
            let mut groups = status["groups"].as_array().unwrap().iter();
            groups.any(|group| {
                group["group"].as_str().unwrap().starts_with(kind) && group["voters"] == json!([id])
            })
        };
        let has_only_anchors =
            |id| votes_in(id, "anchors") && !votes_in(id, "identity") && !votes_in(id, "registry");
        let lost = ids.iter().position(has_only_anchors).unwrap_or_else(|| panic!("{status}"));
        cluster.inject(Fault::Kill(u8::try_from(lost).unwrap()));
        let others = (0..ids.len()).filter(|node| *node != lost);
        for node in others.clone() {
            check_serves_beside_a_loss(&cluster.nodes[node].server).await;
        }
        for node in others.clone() {
            cluster.nodes[node].server.kill_nine();
            cluster.nodes[node].server.spawn();
        }
        for server in others.map(|node| &cluster.nodes[node].server) {
            until("the start beside the loss", async || {
                let response = server.http().get(server.url("/health/ready")).send().await;
                response.is_ok_and(|response| response.status() == 200)
            })
            .await;
            check_serves_beside_a_loss(server).await;
        }
    });
}
