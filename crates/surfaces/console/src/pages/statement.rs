//! The forms of a profile: a note, a consent, and the end of a matter.
//!
//! Each stores a statement, and leads to the profile at the position of this write.

use acquaint_api::profiles::{ConsentPurposesQuery, ProfileBody, StatementRequest};
use acquaint_api::story::{MatterBody, MatterKind, MatterState};
use acquaint_api::{ErrorCode, Service, ServiceError};
use acquaint_context::{clean, closing_statement, statement, typed_consent_statement};
use acquaint_profile::same_purpose;
use maud::{Markup, html};
use serde_json::json;

use crate::Viewer;
use crate::request::Fields;
use crate::view::{Url, hidden, options, text};

/// The event and the label of each kind of note.
const NOTES: [(&str, &str); 3] =
    [("Note Added", "Note"), ("Promise Made", "Promise"), ("Ticket Opened", "Ticket")];
/// The characters of a typed text, at most.
pub(super) const CHARS_MAX: usize = 2_000;

/// The forms about one customer. A viewer who may not write gets none.
pub(super) struct Forms<'a> {
    pub(super) viewer: &'a Viewer,
    pub(super) id: &'a str,
}

impl Forms<'_> {
    /// A form that opens from its label.
    fn form(&self, name: &str, label: Markup, content: Markup) -> Markup {
        html! {
            @if self.viewer.may(&["ingest"]) {
                details.opens {
                    summary.button { (label) }
                    form.stack method="post" action=(Url::customer(self.id, "")) {
                        (hidden("form", name)) (content)
                    }
                }
            }
        }
    }

    pub(super) fn note(&self) -> Markup {
        let content = html! {
            label { "Text" textarea.prose name="text" rows="3" maxlength=(CHARS_MAX) required {} }
            .controls {
                label { "Kind" select name="event" { (options(NOTES, None)) } }
                label { "Due (optional)" input type="date" name="due" max="9999-12-31"; }
                button.primary { "Save" }
            }
        };
        self.form("note", html! { "Add a note…" }, content)
    }

    pub(super) fn consent(&self, known: &[String]) -> Markup {
        let content = html! {
            label { "Consent to" input name="purpose" list="purposes" autocomplete="off" required; }
            datalist #purposes {
                @for one in known { option value=(clean(one, CHARS_MAX)) {} }
            }
            .controls {
                label {
                    "The customer"
                    select name="granted" required {
                        (options([("", "…"), ("false", "refuses"), ("true", "agrees")], None))
                    }
                }
                button.primary { "Record" }
            }
        };
        self.form("consent", html! { "Record a consent…" }, content)
    }

    pub(super) fn close(&self, matter: &MatterBody) -> Markup {
        let action = match matter.kind {
            _ if matter.state == MatterState::Closed => return html! {},
            MatterKind::Promise => "Mark as kept",
            MatterKind::Ticket => "Mark as solved",
            MatterKind::Feedback => "Mark as addressed",
        };
        let content = html! {
            (hidden("kind", matter.kind.as_str())) (hidden("id", &matter.id))
            .controls {
                label.wide { "Outcome (optional)" input name="text" maxlength=(CHARS_MAX); }
                button.primary { (action) }
            }
        };
        self.form("close", html! { "Close…" span.unseen { " " (text(&matter.id)) } }, content)
    }
}

/// The purposes that the form of a consent proposes: the customer's own, and then the workspace's.
pub(super) async fn purposes(service: &dyn Service, profile: &ProfileBody) -> Vec<String> {
    let own = Vec::from_iter(profile.consents.iter().flatten().map(|one| one.purpose.clone()));
    // A viewer who may not list them gets no form.
    let known = service.consent_purposes(&ConsentPurposesQuery::default()).await;
    let mut others = known.unwrap_or_default().purposes;
    others.retain(|other| !own.iter().any(|one| same_purpose(one, other)));
    [own, others].concat()
}

/// The notice on the profile after a form.
pub(super) fn outcome(fields: &Fields) -> Markup {
    let message = match fields.get("saved") {
        Some("note") => "The note is saved.",
        Some("consent") => "The customer's decision is recorded.",
        Some("close") => "The matter is closed.",
        _ => return html! {},
    };
    html! { p.notice.good tabindex="-1" autofocus { (message) } }
}

pub(super) async fn store(
    service: &dyn Service,
    key: &str,
    form: &Fields,
) -> Result<Url, ServiceError> {
    let position = state(service, key, read(service, key, form).await?).await?;
    Ok(Url::customer(key, "").with("saved", form.get("form")).with("after", position.as_str()))
}

/// Stores a statement about a known customer, and returns its position.
pub(super) async fn state(
    service: &dyn Service,
    key: &str,
    mut request: StatementRequest,
) -> Result<String, ServiceError> {
    request.channel.get_or_insert_with(|| "console".into());
    request.create = false;
    let stated = service.state(key, &request).await?;
    if !stated.effective {
        let message =
            format!("it is stored, but has no effect: {}", stated.detail.unwrap_or_default());
        return Err(ServiceError::refused(ErrorCode::InvalidRequest, message));
    }
    Ok(stated.position.to_string())
}

async fn read(
    service: &dyn Service,
    key: &str,
    form: &Fields,
) -> Result<StatementRequest, ServiceError> {
    let required = |name| form.required::<String>(name);
    Ok(match form.get("form") {
        Some("note") => {
            let kind = NOTES.into_iter().find(|(event, _)| form.get("event") == Some(event));
            let (event, _) = kind.ok_or_else(|| Fields::invalid("event"))?;
            statement(event, json!({"text": required("text")?, "due_at": form.get("due")}))
        }
        Some("consent") => {
            let granted = form.required("granted")?;
            typed_consent_statement(service, key, &required("purpose")?, granted).await?
        }
        Some("close") => {
            let kind = serde_json::from_value(form.get("kind").into());
            let kind = kind.map_err(|_| Fields::invalid("kind"))?;
            closing_statement(kind, &required("id")?, form.get("text"))
        }
        _ => return Err(Fields::invalid("form")),
    })
}
