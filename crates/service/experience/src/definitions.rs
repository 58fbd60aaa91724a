//! Lists and changes the segments and the settings of a workspace.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::{Action, Caller, Disclosure, Operation, Workspace, now};
use acquaint_api::ErrorCode;
use acquaint_api::experience::{
    ExperienceBody, SegmentBody, SegmentRequest, SegmentState, SegmentsBody, TriggerBody,
};
use acquaint_api::limits::{DEFINITIONS_BYTES_MAX, SEGMENT_NAME_BYTES_MAX};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_model::account::complete_claims;
use acquaint_experience_model::{Condition, Definitions, Invalid, SEGMENTS_MAX, Settings, stock};
use acquaint_experience_rows::customers::WorkspaceProgress;
use acquaint_experience_rows::{Experience, HasExperience, StoredSettings, encode};
use acquaint_storage::command::{RegistryCommand, RegistryOutcome};
use acquaint_storage::row::{ExperienceRow, SegmentRow};
use serde_json::{Value, json};

use crate::masks::{description, redact};
use crate::population::Population;
use crate::segments::{duration_ms, invalid};
use crate::{Segments, forecast};

/// The last parts of other routes under `/v1/segments`.
const RESERVED: [&str; 2] = ["changes", "preview"];
/// The attempts of a change while other nodes change the definitions too.
const ATTEMPTS_MAX: usize = 8;

