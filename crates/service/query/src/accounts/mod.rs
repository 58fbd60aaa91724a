//! Reads accounts.
//!
//! ```text
//! derived rows ─► traits, totals, ids of the members ─► each member from the replicated rows
//! ```
//!
//! - The evaluator of segments writes the [rows](acquaint_experience_rows::accounts).
//! - Each member is shown under its own consent and masks, and only while it is a member.

pub(crate) mod dependencies;
mod masks;
mod member;
mod of_customer;
mod pages;
mod record;
mod requests;
mod ties;

use acquaint_error::Error;
use acquaint_experience_rows::accounts::{AccountRows, Table};

use crate::ReadContext;

impl ReadContext<'_> {
    /// Reads an account on which the answer then depends. A node may have no rows.
    fn with_account<T>(
        &self,
        id: &str,
        read: impl FnOnce(Option<AccountRows<'_>>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let (workspace, Some(derived)) = (self.workspace, self.derived) else {
            return read(None);
        };
        if let Some(dependencies) = &mut *self.dependencies.borrow_mut() {
            dependencies.stamps.push(derived.stamp((workspace.id, id)));
        }
        match derived.store() {
            Some(store) => read(Some(AccountRows { view: &store.view(), workspace })),
            None => read(None),
        }
    }

    /// Whether this node has an account with this id, or has not derived all accounts yet.
    pub(crate) fn can_be_account(&self, id: &str) -> Result<bool, Error> {
        self.with_account(id, |rows| {
            let Some(rows) = rows else { return Ok(false) };
            let stored = rows.view.get(&rows.key(Table::Accounts, &rows.pseudonym(id)))?;
            Ok(stored.is_some() || !rows.is_built()?)
        })
    }

    /// Runs a part of a read with a budget of its own. Its caller limits the number of parts.
    fn apart<T>(&self, read: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
        let spent = self.view.spent();
        self.view.refund(spent);
        let result = read();
        self.view.refund(self.view.spent());
        self.view.spend(usize::try_from(spent).unwrap_or(usize::MAX))?;
        result
    }
}
