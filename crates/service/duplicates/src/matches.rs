//! The customers who may be a described person.
//!
//! A score uses only values that the caller sees. A near miss of a hidden one would reveal it.

use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Action, Caller, Disclosure, Workspace};
use acquaint_api::ErrorCode;
use acquaint_api::profiles::Section;
use acquaint_api::review::duplicates::{MatchBody, MatchRequest, MatchesBody};
use acquaint_customer_view::page_size;
use acquaint_error::Error;
use acquaint_matcher::{Hold, PROBABILITY_MIN, Record, Role};
use acquaint_profile::{IdentifierId, ProfileId, Value};
use acquaint_replica::ReadGuarantee;
use acquaint_search::{ProfileDocument, VALUE_BYTES_MAX, VALUES_MAX, path_root};

use crate::Duplicates;
use crate::duplicates::threshold;
use crate::person::{Person, hold_body, parts, rounded};
use crate::survey::{Findings, Sources};
use crate::table::Table;
use crate::values::{Compared, Conventions};

/// The default and the limit of the customers in a response.
const MATCHES: usize = 10;
const MATCHES_MAX: usize = 50;
/// The model is estimated again after a change for every so many records.
const RECORDS_PER_CHANGE: u64 = 10;
/// The longest wait for this, if the workspace is small or has doubled.
const PATIENCE: Duration = Duration::from_secs(2);
/// The limit of the records of a small workspace.
const SMALL_MAX: u64 = 1_000;

impl Duplicates {
    /// Finds the customers who may be the person with these traits.
    pub async fn match_person(
        self: &Arc<Self>,
        caller: &Caller,
        request: &MatchRequest,
        at: &ReadGuarantee,
    ) -> Result<MatchesBody, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let disclosure = Disclosure::to(caller, &workspace)?;
        let above = threshold(request.above, PROBABILITY_MIN, PROBABILITY_MIN)?;
        let limit = page_size(request.limit, MATCHES, MATCHES_MAX)?;
        self.search.require_search()?;
        self.usage.check_lookup_quota(&workspace, 1)?;
        self.search.ensure_indexed(at).await?;
        let table = self.table(&workspace).await?;
        let (wanted, mut body) =
            read_request(request, &table.conventions, &workspace, &disclosure)?;
        let findings = self.survey_for_model(&table).await?;
        let read = self.reads.read(caller, Action::MatchPerson, move |context| {
            let (model, conventions) = (&findings.survey.model, &table.conventions);
            let mut found = table.records.read().people.find(model, &wanted, &conventions.names);
            found.retain(|(_, score)| {
                disclosure.restriction().is_some() || score.probability() >= above
            });
            let mut scored = Vec::new();
            for (id, _) in found.into_iter().take(MATCHES_MAX) {
                let Some(person) = Person::read(context, conventions, id)? else { continue };
                let record = conventions.record(&person.visible);
                let score = table.records.read().people.score_query(
                    model,
                    [&wanted, &record],
                    &conventions.names,
                );
                if score.probability() >= above {
                    scored.push((
                        score,
                        id,
                        person,
                        Hold::conflicts(&wanted, &record, &conventions.names).pop_first(),
                    ));
                }
            }
            scored.sort_by(|a, b| b.0.weight().total_cmp(&a.0.weight()).then(a.1.cmp(&b.1)));
            for (score, _, Person { view, body: profile, .. }, hold) in
                scored.into_iter().take(limit)
            {
                context.noted(view.canonical);
                body.matches.push(MatchBody {
                    profile,
                    score: rounded(&score),
                    parts: parts(&score),
                    hold: hold.map(hold_body),
                });
            }
            Ok(body)
        });
        read.await
    }

    async fn survey_for_model(&self, table: &Arc<Table>) -> Result<Arc<Findings>, Error> {
        let Some(last) = table.findings(Sources::All) else {
            return self.survey(table, Sources::All).await;
        };
        let (changes, size) = (table.records.read().changes - last.changes, last.ids.len() as u64);
        if changes * RECORDS_PER_CHANGE <= size {
            return Ok(last);
        }
        let waits = size <= SMALL_MAX || changes > size;
        self.recent_survey(table, if waits { PATIENCE } else { Duration::ZERO }).await
    }
}

/// The record of the traits, and the response without customers.
fn read_request(
    request: &MatchRequest,
    conventions: &Conventions,
    workspace: &Workspace,
    disclosure: &Disclosure,
) -> Result<(Record, MatchesBody), Error> {
    let invalid = |message: String| Error::refused(ErrorCode::InvalidRequest, message);
    let disclosed = disclosure.of_customer(workspace, [], true);
    let Some(shown) = disclosed.names(Section::Traits) else {
        return Err(Error::refused(
            ErrorCode::Forbidden,
            "the purpose does not include traits, which a match compares",
        ));
    };
    let mut document = ProfileDocument::new(workspace.id, ProfileId(IdentifierId([0; 16])));
    for (name, value) in &request.traits {
        let value = Value::from_json(value.clone())
            .map_err(|error| invalid(format!("invalid `traits`: {error}")))?;
        if name.len() > VALUE_BYTES_MAX {
            return Err(invalid(format!(
                "the name of a trait exceeds limit {VALUE_BYTES_MAX} bytes"
            )));
        }
        document.add_trait(name, &value);
    }
    if document.traits.len() >= VALUES_MAX {
        return Err(invalid(format!(
            "the number of values in `traits` exceeds limit {}",
            VALUES_MAX - 1
        )));
    }
    document.bound();
    let mut values = conventions.values(&document);
    values.retain(|value| {
        let is_hidden =
            disclosure.hides_identifiers() && matches!(value.role, Role::Email | Role::Phone);
        let is_read = matches!(value.role, Role::MiddleName | Role::SecondLastName)
            || conventions.record([value]) != Record::default();
        !is_hidden && is_read && shown.include(&path_root(&value.named.name))
    });
    let unused = document
        .traits
        .into_iter()
        .filter(|one| values.iter().all(|Compared { named, .. }| named != one));
    let mut ignored: Vec<String> = unused.map(|named| named.name).collect();
    ignored.dedup();
    let wanted = conventions.record(&values);
    if !wanted.is_sufficient() {
        let mut message = "too little input to match a person: expected a name with a birth date, \
                           street, postal code or city, or else an email, phone or national id"
            .to_owned();
        if !ignored.is_empty() {
            message.push_str(&format!(" (unknown, unreadable or hidden: {})", ignored.join(", ")));
        }
        return Err(invalid(message));
    }
    let withheld = disclosed
        .withheld(|section| matches!(section, Section::Identifiers | Section::Traits), false);
    Ok((wanted, MatchesBody { matches: Vec::new(), ignored, withheld }))
}
