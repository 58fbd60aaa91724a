//! The use cases of the runs of imports.

use acquaint_api::imports::{
    ImportRun, ImportRunsBody, ImportUndoBody, ImportUndoRequest, ImportsQuery, KeptRefusalsBody,
    KeptRefusalsQuery, SnapshotBody,
};

use super::Authorized;
use super::authorized::Running;
use super::scopes::{Erase, ProfilesRead};

impl Authorized<Erase> {
    /// Deletes or counts the next messages that a run of an import has added.
    pub fn undo_import<'a>(
        &'a self,
        run: ImportRun,
        request: &'a ImportUndoRequest,
    ) -> Running<'a, ImportUndoBody> {
        Box::pin(self.node.lifecycle.undo_import(&self.node.ingest, &self.caller, run, request))
    }

    /// A page of the refusals that remain of an undone run.
    pub fn kept_refusals<'a>(
        &'a self,
        run: ImportRun,
        query: &'a KeptRefusalsQuery,
    ) -> Running<'a, KeptRefusalsBody> {
        self.recent(self.node.lifecycle.kept_refusals(&self.caller, run, query))
    }

    /// The runs in the next part of the workspace.
    pub fn import_runs<'a>(&'a self, query: &'a ImportsQuery) -> Running<'a, ImportRunsBody> {
        Box::pin(self.node.lifecycle.import_runs(&self.caller, query))
    }
}

impl Authorized<ProfilesRead> {
    /// A page of the messages of a snapshot.
    pub fn import_snapshot<'a>(
        &'a self,
        name: &'a str,
        query: &'a ImportsQuery,
    ) -> Running<'a, SnapshotBody> {
        Box::pin(self.node.lifecycle.import_snapshot(&self.caller, name, query))
    }
}
