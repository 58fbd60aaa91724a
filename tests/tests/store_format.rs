//! The store on disk: its size at rest.

#![allow(clippy::unwrap_used)]

use std::fs;
use std::time::{Duration, Instant};

use acquaint_testing::{ImportOptions, Server, ServerOptions, assert_same_bytes, import, stream};

fn inspect(server: &Server, arguments: &[&str]) -> String {
    let mut command = server.command();
    command.args(["inspect", "--limit", "100000", "--data-dir"]).arg(server.data_dir());
    let output = command.args(arguments).output().unwrap();
    assert!(output.status.success(), "{output:?}\n{}", server.log());
    String::from_utf8(output.stdout).unwrap()
}

fn write_ahead_bytes(server: &Server) -> u64 {
    log_bytes(server, "db")
}

fn log_bytes(server: &Server, database: &str) -> u64 {
    let files = fs::read_dir(server.data_dir().join(database)).unwrap().flatten();
    let logs = files.filter(|file| file.path().extension().is_some_and(|end| end == "log"));
    logs.filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_logs_shrink_when_a_node_stops_or_is_idle() {
    const SMALL: u64 = 512 << 10;
    let options = ServerOptions { anchors_groups: 1, ..ServerOptions::default() };
    let (mut server, messages) = (Server::start(&options).await, stream::sample(300, 6_000));
    let (first, second) = messages.split_at(messages.len() / 2);
    let how = ImportOptions { batch_messages: 100, in_flight: 1 };
    import(&server, first, how).await;
    assert!(write_ahead_bytes(&server) > 2 * SMALL);
    while log_bytes(&server, "experience") < 1_000 {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    assert!(server.stop().await.success());
    assert!(write_ahead_bytes(&server) < SMALL && log_bytes(&server, "experience") == 0);
    assert!(!inspect(&server, &["--family", "log"]).contains("IngestMessage"));
    let records: usize = inspect(&server, &["--records"]).trim().parse().unwrap();
    let rows = inspect(&server, &["--family", "data", "--json"]).lines().count();
    assert!(records * 3 < rows * 2, "{records} records for {rows} rows");

    server.restart().await;
    import(&server, second, how).await;
    let (export, begun) = (server.export_settled().await, Instant::now());
    while write_ahead_bytes(&server) >= SMALL {
        assert!(begun.elapsed() < Duration::from_secs(120), "{}", server.log());
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    server.kill_nine();
    assert!(!inspect(&server, &["--family", "log"]).contains("IngestMessage"));
    server.restart().await;
    assert_same_bytes(&export, &server.export_settled().await, "after the purge");
}
