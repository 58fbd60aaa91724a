//! Takes back the statements of a source, and restores them.
//!
//! ```text
//! fact stored ─► every anchors group notes the source ─► refolds, in the background
//! ```
//!
//! - The fact is listed for as long as a group may have it, so that it can be undone after a crash.
//! - A request waits for the refolds as long as a write waits.

use std::time::{Duration, Instant};

use acquaint_access::now;
use acquaint_api::ErrorCode;
use acquaint_api::profiles::RevocationBody;
use acquaint_error::Error;
use acquaint_identity::FactId;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::command::{AnchorsOutcome, REVOCATIONS_MAX, RevokeStatements};
use acquaint_storage::row::RevokedScope;
use futures::future::try_join_all;

use crate::Node;

/// The pause between two reads of the progress.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

impl Node {
    /// Revokes the statements of a source on behalf of a fact, or ends the revocation by this fact.
    pub(super) async fn revoke_statements(
        &self,
        workspace: WorkspaceId,
        scope: &str,
        fact: FactId,
        revoked: bool,
    ) -> Result<RevocationBody, Error> {
        let (replica, begun, wait_max) =
            (self.local.replica(), Instant::now(), self.local.wait_max());
        let scope = RevokedScope::parse(scope);
        let change = RevokeStatements { workspace, scope: scope.clone(), fact, revoked };
        let propose = |group| replica.refold(group, Some(change.clone()), wait_max);
        let outcomes = try_join_all(replica.anchors_groups().map(propose)).await?;
        if outcomes.contains(&AnchorsOutcome::TooManyRevocations) {
            let message = format!(
                "number of facts that revoke statements exceeds limit {REVOCATIONS_MAX}: undo some first"
            );
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        loop {
            let progress = replica.revocation(workspace, &scope)?;
            if !progress.pending || begun.elapsed() >= wait_max {
                return Ok(progress);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

/// The unproved opt-outs that a key has sent in a period. It ends now at the latest, so that no
/// later opt-out is lost.
pub(super) fn opt_outs_of(
    source: &str,
    from: &str,
    to: Option<&str>,
) -> Result<RevokedScope, Error> {
    let invalid = |message: String| Error::refused(ErrorCode::InvalidRequest, message);
    let time = |name: &str, text: &str| {
        Timestamp::parse_rfc3339(text).map_err(|_| {
            invalid(format!("cannot read `{name}`: expected a time such as 2026-01-31T12:00:00Z"))
        })
    };
    let from = time("from", from)?;
    let to = to.map_or(Ok(Timestamp::MAX), |to| time("to", to))?.min(now());
    if to <= from {
        let reason = format!("the period ends at {to}, and does not begin before that");
        return Err(invalid(format!("cannot take back opt-outs: {reason}")));
    }
    Ok(RevokedScope::OptOuts { source: source.to_owned(), from, to })
}
