//! The changes of accounts in one step.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_error::Error;
use acquaint_experience_model::account::Totals;
use acquaint_experience_rows::accounts::AccountProgress;
use acquaint_experience_rows::accounts::{
    AccountRow, AccountRows, Affiliation, Candidate, MemberRow, Table, age,
};
use acquaint_experience_rows::journal::AccountChange;
use acquaint_experience_rows::{HasExperience, encode};
use acquaint_feed::FeedCursor;
use acquaint_identity::IdentifierId;
use acquaint_profile::Timestamp;

use super::traits::{Passing, Recency, candidate_key};

/// Keys with their new values, or with none to delete them.
pub(super) type Writes = BTreeMap<Vec<u8>, Option<Vec<u8>>>;

/// The accounts during a step.
pub(crate) struct AccountChanges<'a> {
    /// The rows before the step.
    pub(super) rows: AccountRows<'a>,
    pub(crate) progress: AccountProgress,
    changed: BTreeMap<String, AccountRow>,
    /// The changed sums of the customers who are no members. Their account need not exist yet.
    non_members: BTreeMap<String, Totals>,
    passing: BTreeMap<String, Passing>,
    /// The customers whose statements have come without a message, as by maintenance.
    rebuilt: BTreeSet<IdentifierId>,
    pub(super) writes: Writes,
}

/// The state that a step has seen.
#[derive(Clone, Copy)]
pub(crate) struct Seen<'a> {
    /// The end of the feed in its latest view.
    pub(crate) through: &'a FeedCursor,
    pub(crate) is_first_build: bool,
}

/// The result of a step.
pub(crate) struct Settled {
    pub(crate) progress: AccountProgress,
    pub(crate) writes: Writes,
    /// The accounts on which no cached answer may rest after the write.
    pub(crate) ids: Vec<String>,
}

impl<'a> AccountChanges<'a> {
    pub(crate) fn new(rows: AccountRows<'a>, progress: AccountProgress) -> Self {
        Self {
            rows,
            progress,
            changed: BTreeMap::new(),
            non_members: BTreeMap::new(),
            passing: BTreeMap::new(),
            rebuilt: BTreeSet::new(),
            writes: Writes::new(),
        }
    }

    /// Replaces the affiliation of a profile id, once in a step.
    pub(crate) fn replace(
        &mut self,
        id: IdentifierId,
        new: Option<Affiliation>,
        is_rebuilt: bool,
    ) -> Result<(), Error> {
        let old: Option<Affiliation> = match self.progress.customers {
            0 => None,
            _ => self.rows.get(Table::Affiliations, &id.0)?,
        };
        if old == new {
            return Ok(());
        }
        self.rebuilt.extend(is_rebuilt.then_some(id));
        self.progress.customers += u64::from(new.is_some());
        self.progress.customers -= u64::from(old.is_some());
        let stored = new.as_ref().map(encode).transpose()?;
        self.writes.insert(self.rows.key(Table::Affiliations, &id.0), stored);

        let (old, new) = (old.unwrap_or_default(), new.unwrap_or_default());
        let (old_ties, new_ties) = (&old.ties.all, &new.ties.all);
        let is_same_member =
            old.consents == new.consents && old_ties.truncated == new_ties.truncated;
        let accounts = old_ties.accounts.keys().chain(new_ties.accounts.keys());
        for account in
            BTreeSet::from_iter(accounts.chain(old.shares.keys()).chain(new.shares.keys()))
        {
            if is_same_member
                && old.shares.get(account) == new.shares.get(account)
                && old_ties.accounts.get(account) == new_ties.accounts.get(account)
            {
                continue;
            }
            let mut before = self.count(account, id, &old, -1)?;
            for (key, value) in self.count(account, id, &new, 1)? {
                if before.remove(&key).as_ref() != Some(&value) {
                    self.writes.insert(key, Some(value));
                }
            }
            self.writes.extend(before.into_keys().map(|key| (key, None)));
        }
        Ok(())
    }

