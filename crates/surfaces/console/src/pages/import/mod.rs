//! The import of a list.
//!
//! ```text
//! file ─► questions ─► preview ─► start ─► continue … ─► result ─► rejected rows, undo
//! ```
//!
//! One form has the file, the answers and the progress, and is sent with each step. A node keeps
//! nothing between them: see [`acquaint_import::upload`].

mod answers;
mod effect;
mod form;
mod frame;
mod review;
mod runs;
mod transfer;
mod undo;

use acquaint_api::{ErrorCode, Service, ServiceError};
use acquaint_import::upload::{List, Upload};
use bytes::Bytes;
use http::HeaderMap;
use http::header::CONTENT_TYPE;

use crate::request::{Fields, ImportStep};
use crate::response::{self, Response};
use crate::{Session, Viewer};

pub use form::UPLOAD_BYTES_MAX;

/// The parts of a request that only an import reads.
pub(crate) struct Request {
    media_type: String,
    /// The form with the file.
    pub(crate) body: Bytes,
}

impl Request {
    pub(crate) fn of(headers: &HeaderMap) -> Self {
        let media_type = headers.get(CONTENT_TYPE).and_then(|value| value.to_str().ok());
        Self { media_type: media_type.unwrap_or_default().to_owned(), body: Bytes::new() }
    }

    pub(crate) async fn respond(
        &self,
        step: ImportStep,
        Session { service, viewer }: &Session,
        fields: &Fields,
    ) -> Result<Response, ServiceError> {
        let service = service.as_ref();
        let scope = match step {
            ImportStep::Choose | ImportStep::Upload => "ingest",
            ImportStep::Runs
            | ImportStep::ConfirmUndo
            | ImportStep::Undo
            | ImportStep::Refusals => "erase",
        };
        if !viewer.may(&[scope]) {
            let message = format!("the token lacks the scope `{scope}`");
            return Err(ServiceError::refused(ErrorCode::Forbidden, message));
        }
        match step {
            ImportStep::Choose => Ok(frame::with_file(viewer, runs::offer(viewer))),
            ImportStep::Runs => runs::list(service, viewer, fields).await,
            ImportStep::Upload => self.upload(service, viewer).await,
            ImportStep::ConfirmUndo => undo::confirm(viewer, fields),
            ImportStep::Undo => undo::step(service, viewer, fields).await,
            ImportStep::Refusals => undo::refusals(service, viewer, fields).await,
        }
    }

    async fn upload(
        &self,
        service: &dyn Service,
        viewer: &Viewer,
    ) -> Result<Response, ServiceError> {
        let form::Form { name, bytes, fields } = form::read(&self.media_type, &self.body).await?;
        let (answers, mut problems) = answers::read(&fields)?;
        let list = fields.get("list").map(List::named).transpose().unwrap_or_else(|problem| {
            problems.push(problem);
            None
        });
        let owner = format!("{} {}", viewer.workspace, viewer.name);
        let upload = Upload { owner, name, bytes, answers, list };
        match fields.get("do") {
            Some("start") if problems.is_empty() => {
                match transfer::Run::start(service, &upload, &fields).await {
                    Ok(run) => {
                        return Ok(frame::with_file(viewer, run.view(viewer, &upload, None)));
                    }
                    Err(error) => problems.push(format!("nothing is imported yet: {error}")),
                }
            }
            Some("continue") => {
                let mut run = transfer::Run::of_form(&fields)?;
                let error = upload.send(service, run.id, &mut run.progress).await.err();
                return Ok(frame::with_file(viewer, run.view(viewer, &upload, error)));
            }
            Some("rejects") => {
                let rows = upload.rejected_rows(transfer::Run::of_form(&fields)?.progress).await?;
                return Ok(response::csv(rows));
            }
            _ => {}
        }
        let review = upload.review(service).await;
        Ok(frame::with_file(viewer, review::view(viewer, &upload, review, &problems)))
    }
}
