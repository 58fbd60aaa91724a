//! The customers behind a measure in the order of their values or days.
//!
//! A pass over the population keeps one page. Only its customers are read, for names and texts.
//! A later page leaves out the [shown customers](acquaint_api::ShownPages).

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::experience::{MeasureQuery, RankedCustomerBody, RankingBody};
use acquaint_api::limits::{MEMBERS_PAGE_DEFAULT, RANKING_PAGE_MAX};
use acquaint_customer_view::page_size;
use acquaint_error::Error;
use acquaint_experience_model::{By, Selection, Share};
use acquaint_experience_rows::HasExperience;
use acquaint_identity::IdentifierId;
use acquaint_profile::ProfileId;
use acquaint_profile::reading::Data;
use acquaint_query::json_number;
use serde_json::{Value, json};

use crate::Segments;
use crate::members::evaluated;
use crate::population::Population;
use crate::profile_id::{short, stored};
use crate::segments::invalid;

/// The interactions that are read for comments, after which a page ends early.
const PAGE_INTERACTIONS: u64 = 200_000;

#[derive(Clone, Copy)]
enum Order {
    Highest,
    Lowest,
    Newest,
    Oldest,
}

/// The place of a customer in an order. The smallest one is the first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    key: i64,
    id: IdentifierId,
}

impl Order {
    fn parse(name: &str) -> Result<Self, Error> {
        match name {
            "highest" => Ok(Self::Highest),
            "lowest" => Ok(Self::Lowest),
            "newest" => Ok(Self::Newest),
            "oldest" => Ok(Self::Oldest),
            _ => Err(invalid("unknown order: expected highest, lowest, newest or oldest")),
        }
    }

    fn key(self, share: &Share) -> i64 {
        let (value, day) = (share.value.unwrap_or_default().0, i128::from(share.day.0));
        let key = match self {
            Self::Highest => -value,
            Self::Lowest => value,
            Self::Newest => -day,
            Self::Oldest => day,
        };
        key.clamp(i64::MIN.into(), i64::MAX.into()) as i64
    }
}

impl Rank {
    /// The token of the page after this place, with the checksum of the shown customers.
    fn token(self, shown: u64) -> String {
        format!("{}.{}.{shown}", ProfileId(stored(self.id)), self.key)
    }

    fn of_token(token: &str) -> Result<(Self, u64), Error> {
        let read = || {
            let (id, rest) = token.split_once('.')?;
            let (key, shown) = rest.split_once('.')?;
            let ProfileId(id) = id.parse().ok()?;
            Some((Self { key: key.parse().ok()?, id: IdentifierId(id.0) }, shown.parse().ok()?))
        };
        read().ok_or_else(Error::unknown_page)
    }
}

