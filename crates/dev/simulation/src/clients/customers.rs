//! The requests to a node with the state machines of the product, and the promises of its answers.
//!
//! They run on the host of the node, so an answer is noted when the node gives it.

use std::time::Duration;

use acquaint_error::Error;
use acquaint_history::NumberSet;
use acquaint_ingest::Ack;
use acquaint_replica::Replica;

use super::answers::Answers;
use super::records::BoardKey;
use crate::audit::{Audit, Event, Look};
use crate::cluster::{Cluster, Running};
use crate::driver::Driver;
use crate::profiles;
use crate::runtime::HostRuntime;
use crate::settings::Settings;

/// The time that a node waits for a condition.
const WAIT_MAX: Duration = Duration::from_secs(3);

/// A message for a customer.
#[derive(Clone, Copy)]
pub(super) struct Message {
    pub(super) key: BoardKey,
    pub(super) number: u32,
    pub(super) padding: usize,
    pub(super) ack: Ack,
}

fn replica(node: &Running) -> Result<&Replica<HostRuntime>, String> {
    node.replica().ok_or_else(|| "the node has no replica of the product".to_owned())
}

/// Ingests a message. Returns the index of its command, or whether it may have been stored.
pub(super) async fn ingest(
    node: Running,
    settings: &Settings,
    answers: &Answers,
    message: Message,
) -> Result<u64, bool> {
    let Message { key, number, padding, ack } = message;
    let batch = profiles::batch(settings.slot_map(), key, number, padding);
    let replica = replica(&node).map_err(|_| false)?;
    let index =
        Driver(replica).ingest(batch, ack, WAIT_MAX).await.map_err(|error| match error {
            Error::Consensus(error) => error.outcome_unknown(),
            _ => true,
        })?;
    answers.answer(node.node, key, number, ack == Ack::Identified);
    Ok(index)
}

/// Looks a customer up. Returns the applied index of the board, and the messages in the timeline.
pub(super) async fn look(
    node: Running,
    cluster: &Cluster,
    answers: &Answers,
    key: BoardKey,
    is_strong: bool,
) -> Result<(u64, NumberSet), String> {
    let replica = replica(&node)?;
    let (answered_here, answered) = answers.messages(node.node, key);
    if is_strong {
        Driver(replica).wait_strong(WAIT_MAX).await.map_err(|error| error.to_string())?;
    }
    let views = cluster.views(&node).await?;
    // There is no await between these two reads, so they see the same state.
    let index = views.index(key.0).map_err(|error| error.to_string())?;
    let seen = profiles::timeline(replica, cluster.settings.slot_map(), key);
    let seen = seen.map_err(|error| error.to_string())?;
    let look = Look { node: node.node, key, is_strong, answered_here, answered, seen };
    cluster.audit.check(&Event::Looked(&look));
    Ok((index, look.seen.unwrap_or_default()))
}

/// States a fact, and lists the facts of the node.
pub(super) async fn state_fact(
    node: Running,
    answers: &Answers,
    audit: &Audit,
) -> Result<(), String> {
    let (replica, fact) = (replica(&node)?, answers.next_fact());
    let stated = profiles::state_fact(replica, fact, WAIT_MAX).await;
    stated.map_err(|error| error.to_string())?;
    answers.answer_fact(node.node, fact);
    let answered = answers.facts(node.node);
    let seen = profiles::facts(replica).map_err(|error| error.to_string())?;
    audit.check(&Event::Listed { node: node.node, answered: &answered, seen: &seen });
    Ok(())
}
