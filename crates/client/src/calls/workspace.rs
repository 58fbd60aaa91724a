//! The calls that send messages to a workspace, or read much of it.

use acquaint_api::audit::AuditQuery;
use acquaint_api::operations::bodies::*;
use reqwest::{Method, Response};

use crate::client::parameters;
use crate::{Client, ClientError};

impl Client {
    /// Stores messages, each the text of one JSON object. The report has their verdicts in the same
    /// order.
    pub async fn send<'a>(
        &self,
        messages: impl IntoIterator<Item = &'a str>,
    ) -> Result<Report, ClientError> {
        let request = self.batch(messages);
        self.read(request).await
    }

    /// Sends messages like [`send`](Self::send), as a part of a run that can be undone.
    pub async fn send_in_run<'a>(
        &self,
        run: ImportRun,
        messages: impl IntoIterator<Item = &'a str>,
    ) -> Result<Report, ClientError> {
        let request = self.batch(messages).query(&[("import_run", run)]);
        self.read(request).await
    }

    /// Returns a page of the members of a segment: by default those with its consent.
    pub async fn members(
        &self,
        name: &str,
        query: &MembersQuery,
        at: &ReadOptions,
    ) -> Result<MembersBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "segments", name, "members"]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Streams the members of a segment as CSV: those with the consent of its trigger, or `all`.
    pub async fn members_csv(
        &self,
        name: &str,
        all: bool,
        at: &ReadOptions,
    ) -> Result<reqwest::Response, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "segments", name, "members"]);
        let query = MembersQuery { all, ..MembersQuery::default() };
        self.call(call.query(&[("format", "csv")]).query(&query).query(&parameters(at))).await
    }

    /// Returns a page of the entries into segments and the exits from them.
    pub async fn transitions(
        &self,
        query: &TransitionsQuery,
        at: &ReadOptions,
    ) -> Result<TransitionsBody, ClientError> {
        let call = self.authorized(Method::GET, &["v1", "segments", "changes"]);
        self.read(call.query(query).query(&parameters(at))).await
    }

    /// Returns the problems of senders and identifiers that keep customers apart.
    pub async fn doctor(&self) -> Result<DoctorBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "identity", "doctor"])).await
    }

    /// Undoes a whole bulk merge.
    pub async fn undo_merge_run(&self, id: &str) -> Result<MergeRunBody, ClientError> {
        loop {
            let run = self.undo_merge_step(id).await?;
            if run.links == 0 {
                return Ok(run);
            }
        }
    }

    /// Streams all profiles, interactions, operator facts and safeguards. Each line is an
    /// [`ExportLine`].
    pub async fn export(&self, at: &ReadOptions) -> Result<Response, ClientError> {
        self.call(self.authorized(Method::GET, &["v1", "export"]).query(&parameters(at))).await
    }

    /// Streams the identity evidence. Each line is an [`EvidenceLine`].
    pub async fn evidence(&self) -> Result<Response, ClientError> {
        self.call(self.authorized(Method::GET, &["v1", "identity", "evidence"])).await
    }

    /// Streams the audit log. Each line is an [`AuditLine`](acquaint_api::audit::AuditLine).
    pub async fn audit(&self, query: &AuditQuery) -> Result<Response, ClientError> {
        let request = self.authorized(Method::GET, &["v1", "audit"]);
        let given = [
            ("customer", &query.customer),
            ("key", &query.key),
            ("action", &query.action),
            ("from", &query.from),
            ("to", &query.to),
        ];
        self.call(request.query(&given).query(&parameters(&query.at))).await
    }
}
