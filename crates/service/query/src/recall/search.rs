//! The search in a timeline.
//!
//! Pages go through the hits of one window, and then to the next older window. A token has the top
//! of its window, so a message with a later time moves no hit.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::PageToken;
use acquaint_api::profiles::HitBody;
use acquaint_api::story::{EVERYTHING, TallyBody};
use acquaint_customer_view::{TimelineOptions, TimelinePosition, check_page, timeline, unwritten};
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_profile::reading::{Aliases, OrderStep, Reading, Role, Side, plain_name};
use acquaint_recall::{Corpus, Hit, Ranking, asks_for_earlier};
use acquaint_storage::InteractionId;

use super::documents::Documents;
use super::page::Page;
use super::passage::{passage, whole_text};
use super::traits::{Change, Replay};
use super::window::Window;
use crate::tally::Matches;

/// The interactions that a hit brings, and the next turns among them.
const RELATED_MAX: usize = 6;
const REPLIES_MAX: usize = 3;
/// The turns in which the reply of an employee is sought. Reminders and bots can precede it.
const REPLY_DISTANCE_MAX: usize = 30;
/// The traits whose changes a question brings, and the latest changes of each.
const ASKED_TRAITS_MAX: usize = 8;
const ASKED_CHANGES_MAX: usize = 4;
/// The bits of the digest in a token that hold the number of the next hit instead.
const OFFSET_MASK: u32 = 0xffff;
/// The number of later events with its name after which one counts half, if there are no words.
const REPEATS_HALF: u32 = 4;

/// The start of a page among the hits of its window.
#[derive(Clone, Copy, Debug)]
pub(super) struct Cursor {
    digest: u32,
    offset: usize,
}

impl Cursor {
    pub(super) fn of(
        question: &str,
        filters: &TimelineOptions,
        tally: bool,
    ) -> Result<Self, Error> {
        let of_filters = timeline::question(filters).to_string();
        let parts = [question, &of_filters].into_iter().chain(tally.then_some("tally"));
        let digest = PageToken::digest(parts) & !OFFSET_MASK;
        let offset = filters.page.map_or(0, |page| page.query & OFFSET_MASK);
        check_page(filters.page, digest | offset)?;
        Ok(Self { digest, offset: offset as usize })
    }

    /// The token of a hit in the window below a position.
    fn token(self, (time, row): TimelinePosition, offset: usize) -> PageToken {
        PageToken { query: self.digest | offset as u32, time: time.0, row: row.0 }
    }
}

/// A search.
pub(super) struct Search<'a> {
    pub(super) question: &'a str,
    pub(super) cursor: Cursor,
    pub(super) filters: &'a TimelineOptions,
    /// Whether the hits with all words of a wording precede the others.
    pub(super) matches_first: bool,
}

