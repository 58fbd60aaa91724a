//! Keeps opt-outs with their customers when a fact takes an identifier or its evidence away.
//!
//! Most opt-outs got their copies on arrival. Those on a browser before a login did not. The copies
//! are stored before the fact is.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use acquaint_access::Caller;
use acquaint_api::ProfileKey;
use acquaint_api::profiles::FactStatement;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Member, Reader, RowKey, Source, SourceId, SourcePage};
use acquaint_ingest::lasting_copies;
use acquaint_profile::{IdentifierId, Interaction, WorkspaceId};
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::Node;

/// The time of the search for the opt-outs of a source, which leaves its request time for the fact.
const SEARCH_TIME_MAX: Duration = Duration::from_secs(40);
/// The time after which a paused search begins again, because it has missed the later opt-outs.
const PAUSE_MAX: Duration = Duration::from_mins(10);
/// The strands of all sources that one read searches.
const PAGE_STRANDS: usize = 512;

/// The identifiers of a profile that a fact about one of its keys can take away.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Taken {
    TheKey,
    Any,
}

/// The searches that have outlasted a request, each with the time and the place of its pause.
#[derive(Default)]
pub(crate) struct PausedSearches(Mutex<BTreeMap<(WorkspaceId, SourceId), (Instant, RowKey)>>);

impl PausedSearches {
    fn take(&self, search: (WorkspaceId, SourceId)) -> Option<RowKey> {
        let mut paused = self.0.lock();
        paused.retain(|_, (since, _)| since.elapsed() < PAUSE_MAX);
        paused.remove(&search).map(|(_, place)| place)
    }

    fn put(&self, search: (WorkspaceId, SourceId), place: RowKey) {
        self.0.lock().insert(search, (Instant::now(), place));
    }
}

impl Node {
    /// Gives customers copies of the opt-outs that a fact would take from them.
    pub(super) async fn keep_opt_outs(
        &self,
        caller: &Caller,
        given: &FactStatement,
    ) -> Result<(), Error> {
        let (keys, taken) = match given {
            FactStatement::NeverLink { a, b } => (vec![a, b], Taken::TheKey),
            FactStatement::Block { key } | FactStatement::Split { key } => {
                (vec![key], Taken::TheKey)
            }
            FactStatement::RevokeMessage { key, .. } => (vec![key], Taken::Any),
            FactStatement::Revoke { source } => {
                return self.keep_opt_outs_of_source(caller, source, SEARCH_TIME_MAX).await;
            }
            _ => return Ok(()),
        };
        let keys = Vec::from_iter(keys.into_iter().filter_map(|key| key.parse().ok()));
        self.local.barrier().await?;
        let read = self.reads.read_for_write(caller, move |context| of_keys(context, &keys, taken));
        self.store_copies(caller, read.await?).await
    }

    /// Gives customers copies of the opt-outs that the revocation of a source would take from them.
    /// It fails if the search needs more than this time, and the next call continues it.
    pub async fn keep_opt_outs_of_source(
        &self,
        caller: &Caller,
        source: &str,
        time: Duration,
    ) -> Result<(), Error> {
        self.local.barrier().await?;
        let (id, began) = (Source(source.to_owned()).id(), Instant::now());
        let mut after = self.paused_searches.take((caller.workspace, id));
        loop {
            let read = move |context: &ReadContext<'_>| {
                let page = context.rows().evidence_from(id, after.as_ref(), PAGE_STRANDS)?;
                Ok((of_strands(context, &page)?, page.last))
            };
            let (copies, last) = self.reads.read_for_write(caller, read).await?;
            self.store_copies(caller, copies).await?;
            match last {
                None => return Ok(()),
                Some(last) if began.elapsed() >= time => {
                    self.paused_searches.put((caller.workspace, id), last);
                    return Err(unfinished(last));
                }
                Some(_) => after = last,
            }
        }
    }

    async fn store_copies(&self, caller: &Caller, copies: Vec<Interaction>) -> Result<(), Error> {
        if copies.is_empty() {
            return Ok(());
        }
        self.ingest.store_accepted(&*self.local.workspace(caller.workspace)?, copies).await
    }
}

fn unfinished(place: RowKey) -> Error {
    let RowKey::Evidence { anchor, .. } = place else { unreachable!("{place:?} is no evidence") };
    // The search follows the ids of vertices, which are hashes.
    let percent = u32::from(anchor.0[0]) * 100 / 256;
    let message = format!(
        "the source is not revoked yet: the search for its opt-outs has covered {percent} % of the \
         workspace, and continues with the next request"
    );
    Error::Unavailable { message }
}

/// The copies for the profiles of some keys, of the opt-outs under each spelling.
fn of_keys(
    context: &ReadContext<'_>,
    keys: &[ProfileKey],
    taken: Taken,
) -> Result<Vec<Interaction>, Error> {
    let mut copies = Vec::new();
    for key in keys {
        // The fact itself refuses an invalid key.
        let (Ok(vertex), Ok(view)) = (context.vertex(key), context.profile(key)) else { continue };
        let is_taken = |member: &&Member| taken == Taken::Any || member.vertex == vertex;
        for spelling in view.members.iter().filter(is_taken).flat_map(|one| &one.identifiers) {
            copies.extend(lasting_copies(context, IdentifierId(spelling.id.0))?);
        }
    }
    Ok(copies)
}

/// The copies for a page of the strands of a source.
fn of_strands(context: &ReadContext<'_>, page: &SourcePage) -> Result<Vec<Interaction>, Error> {
    let mut identifiers = BTreeSet::new();
    for (_, seen) in &page.evidence {
        // An identifier that was sent alone has no link to lose.
        let linked = seen.identifiers.iter().filter(|_| seen.identifiers.len() > 1);
        identifiers.extend(linked.map(|one| IdentifierId(one.id.0)));
    }
    let mut copies = Vec::new();
    for identifier in identifiers {
        copies.extend(lasting_copies(context, identifier)?);
    }
    Ok(copies)
}
