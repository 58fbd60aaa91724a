//! The form of a segment. Its fields hold the draft, and only *Save* stores it.
//!
//! The count and the proposals read many customers, so a page opens without them. Its script then
//! asks for one `part` at a time. Without the script, each button brings both.

mod advice;
mod inputs;
mod proposals;
mod settings;

use acquaint_api::experience::SegmentRequest;
use acquaint_api::{ErrorCode, ReadOptions, Service, ServiceError};
use maud::{Markup, html};

use super::draft::{Fault, ROOT, Row};
use super::{Outcome, read_back};
use crate::Viewer;
use crate::assets::SEGMENT_SCRIPT;
use crate::layout::{Area, Page};
use crate::pages::failure;
use crate::request::Fields;
use crate::view::{Url, empty, heading, members, problem, sentence};
pub(super) use inputs::length;
pub(super) use settings::length_in;

/// The parts of the page that need the node.
#[derive(Default)]
struct Answers {
    count: Option<Markup>,
    proposals: Markup,
    refusal: Option<Markup>,
}

pub(crate) async fn edit(service: &dyn Service, viewer: &Viewer, name: &str) -> Outcome<Page> {
    let fields = settings::fields_of(&service.segment(name, &ReadOptions::default()).await?);
    Ok(page(viewer, &fields, &Row::read(&fields)?, Answers::default()))
}

pub(crate) async fn form(service: &dyn Service, viewer: &Viewer, fields: &Fields) -> Outcome<Page> {
    let (root, mut answers) = (Row::read(fields)?, Answers::default());
    let wants = |part| fields.get("part").map_or(fields.get("do").is_some(), |one| one == part);
    if wants("count") {
        let counted = count(service, &root, fields).await;
        answers.count = Some(counted.unwrap_or_else(|error| problem(&advice::plain(error, &root))));
    }
    if wants("proposals") {
        answers.proposals = proposals::read(service).await.unwrap_or_else(|error| problem(&error));
    }
    Ok(page(viewer, fields, &root, answers))
}

async fn count(service: &dyn Service, root: &Row, fields: &Fields) -> Outcome<Markup> {
    let Ok(when) = root.condition(ROOT) else { return Ok(html! {}) };
    // With its own name, the node finds a segment that would depend on itself.
    let name = fields.text("edited").filter(|edited| fields.get("name") == Some(edited));
    let request = SegmentRequest { name, when: Some(when), ..SegmentRequest::default() };
    let mut found = service.preview_segment(&request, &ReadOptions::default()).await?;
    found.warnings = advice::warnings(&found, root);
    let is_part = found.total > found.members.len() as u64;
    Ok(html! {
        (members::list(&found, None)) @if is_part { (empty("A saved segment lists all of them.")) }
    })
}

/// The form as it was sent, with the reason why it is not stored.
pub(crate) fn unsaved_segment(viewer: &Viewer, form: &Fields, error: &ServiceError) -> Page {
    let answers = Answers { refusal: Some(problem(error)), ..Answers::default() };
    Row::read(form).map_or_else(|_| failure(error), |root| page(viewer, form, &root, answers))
}

fn page(viewer: &Viewer, fields: &Fields, root: &Row, answers: Answers) -> Page {
    let title = if fields.get("edited").is_some() { "Edit a segment" } else { "New segment" };
    let condition = root.condition(ROOT);
    let content = html! {
        (heading(title, "The count follows what you type. Nothing is stored before you save."))
        .builder {
            form #segment .card method="post" action=(Url::of("/segment")) autocomplete="off" {
                // The Enter key presses the first button.
                button hidden name="do" value="show" {}
                (inputs::conditions(root))
                @match &condition {
                    Ok(when) => p #sentence .notice { (read_back(when)) },
                    Err(Fault(advice)) => p #sentence .notice.unfinished { (sentence(advice)) },
                }
                @if viewer.may_define() { (settings::inputs(fields)) }
                @if let Some(refusal) = answers.refusal {
                    div tabindex="-1" autofocus { (refusal) }
                }
                .controls {
                    button name="do" value="show" { "Count" }
                    @if viewer.may_define() {
                        button.primary formaction=(Url::of("/segment/save")) { "Save" }
                    }
                }
            }
            #results .stack {
                @if condition.is_err() { (empty("Complete the conditions to count customers.")) }
                @else { (answers.count.unwrap_or_else(|| empty("Not counted yet."))) }
            }
            #proposals { (answers.proposals) }
        }
        script type="module" src=(SEGMENT_SCRIPT.url()) {}
    };
    Area::Segments.page(title, content)
}

pub(crate) async fn save_segment(service: &dyn Service, form: &Fields) -> Outcome<Url> {
    let refuse = |message: String| ServiceError::refused(ErrorCode::InvalidRequest, message);
    let root = Row::read(form)?;
    let when = root.condition(ROOT).map_err(|Fault(advice)| refuse(advice))?;
    let typed = form.get("name").ok_or_else(|| refuse("give the segment a name".into()))?;
    let name = typed.replace(' ', "_");
    let known = service.segments(&ReadOptions::default()).await?.segments;
    let is_edited = |other: &str| form.get("edited") == Some(other);
    if !is_edited(&name) && known.iter().any(|one| one.name == name) {
        return Err(refuse(format!(
            "the segment `{typed}` exists: edit it, or choose another name"
        )));
    }
    let stored = known.iter().find(|one| is_edited(&one.name));
    // Another spelling of the same condition would be a new version, and could fire triggers.
    let unchanged = stored.filter(|one| Row::root(&one.when).condition(ROOT).as_ref() == Ok(&when));
    let when = Some(unchanged.map_or(when, |one| one.when.clone()));
    let request = SegmentRequest { when, ..settings::request(form, stored) };
    service.put_segment(&name, &request).await.map_err(|error| advice::plain(error, &root))?;
    Ok(Url::segment(&name, "").with("stated", name.as_str()))
}
