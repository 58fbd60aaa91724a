//! The step before an import: its questions or its effect, and the fields that change them.

use acquaint_api::ServiceError;
use acquaint_import::upload::{List, Ready, Review, Upload};
use acquaint_import::{Kind, Proposal};
use maud::{Markup, html};

use super::{answers, effect};
use crate::Viewer;
use crate::view::{card, counted, empty, hidden, sentence};

pub(super) fn view(
    viewer: &Viewer,
    upload: &Upload,
    review: Result<Review, ServiceError>,
    problems: &[String],
) -> Markup {
    let update = html! { .actions { button { "Update the preview" } } };
    html! {
        @for problem in problems { p.notice.bad { (sentence(problem)) } }
        @match &review {
            Ok(Review { proposal, warnings, ready: Some(ready) }) => {
                (card("What the import will do", html! {
                    (kind(proposal))
                    (effect::view(&ready.effect, ready.changes.as_ref()))
                    @for warning in warnings { p.notice.warn { (sentence(warning)) } }
                    (start(viewer, upload, proposal, ready))
                }))
            }
            Ok(Review { proposal, .. }) => {
                (card("Questions on this file", html! {
                    (kind(proposal))
                    (answers::questions(&proposal.questions))
                    .actions { button.primary { "Show the effect" } }
                }))
            }
            Err(error) => {
                (card("Not ready to import", html! {
                    p.notice.bad { (sentence(&error.to_string())) }
                }))
            }
        }
        .columns {
            @if let Ok(Review { proposal, .. }) = &review {
                section.card.wider {
                    h2 { "Columns" }
                    p.quiet { "Each with its first value, and what it is imported as." }
                    (answers::columns(proposal)) (update)
                }
            }
            .stack {
                (answers::kept(&upload.answers))
                (card("Settings", html! { (answers::settings()) (update) }))
            }
        }
    }
}

fn kind(proposal: &Proposal) -> Markup {
    html! {
        @if let Some(kind) = proposal.kind {
            p.quiet { "This is a table of " (kind.name()) ": " (kind.row()) "." }
        }
    }
}

fn start(viewer: &Viewer, upload: &Upload, proposal: &Proposal, ready: &Ready) -> Markup {
    if ready.effect.lines == 0 {
        return empty("No row can be imported.");
    }
    let noun = if proposal.kind == Some(Kind::Items) { "order" } else { "row" };
    html! {
        (hidden("progress", serde_json::json!(ready.start).to_string()))
        @if !viewer.may(&["erase"]) {
            p.notice { "Your login cannot undo an import. That needs the right to erase." }
        }
        .controls {
            @if viewer.may_define() && viewer.may(&["profiles:read"]) {
                label.wide {
                    "Segment for these customers" small { "Optional, such as Spring fair." }
                    input name="list" value=[upload.list.as_ref().map(List::name)]
                        maxlength=(List::NAME_CHARS_MAX);
                }
            }
            button.primary name="do" value="start" { "Import " (counted(ready.effect.lines, noun)) }
        }
    }
}
