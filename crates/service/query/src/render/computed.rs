//! The computed traits in a profile.
//!
//! - They are evaluated for the lookup. Without a visible definition, no interaction is read.
//! - A value comes from all data of the customer. It is left out unless the caller may read this
//!   data, and it is masked like the property that it comes from.

use std::collections::BTreeSet;

use acquaint_access::Disclosed;
use acquaint_api::ErrorCode;
use acquaint_api::experience::COMPUTED_FIELD;
use acquaint_api::profiles::{WithheldBody, WithheldReason};
use acquaint_customer_view::{Depth, Folded, ReadContext, identifiers};
use acquaint_error::Error;
use acquaint_experience_model::{ComputedTrait, Customer};
use acquaint_experience_rows::HasExperience;
use acquaint_identity::ProfileView;
use acquaint_profile::{Timestamp, Value};
use serde_json::Map;

use crate::options::ComputedFields;
use crate::record::lookup::recorded_past;
use crate::record::past::stored_past;

/// The computed traits of a customer, as a caller sees them.
#[derive(Default)]
pub(crate) struct ComputedJson {
    /// None if they were not requested, or if a consent is missing.
    pub(super) values: Option<Map<String, serde_json::Value>>,
    pub(super) withheld: Option<WithheldBody>,
    pub(super) is_truncated: bool,
    pub(super) valid_until: Option<Timestamp>,
}

/// The computed traits that a caller has asked for, and may see.
pub(super) struct Wanted<'a> {
    /// None if they were not requested, or if a consent is missing.
    traits: Option<Vec<(&'a String, &'a ComputedTrait)>>,
    withheld: Option<WithheldReason>,
}

impl<'a> Wanted<'a> {
    pub(super) fn of(
        context: &'a ReadContext<'_>,
        disclosed: &Disclosed<'_>,
        asked: ComputedFields,
        names: &BTreeSet<String>,
    ) -> Result<Self, Error> {
        let (experience, disclosure) = (context.workspace.experience(), &context.disclosure);
        let all = experience.only_computed.computed();
        if let Some(name) = names.iter().find(|name| !all.contains_key(*name)) {
            let message =
                format!("unknown computed trait `{name}`: GET /v1/computed-traits lists them");
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        let is_asked = |(name, one): &(&String, &ComputedTrait)| match asked {
            _ if names.contains(*name) => true,
            ComputedFields::None | ComputedFields::Named => false,
            ComputedFields::Context => one.is_in_context(),
            ComputedFields::All => true,
        };
        let mut traits = Vec::from_iter(all.iter().filter(is_asked));
        if traits.is_empty() && asked != ComputedFields::All {
            return Ok(Self { traits: None, withheld: None });
        }
        if !disclosed.has_consent() {
            return Ok(Self { traits: None, withheld: Some(WithheldReason::Consent) });
        }
        let defined = traits.len();
        traits.retain(|(name, _)| experience.shows_computed(name, disclosure));
        let withheld = disclosure.restriction().filter(|_| traits.len() < defined);
        Ok(Self { traits: Some(traits), withheld })
    }

    /// Whether there are some, and the whole history of the other fields serves them too. A mask
    /// needs the identifiers of each interaction, which neither the profile nor the record lists.
    pub(super) fn may_share(&self, context: &ReadContext<'_>) -> bool {
        self.traits.as_ref().is_some_and(|traits| !traits.is_empty())
            && !context.disclosure.hides_identifiers()
    }

    /// The values. `shared` is the customer of the other fields, if they are evaluated.
    pub(super) fn evaluate(
        self,
        context: &ReadContext<'_>,
        view: &ProfileView,
        folded: &Folded,
        shared: Option<&Customer<'_>>,
        at: Timestamp,
    ) -> Result<ComputedJson, Error> {
        let (workspace, disclosure) = (context.workspace, &context.disclosure);
        let shared = shared.filter(|_| self.may_share(context));
        let withheld =
            self.withheld.map(|reason| WithheldBody { field: COMPUTED_FIELD.to_owned(), reason });
        let Some(traits) = self.traits.as_ref().filter(|traits| !traits.is_empty()) else {
            let values = self.traits.map(|_| Map::new());
            return Ok(ComputedJson { values, withheld, ..ComputedJson::default() });
        };
        let (definitions, mut sent) = (&workspace.experience().only_computed, BTreeSet::new());
        let (past, own);
        let customer = match shared {
            Some(customer) => customer,
            None => {
                past = match disclosure.hides_identifiers() {
                    true => {
                        stored_past(context, view, folded, definitions, Depth::Notable, |one| {
                            sent.extend(one.identifiers.iter().map(|one| one.value.clone()));
                        })?
                    }
                    false => recorded_past(context, view, folded, definitions, Depth::Notable)?,
                };
                own = past.customer();
                &own
            }
        };
        let identifiers = identifiers(view).chain(sent.iter().map(String::as_str));
        let disclosed = disclosure.of_customer(workspace, identifiers, true);

        let moment = customer.at(at);
        let (mut values, mut is_truncated) = (Map::new(), customer.is_truncated());
        for &(name, definition) in traits {
            let computed = moment.computed(definition);
            let value = computed.value.unwrap_or(Value::Null);
            let shown = match definition.shown_property() {
                Some(property) => disclosed.value(property, &value).into_value().to_json(),
                None => value.to_json(),
            };
            values.insert(name.clone(), shown);
            is_truncated |= computed.is_truncated;
        }
        let valid_until = moment.next_change();
        Ok(ComputedJson { values: Some(values), withheld, is_truncated, valid_until })
    }
}
