//! The computed traits in a profile.
//!
//! - They are evaluated for the lookup. Without a visible definition, no interaction is read.
//! - A value comes from all data of the customer. It is left out unless the caller may read this
//!   data, and it is masked like the property that it comes from.

use std::collections::BTreeSet;

use acquaint_access::Disclosed;
use acquaint_api::experience::COMPUTED_FIELD;
use acquaint_api::profiles::{WithheldBody, WithheldReason};
use acquaint_cx::ComputedTrait;
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::{Timestamp, Value};
use serde_json::Map;

use crate::disclosed::identifiers;
use crate::options::ComputedFields;
use crate::{Depth, Folded, ReadContext};

/// The computed traits of a customer, as a caller sees them.
#[derive(Default)]
pub(crate) struct ComputedJson {
    /// None if they were not requested, or if a consent is missing.
    pub(super) values: Option<Map<String, serde_json::Value>>,
    pub(super) withheld: Option<WithheldBody>,
    pub(super) is_truncated: bool,
    pub(super) valid_until: Option<Timestamp>,
}

impl ComputedJson {
    pub(super) fn of(
        context: &ReadContext<'_>,
        disclosed: &Disclosed<'_>,
        view: &ProfileView,
        folded: &Folded,
        asked: ComputedFields,
        at: Timestamp,
    ) -> Result<Self, Error> {
        let (experience, disclosure) = (&context.workspace.experience, &context.disclosure);
        let all = experience.only_computed.computed().iter();
        let mut wanted: Vec<_> = match asked {
            ComputedFields::None => Vec::new(),
            ComputedFields::Context => all.filter(|(_, one)| one.is_in_context()).collect(),
            ComputedFields::All => all.collect(),
        };
        if wanted.is_empty() && asked != ComputedFields::All {
            return Ok(Self::default());
        }
        let withheld = |reason| WithheldBody { field: COMPUTED_FIELD.to_owned(), reason };
        if !disclosed.has_consent() {
            return Ok(Self {
                withheld: Some(withheld(WithheldReason::Consent)),
                ..Self::default()
            });
        }
        let defined = wanted.len();
        wanted.retain(|(name, _)| experience.shows_computed(name, disclosure));
        let reason = disclosure.restriction().filter(|_| wanted.len() < defined);
        let json = Self::evaluated(context, view, folded, &wanted, at)?;
        Ok(Self { withheld: reason.map(withheld), ..json })
    }

    fn evaluated(
        context: &ReadContext<'_>,
        view: &ProfileView,
        folded: &Folded,
        wanted: &[(&String, &ComputedTrait)],
        at: Timestamp,
    ) -> Result<Self, Error> {
        if wanted.is_empty() {
            return Ok(Self { values: Some(Map::new()), ..Self::default() });
        }
        let (workspace, disclosure) = (context.workspace, &context.disclosure);
        let (definitions, mut sent) = (&workspace.experience.only_computed, BTreeSet::new());
        let past = if disclosure.hides_identifiers() {
            // An interaction can have identifiers that neither the profile nor the record lists.
            context.past(view, folded, definitions, Depth::Notable, |interaction| {
                sent.extend(interaction.identifiers.iter().map(|one| one.value.clone()));
            })?
        } else {
            context.recorded_past(view, folded, definitions, Depth::Notable)?
        };
        let identifiers = identifiers(view).chain(sent.iter().map(String::as_str));
        let disclosed = disclosure.of_customer(workspace, identifiers, true);

        let customer = past.customer();
        let moment = customer.at(at);
        let (mut values, mut is_truncated) = (Map::new(), customer.is_truncated());
        for &(name, definition) in wanted {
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
        Ok(Self { values: Some(values), withheld: None, is_truncated, valid_until })
    }
}
