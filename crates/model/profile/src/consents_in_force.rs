//! The consents of a profile that are in force. Every decision whether a purpose is granted is
//! made here.
//!
//! - The statements on all spellings of a purpose rank as those on one.
//! - An opt-out of a wide purpose, such as `marketing`, is also a statement on each purpose that it
//!   covers, with its own time and trust, while it is in force. A grant is one on no other purpose.

use crate::consent_purposes::{WIDE_PURPOSES, builtin_purpose, same_purpose};
use crate::rollup::{Consent, Entry, InForce, Ranked, folded_name};
use crate::{Profile, Timestamp};

/// The statements on one purpose that rank highest among those of their trust.
#[derive(Clone, Copy, Default)]
struct Rivals<'a> {
    trusted: Option<&'a Entry<Consent>>,
    public: Option<&'a Entry<Consent>>,
}

impl<'a> Rivals<'a> {
    fn add(&mut self, entry: &'a Entry<Consent>, is_public: bool) {
        let held = if is_public { &mut self.public } else { &mut self.trusted };
        if held.is_none_or(|held| entry.outranks(held)) {
            *held = Some(entry);
        }
    }

    /// Adds the opt-outs among the statements on another purpose.
    fn add_opt_outs(&mut self, other: Self) {
        for (entry, is_public) in [(other.trusted, false), (other.public, true)] {
            if let Some(opt_out) = entry.filter(|entry| entry.value == Consent::Refused) {
                self.add(opt_out, is_public);
            }
        }
    }

    fn in_force(self, subject: &'a str) -> Option<InForce<'a, str, Consent>> {
        // A later opt-out holds from any sender.
        let opt_out = self.public.filter(|opt_out| {
            opt_out.value == Consent::Refused
                && self
                    .trusted
                    .is_some_and(|held| held.value != Consent::Refused && opt_out.outranks(held))
        });
        let entry = opt_out.or(self.trusted).or(self.public)?;
        let claimed = self.public.filter(|claim| claim.value != entry.value);
        Some(InForce { subject, entry, claimed })
    }
}

impl Profile {
    /// The consent in force for each purpose that has a statement of its own, in the order of their
    /// names. Each has a contradicting statement of a public key.
    pub fn consents(&self) -> impl Iterator<Item = InForce<'_, str, Consent>> {
        let wide = self.wide_opt_outs();
        let purposes = self.stated_purposes().into_iter();
        purposes.filter_map(move |purpose| self.decide(purpose, &wide))
    }

    /// The consent in force for a purpose in any spelling. For a purpose without a statement of its
    /// own, this can be the opt-out of a wider one.
    pub fn consent<'a>(&'a self, purpose: &'a str) -> Option<InForce<'a, str, Consent>> {
        self.decide(purpose, &self.wide_opt_outs())
    }

    /// Whether the consent in force for a purpose is granted at a time.
    pub fn has_granted(&self, purpose: &str, at: Timestamp) -> bool {
        self.consent(purpose).is_some_and(|held| held.entry.value.is_granted(at))
    }

    /// The statement of a trust that a new one on a purpose must outrank to be in force.
    pub fn rival_of(
        &self,
        purpose: &str,
        is_opt_out: bool,
        is_public: bool,
    ) -> Option<&Entry<Consent>> {
        let is_rival = |other: &str, value: Consent| match (is_opt_out, value) {
            (false, Consent::Refused) => self.purposes.covers(other, purpose),
            (true, Consent::Refused) | (false, _) => same_purpose(other, purpose),
            (true, _) => self.purposes.covers(purpose, other),
        };
        let entries = self.rollup.consents.entries.iter();
        let rivals = entries
            .filter(|(key, entry)| key.public == is_public && is_rival(&key.subject, entry.value));
        rivals.map(|(_, entry)| entry).max_by(|one, other| Consent::rank(one, other))
    }

    fn decide<'a>(
        &'a self,
        purpose: &'a str,
        wide_opt_outs: &[(&'static str, Rivals<'a>)],
    ) -> Option<InForce<'a, str, Consent>> {
        let mut rivals = self.rivals(purpose);
        for (wide, statements) in wide_opt_outs {
            if self.purposes.covers(wide, purpose) {
                rivals.add_opt_outs(*statements);
            }
        }
        rivals.in_force(purpose)
    }

    fn rivals(&self, purpose: &str) -> Rivals<'_> {
        let mut rivals = Rivals::default();
        for (key, entry) in &self.rollup.consents.entries {
            if same_purpose(&key.subject, purpose) {
                rivals.add(entry, key.public);
            }
        }
        rivals
    }

    /// The wide purposes that the customer refuses, each with the statements on it.
    fn wide_opt_outs(&self) -> Vec<(&'static str, Rivals<'_>)> {
        let refused = WIDE_PURPOSES.into_iter().filter_map(|wide| {
            let rivals = self.rivals(wide);
            (rivals.in_force(wide)?.entry.value == Consent::Refused).then_some((wide, rivals))
        });
        refused.collect()
    }

    /// One name for each purpose, in order: the standard name of a built-in purpose, and otherwise
    /// the plainest of the stated spellings. A public key does not rename what a server has stated.
    fn stated_purposes(&self) -> Vec<&str> {
        let mut keys = Vec::from_iter(self.rollup.consents.entries.keys());
        keys.sort_by_key(|key| (key.public, folded_name(&key.subject) != key.subject));
        let mut names: Vec<&str> = Vec::with_capacity(keys.len());
        for key in keys {
            if !names.iter().any(|name| same_purpose(name, &key.subject)) {
                names.push(builtin_purpose(&key.subject).unwrap_or(&key.subject));
            }
        }
        names.sort_unstable();
        names
    }
}
