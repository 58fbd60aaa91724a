//! The consents of a customer, from those under each of her identifiers.
//!
//! - An opt-out counts from any sender.
//! - A proved grant lifts every earlier opt-out.
//! - An unproved grant lifts only the unproved opt-outs of its own browser, and that of a public
//!   key only those of public keys. It grants something only if the browser is the customer's.
//! - The order of the rollups does not matter.

use std::collections::{BTreeMap, BTreeSet};

use crate::rollup::{Consent, Consents, Decider, Decisions, Entry, StatementKey};
use crate::{Browser, ConsentPurposes, Monoid, WIDE_PURPOSES, purpose_key, same_purpose};

/// The identifier under which a rollup is stored, as it relates to the customer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Place {
    /// The identifier. A login or an address that is only claimed counts like a browser.
    pub id: Browser,
    /// Whether it names a browser or a device.
    pub is_browser: bool,
    /// Whether only a page connects it with the customer.
    pub is_claimed: bool,
}

/// A decision, and its spelling of the purpose.
type Spelled = (Entry<Consent>, String);

/// The latest decision of each sender.
type BySender = BTreeMap<Decider, Spelled>;

/// The unproved decisions on one purpose.
#[derive(Debug, Default)]
struct Unproved {
    opt_outs: BySender,
    grants: BySender,
}

/// The consents of the rollups of one customer.
#[derive(Debug)]
pub struct ConsentSum {
    proved: Consents,
    /// The unproved decisions, by the key that all spellings of their purpose share.
    unproved: BTreeMap<String, Unproved>,
    /// The opt-out that stands for those of the purposes that a rollup has dropped.
    of_dropped_purposes: Option<Entry<Consent>>,
    /// The browser that all pages count as, if the workspace trusts them.
    all_pages: Option<Browser>,
}

/// The sender of an opt-out that no unproved grant lifts.
const UNKNOWN: Decider = Decider { subject: None, public: true };

impl ConsentSum {
    /// An empty sum. If the workspace trusts its pages, they are one browser of the customer.
    pub fn new(trusts_pages: bool) -> Self {
        Self {
            proved: Consents::empty(),
            unproved: BTreeMap::new(),
            of_dropped_purposes: None,
            all_pages: trusts_pages.then(|| Browser::named("", "")),
        }
    }

    /// Adds the consents and the decisions of a rollup.
    pub fn add(&mut self, place: Place, consents: &Consents, decisions: &Decisions) {
        let mut proved = Consents::empty();
        for (key, entry) in &consents.entries {
            let is_own = |(_, _, one): (_, _, &Entry<Consent>)| one == entry;
            if !key.public && !place.is_claimed {
                proved.entries.insert(key.clone(), entry.clone());
            } else if !key.public || place.is_browser {
                let decider = Decider { subject: Some(place.id), public: key.public };
                self.add_unproved(&key.subject, decider, entry);
            } else if !decisions.iter().filter(|(own, ..)| **own == key.subject).any(is_own) {
                // A bound of the decisions has dropped this one, and its browser with it.
                self.add_unproved(&key.subject, UNKNOWN, entry);
            }
        }
        self.proved.absorb(proved);
        if !place.is_browser {
            self.add_decisions(decisions);
        }
    }

    fn add_decisions(&mut self, decisions: &Decisions) {
        for (purpose, decider, entry) in decisions.iter() {
            // The consents have the proved decision.
            if *decider != Decider::PROVED {
                self.add_unproved(purpose, decider.clone(), entry);
            }
        }
        for (purpose, decisions) in &decisions.purposes.entries {
            // The dropped opt-outs are older than the kept ones, and may not be lifted.
            let oldest = decisions.opt_outs.entries.values().min();
            if let Some(oldest) = oldest.filter(|_| decisions.opt_outs.truncated) {
                self.add_unproved(purpose, UNKNOWN, oldest);
            }
        }
        if decisions.purposes.truncated && decisions.last_opt_out > self.of_dropped_purposes {
            self.of_dropped_purposes.clone_from(&decisions.last_opt_out);
        }
    }

    fn add_unproved(&mut self, purpose: &str, mut decider: Decider, entry: &Entry<Consent>) {
        if decider.public && self.all_pages.is_some() {
            decider.subject = self.all_pages;
        }
        let unproved = self.unproved.entry(purpose_key(purpose)).or_default();
        let latest = match entry.value {
            Consent::Refused => &mut unproved.opt_outs,
            _ => &mut unproved.grants,
        };
        let decision = (entry.clone(), purpose.to_owned());
        if latest.get(&decider).is_none_or(|held| outranks(&decision, held)) {
            latest.insert(decider, decision);
        }
    }

