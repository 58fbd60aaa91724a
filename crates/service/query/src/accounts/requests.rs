//! The entry points of the reads of accounts.

use std::sync::Arc;

use acquaint_access::{Action, Caller, Disclosure};
use acquaint_api::ProfileKey;
use acquaint_api::accounts::{AccountBody, AccountQuery, AccountsBody, AccountsQuery};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_rows::accounts::AccountRows;
use acquaint_profile::reading::Data;
use acquaint_replica::DerivedRows;

use super::pages;
use crate::Query;

impl Query {
    /// An account with a page of its members.
    pub async fn account(
        self: &Arc<Self>,
        caller: &Caller,
        id: String,
        query: AccountQuery,
    ) -> Result<AccountBody, Error> {
        self.read_accounts(caller, move |context, rows| pages::one(context, rows, &id, &query))
            .await
    }

    /// A page of the accounts.
    pub async fn accounts(
        self: &Arc<Self>,
        caller: &Caller,
        query: AccountsQuery,
    ) -> Result<AccountsBody, Error> {
        self.read_accounts(caller, move |context, rows| pages::list(context, rows, &query)).await
    }

    async fn read_accounts<T: Send + 'static>(
        self: &Arc<Self>,
        caller: &Caller,
        read: impl FnOnce(&ReadContext<'_>, AccountRows<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        self.usage.check_lookups(caller, 1)?;
        self.reads
            .read(caller, Action::ReadAccounts, move |context| {
                if !context.disclosure.shows_data(&[Data::Groups]) {
                    return Err(context
                        .disclosure
                        .forbidden("`groups`, which accounts need")
                        .into());
                }
                let store = context.derived.and_then(DerivedRows::store).ok_or_else(|| {
                    Error::Unavailable {
                        message: "this node has not opened its accounts yet".to_owned(),
                    }
                })?;
                read(context, AccountRows { view: &store.view(), workspace: context.workspace })
            })
            .await
    }

    /// Whether an account can change the answer about one of these customers.
    pub async fn has_members(
        self: &Arc<Self>,
        caller: &Caller,
        keys: Vec<ProfileKey>,
    ) -> Result<bool, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let is_single = keys.len() == 1;
        let read = move |context: &ReadContext<'_>| {
            for key in &keys {
                match context.apart(|| context.fold(&context.profile(key)?)) {
                    Ok(folded) if folded.has_groups() => return Ok(true),
                    // The read itself reports a key without a customer.
                    Ok(_) | Err(Error::Refused { .. } | Error::Shared { .. }) => {}
                    Err(error) => return Err(error),
                }
            }
            Ok(false)
        };
        let everything = Disclosure::everything();
        if is_single
            && let Some(found) =
                self.reads.read_inline(caller, &workspace, everything, &None, &read)?
        {
            return Ok(found);
        }
        self.reads.read_in_pool(caller, None, read).await
    }
}
