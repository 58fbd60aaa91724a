//! Searches the customers of one workspace.
//!
//! ```text
//! text ─► query ─► plan ─► index ─► page ─► stored profiles ─► highlights, explanations
//!                   ▲                 │
//!                   └── more tolerance ┘ if few customers match
//! ```

mod best_scorer;
mod facets;
mod filters;
mod highlights;
mod matchers;
mod measures;
mod page;
mod partial;
mod plan;
mod planner;
mod ranking;
mod serial_union;
mod terms_query;
mod text_clause;
mod typos;
mod values;

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_api::limits::{SEARCH_FACETS_MAX, SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX};
use acquaint_api::search::{
    CustomerMatch, FacetValue, Matching, ScoreExplanation, SearchBody, SearchPage, SearchRequest,
    WordMatch,
};
use acquaint_api::{PageToken, Shown, ShownPages};
use acquaint_identity::NameRules;
use acquaint_profile::{Money, Timestamp, WorkspaceId};
use tantivy::DocAddress;
use tantivy::query::{BooleanQuery, Occur, Query};

use self::page::{Order, Page, PageCollector};
use self::partial::Enough;
use self::plan::{Plan, everyone, with_consent};
use self::planner::Planner;
use self::terms_query::Scope;
use self::typos::TypoBudget;
use self::values::{Found, Values};
use crate::field::Selector;
use crate::index::{Snapshot, Terms};
use crate::query::{self, Node};
use crate::{Error, Field, Measure, ProfileDocument, Visibility};

/// The customers below which a search is repeated with more tolerance.
const FEW: u64 = 10;
/// The words of a query that mean one customer if all of them match. Then one customer is enough.
const SURE_WORDS: usize = 4;
/// Names and identifiers of a customer in a response, at most.
const SHOWN_MAX: usize = 5;

/// Searches the customers of one workspace, as they were after one update of the index.
pub struct Searcher<'n> {
    index: Snapshot,
    terms: Terms,
    visibility: Visibility,
    names: &'n NameRules,
    pages: Arc<ShownPages>,
}

/// A request after validation.
struct Search<'r> {
    request: &'r SearchRequest,
    query: Node,
    /// The reason why the query was read as plain text.
    note: Option<String>,
    order: Order,
    limit: usize,
    digest: u32,
    after: Option<SearchPage>,
    shown: Shown,
    now: i64,
}

impl<'n> Searcher<'n> {
    pub(crate) fn new(
        index: Snapshot,
        workspace: WorkspaceId,
        visibility: Visibility,
        names: &'n NameRules,
        pages: Arc<ShownPages>,
    ) -> Self {
        Self { index, terms: Terms(workspace), visibility, names, pages }
    }

    /// The cursor of the update that this search includes: see [`Update`](crate::Update).
    pub fn cursor(&self) -> &[u8] {
        &self.index.cursor
    }

    /// Finds customers. Recency refers to `now`. The caller has waited for `after`.
    pub fn search(&self, request: &SearchRequest, now: Timestamp) -> Result<SearchBody, Error> {
        let search = self.read(request, now)?;
        let (matching, plan, mut page) = self.find(&search)?;
        page.shown.verify()?;
        let mut facets = BTreeMap::new();
        for name in &request.facets {
            facets.insert(name.clone(), self.facet(name, &page)?);
        }
        let mut customers = Vec::new();
        for ((_, address), _) in page.profiles.iter().zip(0..search.limit) {
            customers.push(self.customer(*address, &plan, &search)?);
        }
        let next = self.next_page(&search, matching, &mut page);
        let total = page.total;
        let filters = self.filter_notes(&search.query, total > 0)?;
        let notes = search.note.into_iter().chain(filters).collect();
        let zone = self.visibility.zone();
        let time_zone = (!zone.is_utc()).then(|| zone.name().to_owned());
        Ok(SearchBody {
            customers,
            position: None,
            total,
            matching,
            notes,
            facets,
            next,
            time_zone,
        })
    }

    /// The token of the next page, if there is one.
    fn next_page(
        &self,
        search: &Search<'_>,
        matching: Matching,
        page: &mut Page,
    ) -> Option<SearchPage> {
        page.profiles.get(search.limit)?;
        let keys = || page.profiles[..search.limit].iter().map(|(key, _)| *key);
        // A page can consist of customers who have risen above the earlier ones.
        let (key, tie) = keys().chain(search.after.map(|after| (after.key, after.tie))).min()?;
        let ids = keys().map(|(_, tie)| tie).collect();
        let shown = self.pages.add(self.terms.0.0, std::mem::take(&mut page.shown), ids);
        Some(SearchPage { query: search.digest, matching, time: search.now, key, tie, shown })
    }

