//! The fields by which a caller may find customers.

use acquaint_api::profiles::Section;
use acquaint_profile::FactEvent;
use acquaint_search::{Field, Measure, Visibility};

use super::policy::Purpose;
use super::{Disclosure, Names};
use crate::Error;
use crate::clock::now;

impl Disclosure {
    /// What a search may match and show. Fails if the caller does not see all identifiers: they
    /// also occur in texts, where a match would reveal them.
    pub(crate) fn visibility(&self) -> Result<Visibility, Error> {
        let Some(purpose) = &self.purpose else {
            self.require_everything("the search")?;
            return Ok(Visibility::everything());
        };
        if self.is_masked || purpose.sections.get(&Section::Identifiers) != Some(&Names::All) {
            return Err(self.forbidden("the search, which needs all identifiers"));
        }
        let measures = Measure::ALL.into_iter().filter(|measure| {
            let section = match measure {
                Measure::FirstSeen | Measure::LastSeen | Measure::Interactions => Section::Seen,
                Measure::Orders | Measure::Revenue => Section::Orders,
            };
            purpose.sections.contains_key(&section)
        });
        let measures: Vec<Measure> = measures.collect();
        let consent = purpose.consent.clone();
        let purpose = purpose.clone();
        let visibility = Visibility::new(move |field| purpose.finds_by(field), measures);
        Ok(match consent {
            Some(consent) => visibility.with_consent(consent, now()),
            None => visibility,
        })
    }
}

impl Purpose {
    fn finds_by(&self, field: Field<'_>) -> bool {
        let names = |section| self.sections.get(&section);
        match field {
            Field::Id | Field::Identifier(_) => true,
            // A name consists of several traits.
            Field::Name => names(Section::Traits) == Some(&Names::All),
            Field::Trait(path) => {
                let name = path.split('.').next().unwrap_or_default();
                names(Section::Traits).is_some_and(|names| names.include(name))
            }
            Field::Preference(topic) => {
                names(Section::Preferences).is_some_and(|names| names.include(topic))
            }
            Field::Event(event) => names(Section::Events).is_some() && self.events.include(event),
            Field::Channel => names(Section::Channels).is_some(),
            // Texts about orders are a part of the orders, and so on.
            Field::Note(event) | Field::Text(event) => {
                FactEvent::of(event).is_none()
                    && self.interactions.as_ref().is_some_and(|names| names.include(event))
            }
        }
    }
}
