//! The visible data of one customer, for one caller. Every renderer of customer data needs it.

use std::borrow::Cow;
use std::rc::Rc;
use std::sync::LazyLock;

use acquaint_api::profiles::{Section, WithheldBody, WithheldReason};
use acquaint_profile::reading::{InternalPart, Reading};
use acquaint_profile::{
    Annotation, AsJson, Form, Inference, Interaction, Kind, Profile, Timestamp, Value,
};
use serde::{Serialize, Serializer};

use super::own_view::OwnView;
use super::purpose::Purpose;
use super::redactor::{REMOVED, Redactor};
use super::{Disclosure, Names, mask};
use crate::workspace::Workspace;

/// The sections whose data interactions also contain.
const IN_INTERACTIONS: [Section; 8] = [
    Section::Identifiers,
    Section::Traits,
    Section::Preferences,
    Section::Consents,
    Section::Groups,
    Section::Orders,
    Section::Surveys,
    Section::Sentiment,
];

/// The sections whose data the context of an interaction can contain, beside the identifiers.
pub(super) const IN_CONTEXT: [Section; 3] =
    [Section::Traits, Section::Preferences, Section::Consents];

/// The visible entries of a section without restrictions.
static ALL: Names = Names::All;
/// The traits that a token for one customer sees without a purpose.
static OWN_TRAITS: LazyLock<Names> = LazyLock::new(|| Names::NotInternal(Box::new(Names::All)));

/// The sections that such a token never sees. The counts of events have the names of internal ones,
/// a group has the record of a company, and the sentiment is a judgement.
const INTERNAL_SECTIONS: [Section; 3] = [Section::Events, Section::Groups, Section::Sentiment];

/// The visible data of one customer, for one caller.
pub struct Disclosed<'a> {
    workspace: &'a Workspace,
    /// The purpose of the read. Without one, everything is visible.
    purpose: Option<&'a Purpose>,
    is_masked: bool,
    /// Whether the customer has granted the consent that the purpose needs.
    has_consent: bool,
    /// Finds identifiers in texts, if some are not visible.
    redactor: Option<Redactor>,
    /// The filter of a token for one customer, which applies whatever the purpose.
    own_view: Option<Rc<OwnView>>,
}

