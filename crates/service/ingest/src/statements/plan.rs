//! The interactions of a statement, and their effect. This is a function of the profiles so far.

use acquaint_api::profiles::PreferenceBody;
use acquaint_api::tracking::Note;
use acquaint_customer_view::Addressee;
use acquaint_error::Error;
use acquaint_profile::rollup::{
    CONSENTS_MAX, Consent, Entry, Origin, PREFERENCES_MAX, Preference, PreferenceKey, StatementKey,
    facts_not_taken,
};
use acquaint_profile::{
    Identifiers, Interaction, MARKETING, MessageId, Monoid, Profile, Rollup, Timestamp, Value,
    same_purpose,
};

/// The namespace of `userId`.
pub(super) const LOGIN: &str = "user_id";

/// The reason why a stored statement is not in force.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum NoEffect {
    #[error("a public key cannot change what a server has stated")]
    KeptApart,
    #[error(
        "a public key grants only for a browser: name the browser, prove the login, or let a server grant"
    )]
    Unproved,
    #[error("only a page connects the key with its customer, whose opt-out stays")]
    Claimed,
    #[error("the statements of this source are revoked")]
    Revoked,
    #[error("the customer has stated a value, which an inferred one does not replace")]
    Stated,
    #[error("the time of expiry is in the past")]
    Expired,
    #[error(
        "the profile has {PREFERENCES_MAX} preferences or {CONSENTS_MAX} consents that rank higher"
    )]
    Full,
    #[error("this is a retry, and another value was stated after its first attempt")]
    Superseded,
}

impl NoEffect {
    pub(super) fn note(self) -> Option<Note> {
        match self {
            Self::KeptApart | Self::Unproved => Some(Note::KeptApart),
            Self::Revoked => Some(Note::Revoked),
            Self::Claimed | Self::Stated | Self::Expired | Self::Full | Self::Superseded => None,
        }
    }
}

/// A preference that is in force until the statement is stored.
pub(super) struct Replaced {
    key: PreferenceKey,
    time: Timestamp,
    /// The value, if another one of the same time stays.
    value: Option<Value>,
}

impl Replaced {
    /// Whether a response shows this preference, possibly with a masked value.
    pub(super) fn is(&self, body: &PreferenceBody) -> bool {
        body.topic == self.key.name()
            && body.scope == self.key.scope
            && body.time == self.time.to_string()
            && self.value.as_ref().is_none_or(|value| value.to_json() == body.value)
    }
}

/// The interactions to store. The first one has the id of the statement.
#[derive(Default)]
pub(super) struct Plan {
    pub(super) interactions: Vec<Interaction>,
    pub(super) no_effect: Option<NoEffect>,
    pub(super) replaced: Vec<Replaced>,
    /// Whether the statement keeps the time of its first attempt, and so outranks no later one.
    pub(super) is_retry: bool,
    /// Whether the workspace takes the word of its pages for who a visitor is.
    pub(super) trusts_pages: bool,
}

impl Plan {
    /// Keeps the opt-out of the first customer under its address too, for later customers.
    pub(super) fn add_address(&mut self, address: &Identifiers) {
        if let Some(first) = self.interactions.first().filter(|one| one.identifiers != *address) {
            let copy = Interaction { identifiers: address.clone(), ..first.clone() };
            self.interactions.push(under_address(copy));
        }
    }

    /// Adds the interactions for one customer.
    pub(super) fn add(&mut self, draft: &Interaction, addressee: &Addressee) -> Result<(), Error> {
        let mut own = Interaction { identifiers: addressee.identifiers.clone(), ..draft.clone() };
        let mut stated = Rollup::of(draft);
        if let Some((key, entry)) = stated.consents.entries.pop_first() {
            self.note_expiry(entry.value.expires(), draft);
            self.add_consent(&mut own, &key, addressee)
        } else if let Some((key, entry)) = stated.preferences.entries.pop_first() {
            self.note_expiry(entry.value.expires, draft);
            self.add_preference(own, &key, &entry, &addressee.profile)
        } else {
            self.push(own);
            Ok(())
        }
    }

    fn add_consent(
        &mut self,
        own: &mut Interaction,
        key: &StatementKey<String>,
        addressee: &Addressee,
    ) -> Result<(), Error> {
        let before = &addressee.profile;
        let rival = |is_public| before.rival_of(&key.subject, own.is_refusal(), is_public);
        let (trusted, public) = (rival(false), rival(true));
        let is_public_grant = key.public && !own.is_refusal();
        // A page's grant cannot replace a server's decision, so it need not follow it.
        let rivals = trusted.filter(|_| !is_public_grant).into_iter().chain(public);
        let mut rivals = rivals.filter(|held| held.message_id != own.message_id);
        if !self.is_retry {
            own.time = after_all(own.time, rivals);
        } else if rivals.any(|held| {
            held.time >= own.time && held.value.is_granted(own.received) == own.is_refusal()
        }) {
            self.no_effect = Some(NoEffect::Superseded);
        }
        let mut after = before.clone();
        after.rollup.absorb(Rollup::of(self.push(own.clone())));
        let is_copied = own.is_refusal();
        for place in addressee.lasting.iter().filter(|one| is_copied && **one != own.identifiers) {
            self.push(Interaction { identifiers: place.clone(), ..own.clone() });
        }
        if own.is_refusal() && !key.public && same_purpose(&key.subject, MARKETING) {
            self.end_marketing_grants(own, before);
        }
        let has_browser = own.browser().is_some();
        let in_force = before.consent(&key.subject);
        let is_refused = in_force.is_some_and(|held| held.entry.value == Consent::Refused);
        if is_public_grant && !has_browser && !self.trusts_pages {
            self.no_effect = Some(NoEffect::Unproved);
        } else if is_public_grant && trusted.is_some() && !addressee.is_claimed {
            self.no_effect = Some(NoEffect::KeptApart);
        } else if addressee.is_claimed && !has_browser && is_refused {
            self.no_effect = Some(NoEffect::Claimed);
        } else if !after.rollup.consents.entries.contains_key(key) {
            self.no_effect = Some(NoEffect::Full);
        }
        Ok(())
    }

