//! The catalog: the names and values that customers have, counted in a sample.
//!
//! - Nothing is stored. It costs a write nothing, and forgets what the customers' rows forget.
//! - It has only names that the caller may use in a preview. Hidden ones reach no count or limit.

mod tally;

use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_access::{Action, Caller, Disclosed};
use acquaint_api::experience::CatalogBody;
use acquaint_customer_view::Depth;
use acquaint_error::Error;
use acquaint_experience_model::{Condition, Definitions, Term};
use acquaint_experience_rows::{HasExperience, with_sections};
use acquaint_identity::ProfileView;
use acquaint_profile::Value;
use acquaint_query::stored_past;
use serde_json::json;

use crate::Segments;
use crate::definitions::invalid_segment;
use crate::measures::SHARERS_MIN;
use crate::population::Population;
use tally::Tally;

/// The bounds after which the sample takes no further customer.
const CUSTOMERS_MAX: u64 = 1_000;
const INTERACTIONS_MAX: usize = 30_000;
const TIME_MAX: Duration = Duration::from_secs(10);

impl Segments {
    /// The names and values that the caller can use in a condition, with their customers.
    pub async fn catalog(self: &Arc<Self>, caller: &Caller) -> Result<CatalogBody, Error> {
        self.read_population(caller, Action::ReadMeasures, None, |all| all.catalog()).await
    }
}

impl Population<'_> {
    fn catalog(&self) -> Result<CatalogBody, Error> {
        // A history has the accounts of its customer only if a condition reads them.
        let of_accounts =
            Condition::parse(&json!({"group": "id", "exists": true})).map_err(invalid_segment)?;
        let definitions = self.context.workspace.experience().definitions.with("", of_accounts);
        let (mut tally, began) = (Tally::default(), Instant::now());
        let (mut interactions, mut is_all) = (0, true);
        // The first customers are a fair sample, because ids are hashes.
        self.for_each(None, |id, _| {
            is_all = tally.customers < CUSTOMERS_MAX
                && interactions < INTERACTIONS_MAX
                && began.elapsed() < TIME_MAX;
            if is_all && let Some(view) = self.context.customer(id)? {
                interactions += self.count_terms(&view, &definitions, &mut tally)?;
            }
            Ok(is_all)
        })?;
        let sample = tally.customers;
        let hides_identifiers = self.context.disclosure().hides_identifiers();
        Ok(CatalogBody {
            total: if is_all { sample } else { self.total()?.max(sample) },
            sample,
            truncated: tally.is_truncated,
            building: self.building(),
            names: tally.finish(if hides_identifiers { SHARERS_MIN } else { 1 }),
        })
    }

    /// Adds a customer to the tally, and returns the number of interactions that it has read.
    fn count_terms(
        &self,
        view: &ProfileView,
        definitions: &Definitions,
        tally: &mut Tally,
    ) -> Result<usize, Error> {
        let folded = self.context.fold(view)?;
        let disclosed = self.context.disclosed_of(view, &folded);
        if !disclosed.has_consent() {
            return Ok(0);
        }
        let (mut shown, mut read) = (Vec::new(), 0);
        let past = stored_past(self.context, view, &folded, definitions, Depth::Notable, |one| {
            read += 1;
            if disclosed.shows(one) {
                shown.push(disclosed.redacted(one).unwrap_or_else(|| one.clone()));
            }
        })?;
        let customer = past.customer();
        tally.customers += 1;
        tally.is_truncated |= customer.is_truncated();
        customer.at(self.at).terms(&shown, |term| {
            if self.shows_term(term, &disclosed) {
                tally.add(term);
            }
        });
        Ok(read)
    }

    fn shows_term(&self, term: Term<'_>, disclosed: &Disclosed<'_>) -> bool {
        let (workspace, disclosure) = (self.context.workspace, self.context.disclosure());
        if disclosure.restriction().is_none() {
            return true;
        }
        let reads = term.reads(&workspace.experience().definitions);
        let is_unmasked = |text: &str| disclosed.text(text) == text;
        disclosure.shows_data(&with_sections(reads, &workspace.story.aliases))
            && is_unmasked(term.name)
            && term.value.and_then(Value::as_str).is_none_or(is_unmasked)
    }
}
