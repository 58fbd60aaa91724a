//! The review of identity decisions: candidates, hubs, merges, and the effect of a fact.
//!
//! - These reads show identifiers of any customer. Beside `facts:read` they need a scope that reads
//!   profiles, and a purpose that includes links.
//! - Each page examines a bounded number of rows. Its token is the last of them, and is valid on
//!   every node.

pub(crate) mod candidates;
mod consents;
mod hubs;
pub(crate) mod merge_body;
mod merges;
mod preview;

use std::str::FromStr;
use std::sync::Arc;

use acquaint_access::{Action, Caller, Scope};
use acquaint_api::limits::{REVIEW_PAGE_DEFAULT, REVIEW_PAGE_MAX};
use acquaint_api::review::{HubsBody, MergeCandidatesBody, MergesBody, MergesQuery, PreviewBody};
use acquaint_customer_view::{ReadContext, page_size};
use acquaint_error::Error;
use acquaint_identity::Fact;
use serde::Serialize;

use self::merges::Place;
use crate::Reports;

pub(crate) use merges::for_each_profile;

impl Reports {
    /// The effect that a fact would have.
    pub async fn preview(
        self: &Arc<Self>,
        caller: &Caller,
        fact: Fact,
    ) -> Result<PreviewBody, Error> {
        self.review(caller, Action::PreviewFact, move |context| preview::body(context, &fact)).await
    }

    /// A page of the refused links that no operator has decided on.
    pub async fn list_candidates(
        self: &Arc<Self>,
        caller: &Caller,
        page: Option<&str>,
        limit: Option<usize>,
    ) -> Result<MergeCandidatesBody, Error> {
        let (from, limit) = (candidates::Place::of(page)?, size(limit)?);
        let read = move |context: &ReadContext<'_>| candidates::page(context, from, limit);
        self.review(caller, Action::ListCandidates, read).await
    }

    /// A page of the hubs that no operator has decided on.
    pub async fn list_hubs(
        self: &Arc<Self>,
        caller: &Caller,
        page: Option<&str>,
        limit: Option<usize>,
    ) -> Result<HubsBody, Error> {
        let (after, limit) = (page.map(parse).transpose()?, size(limit)?);
        self.review(caller, Action::ListHubs, move |context| hubs::page(context, after, limit))
            .await
    }

    /// A page of the merges, the doubtful ones first, or of the recent merges and splits.
    pub async fn list_merges(
        self: &Arc<Self>,
        caller: &Caller,
        query: &MergesQuery,
    ) -> Result<MergesBody, Error> {
        let is_recent = query.recent == Some(true);
        let from = query.page.as_deref().map_or(Ok(Place::first(is_recent)), str::parse)?;
        let limit = size(query.limit)?;
        let read = move |context: &ReadContext<'_>| merges::page(context, from, is_recent, limit);
        self.review(caller, Action::ListMerges, read).await
    }

    async fn review<T: Serialize + Send + 'static>(
        self: &Arc<Self>,
        caller: &Caller,
        action: Action,
        read: impl FnOnce(&ReadContext<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        caller.require(Scope::ProfilesRead)?;
        self.usage.check_lookups(caller, 1)?;
        self.reads
            .read(caller, action, |context| {
                context.disclosure().require_links("the review of identities")?;
                context.count_json(read(context)?)
            })
            .await
    }
}

fn size(limit: Option<usize>) -> Result<usize, Error> {
    page_size(limit, REVIEW_PAGE_DEFAULT, REVIEW_PAGE_MAX)
}

fn parse<T: FromStr>(token: &str) -> Result<T, Error> {
    token.parse().map_err(|_| Error::unknown_page())
}