    /// Copies an opt-out of `marketing` to each marketing purpose that the customer has granted. A
    /// cookie banner that grants `marketing` later then brings none of these grants back.
    fn end_marketing_grants(&mut self, opt_out: &Interaction, before: &Profile) {
        for held in before.consents().filter(|held| held.entry.value != Consent::Refused) {
            if held.subject != MARKETING && before.purposes.is_marketing(held.subject) {
                let mut copy = opt_out.clone();
                // A retry can find other grants, so the id follows from the purpose.
                let origin = format!("{} {}", opt_out.message_id, held.subject);
                copy.message_id = MessageId::derived_as(MessageId::COPY, origin.as_bytes());
                copy.properties.insert("purpose".to_owned(), Value::String(held.subject.into()));
                self.interactions.push(copy);
            }
        }
    }

    fn add_preference(
        &mut self,
        mut own: Interaction,
        key: &StatementKey<PreferenceKey>,
        entry: &Entry<Preference>,
        before: &Profile,
    ) -> Result<(), Error> {
        let (at, topic) = (own.received, key.subject.folded());
        let known = before.rollup.preferences.entries.iter();
        let known: Vec<_> = known.filter(|(known, _)| known.subject.folded() == topic).collect();
        if !self.is_retry {
            own.time = after_all(own.time, known.iter().map(|(_, entry)| *entry));
        }
        let peers = known.iter().filter(|(known, _)| known.public <= key.public);
        if let Some((latest, _)) = peers.max_by_key(|(_, entry)| entry.time) {
            own = respelled(own, &latest.subject);
        }
        let mut after = before.clone();
        after.rollup.absorb(Rollup::of(self.push(own.clone())));
        let is_stated = key.subject.origin == Origin::Stated;
        if is_stated && own.properties.get("removed") == Some(&Value::Bool(true)) {
            // The inferred value would otherwise take the place of the stated one.
            let event = Some("Preference Inferred".to_owned());
            after.rollup.absorb(Rollup::of(self.push(Interaction { event, ..own.clone() })));
        }
        let (old, mut new) = (before.preferences(at), after.preferences(at));
        new.retain(|held| held.subject.folded() == topic);
        let has_trusted = key.public && known.iter().any(|(known, _)| !known.public);
        let holds = match entry.value.value {
            // The values of a server do not matter: a public key could find them by trying.
            Value::Null => {
                !has_trusted && (is_stated || new.is_empty() || key.subject.is_one_of_several())
            }
            _ => new.iter().any(|held| held.entry.message_id == own.message_id),
        };
        let reason = match (has_trusted, is_stated || new.is_empty()) {
            (true, _) => NoEffect::KeptApart,
            (false, false) => NoEffect::Stated,
            (false, true) if self.is_retry => NoEffect::Superseded,
            (false, true) => NoEffect::Full,
        };
        self.no_effect = self.no_effect.or((!holds).then_some(reason));
        for held in old.iter().filter(|held| held.subject.folded() == topic) {
            let (time, value) = (held.entry.time, &held.entry.value.value);
            if new.iter().all(|kept| kept.entry.value.value != *value) {
                let value = new.iter().any(|kept| kept.entry.time == time).then(|| value.clone());
                self.replaced.push(Replaced { key: held.subject.clone(), time, value });
            }
        }
        Ok(())
    }

    fn note_expiry(&mut self, expires: Option<Timestamp>, draft: &Interaction) {
        if expires.is_some_and(|expires| expires <= draft.received) {
            self.no_effect = Some(NoEffect::Expired);
        }
    }

    fn push(&mut self, mut interaction: Interaction) -> &Interaction {
        let index = self.interactions.len();
        if index > 0 {
            let origin = format!("{index} {}", interaction.message_id);
            interaction.message_id = MessageId::derived_as(MessageId::COPY, origin.as_bytes());
        }
        self.interactions.push(interaction);
        &self.interactions[index]
    }
}

/// A copy of an opt-out as one that holds for all customers of the address that is its anchor.
pub(super) fn under_address(copy: Interaction) -> Interaction {
    let origin = copy.message_id.as_str().as_bytes();
    Interaction { message_id: MessageId::derived_as(MessageId::ADDRESS_COPY, origin), ..copy }
}

pub(super) fn new_id(prefix: &'static str) -> MessageId {
    MessageId::derived_as(prefix, &rand::random::<[u8; 16]>())
}

/// The first time from `now` on that is later than these entries, whose clocks may be ahead.
pub(super) fn after_all<'a, V: 'a>(
    now: Timestamp,
    entries: impl IntoIterator<Item = &'a Entry<V>>,
) -> Timestamp {
    entries.into_iter().map(|entry| Timestamp(entry.time.0.saturating_add(1))).fold(now, Ord::max)
}

/// A preference with the spelling that the readers of this customer know, unless that is too long.
fn respelled(preference: Interaction, known: &PreferenceKey) -> Interaction {
    let mut own = preference.clone();
    own.properties.insert("topic".to_owned(), Value::String(known.name().to_owned()));
    own.properties
        .extend(known.scope.clone().map(|scope| ("scope".to_owned(), Value::String(scope))));
    if facts_not_taken(&own).is_empty() { own } else { preference }
}
