//! The pages of a queue. An older task, or a merge, can move a customer before the last page.
//!
//! - A page has the oldest customers whom [no earlier page has had](ShownPages).
//! - A node that cannot tell who those are begins again with the oldest one. An error would be the
//!   rule here, because shown customers leave a queue when somebody works through it.

use acquaint_api::{PageToken, Shown, ShownPages};
use acquaint_error::Error;
use acquaint_experience_rows::queues::{Place, Queue};
use acquaint_identity::IdentifierId;
use acquaint_profile::Timestamp;

use crate::population::Population;
use crate::profile_id::short;

/// The place of a customer in a queue. The smallest one is the first.
type Rank = (Timestamp, IdentifierId);

/// The content of a token.
#[derive(Clone, Copy)]
pub(super) struct Cursor {
    /// The last rank so far.
    last: Rank,
    /// The checksum of the shown customers.
    shown: u64,
}

impl Cursor {
    pub(super) fn parse(page: &str, queue: Option<Queue>) -> Result<Self, Error> {
        let read = || {
            let (token, shown) = page.rsplit_once('.')?;
            let token: PageToken = token.parse().ok()?;
            let last = (Timestamp(token.time), IdentifierId(token.row));
            let is_of_queue = token.query == PageToken::digest(queue.map(Queue::as_str));
            is_of_queue.then_some(Self { last, shown: shown.parse().ok()? })
        };
        read().ok_or_else(Error::unknown_page)
    }

    fn token(self, queue: Queue) -> String {
        let query = PageToken::digest([queue.as_str()]);
        let (since, id) = self.last;
        format!("{}.{}", PageToken { query, time: since.0, row: id.0 }, self.shown)
    }
}

impl Population<'_> {
    /// The visible customers of the page after a cursor, and the token of the next one.
    pub(super) fn queue_page(
        &self,
        pages: &ShownPages,
        queue: Queue,
        cursor: Option<Cursor>,
        limit: usize,
    ) -> Result<(Vec<IdentifierId>, Option<String>), Error> {
        let workspace = self.context.workspace.id.0;
        let last = cursor.map(|cursor| cursor.last);
        let mut shown = pages.before(workspace, cursor.map(|cursor| cursor.shown));
        // One more tells whether a further page follows.
        let mut ranks = self.unshown(queue, &mut shown, last, limit + 1)?;
        if shown.verify().is_err() {
            return self.queue_page(pages, queue, None, limit);
        }
        let has_more = ranks.len() > limit;
        ranks.truncate(limit);
        let ids = Vec::from_iter(ranks.iter().map(|(_, id)| *id));
        let next = ranks.last().copied().max(last).filter(|_| has_more).map(|last| {
            let shown = pages.add(workspace, shown, ids.iter().copied().map(short).collect());
            Cursor { last, shown }.token(queue)
        });
        Ok((ids, next))
    }

    /// The first visible customers who have not been shown. All ranks up to `last` are passed.
    fn unshown(
        &self,
        queue: Queue,
        shown: &mut Shown,
        last: Option<Rank>,
        limit: usize,
    ) -> Result<Vec<Rank>, Error> {
        let mut ranks = Vec::new();
        self.rows.queue(queue, None, |Place { since, id }| {
            // The read ends here if its caller has gone.
            self.context.view.spend(0)?;
            if self.has_consent(id)? && !shown.has(short(id), Some((since, id)) <= last) {
                ranks.push((since, id));
            }
            Ok(ranks.len() < limit)
        })?;
        Ok(ranks)
    }

    fn has_consent(&self, id: IdentifierId) -> Result<bool, Error> {
        let Some(consent) = self.context.disclosure().consent() else { return Ok(true) };
        Ok(self.rows.customer(id)?.is_some_and(|row| row.has_granted(consent, self.at)))
    }
}
