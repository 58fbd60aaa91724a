//! The calls for the runs of imports, and for the export that an import restores.

use acquaint_api::ReadOptions;
use acquaint_api::imports::{
    ImportReport, ImportRun, ImportRunsBody, ImportUndoBody, ImportUndoRequest, ImportsQuery,
    KeptRefusalsBody, KeptRefusalsQuery, SnapshotBody,
};
use reqwest::{Method, Response};

use crate::client::parameters;
use crate::{Client, ClientError};

impl Client {
    /// Sends messages like [`send`](Self::send), as a part of a run that can be undone.
    pub async fn send_in_run<'a>(
        &self,
        run: ImportRun,
        messages: impl IntoIterator<Item = &'a str>,
    ) -> Result<ImportReport, ClientError> {
        let request = self.batch(messages).query(&[("import_run", run)]);
        self.read(request).await
    }

    /// Deletes the next messages that a run has added. It is safe to repeat.
    pub async fn undo_import(
        &self,
        run: ImportRun,
        step: &ImportUndoRequest,
    ) -> Result<ImportUndoBody, ClientError> {
        let request = self.authorized(Method::POST, &["v1", "imports", &run.to_string(), "undo"]);
        self.read(request.json(step)).await
    }

    /// Returns a page of the refusals that remain of an undone run.
    pub async fn kept_refusals(
        &self,
        run: ImportRun,
        query: &KeptRefusalsQuery,
    ) -> Result<KeptRefusalsBody, ClientError> {
        let request =
            self.authorized(Method::GET, &["v1", "imports", &run.to_string(), "refusals"]);
        self.read(request.query(query)).await
    }

    /// Returns the runs of imports in the next part of the workspace.
    /// [`ImportRunsBody::add`] joins the pages.
    pub async fn import_runs(&self, query: &ImportsQuery) -> Result<ImportRunsBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "imports"]).query(query)).await
    }

    /// Returns a page of the messages that the runs of a snapshot have added.
    pub async fn import_snapshot(
        &self,
        name: &str,
        query: &ImportsQuery,
    ) -> Result<SnapshotBody, ClientError> {
        let request = self.authorized(Method::GET, &["v1", "import-snapshots", name]);
        self.read(request.query(query)).await
    }

    /// Streams all profiles, interactions, operator facts and safeguards. Each line is an
    /// [`ExportLine`](acquaint_api::profiles::ExportLine).
    pub async fn export(&self, at: &ReadOptions) -> Result<Response, ClientError> {
        self.call(self.authorized(Method::GET, &["v1", "export"]).query(&parameters(at))).await
    }
}