impl Search<'_> {
    pub(super) fn fill(&self, page: &mut Page<'_>) -> Result<(), Error> {
        let mut window = Window::read(page.context, page.parts, self.filters)?;
        let documents =
            Documents::of(page.context, page.disclosed, page.parts, &mut window, self.filters)?;
        let next_hit = self.add_hits(page, &window, &documents)?;
        page.json.truncated |= window.truncated;
        if window.truncated && page.disclosed.shows_interactions() {
            page.json.older = Some(self.cursor.token(window.position(window.len() - 1), 0));
        }
        let next = next_hit.map(|hit| self.cursor.token(self.top(&window, &documents), hit));
        page.json.next = next.or(page.json.older);

        if self.filters.from.is_some() {
            drop((window, documents));
            return page.read_changes();
        }
        let is_wanted = |change: &Change| change.before.is_some() || page.has_made(change);
        let rules = &page.context.workspace.trait_rules;
        let Replay { changes, truncated } =
            documents.statements.replay(&window, page.disclosed, rules, is_wanted)?;
        page.json.truncated |= truncated;
        let asked = if self.cursor.offset == 0 { self.asked(&changes) } else { BTreeSet::new() };
        let kept = changes.into_iter().enumerate();
        let kept = kept.filter(|(place, change)| asked.contains(place) || page.has_made(change));
        let kept = kept.map(|(_, change)| change).collect();
        page.set_changes(kept);
        Ok(())
    }

    /// Returns the number of the first hit that the page has no room for.
    fn add_hits(
        &self,
        page: &mut Page<'_>,
        window: &Window,
        documents: &Documents,
    ) -> Result<Option<usize>, Error> {
        let (disclosed, aliases) = (page.disclosed, &page.context.workspace.story.aliases);
        let ranking = Ranking::new(&documents.corpus, self.question);
        let read = |document: usize| window.interaction(documents.all[document].row);
        let related_passage =
            |document| Ok(passage(disclosed, aliases, &ranking, &read(document)?));
        let (hits, matches) = self.hits(&ranking, window, documents, aliases)?;
        let mut numbers = BTreeMap::new();
        if page.json.tally.is_some() {
            let mut tally = self.tally(page, window, documents, &hits[..matches], &mut numbers)?;
            tally.partial = (hits.len() - matches) as u64;
            page.json.tally = Some(tally);
        }
        let mut bytes = 0;
        for (number, hit) in hits.into_iter().enumerate().skip(self.cursor.offset) {
            if page.json.hits.len() == self.filters.limit || bytes >= page.context.part_bytes_max {
                return Ok(Some(number));
            }
            let interaction = read(hit.document)?;
            let is_of_agent = |turn: &usize| {
                read(*turn).is_ok_and(|one| Reading::of(&one, aliases).side() == Some(Side::Agent))
            };
            let turns = documents.corpus.turns_after(hit.document);
            let reply = turns.take(REPLY_DISTANCE_MAX).find(is_of_agent);
            let related = related(documents, hit.document, reply).map(related_passage);
            let body = HitBody {
                score: hit.score,
                passage: passage(disclosed, aliases, &ranking, &interaction),
                related: related.collect::<Result<_, Error>>()?,
            };
            let json = serde_json::value::to_raw_value(&body).map_err(unwritten)?;
            bytes += json.get().len() + page.add(&interaction)?;
            page.json.hits.push(json);
            if let Some(tally) = &mut page.json.tally {
                tally.of_hits.extend(numbers.get(&hit.document));
            }
        }
        Ok(None)
    }

    /// The hits that pass the filters, and the number of the first ones that are matches.
    fn hits(
        &self,
        ranking: &Ranking<'_>,
        window: &Window,
        documents: &Documents,
        aliases: &Aliases,
    ) -> Result<(Vec<Hit>, usize), Error> {
        if self.matches_first && self.question == EVERYTHING {
            let hits = notable_first(window, documents, aliases)?;
            let count = hits.len();
            return Ok((hits, count));
        }
        let hits = ranking.hits().into_iter().filter(|hit| documents.all[hit.document].is_wanted);
        let (mut hits, partial): (Vec<_>, Vec<_>) =
            hits.partition(|hit| self.matches_first && ranking.is_match(hit.document));
        let matches = hits.len();
        hits.extend(partial);
        Ok((hits, matches))
    }

    /// The tally of some hits. `numbers` gets the number of the match of each document.
    fn tally(
        &self,
        page: &Page<'_>,
        window: &Window,
        documents: &Documents,
        hits: &[Hit],
        numbers: &mut BTreeMap<usize, u64>,
    ) -> Result<TallyBody, Error> {
        let mut matches = Matches::new(page.context, page.view, page.disclosed, self.filters);
        for document in BTreeSet::from_iter(hits.iter().map(|hit| hit.document)) {
            let interaction = window.interaction(documents.all[document].row)?;
            numbers.insert(document, matches.add(&interaction)?);
        }
        let is_partial = window.truncated && page.disclosed.shows_interactions();
        Ok(matches.body(is_partial || page.view.truncated))
    }

    /// The position above a window with hits. A hidden row counts only if the window is full.
    fn top(&self, window: &Window, documents: &Documents) -> TimelinePosition {
        if let Some(page) = self.filters.page {
            return (Timestamp(page.time), InteractionId(page.row));
        }
        let (latest, _) = window.position(if window.truncated { 0 } else { documents.all[0].row });
        (Timestamp(latest.0 + 1), InteractionId([0; 16]))
    }

    /// The places of the changes that the question asks for: by the name of a trait, by one of its
    /// values, or by a word such as `before`. The question can be in another language than a name.
    fn asked(&self, changes: &[Change]) -> BTreeSet<usize> {
        if changes.is_empty() {
            return BTreeSet::new();
        }
        let mut corpus = Corpus::default();
        for change in changes {
            corpus.add_text(&plain_name(&change.name));
            for value in change.before.iter().chain([&change.entry.value]) {
                corpus.add_text(&whole_text(value));
            }
            corpus.end_document(None);
        }
        let hits = Ranking::new(&corpus, self.question).hits();
        let named = BTreeSet::from_iter(hits.iter().map(|hit| &changes[hit.document].name));
        let wants_all = asks_for_earlier(self.question);
        let others =
            (0..changes.len()).filter(|one| wants_all || named.contains(&changes[*one].name));

        let mut by_trait: BTreeMap<&str, BTreeSet<usize>> = BTreeMap::new();
        for place in hits.iter().map(|hit| hit.document).chain(others) {
            let name = changes[place].name.as_str();
            let has_room = match by_trait.get(name) {
                Some(places) => places.len() < ASKED_CHANGES_MAX,
                None => by_trait.len() < ASKED_TRAITS_MAX,
            };
            if has_room && changes[place].before.is_some() {
                by_trait.entry(name).or_default().insert(place);
            }
        }
        by_trait.into_values().flatten().collect()
    }
}

