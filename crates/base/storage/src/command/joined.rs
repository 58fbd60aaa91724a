//! Several batches of messages as one command.

use std::collections::BTreeMap;
use std::ops::Range;

use acquaint_profile::WorkspaceId;

use super::{AnchorsCommand, Caused, IngestBatch, IngestMessage};

/// The first command version with messages of several workspaces in one command.
pub const JOINED_COMMANDS: u16 = 11;

/// Batches of any workspaces. The messages of a workspace keep their order.
#[derive(Debug, Default)]
pub struct JoinedBatches {
    messages: BTreeMap<WorkspaceId, Vec<IngestMessage>>,
    /// The place of each batch among the messages of its workspace.
    places: Vec<(WorkspaceId, Range<usize>)>,
}

/// The places of messages among the outcomes of a joined command.
#[derive(Debug)]
pub struct OutcomePlaces {
    /// Those of each batch, in the order in which they were added.
    pub of_batches: Vec<Range<usize>>,
    /// Those of each workspace.
    pub of_workspaces: BTreeMap<WorkspaceId, Range<usize>>,
}

impl JoinedBatches {
    /// Adds a batch.
    pub fn push(&mut self, IngestBatch { workspace, messages }: IngestBatch) {
        let all = self.messages.entry(workspace).or_default();
        self.places.push((workspace, all.len()..all.len() + messages.len()));
        match all.is_empty() {
            true => *all = messages,
            false => all.extend(messages),
        }
    }

    /// The command, and the places among its outcomes. With a single workspace it is a command that
    /// every version knows.
    pub fn finish(mut self) -> (AnchorsCommand, OutcomePlaces) {
        let (mut of_workspaces, mut count) = (BTreeMap::new(), 0);
        for (workspace, messages) in &self.messages {
            of_workspaces.insert(*workspace, count..count + messages.len());
            count += messages.len();
        }
        let in_command = |(workspace, own): (WorkspaceId, Range<usize>)| {
            let first = of_workspaces[&workspace].start;
            first + own.start..first + own.end
        };
        let of_batches = self.places.into_iter().map(in_command).collect();
        let only = if self.messages.len() == 1 { self.messages.pop_first() } else { None };
        let command = match only {
            Some((workspace, messages)) => {
                AnchorsCommand::Ingest(IngestBatch { workspace, messages })
            }
            None => AnchorsCommand::IngestEach(self.messages),
        };
        (command, OutcomePlaces { of_batches, of_workspaces })
    }
}

impl Caused<AnchorsCommand> {
    /// The batches of a command that adds interactions, each message with its causes.
    pub fn into_batches(self) -> Vec<IngestBatch> {
        let mut batches = match self.command {
            AnchorsCommand::Ingest(batch) => vec![batch],
            AnchorsCommand::IngestEach(each) => {
                let batch = |(workspace, messages)| IngestBatch { workspace, messages };
                each.into_iter().map(batch).collect()
            }
            _ => Vec::new(),
        };
        let messages = batches.iter_mut().flat_map(|batch| &mut batch.messages);
        for (place, message) in messages.enumerate() {
            message.causes = self.causes.at(place);
        }
        batches
    }
}
