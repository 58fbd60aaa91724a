//! Segments: their list, and one of them with its members.

pub(crate) mod computed;
mod draft;
mod form;
mod reason;

use acquaint_api::experience::{
    MEMBERS_CSV_HEADER, MembersQuery, PersonaBody, SegmentBody, SegmentMemberBody, SegmentRequest,
    SegmentState,
};
use acquaint_api::limits::MEMBERS_PAGE_MAX;
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use acquaint_context::clean;
use maud::{Markup, html};
use serde_json::Value;

use super::decision::read_options;
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{
    Url, card, counted, empty, heading, hidden, members, more, problem, spaced, terms, text,
};
use draft::words::{length_words, sentence};
pub(super) use form::{edit, form};
pub(crate) use form::{save_segment, unsaved_segment};
pub(super) use reason::membership;

/// The members in a file, which the console holds in memory.
const FILE_MEMBERS_MAX: u64 = 50_000;
/// The field that asks for the members without the segment's consent too.
const ALL: &str = "all";
/// The most frequent names of each fact of a persona.
const TYPICAL_MAX: usize = 3;
/// The characters of a condition in words, except in the list.
const SENTENCE_CHARS_MAX: usize = 20_000;

type Outcome<T> = Result<T, ServiceError>;

pub(super) async fn list(service: &dyn Service, viewer: &Viewer, fields: &Fields) -> Outcome<Page> {
    let mut segments = service.segments(&read_options(fields)).await?.segments;
    segments.sort_by_key(|one| one.state == SegmentState::Disabled);
    let content = html! {
        .outcome {
            (heading("Segments", "Customers enter and leave as they act, and as time passes."))
            .actions {
                a.button href=(Url::of("/computed")) { "Computed traits" }
                a.button.primary href=(Url::of("/segment")) {
                    @if viewer.may_define() { "New segment" } @else { "Try a condition" }
                }
            }
        }
        @if segments.is_empty() { (empty("There is no segment that you may read.")) }
        ul.card.rows {
            @for one in &segments {
                @let url = Url::segment(&one.name, "");
                li {
                    .what {
                        a.name href=(url) { (spaced(&one.name)) } p { (text(&one.says)) }
                        small { (text(&sentence(&one.when))) }
                    }
                    @if let Some(done) = one.building {
                        span.badge.warn { "counting, " (done / 10) " %" }
                    }
                    @if one.state != SegmentState::Disabled {
                        a.number href=(url) { (counted(one.total, "customer")) }
                    } @else {
                        span.badge { "disabled" }
                        @if viewer.may_define() { (button(one, "enable", "Enable")) }
                    }
                }
            }
        }
    };
    Ok(Area::Segments.page("Segments", content))
}

pub(super) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    name: &str,
    fields: &Fields,
) -> Outcome<Page> {
    let at = read_options(fields);
    let segment = service.segment(name, &at).await?;
    let all = fields.get(ALL).is_some();
    let (mut listed, mut typical) = (empty("The segment is disabled."), html! {});
    if segment.state != SegmentState::Disabled {
        let query = MembersQuery { page: fields.text("page"), limit: None, all };
        let page = service.members(name, &query, &at).await?;
        if query.page.is_none() && page.total > 0 {
            typical = service.persona(name, &at).await.as_ref().map_or_else(problem, persona);
        }
        let next = more(Url::segment(name, "").keeping(fields, &[ALL]), page.next.as_ref());
        listed = html! { (audience(&segment, all)) (members::list(&page, Some(name))) (next) };
    }
    let content = html! {
        (heading(spaced(name), text(&segment.says))) (actions(&segment, viewer, fields))
        (reason::bounds(&segment.bounds))
        .columns { .stack { (definition(&segment)) (typical) } .stack.wide { (listed) } }
    };
    Ok(Area::Segments.page("Segment", content))
}

/// The notice on whether the list and its file have the members without the segment's consent.
fn audience(segment: &SegmentBody, all: bool) -> Markup {
    let Some(purpose) = &segment.trigger.purpose else { return html! {} };
    let url = Url::segment(&segment.name, "");
    html! {
        @if all {
            p.notice.warn {
                "The list and its file also have members without consent to " (spaced(purpose)) ". "
                a href=(url) { "Leave them out" }
            }
        } @else {
            p.notice {
                "The list and its file have only members with consent to " (spaced(purpose)) ". "
                a href=(url.with(ALL, "true")) { "Show all members" }
            }
        }
    }
}

