//! The decisions on consents that a later grant must not replace.
//!
//! The consents of a rollup have only the latest decision on each purpose. Under a login or an
//! address, two more things matter:
//!
//! - An unproved opt-out ends only with a grant from its own browser. So the latest opt-out and the
//!   latest grant of each browser are kept.
//! - An opt-out by an address reaches customers who share the address later, whom a grant by the
//!   address does not reach.
//!
//! A bound never loses an opt-out: another one then stands for those that were dropped.

use serde::{Deserialize, Serialize};

use super::{Consent, Consents, Entry, Latest, Rollup, Sample, StatementKey};
use crate::{Browser, Flags, Interaction, MessageId, Monoid, Trust};

/// The maximum number of browsers whose opt-outs of a purpose are kept, and as many for grants.
pub const BROWSERS_MAX: usize = 8;
/// The maximum number of purposes for which browsers are told apart.
pub const BROWSER_PURPOSES_MAX: usize = 32;

/// The namespace of `userId`.
const LOGIN: &str = "user_id";

/// The sender of a decision: its browser if it names one, and whether a public key has sent it.
pub(crate) type Decider = StatementKey<Option<Browser>>;

impl Decider {
    /// A server that speaks for the customer, and not for a browser.
    pub(crate) const PROVED: Self = Self { subject: None, public: false };
}

/// The decisions on one purpose.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct OnPurpose {
    pub(crate) opt_outs: Latest<Option<Browser>, Consent, BROWSERS_MAX>,
    pub(crate) grants: Latest<Option<Browser>, Consent, BROWSERS_MAX>,
}

/// The decisions under a login or an address, by their senders.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Decisions {
    pub(crate) purposes: Sample<String, OnPurpose, BROWSER_PURPOSES_MAX>,
    /// The latest unproved opt-out of any purpose. It stands for those of dropped purposes.
    pub(crate) last_opt_out: Option<Entry<Consent>>,
}

impl Decisions {
    /// Whether there are none, as in most rollups.
    pub fn is_empty(&self) -> bool {
        self.purposes.entries.is_empty()
    }

    /// All of them, each with its purpose and its sender.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&String, &Decider, &Entry<Consent>)> {
        self.purposes.entries.iter().flat_map(|(purpose, decisions)| {
            let entries = decisions.opt_outs.entries.iter().chain(&decisions.grants.entries);
            entries.map(move |(decider, entry)| (purpose, decider, entry))
        })
    }

    /// The latest decisions of a browser, as they would be under its own identifier.
    pub fn of_browser(&self, browser: Browser) -> Consents {
        let mut all = Consents::empty();
        for (purpose, by, entry) in self.iter().filter(|(_, by, _)| by.subject == Some(browser)) {
            let key = StatementKey { subject: purpose.clone(), public: by.public };
            all.absorb(Consents { entries: [(key, entry.clone())].into(), truncated: false });
        }
        all
    }

    fn add(&mut self, purpose: &str, decider: &Decider, entry: &Entry<Consent>) {
        let mut one = OnPurpose::empty();
        if entry.value == Consent::Refused {
            one.opt_outs.put(decider.clone(), entry.clone());
            if *decider != Decider::PROVED {
                self.last_opt_out = self.last_opt_out.take().max(Some(entry.clone()));
            }
        } else {
            one.grants.put(decider.clone(), entry.clone());
        }
        self.purposes.add(purpose.to_owned(), &one);
    }
}

impl Rollup {
    /// Completes the rollup of one interaction with the sender of its decisions, and removes the
    /// opt-outs that an operator has taken back.
    #[must_use]
    pub fn with_decisions(mut self, interaction: &Interaction) -> Self {
        if interaction.flags.contains(Flags::OPT_OUT_REVOKED) {
            self.consents.entries.retain(|_, entry| entry.value != Consent::Refused);
        }
        if self.consents.entries.is_empty() {
            return self;
        }
        let anchor = interaction.identifiers.anchor();
        // All decisions under a browser are its own, so the latest one is enough.
        if Browser::of(anchor).is_some() {
            return self;
        }
        let decider = match interaction.trust {
            Trust::Public => Decider { subject: interaction.browser(), public: true },
            _ => Decider { subject: interaction.stated_browser(), public: false },
        };
        let is_proved = decider == Decider::PROVED;
        // A copy for one customer must not hide the opt-out that holds for all.
        let id = &interaction.message_id;
        let is_for_one = id.is(MessageId::COPY) && !id.is(MessageId::ADDRESS_COPY);
        let is_by_address = anchor.namespace.as_str() != LOGIN && !is_for_one;
        for (key, entry) in &self.consents.entries {
            if !is_proved || is_by_address && entry.value == Consent::Refused {
                self.decisions.add(&key.subject, &decider, entry);
            }
        }
        // What a server states for a browser must not replace a proved decision.
        if !is_proved && !decider.public {
            let stated = std::mem::take(&mut self.consents.entries).into_iter();
            let as_public = |key| StatementKey { public: true, ..key };
            self.consents.entries.extend(stated.map(|(key, entry)| (as_public(key), entry)));
        }
        self
    }

    /// Its opt-outs, also those that a grant has followed, each with its purpose and whether it is
    /// proved. One can occur twice.
    pub fn opt_outs(&self) -> impl Iterator<Item = (&String, &Entry<Consent>, bool)> {
        let latest = self.consents.entries.iter();
        let latest = latest.map(|(key, entry)| (&key.subject, entry, !key.public));
        let by_sender = self.decisions.iter();
        let by_sender =
            by_sender.map(|(purpose, by, entry)| (purpose, entry, *by == Decider::PROVED));
        latest.chain(by_sender).filter(|(_, entry, _)| entry.value == Consent::Refused)
    }
}

impl Monoid for OnPurpose {
    fn empty() -> Self {
        Self { opt_outs: Latest::empty(), grants: Latest::empty() }
    }

    fn merge(&mut self, other: &Self) {
        self.opt_outs.merge(&other.opt_outs);
        self.grants.merge(&other.grants);
    }
}

impl Default for Decisions {
    fn default() -> Self {
        Self::empty()
    }
}

impl Monoid for Decisions {
    fn empty() -> Self {
        Self { purposes: Sample::empty(), last_opt_out: None }
    }

    fn merge(&mut self, other: &Self) {
        self.purposes.merge(&other.purposes);
        if other.last_opt_out > self.last_opt_out {
            self.last_opt_out.clone_from(&other.last_opt_out);
        }
    }
}
