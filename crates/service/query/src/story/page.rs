//! Pages of the orders, matters or conversations of a customer.

use std::cmp::Reverse;
use std::sync::Arc;

use acquaint_access::{Action, Caller, now};
use acquaint_api::limits::{STORY_PAGE_DEFAULT, STORY_PAGE_MAX};
use acquaint_api::story::{ConversationsPage, MattersPage, OrdersPage, StoryQuery};
use acquaint_api::{ErrorCode, PageToken, ProfileKey};
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_profile::reading::Shelf;
use bytes::Bytes;

use super::{Depth, Told};
use crate::options::{check_page, page_size};
use crate::{Query, ReadContext, render};

/// A part of a story that has pages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names are those of the routes")]
pub enum StoryPart {
    Orders,
    Matters,
    Conversations,
}

impl StoryPart {
    fn depth(self) -> Depth {
        match self {
            Self::Orders => Depth::Shelf(Shelf::Orders),
            Self::Matters | Self::Conversations => Depth::Service,
        }
    }

    fn states(self) -> &'static str {
        match self {
            Self::Orders => {
                "placed, updated, shipped, delivered, partially_refunded, refunded, cancelled"
            }
            Self::Matters => "open, overdue, closed",
            Self::Conversations => "open, ended",
        }
    }
}

impl Query {
    /// A page of a story, as the JSON of an [`OrdersPage`], a [`MattersPage`] or a
    /// [`ConversationsPage`].
    pub async fn story_page(
        self: &Arc<Self>,
        caller: &Caller,
        key: ProfileKey,
        part: StoryPart,
        query: StoryQuery,
    ) -> Result<Bytes, Error> {
        let request = Request::new(part, query)?;
        self.usage.check_lookups(caller, 1)?;
        self.read(caller, Action::ReadStory, move |_, context| request.json(context, &key)).await
    }
}

/// The place of an entry in its list: whether it is behind the open ones, and its latest change.
type Place = (bool, Timestamp);

struct Request {
    part: StoryPart,
    query: StoryQuery,
    limit: usize,
    /// The digest of the part and the filters.
    digest: u32,
}

impl Request {
    fn new(part: StoryPart, query: StoryQuery) -> Result<Self, Error> {
        let (states, state) = (part.states(), query.state.as_deref());
        if let Some(state) = state.filter(|state| states.split(", ").all(|known| known != *state)) {
            let message = format!("unknown state `{state}`: expected one of {states}");
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        let id = query.id.as_deref().unwrap_or_default();
        let digest = PageToken::digest([states, state.unwrap_or_default(), id]);
        check_page(query.page, digest)?;
        let limit = page_size(query.limit, STORY_PAGE_DEFAULT, STORY_PAGE_MAX)?;
        Ok(Self { part, query, limit, digest })
    }

    fn json(&self, context: &ReadContext<'_>, key: &ProfileKey) -> Result<Bytes, Error> {
        let view = context.profile(key)?;
        let folded = context.fold(&view)?;
        let disclosed = context.disclosed_of(&view, &folded);
        let Told { story, truncated } =
            context.story(&view, &folded, &disclosed, self.part.depth())?;
        let (id, pending, at) = (render::profile_id(view.canonical), view.pending, now());
        let withheld = disclosed.withheld(|_| false, true);
        let json = match self.part {
            StoryPart::Orders => {
                let (orders, total, next) = self.page(story.orders, |order| {
                    let (place, body) = ((false, order.updated), render::story::order(order));
                    self.wants(body.id.as_deref(), &[body.state.as_str()]).then_some((place, body))
                });
                serde_json::to_vec(&OrdersPage {
                    id,
                    orders,
                    total,
                    next,
                    truncated,
                    withheld,
                    pending,
                })
            }
            StoryPart::Matters => {
                let (matters, total, next) = self.page(story.matters, |matter| {
                    let place = (!matter.is_open(), matter.updated);
                    let body = render::story::matter(matter, &disclosed, at);
                    let states = [body.state.as_str(), if body.overdue { "overdue" } else { "" }];
                    self.wants(Some(&body.id), &states).then_some((place, body))
                });
                serde_json::to_vec(&MattersPage {
                    id,
                    matters,
                    total,
                    next,
                    truncated,
                    withheld,
                    pending,
                })
            }
            StoryPart::Conversations => {
                let (conversations, total, next) = self.page(story.conversations, |one| {
                    let state = if one.ended.is_some() { "ended" } else { "open" };
                    self.wants(one.id.as_deref(), &[state])
                        .then(|| ((false, one.updated), render::story::conversation(one)))
                });
                serde_json::to_vec(&ConversationsPage {
                    id,
                    conversations,
                    total,
                    next,
                    truncated,
                    withheld,
                    pending,
                })
            }
        };
        let json = json.map_err(render::unwritten)?;
        context.view.spend(json.len())?;
        Ok(json.into())
    }

    /// Whether an entry passes the filters. They see what the caller sees, so they undo no mask.
    fn wants(&self, id: Option<&str>, states: &[&str]) -> bool {
        let bare = |id: &str| id.trim().trim_start_matches('#').to_lowercase();
        self.query.id.as_deref().is_none_or(|wanted| id.map(bare) == Some(bare(wanted)))
            && self.query.state.as_deref().is_none_or(|wanted| states.contains(&wanted))
    }

    /// The requested page of a sorted list, the number of all wanted entries, and the next token.
    /// A token has the place of the last entry, so new entries shift no page.
    fn page<T, Body>(
        &self,
        entries: Vec<T>,
        wanted: impl Fn(T) -> Option<(Place, Body)>,
    ) -> (Vec<Body>, usize, Option<PageToken>) {
        let rank = |token: PageToken| (token.row[0], Reverse(token.time), token.row);
        let (mut page, mut total, mut end, mut next) = (Vec::new(), 0, None, None);
        let (mut last, mut equals) = (None, 0_u128);
        for (place @ (is_behind, time), body) in entries.into_iter().filter_map(wanted) {
            total += 1;
            equals = if last.replace(place) == Some(place) { equals + 1 } else { 0 };
            let mut token =
                PageToken { query: self.digest, time: time.0, row: equals.to_be_bytes() };
            token.row[0] = is_behind.into();
            if page.len() == self.limit {
                next = end;
            } else if self.query.page.is_none_or(|start| rank(token) > rank(start)) {
                page.push(body);
                end = Some(token);
            }
        }
        (page, total, next)
    }
}
