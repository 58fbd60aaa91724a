//! The calls for the runs of imports.

use acquaint_api::imports::{
    ImportReport, ImportRun, ImportUndoBody, ImportUndoRequest, KeptRefusalsBody, KeptRefusalsQuery,
};
use reqwest::Method;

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
}
