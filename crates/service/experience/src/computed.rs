//! Lists and changes the computed traits of a workspace.
//!
//! - They share a row with the segments, so no condition ever names a missing trait.
//! - Values are not stored. A change starts an evaluation only if a condition uses the trait.

use std::sync::Arc;

use acquaint_access::{Action, Caller, Scope};
use acquaint_api::ErrorCode;
use acquaint_api::experience::{ComputedTraitBody, ComputedTraitRequest, ComputedTraitsBody};
use acquaint_api::limits::SEGMENT_NAME_BYTES_MAX;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_model::ComputedTrait;
use acquaint_experience_rows::{Experience, HasExperience};
use acquaint_storage::row::ExperienceRow;
use serde_json::Value;

use crate::Segments;
use crate::definitions::{is_name, reconfigure, redefine};
use crate::masks::description;
use crate::population::Population;

impl Segments {
    /// The computed traits that the caller may read.
    pub async fn computed_traits(&self, caller: &Caller) -> Result<ComputedTraitsBody, Error> {
        self.usage.check_lookups(caller, 1)?;
        let read = self.reads.read(caller, Action::ReadComputedTraits, |context| {
            let experience = context.workspace.experience();
            let names = experience.definitions.computed().keys();
            let visible =
                names.filter(|name| experience.shows_computed(name, context.disclosure()));
            let traits = visible.map(|name| readable(context, name)).collect::<Result<_, _>>()?;
            Ok(ComputedTraitsBody { traits })
        });
        read.await
    }

    /// A computed trait, if the caller may read all of its data.
    pub async fn computed_trait(
        &self,
        caller: &Caller,
        name: &str,
    ) -> Result<ComputedTraitBody, Error> {
        self.usage.check_lookups(caller, 1)?;
        let name = name.to_owned();
        self.reads
            .read(caller, Action::ReadComputedTraits, move |context| readable(context, &name))
            .await
    }

    /// Creates or replaces a computed trait. The segments that use it are built again. The
    /// response has warnings if it reads nothing in a sample of the customers.
    pub async fn put_computed_trait(
        self: &Arc<Self>,
        caller: &Caller,
        name: &str,
        request: &ComputedTraitRequest,
    ) -> Result<ComputedTraitBody, Error> {
        let put = |known: &Experience, next: &mut ExperienceRow| put(known, next, name, request);
        let stored = self.define(caller, Action::PutComputedTrait.on(name), put).await?;
        if stored.evaluated == stored.revision {
            self.catch_up(caller.workspace, Some(stored.revision)).await?;
        }
        let stored =
            body(self.local.workspace(caller.workspace)?.experience(), name, request.clone());
        let (definition, _) = parse(request)?;
        let proposes = caller.may(Scope::ProfilesRead);
        let trial = move |all: &Population<'_>| all.try_computed(&definition, proposes);
        let warnings = self.read_population(caller, Action::ReadComputedTraits, None, trial).await;
        // The definition is stored, so an error would mislead.
        let warnings = warnings.unwrap_or_else(|error| {
            vec![format!("cannot try the definition on customers: {error}")]
        });
        Ok(ComputedTraitBody { warnings, ..stored })
    }

    /// Deletes a computed trait that no condition uses.
    pub async fn delete_computed_trait(&self, caller: &Caller, name: &str) -> Result<(), Error> {
        let delete = |known: &Experience, next: &mut ExperienceRow| {
            find(known, name)?;
            require_unused(known, name)?;
            let mut stored = known.stored.clone();
            stored.computed.remove(name);
            stored.write(next);
            Ok(())
        };
        self.define(caller, Action::DeleteComputedTrait.on(name), delete).await.map(drop)
    }
}

fn put(
    known: &Experience,
    next: &mut ExperienceRow,
    name: &str,
    request: &ComputedTraitRequest,
) -> Result<(), Error> {
    if !is_name(name) {
        return Err(invalid(format!(
            "invalid name: expected 1 to {SEGMENT_NAME_BYTES_MAX} letters, digits, `_` and `-`"
        )));
    }
    let (definition, json) = parse(request)?;
    known.definitions.check_computed(name, &definition).map_err(invalid)?;
    let mut stored = known.stored.clone();
    stored.computed.insert(name.to_owned(), json);
    stored.write(next);

    if known.definitions.computed().get(name).is_some_and(|old| old.computes_as(&definition)) {
        return Ok(());
    }
    known.segments_using(name).for_each(|segment| redefine(known, next, segment));
    if known.definitions.stages_using(name).next().is_some() {
        reconfigure(known, next);
    }
    Ok(())
}

fn parse(request: &ComputedTraitRequest) -> Result<(ComputedTrait, Value), Error> {
    let json = serde_json::to_value(request).map_err(invalid)?;
    Ok((ComputedTrait::parse(&json).map_err(invalid)?, json))
}

fn require_unused(known: &Experience, name: &str) -> Result<(), Error> {
    let segments = known.segments_using(name).map(|user| ("segment", user));
    let stages = known.definitions.stages_using(name).map(|user| ("stage", user));
    match segments.chain(stages).next() {
        Some((kind, user)) => {
            Err(invalid(format!("cannot delete `{name}`: the {kind} `{user}` uses it")))
        }
        None => Ok(()),
    }
}

fn find<'e>(experience: &'e Experience, name: &str) -> Result<&'e Value, Error> {
    experience.stored.computed.get(name).ok_or_else(|| {
        let message =
            format!("unknown computed trait `{name}`: GET /v1/computed-traits lists them");
        Error::refused(ErrorCode::ComputedTraitNotFound, message)
    })
}

fn readable(context: &ReadContext<'_>, name: &str) -> Result<ComputedTraitBody, Error> {
    let (experience, disclosure) = (context.workspace.experience(), context.disclosure());
    let definition = find(experience, name)?.clone();
    let is_visible = experience.shows_computed(name, disclosure);
    disclosure.require_data(is_visible, &format!("the computed trait `{name}`"))?;
    let mut body = body(experience, name, serde_json::from_value(definition).map_err(invalid)?);
    body.says = body.says.map(|says| description(context, &says)).transpose()?;
    body.segments.retain(|segment| experience.shows(segment, disclosure));
    Ok(body)
}

fn body(experience: &Experience, name: &str, request: ComputedTraitRequest) -> ComputedTraitBody {
    let ComputedTraitRequest { of, op, property, limit, says, context } = request;
    let segments = experience.segments_using(name).map(str::to_owned).collect();
    ComputedTraitBody {
        name: name.to_owned(),
        of,
        op,
        property,
        limit,
        says,
        context,
        segments,
        warnings: Vec::new(),
    }
}

fn invalid(message: impl ToString) -> Error {
    Error::refused(ErrorCode::InvalidComputedTrait, message.to_string())
}