impl<'a> Disclosed<'a> {
    pub(super) fn new<'i>(
        workspace: &'a Workspace,
        disclosure: &'a Disclosure,
        has_consent: bool,
        identifiers: impl IntoIterator<Item = &'i str>,
    ) -> Self {
        let purpose = disclosure.purpose.as_deref();
        let is_masked = disclosure.is_masked;
        let mut new =
            Self { workspace, purpose, is_masked, has_consent, redactor: None, own_view: None };
        let redacts = is_masked || !new.shows_all(Section::Identifiers);
        if redacts || disclosure.is_confined() {
            let identifiers = Vec::from_iter(identifiers);
            new.own_view = disclosure.is_confined().then(|| Rc::new(OwnView::new(&identifiers)));
            new.redactor = redacts.then(|| Redactor::new(identifiers, is_masked));
        }
        new
    }

    /// The same for a receiver outside the cluster. Its texts keep no part of these identifiers, of
    /// an address or of a phone number.
    pub fn without_identifiers<'i>(self, identifiers: impl IntoIterator<Item = &'i str>) -> Self {
        Self { redactor: Some(Redactor::new(identifiers, false)), ..self }
    }

    /// The same within an interaction, which can have identifiers that the profile does not list.
    pub fn within(&self, interaction: &Interaction) -> Self {
        let identifiers = interaction.identifiers.iter().map(|one| one.value.as_str());
        let redactor = self.redactor.as_ref().map(|known| known.with(identifiers));
        Self { redactor, own_view: self.own_view.clone(), ..*self }
    }

    /// The end of the consent that the purpose needs, if its consents do not list it. A copy of the
    /// profile must not outlast it.
    pub fn unlisted_expiry(&self, profile: &Profile) -> Option<Timestamp> {
        let purpose = self.purpose.filter(|_| self.has_consent)?;
        let is_unlisted = |consent: &&String| !purpose.shows_entry(Section::Consents, consent);
        let consent = purpose.consent.as_ref().filter(is_unlisted)?;
        profile.consent(consent)?.entry.value.expires()
    }

    /// The next end of a visible preference or consent, or of the consent that the purpose needs.
    pub fn next_expiry(&self, profile: &Profile, at: Timestamp) -> Option<Timestamp> {
        let shows = |section, name: &str| self.names(section).is_some_and(|all| all.include(name));
        let preferences = profile.rollup.preferences.entries.iter().filter_map(|(key, entry)| {
            entry.value.expires.filter(|_| shows(Section::Preferences, key.subject.name()))
        });
        let consents = profile.rollup.consents.entries.iter().filter_map(|(key, entry)| {
            entry.value.expires().filter(|_| shows(Section::Consents, &key.subject))
        });
        let all = preferences.chain(consents).chain(self.unlisted_expiry(profile));
        all.filter(|expires| *expires > at).min()
    }

    /// Whether the customer has granted the consent that the purpose needs.
    pub fn has_consent(&self) -> bool {
        self.has_consent
    }

    /// Whether identifiers are masked.
    pub fn is_masked(&self) -> bool {
        self.is_masked
    }

    /// The visible entries of a section. None if it is not visible.
    pub fn names(&self, section: Section) -> Option<&'a Names> {
        let is_own = self.own_view.is_some();
        if is_own && INTERNAL_SECTIONS.contains(&section) {
            return None;
        }
        let names = match (self.purpose, is_own && section == Section::Traits) {
            (None, false) => return Some(&ALL),
            (None, true) => return Some(&OWN_TRAITS),
            (Some(purpose), false) => purpose.sections.get(&section)?,
            (Some(purpose), true) => purpose.own_traits.as_ref()?,
        };
        // A customer without consent is visible by the consents alone.
        (self.has_consent || section == Section::Consents).then_some(names)
    }

    /// Whether a section is visible with all its entries.
    pub fn shows_all(&self, section: Section) -> bool {
        self.names(section) == Some(&ALL)
    }

    /// Whether any interaction is visible.
    pub fn shows_interactions(&self) -> bool {
        self.purpose.is_none_or(|purpose| self.has_consent && purpose.interactions.is_some())
    }

    /// Whether some interactions are not visible.
    pub fn hides_interactions(&self) -> bool {
        self.own_view.is_some()
            || self.purpose.is_some_and(|purpose| {
                !self.has_consent || purpose.interactions.as_ref() != Some(&ALL)
            })
    }

    /// Whether an interaction is visible, by the name of its event or by its type.
    pub fn shows(&self, interaction: &Interaction) -> bool {
        let is_in_purpose = self.purpose.is_none_or(|purpose| {
            self.has_consent
                && purpose.shows_interaction(interaction.kind, interaction.event.as_deref())
        });
        is_in_purpose && self.internal_part(interaction) != Some(InternalPart::Whole)
    }

    /// The part of an interaction that is withheld as internal. None for a reader of the staff.
    fn internal_part(&self, interaction: &Interaction) -> Option<InternalPart> {
        let reading = || Reading::of(interaction, &self.workspace.story.aliases);
        self.own_view.as_ref().map(|_| reading().internal_part())
    }

    /// Whether the number of these events is visible.
    pub fn shows_event(&self, event: &str) -> bool {
        self.purpose.is_none_or(|purpose| purpose.shows_event(event))
    }

    /// The event of an interaction. Of a group message, it is the group.
    pub fn event<'i>(&self, interaction: &'i Interaction) -> Option<&'i str> {
        let event = interaction.event.as_deref();
        event.filter(|_| interaction.kind != Kind::Group || self.shows_all(Section::Groups))
    }

    /// Whether the properties of a visible interaction are visible.
    pub fn shows_properties(&self, interaction: &Interaction) -> bool {
        let event = interaction.event.as_deref().filter(|_| interaction.kind == Kind::Track);
        let fact = || self.workspace.story.aliases.fact_event(event?);
        self.purpose.is_none_or(|purpose| purpose.shows_properties(fact()))
    }

    /// The visible properties of a visible interaction.
    pub fn properties<'i>(
        &self,
        interaction: &'i Interaction,
    ) -> impl Iterator<Item = (&'i String, &'i Value)> {
        let is_visible = self.shows_properties(interaction);
        let shows_sentiment = self.shows_all(Section::Sentiment);
        let aliases = &self.workspace.story.aliases;
        let internal_part = self.internal_part(interaction);
        interaction.properties.iter().filter(move |(name, _)| {
            is_visible
                && (shows_sentiment || aliases.property(name) != "sentiment")
                && internal_part.is_none_or(|part| part.spares(name, aliases))
        })
    }

    /// A visible interaction, with its event and its properties as the caller sees them. `None` if
    /// they are unchanged. Its other members are not for the caller.
    pub fn redacted(&self, interaction: &Interaction) -> Option<Interaction> {
        if self.purpose.is_none() && self.redactor.is_none() && self.own_view.is_none() {
            return None;
        }
        let own = self.within(interaction);
        let properties = own.properties(interaction).map(|(name, value)| {
            (own.text(name).into_owned(), own.value(name, value).0.into_owned())
        });
        let event = own.event(interaction).map(|event| own.text(event).into_owned());
        let mut shown =
            Interaction { event, properties: properties.collect(), ..interaction.clone() };
        shown.set_annotation(own.annotation(interaction));
        Some(shown)
    }

    /// The visible part of the stored annotation of a visible interaction. The topic is visible
    /// with the properties. The other values also need the sentiment. All of it is internal.
    pub fn annotation(&self, original: &Interaction) -> Option<Annotation> {
        let is_visible =
            |_: &Annotation| self.own_view.is_none() && self.shows_properties(original);
        let stored = original.stored_annotation().filter(is_visible)?;
        let label = |label: Option<String>| Some(self.text(&label?).into_owned());
        let Inference { sentiment, emotion, topic, leaving } = stored.inference;
        let inference = match self.shows_all(Section::Sentiment) {
            true => Inference { sentiment, emotion: label(emotion), topic: label(topic), leaving },
            false => Inference { topic: label(topic), ..Inference::default() },
        };
        Some(Annotation { inference, ..stored })
    }

    /// Whether the context of interactions is visible. It can have every identifier, trait and
    /// consent, and the IP address.
    pub fn shows_context(&self) -> bool {
        self.redactor.is_none() && IN_CONTEXT.into_iter().all(|section| self.shows_all(section))
    }

    /// Whether links between the identifiers of the customer are visible.
    pub fn shows_links(&self) -> bool {
        self.shows_all(Section::Identifiers) && self.shows_all(Section::Traits)
    }

    /// Whether data of other customers is visible beside that of this one. Their consents are not
    /// known.
    pub fn shows_others(&self) -> bool {
        self.purpose.is_none_or(|purpose| purpose.consent.is_none())
    }

    /// The value of an identifier.
    pub fn identifier<'v>(&self, namespace: &str, value: &'v str) -> Cow<'v, str> {
        // A message can name a second person, whom it has not joined with the customer.
        if self.own_view.as_ref().is_some_and(|own| !own.has(value)) {
            return Cow::Borrowed(REMOVED);
        }
        if !self.is_masked {
            return Cow::Borrowed(value);
        }
        let form = self.workspace.namespaces.get(namespace).map(|(_, spec)| spec.form);
        Cow::Owned(mask::masked(form.unwrap_or(Form::Verbatim), value))
    }

    /// A text, without identifiers that are not visible.
    pub fn text<'t>(&self, text: &'t str) -> Cow<'t, str> {
        let text = self.own_view.as_ref().map_or(Cow::Borrowed(text), |own| own.text(text));
        match &self.redactor {
            None => text,
            Some(redactor) => Cow::Owned(redactor.text(&text)),
        }
    }

    /// The value of the member `name`, without identifiers that are not visible.
    pub fn value<'v>(&self, name: &str, value: &'v Value) -> DisclosedValue<'v> {
        let own = self.own_view.as_ref().map(|own| Cow::Owned(own.value(name, value)));
        let value = own.unwrap_or(Cow::Borrowed(value));
        DisclosedValue(match &self.redactor {
            None => value,
            Some(redactor) => Cow::Owned(redactor.value(name, &value)),
        })
    }

    /// The id of a message. If identifiers are not visible, it is a pseudonym: a sender can derive
    /// the id from them, so that it confirms a guess.
    pub fn message_id<'t>(&self, id: &'t str) -> Cow<'t, str> {
        match &self.redactor {
            None => Cow::Borrowed(id),
            Some(_) => Cow::Owned(self.workspace.masked_id(id)),
        }
    }

    /// The fields of a response that lack data: of the requested sections, and of the interactions
    /// if the response has them.
    ///
    /// The list does not depend on the data. Otherwise it would reveal what a customer has.
    pub fn withheld(
        &self,
        is_requested: impl Fn(Section) -> bool,
        has_interactions: bool,
    ) -> Vec<WithheldBody> {
        let mut withheld = Vec::new();
        if self.purpose.is_none() && !self.is_masked && self.own_view.is_none() {
            return withheld;
        }
        let internal = self.own_view.as_ref().map(|_| WithheldReason::Internal);
        let mut add = |field: &str, reason: Option<WithheldReason>| {
            withheld.extend(reason.map(|reason| WithheldBody { field: field.to_owned(), reason }));
        };
        let shows_interactions = has_interactions && self.shows_interactions();
        for section in Section::ALL {
            let is_within = shows_interactions && IN_INTERACTIONS.contains(&section);
            if is_requested(section) || is_within {
                let has_internal =
                    section == Section::Traits || INTERNAL_SECTIONS.contains(&section);
                let internal = internal.filter(|_| has_internal);
                add(section.as_str(), self.restriction(section).or(internal));
            }
        }
        if has_interactions {
            add("interactions", self.restriction_of_interactions().or(internal));
        }
        if shows_interactions && !self.shows_context() {
            let is_masked = self.is_masked && self.purpose.is_none();
            let reason = if is_masked { WithheldReason::Masked } else { WithheldReason::Purpose };
            add("context", internal.or(Some(reason)));
        }
        withheld
    }

    fn restriction(&self, section: Section) -> Option<WithheldReason> {
        let is_masked = self.is_masked && section == Section::Identifiers;
        let masked = is_masked.then_some(WithheldReason::Masked);
        let Some(purpose) = self.purpose else {
            return masked;
        };
        match purpose.sections.get(&section) {
            None => Some(WithheldReason::Purpose),
            Some(_) if !self.has_consent && section != Section::Consents => {
                Some(WithheldReason::Consent)
            }
            Some(Names::Listed(_) | Names::Purposes(_) | Names::NotInternal(_)) => {
                Some(WithheldReason::Purpose)
            }
            Some(Names::All) if section == Section::Events && purpose.events != ALL => {
                Some(WithheldReason::Purpose)
            }
            Some(Names::All) => masked,
        }
    }

    fn restriction_of_interactions(&self) -> Option<WithheldReason> {
        match &self.purpose?.interactions {
            None => Some(WithheldReason::Purpose),
            Some(_) if !self.has_consent => Some(WithheldReason::Consent),
            Some(Names::Listed(_) | Names::Purposes(_) | Names::NotInternal(_)) => {
                Some(WithheldReason::Purpose)
            }
            Some(Names::All) => None,
        }
    }
}

/// A value without identifiers that are not visible, as JSON.
pub struct DisclosedValue<'v>(Cow<'v, Value>);

impl<'v> DisclosedValue<'v> {
    /// The value as the caller sees it.
    pub fn into_value(self) -> Cow<'v, Value> {
        self.0
    }

    /// The same without a borrow.
    pub fn into_owned(self) -> DisclosedValue<'static> {
        DisclosedValue(Cow::Owned(self.0.into_owned()))
    }
}

impl Serialize for DisclosedValue<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        AsJson(&self.0).serialize(serializer)
    }
}