    /// Validates a request.
    fn read<'r>(&self, request: &'r SearchRequest, now: Timestamp) -> Result<Search<'r>, Error> {
        let (query, note) = query::read(&request.query, !request.complete)?;
        let limit = request.limit.unwrap_or(SEARCH_PAGE_DEFAULT);
        if !(1..=SEARCH_PAGE_MAX).contains(&limit) {
            let message = format!("`limit` must be between 1 and {SEARCH_PAGE_MAX}");
            return Err(Error::Invalid(message));
        }
        if request.facets.len() > SEARCH_FACETS_MAX {
            let message = format!("`facets` exceeds the limit of {SEARCH_FACETS_MAX}");
            return Err(Error::Invalid(message));
        }
        let sort = request.sort.as_deref().unwrap_or_default();
        let order = self.order(sort, &query)?;
        let digest = PageToken::digest([
            request.query.as_str(),
            sort,
            if request.complete { "complete" } else { "" },
        ]);
        let after = request.page.as_deref().map(str::parse::<SearchPage>).transpose();
        let after = after.map_err(|error| Error::Page(error.to_string()))?;
        if after.is_some_and(|after| after.query != digest) {
            return Err(Error::OtherPage);
        }
        let now = after.map_or(now.0, |after| after.time);
        let shown = self.pages.before(self.terms.0.0, after.map(|after| after.shown));
        Ok(Search { request, query, note, order, limit, digest, after, shown, now })
    }

    fn order(&self, sort: &str, query: &Node) -> Result<Order, Error> {
        let (name, is_ascending) = match sort.strip_suffix(":asc") {
            Some(name) => (name, true),
            None => (sort.strip_suffix(":desc").unwrap_or(sort), false),
        };
        let measure = match name {
            // Without words, all customers are equally relevant.
            "" | "relevance" if words(query) > 0 => return Ok(Order::Relevance),
            "" | "relevance" if !self.visibility.sees_measure(Measure::LastSeen) => {
                return Ok(Order::Relevance);
            }
            "" | "relevance" => Measure::LastSeen,
            name => Measure::parse(name).ok_or_else(|| {
                let names = Measure::ALL.map(Measure::as_str).join(", ");
                Error::Invalid(format!("unknown `sort` `{name}`: expected relevance, {names}"))
            })?,
        };
        if !self.visibility.sees_measure(measure) {
            return Err(Error::Invalid(format!("cannot sort by `{measure}`: it is not visible")));
        }
        Ok(match is_ascending {
            true => Order::Ascending(measure),
            false => Order::Descending(measure),
        })
    }

    /// Searches with growing tolerance, until enough customers match.
    fn find(&self, search: &Search<'_>) -> Result<(Matching, Plan, Page), Error> {
        if let Some(after) = search.after {
            return self.find_with(search, after.matching);
        }
        let exact = self.find_with(search, Matching::Exact)?;
        let words = words(&search.query);
        let enough = if words >= SURE_WORDS { 1 } else { FEW };
        if exact.2.total >= enough || words == 0 {
            return Ok(exact);
        }
        let similar = self.find_with(search, Matching::Similar)?;
        if similar.2.total > 0 {
            return Ok(if similar.2.total == exact.2.total { exact } else { similar });
        }
        let partial = self.find_with(search, Matching::Partial)?;
        Ok(if partial.2.total > 0 { partial } else { exact })
    }

    fn find_with(
        &self,
        search: &Search<'_>,
        matching: Matching,
    ) -> Result<(Matching, Plan, Page), Error> {
        let Self { terms, visibility, names, .. } = self;
        let attempt = |enough| {
            let typos = TypoBudget::default();
            let planner =
                Planner { terms: *terms, visibility, names, matching, typos, now: search.now };
            let mut plan = planner.node(&search.query)?;
            if matching == Matching::Partial {
                plan = planner.partial(plan, enough);
            }
            self.page(search, &plan).map(|page| (matching, plan, page))
        };
        // Many customers have half of the words of a sentence, but only one has its number.
        let (first, second) = match words(&search.query) > SURE_WORDS {
            true => (Enough::Key, Enough::Half),
            false => (Enough::Half, Enough::Key),
        };
        let found = attempt(first)?;
        if matching == Matching::Partial && found.2.total == 0 {
            attempt(second)
        } else {
            Ok(found)
        }
    }

    /// A query within the customers that the caller may find.
    fn visible(&self, query: Box<dyn Query>) -> BooleanQuery {
        let mut parts =
            vec![(Occur::Must, everyone(&self.index, self.terms)), (Occur::Must, query)];
        if let Some((purpose, now)) = self.visibility.consent() {
            parts.push((Occur::Must, with_consent(&self.index, self.terms, purpose, *now)));
        }
        BooleanQuery::new(parts)
    }

    fn page(&self, search: &Search<'_>, plan: &Plan) -> Result<Page, Error> {
        let Self { terms, visibility, index, .. } = self;
        let collector = PageCollector {
            order: search.order,
            tie: index.schema.tie_column(),
            amendments: index.amendments.clone(),
            limit: search.limit,
            after: search.after.map(|after| (after.key, after.tie)),
            now: visibility.sees_measure(Measure::LastSeen).then_some(search.now),
            shown: search.shown.clone(),
            keeps_all: !search.request.facets.is_empty(),
        };
        Ok(index.searcher.search(&self.visible(plan.query(index, *terms)?), &collector)?)
    }

    fn facet(&self, name: &str, page: &Page) -> Result<Vec<FacetValue>, Error> {
        let scope = Scope {
            terms: self.terms,
            selector: Selector::new(Some(name)),
            visibility: self.visibility.clone(),
        };
        facets::count(name, &scope, &self.index, page)
    }

    fn customer(
        &self,
        address: DocAddress,
        plan: &Plan,
        search: &Search<'_>,
    ) -> Result<CustomerMatch, Error> {
        let document = self.index.document(address)?;
        let id = document.id.to_string();
        let values = Values::of(&document, &id, &self.visibility);
        let found = plan.find(&values).unwrap_or_default();
        let names = values.all.iter().filter(|value| value.field == Field::Name);
        let identifiers = values.all.iter().filter_map(|value| match value.field {
            Field::Identifier(namespace) => Some(format!("{namespace}:{}", value.text)),
            _ => None,
        });
        let last_seen =
            document.last_seen.filter(|_| self.visibility.sees_measure(Measure::LastSeen));
        let shows = |measure| document.orders > 0 && self.visibility.sees_measure(measure);
        Ok(CustomerMatch {
            orders: shows(Measure::Orders).then_some(document.orders),
            revenue: shows(Measure::Revenue).then(|| Money(document.revenue.into()).to_string()),
            currency: document.currency.clone().filter(|_| shows(Measure::Revenue)),
            unmatched: plan.unmatched(&values),
            names: names.take(SHOWN_MAX).map(|value| value.text.to_owned()).collect(),
            identifiers: identifiers.take(SHOWN_MAX).collect(),
            last_seen: last_seen.map(|time| time.to_string()),
            highlights: highlights::highlights(&values, &found),
            explanation: search
                .request
                .explain
                .then(|| self.explain(&document, &values, &found, search.now)),
            id,
        })
    }

    fn explain(
        &self,
        document: &ProfileDocument,
        values: &Values<'_>,
        found: &[Found],
        now: i64,
    ) -> ScoreExplanation {
        let last_seen = document.measure(Measure::LastSeen);
        let last_seen = last_seen.filter(|_| self.visibility.sees_measure(Measure::LastSeen));
        let recency = ranking::recency(last_seen, now);
        let points = found.iter().map(|found| found.points).sum();
        let word = |found: &Found| {
            let value = &values.all[found.value];
            WordMatch {
                word: found.word.clone(),
                field: value.field.to_string(),
                text: value.text[found.start..found.end].to_owned(),
                kind: found.kind.as_str().to_owned(),
                points: found.points,
            }
        };
        let words = found.iter().map(word).collect();
        ScoreExplanation { score: ranking::score(points, recency), recency, words }
    }
}

/// The texts of the query that give points.
fn words(query: &Node) -> usize {
    match query {
        Node::All(parts) | Node::Any(parts) => parts.iter().map(words).sum(),
        Node::Not(_) => 0,
        Node::Clause(clause) => {
            let is_measure =
                clause.field.as_deref().is_some_and(|name| Measure::parse(name).is_some());
            let is_range = matches!(clause.value, crate::query::Value::Range { .. });
            usize::from(!is_measure && !is_range && filters::OpenFilter::of(clause).is_none())
        }
    }
}

#[cfg(test)]
mod tests;