impl Segments {
    /// The segments that the caller may read.
    pub async fn segments(self: &Arc<Self>, caller: &Caller) -> Result<SegmentsBody, Error> {
        let read = |population: &Population<'_>| {
            let (experience, disclosure) =
                (population.context.workspace.experience(), population.context.disclosure());
            let mut all = with_stock(&experience.row);
            all.retain(|name, _| experience.shows(name, disclosure));
            let totals = population.totals(&all.values().collect::<Vec<_>>())?;
            let segments = all
                .into_iter()
                .zip(totals)
                .map(|((name, row), total)| population.segment_body(name, row, total));
            Ok(SegmentsBody { segments: segments.collect::<Result<_, _>>()? })
        };
        self.read_population(caller, Action::ReadSegments, None, read).await
    }

    /// A segment with the number of its members.
    pub async fn segment(
        self: &Arc<Self>,
        caller: &Caller,
        name: &str,
    ) -> Result<SegmentBody, Error> {
        let name = name.to_owned();
        let read = move |population: &Population<'_>| {
            let row = readable(population.context, &name)?;
            let total = population.totals(&[&row])?[0];
            population.segment_body(name, row, total)
        };
        self.read_population(caller, Action::ReadSegments, None, read).await
    }

    /// Creates or replaces a segment, and waits a moment for its build.
    pub async fn put_segment(
        self: &Arc<Self>,
        caller: &Caller,
        name: &str,
        request: &SegmentRequest,
    ) -> Result<SegmentBody, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        check_namespaces(&workspace, request.when.as_ref().unwrap_or(&Value::Null), "/when")?;
        let replaced = stored_definition(workspace.experience(), name);
        self.check_purposes(caller, &json!(request), &replaced).await?;
        let put = |known: &Experience, next: &mut ExperienceRow| {
            let mut request = request.clone();
            if let Some(when) = &mut request.when {
                complete_claims(when, false);
            }
            put(known, next, name, &request)
        };
        let stored = self.define(caller, Action::PutSegment.on(name), put).await?;
        let row = find(&stored, name)?;
        self.catch_up(caller.workspace, Some(row.revision)).await?;
        let progress = self.results.evaluated.borrow().workspaces.get(&caller.workspace).cloned();
        let progress = progress.unwrap_or_default();
        let building = progress.building(row.revision);
        let total = progress.members.get(&row.id).filter(|_| building.is_none());
        Ok(body(name.to_owned(), row, total.copied().unwrap_or(0), building, &progress))
    }

    /// Deletes a segment, and gives its members their exits. A stock segment returns to its
    /// disabled definition.
    pub async fn delete_segment(&self, caller: &Caller, name: &str) -> Result<(), Error> {
        let delete = |known: &Experience, next: &mut ExperienceRow| {
            find(next, name)?;
            require_unused(known, name)?;
            match next.segments.get(name).map(|row| row.is_enabled) {
                Some(true) => redefine(known, next, name),
                Some(false) => next.evaluated = next.revision,
                None => {}
            }
            next.retire(name);
            Ok(())
        };
        self.define(caller, Action::DeleteSegment.on(name), delete).await.map(drop)
    }

    /// Fails unless the workspace has a segment with this name.
    pub fn require_segment(&self, caller: &Caller, name: &str) -> Result<(), Error> {
        find(&self.local.workspace(caller.workspace)?.experience().row, name).map(drop)
    }

    /// The settings and the forecast.
    pub async fn experience(&self, caller: &Caller) -> Result<ExperienceBody, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let mut body = experience_body(workspace.experience());
        // The forecast counts the orders of all customers.
        body.forecast.take_if(|_| !caller.purposes.is_empty());
        // The condition of a stage can name an address. The settings need no single purpose.
        let purposes = caller.purposes.iter().map(|name| caller.clone().for_purpose(Some(name)));
        for reader in purposes.flatten().chain(caller.purposes.is_empty().then(|| caller.clone())) {
            let disclosure = Disclosure::to(&reader, &workspace)?;
            redact(&mut body.settings, &disclosure.of_customer(&workspace, [], true));
        }
        self.audit.audited_read(caller, Action::ReadSegments, async { Ok(body) }).await
    }

    /// Replaces the settings.
    pub async fn set_experience(
        &self,
        caller: &Caller,
        settings: &Value,
    ) -> Result<ExperienceBody, Error> {
        Settings::parse(settings).map_err(invalid)?;
        let replaced = json!(self.local.workspace(caller.workspace)?.experience().stored.measures);
        self.check_purposes(caller, settings, &replaced).await?;
        let set = |known: &Experience, next: &mut ExperienceRow| {
            let settings = complete_stages(settings.clone());
            let parsed = Settings::parse(&settings).map_err(invalid)?;
            let segments = known.definitions.segments();
            let after = Definitions::new(parsed.clone(), None, segments.clone())
                .computing(known.definitions.computed().clone());
            after.check_stages().map_err(invalid)?;
            for (name, condition) in segments {
                after.check(name, condition).map_err(|error| {
                    invalid(format!("the settings break the segment `{name}`: {error}"))
                })?;
            }
            if parsed.to_json() != known.definitions.settings().to_json() {
                let measures = settings.as_object().cloned().unwrap_or_default();
                StoredSettings { measures, ..known.stored.clone() }.write(next);
                reconfigure(known, next);
            }
            if parsed.zone() != known.definitions.settings().zone() {
                known.enabled().for_each(|(name, _)| redefine(known, next, name));
            }
            Ok(())
        };
        self.define(caller, Action::SetExperience.into(), set).await?;
        Ok(experience_body(self.local.workspace(caller.workspace)?.experience()))
    }

    /// Stores the next revision of the definitions, and returns it.
    pub(crate) async fn define(
        &self,
        caller: &Caller,
        operation: Operation,
        change: impl Fn(&Experience, &mut ExperienceRow) -> Result<(), Error> + Sync,
    ) -> Result<ExperienceRow, Error> {
        let workspace = caller.workspace;
        self.require_evaluator()?;
        // Definitions apply to all data, and their counts would show it.
        if !caller.purposes.is_empty() || caller.is_masked() {
            let message =
                "a token with a purpose or a mask cannot change segments and their settings";
            return Err(Error::refused(ErrorCode::Forbidden, message));
        }
        let define = async {
            let _alone = self.results.defining.lock().await;
            self.local.barrier().await?;
            for _ in 0..ATTEMPTS_MAX {
                let known = Arc::clone(self.local.workspace(workspace)?.experience());
                let mut row =
                    ExperienceRow { revision: known.row.revision + 1, ..known.row.clone() };
                change(&known, &mut row)?;
                if encode(&row)?.len() > DEFINITIONS_BYTES_MAX {
                    let message = format!(
                        "the segments and settings exceed the limit of {DEFINITIONS_BYTES_MAX} bytes"
                    );
                    return Err(Error::refused(ErrorCode::TooLarge, message));
                }
                let command = RegistryCommand::SetExperience { workspace, row: row.clone() };
                if self.local.register(command).await? == RegistryOutcome::Done {
                    return Ok(row);
                }
            }
            Err(Error::conflict("other requests are changing the segments: repeat this one"))
        };
        self.audit.audited_change(caller, operation, define).await
    }
}

