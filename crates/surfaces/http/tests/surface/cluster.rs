//! Cluster administration, and the responses of a node that is not ready.

use serde_json::json;

use crate::{READER, Surface, TOKEN};

#[tokio::test]
async fn only_administrators_see_the_cluster() {
    let surface = Surface::open().await;
    let cluster = surface.get("/v1/cluster").await;
    assert_eq!(cluster.status, 200, "{cluster:?}");
    let cluster = cluster.json();
    assert_eq!(cluster["formed"], true, "{cluster}");
    assert_eq!(cluster["ready"], true, "{cluster}");
    for (authorization, status) in [("", 401), (READER, 403)] {
        for line in [
            "GET /v1/cluster",
            "GET /v1/cluster/layout",
            "GET /v1/cluster/workers",
            "POST /v1/cluster/init",
            "POST /v1/cluster/join",
            "POST /v1/cluster/layout/apply",
            "POST /v1/cluster/layout/plan",
            "POST /v1/cluster/nodes",
            "POST /v1/cluster/nodes/1/add-learner",
            "POST /v1/cluster/nodes/1/add-read-replica",
            "POST /v1/cluster/nodes/1/promote",
            "POST /v1/cluster/nodes/1/drain",
            "DELETE /v1/cluster/nodes/1",
            "POST /v1/cluster/groups/registry/transfer-leader",
            "POST /v1/cluster/compare",
            "GET /v1/cluster/backup",
            "POST /v1/cluster/backup",
            "DELETE /v1/cluster/backup",
            "GET /v1/cluster/workspaces",
            "PUT /v1/cluster/workspaces/shop/quotas",
        ] {
            let answer = surface.ask(line, authorization, "{}").await;
            assert_eq!(answer.status, status, "{line}: {answer:?}");
        }
    }
}

#[tokio::test]
async fn invalid_operations_are_rejected() {
    let surface = Surface::open().await;
    let admission = json!({
        "cluster": "00".repeat(16), "node": 2, "anchorsGroups": 2, "commands": 1,
        "open": true, "token": "", "peers": {},
    });
    for (line, body, status, code) in [
        ("POST /v1/cluster/init", "".to_owned(), 409, "cluster_conflict"),
        ("POST /v1/cluster/join", admission.to_string(), 409, "cluster_conflict"),
        ("POST /v1/cluster/nodes", "{}".to_owned(), 400, "invalid_request"),
        ("POST /v1/cluster/nodes", "{".to_owned(), 400, "invalid_json"),
        ("POST /v1/cluster/nodes/one/promote", "".to_owned(), 400, "invalid_request"),
        ("POST /v1/cluster/nodes/9/drain", "{}".to_owned(), 400, "invalid_request"),
        ("POST /v1/cluster/nodes/9/promote", "".to_owned(), 404, "node_not_found"),
        ("POST /v1/cluster/layout/plan", r#"{"replicas": 0}"#.to_owned(), 400, "invalid_request"),
        ("DELETE /v1/cluster/nodes/9", "".to_owned(), 404, "node_not_found"),
        ("DELETE /v1/cluster/nodes/1", "".to_owned(), 409, "cluster_conflict"),
    ] {
        let answer = surface.ask(line, TOKEN, body).await;
        assert_eq!(answer.failure(), (status, code.to_owned()), "{line}: {answer:?}");
    }
}

#[tokio::test]
async fn a_single_node_has_no_diverged_replica() {
    let surface = Surface::open().await;
    let compared = surface.ask("POST /v1/cluster/compare", TOKEN, "").await;
    assert_eq!(compared.status, 200, "{compared:?}");
    let compared = compared.json();
    let groups = compared["groups"].as_array().unwrap();
    assert!(groups.iter().all(|group| group["agrees"] == true), "{compared}");
}

#[tokio::test]
async fn workers_show_their_state() {
    let surface = Surface::open().await;
    let answer = surface.get("/v1/cluster/workers").await;
    assert_eq!(answer.status, 200, "{answer:?}");
    let answer = answer.json();
    let workers = answer["workers"].as_array().unwrap();
    let names: Vec<_> = workers.iter().filter_map(|worker| worker["name"].as_str()).collect();
    assert!(names.contains(&"identity-steps/identity-0"), "{answer}");
    assert!(names.contains(&"evidence-delivery/anchors-0"), "{answer}");
    assert!(workers.iter().all(|worker| worker["errors"] == 0), "{answer}");
}

#[tokio::test]
async fn a_stopping_node_is_not_ready_but_still_responds() {
    let surface = Surface::open().await;
    assert_eq!(surface.get("/health/ready").await.status, 200);
    surface.node.hand_over().await;
    let ready = surface.get("/health/ready").await;
    assert_eq!(ready.status, 503, "{ready:?}");
    assert!(ready.headers.contains_key("retry-after"), "{ready:?}");
    assert!(ready.text.contains("about to stop"), "{ready:?}");
    assert_eq!(ready.json()["writable"], true, "{ready:?}");
    let cluster = surface.get("/v1/cluster").await;
    assert_eq!((cluster.status.as_u16(), &cluster.json()["ready"]), (200, &json!(false)));
}
