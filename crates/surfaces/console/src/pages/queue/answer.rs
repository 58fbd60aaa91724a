//! The form that takes a task off a queue. It stores a statement, and sends nothing to anybody.

use acquaint_api::experience::{QueueEntryBody, TaskKind};
use acquaint_api::profiles::StatementRequest;
use acquaint_api::story::MatterKind;
use acquaint_api::{Service, ServiceError};
use acquaint_context::{closing_statement, statement};
use maud::{Markup, html};
use serde_json::json;

use super::opt_outs;
use crate::pages::statement::{CHARS_MAX, state};
use crate::request::Fields;
use crate::view::{Url, hidden, text};

/// The fields that name a page of a queue.
const PLACE: [&str; 2] = ["name", "page"];

/// The hidden fields that lead back to this page.
pub(super) fn place(fields: &Fields) -> Markup {
    html! { @for name in PLACE { (hidden(name, fields.get(name).unwrap_or_default())) } }
}

pub(super) fn form(entry: &QueueEntryBody, fields: &Fields) -> Markup {
    let is_promise = entry.kind == TaskKind::Promise;
    let (opener, label, action) = match is_promise {
        true => ("Close…", "Outcome (optional)", "Mark as kept"),
        false => ("Record an answer…", "Your answer", "Mark as answered"),
    };
    html! {
        details.opens {
            summary.button {
                (opener)
                @if let Some(name) = &entry.customer.name { span.unseen { " " (text(name)) } }
            }
            form.stack method="post" action=(Url::of("/queue")) {
                (place(fields))
                (hidden("customer", &entry.customer.id)) (hidden("kind", entry.kind.as_str()))
                (hidden("channel", &entry.channel))
                // As JSON, because a browser changes the line breaks in a field.
                (hidden("id", json!(entry.id).to_string()))
                .controls {
                    label.wide {
                        (label) input name="text" maxlength=(CHARS_MAX) required[!is_promise];
                    }
                    button.primary { (action) }
                }
                small { "This adds to the customer's history. It sends them nothing." }
            }
        }
    }
}

/// The notice after the form.
pub(super) fn outcome(fields: &Fields) -> Markup {
    let message = match fields.get("saved") {
        Some("promise") => "The promise is marked as kept.",
        Some("refusal") => "The refusal is recorded.",
        Some("review") => "The review is recorded.",
        Some(_) => "The answer is recorded.",
        None => return html! {},
    };
    html! { p.notice.good tabindex="-1" autofocus { (message) } }
}

pub(crate) async fn store(service: &dyn Service, form: &Fields) -> Result<Url, ServiceError> {
    let customer: String = form.required("customer")?;
    let statements = match opt_outs::read(service, &customer, form).await? {
        Some(statements) => statements,
        None => vec![read(form)?],
    };
    // All are stored under one customer, so the position of the last includes the others.
    let mut position = String::new();
    for statement in statements {
        position = state(service, &customer, statement).await?;
    }
    let page = Url::of("/queue").keeping(form, &PLACE);
    Ok(page.with("saved", form.get("kind")).with("after", position.as_str()))
}

fn read(form: &Fields) -> Result<StatementRequest, ServiceError> {
    let kind = serde_json::from_value(form.get("kind").into());
    let kind = kind.map_err(|_| Fields::invalid("kind"))?;
    let id: serde_json::Value = form.required("id")?;
    let reply = |event, id_name: &str| {
        let text: String = form.required("text")?;
        Ok(statement(event, json!({id_name: id, "from": "agent", "text": text})))
    };
    match (kind, id.as_str()) {
        (TaskKind::Promise, Some(id)) => {
            Ok(closing_statement(MatterKind::Promise, id, form.get("text")))
        }
        (TaskKind::Ticket, Some(_)) => reply("Ticket Replied", "ticket_id"),
        (TaskKind::Promise | TaskKind::Ticket, None) => Err(Fields::invalid("id")),
        // Without an id, a reply answers the requests on its own channel.
        (TaskKind::Conversation, None) => {
            let channel = Some(form.required("channel")?);
            Ok(StatementRequest { channel, ..reply("Message Sent", "conversation_id")? })
        }
        (TaskKind::Conversation | TaskKind::Survey, _) => reply("Message Sent", "conversation_id"),
    }
}
