//! The sources of messages with their verdicts and notes, and the identity doctor.

use acquaint_api::profiles::{FindingBody, FindingCode};
use acquaint_api::tracking::{ConnectorBody, LeftOutBody, RemarkBody, SourceBody};
use acquaint_api::{Service, ServiceError};
use maud::{Markup, html};

use super::decision::Decisions;
use super::merges;
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::view::{
    Url, card, counted, empty, heading, identifier, minute, number, sentence, spaced, table, tabs,
    terms, text, zone_name,
};

/// The terms in findings, each with its words.
const PHRASES: [(&str, &str); 6] = [
    ("an `identityHash` that does not prove the `userId`", "an invalid proof of the login"),
    ("count as public", "count as unverified"),
    ("its key is public", "it is unverified"),
    (" such as `null`", ""),
    ("the identity rules or an operator", "a rule or a decision"),
    ("`anonymous`", "a sender without a key"),
];

fn framed(title: &'static str, about: &str, content: Markup) -> Page {
    let pages = [("Messages", Url::of("/sources")), ("Data check", Url::of("/sources/doctor"))];
    Area::Sources.page(title, html! { (heading("Sources", about)) (tabs(title, &pages)) (content) })
}

pub(super) async fn list(service: &dyn Service) -> Result<Page, ServiceError> {
    let list = service.sources().await?;
    let content = html! {
        @for one in &list.sources { (source(one, &list.left_out)) }
        @if list.sources.is_empty() { (empty("No source has sent a message yet.")) }
        @if list.truncated { p.notice.warn { "There are more sources than this list can hold." } }
    };
    Ok(framed("Messages", "What each of your systems has sent.", content))
}

fn source(source: &SourceBody, left_out: &[LeftOutBody]) -> Markup {
    let name = text(terms::source(&source.name));
    let title = html! { (name) " " span.badge { (terms::trust(&source.trust)) } };
    let reasons = html! {
        @for one in left_out.iter().filter(|one| one.connector == source.name) { (reason(one)) }
    };
    let content = html! {
        (messages(source))
        @if let Some(one) = &source.connector { (connector(one)) }
        @if !reasons.0.is_empty() {
            (table("Left out", &["Left out because", "Times", "Last time"], reasons))
        }
    };
    card(title, content)
}

fn reason(left_out: &LeftOutBody) -> Markup {
    let outcome = match left_out.outcome.as_str() {
        "stored" | "answered" => "part of an event",
        other => other,
    };
    html! {
        tr {
            th scope="row" { span.badge { (outcome) } " " (sentence(&left_out.reason)) }
            td { (number(left_out.count)) }
            td { small { (minute(&left_out.last_seen)) } }
        }
    }
}

fn connector(connector: &ConnectorBody) -> Markup {
    let rows = html! {
        @for events in &connector.events {
            tr {
                th scope="row" {
                    span.badge.bad[events.failure.is_some()] { (spaced(&events.outcome)) }
                }
                td { (number(events.count)) }
                td {
                    @if let Some(failure) = &events.failure { (sentence(failure)) }
                    small { (minute(&events.last_seen)) }
                }
            }
        }
    };
    html! {
        p {
            "Connector " @if let Some(preset) = &connector.preset { "for " (preset) " " }
            "at " code data-url { (connector.url) }
        }
        @if !connector.events.is_empty() {
            (table("Events", &["Outcome", "Events at this server", "Last event"], rows))
        }
    }
}

fn messages(source: &SourceBody) -> Markup {
    let Some(last) = &source.last_seen else { return empty("No message yet.") };
    let verdicts = [
        ("Accepted", source.accepted),
        ("Duplicate", source.duplicate),
        ("Rejected", source.rejected),
    ];
    let remarks = html! {
        @for one in &source.reasons { (remark(html! { span.badge.bad { "rejected" } }, one)) }
        @for one in &source.notes { (remark(html! { span.badge.warn { "note" } }, one)) }
    };
    html! {
        ul.figures {
            @for (label, count) in verdicts { li { small { (label) } strong { (number(count)) } } }
            li.wide { small { "Last message, " (zone_name()) } strong { (minute(last)) } }
        }
        @if !remarks.0.is_empty() {
            (table("Reasons and notes", &["Reason or note", "Messages", "Latest"], remarks))
        }
    }
}

fn remark(badge: Markup, remark: &RemarkBody) -> Markup {
    html! {
        tr {
            th scope="row" { (badge) " " (terms::remark(&remark.kind)) }
            td { (number(remark.messages)) }
            td {
                @for sample in &remark.latest {
                    @if let Some(detail) = &sample.detail { (sentence(detail)) }
                    small {
                        (minute(&sample.received))
                        @if let Some(id) = &sample.message_id { ", message " code { (text(id)) } }
                    }
                }
            }
        }
    }
}

