//! Finds the newest value of each trait of an account.
//!
//! Each customer has a row for each trait that it has stated. When the newest one goes, as by an
//! erasure, the next row holds.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_error::Error;
use acquaint_experience_model::account::AccountTrait;
use acquaint_experience_rows::accounts::{AccountRow, AccountRows, Candidate, Table, age};
use acquaint_experience_rows::decode;
use acquaint_identity::IdentifierId;
use acquaint_profile::{MessageId, Value};
use acquaint_storage::row::MembershipCause;

use super::AccountChanges;

/// The traits of an account.
const TRAITS_MAX: usize = 256;

type Traits = BTreeMap<String, Candidate>;

/// The newer values of a step by trait. Their authors were evaluated with them, though only one
/// holds afterwards.
pub(super) type Passing = BTreeMap<String, BTreeSet<Value>>;

/// The key of a candidate within its account.
pub(super) fn candidate_key(rows: AccountRows<'_>, candidate: &Candidate) -> Vec<u8> {
    [&name_and_age(rows, candidate)[..], &candidate.author.0].concat()
}

fn name_and_age(rows: AccountRows<'_>, candidate: &Candidate) -> Vec<u8> {
    [&rows.pseudonym(&candidate.name)[..], &age(candidate.stated.entry.time)].concat()
}

impl AccountChanges<'_> {
    /// Replaces the traits of an account if its candidates have changed. Returns the old ones.
    pub(super) fn renew_traits(
        &self,
        account: &str,
        row: &mut AccountRow,
    ) -> Result<Option<Traits>, Error> {
        let prefix = self.rows.key_within(Table::Candidates, account, &[]);
        let next_write = self.writes.range(prefix.clone()..).next();
        if next_write.is_none_or(|(key, _)| !key.starts_with(&prefix)) {
            return Ok(None);
        }
        let old = std::mem::take(&mut row.traits);
        let mut next = self.first_candidate(&prefix, &[])?;
        while let Some(newest) = next.take_if(|_| row.traits.len() < TRAITS_MAX) {
            let after_its_name = [&self.rows.pseudonym(&newest.name)[..], &[u8::MAX]].concat();
            next = self.first_candidate(&prefix, &after_its_name)?;
            let name = newest.name.clone();
            let best = self.best_of_its_time(&prefix, newest, old.get(&name))?;
            row.traits.insert(name, best);
        }
        row.has_more_traits = next.is_some();
        Ok(Some(old))
    }

    /// The candidate with the greatest sequence among those of one trait and time. The stored
    /// ones can be all members, so they are read only if the one that `held` is gone.
    fn best_of_its_time(
        &self,
        prefix: &[u8],
        mut best: Candidate,
        held: Option<&Candidate>,
    ) -> Result<Candidate, Error> {
        let prefix = [prefix, &name_and_age(self.rows, &best)].concat();
        let is_kept = |author: &[u8]| !self.writes.contains_key(&[&prefix[..], author].concat());
        let time = best.stated.entry.time;
        let mut offer = |one: Candidate| {
            if (&one.stated, one.author) > (&best.stated, best.author) {
                best = one;
            }
        };
        match held.filter(|held| held.stated.entry.time == time && is_kept(&held.author.0)) {
            Some(held) => offer(held.clone()),
            None => {
                self.rows.scan(&prefix, &[], |author, value| {
                    if is_kept(author) {
                        offer(decode(value)?);
                    }
                    Ok(true)
                })?;
            }
        }
        let written =
            self.writes.range(prefix.clone()..).take_while(|(key, _)| key.starts_with(&prefix));
        for value in written.filter_map(|(_, value)| value.as_ref()) {
            offer(decode(value)?);
        }
        Ok(best)
    }

    /// The first candidate from a key on, with the writes of this step.
    fn first_candidate(&self, prefix: &[u8], start: &[u8]) -> Result<Option<Candidate>, Error> {
        let mut stored = None;
        self.rows.scan(prefix, start, |key, value| {
            let key = [prefix, key].concat();
            stored = (!self.writes.contains_key(&key)).then(|| (key, value.to_vec()));
            Ok(stored.is_none())
        })?;
        let written = (self.writes.range([prefix, start].concat()..))
            .take_while(|(key, _)| key.starts_with(prefix))
            .find_map(|(key, value)| Some((key.clone(), value.clone()?)));
        stored.into_iter().chain(written).min().map(|(_, value)| decode(&value)).transpose()
    }
}

/// The criteria for news among the changes of accounts.
#[derive(Clone, Copy)]
pub(crate) struct Recency {
    /// The start of a first scan, which finds old statements, in milliseconds since 1970. Else 0.
    pub(crate) since_ms: i64,
    /// The age at its receipt from which a message is history.
    pub(crate) history_ms: i64,
}

impl Recency {
    /// The cause of the changes in the watched traits. None if they have the same values.
    pub(super) fn cause(
        self,
        old: &Traits,
        passing: &Passing,
        new: &Traits,
        watched: &BTreeSet<&str>,
        rebuilt: &BTreeSet<IdentifierId>,
    ) -> Option<MembershipCause> {
        let causes = watched.iter().filter_map(|name| {
            let is_old = new.get(*name).is_some_and(|one| rebuilt.contains(&one.author));
            let [old, new] = [old, new].map(|traits| traits.get(*name).map(|one| &one.stated));
            let [before, after] = [old, new].map(|one| one.map(|one| &one.entry.value));
            // An older value returns only if the newer one was taken back.
            let newer = new.filter(|_| new > old && !is_old);
            let mut between = passing.get(*name).into_iter().flatten();
            let has_changed = before != after || between.any(|value| Some(value) != after);
            has_changed.then(|| newer.map_or(MembershipCause::Rebuild, |one| self.of(one)))
        });
        let causes = Vec::from_iter(causes);
        let by_weight =
            [MembershipCause::Message, MembershipCause::Import, MembershipCause::Rebuild];
        by_weight.into_iter().find(|cause| causes.contains(cause))
    }

    fn of(self, AccountTrait { entry, received }: &AccountTrait) -> MembershipCause {
        if received.0 < self.since_ms {
            MembershipCause::Rebuild
        } else if received.0 - entry.time.0 > self.history_ms
            || entry.message_id.is(MessageId::LINE)
        {
            MembershipCause::Import
        } else {
            MembershipCause::Message
        }
    }
}
