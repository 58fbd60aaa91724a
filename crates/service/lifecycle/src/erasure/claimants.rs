//! The profiles that only a page connects with an erased person.
//!
//! A page can have given the person's address to their login, and a connector their mails to the
//! address alone. But a stranger can make the same claim, so such a profile is not erased with the
//! address. The receipt names it, and stays open until it is erased or an operator dismisses it.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::ErrorCode;
use acquaint_api::erasure::ErasureBody;
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, ProfileId, WorkspaceId};
use acquaint_storage::row::Claimants;

use super::stored::CHANGE_ATTEMPTS;
use super::{check_id, without_reason};
use crate::{Lifecycle, rows};

const DISMISSED: &str = "An operator has declared the profiles that only a page connects with the person to be other people. They are not erased.";

/// The exceptions of a preview or a receipt.
pub(super) fn exceptions(claimants: &Claimants) -> impl Iterator<Item = String> {
    let mut ids = Vec::from_iter(claimants.open.iter().map(|id| ProfileId(*id).to_string()));
    ids.extend(claimants.has_more.then(|| "and more".to_owned()));
    let open = claimants.are_open().then(|| {
        format!(
            "Only a page connects other profiles with the person, without proof, and they are left out: {}. Erase those that are the person, by their profile ids. The receipt stays open until all are erased, or dismissed with `acquaint erasures dismiss`.",
            ids.join(", ")
        )
    });
    open.into_iter().chain(claimants.is_dismissed.then(|| DISMISSED.to_owned()))
}

impl Lifecycle {
    /// Declares the remaining claimants of an erasure to be other people.
    pub async fn dismiss_claimants(
        self: &Arc<Self>,
        caller: &Caller,
        id: &str,
    ) -> Result<ErasureBody, Error> {
        check_id(id)?;
        let dismiss = async {
            for _ in 0..CHANGE_ATTEMPTS {
                let mut row = self.existing(caller.workspace, id).await?;
                if !row.progress.claimants.are_open() {
                    return self.receipt(row).await;
                }
                row.progress.claimants = Claimants { is_dismissed: true, ..Claimants::default() };
                if row.progress.is_complete() {
                    row.plan.retire();
                }
                self.save(&mut [row]).await?;
            }
            let message =
                format!("cannot change erasure {id}: it keeps changing; repeat the request");
            Err(Error::refused(ErrorCode::ErasureConflict, message))
        };
        let operation = Action::DismissClaimants.on(id);
        self.audit.audited_change(&without_reason(caller), operation, Box::pin(dismiss)).await
    }

    /// Those of these claimants that no longer exist.
    pub(super) async fn gone_claimants(
        &self,
        workspace: WorkspaceId,
        ids: BTreeSet<IdentifierId>,
    ) -> Result<BTreeSet<IdentifierId>, Error> {
        if ids.is_empty() {
            return Ok(ids);
        }
        self.read(workspace, move |context| {
            let mut gone = BTreeSet::new();
            for id in ids {
                gone.extend(rows::vertex_of(context, id)?.is_none().then_some(id));
            }
            Ok(gone)
        })
        .await
    }
}
