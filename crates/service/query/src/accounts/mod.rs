//! Reads accounts.
//!
//! ```text
//! derived rows ─► traits, totals, ids of the members ─► each member from the replicated rows
//! ```
//!
//! - The evaluator of segments writes the [rows](acquaint_experience_rows::accounts).
//! - Each member is shown under its own consent and masks, and only while it is a member.

mod masks;
mod member;
mod of_customer;
mod pages;
mod record;
mod requests;
pub(crate) mod ties;

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_rows::accounts::{AccountRows, Table};

/// Reads an account on which the answer then depends. A node may have no rows.
pub(crate) fn with_account<T>(
    context: &ReadContext<'_>,
    id: &str,
    read: impl FnOnce(Option<AccountRows<'_>>) -> Result<T, Error>,
) -> Result<T, Error> {
    let (workspace, Some(derived)) = (context.workspace, context.derived) else {
        return read(None);
    };
    if let Some(dependencies) = &mut *context.dependencies.borrow_mut() {
        dependencies.stamps.push(derived.stamp((workspace.id, id)));
    }
    match derived.store() {
        Some(store) => read(Some(AccountRows { view: &store.view(), workspace })),
        None => read(None),
    }
}

/// Whether this node has an account with this id, or has not derived all accounts yet.
pub(crate) fn can_be_account(context: &ReadContext<'_>, id: &str) -> Result<bool, Error> {
    with_account(context, id, |rows| {
        let Some(rows) = rows else { return Ok(false) };
        let stored = rows.view.get(&rows.key(Table::Accounts, &rows.pseudonym(id)))?;
        Ok(stored.is_some() || !rows.is_built()?)
    })
}