/// All documents that pass the filters, by what they say about a period: purchases and the words
/// of the customer most, and a frequent click least.
fn notable_first(
    window: &Window,
    documents: &Documents,
    aliases: &Aliases,
) -> Result<Vec<Hit>, Error> {
    let (mut hits, mut later) = (Vec::new(), BTreeMap::new());
    for (document, own) in documents.all.iter().enumerate().filter(|(_, own)| own.is_wanted) {
        let interaction = window.interaction(own.row)?;
        let reading = Reading::of(&interaction, aliases);
        let score = match (reading.role, reading.side()) {
            (Role::Routine, _) => 30,
            (Role::Matter(..) | Role::Contact(_), Some(Side::Agent | Side::Bot)) => 50,
            (Role::Order(OrderStep::Placed) | Role::Matter(..) | Role::Contact(_), _) => 100,
            _ => 80,
        };
        let repeats: &mut u32 = later.entry((reading.event.into_owned(), score)).or_default();
        let score = (score * REPEATS_HALF / (REPEATS_HALF + *repeats)).max(1);
        *repeats += 1;
        hits.push(Hit { document, score });
    }
    hits.sort_by_key(|hit| Reverse(hit.score));
    Ok(hits)
}

/// The documents that a hit brings, oldest first: its replies, the turn before it, and the latest
/// ones that share an id with it. These have the outcome.
fn related(documents: &Documents, hit: usize, reply: Option<usize>) -> impl Iterator<Item = usize> {
    let replies = documents.corpus.turns_after(hit).take(REPLIES_MAX).chain(reply);
    let mut related =
        BTreeSet::from_iter(replies.chain(documents.corpus.turns_before(hit).take(1)));
    for other in documents.sharing_an_id(hit).filter(|other| *other != hit) {
        if related.len() == RELATED_MAX {
            break;
        }
        related.insert(other);
    }
    related.into_iter().rev()
}
