//! The copies of an opt-out that its anchor alone would not put in force, or not keep there.
//!
//! - An opt-out by an address is copied to each customer who has or claims the address. A copy has
//!   the time of the opt-out, and not the address. Its id follows from its content, so a
//!   retry adds none.
//! - A past visit and a banner are copied only if their address has further customers. The history
//!   of a site has many of them, and the only customer of an address has the message itself.
//! - A grant that is later than the present shows that a clock is or was wrong. An opt-out that
//!   arrives meanwhile gets a copy that ranks after it.
//! - An undated line of an import has the id of every equal line before it. Its opt-out is stated
//!   again if the customer has granted the consent since.
//! - A copy of an unproved opt-out names its browser, so that a grant from there lifts it too.

use std::collections::BTreeMap;

use acquaint_access::Workspace;
use acquaint_api::ProfileKey;
use acquaint_customer_view::{Addressee, Holders, ReadContext, SharersPage};
use acquaint_error::Error;
use acquaint_profile::rollup::{Consent, Entry};
use acquaint_profile::{
    Browser, Flags, Identifier, Identifiers, Interaction, Kind, MARKETING, MessageId, Trust, Value,
    purpose_key, same_purpose,
};
use acquaint_replica::rollups::rollup_in;

use super::plan::{LOGIN, after_all, new_id, under_address};
use super::repetition::stored_time;
use crate::normalize::consents::is_banner;

/// The prefix of the anonymous id that an import gives to a line with addresses only.
const CONTACT: &str = "contact-";
/// The channels on which an anonymous id names a visitor. RudderStack's apps say `mobile`.
const VISIT_CHANNELS: [&str; 3] = ["web", "app", "mobile"];
/// The age at arrival beyond which a visit is past.
const VISIT_AGE_MS_MAX: i64 = 86_400_000;
/// The difference between synchronized clocks, at most.
const SKEW_MS_MAX: i64 = 2_000;
/// The parts of the names of purposes that are about a phone number.
const PHONE_PURPOSES: [&str; 3] = ["sms", "whatsapp", "phone"];

/// The opt-outs of one message.
pub(crate) struct OptOut {
    /// The index of the message in its request.
    pub(crate) index: usize,
    /// The event `Consent Updated` with the origin of the message, and without properties.
    draft: Interaction,
    purposes: Vec<String>,
    /// Whether it speaks for an address or a device, and not for a login or a past visit.
    is_by_address: bool,
    /// Whether it speaks for its address only if this has several customers, as a past visit does.
    is_for_sharers: bool,
    /// The pages of customers that lack their copies yet, each with its purposes.
    pages: Vec<(SharersPage, Vec<String>)>,
    /// Whether the message is an undated line, so that a duplicate can be a new opt-out.
    is_renewable: bool,
    /// Whether the message was stored before, possibly with another time.
    is_duplicate: bool,
}

/// The copies of the opt-outs of one message.
#[derive(Default)]
pub(super) struct Copies {
    pub(super) interactions: Vec<Interaction>,
    /// The limit that has left customers out, in words.
    pub(super) omission: Option<String>,
}

impl OptOut {
    /// The opt-outs of a message, if they may need copies at its arrival.
    pub(crate) fn of(workspace: &Workspace, index: usize, message: &Interaction) -> Option<Self> {
        let event = message.tracked_event().unwrap_or_default();
        // Other messages repeat the state of a banner, on every page.
        let is_decision = is_event_of_opt_out(workspace, message)
            || is_banner(event)
            || is_by_address(workspace, message)
            || is_renewable(message);
        is_decision.then(|| Self::of_any(workspace, index, message))?
    }

