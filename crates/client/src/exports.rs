//! The export of a whole workspace.

use acquaint_api::{ErrorCode, ReadOptions};
use reqwest::{Method, RequestBuilder, Response};

use crate::client::parameters;
use crate::{Client, ClientError};

impl Client {
    /// Streams all profiles, interactions and operator facts. Each line is an
    /// [`ExportLine`](acquaint_api::profiles::ExportLine). A copy for a restore needs
    /// [`export_with_safeguards`](Self::export_with_safeguards).
    pub async fn export(&self, at: &ReadOptions) -> Result<Response, ClientError> {
        self.call(self.export_request(at)).await
    }

    /// Streams the same lines and the safeguards. The member `fact` of a line is then an
    /// [`ExportedFact`](acquaint_api::ExportedFact).
    pub async fn export_with_safeguards(&self, at: &ReadOptions) -> Result<Response, ClientError> {
        match self.call(self.export_request(at).query(&[("safeguards", true)])).await {
            // A node up to 0.2.0 rejects the parameter, and exports all that it has without it.
            Err(ClientError::Refused {
                code: Some(ErrorCode::InvalidRequest), message, ..
            }) if message.contains("unknown field `safeguards`") => self.export(at).await,
            answer => answer,
        }
    }

    fn export_request(&self, at: &ReadOptions) -> RequestBuilder {
        self.authorized(Method::GET, &["v1", "export"]).query(&parameters(at))
    }
}
