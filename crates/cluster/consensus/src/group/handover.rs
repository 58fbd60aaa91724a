//! Moves a leadership away from the end of a cut link.
//!
//! - A leader hands over to a voter with fewer broken links, and a node refuses a leadership while
//!   such a voter exists. Each step lowers that number, so no leadership moves back.
//! - A node that is down is silent for all, and so moves nothing.
//! - A drained or damaged voter comes last, but is not left out: without it, writes would fail.

use acquaint_transport::NodeId;

use super::Group;
use crate::links::{Link, LinkReport};
use crate::runtime::Runtime;

impl<R: Runtime> Group<R> {
    /// Transfers the leadership of this node, if another voter reaches more nodes.
    pub(super) async fn yield_to_better_leader(&self) {
        if !self.is_leader() || self.is_disk_stalled() {
            return;
        }
        for (to, report) in self.better_leaders() {
            let handed = match report.refuses_to_lead {
                true => self.impose_leadership(to).await,
                false => self.transfer_leadership(to).await,
            };
            let (group, to) = (self.id(), to.0);
            match handed {
                Ok(_) => {
                    tracing::warn!(%group, to, "a link is cut: handed over to a node that reaches more");
                    return;
                }
                Err(error) => tracing::debug!(%group, to, %error, "cannot hand over"),
            }
        }
    }

    /// The reason why this node does not accept the leadership of this group, if any.
    pub(crate) fn transfer_refusal(&self) -> Option<String> {
        self.leadership_refusal().or_else(|| {
            let (better, _) = self.better_leaders().into_iter().next()?;
            Some(format!("one of its links is cut, and node {better} reaches more nodes"))
        })
    }

    /// Whether this node and the voters that answer it are a majority.
    #[must_use]
    pub fn reaches_majority(&self) -> bool {
        let voters = self.members().voters;
        voters.iter().filter(|voter| !self.links().is_silent(**voter)).count() * 2 > voters.len()
    }

    /// The voters that reach more nodes than this one, the best first.
    fn better_leaders(&self) -> Vec<(NodeId, LinkReport)> {
        let mut better = self.links().better_leaders(&self.own_members().voters);
        // Each group begins with another voter, which spreads the leaderships.
        let first = usize::from(self.id().number()).checked_rem(better.len());
        better.rotate_left(first.unwrap_or(0));
        better.sort_by_key(|(_, report)| {
            let broken = report.links.values().filter(|link| **link != Link::Works);
            (broken.count(), report.refuses_to_lead)
        });
        better
    }
}
