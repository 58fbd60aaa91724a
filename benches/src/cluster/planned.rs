//! The effect of a rolling restart on clients. The steps are those in `docs/operating/cluster.md`.

use std::time::Duration;

use acquaint_testing::FailoverClients;

use crate::nodes;

const CLIENTS: usize = 6;
const BETWEEN: Duration = Duration::from_secs(1);

pub(crate) async fn measure() {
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
    println!(
        "planned work: three nodes drained, stopped and started while {CLIENTS} clients wrote and read"
    );
    println!(
        "  {} requests, {} failed, {} sent again on another connection, the slowest {:.0?}",
        report.succeeded(),
        report.failed().len(),
        report.resent(),
        report.slowest()
    );
    for failed in report.failed().iter().take(5) {
        println!("  {failed}");
    }
}
