//! The fields by which a caller may find customers.

use acquaint_api::profiles::Section;
use acquaint_profile::reading::Aliases;
use acquaint_profile::{FactEvent, Kind};
use acquaint_search::{Field, Measure, Visibility, path_root};

use super::Disclosure;
use super::purpose::Purpose;
use crate::Error;
use crate::clock::now;

impl Disclosure {
    /// What a search may match and show. Fails if the caller does not see all identifiers: they
    /// also occur in texts, where a match would reveal them.
    pub fn visibility(&self, aliases: &Aliases) -> Result<Visibility, Error> {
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
        let (purpose, aliases) = (purpose.clone(), aliases.clone());
        let visibility =
            Visibility::new(move |field| purpose.finds_by(field, &aliases), measures).at(now());
        Ok(match consent {
            Some(consent) => visibility.with_consent(consent, now()),
            None => visibility,
        })
    }
}

/// The name under which the index has the texts of an interaction: `page`, or `track:Chat Message`.
/// It has all that decides whether they are visible.
pub fn text_origin(kind: Kind, event: Option<&str>) -> String {
    match (kind, event) {
        (Kind::Track, Some(event)) => format!("{}:{event}", Kind::Track),
        (kind, _) => kind.to_string(),
    }
}

impl Purpose {
    fn finds_by(&self, field: Field<'_>, aliases: &Aliases) -> bool {
        match field {
            Field::Id | Field::Identifier(_) => true,
            // A name consists of several traits.
            Field::Name => self.shows_all(Section::Traits),
            Field::Trait(path) => self.shows_entry(Section::Traits, &path_root(path)),
            Field::Preference(path, _) => self.shows_entry(Section::Preferences, &path_root(path)),
            Field::Event(event) => self.shows_event(event),
            Field::Channel => self.shows_all(Section::Channels),
            Field::Company => self.shows_all(Section::Groups),
            Field::Score("sentiment") => self.shows_all(Section::Sentiment),
            Field::Score(survey) => self.shows_entry(Section::Surveys, survey),
            // The state of a matter comes from all its steps, and an alias can make any event one.
            Field::Open(_) => {
                self.shows_interaction(Kind::Track, None)
                    && aliases.events.keys().all(|name| self.shows_properties(FactEvent::of(name)))
            }
            Field::Note(origin)
            | Field::Text(origin)
            | Field::Product(origin)
            | Field::Reference(_, origin) => {
                let mut parts = origin.splitn(2, ':');
                let (kind, event) = (parts.next().unwrap_or_default(), parts.next());
                kind.parse().is_ok_and(|kind| self.shows_interaction(kind, event))
                    && self.shows_properties(event.and_then(|name| aliases.fact_event(name)))
            }
        }
    }
}
