//! The fields by which a caller may find customers.

use acquaint_api::profiles::Section;
use acquaint_profile::{FactEvent, Interaction, Kind};
use acquaint_search::{Field, Measure, Visibility, path_root};

use super::Disclosure;
use super::purpose::Purpose;
use crate::Error;
use crate::clock::now;

impl Disclosure {
    /// What a search may match and show. Fails if the caller does not see all identifiers: they
    /// also occur in texts, where a match would reveal them.
    pub fn visibility(&self) -> Result<Visibility, Error> {
        let Some(purpose) = &self.purpose else {
            self.require_everything("the search")?;
            return Ok(Visibility::everything().at(now()));
        };
        if self.hides_identifiers() {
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
        let visibility = Visibility::new(move |field| purpose.finds_by(field), measures).at(now());
        Ok(match consent {
            Some(consent) => visibility.with_consent(consent, now()),
            None => visibility,
        })
    }
}

/// The name under which the index has the texts of an interaction: `page`, or `track:Chat Message`.
/// It has all that decides whether they are visible.
pub fn text_origin(interaction: &Interaction) -> String {
    match (interaction.kind, &interaction.event) {
        (Kind::Track, Some(event)) => format!("{}:{event}", Kind::Track),
        (kind, _) => kind.to_string(),
    }
}

impl Purpose {
    fn finds_by(&self, field: Field<'_>) -> bool {
        match field {
            Field::Id | Field::Identifier(_) => true,
            // A name consists of several traits.
            Field::Name => self.shows_all(Section::Traits),
            Field::Trait(path) => self.shows_entry(Section::Traits, &path_root(path)),
            Field::Preference(path, _) => self.shows_entry(Section::Preferences, &path_root(path)),
            Field::Event(event) => self.shows_event(event),
            Field::Channel => self.shows_all(Section::Channels),
            Field::Note(origin) | Field::Text(origin) => {
                let mut parts = origin.splitn(2, ':');
                let (kind, event) = (parts.next().unwrap_or_default(), parts.next());
                kind.parse().is_ok_and(|kind| self.shows_interaction(kind, event))
                    && self.shows_properties(event.and_then(FactEvent::of))
            }
        }
    }
}
