//! The rights of a customer: a copy of their data, and their erasure with its receipt.
//!
//! ```text
//! customer ─► privacy: preview, confirmation ─► receipt ◄─ list
//! ```

use std::time::{Duration, Instant};

use acquaint_api::erasure::{
    ErasureBody, ErasureCounts, ErasureMode, ErasurePreviewBody, ErasureRequest, ErasureStatus,
    ErasuresQuery,
};
use acquaint_api::profiles::{SubjectFormat, SubjectQuery};
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use futures::TryStreamExt;
use maud::{Markup, html};

use super::{customer, wrong_merge};
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{
    Url, card, counted, empty, heading, hidden, identifier, minute, more, problem, sentence, table,
    terms, text, zone_name,
};

/// The largest copy of a customer's data. The console holds a response in memory.
const FILE_BYTES_MAX: usize = 32 << 20;
/// The time for such a file, which is below that of a request.
const FILE_TIME_MAX: Duration = Duration::from_secs(50);

pub(super) const NEEDS_EXPORT: &str =
    "This needs the right “Export all data”, on a key without a purpose or masks.";

/// The terms in the exceptions of an erasure, each with its words.
const PHRASES: [(&str, &str); 13] = [
    ("facts about", "decisions about"),
    ("Keyed hashes", "Coded fingerprints"),
    ("hashes", "fingerprints"),
    ("reject replays", "reject messages that are sent again"),
    ("the cluster and", "Acquaint and"),
    ("rejects of imports", "rejected rows of imports"),
    ("its endpoint", "its provider"),
    ("Disk blocks that the file system has freed are", "Disk space that was freed is"),
    ("identity does not attribute", "are not attributed"),
    ("refused purposes", "refused consents"),
    ("a grant of", "a consent of"),
    ("A node that", "A server that"),
    ("search index", "search"),
];

type Outcome<T> = Result<T, ServiceError>;

pub(super) async fn privacy(service: &dyn Service, viewer: &Viewer, key: &str) -> Outcome<Page> {
    let profile = customer::read(service, key, ReadOptions::default()).await?;
    let copy = html! {
        @if viewer.may_export_all() {
            p {
                "All that is held on this customer, without the identifiers of others. "
                "Read its free texts before you send it: they can name other people."
            }
            .actions {
                a.button download href=(Url::customer(&profile.id, "/data.html")) { "Download the page" }
                a.button download href=(Url::customer(&profile.id, "/data.json")) { "Download JSON" }
            }
        } @else {
            (empty(NEEDS_EXPORT))
        }
    };
    let erasure = match viewer.may(&["erase"]) {
        true => preview(service, &profile.id).await,
        false => empty("This needs the right “Erase customers”."),
    };
    let report = html! {
        p { "If this customer was split from another person, the report says who saw their data." }
        .actions { (wrong_merge::link(viewer, "Open the report", &profile.id, None)) }
    };
    let content = html! {
        (card("Copy for the customer", copy))
        @if viewer.may_export_all() { (card("Wrong merge", report)) }
        (card("Erase", erasure))
    };
    Ok(customer::framed(&profile, "Privacy", content))
}

pub(crate) async fn subject_file(
    service: &dyn Service,
    key: &str,
    format: SubjectFormat,
) -> Outcome<Vec<u8>> {
    let began = Instant::now();
    let mut chunks = service.export_subject(key, SubjectQuery { format, inferred: false }).await?;
    let mut file = Vec::new();
    while let Some(chunk) = chunks.try_next().await? {
        file.extend_from_slice(&chunk);
        if file.len() > FILE_BYTES_MAX {
            let message = format!("the file exceeds limit {FILE_BYTES_MAX}: use `acquaint export`");
            return Err(ServiceError::refused(ErrorCode::TooLarge, message));
        }
        if began.elapsed() > FILE_TIME_MAX {
            let message = "cannot search this workspace in time for a page: use `acquaint export`";
            return Err(ServiceError::refused(ErrorCode::TooLarge, message));
        }
    }
    Ok(file)
}

async fn preview(service: &dyn Service, key: &str) -> Markup {
    let request = ErasureRequest { keys: vec![key.to_owned()], ..ErasureRequest::default() };
    service.preview_erasure(&request).await.as_ref().map_or_else(problem, |body| form(key, body))
}

fn form(key: &str, preview: &ErasurePreviewBody) -> Markup {
    let id = jiff::Timestamp::now().strftime("%Y%m%d-%H%M%S-%6f");
    html! {
        @for key in &preview.unknown {
            p.notice.warn { (identifier(key)) " has no profile. Check its spelling." }
        }
        p {
            "This removes "
            @if preview.identifiers.is_empty() { (counts(&preview.counts)) } @else {
                (counted(preview.counts.interactions, "interaction"))
                " and the identifiers below, which are listed in every spelling"
            }
            ". Check that they belong to one person."
        }
        ul.actions {
            @for one in &preview.identifiers {
                li {
                    (identifier(&one.key)) " "
                    @if one.has_fact {
                        span.badge { "stays in a merge decision" }
                    } @else if one.mode.is_none() {
                        span.badge { "shared: others keep their data" }
                    }
                }
            }
        }
        details { summary { "What stays" } (exceptions(&preview.exceptions)) }
        @for safeguard in &preview.safeguards {
            p.notice { "Safeguard: " (text(&safeguard.says())) "." }
        }
        form.stack method="post" action=(Url::of("/erasures")) {
            (hidden("key", key))
            .controls {
                label {
                    "Later messages"
                    select name="mode" {
                        option value="forget" { "Forget: they begin a new profile" }
                        option value="suppress" { "Suppress: they are rejected" }
                    }
                }
                label.wide {
                    "Id of the receipt, such as a ticket number"
                    input name="id" value=(id) pattern=r"[A-Za-z0-9._\-]{1,64}" required;
                }
            }
            label.check {
                input type="checkbox" name="confirmed" value="true" required;
                "I know that this cannot be undone"
            }
            .actions { button.primary { "Erase the customer" } }
        }
    }
}

