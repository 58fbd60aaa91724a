//! One webhook: its state, its deliveries, and its test.

use acquaint_api::changes::{DeliveryBody, WebhookBody};
use acquaint_api::keys::RotateKeyBody;
use acquaint_api::limits::WEBHOOK_ATTEMPTS_MAX;
use acquaint_api::{ErrorCode, Service, ServiceError};
use maud::{Markup, html};

use super::webhooks::{PATH, description, handover};
use super::{confirmed, framed, success};
use crate::Viewer;
use crate::layout::Page;
use crate::request::Fields;
use crate::view::{Url, card, counted, empty, minute, number, sentence, text, zone_name};

/// The earlier secret signs too for a day.
const ROTATION: RotateKeyBody = RotateKeyBody { overlap_seconds: 86_400 };

pub(crate) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    id: &str,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let notice = fields.get("resumed").map(|_| success("The waiting messages are being sent."));
    show(service, viewer, id, notice.unwrap_or_default()).await
}

pub(crate) async fn test(
    service: &dyn Service,
    viewer: &Viewer,
    id: &str,
) -> Result<Page, ServiceError> {
    let notice = match service.test_webhook(id).await?.error {
        None => success("The receiver has accepted the test."),
        Some(reason) => html! {
            p.notice.bad tabindex="-1" autofocus { "The test has failed. " (sentence(&reason)) }
        },
    };
    show(service, viewer, id, notice).await
}

pub(crate) async fn rotate(
    service: &dyn Service,
    viewer: &Viewer,
    id: &str,
) -> Result<Page, ServiceError> {
    let new = service.rotate_webhook(id, &ROTATION).await?;
    Ok(handover(viewer, "The webhook has a new secret", &new))
}

pub(crate) async fn resume(service: &dyn Service, id: &str) -> Result<Url, ServiceError> {
    service.replay_webhook(id).await?;
    Ok(Url::webhook(id, "").with("resumed", "true"))
}

pub(crate) async fn delete(service: &dyn Service, id: &str) -> Result<Url, ServiceError> {
    service.delete_webhook(id).await?;
    Ok(Url::of(PATH).with("deleted", "true"))
}

async fn show(
    service: &dyn Service,
    viewer: &Viewer,
    id: &str,
    notice: Markup,
) -> Result<Page, ServiceError> {
    let unknown = || ServiceError::refused(ErrorCode::WebhookNotFound, "there is no such webhook");
    let all = service.webhooks().await?.webhooks;
    let webhook = all.into_iter().find(|one| one.id == id).ok_or_else(unknown)?;
    let deliveries = service.webhook_deliveries(id).await?.deliveries;
    let list = html! {
        @if deliveries.is_empty() {
            (empty("Nothing has been sent yet."))
        } @else {
            small {
                "The latest attempts, at most " (WEBHOOK_ATTEMPTS_MAX)
                ". Times are in " (zone_name()) "."
            }
        }
        ul.rows { @for one in &deliveries { (delivery(one)) } }
    };
    let title = html! { span translate="no" { (text(&webhook.url)) } };
    let content = html! {
        (notice)
        (actions(id))
        #webhook .stack {
            (card(title, html! { (description(&webhook)) (trouble(&webhook)) }))
            (card("Deliveries", list))
        }
        label.check hidden {
            input type="checkbox" data-refreshes="webhook" checked; "Show new deliveries"
        }
    };
    Ok(framed(viewer, "Webhooks", content))
}

fn actions(id: &str) -> Markup {
    let rotation = confirmed(
        html! { "New secret…" },
        Url::webhook(id, "/secret"),
        html! { "The present secret keeps working for one more day." },
        "Make a new secret",
    );
    let deletion = confirmed(
        html! { "Delete…" },
        Url::webhook(id, "/delete"),
        html! { "The receiver gets nothing more, not even the messages that are waiting." },
        "Delete the webhook",
    );
    html! {
        .actions {
            form method="post" action=(Url::webhook(id, "")) { button.primary { "Send a test" } }
            (rotation) (deletion)
        }
    }
}

/// The reason why messages do not arrive, with the remedy.
fn trouble(webhook: &WebhookBody) -> Markup {
    html! {
        @if let (Some(since), Some(reason)) = (&webhook.failing_since, &webhook.last_error) {
            p.notice.bad {
                "No change has arrived since " (minute(since)) ". " (sentence(reason))
                @if !webhook.disabled { " A message is given up after 12 hours of attempts." }
            }
        }
        @if webhook.disabled || webhook.dead_letters > 0 {
            form method="post" action=(Url::webhook(&webhook.id, "/resume")) {
                button { @if webhook.disabled { "Start again" } @else { "Send them again" } }
            }
        }
    }
}

fn delivery(one: &DeliveryBody) -> Markup {
    let content = match (one.kind.as_str(), one.changes) {
        ("webhook.test", _) => "Test".to_owned(),
        ("segments.missed", _) => "Notice of missed entries and exits".to_owned(),
        ("segments.changed", 1) => "1 entry or exit".to_owned(),
        ("segments.changed", changes) => format!("{} entries and exits", number(changes)),
        (_, changes) => counted(changes, "change"),
    };
    let (tone, outcome) =
        if one.error.is_none() { ("good", "delivered") } else { ("bad", "failed") };
    html! {
        li {
            .what {
                span.badge.(tone) { (outcome) } " " strong { (content) }
                @if let Some(reason) = &one.error { " " (sentence(reason)) }
            }
            code { (text(&one.id)) }
            small { (minute(&one.time)) }
        }
    }
}
