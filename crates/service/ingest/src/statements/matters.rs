//! The matter of a statement: a new one gets an id, and a step must name one that can take it.
//! A message joins the conversation that it names in the same way.

use acquaint_access::{Caller, Disclosure, Scope, Workspace};
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::{Depth, ReadContext};
use acquaint_error::Error;
use acquaint_profile::reading::{CONVERSATION_IDS, MatterKind, MatterStep, Reading, Role, Shelf};
use acquaint_profile::{Interaction, Timestamp, Value};
use acquaint_story::{Matter, Report, Story};

use crate::Ingest;

impl Ingest {
    /// Gives a statement the id of its matter, and a time after the matter's latest step. Returns
    /// the id, if the caller may know it. A step that `is_stored` already is not checked again.
    pub(super) async fn name_matter(
        &self,
        caller: &Caller,
        workspace: &Workspace,
        key: &ProfileKey,
        draft: &mut Interaction,
        is_stored: bool,
    ) -> Result<Option<String>, Error> {
        let reading = Reading::of(draft, &workspace.story.aliases);
        let Role::Matter(kind, step) = reading.role else {
            return Ok(None);
        };
        let member = reading.property(kind.ids()).map_or("id", |one| one.given).to_owned();
        if let Some(made) = reading.made_matter_id() {
            draft.properties.insert(member, Value::String(made.clone()));
            return Ok(Some(made));
        }
        let report = Report::of(&reading, &reading);
        // A public key must not learn the matters of a customer, so its effect cannot be reported.
        if caller.is_public() {
            let message =
                "cannot name a matter with a public key: it can only open one without an id";
            return Err(Error::refused(ErrorCode::Forbidden, message));
        }
        let key = key.clone();
        let follows = caller.follows_claims(workspace);
        let read = move |view: &ReadContext<'_>| story(view, &key, follows, Shelf::Matters);
        let mut known = self.reads.read_for_write(caller, read).await?.matters;
        known.retain(|matter| matter.kind == kind);
        let named = Matter::named_by(&report, known.iter());
        let matter = named.as_ref().and_then(|id| {
            known.iter().find(|one| one.key == *id || workspace.masked_id(&one.key) == *id)
        });
        if !is_stored {
            check(kind, step, named.is_some(), matter)?;
        }
        let Some(matter) = matter else {
            // The reply would begin a ticket under an id that staff can give to another one.
            if caller.is_confined() {
                let message = "cannot reply to the ticket: the customer has none with this `id`; \
                               nothing is stored";
                return Err(Error::refused(ErrorCode::InvalidRequest, message));
            }
            return Ok(report.id);
        };
        draft.time = draft.time.max(Timestamp(matter.updated.0 + 1));
        draft.properties.insert(member, Value::String(matter.key.clone()));
        let sees_all = caller.may(Scope::ProfilesRead)
            && Disclosure::to(caller, workspace).is_ok_and(|own| own.restriction().is_none());
        Ok(report.id.or_else(|| sees_all.then(|| matter.key.clone())))
    }

    /// Lets a message to a known conversation follow its latest one, under the id as it was sent.
    /// A queue gives a pseudonym to a caller who does not see identifiers.
    pub(super) async fn name_conversation(
        &self,
        caller: &Caller,
        workspace: &Workspace,
        key: &ProfileKey,
        draft: &mut Interaction,
    ) -> Result<(), Error> {
        let reading = Reading::of(draft, &workspace.story.aliases);
        if caller.is_public() || !matches!(reading.role, Role::Contact(_)) {
            return Ok(());
        }
        let Some((property, id)) =
            reading.property(CONVERSATION_IDS).zip(reading.id(CONVERSATION_IDS))
        else {
            return Ok(());
        };
        let (member, id, key) = (property.given.to_owned(), id.into_owned(), key.clone());
        let follows = caller.follows_claims(workspace);
        let read = move |view: &ReadContext<'_>| story(view, &key, follows, Shelf::Contacts);
        for one in self.reads.read_for_write(caller, read).await?.conversations {
            let Some(own) = one.id.and(one.keys.into_iter().next()) else { continue };
            let is_pseudonym = workspace.masked_id(&own) == id;
            if is_pseudonym || own == id {
                draft.time = draft.time.max(one.updated);
                draft.properties.extend(is_pseudonym.then_some((member, Value::String(own))));
                break;
            }
        }
        Ok(())
    }
}

/// The story that a key reaches. A claimed key must not learn or close another's matters.
fn story(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    follows_claims: bool,
    shelf: Shelf,
) -> Result<Story, Error> {
    let found = match follows_claims {
        true => context.profile(key),
        false => context.subject(key).map(|reach| reach.view),
    };
    let view = match found {
        Err(error) if error.code() == ErrorCode::ProfileNotFound => return Ok(Story::default()),
        view => view?,
    };
    let folded = context.fold(&view)?;
    let disclosed = context.disclosed_of(&view, &folded);
    Ok(context.story(&view, &folded, &disclosed, Depth::Shelf(shelf))?.story)
}

/// Refuses a step that would have no effect.
fn check(
    kind: MatterKind,
    step: MatterStep,
    has_id: bool,
    matter: Option<&Matter>,
) -> Result<(), Error> {
    let reason = match (step, matter) {
        _ if !has_id => "the customer has none that fits, or several: add its `id`",
        (MatterStep::Closed, None) => "the customer has no open one with this `id`",
        (MatterStep::Closed, Some(matter)) if !matter.is_open() => "it is already closed",
        _ => return Ok(()),
    };
    let action = if step == MatterStep::Closed { "close" } else { "change" };
    let message = format!("cannot {action} the {}: {reason}; nothing is stored", kind.as_str());
    Err(Error::refused(ErrorCode::InvalidRequest, message))
}