    /// The opt-outs of any message.
    pub(super) fn of_any(
        workspace: &Workspace,
        index: usize,
        message: &Interaction,
    ) -> Option<Self> {
        let (is_by_address, is_renewable) =
            (is_by_address(workspace, message), is_renewable(message));
        let purposes = rollup_in(workspace, message).refused().map(str::to_owned).collect();
        let mut draft = Interaction {
            kind: Kind::Track,
            event: Some("Consent Updated".to_owned()),
            traits: BTreeMap::new(),
            properties: BTreeMap::new(),
            context: BTreeMap::new(),
            flags: Flags::NONE,
            ..message.clone()
        };
        draft.set_import_run(message.import_run());
        // The browser in a server's message about an address or a login does not weaken it.
        let browser = match message.trust {
            Trust::Public => message.browser(),
            _ => message.stated_browser().or_else(|| Browser::of(message.identifiers.anchor())),
        };
        if let Some(browser) = browser {
            draft.set_stated_browser(browser);
        }
        let anchor = message.identifiers.anchor();
        let is_for_sharers =
            !is_by_address && anchor.namespace.as_str() != LOGIN && Browser::of(anchor).is_none();
        Some(Self {
            index,
            draft,
            purposes,
            is_by_address,
            is_for_sharers,
            pages: Vec::new(),
            is_renewable,
            is_duplicate: false,
        })
    }

    /// Records the verdict on the message.
    pub(super) fn set_duplicate(&mut self, is_duplicate: bool) {
        self.is_duplicate = is_duplicate;
        self.is_renewable &= is_duplicate;
    }

    /// Whether the message can speak for an address or a device.
    pub(super) fn is_by_address(&self) -> bool {
        self.is_by_address || self.is_for_sharers
    }

    /// Whether the customers of its address get copies.
    pub(super) fn reaches(&self, holders: &Holders) -> bool {
        self.is_by_address || !holders.others.is_empty() || holders.next.is_some()
    }

    /// The opt-out of a statement, whose plan has had the customers before this page.
    pub(super) fn continued_at(mut self, page: SharersPage) -> Self {
        self.pages.push((page, self.purposes.clone()));
        self
    }

    /// Whether further customers lack their copies.
    pub(super) fn has_pages(&self) -> bool {
        !self.pages.is_empty()
    }

    /// The interactions that put the opt-outs of a message in force, and keep them there.
    pub(super) fn copies(&mut self, context: &ReadContext<'_>) -> Result<Copies, Error> {
        let mut copies = Copies::default();
        if let Some((page, purposes)) = self.pages.pop() {
            self.copy_to_all(context.further_holders(page)?, purposes, &mut copies);
            return Ok(copies);
        }
        if self.is_duplicate && !self.is_renewable {
            // A retry without a timestamp has a later time, which would outrank a grant since.
            let Some(time) = stored_time(context, &self.draft)? else {
                return Ok(Copies::default());
            };
            self.draft.time = time;
        }
        let addresses = self.addresses(context)?;
        if addresses.is_empty() {
            match context.addressee(&self.key()) {
                Ok(own) => {
                    self.copy_to(&self.for_user(own), &self.purposes, &mut copies.interactions);
                }
                Err(Error::Shared { .. } | Error::Refused { .. }) => {}
                Err(error) => return Err(error),
            }
        }
        if self.is_by_address {
            copies.interactions.extend(self.copies_under_numbers(context)?);
        }
        for (address, purposes) in addresses {
            let mut holders = context.holders(address)?;
            if !self.reaches(&holders) {
                // The owner still needs a copy that ranks after the grant of a wrong clock.
                holders.owner.iter_mut().for_each(|(_, owner)| owner.lasting.clear());
            }
            self.copy_to_all(holders, purposes, &mut copies);
        }
        Ok(copies)
    }

    fn copy_to_all(&mut self, holders: Holders, purposes: Vec<String>, copies: &mut Copies) {
        let Holders { owner, others, omission, next } = holders;
        copies.omission = copies.omission.take().or(omission);
        let owner = owner.map(|(_, owner)| self.for_owner(owner));
        for customer in owner.iter().chain(&others) {
            self.copy_to(customer, &purposes, &mut copies.interactions);
        }
        self.pages.extend(next.map(|page| (page, purposes)));
    }

    /// The addresses that the message refuses by, each with its purposes.
    pub(super) fn addresses(
        &self,
        context: &ReadContext<'_>,
    ) -> Result<Vec<(acquaint_identity::KeyId, Vec<String>)>, Error> {
        let Some(anchor) = context.address(&self.key())? else { return Ok(Vec::new()) };
        if !(self.is_by_address || self.is_for_sharers && context.may_have_sharers(anchor)?) {
            return Ok(Vec::new());
        }
        let mut addresses = vec![(anchor, self.purposes.clone())];
        for (phone, purposes) in self.further_numbers() {
            addresses.extend(context.place_in_graph(phone).map(|(_, vertex)| (vertex, purposes)));
        }
        Ok(addresses)
    }