fn put(
    known: &Experience,
    next: &mut ExperienceRow,
    name: &str,
    request: &SegmentRequest,
) -> Result<(), Error> {
    check_name(name, request)?;
    let old = with_stock(next).remove(name);
    let mut row = match (&request.when, old.clone()) {
        (Some(when), old) => {
            let SegmentRow { id, revision, changed_ms, version, .. } = old.unwrap_or_default();
            let when = when.to_string();
            SegmentRow {
                id,
                revision,
                changed_ms,
                version,
                when,
                is_enabled: true,
                ..Default::default()
            }
        }
        (None, Some(old)) => old,
        (None, None) => return Err(invalid_segment("/when: expected a condition")),
    };
    row.says = request.says.clone().unwrap_or(row.says);
    row.is_enabled = request.enabled.unwrap_or(row.is_enabled);
    if let Some(TriggerBody { purpose, cooldown, once, backfill }) = request.trigger.clone() {
        let cooldown = cooldown.map(|text| match duration_ms(&text) {
            Some(ms) => Ok((text, ms)),
            None => Err(invalid_segment("/trigger/cooldown: expected a duration such as `7d`")),
        });
        row = SegmentRow { purpose, cooldown: cooldown.transpose()?, once, backfill, ..row };
    }
    known.definitions.check(name, &condition(&row)?).map_err(invalid_segment)?;
    if !row.is_enabled {
        require_unused(known, name)?;
    }
    let old = old.filter(|old| old.id > 0);
    let is_new = old.as_ref().is_none_or(|old| old.when != row.when);
    let is_switched = old.as_ref().is_some_and(|old| old.is_enabled != row.is_enabled);
    // Another purpose is another audience.
    let is_switched = is_switched || old.as_ref().is_some_and(|old| old.purpose != row.purpose);
    row.id = old.map_or(next.revision, |old| old.id);
    row.version += u32::from(is_new);
    next.segments.insert(name.to_owned(), row);
    if live(next).count() > SEGMENTS_MAX {
        return Err(invalid_segment(format!(
            "the workspace exceeds the limit of {SEGMENTS_MAX} segments"
        )));
    }
    if is_new || is_switched {
        redefine(known, next, name);
    }
    Ok(())
}

/// Whether a segment or a computed trait can have this name.
pub(crate) fn is_name(name: &str) -> bool {
    let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte));
    is_plain && (1..=SEGMENT_NAME_BYTES_MAX).contains(&name.len())
}

fn check_name(name: &str, request: &SegmentRequest) -> Result<(), Error> {
    if !is_name(name) || RESERVED.contains(&name) {
        return Err(invalid_segment(format!(
            "invalid name: expected 1 to {SEGMENT_NAME_BYTES_MAX} letters, digits, `_` and `-`, \
             and neither `changes` nor `preview`"
        )));
    }
    match request.name.as_ref().is_none_or(|own| own == name) {
        true => Ok(()),
        false => Err(invalid_segment(format!("/name: expected `{name}`, as in the path"))),
    }
}

/// Refuses an `identifier` that names no namespace of the workspace.
pub(crate) fn check_namespaces(
    workspace: &Workspace,
    when: &Value,
    pointer: &str,
) -> Result<(), Error> {
    if let Some(name) = when["identifier"].as_str()
        && workspace.namespaces.get(name).is_none()
    {
        let known: Vec<&str> = workspace.namespaces.iter().map(|spec| spec.name.as_str()).collect();
        let pointer = format!("{pointer}/identifier");
        return Err(invalid_segment(Invalid::unknown(&pointer, "a namespace", name, &known)));
    }
    for list in ["all", "any"] {
        for (index, inner) in when[list].as_array().into_iter().flatten().enumerate() {
            check_namespaces(workspace, inner, &format!("{pointer}/{list}/{index}"))?;
        }
    }
    when.get("not")
        .map_or(Ok(()), |inner| check_namespaces(workspace, inner, &format!("{pointer}/not")))
}

/// Marks a segment and its users as changed.
pub(crate) fn redefine(known: &Experience, next: &mut ExperienceRow, name: &str) {
    next.evaluated = next.revision;
    for name in known.definitions.users_of(name).into_iter().chain([name]) {
        if let Some(row) = next.segments.get_mut(name) {
            (row.revision, row.changed_ms) = (next.revision, now().0);
        }
    }
}

/// Marks all that can depend on the settings or the forecast as changed.
pub(crate) fn reconfigure(known: &Experience, next: &mut ExperienceRow) {
    (next.configured, next.evaluated) = (next.revision, next.revision);
    for (name, row) in known.enabled() {
        if ["\"measure\":", "\"stage\":"].iter().any(|leaf| row.when.contains(leaf)) {
            redefine(known, next, name);
        }
    }
}

