//! The preview of a condition: its members, and what it could not compare. A computed trait is
//! tried in the same way.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::experience::{EvaluationBound, FieldCoverageBody, MembersBody, SegmentRequest};
use acquaint_error::Error;
use acquaint_experience_model::account::complete_claims;
use acquaint_experience_model::{ComputedTrait, Condition, Coverage, FieldCoverage};
use acquaint_experience_rows::{HasExperience, with_sections};

use crate::Segments;
use crate::definitions::{check_namespaces, invalid_segment, stored_definition};
use crate::population::Population;

/// The customers that a preview evaluates, and the members that it lists.
const PREVIEW_CUSTOMERS: u64 = 5_000;
const PREVIEW_MEMBERS: usize = 20;
/// The customers on whom a computed trait is tried.
const TRIAL_CUSTOMERS: u64 = 1_000;

impl Segments {
    /// The number of the customers for whom a condition holds, and some of them.
    pub async fn preview_segment(
        self: &Arc<Self>,
        caller: &Caller,
        request: &SegmentRequest,
    ) -> Result<MembersBody, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let mut when = request.when.clone().unwrap_or_default();
        check_namespaces(&workspace, &when, "/when")?;
        let stored =
            request.name.as_ref().map(|name| stored_definition(workspace.experience(), name));
        let stored = stored.unwrap_or_default();
        complete_claims(&mut when, false);
        let condition = Condition::parse(&when).map_err(invalid_segment)?;
        self.check_purposes(caller, &serde_json::json!(request), &stored).await?;
        let name = request.name.clone().unwrap_or_else(|| "preview".to_owned());
        let read = move |population: &Population<'_>| {
            let context = population.context;
            let (known, disclosure) =
                (&context.workspace.experience().definitions, context.disclosure());
            known.check(&name, &condition).map_err(invalid_segment)?;
            let reads = with_sections(known.reads(&condition), &context.workspace.story.aliases);
            disclosure.require_data(disclosure.shows_data(&reads), "the condition")?;
            let (definitions, mut ids) = (known.previewing(&name, &condition), Vec::new());
            let (mut is_undecided, mut coverage) = (false, Coverage::of(&condition));
            let (sample, is_all) =
                population.sample(&definitions, PREVIEW_CUSTOMERS, |id, customer, _| {
                    let moment = customer.at(population.at);
                    ids.extend(moment.is_member(&name).then_some(id));
                    is_undecided |= moment.is_over_budget();
                    coverage.add(&moment);
                    moment.work()
                })?;
            let found = ids.len() as u64;
            let total = if is_all { found } else { found * population.total()? / sample };
            let mut page = population.page(&ids, PREVIEW_MEMBERS, total)?;
            page.truncated |= is_undecided;
            page.bounds.extend(is_undecided.then_some(EvaluationBound::CustomerWork));
            page.bounds.extend((!is_all).then_some(EvaluationBound::Sample));
            for field in coverage.finish() {
                // The other names can be those of hidden data, or contain an identifier.
                let body = field_body(field, sample, disclosure.restriction().is_none());
                page.warnings.extend(warning(&body, is_all));
                page.fields.push(body);
            }
            Ok(MembersBody { next: None, sampled: !is_all, ..page })
        };
        self.read_population(caller, Action::ReadMembers.on("segment preview"), None, read).await
    }
}

impl Population<'_> {
    /// The reasons why a computed trait reads nothing. With `proposes`, they name similar data.
    pub(crate) fn try_computed(
        &self,
        definition: &ComputedTrait,
        proposes: bool,
    ) -> Result<Vec<String>, Error> {
        let definitions = self.context.workspace.experience().definitions.trying(definition);
        let (mut coverage, mut has_value) = (Coverage::of_computed(definition), false);
        let (sample, is_all) = self.sample(&definitions, TRIAL_CUSTOMERS, |_, customer, _| {
            let moment = customer.at(self.at);
            has_value |= moment.computed(definition).has_data();
            coverage.add(&moment);
            moment.work()
        })?;
        let fields = coverage.finish().into_iter().map(|one| field_body(one, sample, proposes));
        let mut warnings = Vec::from_iter(fields.filter_map(|field| warning(&field, is_all)));
        // With `unless`, both events can lack one property.
        let mut seen = BTreeSet::new();
        warnings.retain(|warning| seen.insert(warning.clone()));
        if warnings.is_empty() && !has_value {
            warnings.push(format!(
                "no customer{} has a value: the selection matches no event, or the operator \
                 cannot read the values",
                among(sample, is_all)
            ));
        }
        Ok(warnings)
    }
}

fn field_body(field: FieldCoverage, evaluated: u64, proposes: bool) -> FieldCoverageBody {
    let FieldCoverage { pointer, kind, name, customers, not_compared, nearest } = field;
    let (kind, nearest) = (kind.to_owned(), nearest.filter(|_| proposes));
    FieldCoverageBody { pointer, kind, name, evaluated, customers, not_compared, nearest }
}

fn among(sample: u64, is_all: bool) -> String {
    if is_all { String::new() } else { format!(" in a sample of {sample}") }
}

fn warning(field: &FieldCoverageBody, is_all: bool) -> Option<String> {
    let FieldCoverageBody { kind, name, evaluated, customers, not_compared, nearest, .. } = field;
    if *customers == 0 {
        let among = among(*evaluated, is_all);
        let proposal = nearest.as_ref().map(|name| format!("; the nearest name is `{name}`"));
        return Some(format!(
            "no customer{among} has the {kind} `{name}`{}",
            proposal.unwrap_or_default()
        ));
    }
    let values = if *not_compared == 1 { "value" } else { "values" };
    (*not_compared > 0).then(|| {
        format!(
            "cannot compare {not_compared} {values} of the {kind} `{name}`: another type or an \
             ambiguous spelling counts as missing"
        )
    })
}
