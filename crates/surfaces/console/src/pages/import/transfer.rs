//! An import that has begun: its progress, its result and its rejected rows.

use std::cmp::Reverse;

use acquaint_api::experience::SegmentRequest;
use acquaint_api::imports::ImportRun;
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use acquaint_import::snapshot::Removed;
use acquaint_import::upload::{List, Progress, Upload};
use maud::{Markup, html};

use super::frame::{continuation, figures};
use super::{answers, undo};
use crate::Viewer;
use crate::request::Fields;
use crate::view::{Url, card, counted, hidden, number, problem, sentence, spaced};

const CAUSES_SHOWN: usize = 20;
const LINES_SHOWN: usize = 5;
const RETRY_SECONDS: u64 = 3;

/// A run with its state.
pub(super) struct Run {
    pub(super) id: ImportRun,
    pub(super) progress: Progress,
}

impl Run {
    /// Begins the run of a preview. It sends no row, so the viewer has the id before it is needed.
    pub(super) async fn start(
        service: &dyn Service,
        upload: &Upload,
        form: &Fields,
    ) -> Result<Self, ServiceError> {
        let progress = form.required("progress")?;
        upload.confirm(&progress).await?;
        if let Some(list) = &upload.list {
            define_segment(service, list).await?;
        }
        Ok(Self { id: ImportRun::random(), progress })
    }

    pub(super) fn of_form(form: &Fields) -> Result<Self, ServiceError> {
        let mut progress: Progress = form.required("progress")?;
        progress.is_uncertain |= form.get("repeated").is_some();
        Ok(Self { id: form.required("run")?, progress })
    }

    pub(super) fn view(
        &self,
        viewer: &Viewer,
        upload: &Upload,
        error: Option<ServiceError>,
    ) -> Markup {
        let progress = &self.progress;
        let wait = match &error {
            None => Some(0),
            Some(error) if error.is_retryable() => {
                Some(error.retry_after().map_or(RETRY_SECONDS, |wait| wait.as_secs().max(1)))
            }
            Some(_) => None,
        };
        let title = match progress.is_complete {
            true => "The import is complete".to_owned(),
            false => {
                format!("{} of {} done", number(progress.done()), number(progress.rows.into()))
            }
        };
        let state = html! {
            @if !progress.is_complete {
                progress aria-label="Progress" value=(progress.done()) max=(progress.rows) {}
            }
            @if let Some(error) = &error { (problem(error)) }
            (outcome(progress))
            .actions {
                @if !progress.is_complete { (continuation(wait)) }
                @if let Some(list) = &upload.list {
                    (hidden("list", list.name()))
                    a.button.at-rest href=(Url::segment(list.name(), "")) {
                        span { "Open the segment " (spaced(list.name())) }
                    }
                }
                span.at-rest { (undo::offer(viewer, self.id)) }
            }
        };
        html! {
            (hidden("run", self.id.to_string()))
            (hidden("progress", serde_json::json!(progress).to_string()))
            (hidden("repeated", ""))
            (answers::fixed(&upload.answers))
            (card(title, state))
            @if progress.rejected > 0 { (card("Rejected rows", rejects(progress))) }
        }
    }
}

/// Creates the segment of a list. A later import with the same name adds to it.
async fn define_segment(service: &dyn Service, list: &List) -> Result<(), ServiceError> {
    let (name, when) = (list.name(), list.condition());
    let known = service.segments(&ReadOptions::default()).await?.segments;
    match known.iter().find(|one| one.name == name) {
        Some(segment) if segment.when == when => Ok(()),
        Some(_) => {
            let message = format!("the segment `{name}` exists, so choose another name");
            Err(ServiceError::refused(ErrorCode::InvalidRequest, message))
        }
        None => {
            let says = Some("On an imported list".to_owned());
            let request = SegmentRequest { says, when: Some(when), ..SegmentRequest::default() };
            service.put_segment(name, &request).await.map(drop)
        }
    }
}

fn outcome(progress: &Progress) -> Markup {
    let mut counts = vec![
        ("Imported", progress.accepted.into()),
        ("Already there", u64::from(progress.duplicate) + u64::from(progress.unchanged)),
        ("Rejected", progress.rejected.into()),
    ];
    if progress.retried > 0 {
        counts.insert(1, ("Stored before an interruption", progress.retried.into()));
    }
    if progress.erased > 0 {
        counts.push(("Of erased people", progress.erased.into()));
    }
    if let Some(removed) = &progress.removed {
        counts.push(("Traits cleared", removed.traits_cleared));
    }
    let of_removals = progress.removed.iter().flat_map(Removed::warnings);
    html! {
        (figures(&counts))
        @for (note, count, line) in progress.notes() {
            p.notice { (sentence(note)) " " (counted(count, "time")) ", first in line " (line) "." }
        }
        @for warning in of_removals { p.notice.warn { (sentence(&warning)) } }
        @if progress.unmarked > 0 {
            p.notice.warn { "Some rows cannot be undone, because the key is public." }
        }
    }
}

fn rejects(progress: &Progress) -> Markup {
    let mut causes = Vec::from_iter(&progress.causes);
    causes.sort_by_key(|cause| (Reverse(cause.lines.len()), cause.lines.first()));
    html! {
        ul.rows {
            @for cause in causes.iter().take(CAUSES_SHOWN) {
                @let first = cause.lines.iter().take(LINES_SHOWN);
                @let shown = Vec::from_iter(first.map(u64::to_string));
                @let more = (cause.lines.len() - shown.len()) as u64;
                li {
                    .wide { (sentence(&cause.text)) }
                    .quiet {
                        @if shown.len() == 1 { "Line " } @else { "Lines " } (shown.join(", "))
                        @if more > 0 { " and " (number(more)) " more" }
                    }
                }
            }
        }
        p.quiet { "The download has all rejected rows with their reasons. Correct and import it." }
        .actions.at-rest {
            button name="do" value="rejects" formaction=(Url::of("/import/rejected.csv"))
                data-downloads="rejected.csv" { "Download the rejected rows" }
        }
    }
}
