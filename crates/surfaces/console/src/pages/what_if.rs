//! The effect of a fact before it is stated, and the form that states it.

use acquaint_api::profiles::FactStatement;
use acquaint_api::review::{ConsentChangeBody, PreviewBody, PreviewedProfileBody};
use acquaint_api::{ReadOptions, Service, ServiceError};
use maud::{Markup, html};

use super::{decision, review};
use crate::Viewer;
use crate::layout::Page;
use crate::request::Fields;
use crate::view::{Url, card, counted, hidden, identifier, options, problem, spaced, table};

const KINDS: [(&str, &str); 4] = [
    ("must_link", "Same person"),
    ("never_link", "Different people"),
    ("split", "Split the first one off"),
    ("block", "Block the first one"),
];
/// The unchanged identifiers of a profile that are listed, at most.
const STAYING_MAX: usize = 3;

pub(super) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let result = match fields.get("a") {
        Some(_) => preview(service, viewer, fields).await.unwrap_or_else(|error| problem(&error)),
        None => html! {},
    };
    let content = html! {
        form.controls action=(Url::of("/review/what-if")) data-updates="effect" {
            label { "Decision" select name="kind" { (options(KINDS, fields.get("kind"))) } }
            label.wide {
                "First identifier"
                input name="a" value=[fields.get("a")] placeholder="email:ada@example.com" required;
            }
            label.wide { "Second identifier" input name="b" value=[fields.get("b")]; }
            (hidden("back", decision::back(fields)))
            button { "Preview" }
        }
        #effect .stack { (result) }
    };
    let about = "The effect of a decision before it is made. A preview changes nothing.";
    Ok(review::framed("What if", about, content))
}

async fn preview(
    service: &dyn Service,
    viewer: &Viewer,
    fields: &Fields,
) -> Result<Markup, ServiceError> {
    let statement = decision::statement(fields)?;
    let preview = service.preview_fact(&statement, &ReadOptions::default()).await?;
    Ok(html! {
        (effect(&statement, &preview))
        @if viewer.may_decide() { (confirmation(fields)) }
    })
}

fn effect(statement: &FactStatement, preview: &PreviewBody) -> Markup {
    let PreviewBody { before, after, complete, .. } = preview;
    let content = html! {
        @if !complete {
            p.notice.warn {
                "This is a part of the effect: it is large, or profiles are being updated."
            }
        }
        @if !(before.is_empty() && after.is_empty()) {
            .columns {
                (side("Now", before, after, "leaves")) (side("Then", after, before, "joins"))
            }
        } @else if *complete {
            p.notice { "No profile changes now. The decision also applies to later messages." }
        }
        @if !preview.consents.is_empty() { (consents(&preview.consents)) }
    };
    card(html! { "If " (decision::words(statement)) }, content)
}

fn consents(changes: &[ConsentChangeBody]) -> Markup {
    let word = |granted| match granted {
        Some(true) => "granted",
        Some(false) => "refused",
        None => "not asked",
    };
    let rows = html! {
        @for one in changes {
            tr {
                th scope="row" { (identifier(&one.key)) }
                td { (spaced(&one.purpose)) } td { (word(one.before)) } td { (word(one.after)) }
            }
        }
    };
    html! {
        p.notice.warn { "The decision changes " (counted(changes.len() as u64, "consent")) "." }
        (table("Consents that change", &["Customer", "Purpose", "Now", "Then"], rows))
    }
}

/// The profiles of one side.
fn side(
    title: &str,
    profiles: &[PreviewedProfileBody],
    others: &[PreviewedProfileBody],
    mark: &str,
) -> Markup {
    html! {
        .stack {
            h3 { (title) ": " (counted(profiles.len() as u64, "profile")) }
            @for profile in profiles {
                (members(profile, others.iter().find(|other| other.id == profile.id), mark))
            }
        }
    }
}

/// The strongest identifiers of a profile, and all that it lacks on the other side.
fn members(
    profile: &PreviewedProfileBody,
    other: Option<&PreviewedProfileBody>,
    mark: &str,
) -> Markup {
    let is_in_both = |key: &&String| other.is_some_and(|other| other.identifiers.contains(key));
    let (staying, moving): (Vec<_>, Vec<_>) = profile.identifiers.iter().partition(is_in_both);
    let is_certain = other.is_none_or(|other| !other.truncated);
    html! {
        ul.members {
            li { small { "Profile " code { (profile.id) } } }
            @for key in staying.iter().take(STAYING_MAX) { li { (identifier(key)) } }
            @for key in moving {
                li { (identifier(key)) @if is_certain { " " span.badge.warn { (mark) } } }
            }
            @if profile.truncated {
                li.quiet { "and more" }
            } @else if staying.len() > STAYING_MAX {
                li.quiet { "and " (staying.len() - STAYING_MAX) " more, unchanged" }
            }
        }
    }
}

fn confirmation(fields: &Fields) -> Markup {
    let back = decision::back(fields);
    html! {
        form.card method="post" action=(Url::of("/review/state")) {
            @for name in ["kind", "a", "b"] { (hidden(name, fields.get(name).unwrap_or_default())) }
            (hidden("back", &back))
            .controls {
                label.wide { "Reason" input name="reason" maxlength="250" required; }
                button.primary { "Apply the decision" }
                a.button href=(back) { "Cancel" }
            }
            small { "No interaction is changed or deleted. You can undo the decision at any time." }
        }
    }
}