pub(super) async fn erase(service: &dyn Service, form: &Fields) -> Outcome<Url> {
    let mode = match form.get("mode") {
        Some("forget") => ErasureMode::Forget,
        Some("suppress") => ErasureMode::Suppress,
        _ => return Err(Fields::invalid("mode")),
    };
    if form.get("confirmed") != Some("true") {
        return Err(Fields::invalid("confirmed"));
    }
    let id: String = form.required("id")?;
    service.erase(&id, &ErasureRequest { keys: vec![form.required("key")?], mode }).await?;
    Ok(Url::erasure(&id, ""))
}

pub(super) async fn lift(service: &dyn Service, id: &str) -> Outcome<Url> {
    service.lift_suppression(id).await?;
    Ok(Url::erasure(id, ""))
}

pub(super) async fn list(service: &dyn Service, fields: &Fields) -> Outcome<Page> {
    let query = ErasuresQuery { page: fields.text("page"), ..ErasuresQuery::default() };
    let page = service.erasures(&query).await?;
    let previewed = match fields.get("key") {
        Some(key) => card("Erase", preview(service, key).await),
        None => Markup::default(),
    };
    let content = html! {
        @let order = format!("Newest first, in {}.", zone_name());
        (heading("Erasures", format!("{order} A receipt contains no identifier.")))
        // A post keeps the identifier out of the history of the browser.
        form.controls method="post" action=(Url::of("/erasures/preview")) {
            label.wide {
                "Customer to erase"
                input name="key" value=[fields.get("key")] placeholder="email:ada@example.com"
                    autocomplete="off" required;
            }
            button { "Preview" }
        }
        (previewed)
        @if page.erasures.is_empty() { (empty("No customer has been erased.")) }
        ol #items .card.rows {
            @for one in &page.erasures {
                li {
                    .wide {
                        a href=(Url::erasure(&one.id, "")) { (text(&one.id)) }
                        small { (one.mode.as_str()) ", " (counts(&one.counts)) }
                    }
                    (minute(&one.requested)) (status(one))
                }
            }
        }
        (more(Url::of("/erasures"), page.next))
    };
    Ok(Area::Erasures.page("Erasures", content))
}

pub(super) async fn receipt(service: &dyn Service, id: &str) -> Outcome<Page> {
    let body = service.erasure(id).await?;
    let about = html! {
        "Requested " (minute(&body.requested)) " " (zone_name()) ": " (counts(&body.counts))
    };
    let content = html! {
        (heading(html! { "Erasure " (text(id)) }, about))
        .actions {
            (status(&body))
            @if body.status != ErasureStatus::Completed {
                a.button href=(Url::erasure(id, "")) { "Refresh" }
            }
            a.button download href=(Url::erasure(id, "/receipt.json")) { "Download the signed receipt" }
        }
        (card("Progress", table("Progress", &["Gone from", "Since", "Deadline"], steps(&body))))
        (card("Later messages", html! {
            @if body.mode == ErasureMode::Suppress && body.lifted.is_none() {
                p { "All messages of the person are rejected." }
                form method="post" action=(Url::erasure(id, "/lift")) {
                    button { "Lift the suppression" }
                }
            } @else {
                p { "Those about the time before the erasure are rejected. Others begin a new profile." }
            }
        }))
        (card("Out of reach", exceptions(&body.exceptions)))
    };
    Ok(Area::Erasures.page("Erasure", content))
}

fn exceptions(sentences: &[String]) -> Markup {
    // The signed receipt keeps the terms of the API.
    let worded = |one: &str| terms::plainly(&terms::rephrased(one, &PHRASES));
    html! { ul.rows { @for one in sentences { li { p { (sentence(&worded(one))) } } } } }
}

fn steps(body: &ErasureBody) -> Markup {
    let row = |place: &str, done: &Option<String>, open: &str, due: &str| {
        let done = done.as_deref().map_or_else(|| text(open), minute);
        html! { tr { th scope="row" { (place) } td { (done) } td { (minute(due)) } } }
    };
    html! {
        @for (place, step) in [("Answers", &body.answers), ("Messages of others", &body.search), ("Backups", &body.backups), ("All files", &body.files)] {
            (row(place, &step.done, "not yet", &step.due))
        }
        @for node in &body.nodes {
            @let open = if node.removed { "removed before its files were cleaned" } else { "not yet" };
            (row(&format!("Files of server {}", node.node), &node.scrubbed, open, &body.files.due))
        }
    }
}

fn status(body: &ErasureBody) -> Markup {
    let (class, label) = match body.status {
        _ if body.overdue => ("bad", "overdue"),
        ErasureStatus::Pending => ("warn", "being removed"),
        ErasureStatus::InProgress => ("active", "gone from answers"),
        ErasureStatus::Completed => ("good", "completed"),
    };
    html! { span.badge.(class) { (label) } }
}

fn counts(counts: &ErasureCounts) -> String {
    let identifiers = counted(counts.identifiers, "identifier");
    let spellings = if counts.identifiers > 1 { " (each spelling counted)" } else { "" };
    format!("{} and {identifiers}{spellings}", counted(counts.interactions, "interaction"))
}
