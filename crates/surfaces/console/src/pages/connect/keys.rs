//! The keys that send data, and the tokens of people and programs.

use acquaint_api::keys::{KeyBody, KeyKind, KeySecretBody, KeyState, NewKeyBody};
use acquaint_api::limits::KEY_NAME_BYTES_MAX;
use acquaint_api::{Service, ServiceError};
use maud::{Markup, html};

use super::{confirmed, framed, invalid, refusal, secret, success};
use crate::Viewer;
use crate::layout::Page;
use crate::request::Fields;
use crate::view::{Url, card, day, empty, hidden, options, spaced, text};

const PATH: &str = "/connect/keys";
const USES: [(&str, &str); 3] = [
    ("public", "A website or app that sends data"),
    ("server", "A server that sends data"),
    ("token", "A colleague or program that signs in"),
];
/// Each scope in words.
const RIGHTS: [(&str, &str); 12] = [
    ("profiles:read", "See customers"),
    ("profiles:masked", "See customers with masked contact details"),
    ("ingest", "Add data, such as notes, answers and imports"),
    ("facts:read", "Review merges and sources"),
    ("facts:write", "Merge and separate customers"),
    ("export", "Export all data"),
    ("restore", "Restore an export"),
    ("erase", "Erase customers"),
    ("audit:read", "Read the audit log"),
    ("admin", "Change segments, webhooks and settings"),
    ("keys:admin", "Manage keys, and so gain all these rights"),
    (CLUSTER_SCOPE, "Manage the cluster"),
];
/// The scope that only its holders can grant.
const CLUSTER_SCOPE: &str = "cluster:admin";
/// In seconds.
const VALIDITIES: [(&str, &str); 4] = [
    ("", "Never"),
    ("86400", "After a day"),
    ("2592000", "After 30 days"),
    ("31536000", "After a year"),
];

pub(crate) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let notice = fields.get("revoked").map(|_| success("The key is revoked."));
    // A link must not choose the rights of a new key.
    Ok(list(viewer, service.keys().await?.keys, &Fields::default(), notice.unwrap_or_default()))
}

pub(crate) async fn create(
    service: &dyn Service,
    viewer: &Viewer,
    form: &Fields,
) -> Result<Page, ServiceError> {
    let known = service.keys().await?.keys;
    let created = async { service.create_key(&read(form, &known)?).await };
    Ok(match created.await {
        Ok(new) => framed(viewer, "Keys", handover(&new)),
        Err(error) => list(viewer, known, form, refusal(&error)),
    })
}

pub(crate) async fn revoke(service: &dyn Service, form: &Fields) -> Result<Url, ServiceError> {
    service.revoke_key(&form.required::<String>("id")?).await?;
    Ok(Url::of(PATH).with("revoked", "true"))
}

fn read(form: &Fields, known: &[KeyBody]) -> Result<NewKeyBody, ServiceError> {
    let name: String = form.required("name")?;
    // Loading the page of a secret again sends its form again.
    if known.iter().any(|key| key.state == KeyState::Valid && key.name == name) {
        return Err(invalid("a key has this name already: choose another, or revoke that key"));
    }
    let mut key = NewKeyBody {
        kind: KeyKind::Write,
        name,
        id: None,
        server: false,
        scopes: Vec::new(),
        purposes: Vec::new(),
        messages_per_second: 0,
        valid_seconds: form.optional("valid")?,
        secret: None,
    };
    match form.get("use") {
        Some("public") => {}
        Some("server") => key.server = true,
        Some("token") => {
            key.kind = KeyKind::Token;
            key.scopes = scopes(form)?;
            key.purposes.extend(form.text("purpose"));
        }
        _ => return Err(Fields::invalid("use")),
    }
    Ok(key)
}

fn scopes(form: &Fields) -> Result<Vec<String>, ServiceError> {
    let is_ticked = |scope: &str| form.get(scope).is_some();
    if is_ticked("profiles:read") && is_ticked("profiles:masked") {
        return Err(invalid("tick only one way to see customers: with both, nothing is masked"));
    }
    let ticked = RIGHTS.into_iter().filter(|(scope, _)| is_ticked(scope));
    let scopes = Vec::from_iter(ticked.map(|(scope, _)| scope.to_owned()));
    if scopes.is_empty() { Err(invalid("tick at least one right")) } else { Ok(scopes) }
}

fn list(viewer: &Viewer, mut keys: Vec<KeyBody>, draft: &Fields, notice: Markup) -> Page {
    keys.sort_by_key(|key| key.state != KeyState::Valid);
    let rows = html! {
        @if keys.is_empty() { (empty("There is no key yet.")) }
        ul.rows { @for key in &keys { (row(viewer, key)) } }
    };
    let content = html! {
        (notice)
        @if viewer.is_anonymous {
            p.notice.warn {
                "Anybody who reaches this server can use it without a key. That ends with the "
                "first key. You then also get a token with all rights, and sign in with it."
            }
        }
        .columns { (card("New key", form(viewer, draft))) .wide { (card("All keys", rows)) } }
    };
    framed(viewer, "Keys", content)
}

