//! Clients that write and read through any node at every consistency level, and record the results.

use std::time::Duration;

use acquaint_consensus::{At, NodeId, Runtime};
use acquaint_history::{NumberSet, Outcome, Position, SetInput, SetOutput, Step, Stepped};
use acquaint_ingest::Ack;
use acquaint_storage::codec;
use bytes::Bytes;
use rand::rngs::ChaCha8Rng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::customers::{self, Message};
use super::records::{BoardKey, Records};
use crate::audit::Event;
use crate::cluster::{Cluster, Running};
use crate::machines::Command;
use crate::runtime::{self, HostRuntime};
use crate::scenario::Scenario;
use crate::settings::KEYS;

/// The timeout of one request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(4);
/// The time for retries of an operation.
const RETRY_TIMEOUT: Duration = Duration::from_secs(15);
/// The time that a node waits for the session's position.
const SESSION_WAIT: Duration = Duration::from_secs(2);

/// The consistency of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Level {
    /// Shows everything that was acknowledged before the read.
    Strong,
    /// Shows everything that the session has read or written.
    Session,
    /// Shows the state of the replica.
    Local,
}

/// The result of a request to a node.
enum Reply<T> {
    Answered(T),
    /// No response: the request may have taken effect.
    Unanswered,
    /// The node is down, so the request took no effect.
    Down,
}

pub(crate) struct Client {
    id: u64,
    rng: ChaCha8Rng,
    cluster: Cluster,
    records: Records,
    /// The node that the client uses at present.
    node: NodeId,
    /// Whether it stays with this node.
    is_pinned: bool,
    seen: Position,
}

/// Starts the clients of a run.
pub(crate) fn start(cluster: &Cluster, records: &Records, rng: &mut ChaCha8Rng) {
    for id in 1..=cluster.settings.clients {
        let mut client =
            Client { is_pinned: false, ..Client::pinned(id, NodeId(1), cluster, records, rng) };
        records.client_started();
        runtime::spawn_outside(async move { client.run().await });
    }
}

/// Reads the stored messages of a key, with their index. `after` is the position of the session.
async fn read_rows(
    node: &Running,
    cluster: &Cluster,
    board_key: BoardKey,
    level: Level,
    after: u64,
) -> Result<(u64, NumberSet), String> {
    let group = node.group(board_key.0).ok_or("no such group")?;
    match level {
        Level::Strong => {
            node.consensus().barrier().await.map_err(|error| error.to_string())?;
        }
        Level::Session => {
            group.wait_applied(after, SESSION_WAIT).await.map_err(|error| error.to_string())?;
        }
        Level::Local => {}
    }
    let (views, settings) = (cluster.views(node).await?, &cluster.settings);
    // There is no await between these two reads, so they see the same state.
    let index = views.index(group.id()).map_err(|error| error.to_string())?;
    let seen = settings.scenario.pinned(&node.store, settings.slot_map(), board_key);
    Ok((index, seen.map_err(|error| error.to_string())?))
}

impl Client {
    /// A client that uses only one node.
    pub(crate) fn pinned(
        id: u64,
        node: NodeId,
        cluster: &Cluster,
        records: &Records,
        rng: &mut ChaCha8Rng,
    ) -> Self {
        let (cluster, records, rng) = (cluster.clone(), records.clone(), ChaCha8Rng::from_rng(rng));
        Self { id, rng, cluster, records, node, is_pinned: true, seen: Position::default() }
    }

    /// Returns when a write and a strong read have succeeded on every board.
    pub(crate) async fn use_every_board(mut self) {
        for board in self.cluster.settings.boards() {
            let key = self.rng.random_range(0..KEYS);
            while !self.write((board, key)).await {}
            while !self.read((board, key), Level::Strong).await {}
        }
    }

    async fn run(&mut self) {
        while !self.records.is_stopped() {
            let think = self.cluster.settings.think;
            runtime::wait(self.rng.random_range(Duration::ZERO..think)).await;
            if self.rng.random_ratio(1, 5) {
                self.switch_node();
            }
            let boards: Vec<_> = self.cluster.settings.boards().collect();
            let Some(&board) = boards.choose(&mut self.rng) else {
                break;
            };
            let key = self.rng.random_range(0..KEYS);
            match self.rng.random_range(0..11) {
                0..5 => _ = self.write((board, key)).await,
                5..8 => _ = self.read((board, key), Level::Strong).await,
                8 => _ = self.read((board, key), Level::Session).await,
                9 => _ = self.read((board, key), Level::Local).await,
                _ if self.cluster.settings.scenario == Scenario::Profiles => {
                    self.state_fact().await;
                }
                _ => {}
            }
        }
        self.records.client_ended();
    }

    fn switch_node(&mut self) {
        if self.is_pinned {
            return;
        }
        let nodes = self.cluster.nodes();
        self.node = nodes.choose(&mut self.rng).copied().unwrap_or(self.node);
    }

