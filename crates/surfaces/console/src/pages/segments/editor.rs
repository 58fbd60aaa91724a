//! The form of a segment. Its address holds the draft, and the page counts its customers.

use acquaint_api::experience::{SegmentRequest, SegmentState, TriggerBody};
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use maud::{Markup, html};

use super::{Outcome, conditions};
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{Url, empty, heading, hidden, members, problem};

const FLAGS: [(&str, &str); 3] = [
    ("once", "Only the first entry of a customer fires"),
    ("backfill", "Stored history fires, too"),
    ("disabled", "The segment is disabled"),
];

pub(crate) async fn edit(service: &impl Service, viewer: &Viewer, name: &str) -> Outcome<Page> {
    let segment = service.segment(name, &ReadOptions::default()).await?;
    let mut fields = conditions::fields_of(&segment.when);
    let TriggerBody { purpose, cooldown, once, backfill } = segment.trigger;
    fields.set("edited", segment.name.clone());
    fields.set("name", segment.name);
    fields.set("says", segment.says);
    fields.set("consent", purpose);
    fields.set("cooldown", cooldown);
    let flags = [once, backfill, segment.state == SegmentState::Disabled];
    for ((name, _), is_set) in FLAGS.into_iter().zip(flags) {
        fields.set(name, is_set.then(|| "on".to_owned()));
    }
    Ok(form(service, viewer, &fields).await)
}

pub(crate) async fn form(service: &impl Service, viewer: &Viewer, fields: &Fields) -> Page {
    page(viewer, fields, preview(service, fields).await.unwrap_or_else(|error| problem(&error)))
}

async fn preview(service: &impl Service, fields: &Fields) -> Outcome<Markup> {
    let request = SegmentRequest { when: conditions::read(fields)?, ..SegmentRequest::default() };
    if request.when.is_none() {
        return Ok(empty("Enter a condition to see its customers."));
    }
    let found = service.preview_segment(&request, &ReadOptions::default()).await?;
    let is_part = found.total > found.members.len() as u64;
    Ok(html! {
        (members::list(&found, None)) @if is_part { (empty("A saved segment lists all of them.")) }
    })
}

/// The form as it was sent, with the reason why it is not stored.
pub(crate) fn unsaved_segment(viewer: &Viewer, form: &Fields, error: &ServiceError) -> Page {
    page(viewer, form, html! { div tabindex="-1" autofocus { (problem(error)) } })
}

fn page(viewer: &Viewer, fields: &Fields, results: Markup) -> Page {
    let title = if fields.get("edited").is_some() { "Edit a segment" } else { "New segment" };
    let input = |label: &str, name: &str| {
        html! { label.wide { (label) input name=(name) value=[fields.get(name)]; } }
    };
    let content = html! {
        (heading(title, "The count follows what you type. Nothing is stored before you save."))
        .columns {
            form.card.wider action=(Url::of("/segment")) data-updates="results" autocomplete="off" {
                (conditions::inputs(fields))
                @if viewer.may_define() {
                    (hidden("edited", fields.get("edited").unwrap_or_default()))
                    .controls {
                        (input("Name (letters, digits, _ and -)", "name"))
                        (input("Description", "says"))
                    }
                    details open[fields.get("backfill").is_some()] {
                        summary { "Triggers" }
                        .stack {
                            .controls {
                                (input("Only with consent to", "consent"))
                                (input("Cooldown, such as 7d", "cooldown"))
                            }
                            @for (name, label) in FLAGS {
                                @let is_set = fields.get(name).is_some();
                                label.check {
                                    input type="checkbox" name=(name) checked[is_set]; (label)
                                }
                            }
                        }
                    }
                }
                .controls {
                    button { "Count" }
                    @if viewer.may_define() { button.primary formmethod="post" { "Save" } }
                }
            }
            #results .stack { (results) }
        }
    };
    Area::Segments.page(title, content)
}

pub(crate) async fn save_segment(service: &impl Service, form: &Fields) -> Outcome<Url> {
    let when = conditions::read(form)?.ok_or_else(|| Fields::invalid("condition"))?;
    let name: String = form.required("name")?;
    if form.get("edited") != Some(name.as_str()) {
        let known = service.segments(&ReadOptions::default()).await?.segments;
        if known.iter().any(|one| one.name == name) {
            let message = format!("the segment `{name}` exists: edit it, or choose another name");
            return Err(ServiceError::refused(ErrorCode::InvalidRequest, message));
        }
    }
    let [once, backfill, disabled] = FLAGS.map(|(name, _)| form.get(name).is_some());
    let [says, purpose, cooldown] = ["says", "consent", "cooldown"].map(|name| form.text(name));
    let trigger = Some(TriggerBody { purpose, cooldown, once, backfill });
    let request =
        SegmentRequest { name: None, says, when: Some(when), enabled: Some(!disabled), trigger };
    service.put_segment(&name, &request).await?;
    Ok(Url::segment(&name, "").with("stated", name.as_str()))
}
