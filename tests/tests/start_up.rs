//! A node with a full disk, with a damaged store, or with a signal during its start.
//!
//! - Below the watermark of free space, writes are refused with `disk_low` and reads continue.
//!   Writes continue once there is space again.
//! - A node never serves a damaged store as if it were complete: it exits with an error that names
//!   the store, or its responses are the same as before the damage.
//! - Connections never take the open files that the store needs.
//! - SIGTERM ends a node with exit code 0 at any moment of its start, and afterwards. A running
//!   node closes its store first.

#![allow(clippy::unwrap_used)]

use std::io::Write;
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use acquaint_testing::{
    ImportOptions, Server, ServerOptions, WRITE_KEY_SERVER, binary, import, sized, write_script,
};
use serde_json::{Value, json};

const MESSAGES: usize = 600;
const BY_100: ImportOptions = ImportOptions { batch_messages: 100, in_flight: 2 };

fn messages() -> Vec<Value> {
    let message = |number: usize| {
        json!({
            "type": "track", "event": "Counted", "userId": format!("u-{}", number % 50),
            "messageId": format!("m-{number}"), "timestamp": "2026-02-01T10:00:00.000Z",
            "properties": { "text": "a line of some length, so that the store has something to keep" },
        })
    };
    (0..MESSAGES).map(message).collect()
}

#[tokio::test]
async fn a_full_disk_refuses_writes_and_serves_reads() {
    let mut server = Server::start(&ServerOptions::default()).await;
    import(&server, &messages(), BY_100).await;
    let before = server.export().await;
    assert!(server.stop().await.success(), "{}", server.log());

    server.configure(&ServerOptions { disk_free_bytes_min: 1 << 40, ..ServerOptions::default() });
    server.restart().await;
    let track = json!({"userId": "u-new", "event": "Refused", "messageId": "refused"});
    let refused = server
        .http()
        .post(server.url("/v1/track"))
        .basic_auth(WRITE_KEY_SERVER, Some(""))
        .json(&track)
        .send()
        .await
        .unwrap();
    assert_eq!(refused.status().as_u16(), 503);
    let body: Value = refused.json().await.unwrap();
    assert_eq!(body["code"], "disk_low", "{body}");
    assert_eq!(server.get("/v1/profiles/user_id:u-1").await.0, 200, "reads go on");
    assert!(server.stop().await.success(), "{}", server.log());

    server.configure(&ServerOptions::default());
    server.restart().await;
    assert!(before == server.export().await, "nothing of the refused message is left");
    let one = [json!({"type": "track", "userId": "u-new", "event": "Taken"})];
    assert_eq!(import(&server, &one, BY_100).await, ["accepted"]);
    server.assert_no_panic();
}

#[tokio::test]
async fn a_node_can_be_stopped_while_it_starts() {
    let rounds: u32 = sized(15, 60);
    let mut server = Server::start(&ServerOptions::default()).await;
    import(&server, &messages(), BY_100).await;
    let before = server.export().await;
    assert!(server.stop().await.success(), "{}", server.log());
    let begun = Instant::now();
    server.restart().await;
    let start = begun.elapsed();
    assert!(server.stop().await.success(), "{}", server.log());

    for round in 0..rounds {
        server.spawn();
        // The node binds its address before it opens the store.
        while TcpStream::connect(server.address()).is_err() {
            assert!(server.is_running(), "{}", server.log());
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        tokio::time::sleep(start * round / rounds).await;
        let status = server.stop().await;
        assert!(status.success(), "round {round}: {status}\n{}", server.log());
    }
    server.restart().await;
    assert!(before == server.export().await, "the messages are unchanged");
    server.assert_no_panic();
}

/// Files of the store whose name begins or ends with one of these.
fn files(data_dir: &Path, matches: fn(&str) -> bool) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut folders = vec![data_dir.to_path_buf()];
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let name = path.file_name().unwrap().to_string_lossy().into_owned();
            if path.is_dir() {
                folders.push(path);
            } else if matches(&name) && path.metadata().unwrap().len() > 0 {
                found.push(path);
            }
        }
    }
    found.sort();
    found
}

/// Inverts some bytes in the middle of a file.
fn damage(path: &Path) {
    let mut bytes = std::fs::read(path).unwrap();
    let middle = bytes.len() / 2;
    let end = (middle + 64).min(bytes.len());
    for byte in &mut bytes[middle..end] {
        *byte = !*byte;
    }
    std::fs::write(path, bytes).unwrap();
}

