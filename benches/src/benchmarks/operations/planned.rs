//! The effect of a rolling restart on clients. The steps are those in `docs/operating/cluster.md`.

use std::time::Duration;

use acquaint_testing::FailoverClients;

use crate::results::row::Row;
use crate::servers::nodes;

const CLIENTS: usize = 6;
const BETWEEN: Duration = Duration::from_secs(1);

pub(super) async fn measure() -> Row {
    let mut servers = nodes::three().await;
    let clients = FailoverClients::start(CLIENTS, &nodes::urls(&servers));
    for node in 0..servers.len() {
        tokio::time::sleep(BETWEEN).await;
        let other = (node + 1) % servers.len();
        let number = nodes::number(&servers[node]).await.to_string();
        nodes::said(&servers[other], &["cluster", "drain", &number]);
        let ended = servers[node].stop().await;
        assert!(ended.success(), "{ended}: {}", servers[node].log());
        servers[node].restart().await;
        nodes::said(&servers[other], &["cluster", "drain", &number, "--off"]);
        nodes::settled(&servers[other]).await;
    }
    let report = clients.end().await;
    for failed in report.failed().iter().take(5) {
        eprintln!("failed: {failed}");
    }
    let title = format!(
        "the slowest request of {CLIENTS} clients while each node is drained and restarted"
    );
    Row::new("planned", &title, "ms", report.slowest().as_secs_f64() * 1e3).details([
        ("requests", report.succeeded() as f64),
        ("failed", report.failed().len() as f64),
        ("sent again on another connection", report.resent() as f64),
    ])
}
