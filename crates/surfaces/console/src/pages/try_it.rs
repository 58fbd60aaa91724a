//! A form that sends a message, with its verdict and the live profile of its customer.
//!
//! ```text
//! cursor ─► send ─► page ─► script: wait for changes ─► changes, profile, next cursor ─┐
//!                              ▲──────────────────────────────────────────────────────┘
//! ```
//!
//! The cursor is taken before the message is sent, so the feed includes its change.

use acquaint_api::changes::{ChangeBody, ChangeCursor, ChangesQuery};
use acquaint_api::limits::CHANGES_PAGE_MAX;
use acquaint_api::profiles::ProfileBody;
use acquaint_api::tracking::{Verdict, VerdictKind};
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use jiff::Timestamp;
use maud::{Markup, html};
use serde_json::Value;

use super::customer;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{
    Url, card, cards, empty, heading, identifier, incomplete, problem, sentence, terms,
};

/// The wait of one request for changes. Proxies allow it.
const WAIT_SECONDS: u64 = 20;

/// The label of each example, and the members that follow its `userId`.
const EXAMPLES: [(&str, &str); 4] = [
    (
        "Sign-up",
        r#""type": "identify",
  "traits": {
    "name": "Ada Example",
    "email": "ada@console.example"
  }"#,
    ),
    (
        "Order",
        r#""type": "track",
  "event": "Order Completed",
  "properties": {"revenue": 49.9, "currency": "EUR"}"#,
    ),
    (
        "Preference",
        r#""type": "track",
  "event": "Preference Stated",
  "properties": {"topic": "size", "value": "M"}"#,
    ),
    ("Mistake", r#""type": "track""#),
];

type Outcome<T> = Result<T, ServiceError>;

pub(super) async fn page(service: &dyn Service, fields: &Fields) -> Outcome<Page> {
    let chosen = EXAMPLES.into_iter().find(|(label, _)| Some(*label) == fields.get("example"));
    let (_, members) = chosen.unwrap_or(EXAMPLES[0]);
    let id = Timestamp::now().as_millisecond();
    let message = format!(
        "{{\n  \"messageId\": \"console-{id}\",\n  \"userId\": \"console-example\",\n  \
         {members}\n}}"
    );
    Ok(show(service, &message, html! {}, cursor(service).await).await)
}

pub(super) async fn send(service: &dyn Service, form: &Fields) -> Outcome<Page> {
    let message: String = form.required("message")?;
    let cursor = cursor(service).await;
    let outcome = match service.ingest(&[&message]).await {
        Ok(report) => html! { @for one in &report.verdicts { (verdict(one)) } },
        Err(error) => problem(&error),
    };
    let outcome = html! { #verdict tabindex="-1" autofocus { (outcome) } };
    Ok(show(service, &message, outcome, cursor).await)
}

/// Waits for changes, and returns the parts that the script puts into the page.
pub(super) async fn follow(service: &dyn Service, fields: &Fields) -> Outcome<Page> {
    let key: String = fields.required("key")?;
    let query = ChangesQuery {
        cursor: Some(fields.required("cursor")?),
        limit: Some(CHANGES_PAGE_MAX),
        wait_seconds: WAIT_SECONDS,
        ..ChangesQuery::default()
    };
    let page = service.changes(&query).await?;
    let at = ReadOptions { after: Some(page.position), ..ReadOptions::default() };
    let profile = customer::read(service, &key, at).await;
    let is_own = |one: &&ChangeBody| profile.as_ref().is_ok_and(|own| one.new.contains(&own.id));
    let changes = html! { @for one in page.changes.iter().rev().filter(is_own) { (change(one)) } };
    let content = html! { (feed(&key, &page.cursor, changes)) (watched(&key, &profile)) };
    Ok(Area::Try.page("Changes", content))
}

async fn cursor(service: &dyn Service) -> Outcome<ChangeCursor> {
    Ok(service.changes(&ChangesQuery::default()).await?.cursor)
}

/// The key of the customer of a message.
fn key_of(message: &str) -> Option<String> {
    let message: Value = serde_json::from_str(message).ok()?;
    let members = [("userId", "user_id"), ("anonymousId", "anonymous_id")];
    members.into_iter().find_map(|(name, namespace)| match message.get(name)? {
        Value::String(id) => Some(format!("{namespace}:{id}")),
        Value::Number(id) => Some(format!("{namespace}:{id}")),
        _ => None,
    })
}

async fn show(
    service: &dyn Service,
    message: &str,
    outcome: Markup,
    cursor: Outcome<ChangeCursor>,
) -> Page {
    let key = key_of(message);
    let profile = match &key {
        Some(key) => watched(key, &customer::read(service, key, ReadOptions::default()).await),
        None => card("Profile", empty("The message names no customer.")),
    };
    let about =
        "Send a message and watch its profile change. The message is stored like any other.";
    let content = html! {
        (heading("Try it", about))
        .columns {
            .stack {
                (form(message, outcome))
                @if let Some(key) = &key {
                    (card("Live changes", match &cursor {
                        Ok(cursor) => feed(key, cursor, html! {}),
                        Err(error) => html! { p.quiet { (sentence(&error.to_string())) } },
                    }))
                }
            }
            (profile)
        }
    };
    Area::Try.page("Try it", content)
}

fn form(message: &str, outcome: Markup) -> Markup {
    html! {
        form.card method="post" action=(Url::of("/try")) {
            nav.actions aria-label="Examples" {
                span.quiet { "Examples" }
                @for (label, _) in EXAMPLES {
                    a.button href=(Url::of("/try").with("example", label)) { (label) }
                }
            }
            label {
                "Message"
                textarea name="message" rows="10" spellcheck="false" required { (message) }
            }
            button.primary { "Send" }
            (outcome)
        }
    }
}

fn verdict(verdict: &Verdict) -> Markup {
    let (tone, label, meaning) = match verdict.verdict {
        VerdictKind::Accepted => ("good", "Accepted.", "The message is stored and visible."),
        VerdictKind::Duplicate => ("warn", "Duplicate.", "This message id is stored already."),
        VerdictKind::Rejected => ("bad", "Rejected.", "Nothing was stored."),
    };
    html! {
        p.notice.(tone) {
            strong { (label) } " " (meaning)
            @if let Some(detail) = &verdict.detail { " " (sentence(detail)) }
            @for note in &verdict.notes { " " span.badge.warn { (terms::remark(note.as_str())) } }
        }
    }
}

fn feed(key: &str, cursor: &ChangeCursor, changes: Markup) -> Markup {
    let next = Url::of("/try/changes").with("key", key).with("cursor", cursor.to_string().as_str());
    html! {
        p.quiet { "Changes of this customer appear here, whichever system causes them." }
        ol #feed .rows aria-live="polite" data-follows=(next) { (changes) }
    }
}

fn change(change: &ChangeBody) -> Markup {
    let sections: Vec<&str> = change.sections.iter().map(String::as_str).collect();
    html! { li { span.badge.good { (change.kind.as_str()) } " " (terms::fields(&sections)) } }
}

fn watched(key: &str, profile: &Outcome<ProfileBody>) -> Markup {
    html! {
        #watched .stack {
            @match profile {
                Ok(profile) => {
                    @let url = Url::customer(&profile.id, "");
                    @let link = html! { a href=(url) { (cards::name(profile)) } };
                    (card(link, cards::figures(profile)))
                    (incomplete(&profile.withheld, profile.pending))
                    (cards::traits(profile)) (cards::preferences(profile))
                    (cards::consents(profile)) (cards::identifiers(profile))
                }
                Err(error) if error.code() == ErrorCode::ProfileNotFound => {
                    (card("Profile", html! { p { (identifier(key)) " has no profile yet." } }))
                }
                Err(error) => (problem(error)),
            }
        }
    }
}
