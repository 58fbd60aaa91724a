//! Computed traits: their list, beside the form that creates or changes one.

use acquaint_api::experience::{ComputedTraitBody, ComputedTraitRequest};
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use maud::{Markup, html};
use serde_json::{Map, Value};

use super::Outcome;
use super::draft::words::{path_words, selection};
use super::form::{length, length_in};
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::pages::decision::read_options;
use crate::request::Fields;
use crate::view::{Url, empty, heading, hidden, options, problem, spaced, text};

const PATH: &str = "/computed";
const OPERATORS: [(&str, &str); 11] = [
    ("most_frequent", "most frequent value"),
    ("recent", "latest different values"),
    ("unique", "all different values"),
    ("unique_count", "number of different values"),
    ("count", "number of events"),
    ("sum", "sum"),
    ("mean", "mean"),
    ("min", "minimum"),
    ("max", "maximum"),
    ("first", "first value"),
    ("last", "last value"),
];
/// The fields of a selection that have an input of their own. The others stay JSON.
const SELECTION: [&str; 2] = ["did", "within"];

pub(crate) async fn page(service: &dyn Service, viewer: &Viewer, fields: &Fields) -> Outcome<Page> {
    let at = read_options(fields);
    let traits = service.computed_traits(&at).await?.traits;
    let draft = match fields.get("edit") {
        Some(name) => fields_of(service.computed_trait(name, &at).await?),
        None => Fields::default(),
    };
    let list = html! {
        @if traits.is_empty() { (empty("There is no computed trait to show.")) }
        @else { ul.card.rows { @for one in &traits { (row(one, viewer)) } } }
    };
    Ok(framed(viewer, list, &draft))
}

/// The form as it was sent, with the reason why it is not stored.
pub(crate) fn unsaved(viewer: &Viewer, form: &Fields, error: &ServiceError) -> Page {
    framed(viewer, html! { div tabindex="-1" autofocus { (problem(error)) } }, form)
}

fn framed(viewer: &Viewer, beside: Markup, draft: &Fields) -> Page {
    let content = html! {
        (heading("Computed traits", "Each value follows the events of a customer, and the clock."))
        .columns { .stack.wide { (beside) } @if viewer.may_define() { .stack { (form(draft)) } } }
    };
    Area::Segments.page("Computed traits", content)
}

fn row(one: &ComputedTraitBody, viewer: &Viewer) -> Markup {
    html! {
        li {
            .what {
                span.name { (spaced(&one.name)) }
                @if let Some(says) = &one.says { p { (text(says)) } }
                p { small { (text(&words(one))) } }
            }
            @if one.context { span.badge { "shown to AI agents" } }
            @for name in &one.segments {
                a.badge.active href=(Url::segment(name, "")) { (spaced(name)) }
            }
            @if viewer.may_define() {
                a.button href=(Url::of(PATH).with("edit", one.name.as_str())) { "Edit…" }
            }
        }
    }
}

fn words(one: &ComputedTraitBody) -> String {
    let known = OPERATORS.iter().find(|(name, _)| *name == one.op);
    let mut words = known.map_or(one.op.as_str(), |(_, label)| label).to_owned();
    words.extend(one.limit.map(|limit| format!(" (up to {limit})")));
    words.extend(one.property.as_deref().map(|path| format!(" of {}", path_words(path))));
    let mut of = one.of.clone();
    let mut unless = of.as_object_mut().and_then(|fields| fields.remove("unless"));
    let same = unless.as_mut().and_then(|unless| unless.as_object_mut()?.remove("same"));
    let same = same.as_ref().and_then(Value::as_str).or(one.property.as_deref()).map(path_words);
    let unless = unless.zip(same);
    let unless =
        unless.map(|(of, same)| format!(", unless {} has the same {same}", selection(&of)));
    format!("{words} in {}{}", selection(&of), unless.unwrap_or_default())
}

