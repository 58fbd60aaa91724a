//! The merges of the workspace, the doubtful ones first, and the history of merges and splits.

use acquaint_api::changes::{ChangeCause, ChangeKind};
use acquaint_api::review::{MergeBody, MergedProfileBody, MergesQuery};
use acquaint_api::{Service, ServiceError};
use maud::{Markup, html};

use super::decision::{self, Decisions};
use super::{identity, review};
use crate::Viewer;
use crate::layout::Page;
use crate::request::Fields;
use crate::view::{Url, identifier, minute, text};

/// The empty pages of the API that one page of the console reads past, at most.
const EMPTY_PAGES_MAX: usize = 8;

pub(super) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let recent = fields.get("recent").map(|_| true);
    let at = decision::read_options(fields);
    let mut query = MergesQuery { limit: None, page: fields.text("page"), recent };
    let mut page = service.merges(&query, &at).await?;
    for _ in 0..EMPTY_PAGES_MAX {
        if !page.merges.is_empty() || page.next.is_none() {
            break;
        }
        query.page = page.next;
        page = service.merges(&query, &at).await?;
    }
    let decisions =
        Decisions { viewer, back: Url::of("/review/merges").keeping(fields, &["recent"]) };
    let items = html! { @for one in &page.merges { (merge(one, &decisions)) } };
    let (title, about) = match recent {
        Some(_) => ("History", "Recent merges and splits of profiles, latest first."),
        None => (
            "Merges",
            "How identifiers came to their customers. The doubtful merges come first: with a \
             different name, with a guest, or through a shared thing.",
        ),
    };
    Ok(review::framed(title, about, review::list(decisions, fields, items, page.next)))
}

/// A merge or a split, with its next step.
pub(super) fn merge(merge: &MergeBody, decisions: &Decisions<'_>) -> Markup {
    let cause = match merge.cause {
        ChangeCause::Message => "by a message",
        ChangeCause::Fact => "by a decision",
        ChangeCause::Undo => "by an undo",
        ChangeCause::Retraction => "by messages that were taken back",
        ChangeCause::Rules => "by other rules",
        _ => "by an earlier change",
    };
    let side = |label: &str, profiles: &[MergedProfileBody]| {
        html! {
            .wide {
                small { (label) @if merge.truncated { ", in part" } }
                @for MergedProfileBody { id, key } in profiles {
                    @let name = identifier(key.as_ref().unwrap_or(id));
                    p { a href=(Url::customer(id, "/identity")) { (name) } }
                }
            }
        }
    };
    let is_plain = merge.kind == ChangeKind::Merged && merge.doubts.is_empty();
    let tone = if is_plain { "good" } else { "warn" };
    html! {
        li {
            div {
                span.badge.(tone) { (merge.kind.as_str()) } " " (cause)
                @for doubt in &merge.doubts { ", " strong { (doubt.says()) } }
                @if let Some([own, other]) = &merge.names {
                    small { (text(own)) " and " (text(other)) }
                }
                @if let (Some(time), None) = (&merge.time, &merge.link) { small { (minute(time)) } }
            }
            (side("Before", &merge.old)) (side("After", &merge.new))
            .actions { (next_step(merge, decisions)) }
            @if let Some(link) = &merge.link {
                .reason {
                    p {
                        (identity::rule(&link.rule))
                        @if let Some(asset) = &link.through { ": " (identifier(asset)) }
                    }
                    (identity::since(link))
                }
            }
        }
    }
}

/// The separation of a merge in force, or the report about two customers who were one.
fn next_step(merge: &MergeBody, decisions: &Decisions<'_>) -> Markup {
    html! {
        @if let Some([a, b]) = &merge.keys {
            (decisions.offer("Separate…", "never_link", &[a.as_str(), b.as_str()]))
        } @else if let Some([a, b]) = &merge.separated {
            (decisions.report([Some(a.as_str()), Some(b.as_str())]))
        }
    }
}
