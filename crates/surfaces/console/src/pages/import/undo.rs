//! The undo of an import, step by step, and the refusals that stay.

use acquaint_api::imports::{ImportRun, ImportUndoRequest, KeptRefusalsQuery};
use acquaint_api::{Service, ServiceError};
use maud::{Markup, html};

use super::frame;
use crate::Viewer;
use crate::request::Fields;
use crate::response::Response;
use crate::view::{Url, card, counted, hidden, identifier, minute, more, spaced};

const REFUSALS_STAY: &str = "Refusals of a consent stay, until the customer agrees again.";

fn address(path: &'static str, run: ImportRun) -> Url {
    Url::of(path).with("run", run.to_string().as_str())
}

/// The link to the undo, which a viewer without the scope can pass on.
pub(super) fn offer(viewer: &Viewer, run: ImportRun) -> Markup {
    let url = address("/import/undo", run);
    html! {
        @if viewer.may(&["erase"]) {
            a.button href=(url) { "Undo…" }
        } @else {
            "To undo it, send " a href=(url) { "this link" } " to a colleague who may erase."
        }
    }
}

fn page(viewer: &Viewer, run: ImportRun, title: &str, content: Markup) -> Response {
    let form = html! {
        form.import.stack method="post" action=(Url::of("/import/undo")) data-steps {
            (hidden("run", run.to_string())) (frame::step(card(title, content)))
        }
    };
    frame::page(viewer, "Undo an import", "You can import the file again afterwards.", form)
}

pub(super) fn confirm(viewer: &Viewer, fields: &Fields) -> Result<Response, ServiceError> {
    let content = html! {
        p {
            "Its customers, traits, orders and merges go, and so do the consents that it granted. "
            "What was there before stays. So does what a later import has stated too."
        }
        p { (REFUSALS_STAY) " A segment of the list stays, without these customers." }
        .actions { button.primary { "Undo the import" } }
    };
    Ok(page(viewer, fields.required("run")?, "Delete all that this import has added?", content))
}

/// Takes one step.
pub(super) async fn step(
    service: &dyn Service,
    viewer: &Viewer,
    form: &Fields,
) -> Result<Response, ServiceError> {
    let run = form.required("run")?;
    let deleted: u64 = form.optional("deleted")?.unwrap_or_default();
    let shared: u64 = form.optional("shared")?.unwrap_or_default();
    let request = ImportUndoRequest { dry_run: false, page: form.text("page") };
    let step = service.undo_import(run, &request).await?;
    let deleted = deleted.saturating_add(step.messages);
    let shared = shared.saturating_add(step.shared);
    let title = match (&step.next, deleted.max(shared)) {
        (Some(_), _) => "The undo is under way",
        (None, 0) => "Nothing of this import is stored here",
        (None, _) => "The import is undone",
    };
    let content = html! {
        p { (counted(deleted, "record")) " deleted. A row can have several." }
        @if shared > 0 { p { (counted(shared, "record")) " kept for other imports." } }
        .actions {
            @if let Some(next) = &step.next {
                (hidden("page", next)) (hidden("deleted", deleted)) (hidden("shared", shared))
                (frame::continuation(Some(0)))
            } @else {
                a.button href=(address("/import/refusals", run)) { "Show the refusals that stay" }
                a.button href=(Url::of("/import")) { "Import a list" }
            }
        }
    };
    Ok(page(viewer, run, title, content))
}

pub(super) async fn refusals(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Response, ServiceError> {
    let (run, query) = (fields.required("run")?, KeptRefusalsQuery { page: fields.text("page") });
    let found = service.kept_refusals(run, &query).await?;
    let content = html! {
        ul #items .card.rows {
            @for refusal in &found.refusals {
                li {
                    .wide {
                        @if let Some(key) = &refusal.key { (identifier(key)) }
                        @else { "A customer" }
                    }
                    div { (spaced(&refusal.purpose)) }
                    .quiet { (minute(&refusal.time)) }
                }
            }
            @if found.refusals.is_empty() && found.next.is_none() {
                li.quiet { @if query.page.is_some() { "No more." } @else { "There are none." } }
            }
        }
        (more(address("/import/refusals", run), found.next.as_ref()))
    };
    Ok(frame::page(viewer, "Refusals of an undone import", REFUSALS_STAY, content))
}
