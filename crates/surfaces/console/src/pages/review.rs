//! The merge review: its frame, the queues of candidates and hubs, and the decisions.

use acquaint_api::profiles::{LookupBody, LookupRequest, ProfileBody};
use acquaint_api::review::{MergeCandidateBody, ReviewQuery};
use acquaint_api::{ReadOptions, Service, ServiceError};
use maud::{Markup, html};

use super::decision::{self, Decisions};
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{
    Url, cards, counted, day, empty, heading, identifier, minute, more, number, tabs, terms, text,
};

/// A page of the review, below its heading and tabs.
pub(super) fn framed(title: &'static str, about: &str, content: Markup) -> Page {
    let pages = [
        ("Duplicates", Url::of("/review/duplicates")),
        ("Merges", Url::of("/review/merges")),
        ("Kept apart", Url::of("/review")),
        ("Shared identifiers", Url::of("/review/hubs")),
        ("Decisions", Url::of("/review/decisions")),
        ("History", Url::of("/review/merges").with("recent", "true")),
        ("What if", Url::of("/review/what-if")),
    ];
    Area::Review
        .page(title, html! { (heading("Merge review", about)) (tabs(title, &pages)) (content) })
}

fn query(fields: &Fields) -> ReviewQuery {
    ReviewQuery { limit: None, page: fields.text("page") }
}

/// A page of a list, after the outcome of the previous decision.
pub(super) fn list(
    decisions: Decisions<'_>,
    fields: &Fields,
    items: Markup,
    next: Option<String>,
) -> Markup {
    html! {
        (decisions.outcome(fields))
        @if items.0.is_empty() && next.is_none() { (empty("There are none.")) }
        ul #items .card.rows { (items) }
        (more(decisions.back, next))
    }
}

pub(super) async fn candidates(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let page = service.merge_candidates(&query(fields), &decision::read_options(fields)).await?;
    let request = LookupRequest {
        keys: page.candidates.iter().flat_map(|one| one.profiles.clone()).collect(),
        fields: Some(vec!["traits".into(), "seen".into()]),
        ..LookupRequest::default()
    };
    let LookupBody { answers } = match request.keys.is_empty() {
        true => LookupBody { answers: Vec::new() },
        false => service.profiles(&request).await?,
    };
    let decisions = Decisions { viewer, back: Url::of("/review") };
    let items = html! {
        @for (one, [a, b]) in page.candidates.iter().zip(answers.as_chunks().0) {
            (candidate(one, [a.profile.as_ref(), b.profile.as_ref()], &decisions))
        }
    };
    let about = "Profiles that some evidence links and a rule keeps apart. They stay apart unless \
                 you merge them.";
    Ok(framed("Kept apart", about, list(decisions, fields, items, page.next)))
}

fn candidate(
    candidate: &MergeCandidateBody,
    profiles: [Option<&ProfileBody>; 2],
    decisions: &Decisions<'_>,
) -> Markup {
    let link = &candidate.refusal;
    let keys = [link.a.as_str(), link.b.as_str()];
    html! {
        li {
            @for ((id, key), profile) in candidate.profiles.iter().zip(keys).zip(profiles) {
                div {
                    a.name href=(Url::customer(id, "/identity")) {
                        (profile.map_or_else(|| text("No single customer"), cards::name))
                    }
                    p { (identifier(key)) }
                    @if let Some(seen) = profile.and_then(|profile| profile.seen.as_ref()) {
                        small {
                            (counted(seen.interactions, "interaction"))
                            @if let Some(last) = &seen.last { ", last on " (day(last)) }
                        }
                    }
                }
            }
            .actions {
                (decisions.offer("Merge…", "must_link", &keys))
                (decisions.offer("Keep apart…", "never_link", &keys))
            }
            .reason {
                p { (terms::explanation(&link.detail)) }
                small {
                    "Seen together on "
                    (decision::evidence(link.days, [&link.first_day, &link.last_day], &[]))
                    @if let Some(asset) = &link.through { " through " (identifier(asset)) }
                }
            }
        }
    }
}

pub(super) async fn hubs(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let page = service.hubs(&query(fields), &decision::read_options(fields)).await?;
    let decisions = Decisions { viewer, back: Url::of("/review/hubs") };
    let items = html! {
        @for hub in &page.hubs {
            li {
                div { a href=(Url::customer(&hub.id, "")) { (identifier(&hub.key)) } }
                div {
                    "Seen with " strong { (number(hub.neighbours.into())) } " "
                    (terms::kinds(&hub.namespace)) ". More than " (hub.limit) " count as shared."
                }
                .actions { (decisions.offer("Block…", "block", &[&hub.key])) }
            }
        }
    };
    let about = "Identifiers that many customers share, such as a kiosk. They link none of them.";
    Ok(framed("Shared identifiers", about, list(decisions, fields, items, page.next)))
}

pub(super) async fn decisions(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let facts = service.facts(&ReadOptions::default()).await?;
    let decisions = Decisions { viewer, back: Url::of("/review/decisions") };
    let items = html! {
        @if facts.truncated { li { "There are later decisions than this list can hold." } }
        @for fact in facts.facts.iter().rev() {
            li {
                div {
                    p { (decision::words(&fact.statement)) }
                    small {
                        (text(&fact.author)) ", " (minute(&fact.time)) ": " (text(&fact.reason))
                    }
                }
                .actions {
                    (decisions.report(decision::separated(&fact.statement)))
                    (decisions.undo(&fact.id))
                }
            }
        }
    };
    let about = "The decisions in force, latest first. Undoing one removes all of its effect.";
    Ok(framed("Decisions", about, list(decisions, fields, items, None)))
}