    /// Adds a customer to the sums of an account, or with -1 subtracts it. Returns its rows there.
    fn count(
        &mut self,
        account: &str,
        id: IdentifierId,
        Affiliation { ties, shares, consents }: &Affiliation,
        sign: i64,
    ) -> Result<BTreeMap<Vec<u8>, Vec<u8>>, Error> {
        let (rows, mut own) = (self.rows, BTreeMap::new());
        let share = shares.get(account);
        if let Some(share) = share.filter(|share| share.totals.members == 0) {
            self.non_members_of(account)?.add(&share.totals, sign);
        }
        let Some(tie) = ties.all.accounts.get(account).filter(|tie| tie.has_joined()) else {
            return Ok(own);
        };
        debug_assert_eq!(tie.since.is_some(), share.is_some_and(|one| one.totals.members == 1));
        let row = match self.changed.entry(account.to_owned()) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(place) => {
                let new = || AccountRow { id: account.to_owned(), ..AccountRow::default() };
                place.insert(
                    rows.get(Table::Accounts, &rows.pseudonym(account))?.unwrap_or_else(new),
                )
            }
        };
        row.customers = row.customers.saturating_add_signed(sign);
        if ties.all.truncated {
            row.truncated_customers = row.truncated_customers.saturating_add_signed(sign);
        }
        if let Some(share) = share.filter(|_| tie.since.is_some()) {
            let member = &MemberRow { share: share.clone(), consents: consents.clone() };
            row.totals.add(&member.share.totals, sign);
            own.insert(rows.key_within(Table::Members, account, &id.0), encode(member)?);
            if let Some(time) = member.share.last_open {
                let place = [&age(time)[..], &id.0].concat();
                own.insert(rows.key_within(Table::OpenMembers, account, &place), encode(member)?);
            }
        }
        for (name, stated) in &tie.traits {
            if sign > 0 && row.traits.get(name).is_none_or(|held| held.stated < *stated) {
                let passing = self.passing.entry(account.to_owned()).or_default();
                passing.entry(name.clone()).or_default().insert(stated.entry.value.clone());
            }
            let candidate = Candidate { name: name.clone(), stated: stated.clone(), author: id };
            let key = rows.key_within(Table::Candidates, account, &candidate_key(rows, &candidate));
            own.insert(key, encode(&candidate)?);
        }
        Ok(own)
    }

    fn non_members_of(&mut self, account: &str) -> Result<&mut Totals, Error> {
        Ok(match self.non_members.entry(account.to_owned()) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(place) => {
                let stored = self.rows.get(Table::NonMembers, &self.rows.pseudonym(account))?;
                place.insert(stored.unwrap_or_default())
            }
        })
    }

    /// Finds the traits of the changed accounts, begins the updates of their members, and adds them
    /// to the journal.
    pub(crate) fn settle(
        mut self,
        recency: Recency,
        at: Timestamp,
        seen: Seen<'_>,
    ) -> Result<Settled, Error> {
        let mut updated = BTreeSet::new();
        let (watched, mut ids) =
            (self.rows.workspace.experience().definitions.account_traits(), Vec::new());
        for (id, mut row) in std::mem::take(&mut self.changed) {
            let passing = self.passing.remove(&id).unwrap_or_default();
            if let Some(old) = self.renew_traits(&id, &mut row)?
                && let Some(cause) =
                    recency.cause(&old, &passing, &row.traits, &watched, &self.rebuilt)
            {
                self.begin_update(&id, cause)?;
                updated.insert(id.clone());
            }
            let (key, exists) =
                (self.rows.key_within(Table::Accounts, &id, &[]), row.customers > 0);
            if exists != self.rows.view.get(&key)?.is_some() {
                let sign = if exists { 1 } else { -1 };
                self.progress.accounts = self.progress.accounts.saturating_add_signed(sign);
            }
            self.writes.insert(key, exists.then(|| encode(&row)).transpose()?);
            ids.push(id);
        }
        for (id, totals) in std::mem::take(&mut self.non_members) {
            let value = (totals != Totals::default()).then(|| encode(&totals)).transpose()?;
            self.writes.insert(self.rows.key_within(Table::NonMembers, &id, &[]), value);
            ids.push(id);
        }
        for id in &ids {
            let change = AccountChange {
                account: self.rows.pseudonym(id),
                // A new build cannot know the values that readers have seen before it.
                is_watched: updated.contains(id) || seen.is_first_build,
                through: seen.through.clone(),
            };
            self.writes.extend(self.rows.append(self.progress.journal, &change)?);
            self.progress.journal += 1;
        }
        let since = self.progress.updating_since.unwrap_or(at);
        self.progress.updating_since = (self.progress.updates > 0).then_some(since);
        Ok(Settled { progress: self.progress, writes: self.writes, ids })
    }
}