    /// Returns whether the message was acknowledged.
    async fn write(&mut self, board_key: BoardKey) -> bool {
        let padding = self.rng.random_range(0..self.cluster.settings.padding_bytes);
        let message = self.records.next_message(board_key, padding);
        let ack = match self.rng.random_ratio(1, 4) {
            true => Ack::Durable,
            false => Ack::Identified,
        };
        let message = Message { key: board_key, number: message, padding, ack };
        let begun = runtime::virtual_time();
        let operation =
            self.records.strong.begin(self.id, board_key, SetInput::Add(message.number));
        let mut may_be_there = false;
        let outcome = loop {
            let sent = match self.cluster.settings.scenario {
                Scenario::Boards => self.pin(message).await,
                Scenario::Profiles => self.ingest(message).await,
            };
            match sent {
                Reply::Answered(Ok(index)) => {
                    self.note_written(board_key, message.number, index);
                    break Outcome::Done(SetOutput::Added);
                }
                Reply::Answered(Err(is_unknown)) => may_be_there |= is_unknown,
                Reply::Unanswered => may_be_there = true,
                Reply::Down => {}
            }
            self.cluster
                .trace
                .say(&format!("a write to {board_key:?} failed on node {}", self.node));
            let is_time_up = runtime::virtual_time() - begun > RETRY_TIMEOUT;
            self.records.refused(is_time_up && may_be_there);
            if is_time_up {
                break match may_be_there {
                    true => Outcome::Unknown,
                    // Every refusal guaranteed that nothing was changed.
                    false => Outcome::Failed,
                };
            }
            runtime::wait(self.rng.random_range(Duration::ZERO..Duration::from_millis(300))).await;
            self.switch_node();
        };
        let is_done = matches!(outcome, Outcome::Done(_));
        self.records.strong.end(operation, outcome);
        is_done
    }

    /// Adds a message to a board. The answer is the index of the command, or whether the message
    /// may have been added.
    async fn pin(&mut self, message: Message) -> Reply<Result<u64, bool>> {
        let Message { key: (board, key), number: message, padding, .. } = message;
        let command = Command::Pin { key, message, padding: vec![0; padding].into() };
        let command = Bytes::from(codec::encode(&command));
        let is_repeatable = self.rng.random();
        self.ask(move |node| async move {
            let Some(group) = node.group(board) else {
                return Err(false);
            };
            let applied = match is_repeatable {
                true => group.propose_repeatable(command).await,
                false => group.propose(command).await,
            };
            applied.map(|applied| applied.index).map_err(|error| error.outcome_unknown())
        })
        .await
    }

    /// The same for a customer of the product.
    async fn ingest(&mut self, message: Message) -> Reply<Result<u64, bool>> {
        let (settings, answers) = (self.cluster.settings.clone(), self.records.answers.clone());
        self.ask(
            move |node| async move { customers::ingest(node, &settings, &answers, message).await },
        )
        .await
    }

    async fn state_fact(&mut self) {
        let (answers, audit) = (self.records.answers.clone(), self.cluster.audit.clone());
        let stated = self
            .ask(move |node| async move { customers::state_fact(node, &answers, &audit).await })
            .await;
        if !matches!(stated, Reply::Answered(Ok(()))) {
            self.records.refused(false);
            self.switch_node();
        }
    }

    fn note_written(&mut self, (board, key): BoardKey, message: u32, index: u64) {
        let position = Position::at(u64::from(board.number()), index);
        self.seen.raise(&position);
        let stepped = Stepped::Wrote(message);
        self.records.written(Step { session: self.id, key: (board, key), stepped, position });
        let at = At { group: board, index };
        self.cluster.acknowledged(at);
    }

    /// Returns whether the read was answered.
    async fn read(&mut self, board_key: BoardKey, level: Level) -> bool {
        let (board, key) = board_key;
        let pending = (level == Level::Strong)
            .then(|| self.records.strong.begin(self.id, board_key, SetInput::Read));
        let after = self.seen.of(u64::from(board.number()));
        let (cluster, answers) = (self.cluster.clone(), self.records.answers.clone());
        let scenario = cluster.settings.scenario;
        let read = move |running: Running| async move {
            let (node, before) = (running.node, answers.index(running.node, board));
            let read = if scenario == Scenario::Profiles && level != Level::Session {
                customers::look(running, &cluster, &answers, board_key, level == Level::Strong)
                    .await
            } else {
                read_rows(&running, &cluster, board_key, level, after).await
            };
            let say = |error: &String| cluster.trace.say(&format!("read on node {node}: {error}"));
            let (index, seen) = read.inspect_err(say)?;
            let at = At { group: board, index };
            answers.answer_read(node, at);
            cluster.audit.check(&Event::Shown { node, at, before });
            Ok::<_, String>((index, seen))
        };
        let Reply::Answered(Ok((index, seen))) = self.ask(read).await else {
            self.records.refused(false);
            // The read has no recorded end, so its result counts as unknown.
            self.switch_node();
            return false;
        };
        let at = At { group: board, index };
        let event = Event::Read { at, key, seen: &seen };
        // The invariant knows the state at a position only if it has seen every apply.
        if scenario == Scenario::Boards {
            self.cluster.audit.check(&event);
        }
        if let Some(pending) = pending {
            let output = SetOutput::Seen(seen.clone());
            self.records.strong.end(pending, Outcome::Done(output));
        }
        let step = (level != Level::Local).then(|| {
            let position = Position::at(u64::from(board.number()), index);
            self.seen.raise(&position);
            Step { session: self.id, key: board_key, stepped: Stepped::Read(seen), position }
        });
        self.records.read(step);
        true
    }

    /// Sends a request to the current node, with network delays and a timeout.
    async fn ask<T, F>(&mut self, work: impl FnOnce(Running) -> F + Send) -> Reply<T>
    where
        T: Send + 'static,
        F: Future<Output = T> + Send + 'static,
    {
        let way = Duration::from_micros(100)..Duration::from_millis(2);
        runtime::wait(self.rng.random_range(way.clone())).await;
        if !self.cluster.running(self.node).is_some_and(|running| running.is_ready()) {
            return Reply::Down;
        }
        let answer = self.cluster.at(self.node, work);
        let answer = HostRuntime::timeout(REQUEST_TIMEOUT, answer).await;
        runtime::wait(self.rng.random_range(way)).await;
        match answer.ok().flatten() {
            Some(answer) => Reply::Answered(answer),
            None => Reply::Unanswered,
        }
    }
}
