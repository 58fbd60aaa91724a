//! The review of likely duplicates: two profiles side by side, with the parts of their score.

use acquaint_api::review::duplicates::{DuplicateBody, DuplicatesQuery};
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use maud::{Markup, html};

use super::decision::Decisions;
use super::review::{framed, list};
use crate::Viewer;
use crate::layout::Page;
use crate::request::Fields;
use crate::view::{Url, identifier, problem, sentence, text};

pub(super) async fn page(
    service: &impl Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let about =
        "Profiles with similar names, birth dates and addresses, the most likely pair first.";
    let query = DuplicatesQuery { page: fields.text("page"), ..DuplicatesQuery::default() };
    // A strong read would wait for a whole survey after each decision.
    let page = match service.duplicates(&query, &ReadOptions::default()).await {
        // The other queues need no index, so their tabs stay.
        Err(error) if matches!(error.code(), ErrorCode::Unavailable | ErrorCode::TooLarge) => {
            return Ok(framed("Duplicates", about, problem(&error)));
        }
        page => page?,
    };
    let decisions = Decisions { viewer, back: Url::of("/review/duplicates") };
    let items = html! {
        @if page.pending { li { "Pairs of recently changed profiles can be missing." } }
        @for one in &page.pairs { (pair(one, &decisions)) }
    };
    Ok(framed("Duplicates", about, list(decisions, fields, items, page.next)))
}

fn pair(pair: &DuplicateBody, decisions: &Decisions<'_>) -> Markup {
    let (keys, rows) = (pair.profiles.each_ref().map(|profile| profile.key.as_str()), pair.rows());
    let parts: Vec<String> = pair.parts.iter().map(ToString::to_string).collect();
    html! {
        li {
            @for (side, profile) in pair.profiles.iter().enumerate() {
                div {
                    a href=(Url::customer(&profile.id, "")) { (identifier(&profile.key)) }
                    @for (name, values) in &rows {
                        p {
                            @if values[side].is_empty() { "No " (name.replace('_', " ")) }
                            @else if values[0] == values[1] { (text(values[side])) }
                            @else { mark { (text(values[side])) } }
                        }
                    }
                }
            }
            .actions {
                (decisions.offer("Merge…", "must_link", &keys))
                (decisions.offer("Keep apart…", "never_link", &keys))
            }
            .reason {
                p {
                    strong { ((pair.score * 1e4).floor().min(9_999.0) / 1e2) " % likely. " }
                    @if let Some(hold) = &pair.hold { span.badge.warn { "check" } " " (sentence(&hold.detail)) }
                }
                small { "Weights in bits: " (parts.join(", ")) }
            }
        }
    }
}