fn require_unused(known: &Experience, name: &str) -> Result<(), Error> {
    match known.definitions.users_of(name).first() {
        Some(user) => {
            Err(invalid_segment(format!("the segment `{user}` uses `{name}`: change it first")))
        }
        None => Ok(()),
    }
}

/// The stored segments, and the stock ones that they do not replace.
fn with_stock(row: &ExperienceRow) -> BTreeMap<String, SegmentRow> {
    let stock = stock().into_iter().map(|one| {
        let (says, when) = (one.says.to_owned(), one.when.to_string());
        (one.name.to_owned(), SegmentRow { says, when, ..SegmentRow::default() })
    });
    stock.chain(live(row).map(|(name, row)| (name.clone(), row.clone()))).collect()
}

/// The stored segments that are not deleted.
fn live(row: &ExperienceRow) -> impl Iterator<Item = (&String, &SegmentRow)> {
    row.segments.iter().filter(|(key, _)| !ExperienceRow::is_retired(key))
}

fn find(row: &ExperienceRow, name: &str) -> Result<SegmentRow, Error> {
    let stored = row.segments.get(name).filter(|_| !ExperienceRow::is_retired(name));
    stored.cloned().or_else(|| with_stock(row).remove(name)).ok_or_else(|| {
        let message = format!("unknown segment `{name}`: GET /v1/segments lists the segments");
        Error::refused(ErrorCode::SegmentNotFound, message)
    })
}

/// A segment, if the caller may read all of its data.
pub(crate) fn readable(context: &ReadContext<'_>, name: &str) -> Result<SegmentRow, Error> {
    let (experience, disclosure) = (context.workspace.experience(), context.disclosure());
    let row = find(&experience.row, name)?;
    disclosure
        .require_data(experience.shows(name, disclosure), &format!("the segment `{name}`"))?;
    Ok(row)
}

/// The condition of a segment as it is stored, or null.
fn stored_condition(known: &Experience, name: &str) -> Value {
    let row = known.row.segments.get(name);
    row.and_then(|row| serde_json::from_str(&row.when).ok()).unwrap_or_default()
}

/// The condition of a segment and the purpose of its trigger, in the form of a request.
pub(crate) fn stored_definition(known: &Experience, name: &str) -> Value {
    let purpose = known.row.segments.get(name).and_then(|row| row.purpose.as_ref());
    json!({"when": stored_condition(known, name), "trigger": {"purpose": purpose}})
}

pub(crate) fn condition(row: &SegmentRow) -> Result<Condition, Error> {
    let when = serde_json::from_str(&row.when).map_err(invalid_segment)?;
    Condition::parse(&when).map_err(invalid_segment)
}

pub(crate) fn invalid_segment(message: impl ToString) -> Error {
    Error::refused(ErrorCode::InvalidSegment, message.to_string())
}

impl Population<'_> {
    fn segment_body(
        &self,
        name: String,
        row: SegmentRow,
        total: u64,
    ) -> Result<SegmentBody, Error> {
        let (says, building) =
            (description(self.context, &row.says)?, self.building_of(row.revision));
        Ok(body(name, SegmentRow { says, ..row }, total, building, &self.progress))
    }
}

fn body(
    name: String,
    row: SegmentRow,
    total: u64,
    building: Option<u16>,
    progress: &WorkspaceProgress,
) -> SegmentBody {
    let bounds = if row.is_enabled { progress.bounds(Some(&row)) } else { Vec::new() };
    let SegmentRow { version, says, when, is_enabled, purpose, cooldown, once, backfill, .. } = row;
    let state = match building {
        _ if !is_enabled => SegmentState::Disabled,
        Some(_) => SegmentState::Building,
        None => SegmentState::Ready,
    };
    SegmentBody {
        name,
        says,
        when: serde_json::from_str(&when).unwrap_or_default(),
        trigger: TriggerBody { purpose, cooldown: cooldown.map(|(text, _)| text), once, backfill },
        version,
        state,
        total,
        building: building.filter(|_| is_enabled),
        bounds,
    }
}

fn experience_body(experience: &Experience) -> ExperienceBody {
    let settings = experience.definitions.settings().to_json();
    ExperienceBody { settings, forecast: experience.fit.as_ref().map(forecast::body) }
}

/// Gives the condition of each stage in valid settings the defaults of its leaves.
fn complete_stages(mut settings: Value) -> Value {
    for stage in settings.get_mut("stage").and_then(Value::as_array_mut).into_iter().flatten() {
        complete_claims(&mut stage["when"], false);
    }
    settings
}
