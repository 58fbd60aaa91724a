//! The decisions of a purpose, for a customer who has granted its consent. All surfaces use them.

use std::collections::BTreeMap;

use acquaint_api::profiles::Section;
use acquaint_profile::{FactEvent, Kind};

use super::Names;

/// The data that a purpose includes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Purpose {
    /// The name.
    pub(super) name: String,
    /// A number above zero, which no other purpose of the workspace has or had.
    pub(super) id: u64,
    /// The consent that a customer must have granted.
    pub(super) consent: Option<String>,
    /// The sections of a profile, each with the names of its visible entries.
    pub(super) sections: BTreeMap<Section, Names>,
    /// The visible interactions by event name or type. None if the purpose sees none.
    pub(super) interactions: Option<Names>,
    /// The same names for the counts of events.
    pub(super) events: Names,
    /// The traits that a token for one customer sees.
    pub(super) own_traits: Option<Names>,
}

impl Purpose {
    /// Whether a section is visible with all its entries.
    pub fn shows_all(&self, section: Section) -> bool {
        self.sections.get(&section) == Some(&Names::All)
    }

    /// Whether an entry of a section is visible.
    pub fn shows_entry(&self, section: Section, name: &str) -> bool {
        self.sections.get(&section).is_some_and(|names| names.include(name))
    }

    /// Whether an interaction is visible: by its type, or a track message by its event.
    pub fn shows_interaction(&self, kind: Kind, event: Option<&str>) -> bool {
        self.interactions.is_some() && self.lists(kind, event)
    }

    /// Whether the number of these events is visible.
    pub fn shows_event(&self, event: &str) -> bool {
        self.sections.contains_key(&Section::Events) && self.lists(Kind::Track, Some(event))
    }

    /// Whether the properties of a visible interaction are visible. Those of an order are a part of
    /// the orders, and so on.
    pub fn shows_properties(&self, event: Option<FactEvent>) -> bool {
        event.is_none_or(|event| {
            self.shows_all(match event {
                FactEvent::OrderCompleted | FactEvent::OrderRefunded => Section::Orders,
                FactEvent::SurveyAnswered => Section::Surveys,
                FactEvent::PreferenceStated | FactEvent::PreferenceInferred => Section::Preferences,
                FactEvent::ConsentUpdated => Section::Consents,
            })
        })
    }

    fn lists(&self, kind: Kind, event: Option<&str>) -> bool {
        self.events.include(kind.as_str())
            || kind == Kind::Track && event.is_some_and(|event| self.events.include(event))
    }
}