    /// A contact with a mailbox and a number refuses texts to that number, whoever shares it.
    fn further_numbers(&self) -> impl Iterator<Item = (&Identifier, Vec<String>)> {
        let mut of_phone = self.purposes.clone();
        of_phone.retain(|one| PHONE_PURPOSES.iter().any(|part| purpose_key(one).contains(part)));
        if self.purposes.iter().any(|one| same_purpose(one, MARKETING)) {
            of_phone.extend(PHONE_PURPOSES.map(|medium| format!("{medium}_{MARKETING}")));
        }
        let is_wanted = self.is_by_address && !of_phone.is_empty();
        let further = self.draft.identifiers.iter().skip(1);
        let numbers = further.filter(move |one| is_wanted && one.namespace.as_str() == "phone");
        numbers.map(move |phone| (phone, of_phone.clone()))
    }

    /// The copies under which later customers of these numbers find their opt-outs.
    pub(super) fn copies_under_numbers(
        &self,
        context: &ReadContext<'_>,
    ) -> Result<Vec<Interaction>, Error> {
        let mut copies = Vec::new();
        // A repeated line has another time, but is no new opt-out for the number.
        for (phone, purposes) in self.further_numbers().filter(|_| !self.is_renewable) {
            let number = Identifiers::new(&context.workspace.namespaces, vec![phone.clone()]);
            let number = number.map_err(|error| {
                Error::Inconsistent(format!("cannot use a stored identifier: {error}"))
            })?;
            copies.extend(purposes.iter().map(|one| under_address(self.copy(one, &number))));
        }
        Ok(copies)
    }

    /// The owner of the address. It can be another of the people whom a list names at the address,
    /// and then lacks the message.
    fn for_owner(&self, mut owner: Addressee) -> Addressee {
        let is_named = self.draft.identifiers.iter().any(|one| without_name(one).is_some());
        if is_named && owner.lasting.is_empty() {
            owner.lasting.push(owner.identifiers.clone());
        } else {
            // The message itself follows each of its identifiers.
            let given = &self.draft.identifiers;
            owner.lasting.retain(|place| given.iter().all(|one| one != place.anchor()));
        }
        owner
    }

    /// The customer of a login or a device. An opt-out on a device is kept under the login
    /// of the customer whose profile shows it. Others need only a copy that ranks after a grant.
    fn for_user(&self, mut user: Addressee) -> Addressee {
        let mut shown = user.profile.rollup.consents.entries.values();
        if !(self.is_by_address && shown.any(|held| held.message_id == self.draft.message_id)) {
            user.lasting.clear();
        }
        user
    }

    /// The identifiers under which an opt-out stays with the customer for whom it is in force.
    pub(super) fn places_with_customer(
        &self,
        context: &ReadContext<'_>,
        opt_out: &Entry<Consent>,
    ) -> Result<Vec<Identifiers>, Error> {
        let anchor = self.draft.identifiers.anchor();
        if anchor.namespace.as_str() == LOGIN {
            return Ok(Vec::new());
        }
        let Addressee { identifiers, mut lasting, profile, .. } =
            match context.addressee(&self.key()) {
                Err(Error::Shared { .. } | Error::Refused { .. }) => return Ok(Vec::new()),
                customer => customer?,
            };
        if lasting.is_empty() && identifiers.anchor() != anchor {
            lasting.push(identifiers);
        }
        let is_in_force = profile.rollup.consents.entries.values().any(|held| held == opt_out);
        Ok(if is_in_force { lasting } else { Vec::new() })
    }

