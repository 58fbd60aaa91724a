//! The recorded reads of a profile with data of both customers, summed up by reader.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::Action;
use acquaint_api::audit::Surface;
use acquaint_api::keys::customer_tokens::CUSTOMER_TOKEN_ID_PREFIX;
use acquaint_api::review::wrong_merge::{ExposedCustomerBody, ExposingReadBody, ReportGap};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::{IdentifierId, Timestamp};
use acquaint_query::AuditFilters;
use acquaint_storage::row::AuditRow;

use super::gaps::Gaps;
use super::history::{History, ids};
use crate::audit::{self, Holdings};

/// The reasons of one reader that a report has.
const REASONS_MAX: usize = 5;

const UNRECORDED: &str = "Plain lookups of services are not all recorded. Each system with a key \
    for profiles may have read this one.";
const EXPIRED: &str = "The audit log lacks reads from the beginning of the period: their records \
    are deleted, or an earlier release wrote none.";
const DROPPED: &str = "Some records of reads in the period could not be stored.";

/// The members in which the reads of one line of the report are equal.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Reader {
    key: String,
    surface: String,
    action: String,
    object: Option<String>,
    asked_for: Option<usize>,
    is_customer: bool,
    is_certain: bool,
}

/// The sum of the reads of one reader.
struct Tally {
    count: u64,
    first: Timestamp,
    last: Timestamp,
    reasons: Vec<String>,
}

/// The reads of one customer, and the lists and exports. Each has the earliest reader first.
pub(super) fn recorded(
    context: &ReadContext<'_>,
    (views, customers): (&[ProfileView], &[ExposedCustomerBody]),
    history: &History,
    gaps: &mut Gaps,
) -> Result<(Vec<ExposingReadBody>, Vec<ExposingReadBody>), Error> {
    let [first, second] = views else { return Ok(Default::default()) };
    let holdings = [first, second].map(|view| Holdings::of(context, view));
    let ids = [first, second].map(ids);
    let since = history.span().map_or(Timestamp::MIN, |(since, _)| since);
    let mut tallies = BTreeMap::new();
    // A record tells by itself what it showed, also outside the periods. The earlier ones have a
    // budget of their own, so that years of them hide none of a period.
    for (from, to) in [(Some(since), None), (None, Some(since))] {
        let filters = AuditFilters { from, to, ..AuditFilters::default() };
        gaps.bounded(context, "reads", || {
            let was_mixed = |profile, time| history.was_mixed(profile, time);
            audit::shown_together(context, &holdings, &filters, was_mixed, |time, row, profile| {
                let began = row.repeats.map_or(time, |repeats| repeats.since);
                if profile.is_some() || history.overlaps(began, time) {
                    let new = || Tally { count: 0, first: began, last: time, reasons: Vec::new() };
                    let tally = tallies.entry(Reader::of(row, profile, &ids)).or_insert_with(new);
                    tally.add(row, began, time);
                }
                Ok(())
            })
        })?;
    }
    note_coverage(context, history, gaps)?;

    let mut tallies = Vec::from_iter(tallies);
    tallies.sort_by_key(|(_, tally)| tally.first);
    let bodies = tallies.into_iter().map(|(reader, tally)| reader.body(tally, customers));
    let (lists, reads): (Vec<_>, Vec<_>) = bodies.partition(|body| is_list(&body.action));
    Ok((gaps.listed("readers", reads), gaps.listed("lists", lists)))
}

fn is_list(action: &str) -> bool {
    Action::named(action).is_some_and(|action| {
        action.is_list() || matches!(action, Action::ExportCustomers | Action::ExportEvidence)
    })
}

impl Reader {
    /// The reader of a record. `profile` is the id under which it showed both, if it tells.
    fn of(row: &AuditRow, profile: Option<IdentifierId>, ids: &[BTreeSet<IdentifierId>]) -> Self {
        let is_list = is_list(&row.action);
        let shown = row.shown.iter().find(|shown| Some(shown.profile) == profile);
        // A request without another identifier has named the one behind the profile id.
        let asked_for = shown.filter(|_| !is_list).and_then(|shown| {
            let is_named = |own: &BTreeSet<IdentifierId>| match shown.keys.is_empty() {
                true => own.contains(&shown.profile),
                false => !own.is_disjoint(&shown.keys),
            };
            let mut named = (0..ids.len()).filter(|customer| is_named(&ids[*customer]));
            named.next().filter(|_| named.next().is_none())
        });
        Self {
            key: row.source.clone(),
            surface: row.surface.clone(),
            action: row.action.clone(),
            // The object of another read is a customer token, of which each chat has its own.
            object: Some(row.object.clone()).filter(|object| is_list && !object.is_empty()),
            asked_for,
            // A token for one customer also works in the tools of an agent, which are a surface
            // too.
            is_customer: Surface::named(&row.surface) == Surface::Page
                || !is_list && row.object.starts_with(CUSTOMER_TOKEN_ID_PREFIX),
            is_certain: profile.is_some(),
        }
    }

    fn body(self, tally: Tally, customers: &[ExposedCustomerBody]) -> ExposingReadBody {
        ExposingReadBody {
            key: self.key,
            surface: Surface::named(&self.surface),
            action: self.action,
            object: self.object,
            asked_for: self.asked_for.map(|customer| customers[customer].key.clone()),
            by_customer: self.is_customer,
            count: tally.count,
            first: tally.first.to_string(),
            last: tally.last.to_string(),
            reasons: tally.reasons,
            certain: self.is_certain,
        }
    }
}

impl Tally {
    fn add(&mut self, row: &AuditRow, began: Timestamp, time: Timestamp) {
        self.count += row.repeats.map_or(1, |repeats| repeats.count);
        self.first = self.first.min(began);
        self.last = self.last.max(time);
        // The console sends its name if the person has given no reason.
        let is_given = !row.reason.is_empty() && row.reason != Surface::Console.as_str();
        if is_given && !self.reasons.contains(&row.reason) && self.reasons.len() < REASONS_MAX {
            self.reasons.push(row.reason.clone());
        }
    }
}

/// Notes the reads of the periods that the audit log lacks.
fn note_coverage(
    context: &ReadContext<'_>,
    history: &History,
    gaps: &mut Gaps,
) -> Result<(), Error> {
    let Some((since, _)) = history.span() else { return Ok(()) };
    let mut lacks = Vec::new();
    gaps.bounded(context, "gaps in the audit log", || {
        let coverage = audit::coverage(context)?;
        let has_expired = coverage.complete_since.is_some_and(|complete| since < complete);
        let has_dropped = coverage.dropped.iter().any(|gap| history.overlaps(gap.from, gap.to));
        lacks.extend([
            (coverage.has_unrecorded_lookups, ReportGap::ReadsUnrecorded, UNRECORDED),
            (has_expired, ReportGap::AuditExpired, EXPIRED),
            (has_dropped, ReportGap::AuditDropped, DROPPED),
        ]);
        Ok(())
    })?;
    for (_, code, says) in lacks.into_iter().filter(|(applies, ..)| *applies) {
        gaps.add(code, says);
    }
    Ok(())
}
