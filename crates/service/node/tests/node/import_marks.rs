//! The marks of import runs during an upgrade.

use acquaint_api::imports::ImportRun;
use acquaint_ingest::IngestOptions;
use acquaint_storage::command::{COMMANDS, UNDO_COMMANDS};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, codec};

use super::cluster::Cluster;
use super::support::{caller, state_as, track, try_ingest, until};

/// The message id of a row with a mark.
fn marked(key: &Key, value: &[u8]) -> Option<String> {
    let Key::Interaction { .. } = key else { return None };
    let InteractionRow { interaction, .. } = codec::decode(value).unwrap();
    interaction.import_run().map(|_| interaction.message_id.to_string())
}

#[tokio::test(flavor = "multi_thread")]
async fn marks_wait_for_every_node() {
    let mut cluster = Cluster::start_with(1, [UNDO_COMMANDS - 1, COMMANDS, COMMANDS]).await;
    let options = IngestOptions { import_run: Some(ImportRun::random()), ..Default::default() };
    try_ingest(&cluster.nodes[1], &[track("before", "ada", "Called")], &options).await.unwrap();

    cluster.restart(0, COMMANDS).await;
    let node = &cluster.nodes[1];
    until("the upgrade", || node.ingest.marks_imports(&caller(node))).await;
    try_ingest(node, &[track("after", "ada", "Called")], &options).await.unwrap();
    assert_eq!(Vec::from_iter(state_as(node, marked).into_values()), ["after"]);
    cluster.shutdown().await;
}
