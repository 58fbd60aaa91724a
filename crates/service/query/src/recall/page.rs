//! A page of hits, or of the latest interactions, with the changes of traits.

use std::collections::BTreeSet;

use acquaint_access::Disclosed;
use acquaint_api::limits::{RECALL_HITS_DEFAULT, RECALL_HITS_MAX, RECALL_QUESTION_BYTES_MAX};
use acquaint_api::profiles::TimelineQuery;
use acquaint_api::story::TallyBody;
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::{
    Part, ReadContext, TimelineOptions, check_page, page_size, timeline, unwritten,
};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::{Interaction, MessageId, Timestamp};
use bytes::Bytes;

use super::search::{Cursor, Search};
use super::traits::{Change, Statements, bodies, has_traits};
use super::window::Window;
use crate::parsed::page_weight;
use crate::render;
use crate::tally::Matches;
use crate::timeline_page::PageJson;

/// The options of a search, or of a page with changes.
#[derive(Clone, Debug)]
pub struct RecallOptions {
    search: Option<(String, Cursor)>,
    filters: TimelineOptions,
    /// Whether the first page has a tally, and a search has its matches first.
    tally: bool,
}

impl RecallOptions {
    /// Validates a request. With `tally`, its first page counts and sums all matches.
    pub fn new(query: &TimelineQuery) -> Result<Self, Error> {
        let tally = query.tally;
        let Some(question) = query.question() else {
            let filters = TimelineOptions::try_from(query)?;
            check_page(filters.page, timeline::question(&filters))?;
            return Ok(Self { search: None, filters, tally });
        };
        if question.len() > RECALL_QUESTION_BYTES_MAX {
            let message = format!("`q` exceeds the limit of {RECALL_QUESTION_BYTES_MAX} bytes");
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        let limit = page_size(query.limit, RECALL_HITS_DEFAULT, RECALL_HITS_MAX)?;
        let filters = TimelineOptions { limit, ..TimelineOptions::try_from(query)? };
        let cursor = Cursor::of(question, &filters, tally)?;
        Ok(Self { search: Some((question.to_owned(), cursor)), filters, tally })
    }
}

/// The page as JSON.
pub(super) fn json(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    options: &RecallOptions,
) -> Result<Bytes, Error> {
    let view = context.profile(key)?;
    let (disclosed, parts) = (&context.disclosed(&view)?, &context.extent(&view)?);
    let json = PageJson { truncated: view.truncated, ..PageJson::empty(context, &view, disclosed) };
    let with_traits = BTreeSet::new();
    let mut page = Page { context, view: &view, disclosed, parts, json, with_traits };
    let RecallOptions { filters, tally, .. } = options;
    page.json.tally = (*tally && filters.page.is_none()).then(TallyBody::default);
    match &options.search {
        Some(_) if !disclosed.has_consent() => {}
        Some((question, cursor)) => {
            Search { question, cursor: *cursor, filters, matches_first: *tally }.fill(&mut page)?;
        }
        None => {
            let add = |one: &Interaction| page.add(one);
            page.json.next = timeline::visit(context, disclosed, parts, filters, add)?;
            page.read_changes()?;
            if page.json.tally.is_some() && disclosed.shows_interactions() {
                page.json.tally = Some(page.tally(filters)?);
            }
        }
    }
    Ok(serde_json::to_vec(&page.json).map_err(unwritten)?.into())
}

/// A page that is being filled.
pub(super) struct Page<'a> {
    pub(super) context: &'a ReadContext<'a>,
    pub(super) view: &'a ProfileView,
    pub(super) disclosed: &'a Disclosed<'a>,
    pub(super) parts: &'a [Part],
    pub(super) json: PageJson,
    /// Its interactions that state traits.
    with_traits: BTreeSet<(Timestamp, MessageId)>,
}

impl Page<'_> {
    /// Adds a visible interaction, and returns its share in the size of the page.
    pub(super) fn add(&mut self, interaction: &Interaction) -> Result<usize, Error> {
        if has_traits(interaction) {
            self.with_traits.insert((interaction.time, interaction.message_id.clone()));
        }
        let json = render::interaction(self.disclosed, interaction)?;
        let weight = page_weight(json.get().as_bytes());
        self.json.interactions.push(json);
        Ok(weight)
    }

    /// The tally of all interactions that pass the filters.
    fn tally(&self, filters: &TimelineOptions) -> Result<TallyBody, Error> {
        let window = Window::read(self.context, self.parts, filters)?;
        let mut matches = Matches::new(self.context, self.view, self.disclosed, filters);
        for row in 0..window.len() {
            let interaction = window.interaction(row)?;
            if timeline::matches(self.disclosed, &interaction, filters)
                && !interaction.is_opt_out_copy()
            {
                matches.add(&interaction)?;
            }
        }
        Ok(matches.body(window.truncated || self.view.truncated))
    }

    /// Whether one of its interactions has made a change.
    pub(super) fn has_made(&self, change: &Change) -> bool {
        self.with_traits.contains(&(change.entry.time, change.entry.message_id.clone()))
    }

    /// Adds the changes that its interactions made. Their earlier values can be of any age.
    pub(super) fn read_changes(&mut self) -> Result<(), Error> {
        let Some((latest, _)) = self.with_traits.last() else { return Ok(()) };
        let period = TimelineOptions { to: Some(Timestamp(latest.0 + 1)), ..Default::default() };
        let window = Window::read(self.context, self.parts, &period)?;
        let (statements, rules) = (Statements::of(&window)?, &self.context.workspace.trait_rules);
        let replay = statements.replay(&window, self.disclosed, rules, |one| self.has_made(one))?;
        self.json.truncated |= window.truncated || replay.truncated;
        self.set_changes(replay.changes);
        Ok(())
    }

    /// Sets the changes that fit, from a list with the latest first.
    pub(super) fn set_changes(&mut self, changes: Vec<Change>) {
        self.json.changes = bodies(self.context, self.disclosed, &changes);
        self.json.truncated |= self.json.changes.len() < changes.len();
    }
}
