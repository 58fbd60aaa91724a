//! Several batches of messages as one command.

use std::collections::BTreeMap;
use std::ops::Range;

use acquaint_profile::WorkspaceId;

use super::{AnchorsCommand, IngestBatch, IngestMessage};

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

    /// The command, and the places among its outcomes.
    pub fn finish(self) -> (AnchorsCommand, OutcomePlaces) {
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
        let batch = |(workspace, messages)| IngestBatch { workspace, messages };
        let command = AnchorsCommand::Ingest(self.messages.into_iter().map(batch).collect());
        (command, OutcomePlaces { of_batches, of_workspaces })
    }
}
