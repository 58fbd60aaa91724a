//! The review of likely duplicates: two profiles side by side, with the parts of their score.

use acquaint_api::review::duplicates::{DuplicateBody, DuplicatesQuery, MatchPartBody};
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use maud::{Markup, html};

use super::decision::Decisions;
use super::review::{framed, list};
use crate::Viewer;
use crate::layout::Page;
use crate::request::Fields;
use crate::view::{Url, identifier, problem, sentence, value};

pub(super) async fn page(
    service: &dyn Service,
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
    html! {
        li {
            @for (side, profile) in pair.profiles.iter().enumerate() {
                div {
                    a href=(Url::customer(&profile.id, "")) { (identifier(&profile.key)) }
                    @for (name, values) in &rows {
                        p {
                            @if values[side].is_empty() { "No " (name.replace('_', " ")) }
                            @else if values[0] == values[1] { (value(&values[side].into())) }
                            @else { mark { (value(&values[side].into())) } }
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
                (arguments("For one person", pair.parts.iter().filter(|part| part.weight > 0.0)))
                (arguments("Against", pair.parts.iter().filter(|part| part.weight < 0.0)))
            }
        }
    }
}

/// Parts of a score in words, the strongest first.
fn arguments<'a>(label: &str, parts: impl Iterator<Item = &'a MatchPartBody>) -> Markup {
    let mut parts = Vec::from_iter(parts);
    parts.sort_by(|one, other| other.weight.abs().total_cmp(&one.weight.abs()));
    let words = Vec::from_iter(parts.into_iter().filter_map(argument));
    html! { @if !words.is_empty() { small { (label) ": " (words.join(", ")) "." } } }
}

fn argument(part: &MatchPartBody) -> Option<String> {
    let field = part.field.replace('_', " ");
    if field == "household" {
        return Some("relatives would share these details, too".to_owned());
    }
    // The prior has no level, and is the same for all pairs.
    Some(match part.level.as_deref()? {
        "equal" => format!("same {field}"),
        "variant" => format!("another form of the {field}"),
        "typo" => format!("same {field} but for a typing error"),
        "partial" => format!("partly the same {field}"),
        level => format!("{level} {field}"),
    })
}
