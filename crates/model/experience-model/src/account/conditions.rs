//! The values of accounts in conditions.

use std::collections::BTreeSet;

use acquaint_profile::rollup::Entry;
use acquaint_profile::{Map, Timestamp, Value};

use super::Membership;
use crate::condition::{Path, Source};
use crate::{Customer, Definitions};

impl Definitions {
    /// The traits of accounts that segments and stages read.
    pub fn account_traits(&self) -> BTreeSet<&str> {
        let stages = self.settings.stages.iter().map(|(_, when)| when);
        let leaves = self.segments().values().chain(stages).flat_map(|one| &one.leaves);
        leaves
            .filter_map(|leaf| match &leaf.source {
                Source::Group { path, .. } => Some(path.head()),
                _ => None,
            })
            .collect()
    }
}

impl Customer<'_> {
    fn memberships(&self) -> impl Iterator<Item = (&str, &Membership)> {
        self.history.accounts.iter().filter_map(|(id, one)| Some((id.as_str(), one.as_ref()?)))
    }

    /// The groups that no server has stated. Their values are the customer's own.
    fn claimed_groups(&self, are_read: bool) -> impl Iterator<Item = (&str, &Entry<Map>)> {
        self.profile
            .groups()
            .filter(move |(id, _)| are_read && !self.history.accounts.contains_key(*id))
    }

    /// The values at a path in each group, with the time from which the customer has them.
    pub(crate) fn group_values(
        &self,
        path: &Path,
        reads_claims: bool,
    ) -> Vec<(Timestamp, Vec<Value>)> {
        if &*path.0 == "id" {
            let joined = self.memberships().map(|(id, one)| (id, one.since));
            let all =
                joined.chain(self.claimed_groups(reads_claims).map(|(id, one)| (id, one.time)));
            return all.map(|(id, time)| (time, vec![Value::String(id.to_owned())])).collect();
        }
        let of_accounts = self.memberships().filter_map(|(_, one)| {
            let entry = one.traits.get(path.head())?;
            Some((entry.time.max(one.since), path.below(&entry.value)))
        });
        let claimed = self
            .claimed_groups(reads_claims)
            .map(|(_, entry)| (entry.time, path.within(&Value::Map(entry.value.clone()))));
        of_accounts.chain(claimed).collect()
    }

    /// The size of what [`group_values`](Self::group_values) reads.
    pub(crate) fn group_bytes(&self, path: &Path, reads_claims: bool) -> usize {
        let of_accounts = self.memberships().map(|(id, one)| {
            id.len() + one.traits.get(path.head()).map_or(0, |entry| entry.value.size_bytes())
        });
        let claimed =
            self.claimed_groups(reads_claims).map(|(_, one)| Value::Map(one.value.clone()));
        of_accounts.chain(claimed.map(|traits| traits.size_bytes())).sum()
    }

    /// The traits of all accounts.
    pub(crate) fn group_traits(&self) -> impl Iterator<Item = (&str, Value)> {
        let of_accounts = self.memberships().flat_map(|(_, one)| &one.traits);
        of_accounts.map(|(name, entry)| (name.as_str(), entry.value.clone()))
    }
}
