//! Stores the answers of a language model.
//!
//! Beside the import of an export, this is the only way to an annotation.

use std::collections::BTreeMap;

use acquaint_access::now;
use acquaint_api::ErrorCode;
use acquaint_error::Error;
use acquaint_profile::{Annotation, Inference, WorkspaceId};
use acquaint_storage::command::{AnchorsCommand, AnchorsOutcome, Annotate, Original};
use acquaint_storage::{GroupId, Slot};
use futures::future::try_join_all;

use crate::Ingest;
use crate::normalize::annotation::invalid;

/// The annotations of one command. Messages of senders wait while it is applied.
const COMMAND_ANNOTATIONS_MAX: usize = 64;

/// The reason why an interaction is annotated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Occasion {
    /// It has just arrived.
    Live,
    /// It is a part of stored history. Its annotation fires no trigger.
    History,
}

impl Ingest {
    /// Stores the answers of a model, and returns the number of new ones. The others were repeated,
    /// or their originals are gone or have changed.
    pub async fn annotate(
        &self,
        workspace: WorkspaceId,
        model: &str,
        occasion: Occasion,
        answers: Vec<(Original, Inference)>,
    ) -> Result<u64, Error> {
        let mut by_group = BTreeMap::<GroupId, Vec<_>>::new();
        for (original, inference) in answers {
            if !inference.is_valid() {
                return Err(Error::refused(ErrorCode::InvalidRequest, invalid()));
            }
            let annotation = Annotation {
                source: Annotation::source_of(model),
                received: now(),
                is_history: occasion == Occasion::History,
                is_revoked: false,
                inference,
            };
            let group = self.local.slot_map().group_of(Slot::of(&original.anchor));
            by_group.entry(group).or_default().push((original, annotation));
        }
        let proposals =
            by_group.into_iter().map(|(group, own)| self.annotate_in(group, workspace, own));
        Ok(try_join_all(proposals).await?.into_iter().sum())
    }

    async fn annotate_in(
        &self,
        group: GroupId,
        workspace: WorkspaceId,
        annotations: Vec<(Original, Annotation)>,
    ) -> Result<u64, Error> {
        let mut stored = 0;
        for part in annotations.chunks(COMMAND_ANNOTATIONS_MAX) {
            let command =
                AnchorsCommand::Annotate(Annotate { workspace, annotations: part.to_vec() });
            let outcome = self.local.propose(group, &command).await?;
            let AnchorsOutcome::Annotated(count) = outcome else {
                let message = format!("unexpected outcome of annotations: {outcome:?}");
                return Err(Error::Inconsistent(message));
            };
            stored += count;
        }
        Ok(stored)
    }
}