/// Starts a node on a damaged store, and expects an error that names the damage, or the previous
/// responses.
async fn is_refused_or_whole(matches: fn(&str) -> bool, what: &str) {
    let mut server = Server::start(&ServerOptions::default()).await;
    import(&server, &messages(), BY_100).await;
    // A restart moves the rows into table files.
    assert!(server.stop().await.success(), "{}", server.log());
    server.restart().await;
    let before = server.export().await;
    server.kill_nine();
    let damaged = files(&server.data_dir(), matches);
    assert!(!damaged.is_empty(), "no {what} to damage");
    damaged.iter().for_each(|path| damage(path));

    server.spawn();
    let Some(export) = first_answer(&mut server).await else {
        let status = server.wait_for_exit().await;
        assert!(!status.success(), "{what}: it ended as if all were well");
        let log = server.log();
        assert!(
            ["corrupt", "is damaged"].iter().any(|word| log.to_lowercase().contains(word)),
            "{what}: the log does not say why:\n{log}"
        );
        server.assert_no_panic();
        println!("{what}: refused to start or stopped");
        return;
    };
    server.assert_no_panic();
    assert!(export == before, "{what}: served a damaged store as if it were whole");
    println!("{what}: served, whole");
}

/// The export, or `None` if the node refused to start or exited.
async fn first_answer(server: &mut Server) -> Option<Vec<u8>> {
    let begun = Instant::now();
    while begun.elapsed() < Duration::from_secs(20) {
        tokio::time::sleep(Duration::from_millis(50)).await;
        if server.has_exited() {
            return None;
        }
        if let Some(export) = server.try_export().await {
            return Some(export);
        }
    }
    panic!("neither served nor ended:\n{}", server.log());
}

#[tokio::test]
async fn a_damaged_manifest_pointer_is_detected() {
    is_refused_or_whole(|name| name == "CURRENT", "CURRENT").await;
}

#[tokio::test]
async fn a_damaged_manifest_is_detected() {
    is_refused_or_whole(|name| name.starts_with("MANIFEST-"), "MANIFEST").await;
}

#[tokio::test]
async fn damaged_table_files_are_detected() {
    is_refused_or_whole(|name| name.ends_with(".sst"), "table files").await;
}

#[tokio::test]
async fn a_damaged_write_ahead_log_is_detected() {
    let wal = |name: &str| name.ends_with(".log") && name != "server.log";
    is_refused_or_whole(wal, "write-ahead log").await;
}

/// An exit beside a thread that still closes the store aborts, but only in a few of a hundred
/// stops. The files show after every stop whether the store was closed.
#[tokio::test]
async fn a_node_closes_its_store_before_it_exits() {
    const ROUNDS: u32 = 5;
    let mut server = Server::prepare(&ServerOptions::default());
    let environment = [
        ("ACQUAINT_HTTP__HEALTH_LISTEN", "127.0.0.1:0"),
        ("ACQUAINT_HTTP__SHUTDOWN_MS_MAX", "100"),
    ];
    server.set_environment(environment.map(|(name, value)| (name.into(), value.into())).into());
    for round in 0..ROUNDS {
        server.restart().await;
        // A request without an end, so that a thread of the server holds the node at the exit.
        let mut client = TcpStream::connect(server.address()).unwrap();
        let head = "POST /v1/track HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100\r\n\r\n{";
        client.write_all(head.as_bytes()).unwrap();
        import(&server, &messages(), BY_100).await;
        let status = server.stop().await;
        assert!(status.success(), "round {round}: {status}\n{}", server.log());
        assert!(server.has_closed_its_store(), "round {round}: {}", server.log());
    }
    assert!(server.log().contains("requests are still in progress"), "{}", server.log());
}

/// A server whose process begins after these commands of the shell.
fn limited(commands: &str) -> Server {
    let mut server = Server::prepare(&ServerOptions::default());
    let script = server.dir().join("limited");
    write_script(&script, &format!("#!/bin/sh\n{commands}\nexec {:?} \"$@\"\n", binary()));
    server.set_program(script);
    server
}

#[tokio::test]
async fn a_node_keeps_within_its_limit_of_open_files() {
    let mut refused = limited("ulimit -n 100");
    refused.spawn();
    assert_eq!(refused.wait_for_exit().await.code(), Some(6));
    assert!(refused.log().contains("100 open files is below 256"), "{}", refused.log());

    // Less than the usual 1,024, which this test may have itself.
    let mut server = limited("ulimit -Sn 100; ulimit -Hn 512");
    server.restart().await;
    assert!(server.log().contains("the limit of 512 open files allows"), "{}", server.log());
    let connect = |start: &&str| {
        let mut stream = TcpStream::connect(server.address()).unwrap();
        // The node may have closed it already.
        let _ = stream.write_all(start.as_bytes());
        stream
    };
    let starts = ["", "GET /v1/", "GET /health/"];
    let _idle: Vec<_> = starts.iter().cycle().take(700).map(connect).collect();
    server.wait_until_ok("/health/live").await.unwrap();
    let request =
        server.http().post(server.url("/v1/batch")).json(&json!({"batch": messages()[..100]}));
    assert_eq!(request.basic_auth(WRITE_KEY_SERVER, Some("")).send().await.unwrap().status(), 200);
    // The index needs new files.
    assert_eq!(server.get("/v1/search?q=a&consistency=strong").await.0, 200);
    assert!(!server.log().contains("Too many open files"), "{}", server.log());
}
