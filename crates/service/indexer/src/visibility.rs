//! The fields by which a caller may find customers.

use acquaint_access::{Disclosure, Error, Purpose, now};
use acquaint_api::profiles::Section;
use acquaint_profile::reading::Aliases;
use acquaint_profile::{FactEvent, Kind};
use acquaint_search::{Field, Measure, Visibility, path_root};

/// What a search may match and show. Fails if the caller does not see all identifiers: they
/// also occur in texts, where a match would reveal them.
pub(crate) fn visibility(disclosure: &Disclosure, aliases: &Aliases) -> Result<Visibility, Error> {
    let Some(purpose) = &disclosure.purpose else {
        disclosure.require_everything("the search")?;
        return Ok(Visibility::everything().at(now()));
    };
    if disclosure.hides_identifiers() {
        return Err(disclosure.forbidden("the search, which needs all identifiers"));
    }
    let measures = Measure::ALL.into_iter().filter(|measure| {
        let section = match measure {
            Measure::FirstSeen | Measure::LastSeen | Measure::Interactions => Section::Seen,
            Measure::Orders | Measure::Revenue => Section::Orders,
        };
        disclosure.shows(section)
    });
    let measures: Vec<Measure> = measures.collect();
    let (purpose, aliases) = (purpose.clone(), aliases.clone());
    let visibility =
        Visibility::new(move |field| finds_by(&purpose, field, &aliases), measures).at(now());
    Ok(match disclosure.consent() {
        Some(consent) => visibility.with_consent(acquaint_profile::purpose_key(consent), now()),
        None => visibility,
    })
}

/// The name under which the index has the texts of an interaction: `page`, or `track:Chat Message`.
/// It has all that decides whether they are visible.
pub(crate) fn text_origin(kind: Kind, event: Option<&str>) -> String {
    match (kind, event) {
        (Kind::Track, Some(event)) => format!("{}:{event}", Kind::Track),
        (kind, _) => kind.to_string(),
    }
}

fn finds_by(purpose: &Purpose, field: Field<'_>, aliases: &Aliases) -> bool {
    match field {
        Field::Id | Field::Identifier(_) => true,
        // A name consists of several traits.
        Field::Name => purpose.shows_all(Section::Traits),
        Field::Trait(path) => purpose.shows_entry(Section::Traits, &path_root(path)),
        Field::Preference(path, _) => purpose.shows_entry(Section::Preferences, &path_root(path)),
        Field::Event(event) => purpose.shows_event(event),
        Field::Channel => purpose.shows_all(Section::Channels),
        Field::Company => purpose.shows_all(Section::Groups),
        Field::Score("sentiment") => purpose.shows_all(Section::Sentiment),
        Field::Score(survey) => purpose.shows_entry(Section::Surveys, survey),
        // The state of a matter comes from all its steps, and an alias can make any event one.
        Field::Open(_) => {
            purpose.shows_interaction(Kind::Track, None)
                && aliases.events.keys().all(|name| purpose.shows_properties(FactEvent::of(name)))
        }
        Field::Note(origin)
        | Field::Text(origin)
        | Field::Product(origin)
        | Field::Reference(_, origin) => {
            let mut parts = origin.splitn(2, ':');
            let (kind, event) = (parts.next().unwrap_or_default(), parts.next());
            kind.parse().is_ok_and(|kind| purpose.shows_interaction(kind, event))
                && purpose.shows_properties(event.and_then(|name| aliases.fact_event(name)))
        }
    }
}
