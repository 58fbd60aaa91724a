//! The topic and the period of a context: their search, and the facts that are about them.
//!
//! ```text
//! search ─► results, merged with the usual facts ─► the card ─► the headline with the number shown
//! ```

mod headline;
mod results;

use std::collections::BTreeSet;

use acquaint_api::accounts::{AccountBody, AccountQuery};
use acquaint_api::limits::{RECALL_HITS_MAX, RECALL_QUESTION_BYTES_MAX};
use acquaint_api::profiles::{ProfileBody, TimelinePage};
use acquaint_api::story::{EVERYTHING, Period};
use acquaint_api::{ReadOptions, Service, ServiceError, TimelineQuery};
use acquaint_recall::{Corpus, Ranking};
use jiff::Timestamp;

use crate::calendar::Calendar;
use crate::facts::{Fact, open_matters_of_others};

pub(crate) use headline::Headline;
pub(crate) use results::merge;

/// The score from which a fact is about the topic.
const SCORE_MIN: u32 = 30;
/// The tokens of a budget for which one hit is read.
const HIT_TOKENS: usize = 25;
/// The accounts of a customer, and the members of each, whose open matters are searched.
const ACCOUNTS_MAX: usize = 3;
const MEMBERS_MAX: usize = 200;

/// The topic and the period of a context.
pub(crate) struct Subject<'a> {
    pub(crate) topic: Option<&'a str>,
    pub(crate) period: &'a Period,
    at: &'a ReadOptions,
}

impl<'a> Subject<'a> {
    /// None if there is neither a topic nor a period. Only the start of a long topic counts.
    pub(crate) fn new(
        topic: Option<&'a str>,
        period: &'a Period,
        at: &'a ReadOptions,
    ) -> Option<Self> {
        let topic = topic.unwrap_or_default().trim();
        let topic =
            (1..=topic.len().min(RECALL_QUESTION_BYTES_MAX)).rev().find_map(|end| topic.get(..end));
        (topic.is_some() || !period.is_unbounded()).then_some(Self { topic, period, at })
    }

    /// Whether a time is in the period, each end of which is a day or a time.
    fn covers(&self, time: &str, calendar: &Calendar) -> bool {
        let (day, instant) = (calendar.day(time), time.parse::<Timestamp>().ok());
        let has_begun =
            |from: &String| from.parse().map_or(*from <= day, |from| Some(from) <= instant);
        let goes_on = |to: &String| to.parse().map_or(day <= *to, |to| instant < Some(to));
        self.period.from.as_ref().is_none_or(has_begun)
            && self.period.to.as_ref().is_none_or(goes_on)
    }

    /// Searches the history of a customer.
    pub(crate) async fn search(
        &self,
        service: &dyn Service,
        id: &str,
        budget: usize,
    ) -> Result<TimelinePage, ServiceError> {
        let query = TimelineQuery {
            q: Some(self.topic.unwrap_or(EVERYTHING).to_owned()),
            tally: true,
            from: self.period.from.clone(),
            to: self.period.to.clone(),
            limit: Some((budget / HIT_TOKENS).min(RECALL_HITS_MAX)),
            at: self.at.clone(),
            ..TimelineQuery::default()
        };
        service.timeline(id, &query).await
    }

    /// The open matters about the topic of those in the customer's accounts whom the profile does
    /// not list.
    pub(crate) async fn search_accounts(
        &self,
        service: &dyn Service,
        profile: &ProfileBody,
        calendar: &Calendar,
    ) -> Vec<Fact> {
        let Some(topic) = self.topic else { return Vec::new() };
        // Members with open matters are listed first.
        let may_have_more = |account: &&AccountBody| {
            account.member_count > account.members.len() as u64 + 1
                && account.members.iter().all(|member| !member.open_matters.is_empty())
        };
        let (mut facts, query) =
            (Vec::new(), AccountQuery { open: true, limit: Some(MEMBERS_MAX), page: None });
        for listed in profile.accounts.iter().flatten().filter(may_have_more).take(ACCOUNTS_MAX) {
            // A caller who may not read the account keeps the members of the profile.
            let Ok(mut account) = service.account(&listed.id, &query, self.at).await else {
                continue;
            };
            let is_listed =
                |id: &String| *id == profile.id || listed.members.iter().any(|one| one.id == *id);
            account.members.retain(|member| !is_listed(&member.id));
            facts.extend(open_matters_of_others(&account, calendar));
        }
        let about = Relevance::of(topic, &facts).some_words;
        facts
            .into_iter()
            .enumerate()
            .filter(|(place, _)| about.contains(place))
            .map(|(_, fact)| fact)
            .collect()
    }
}

/// The places of the facts that are about a topic.
#[derive(Default)]
pub(crate) struct Relevance {
    /// Those with enough of its words, or with a whole wording.
    pub(crate) some_words: BTreeSet<usize>,
    /// Those with all words of one wording.
    pub(crate) all_words: BTreeSet<usize>,
}

impl Relevance {
    pub(crate) fn of(topic: &str, facts: &[Fact]) -> Self {
        // The place decides between equal scores, and that of a fact has no meaning.
        let mut places = Vec::from_iter(0..facts.len());
        places.sort_by_key(|place| std::cmp::Reverse((&facts[*place].time, &facts[*place].text)));
        let mut corpus = Corpus::default();
        for fact in places.iter().map(|place| &facts[*place]) {
            corpus.add_text(&fact.text);
            corpus.add_text(fact.subject.as_deref().unwrap_or_default());
            corpus.end_document(None);
        }
        let (ranking, mut relevance) = (Ranking::new(&corpus, topic), Self::default());
        for hit in ranking.hits() {
            let (place, is_match) = (places[hit.document], ranking.is_match(hit.document));
            relevance.all_words.extend(is_match.then_some(place));
            relevance.some_words.extend((is_match || hit.score >= SCORE_MIN).then_some(place));
        }
        relevance
    }
}