    /// The browsers with an unproved grant. It counts if the browser is the customer's.
    pub fn granting_browsers(&self) -> BTreeSet<Browser> {
        let deciders = self.unproved.values().flat_map(|unproved| unproved.grants.keys());
        deciders.filter_map(|decider| decider.subject).collect()
    }

    /// The consents of a customer with these browsers. The trusted entry of a purpose is the proved
    /// decision. The public one is the latest unproved opt-out that is not lifted, or else a grant.
    pub fn finish(
        mut self,
        own_browsers: &BTreeSet<Browser>,
        purposes: &ConsentPurposes,
    ) -> Consents {
        if let Some(opt_out) = self.of_dropped_purposes.take() {
            let proved = self.proved.entries.keys().map(|key| &key.subject);
            let grants = self.unproved.values().flat_map(|unproved| unproved.grants.values());
            let all = BTreeSet::from_iter(proved.chain(grants.map(|(_, one)| one)).cloned());
            all.iter().for_each(|purpose| self.add_unproved(purpose, UNKNOWN, &opt_out));
        }
        if !self.unproved.is_empty() {
            WIDE_PURPOSES.into_iter().for_each(|wide| self.drop_grants_under(wide, purposes));
        }
        let is_own = |one| self.all_pages.is_some() || own_browsers.contains(&one);
        let mut without_proved = Consents::empty();
        for unproved in self.unproved.values() {
            let Some((_, purpose)) =
                unproved.opt_outs.values().chain(unproved.grants.values()).next()
            else {
                continue;
            };
            let has_proved =
                self.proved.entries.keys().any(|key| same_purpose(&key.subject, purpose));
            // Beside a proved decision, a grant has no effect, and only shows as a claim.
            let is_shown = |by: &Decider| has_proved || by.subject.is_some_and(is_own);
            let Some((entry, subject)) = unproved.opt_out().or_else(|| unproved.grant(is_shown))
            else {
                continue;
            };
            let key = StatementKey { subject: subject.clone(), public: true };
            if has_proved {
                // No bound may drop the opt-out and keep the grant that it ends.
                self.proved.entries.insert(key, entry.clone());
            } else {
                without_proved.put(key, entry.clone());
            }
        }
        self.proved.truncated |= without_proved.truncated;
        self.proved.entries.append(&mut without_proved.entries);
        self.proved
    }

    /// Drops the unproved grants of each purpose that a wide one covers, unless they lift all its
    /// unproved opt-outs. The sum has no browsers, so its reader ranks the others by their times.
    fn drop_grants_under(&mut self, wide: &str, purposes: &ConsentPurposes) {
        let wide_key = purpose_key(wide);
        let Some(of_wide) = self.unproved.get(&wide_key) else { return };
        let is_lifted_by_proof = |opt_out: &Entry<Consent>| {
            let mut proved = self.proved.entries.iter();
            proved.any(|(key, entry)| same_purpose(&key.subject, wide) && entry.outranks(opt_out))
        };
        let mut standing = of_wide.opt_outs.clone();
        standing.retain(|by, one| !of_wide.is_lifted(by, one) && !is_lifted_by_proof(&one.0));
        for (purpose, unproved) in &mut self.unproved {
            if *purpose != wide_key
                && purposes.covers(wide, purpose)
                && standing.iter().any(|(by, opt_out)| !unproved.is_lifted(by, opt_out))
            {
                unproved.grants.clear();
            }
        }
    }
}

impl Unproved {
    /// The latest opt-out that its browser has not lifted.
    fn opt_out(&self) -> Option<&Spelled> {
        let standing = self.opt_outs.iter().filter(|(by, opt_out)| !self.is_lifted(by, opt_out));
        standing.map(|(_, opt_out)| opt_out).max()
    }

    fn is_lifted(&self, by: &Decider, opt_out: &Spelled) -> bool {
        let of_server = Decider { public: false, ..by.clone() };
        let mut grants = [by, &of_server].into_iter().filter_map(|one| self.grants.get(one));
        by.subject.is_some() && grants.any(|grant| outranks(grant, opt_out))
    }

    /// The best grant of some senders.
    fn grant(&self, is_wanted: impl Fn(&Decider) -> bool) -> Option<&Spelled> {
        let grants = self.grants.iter().filter(|(by, _)| is_wanted(by)).map(|(_, grant)| grant);
        grants.reduce(|best, grant| if outranks(grant, best) { grant } else { best })
    }
}

/// One message can have two spellings of a purpose, so the spelling breaks a tie.
fn outranks(one: &Spelled, other: &Spelled) -> bool {
    one.0.outranks(&other.0) || one.0 == other.0 && one.1 > other.1
}