fn actions(segment: &SegmentBody, viewer: &Viewer, fields: &Fields) -> Markup {
    let (name, is_enabled) = (segment.name.as_str(), segment.state != SegmentState::Disabled);
    html! {
        .actions {
            @if is_enabled {
                a.button href=(Url::of("/experience").with("segment", name)) { "Its measures" }
                a.button href=(Url::segment(name, "/members.csv").keeping(fields, &[ALL])) { "Download CSV" }
            }
            @if viewer.may_define() {
                a.button href=(Url::segment(name, "/edit")) { "Edit…" }
                a.button href=(Url::of("/connect/webhooks").with("segment", name)) {
                    "Tell another system…"
                }
                @if is_enabled { (button(segment, "disable", "Disable")) }
                @else { (button(segment, "enable", "Enable")) }
                details.opens {
                    summary.button { "Delete…" }
                    (button(segment, "delete", "Delete the definition for good"))
                }
            }
        }
    }
}

fn button(segment: &SegmentBody, change: &str, label: &str) -> Markup {
    html! {
        form method="post" action=(Url::segment(&segment.name, "")) {
            (hidden("change", change)) button { (label) }
        }
    }
}

/// A whole condition as a sentence.
fn read_back(when: &Value) -> Markup {
    html! { (clean(&sentence(when), SENTENCE_CHARS_MAX)) }
}

fn definition(segment: &SegmentBody) -> Markup {
    let trigger = &segment.trigger;
    let content = html! {
        p { (read_back(&segment.when)) }
        p.quiet {
            "Connected systems are told when a customer enters or leaves"
            @if trigger.once { ", only for the first entry" }
            @if let Some(pause) = &trigger.cooldown { ", at most once in " (length_words(pause)) }
            @if let Some(purpose) = &trigger.purpose { ", only with consent to " (spaced(purpose)) }
            @if trigger.backfill { ", also for stored history" }
            "."
        }
    };
    card("Definition", content)
}

fn persona(persona: &PersonaBody) -> Markup {
    let PersonaBody { channels, categories, friction, answers, .. } = persona;
    let facts = [
        ("Channels", channels),
        ("Categories", categories),
        ("Problems", friction),
        ("Answers", answers),
    ];
    let content = html! {
        dl {
            @for (label, counts) in facts.into_iter().filter(|(_, counts)| !counts.is_empty()) {
                @let words = if label == "Channels" { terms::channel } else { typical_words };
                @let names = counts.iter().take(TYPICAL_MAX).map(|one| words(&one.name));
                dt { (label) } dd { (text(&Vec::from_iter(names).join(", "))) }
            }
        }
        small { "The most frequent first, among " (counted(persona.sample, "member")) "." }
    };
    card("Typical of them", content)
}

/// A name of a persona, such as `csat neutral` or `low_csat`.
fn typical_words(name: &str) -> String {
    match name.split_once(' ') {
        Some(("nps", answer)) => answer.to_owned(),
        Some(("csat", answer)) => answer.replace("neutral", "neutral on satisfaction"),
        Some(("ces", "neutral")) => "neutral on effort".to_owned(),
        Some(("ces", answer)) => format!("found it {answer}"),
        _ => name.replace("low_csat", "low satisfaction").replace('_', " "),
    }
}

pub(super) async fn change(service: &dyn Service, name: &str, form: &Fields) -> Outcome<Url> {
    let next = match form.get("change") {
        Some("delete") => {
            service.delete_segment(name).await?;
            Url::of("/segments")
        }
        Some(change @ ("enable" | "disable")) => {
            let request =
                SegmentRequest { enabled: Some(change == "enable"), ..Default::default() };
            service.put_segment(name, &request).await?;
            Url::segment(name, "")
        }
        _ => return Err(Fields::invalid("change")),
    };
    Ok(next.with("stated", name))
}

/// The list of members as CSV. A file has no place for a mark, so an incomplete one is an error.
pub(crate) async fn members_file(
    service: &dyn Service,
    name: &str,
    fields: &Fields,
) -> Outcome<String> {
    let refuse = |code, reason: &str| {
        Err(ServiceError::refused(code, format!("cannot write the file: {reason}")))
    };
    let mut file = MEMBERS_CSV_HEADER.to_owned();
    let all = fields.get(ALL).is_some();
    let mut query = MembersQuery { limit: Some(MEMBERS_PAGE_MAX), page: None, all };
    loop {
        let page = service.members(name, &query, &ReadOptions::default()).await?;
        if page.building.is_some() {
            return refuse(ErrorCode::Unavailable, "the node is still evaluating customers");
        }
        if page.total > FILE_MEMBERS_MAX {
            let advice = "use `acquaint segment members --csv`";
            return refuse(
                ErrorCode::TooLarge,
                &format!("the members exceed limit {FILE_MEMBERS_MAX}; {advice}"),
            );
        }
        file.extend(page.members.iter().map(SegmentMemberBody::csv_line));
        query.page = page.next;
        if query.page.is_none() {
            return Ok(file);
        }
    }
}