fn form(viewer: &Viewer, draft: &Fields) -> Markup {
    let may_grant = |scope| scope != CLUSTER_SCOPE || viewer.may(&[scope]);
    html! {
        form.stack.new-key method="post" action=(Url::of(PATH)) {
            label {
                "Name"
                input name="name" value=[draft.get("name")] maxlength=(KEY_NAME_BYTES_MAX)
                    autocomplete="off" required;
            }
            label { "Used by" select name="use" { (options(USES, draft.get("use"))) } }
            fieldset {
                legend { "Rights" }
                @for (scope, right) in RIGHTS.into_iter().filter(|(scope, _)| may_grant(*scope)) {
                    label.check {
                        input type="checkbox" name=(scope) checked[draft.get(scope).is_some()];
                        (right)
                    }
                }
                label {
                    "Purpose" small { "Optional. Limits it to a purpose of your policy." }
                    input name="purpose" value=[draft.get("purpose")] autocomplete="off";
                }
            }
            label { "Expires" select name="valid" { (options(VALIDITIES, draft.get("valid"))) } }
            p { button.primary { "Create the key" } }
        }
    }
}

fn row(viewer: &Viewer, key: &KeyBody) -> Markup {
    let (is_valid, is_own) = (key.state == KeyState::Valid, key.id == viewer.name);
    let label = html! { "Revoke…" span.unseen translate="no" { " " (text(&key.name)) } };
    let consequence = html! {
        (hidden("id", &key.id))
        "It stops working at once, and for good. The data that it has sent stays."
        @if is_own { " You will be signed out." }
    };
    html! {
        li {
            .what {
                strong translate="no" { (text(&key.name)) }
                @if is_own { " " span.badge.active { "your login" } }
                @if !is_valid { " " span.badge.bad { (key.state.as_str()) } }
                p.facts { @for right in rights(key) { span { (right) } } }
                small.facts {
                    @for purpose in &key.purposes { span { "purpose: " (spaced(purpose)) } }
                    @if let Some(time) = &key.created { span { "created " (day(time)) } }
                    @if let Some(time) = &key.last_used { span { "last used " (day(time)) } }
                    @if let Some(time) = key.revoked.as_ref().or(key.expires.as_ref()) {
                        span { "valid until " (day(time)) }
                    }
                }
            }
            @if is_valid {
                (confirmed(label, Url::of("/connect/keys/revoke"), consequence, "Revoke the key"))
            }
        }
    }
}

fn rights(key: &KeyBody) -> Vec<&'static str> {
    match key.kind {
        KeyKind::Write if key.trust == "public" => vec!["Send data from a website or app"],
        KeyKind::Write => vec!["Send data from a server"],
        KeyKind::Identity => vec!["Prove the logins of visitors"],
        KeyKind::Token => {
            let is_held = |(scope, _): &(&str, _)| key.scopes.iter().any(|own| own == scope);
            RIGHTS.into_iter().filter(is_held).map(|(_, right)| right).collect()
        }
    }
}

/// The secret of a new key, with the way to use it.
fn handover(new: &KeySecretBody) -> Markup {
    let usage = html! {
        @if new.key.kind == KeyKind::Token {
            p {
                "It is the token for signing in at " code data-url { (Url::of("")) }
                ". Keep it like a password."
            }
        } @else if new.key.trust == "public" {
            p { "Visitors may see this key: it reads nothing. Your developer needs these lines:" }
            pre.snippet {
                "import { AnalyticsBrowser } from '@segment/analytics-next'\n"
                "AnalyticsBrowser.load({ writeKey: '" (new.secret) "', cdnURL: '"
                code data-origin { "https://HOST" } "' }).page()"
            }
        } @else {
            p { "Keep it on your server, never in a page. This sends a first event:" }
            pre.snippet {
                "curl -u " (new.secret) ": " code data-origin { "https://HOST" } "/v1/track "
                r#"-d '{"userId": "example", "event": "Signed Up"}'"#
            }
        }
    };
    let usage = html! {
        (usage)
        @if let Some(administrator) = &new.administrator {
            p.notice.warn {
                "This is the first key, so everybody needs one from now on. Copy the following "
                "token too, and sign in with it. It has all rights, and is never shown again."
            }
            pre #administrator .snippet { (administrator.secret) }
        }
    };
    let title = html! { "The key " span translate="no" { (text(&new.key.name)) } " is ready" };
    secret(title, &new.secret, usage, Url::of(PATH))
}
