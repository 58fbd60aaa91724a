//! The list of likely duplicates.

use std::sync::Arc;
use std::time::Duration;

use acquaint_access::{Action, Caller, Disclosure, Scope, Workspace};
use acquaint_api::limits::REVIEW_PAGE_DEFAULT;
use acquaint_api::review::duplicates::{DuplicatesBody, DuplicatesQuery};
use acquaint_customer_view::{ReadContext, page_size};
use acquaint_error::Error;
use acquaint_matcher::{Field, PROBABILITY_MIN, Pair};
use acquaint_profile::ProfileId;
use acquaint_replica::ReadGuarantee;

use crate::Duplicates;
use crate::duplicates::threshold;
use crate::person::{Judge, Party, pair_body};
use crate::survey::{Findings, LIKELY, Sources};
use crate::table::Table;

/// The limit of a page.
const PAGE_MAX: usize = 1_000;
/// The limit of the pairs that a page examines. Rejected ones are among them.
const EXAMINED_MAX: usize = 5_000;
/// The longest wait for a new survey, if there is an earlier one.
const PATIENCE: Duration = Duration::from_secs(10);

/// The place of a pair in the list: its negative weight, and its profiles.
type Place = (f64, [ProfileId; 2]);

impl Duplicates {
    /// A page of the likely duplicates that no operator has decided on.
    pub async fn duplicates(
        self: &Arc<Self>,
        caller: &Caller,
        query: &DuplicatesQuery,
        at: &ReadGuarantee,
    ) -> Result<DuplicatesBody, Error> {
        let workspace = self.reviewed_workspace(caller)?;
        let above = threshold(query.above, LIKELY, PROBABILITY_MIN)?;
        let limit = page_size(query.limit, REVIEW_PAGE_DEFAULT, PAGE_MAX)?;
        let start = query.page.as_deref().map(parse).transpose()?;
        self.search.ensure_indexed(at).await?;
        let is_behind = start.is_none() && self.search.wait_indexed().await.is_err();
        let table = self.table(&workspace).await?;
        let changes = table.records.read().changes;
        let findings = match table.findings(Sources::All).filter(|_| start.is_some()) {
            Some(of_first_page) => of_first_page,
            None if *at == ReadGuarantee::default() => self.recent_survey(&table, PATIENCE).await?,
            None => self.survey(&table, Sources::All).await?,
        };
        let pending = is_behind || findings.changes < changes;
        let read = self.reads.read(caller, Action::ListDuplicates, move |context| {
            Ok(DuplicatesBody { pending, ..page(context, &table, &findings, start, above, limit)? })
        });
        read.await
    }

    /// The workspace of a caller who may see pairs of any customers.
    pub(crate) fn reviewed_workspace(&self, caller: &Caller) -> Result<Arc<Workspace>, Error> {
        caller.require(Scope::ProfilesRead)?;
        let workspace = self.local.workspace(caller.workspace)?;
        Disclosure::to(caller, &workspace)?.require_links("the review of duplicates")?;
        self.search.require_search()?;
        self.usage.check_lookup_quota(&workspace, 1)?;
        Ok(workspace)
    }
}

fn page(
    context: &ReadContext<'_>,
    table: &Table,
    findings: &Findings,
    start: Option<Place>,
    above: f64,
    limit: usize,
) -> Result<DuplicatesBody, Error> {
    let place =
        |pair: &Pair| (-pair.weight, pair.records.map(|record| findings.ids[record as usize]));
    let pairs = &findings.survey.pairs;
    let rest = &pairs[pairs.partition_point(|pair| Some(place(pair)) < start)..];
    let (judge, mut page) =
        (Judge { table, model: &findings.survey.model }, DuplicatesBody::default());
    for (examined, pair) in rest.iter().take_while(|pair| pair.probability() >= above).enumerate() {
        let (rank, [a, b]) = place(pair);
        if page.pairs.len() == limit || examined == EXAMINED_MAX || context.is_half_spent() {
            page.next = Some(format!("{:x}-{a}-{b}", rank.to_bits()));
            break;
        }
        let read = |id| Party::read(context, &table.conventions, id);
        let (Some(a), Some(b)) = (read(a)?, read(b)?) else { continue };
        let score = judge.score([&a, &b]);
        if score.probability() >= above && !a.is_kept_from(&b) {
            let mut reasons = judge.conflicts([&a, &b]);
            reasons.extend(judge.doubts([&a, &b], above));
            let hold = reasons.first().copied();
            page.pairs.push(pair_body(context, [&a, &b], &score, hold, &reasons));
        }
    }
    let people = &table.records.read().people;
    let counts = Field::ALL.map(|field| (field.as_str().to_owned(), people.count_with(field)));
    page.fields = counts.into_iter().filter(|(_, count)| *count > 0).collect();
    Ok(page)
}

fn parse(token: &str) -> Result<Place, Error> {
    let place = || {
        let (rank, ids) = token.split_once('-')?;
        let (a, b) = ids.split_once('-')?;
        Some((
            f64::from_bits(u64::from_str_radix(rank, 16).ok()?),
            [a.parse().ok()?, b.parse().ok()?],
        ))
    };
    place().ok_or_else(Error::unknown_page)
}
