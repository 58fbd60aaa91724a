//! The data from which a caller may learn segments and measures.

use acquaint_api::profiles::Section;
use acquaint_profile::Kind;
use acquaint_profile::reading::{Data, plain_name};

use super::disclosed::IN_CONTEXT;
use super::purpose::Purpose;
use super::{Disclosure, Names};
use crate::Error;

impl Disclosure {
    /// Whether all of this data is visible, of a customer who has granted the consent.
    pub fn shows_data<'a>(&self, reads: impl IntoIterator<Item = &'a Data>) -> bool {
        reads.into_iter().all(|data| match data {
            Data::Texts => !self.hides_identifiers(),
            Data::Identifier(_) | Data::Context if self.is_masked => false,
            _ => self.purpose.as_ref().is_none_or(|purpose| purpose.shows_data(data)),
        })
    }

    /// Whether the consents to all purposes are visible.
    pub fn shows_consents(&self) -> bool {
        self.purpose.as_ref().is_none_or(|purpose| purpose.shows_all(Section::Consents))
    }

    /// Fails unless the data behind `what` is visible.
    pub fn require_data(&self, is_visible: bool, what: &str) -> Result<(), Error> {
        if is_visible { Ok(()) } else { Err(self.forbidden(&format!("all the data of {what}"))) }
    }

    /// The consent that a customer must have granted.
    pub fn consent(&self) -> Option<&str> {
        self.purpose.as_ref()?.consent.as_deref()
    }
}

impl Purpose {
    fn shows_data(&self, data: &Data) -> bool {
        let all = |sections: &[Section]| sections.iter().all(|section| self.shows_all(*section));
        let has_interactions = self.interactions == Some(Names::All);
        match data {
            Data::Trait(name) => self.shows_entry(Section::Traits, name),
            Data::Preference(name) => self.shows_entry(Section::Preferences, name),
            Data::Consent(name) => self.shows_entry(Section::Consents, name),
            Data::Identifier(name) => self.shows_entry(Section::Identifiers, name),
            Data::Texts => all(&[Section::Identifiers]),
            Data::Context => all(&[Section::Identifiers]) && all(&IN_CONTEXT),
            Data::Groups => all(&[Section::Groups]),
            Data::Orders => all(&[Section::Orders]),
            Data::Surveys => all(&[Section::Surveys]),
            Data::Sentiment => all(&[Section::Sentiment]),
            Data::Activity => {
                has_interactions || all(&[Section::Seen, Section::ActiveDays, Section::Channels])
            }
            Data::Event(event) | Data::Property(event, _) => {
                let kind = match &*plain_name(event) {
                    "page" => Kind::Page,
                    "screen" => Kind::Screen,
                    _ => Kind::Track,
                };
                self.shows_interaction(kind, Some(event))
            }
            Data::Interactions => has_interactions,
        }
    }
}
