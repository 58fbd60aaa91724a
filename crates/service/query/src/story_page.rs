//! Pages of the orders, matters or conversations of a customer.

use std::sync::Arc;

use acquaint_access::{Action, Caller, Disclosed, now};
use acquaint_api::limits::{STORY_PAGE_DEFAULT, STORY_PAGE_MAX};
use acquaint_api::story::{
    ConversationBody, ConversationsPage, MatterBody, MattersPage, OrderBody, OrderState,
    OrdersPage, Period, StoryQuery,
};
use acquaint_api::{ErrorCode, PageToken, ProfileKey, ShownPages};
use acquaint_customer_view::{
    Depth, ReadContext, TimelineOptions, Told, check_page, page_size, profile_id, time, unwritten,
};
use acquaint_error::Error;
use acquaint_profile::reading::Shelf;
use acquaint_profile::{Timestamp, Zone};
use acquaint_story::{Conversation, Matter, Order};
use bytes::Bytes;

use crate::render::time_zone::{time_zone, zone};
use crate::story_places::{Paging, Place};
use crate::tally::{CONVERSATION, Tally};
use crate::{Query, render};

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
                "placed, paid, updated, shipped, partially_delivered, delivered, \
                 partially_refunded, refunded, cancelled"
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
        let period = Period { from: query.from.clone(), to: query.to.clone() };
        let period = self.instants(caller, period)?;
        let pages = Arc::clone(&self.story_pages);
        let request = Request::new(part, query, period, caller.workspace.0, pages)?;
        self.usage.check_lookups(caller, 1)?;
        self.reads.read(caller, Action::ReadStory, move |context| request.json(context, &key)).await
    }
}

struct Request {
    part: StoryPart,
    query: StoryQuery,
    period: TimelineOptions,
    limit: usize,
    /// The digest of the part and the filters.
    digest: u32,
    workspace: u32,
    pages: Arc<ShownPages>,
}

