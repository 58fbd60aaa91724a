//! A webhook lists its attempts. If it fails for too long, it has dead letters to send again.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use acquaint_access::now;
use acquaint_api::changes::DeadLettersBody;
use acquaint_api::changes::NewWebhookBody;
use acquaint_api::limits::WEBHOOK_ATTEMPTS_MAX;
use acquaint_node::{Node, Timestamp};
use acquaint_storage::command::{RegistryCommand, WebhookReport};
use acquaint_storage::row::WebhookFailure;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

use super::support::{caller, config, ingest, track};

/// A receiver that counts the messages and accepts them once `accepts` is set.
async fn receiver(accepts: Arc<AtomicBool>, received: Arc<AtomicUsize>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}/", listener.local_addr().unwrap());
    tokio::spawn(async move {
        while let Ok((mut connection, _)) = listener.accept().await {
            let mut request = vec![0; 64 << 10];
            // The body is shorter than a packet on loopback.
            let _ = connection.read(&mut request).await;
            received.fetch_add(1, Ordering::Relaxed);
            let status = if accepts.load(Ordering::Relaxed) { "200 OK" } else { "500 Failed" };
            let answer =
                format!("HTTP/1.1 {status}\r\ncontent-length: 0\r\nconnection: close\r\n\r\n");
            let _ = connection.write_all(answer.as_bytes()).await;
        }
    });
    url
}

async fn dead_letters(node: &Node, id: &str, count: usize) -> DeadLettersBody {
    let begun = Instant::now();
    loop {
        let letters = node.webhooks.dead_letters(&caller(node), id).await.unwrap();
        if letters.dead_letters.len() == count {
            return letters;
        }
        assert!(begun.elapsed() < Duration::from_secs(30), "{letters:?}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_not_delivered_in_time_can_be_sent_again() {
    let directory = tempfile::tempdir().unwrap();
    let mut config = config(directory.path(), 1);
    config.changes.private_webhooks = true;
    let node = Node::open(config).await.unwrap();
    let (accepts, received) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicUsize::new(0)));
    let url = receiver(Arc::clone(&accepts), Arc::clone(&received)).await;
    let caller = caller(&node);
    let request = NewWebhookBody { url, segments: Vec::new() };
    let webhook = node.webhooks.create_webhook(&caller, &request).await.unwrap().webhook;

    // It has failed since yesterday.
    let since = Timestamp(now().0 - 86_400_000);
    let failure = WebhookFailure { since, error: "no response".to_owned() };
    let id = u64::from_str_radix(webhook.id.strip_prefix("wh_").unwrap(), 16).unwrap();
    let report = WebhookReport { failure: Some(failure), ..WebhookReport::default() };
    let workspace = caller.workspace;
    node.local.register(RegistryCommand::ReportWebhook { workspace, id, report }).await.unwrap();
    ingest(&node, &[track("m1", "u1", "Seen")]).await;
    let letters = dead_letters(&node, &webhook.id, 1).await.dead_letters;
    assert_eq!(letters[0].error, "the response has the status 500");
    assert_eq!(letters[0].body["data"]["changes"][0]["kind"], "created", "{letters:?}");

    // One failure ends the repetition.
    let before = received.load(Ordering::Relaxed);
    node.webhooks.replay_webhook(&caller, &webhook.id).await.unwrap();
    let begun = Instant::now();
    while received.load(Ordering::Relaxed) == before {
        assert!(begun.elapsed() < Duration::from_secs(30), "nothing was sent again");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    dead_letters(&node, &webhook.id, 1).await;
    accepts.store(true, Ordering::Relaxed);
    tokio::time::sleep(Duration::from_millis(200)).await;
    node.webhooks.replay_webhook(&caller, &webhook.id).await.unwrap();
    dead_letters(&node, &webhook.id, 0).await;
    let listed = node.webhooks.list_webhooks(&caller).await.unwrap().webhooks;
    assert_eq!((&listed[0].failing_since, listed[0].dead_letters), (&None, 0));

    let deliveries = async || node.webhooks.deliveries(&caller, &webhook.id).await.unwrap();
    let attempts = deliveries().await.deliveries;
    let attempts = Vec::from_iter(attempts.iter().filter(|one| one.id == letters[0].id));
    assert_eq!((attempts[0].kind.as_str(), attempts[0].changes), ("customers.changed", 1));
    assert_eq!([&attempts[0].error, &attempts[1].error], [&None, &Some(letters[0].error.clone())]);

    // Failed tests replace the oldest attempts, and change nothing else.
    accepts.store(false, Ordering::Relaxed);
    let tests = (0..WEBHOOK_ATTEMPTS_MAX).map(|_| node.webhooks.test_webhook(&caller, &webhook.id));
    let tests = futures::future::try_join_all(tests).await.unwrap();
    let attempts = deliveries().await.deliveries;
    assert_eq!(attempts.len(), WEBHOOK_ATTEMPTS_MAX);
    assert!(attempts.iter().all(|one| tests.contains(one) && one.error.is_some()));
    assert_eq!(node.webhooks.list_webhooks(&caller).await.unwrap().webhooks, listed);
    node.shutdown().await;
}
