//! Rebuilds the evidence of the identity graph from the anchors.
//!
//! Each anchors group writes the evidence of its strands to its outbox again, page by page, and it
//! is delivered to the identity group as usual. Known evidence changes nothing, and lost evidence
//! returns.
//!
//! - A call does a bounded part of the work, and returns the cursor of the next part. The node
//!   keeps no state between calls, so a client can stop, continue or begin again at any time.
//! - Each page is delivered before the next one, so the outbox holds one page at most.

use std::time::Instant;

use acquaint_access::{Action, Caller};
use acquaint_api::ErrorCode;
use acquaint_api::profiles::{RebuildBody, RebuildRequest};
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, StrandId, WorkspaceId};
use acquaint_storage::GroupId;
use acquaint_storage::command::{AnchorsCommand, AnchorsOutcome, ReemitStrands, StrandPlace};
use data_encoding::HEXLOWER;

use crate::Node;

/// The position of a rebuild: a group, and the last strand of the previous page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Cursor {
    group: u16,
    after: Option<StrandPlace>,
}

impl Node {
    /// Sends the evidence of the caller's workspace to the identity group again. A call ends after
    /// about a quarter of the time that a request may take.
    pub async fn rebuild_identity(
        &self,
        caller: &Caller,
        request: &RebuildRequest,
    ) -> Result<RebuildBody, Error> {
        let rebuild = self.rebuild_part(caller.workspace, request);
        self.audit.audited_change(caller, Action::RebuildIdentity, rebuild).await
    }

    async fn rebuild_part(
        &self,
        workspace: WorkspaceId,
        request: &RebuildRequest,
    ) -> Result<RebuildBody, Error> {
        let started = Instant::now();
        let mut strands = 0;
        let mut cursor = match &request.cursor {
            Some(text) => Cursor::parse(text).ok_or_else(unknown_cursor)?,
            None => Cursor { group: 0, after: None },
        };
        while cursor.group < self.local.slot_map().anchors_groups {
            if strands > 0 && started.elapsed() > self.local.wait_max() / 4 {
                return Ok(RebuildBody { strands, cursor: Some(cursor.text()) });
            }
            self.local.check_space()?;
            let (sent, next) = self.reemit(workspace, cursor).await?;
            strands += u64::from(sent);
            cursor = match next {
                Some(_) => Cursor { after: next, ..cursor },
                None => Cursor { group: cursor.group + 1, after: None },
            };
        }
        Ok(RebuildBody { strands, cursor: None })
    }

    /// Sends one page. Returns the number of strands, and the position of the next page.
    async fn reemit(
        &self,
        workspace: WorkspaceId,
        cursor: Cursor,
    ) -> Result<(u32, Option<StrandPlace>), Error> {
        let id = GroupId::Anchors(cursor.group);
        let (first, last) = self.local.slot_map().slots(id).ok_or_else(unknown_cursor)?;
        let command =
            AnchorsCommand::Reemit(ReemitStrands { workspace, first, last, after: cursor.after });
        match self.local.propose(id, &command).await? {
            AnchorsOutcome::Reemitted { strands, outbox, next } => {
                if let Some(position) = outbox {
                    self.local.wait_evidence(workspace, cursor.group, position).await?;
                }
                Ok((strands, next))
            }
            other => {
                Err(Error::Inconsistent(format!("unexpected outcome of a rebuild: {other:?}")))
            }
        }
    }
}

fn unknown_cursor() -> Error {
    let message = "invalid cursor: begin the rebuild again without one";
    Error::refused(ErrorCode::InvalidRequest, message)
}

impl Cursor {
    fn text(self) -> String {
        let after = self.after.map_or_else(String::new, |place| {
            HEXLOWER.encode(&[place.anchor.0, place.strand.0].concat())
        });
        format!("{}.{after}", self.group)
    }

    fn parse(text: &str) -> Option<Self> {
        let (group, after) = text.split_once('.')?;
        let after = match after {
            "" => None,
            hex => {
                let bytes: [u8; 32] = HEXLOWER.decode(hex.as_bytes()).ok()?.try_into().ok()?;
                let (anchor, strand) = bytes.split_first_chunk::<16>()?;
                Some(StrandPlace {
                    anchor: IdentifierId(*anchor),
                    strand: StrandId(strand.try_into().ok()?),
                })
            }
        };
        Some(Self { group: group.parse().ok()?, after })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_goes_both_ways_as_text() {
        let position = StrandPlace { anchor: IdentifierId([1; 16]), strand: StrandId([0xFE; 16]) };
        for after in [None, Some(position)] {
            let cursor = Cursor { group: 3, after };
            assert_eq!(Cursor::parse(&cursor.text()), Some(cursor));
        }
        for text in ["", "1", "x.", "1.ab", "70000."] {
            assert_eq!(Cursor::parse(text), None, "{text}");
        }
    }
}
