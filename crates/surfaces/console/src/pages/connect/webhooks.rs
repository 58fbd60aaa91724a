//! The list of webhooks, and the form for a new one.

use acquaint_api::changes::{NewWebhookBody, WebhookBody, WebhookSecretBody};
use acquaint_api::experience::SegmentState;
use acquaint_api::limits::WEBHOOK_URL_BYTES_MAX;
use acquaint_api::{ReadOptions, Service, ServiceError};
use maud::{Markup, html};

use super::{framed, invalid, refusal, secret, success};
use crate::Viewer;
use crate::layout::Page;
use crate::request::Fields;
use crate::view::{Url, card, counted, day, empty, options, text};

pub(super) const PATH: &str = "/connect/webhooks";
const ALL_SEGMENTS: &str = "*";

pub(crate) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let known = service.webhooks().await?.webhooks;
    let notice = fields.get("deleted").map(|_| success("The webhook is deleted."));
    // A link can choose the segment, but not the receiver.
    let draft = NewWebhookBody { url: String::new(), ..read(fields) };
    Ok(list(service, viewer, &known, &draft, notice.unwrap_or_default()).await)
}

pub(crate) async fn create(
    service: &dyn Service,
    viewer: &Viewer,
    form: &Fields,
) -> Result<Page, ServiceError> {
    let (known, request) = (service.webhooks().await?.webhooks, read(form));
    // Loading the page of a secret again sends its form again.
    let is_same = |one: &WebhookBody| one.url == request.url && one.segments == request.segments;
    let created = match known.iter().any(is_same) {
        true => Err(invalid("this webhook exists already: its page can give it a new secret")),
        false => service.create_webhook(&request).await,
    };
    Ok(match created {
        Ok(new) => handover(viewer, "The webhook is ready", &new),
        Err(error) => list(service, viewer, &known, &request, refusal(&error)).await,
    })
}

/// The new secret of a webhook.
pub(super) fn handover(viewer: &Viewer, title: &str, new: &WebhookSecretBody) -> Page {
    let usage = html! {
        p {
            "With it, the receiver checks that a message is from you. Any library for Standard "
            "Webhooks can do so. You can send a test on the next page."
        }
    };
    let next = Url::webhook(&new.webhook.id, "");
    framed(viewer, "Webhooks", secret(html! { (title) }, &new.secret, usage, next))
}

/// The state of a webhook, and what it receives.
pub(super) fn description(webhook: &WebhookBody) -> Markup {
    let (tone, state) = match webhook.failing_since {
        _ if webhook.disabled => ("bad", "stopped"),
        Some(_) => ("bad", "failing"),
        None => ("good", "on"),
    };
    html! {
        p { span.badge.(tone) { (state) } " " (text(&topic(&webhook.segments))) }
        small.facts {
            span { "created " (day(&webhook.created)) }
            @if webhook.dead_letters > 0 {
                span { (counted(webhook.dead_letters as u64, "message")) " given up" }
            }
        }
    }
}

fn topic(segments: &[String]) -> String {
    if segments.is_empty() {
        "Every change of a customer".to_owned()
    } else if segments.iter().any(|name| name == ALL_SEGMENTS) {
        "Entries and exits of all segments".to_owned()
    } else {
        format!("Entries and exits of “{}”", segments.join("”, “").replace('_', " "))
    }
}

fn read(form: &Fields) -> NewWebhookBody {
    let segments = Vec::from_iter(form.text("segment"));
    NewWebhookBody { url: form.text("url").unwrap_or_default(), segments }
}

/// The value and the label of each choice. Only a viewer who reads segments gets their names.
async fn topics(service: &dyn Service, chosen: &[String]) -> Vec<(String, String)> {
    let all = service.segments(&ReadOptions::default()).await.unwrap_or_default().segments;
    let mut topics = vec![Vec::new(), vec![ALL_SEGMENTS.to_owned()]];
    let enabled = all.into_iter().filter(|one| one.state != SegmentState::Disabled);
    topics.extend(enabled.map(|one| vec![one.name]));
    if topics.iter().all(|known| known != chosen) {
        topics.push(chosen.to_vec());
    }
    topics.iter().map(|segments| (segments.concat(), topic(segments))).collect()
}

async fn list(
    service: &dyn Service,
    viewer: &Viewer,
    known: &[WebhookBody],
    draft: &NewWebhookBody,
    notice: Markup,
) -> Page {
    let topics = topics(service, &draft.segments).await;
    let topics = topics.iter().map(|(value, label)| (value.as_str(), label.as_str()));
    let chosen = draft.segments.first().map(String::as_str);
    let form = html! {
        p.quiet { "A webhook tells another system about changes, from now on." }
        form.stack method="post" action=(Url::of(PATH)) {
            label {
                "Address of the receiver"
                input type="url" name="url" value=(draft.url) placeholder="https://"
                    maxlength=(WEBHOOK_URL_BYTES_MAX) autocomplete="off" required;
            }
            label { "What it receives" select name="segment" { (options(topics, chosen)) } }
            p { button.primary { "Create the webhook" } }
        }
    };
    let rows = html! {
        @if known.is_empty() { (empty("There is no webhook yet.")) }
        ul.rows.story {
            @for one in known {
                li { .what {
                    a.name href=(Url::webhook(&one.id, "")) translate="no" { (text(&one.url)) }
                    (description(one))
                } }
            }
        }
    };
    let content = html! {
        (notice)
        .columns { (card("New webhook", form)) .wide { (card("All webhooks", rows)) } }
    };
    framed(viewer, "Webhooks", content)
}
