//! The evaluated fields in the JSON of a profile.

use acquaint_api::experience::{CustomerMeasuresBody, EmotionBody, StageBody};
use acquaint_api::profiles::WithheldBody;
use acquaint_profile::Timestamp;
use serde::ser::SerializeMap;

use super::accounts::OwnAccounts;

/// The fields of a profile that are evaluated on request.
#[derive(Default)]
pub struct ExperienceJson {
    pub(super) segments: Option<Vec<String>>,
    pub(super) measures: Option<CustomerMeasuresBody>,
    pub(super) stage: Option<StageBody>,
    pub(super) emotion: Option<EmotionBody>,
    pub(super) computed: Option<serde_json::Map<String, serde_json::Value>>,
    pub(super) is_computed_truncated: bool,
    pub(super) accounts: OwnAccounts,
    pub(crate) withheld: Vec<WithheldBody>,
    pub(crate) is_truncated: bool,
    /// The first instant at which time alone can change one of the fields.
    pub(crate) valid_until: Option<Timestamp>,
    /// The same for the visible segments and computed traits.
    pub(crate) derived_until: Option<Timestamp>,
}

impl ExperienceJson {
    pub(super) fn write<M: SerializeMap>(&self, map: &mut M) -> Result<(), M::Error> {
        self.segments.iter().try_for_each(|value| map.serialize_entry("segments", value))?;
        self.measures.iter().try_for_each(|value| map.serialize_entry("measures", value))?;
        self.stage.iter().try_for_each(|value| map.serialize_entry("stage", value))?;
        self.emotion.iter().try_for_each(|value| map.serialize_entry("emotion", value))?;
        self.computed.iter().try_for_each(|value| map.serialize_entry("computed", value))
    }
}