pub(super) async fn doctor(service: &dyn Service, viewer: &Viewer) -> Result<Page, ServiceError> {
    let report = service.doctor().await?;
    let decisions = Decisions { viewer, back: Url::of("/review/merges") };
    let content = html! {
        @for one in &report.warnings {
            p.notice { (sentence(&format!("{} {}", one.message, one.advice))) }
        }
        p.notice.good[report.findings.is_empty()] {
            (counted(report.findings.len() as u64, "finding")) " in "
            @if !report.complete { "a random sample of " }
            (counted(report.identifiers, "identifier")) "."
        }
        @for one in &report.findings { (finding(one, &decisions)) }
    };
    let about = "Doubtful merges, and what keeps customers apart, with a remedy for each.";
    Ok(framed("Data check", about, content))
}

fn finding(finding: &FindingBody, decisions: &Decisions<'_>) -> Markup {
    let (label, advice) = advice(finding.code);
    let content = html! {
        p { (advice) }
        p {
            span.badge.warn { (label) }
            @if finding.merges.is_empty() {
                @for key in &finding.sample_identifiers { " " (identifier(key)) }
            }
        }
        @if !finding.merges.is_empty() {
            ul.rows { @for one in &finding.merges { (merges::merge(one, decisions)) } }
        }
        @match finding.code {
            FindingCode::DoubtfulMerge => {
                p { a href=(Url::of("/review/merges")) { "Review all merges" } }
            }
            FindingCode::KeptApart => {
                p { a href=(Url::of("/review")) { "Review the pairs" } }
            }
            _ => {}
        }
        details {
            summary { "For engineers" }
            dl {
                dt { "Finding" } dd { code { (finding.code.as_str()) } }
                dt { "Remedy" } dd { (sentence(&finding.advice)) }
                @for id in &finding.sample_message_ids {
                    dt { "Message id" } dd { code { (text(id)) } }
                }
            }
        }
    };
    card(terms::finding(&terms::rephrased(&finding.message, &PHRASES)), content)
}

/// The label of a finding, and what someone who writes no code can do about it.
fn advice(code: FindingCode) -> (&'static str, &'static str) {
    match code {
        FindingCode::DoubtfulMerge => (
            "doubtful merge",
            "Most of them are right. If one joins two people, separate them. A report then says \
             who saw their data.",
        ),
        FindingCode::KeptApart => {
            ("kept apart", "Relatives need no change. If a pair is one person, merge the two.")
        }
        FindingCode::MissingIdentifier => (
            "no customer named",
            "Ask an engineer to name the customer in each message, and to send these again.",
        ),
        FindingCode::AnonymousOnly => (
            "unknown visitors",
            "Ask an engineer to report who signs in or orders. Earlier visits then count, too.",
        ),
        FindingCode::LoginAlone => {
            ("no contact details", "Import a list with the email address or phone of each login.")
        }
        FindingCode::NeverLinked => {
            ("never linked", "Import a list that has each of them beside the customer's login.")
        }
        FindingCode::PlaceholderDropped => {
            ("placeholder", "Ask an engineer to leave unknown values out.")
        }
        FindingCode::WrongClock => {
            ("wrong clock", "Ask an engineer to correct the sender's clock or time zone.")
        }
        FindingCode::UnreadableTime => {
            ("unreadable time", "Ask an engineer to correct the format of the times.")
        }
        FindingCode::InvalidIdentityHash => (
            "login not proven",
            "Ask an engineer to check how your website or app proves who is signed in.",
        ),
        FindingCode::ClaimedLink => (
            "unverified link",
            "Ask an engineer to let your server confirm each customer's login and address.",
        ),
        FindingCode::ClaimedFact => (
            "overruled details",
            "Orders need no change. For customers' own edits to count, ask an engineer to let \
             your website or app prove who is signed in.",
        ),
        FindingCode::SharedIdentifier => (
            "shared identifier",
            "Kiosks, staff, families and offices need no change. Otherwise, find the form, till \
             or app that enters one value for everybody, and have it corrected.",
        ),
        FindingCode::SharedAddress => (
            "shared address",
            "Families and offices need no change. If they are one person, merge them under \
             Merge review.",
        ),
        FindingCode::BlockedIdentifier => (
            "blocked identifier",
            "Correct the form or import that sends them. If one belongs to a customer, undo the \
             block under Merge review, or ask an engineer to change the rule.",
        ),
    }
}