fn form(draft: &Fields) -> Markup {
    let edited = draft.get("edited");
    let period = length_in(draft, "within").unwrap_or_default();
    let input = |label: &str, name: &str| {
        html! { label { (label) input name=(name) value=[draft.get(name)]; } }
    };
    html! {
        form.card method="post" action=(Url::of(PATH)) autocomplete="off" {
            h2 { @if edited.is_some() { "Edit a trait" } @else { "New trait" } }
            (hidden("edited", edited.unwrap_or_default()))
            (input("Name (letters, digits, _ and -)", "name"))
            (input("Event, such as Product Viewed", "did"))
            .labeled { "Only in the last" (length("Period", "within", "within-unit", &period)) }
            label { "Result" select name="op" { (options(OPERATORS, draft.get("op"))) } }
            (input("Property, such as category", "property"))
            (input("Most items of a list", "limit"))
            (input("Description", "says"))
            details open[draft.get("json").is_some()] {
                summary { "For engineers: more conditions, as JSON" }
                textarea name="json" rows="4" spellcheck="false" aria-label="JSON" {
                    (draft.get("json").unwrap_or_default())
                }
            }
            label.check {
                input type="checkbox" name="context" checked[draft.get("context").is_some()];
                "Show it to AI agents"
            }
            .controls { button.primary { "Save" } }
            @if let Some(name) = edited {
                details.opens {
                    summary.button { "Delete…" }
                    button name="delete" value=(name) { "Delete the definition for good" }
                }
            }
        }
    }
}

/// The fields that [`request`] turns into this definition.
fn fields_of(one: ComputedTraitBody) -> Fields {
    let mut fields = Fields::default();
    let mut further = one.of.as_object().cloned().unwrap_or_default();
    for name in SELECTION {
        fields.set(name, further.remove(name).as_ref().and_then(Value::as_str).map(str::to_owned));
    }
    fields.set("json", (!further.is_empty()).then(|| format!("{:#}", Value::Object(further))));
    fields.set("edited", one.name.clone());
    fields.set("name", one.name);
    fields.set("op", one.op);
    fields.set("property", one.property);
    fields.set("limit", one.limit.map(|limit| limit.to_string()));
    fields.set("says", one.says);
    fields.set("context", one.context.then(|| "on".to_owned()));
    fields
}

fn request(form: &Fields) -> Outcome<ComputedTraitRequest> {
    let further = serde_json::from_str(form.get("json").unwrap_or("{}"));
    let mut of: Map<String, Value> = further.map_err(|error| {
        ServiceError::refused(ErrorCode::InvalidJson, format!("cannot read the JSON: {error}"))
    })?;
    for (name, value) in [("did", form.text("did")), ("within", length_in(form, "within"))] {
        of.extend(value.map(|value| (name.to_owned(), value.into())));
    }
    Ok(ComputedTraitRequest {
        of: of.into(),
        op: form.required("op")?,
        property: form.text("property"),
        limit: form.optional("limit")?,
        says: form.text("says"),
        context: form.get("context").is_some(),
    })
}

/// The result of a form.
pub(crate) enum Saved {
    /// The address of the list.
    Done(Url),
    /// The trait is stored, but reads nothing. The page has its form again.
    Doubtful(Box<Page>),
}

/// Stores or deletes the trait of a form.
pub(crate) async fn save(service: &dyn Service, viewer: &Viewer, form: &Fields) -> Outcome<Saved> {
    if let Some(name) = form.get("delete") {
        service.delete_computed_trait(name).await?;
        return Ok(Saved::Done(Url::of(PATH).with("stated", name)));
    }
    let name: String = form.required("name")?;
    if form.get("edited") != Some(name.as_str()) {
        let known = service.computed_traits(&ReadOptions::default()).await?.traits;
        if known.iter().any(|one| one.name == name) {
            let message = format!("the trait `{name}` exists: edit it, or choose another name");
            return Err(ServiceError::refused(ErrorCode::InvalidRequest, message));
        }
    }
    let stored = service.put_computed_trait(&name, &request(form)?).await?;
    let list = Url::of(PATH).with("stated", name.as_str());
    if stored.warnings.is_empty() {
        return Ok(Saved::Done(list));
    }
    let warnings = html! {
        .card role="status" tabindex="-1" autofocus {
            h2 { "Saved, but it may read nothing" }
            ul { @for warning in &stored.warnings { li { (text(warning)) } } }
            p { "Correct it here, or keep it for events that are still to come." }
            .controls { a.button href=(list) { "Keep it" } }
        }
    };
    Ok(Saved::Doubtful(Box::new(framed(viewer, warnings, &fields_of(stored)))))
}
