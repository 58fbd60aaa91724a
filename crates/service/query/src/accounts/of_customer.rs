//! The accounts in the profile of a member.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use acquaint_access::Disclosed;
use acquaint_api::ErrorCode;
use acquaint_api::accounts::{ACCOUNTS_FIELD, AccountBody};
use acquaint_api::profiles::{Section, WithheldBody, WithheldReason};
use acquaint_customer_view::{Folded, ReadContext, unwritten};
use acquaint_error::Error;
use acquaint_experience_rows::accounts::AccountRows;
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::Timestamp;
use acquaint_profile::reading::Data;

use super::member::Members;
use super::pages::FEW_ROWS_MAX;
use super::{record, ties};
use crate::accounts::ties::account_ties;
use crate::accounts::with_account;
use crate::render::accounts::OwnAccounts;

const ACCOUNTS_MAX: usize = 32;
/// The other members that are read of one account, and of all accounts.
const OTHERS_MAX: usize = 5;
const ALL_OTHERS_MAX: usize = 15;

impl OwnAccounts {
    /// The accounts of a customer, the latest membership first.
    pub(crate) fn of(
        context: &ReadContext<'_>,
        disclosed: &Disclosed<'_>,
        view: &ProfileView,
        folded: &Folded,
    ) -> Result<Self, Error> {
        if !disclosed.shows_all(Section::Groups) {
            let reason = match context.disclosure.shows_data(&[Data::Groups]) {
                true => WithheldReason::Consent,
                false => WithheldReason::Purpose,
            };
            let withheld = Some(WithheldBody { field: ACCOUNTS_FIELD.into(), reason });
            return Ok(Self { withheld, ..Self::default() });
        }
        let ties = &account_ties(context, view, folded)?.all;
        let mut joined =
            Vec::from_iter(ties.accounts.iter().filter(|(_, tie)| tie.since.is_some()));
        joined.sort_by_key(|(_, tie)| Reverse(tie.since));
        let (mut accounts, mut others_left) = (Vec::new(), ALL_OTHERS_MAX);
        let mut bytes = 0;
        for (id, tie) in joined.iter().take(ACCOUNTS_MAX) {
            let account = with_account(context, id, |rows| {
                let row = ties::of_member(rows, id, view.canonical, tie)?;
                let mut body = record::body(context, rows, id, &row, FEW_ROWS_MAX)?;
                if let Some(rows) = rows {
                    add_others(context, rows, id, view.canonical, &mut others_left, &mut body)?;
                }
                body.member_count = body.member_count.max(body.members.len() as u64 + 1);
                Ok(body)
            })?;
            bytes += serde_json::to_vec(&account).map_err(unwritten)?.len();
            if bytes > context.part_bytes_max / 2 {
                break;
            }
            accounts.push(account);
        }
        let claimed = folded.profile.groups().filter(|(id, _)| !ties.accounts.contains_key(*id));
        Ok(Self {
            is_truncated: ties.truncated || accounts.len() < joined.len(),
            accounts: Some(accounts),
            claimed_groups: claimed.map(|(id, _)| disclosed.text(id).into_owned()).collect(),
            withheld: None,
        })
    }
}

/// Adds a few members other than the customer. Those with open matters come first, if the caller
/// may know who these are.
fn add_others(
    context: &ReadContext<'_>,
    rows: AccountRows<'_>,
    account: &str,
    customer: IdentifierId,
    others_left: &mut usize,
    body: &mut AccountBody,
) -> Result<(), Error> {
    let (mut seen, mut rest) = (BTreeSet::from([customer]), None);
    let shows_matters = context.disclosure.shows_data(&[Data::Interactions]);
    for is_open in [true, false].into_iter().filter(|is_open| shows_matters || !is_open) {
        let members = Members { account, is_open, start: &[], rows_max: FEW_ROWS_MAX };
        rest = members.for_each(context, rows, |id, _| {
            if seen.contains(&id) {
                return Ok(true);
            }
            if seen.len() > OTHERS_MAX || *others_left == 0 {
                return Ok(false);
            }
            seen.insert(id);
            *others_left -= 1;
            match members.body(context, id) {
                // The data of another member must not keep this customer from an answer.
                Err(error) if error.code() == ErrorCode::Unavailable => {
                    body.pending = true;
                    if let Some(dependencies) = &mut *context.dependencies.borrow_mut() {
                        dependencies.valid_until = Some(Timestamp::MIN);
                    }
                }
                member => body.members.extend(member?),
            }
            Ok(true)
        })?;
    }
    body.members.iter_mut().for_each(|member| member.identifiers.clear());
    body.truncated.extend(rest.map(|_| "members".to_owned()));
    Ok(())
}