    fn copy_to(&self, customer: &Addressee, purposes: &[String], copies: &mut Vec<Interaction>) {
        for purpose in purposes {
            let rival = |is_public| customer.profile.rival_of(purpose, true, is_public);
            let is_public = self.draft.trust == Trust::Public;
            let held = rival(false).or_else(|| rival(true).filter(|_| is_public));
            if let Some(mut later) = self.after_grant(purpose, held) {
                let places = customer.lasting.iter().filter(|one| **one != customer.identifiers);
                later.identifiers = customer.identifiers.clone();
                copies.extend(
                    places.map(|one| Interaction { identifiers: one.clone(), ..later.clone() }),
                );
                copies.push(later);
            } else if !self.is_renewable {
                copies.extend(customer.lasting.iter().map(|place| self.copy(purpose, place)));
            }
        }
    }

    /// An opt-out that ranks after the decision in force, if the message is the later one although
    /// its time does not say so.
    fn after_grant(&self, purpose: &str, held: Option<&Entry<Consent>>) -> Option<Interaction> {
        let Interaction { time, received, identifiers, message_id, .. } = &self.draft;
        let id = if self.is_renewable {
            let is_refused = held.is_some_and(|held| !held.value.is_granted(*received));
            (!is_refused).then(|| new_id(MessageId::COPY))?
        } else {
            // An opt-out with a time of its own can be older than a grant of this very moment.
            let present = if time == received { received.0 } else { received.0 + SKEW_MS_MAX };
            let is_grant = |held: &&Entry<Consent>| {
                matches!(held.value, Consent::Granted | Consent::GrantedUntil(_))
            };
            held.filter(is_grant).filter(|grant| grant.time.0 > present)?;
            // Once for each message, so that a replay does not outrank the next grant too.
            let origin = format!("after\n{message_id}\n{purpose}");
            MessageId::derived_as(MessageId::COPY, origin.as_bytes())
        };
        let time = after_all(*time, held);
        Some(Interaction { message_id: id, time, ..self.copy(purpose, identifiers) })
    }

    /// The opt-out of one purpose under another identifier.
    pub(super) fn copy(&self, purpose: &str, place: &Identifiers) -> Interaction {
        let Interaction { time, source, channel, .. } = &self.draft;
        let mut origin = format!("{}\n{source}\n{}\n{purpose}", time.0, channel.as_str());
        origin.extend(self.draft.context.get(Browser::MEMBER).and_then(Value::as_str));
        let properties = [
            ("purpose".to_owned(), Value::String(purpose.to_owned())),
            ("granted".to_owned(), Value::Bool(false)),
        ];
        Interaction {
            message_id: MessageId::derived_as(MessageId::COPY, origin.as_bytes()),
            identifiers: place.clone(),
            properties: properties.into(),
            ..self.draft.clone()
        }
    }

    fn key(&self) -> ProfileKey {
        let anchor = self.draft.identifiers.anchor();
        let (namespace, value) = (anchor.namespace.as_str().to_owned(), anchor.value.clone());
        ProfileKey::Identifier { namespace, value }
    }
}

fn is_event_of_opt_out(workspace: &Workspace, message: &Interaction) -> bool {
    let event = message.tracked_event().unwrap_or_default();
    message.is_refusal() || workspace.story.aliases.is_opt_out(event)
}

/// Whether a message speaks for an address or a device, and not for a login or a past visit.
fn is_by_address(workspace: &Workspace, message: &Interaction) -> bool {
    let is_contact = message.trust == Trust::Server
        && message.identifiers.iter().any(|one| one.value.starts_with(CONTACT));
    let is_past_visit = VISIT_CHANNELS.contains(&message.channel.as_str())
        && message.received.0 - message.time.0 > VISIT_AGE_MS_MAX;
    message.identifiers.anchor().namespace.as_str() != LOGIN
        && (is_event_of_opt_out(workspace, message) && !is_past_visit || is_contact)
}

/// Whether a message is an undated line of an import.
fn is_renewable(message: &Interaction) -> bool {
    message.trust == Trust::Server
        && message.message_id.is(MessageId::LINE)
        && message.time == message.received
}

/// The derived id of an address, for that of one person at it.
pub(crate) fn without_name(identifier: &Identifier) -> Option<Identifier> {
    let (digits, name) = identifier.value.strip_prefix(CONTACT)?.split_once('-')?;
    (identifier.namespace.as_str() == "anonymous_id" && (digits.len(), name.len()) == (24, 8))
        .then(|| Identifier { value: format!("{CONTACT}{digits}"), ..identifier.clone() })
}
