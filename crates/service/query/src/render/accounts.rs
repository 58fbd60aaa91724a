//! The accounts in the JSON of a profile.

use acquaint_api::accounts::{ACCOUNTS_FIELD, AccountBody};
use acquaint_api::profiles::WithheldBody;
use serde::ser::SerializeMap;

/// The field `accounts` of a profile.
#[derive(Default)]
pub(crate) struct OwnAccounts {
    pub(crate) accounts: Option<Vec<AccountBody>>,
    pub(crate) claimed_groups: Vec<String>,
    pub(crate) withheld: Option<WithheldBody>,
    pub(crate) is_truncated: bool,
}

impl OwnAccounts {
    pub(crate) fn write<M: SerializeMap>(&self, map: &mut M) -> Result<(), M::Error> {
        self.accounts.iter().try_for_each(|all| map.serialize_entry(ACCOUNTS_FIELD, all))?;
        if !self.claimed_groups.is_empty() {
            map.serialize_entry("claimedGroups", &self.claimed_groups)?;
        }
        Ok(())
    }
}