impl Segments {
    /// A page of the sorted customers behind a measure, with their values and comments.
    pub async fn measure_ranking(
        self: &Arc<Self>,
        caller: &Caller,
        name: &str,
        order: &str,
        query: &MeasureQuery,
    ) -> Result<RankingBody, Error> {
        let (question, warnings) = self.question(caller, name, query)?;
        let order = Order::parse(order)?;
        let (after, checksum) = query.page.as_deref().map(Rank::of_token).transpose()?.unzip();
        let workspace = caller.workspace.0;
        let segments = Arc::clone(self);
        let limit = page_size(query.limit, MEMBERS_PAGE_DEFAULT, RANKING_PAGE_MAX)?;
        let (segment, query) = (query.segment.clone(), query.clone());
        let read = move |population: &Population<'_>| {
            let disclosure = population.context.disclosure();
            let shows_days = disclosure.shows_data(&[Data::Interactions]);
            disclosure.require_data(shows_days, "the values of single customers")?;
            let (values, unit) = question.measure.shares();
            let mut page = RankingBody {
                values: values.to_owned(),
                unit: unit.to_owned(),
                building: population.building(),
                warnings,
                ..RankingBody::default()
            };
            let Some(selection) = population.select(&question, &query)? else { return Ok(page) };
            page.when = population.condition(&selection, question.by, &query);
            let mut first = BTreeMap::new();
            let mut shown = segments.results.pages.before(workspace, checksum);
            population.for_each(None, |id, encoded| {
                if selection.can_include(encoded.outline())
                    && let Some(share) = selection.share(&encoded.contribution()?)
                {
                    page.total += 1;
                    let rank = Rank { key: order.key(&share), id };
                    if !shown.has(short(id), Some(rank) <= after) {
                        first.insert(rank, share);
                    }
                    // One more tells whether a further page follows.
                    if first.len() > limit + 1 {
                        first.pop_last();
                    }
                }
                Ok(true)
            })?;
            shown.verify()?;
            let ranks = Vec::from_iter(first.keys().copied());
            if let Some(last) = population.fill(&mut page, first, limit)? {
                let filled = ranks.into_iter().take_while(|rank| *rank <= last);
                let ids = filled.map(|rank| short(rank.id)).collect();
                let checksum = segments.results.pages.add(workspace, shown, ids);
                // A page can consist of customers who have risen above the earlier ones.
                page.next = Some(after.map_or(last, |after| after.max(last)).token(checksum));
            }
            Ok(page)
        };
        self.read_population(caller, Action::ReadMembers.on("measure ranking"), segment, read).await
    }
}

impl Population<'_> {
    fn condition(&self, of: &Selection, by: Option<By>, query: &MeasureQuery) -> Option<Value> {
        let is_dated = query.group.is_some() && matches!(by, Some(By::Day | By::Week | By::Month));
        let moves = query.from.is_none() && query.to.is_none() && !is_dated;
        let mut all = of.conditions(self.zone(), moves)?;
        all.extend(query.segment.iter().map(|name| json!({"in_segment": name})));
        let consent = self.context.disclosure().consent();
        all.extend(consent.map(|purpose| json!({"consent": purpose, "is": true})));
        if all.len() == 1 { all.pop() } else { Some(json!({"all": all})) }
    }

    /// Fills a page. Returns its last place if a further one follows.
    fn fill(
        &self,
        page: &mut RankingBody,
        shares: BTreeMap<Rank, Share>,
        limit: usize,
    ) -> Result<Option<Rank>, Error> {
        let (mut interactions, mut last) = (0, None);
        for (index, (rank, share)) in shares.into_iter().enumerate() {
            if index == limit || interactions >= PAGE_INTERACTIONS {
                return Ok(last);
            }
            page.customers.extend(self.ranked(rank.id, share, &mut interactions)?);
            last = Some(rank);
        }
        Ok(None)
    }

    /// None if the customer has just been merged or erased, or has withdrawn the consent.
    fn ranked(
        &self,
        id: IdentifierId,
        share: Share,
        interactions: &mut u64,
    ) -> Result<Option<RankedCustomerBody>, Error> {
        let context = self.context;
        let Some((customer, view)) = self.member(id)?.zip(context.customer(id)?) else {
            return Ok(None);
        };
        let mut comment = None;
        // The text behind a sentiment can be that of an answer.
        let shows_answers = context.disclosure().shows_data(&[Data::Surveys]);
        if let Some(witness) = share.witness.filter(|one| shows_answers || !one.can_be_answer()) {
            let definitions = &context.workspace.experience().definitions;
            evaluated(context, &view, definitions, interactions, |customer, disclosed| {
                let text = customer.at(self.at).text_of(&witness);
                comment = text.map(|text| disclosed.text(&text).into_owned());
            })?;
        }
        Ok(Some(RankedCustomerBody {
            customer,
            value: share.value.and_then(json_number),
            measured_in: share.unit,
            n: share.n,
            day: share.day.to_string(),
            result: share.result,
            comment,
            inferred: share.is_inferred,
        }))
    }
}
