//! The parts of customers that a caller may see.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use acquaint_profile::{Timestamp, Zone};

use crate::{Field, Measure, Period};

/// A function that tells whether a field is visible.
type Sees = dyn Fn(Field<'_>) -> bool + Send + Sync;

/// The fields that a caller may see, and the consent that a customer must have granted.
///
/// A field that is not visible does not exist for the caller: it is neither matched nor shown, and
/// has no effect on scores, counts and order.
#[derive(Clone)]
pub struct Visibility {
    sees: Arc<Sees>,
    measures: BTreeSet<Measure>,
    consent: Option<(String, Timestamp)>,
    at: Timestamp,
    zone: Zone,
}

impl Visibility {
    /// Everything is visible.
    pub fn everything() -> Self {
        Self::new(|_| true, Measure::ALL)
    }

    /// The text fields for which the function returns true, and these measures.
    pub fn new(
        sees: impl Fn(Field<'_>) -> bool + Send + Sync + 'static,
        measures: impl IntoIterator<Item = Measure>,
    ) -> Self {
        Self {
            sees: Arc::new(sees),
            measures: measures.into_iter().collect(),
            consent: None,
            at: Period::ALWAYS.from,
            zone: Zone::default(),
        }
    }

    /// Shows the preferences that are in force at a time. Without one, none has expired.
    #[must_use]
    pub fn at(self, at: Timestamp) -> Self {
        Self { at, ..self }
    }

    /// Reads the days of a query in a time zone. Without one, they are those of UTC.
    #[must_use]
    pub fn in_zone(self, zone: Zone) -> Self {
        Self { zone, ..self }
    }

    /// Shows only customers who have granted this consent, unless it has expired at `now`.
    #[must_use]
    pub fn with_consent(mut self, purpose: impl Into<String>, now: Timestamp) -> Self {
        self.consent = Some((purpose.into(), now));
        self
    }

    pub(crate) fn sees(&self, field: Field<'_>) -> bool {
        match field {
            Field::Preference(_, period) if !period.contains(self.at) => false,
            field => (self.sees)(field),
        }
    }

    pub(crate) fn sees_measure(&self, measure: Measure) -> bool {
        self.measures.contains(&measure)
    }

    pub(crate) fn zone(&self) -> &Zone {
        &self.zone
    }

    pub(crate) fn consent(&self) -> Option<&(String, Timestamp)> {
        self.consent.as_ref()
    }
}

impl fmt::Debug for Visibility {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { sees: _, measures, consent, at, zone } = self;
        f.debug_struct("Visibility")
            .field("measures", measures)
            .field("consent", consent)
            .field("at", at)
            .field("zone", &zone.name())
            .finish_non_exhaustive()
    }
}
