//! The store on disk: its conversion from format 1 under faults, and its size at rest.

#![cfg(target_os = "linux")]
#![allow(clippy::unwrap_used)]

use std::fs::{self, File};
use std::process::Command;
use std::time::{Duration, Instant};

use acquaint_power_loss::DiskOptions;
use acquaint_testing::{
    Host, ImportOptions, Isolation, PoweredServer, Server, ServerOptions, assert_same_bytes,
    import, isolated, repository, stream,
};

/// The sample has another number of groups. So the node opens its store and exits, before a log
/// entry or a worker changes a row.
fn only_opening() -> ServerOptions {
    ServerOptions { anchors_groups: 3, ..ServerOptions::default() }
}

fn unpack_sample(server: &Server) {
    let archive = repository().join("tests/releases/e4eb9d30/node.tar.gz");
    let (source, to) = (tempfile::tempdir().unwrap(), server.data_dir());
    let unpacked = Command::new("tar").arg("-xf").arg(archive).current_dir(&source).status();
    assert!(unpacked.unwrap().success());
    let from = source.path().join("data");
    fs::create_dir_all(to.join("db")).unwrap();
    let files = fs::read_dir(from.join("db")).unwrap().map(|file| file.unwrap().path());
    for file in files.chain([from.join("synced")]) {
        let copy = to.join(file.strip_prefix(&from).unwrap());
        fs::write(&copy, fs::read(file).unwrap()).unwrap();
        File::open(copy).unwrap().sync_all().unwrap();
    }
    for directory in [to.join("db"), to] {
        File::open(directory).unwrap().sync_all().unwrap();
    }
}

fn inspect(server: &Server, arguments: &[&str]) -> String {
    let mut command = server.command();
    command.args(["inspect", "--limit", "100000", "--data-dir"]).arg(server.data_dir());
    let output = command.args(arguments).output().unwrap();
    assert!(output.status.success(), "{output:?}\n{}", server.log());
    String::from_utf8(output.stdout).unwrap()
}

/// The rows, logs and positions of the sample, as they must be after its conversion.
fn converted_sample() -> String {
    let server = Server::prepare(&only_opening());
    unpack_sample(&server);
    let content = inspect(&server, &[]);
    assert!(content.contains("InteractionRow") && content.contains("format: 1 }"));
    content.replace("format: 1 }", "format: 3 }")
}

async fn complete(server: &mut Server, expected: &str) {
    server.spawn();
    server.wait_for_exit().await;
    assert_same_bytes(expected.as_bytes(), inspect(server, &[]).as_bytes(), &server.log());
}

fn is_half_converted(server: &Server) -> bool {
    server.log().contains("converting the store") && !server.log().contains("converted the store")
}

#[test]
fn a_conversion_survives_a_power_cut_at_any_point() {
    let name = "a_conversion_survives_a_power_cut_at_any_point";
    isolated(name, Isolation::Mounts, async {
        let (expected, mut interrupted) = (converted_sample(), 0);
        for calls in (0..).step_by(4) {
            let disk = DiskOptions { seed: calls, ..DiskOptions::default() };
            let mut node = PoweredServer::prepare(Host::loopback(), &only_opening(), &disk);
            unpack_sample(&node.server);
            node.disk.power_off_after(calls);
            node.server.spawn();
            while !node.disk.is_off() && node.server.is_running() {
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
            let has_ended = !node.disk.is_off();
            node.power_off();
            interrupted += usize::from(is_half_converted(&node.server));
            complete(&mut node.server, &expected).await;
            if has_ended {
                break;
            }
        }
        assert!(interrupted > 2, "{interrupted}");
    });
}

#[tokio::test]
async fn a_conversion_survives_kill_nine() {
    let expected = converted_sample();
    for delay_ms in [0, 2, 5, 10, 20, 40, 80] {
        let mut server = Server::prepare(&only_opening());
        unpack_sample(&server);
        server.spawn();
        while server.is_running() && !server.log().contains("converting the store") {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        tokio::time::sleep(Duration::from_millis(delay_ms)).await;
        server.kill_nine();
        complete(&mut server, &expected).await;
    }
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