impl Request {
    fn new(
        part: StoryPart,
        query: StoryQuery,
        period: Period,
        workspace: u32,
        pages: Arc<ShownPages>,
    ) -> Result<Self, Error> {
        let Period { from, to } = period;
        let (states, state) = (part.states(), query.state.as_deref());
        if let Some(state) = state.filter(|state| states.split(", ").all(|known| known != *state)) {
            let message = format!("unknown state `{state}`: expected one of {states}");
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        let id = query.id.as_deref().unwrap_or_default();
        let ends = [from.as_deref(), to.as_deref()].map(Option::unwrap_or_default);
        let ends = ends.into_iter().filter(|_| from.is_some() || to.is_some());
        let digest =
            PageToken::digest([states, state.unwrap_or_default(), id].into_iter().chain(ends));
        check_page(query.page, digest)?;
        let limit = page_size(query.limit, STORY_PAGE_DEFAULT, STORY_PAGE_MAX)?;
        let (from, to) = (time("from", from.as_deref())?, time("to", to.as_deref())?);
        let period = TimelineOptions { from, to, ..TimelineOptions::default() };
        Ok(Self { part, query, period, limit, digest, workspace, pages })
    }

    fn json(&self, context: &ReadContext<'_>, key: &ProfileKey) -> Result<Bytes, Error> {
        let view = context.profile(key)?;
        let folded = context.fold(&view)?;
        let disclosed = context.disclosed_of(&view, &folded);
        let Told { story, truncated } =
            context.story(&view, &folded, &disclosed, self.part.depth())?;
        let (id, pending) = (profile_id(view.canonical), view.pending);
        let (withheld, mut tally) = (disclosed.withheld(|_| false, true), Tally::default());
        let own_messages_only = context.is_own_only(&view);
        let claims = context.claim_ids(&view);
        let time_zone = time_zone(context).map(str::to_owned);
        let json = match self.part {
            StoryPart::Orders => {
                let (orders, total, next) =
                    self.page(story.orders, |one| self.order(one, &mut tally))?;
                let page = OrdersPage {
                    id,
                    orders,
                    total,
                    next,
                    truncated,
                    withheld,
                    pending,
                    own_messages_only,
                    claims,
                    tally: self.query.tally.then(|| tally.body(truncated)),
                    time_zone,
                };
                serde_json::to_vec(&page)
            }
            StoryPart::Matters => {
                let at = now();
                let wanted = |one| self.matter(one, &disclosed, at, zone(context), &mut tally);
                let (matters, total, next) = self.page(story.matters, wanted)?;
                let page = MattersPage {
                    id,
                    matters,
                    total,
                    next,
                    truncated,
                    withheld,
                    pending,
                    own_messages_only,
                    claims,
                    tally: self.query.tally.then(|| tally.body(truncated)),
                    time_zone,
                };
                serde_json::to_vec(&page)
            }
            StoryPart::Conversations => {
                let wanted = |one| self.conversation(one, &mut tally);
                let (conversations, total, next) = self.page(story.conversations, wanted)?;
                let page = ConversationsPage {
                    id,
                    conversations,
                    total,
                    next,
                    truncated,
                    withheld,
                    pending,
                    own_messages_only,
                    claims,
                    tally: self.query.tally.then(|| tally.body(truncated)),
                    time_zone,
                };
                serde_json::to_vec(&page)
            }
        };
        let json = json.map_err(unwritten)?;
        context.view.spend(json.len())?;
        Ok(json.into())
    }

    fn order(&self, order: Order, tally: &mut Tally) -> Option<(Place, OrderBody)> {
        let begun = order.settlement.placed.unwrap_or(order.origin.0);
        let updated = order.updated;
        let money = order.settlement.clone();
        let body = render::story::order(order);
        let place = Place::new(body.id.as_deref(), begun, updated);
        // Whoever asks for what is on its way also means the rest of a partial delivery or refund.
        let has_parcel = body.parcels.iter().any(|one| one.state == OrderState::Shipped);
        let is_partial = body.state == OrderState::PartiallyDelivered
            || body.state == OrderState::PartiallyRefunded && has_parcel;
        let states = [body.state.as_str(), if is_partial { "shipped" } else { "" }];
        self.wants(begun, body.id.as_deref(), &states).then(|| {
            tally.add_order(&money);
            (place, body)
        })
    }

    fn matter(
        &self,
        matter: Matter,
        disclosed: &Disclosed<'_>,
        at: Timestamp,
        zone: &Zone,
        tally: &mut Tally,
    ) -> Option<(Place, MatterBody)> {
        let begun = matter.opened.unwrap_or(matter.updated);
        let updated = matter.updated;
        let is_behind = !matter.is_open();
        let body = render::story::matter(matter, disclosed, at, zone);
        let place = Place { is_behind, ..Place::new(Some(&body.id), begun, updated) };
        let states = [body.state.as_str(), if body.overdue { "overdue" } else { "" }];
        self.wants(begun, Some(&body.id), &states).then(|| {
            tally.add(body.kind.as_str());
            (place, body)
        })
    }

    fn conversation(
        &self,
        one: Conversation,
        tally: &mut Tally,
    ) -> Option<(Place, ConversationBody)> {
        let state = if one.ended.is_some() { "ended" } else { "open" };
        self.wants(one.started, one.id.as_deref(), &[state]).then(|| {
            tally.add(CONVERSATION);
            let place = Place::new(one.id.as_deref(), one.started, one.updated);
            (place, render::story::conversation(one))
        })
    }

    /// Whether an entry passes the filters. They see what the caller sees, so they undo no mask.
    fn wants(&self, begun: Timestamp, id: Option<&str>, states: &[&str]) -> bool {
        let bare = |id: &str| id.trim().trim_start_matches('#').to_lowercase();
        self.period.covers(begun)
            && self.query.id.as_deref().is_none_or(|wanted| id.map(bare) == Some(bare(wanted)))
            && self.query.state.as_deref().is_none_or(|wanted| states.contains(&wanted))
    }

    /// The requested page of a sorted list, the number of all wanted entries, and the next token.
    fn page<T, Body>(
        &self,
        entries: Vec<T>,
        wanted: impl FnMut(T) -> Option<(Place, Body)>,
    ) -> Result<(Vec<Body>, usize, Option<PageToken>), Error> {
        let entries = Vec::from_iter(entries.into_iter().filter_map(wanted));
        let total = entries.len();
        let Self { limit, digest, workspace, .. } = *self;
        let paging = Paging { pages: &self.pages, workspace, digest, limit };
        let (bodies, next) = paging.page(entries, self.query.page)?;
        Ok((bodies, total, next))
    }
}
