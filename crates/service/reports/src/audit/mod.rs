//! The audit log as NDJSON, oldest record first.
//!
//! ```text
//! all          records of changes ─┐
//!              records of reads ───┴─► merged by time ─► page ─► rows ─► filters ─► lines
//! a customer   index of each identifier, and of all customers ─► the same
//! ```
//!
//! - A customer has the records that name one of her identifiers, and those that showed data which
//!   is hers now, under whichever profile ([`Holdings`]).
//! - If the identifiers are no customer any more, the records of the key itself remain.

mod coverage;
mod holdings;

use std::collections::BTreeSet;

use acquaint_access::Action;
use acquaint_api::ProfileKey;
use acquaint_api::audit::{AuditLine, AuditRepeats, Surface};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, ProfileId, Timestamp, WorkspaceId};
use acquaint_query::AuditFilters;
use acquaint_storage::row::{ALL_CUSTOMERS, AuditRow, Repeats};
use acquaint_storage::{AuditClass, Key, KeyRange, Order, Read};

use crate::export::chunks::{Chunks, Ended};

pub(crate) use coverage::coverage;
pub(crate) use holdings::Holdings;

/// The keys in one read.
const PAGE_ROWS: usize = 256;

/// A record in the order of the log.
type Place = (Timestamp, u64, AuditClass);

/// An ordered part of the records.
#[derive(Clone, Copy)]
enum Part {
    Class(AuditClass),
    Customer(IdentifierId),
}

impl Part {
    fn range(self, workspace: WorkspaceId) -> KeyRange {
        match self {
            Self::Class(class) => KeyRange::audit_records(workspace, class),
            Self::Customer(customer) => KeyRange::audited_customer(workspace, &customer),
        }
    }

    /// The key of a place. That of another class is between the same records.
    fn key(self, workspace: WorkspaceId, (time, id, class): Place) -> Key {
        match self {
            Self::Class(class) => Key::AuditRecord { workspace, class, time, id },
            Self::Customer(customer) => {
                Key::AuditedCustomer { workspace, customer, time, id, class }
            }
        }
    }
}

/// Sends all records that pass the filters. It blocks, so it needs a thread of its own.
pub(crate) fn write(
    context: &ReadContext<'_>,
    mut chunks: Chunks<'_>,
    filters: &AuditFilters,
) -> Result<(), Error> {
    let Some(key) = &filters.customer else {
        let parts = AuditClass::ALL.map(Part::Class);
        let done = for_each(context, &parts, filters, |time, row| chunks.line(&line(time, row)));
        return chunks.end(done);
    };
    let holdings = holdings_of(context, key)?.with_ids([ALL_CUSTOMERS]);
    let done = for_each_of(context, &holdings, filters, |time, row, shown_as| {
        let shown_as = shown_as.into_iter().map(|id| ProfileId(id).to_string()).collect();
        chunks.line(&AuditLine { shown_as, ..line(time, row) })
    });
    chunks.end(done)
}

/// The data of the customer with a key.
fn holdings_of(context: &ReadContext<'_>, key: &ProfileKey) -> Result<Holdings, Error> {
    let holdings = match context.profile(key) {
        Ok(profile) => Holdings::of(context, &profile),
        // The identifier is unknown, shared or blocked. Requests may have named it.
        Err(Error::Refused { .. } | Error::Shared { .. }) => Holdings::default(),
        Err(error) => return Err(error),
    };
    Ok(holdings.with_ids(context.workspace.identifier_id(key)))
}

/// Visits the records of a customer that pass the filters, each with the profile ids under which it
/// showed her data.
pub(crate) fn for_each_of(
    context: &ReadContext<'_>,
    holdings: &Holdings,
    filters: &AuditFilters,
    mut visit: impl FnMut(Timestamp, AuditRow, Vec<IdentifierId>) -> Result<(), Ended>,
) -> Result<(), Ended> {
    let parts = Vec::from_iter(holdings.indexed().into_iter().map(Part::Customer));
    for_each(context, &parts, filters, |time, row| {
        let shown_as = holdings.shown_as(context, time, &row)?;
        if shown_as.is_empty() && !holdings.is_named_in(&row) {
            return Ok(());
        }
        visit(time, row, shown_as)
    })
}

/// Visits the records in which one profile showed data of both customers, with the id of this
/// profile. The id is `None` if a record cannot tell: it is that of an export of all customers, is
/// incomplete, or is that of an earlier release and names one of the two.
///
/// A record knows only interactions. `was_mixed` tells whether a profile had both at a time, also
/// if all that it had of one was an address.
pub(crate) fn shown_together(
    context: &ReadContext<'_>,
    [first, second]: &[Holdings; 2],
    filters: &AuditFilters,
    was_mixed: impl Fn(IdentifierId, Timestamp) -> bool,
    mut visit: impl FnMut(Timestamp, &AuditRow, Option<IdentifierId>) -> Result<(), Ended>,
) -> Result<(), Ended> {
    let mut ids = first.indexed();
    ids.extend(second.indexed().into_iter().chain([ALL_CUSTOMERS]));
    let parts = Vec::from_iter(ids.into_iter().map(Part::Customer));
    for_each(context, &parts, filters, |time, row| {
        let of_first = first.shown_as(context, time, &row)?;
        let of_second = second.shown_as(context, time, &row)?;
        let has_both = |id: &&IdentifierId| {
            of_first.contains(id) && of_second.contains(id) || was_mixed(**id, time)
        };
        if let Some(&both) = of_first.iter().chain(&of_second).find(has_both) {
            return visit(time, &row, Some(both));
        }
        let Some(action) = Action::named(&row.action) else { return Ok(()) };
        let is_old_read = row.surface.is_empty()
            && (action.is_routine() || action == Action::ExportSubject)
            && (first.is_named_in(&row) || second.is_named_in(&row));
        let is_of_all = matches!(action, Action::ExportCustomers | Action::ExportEvidence);
        let is_answered = row.outcome.as_deref() == Some("ok");
        if is_answered && (is_old_read || is_of_all || row.is_incomplete) {
            visit(time, &row, None)?;
        }
        Ok(())
    })
}

/// Visits the successful changes of one kind since a time, each with its object.
pub(crate) fn for_each_change(
    context: &ReadContext<'_>,
    action: Action,
    from: Timestamp,
    mut visit: impl FnMut(Timestamp, String),
) -> Result<(), Ended> {
    let filters =
        AuditFilters { action: Some(action), from: Some(from), ..AuditFilters::default() };
    for_each(context, &[Part::Class(AuditClass::Changes)], &filters, |time, row| {
        if row.outcome.as_deref() == Some("ok") {
            visit(time, row.object);
        }
        Ok(())
    })
}

/// Visits the records of these parts that pass the filters.
fn for_each(
    context: &ReadContext<'_>,
    parts: &[Part],
    filters: &AuditFilters,
    mut visit: impl FnMut(Timestamp, AuditRow) -> Result<(), Ended>,
) -> Result<(), Ended> {
    let workspace = context.workspace.id;
    let is_wanted = |row: &AuditRow| {
        filters.key.as_ref().is_none_or(|key| *key == row.source)
            && filters.action.is_none_or(|action| action.as_str() == row.action)
    };
    let mut after = None;
    loop {
        let page = page(context, parts, filters, after)?;
        let Some(last) = page.last() else {
            return Ok(());
        };
        after = Some(*last);
        // The record of a long list is large, so one is read at a time.
        for (time, id, class) in page {
            let row =
                context.view.get::<AuditRow>(&Key::AuditRecord { workspace, class, time, id })?;
            let row = row.ok_or_else(|| {
                Error::Inconsistent("an index entry refers to a missing audit record".into())
            })?;
            if is_wanted(&row) {
                visit(time, row)?;
            }
        }
    }
}

/// The next records of all parts together.
fn page(
    context: &ReadContext<'_>,
    parts: &[Part],
    filters: &AuditFilters,
    after: Option<Place>,
) -> Result<BTreeSet<Place>, Error> {
    let workspace = context.workspace.id;
    let start = |time| (time, 0, AuditClass::Changes);
    let mut page = BTreeSet::new();
    for part in parts {
        let mut range = part.range(workspace);
        if let Some(after) = after {
            range = range.after(&part.key(workspace, after));
        } else if let Some(from) = filters.from {
            range = range.starting_at(&part.key(workspace, start(from)));
        }
        if let Some(to) = filters.to {
            range = range.before(&part.key(workspace, start(to)));
        }
        for key in context.view.scan_keys(&range, Order::Ascending, PAGE_ROWS)? {
            if let Key::AuditRecord { time, id, class, .. }
            | Key::AuditedCustomer { time, id, class, .. } = Key::decode(&key)?
            {
                page.insert((time, id, class));
            }
        }
        // The others come with a later page.
        while page.len() > PAGE_ROWS {
            page.pop_last();
        }
    }
    Ok(page)
}

/// A record as the API returns it.
pub(crate) fn line(time: Timestamp, row: AuditRow) -> AuditLine {
    let is_given = |text: &String| !text.is_empty();
    let all_customers = row.customers.contains(&ALL_CUSTOMERS);
    let customers = row.named().into_iter().filter(|id| *id != ALL_CUSTOMERS);
    AuditLine {
        time: time.to_string(),
        key: row.source,
        surface: Surface::named(&row.surface),
        action: row.action,
        object: Some(row.object).filter(is_given),
        customers: customers.map(|id| ProfileId(id).to_string()).collect(),
        shown_as: Vec::new(),
        incomplete: row.is_incomplete,
        all_customers,
        reason: Some(row.reason).filter(is_given),
        outcome: row.outcome.unwrap_or_else(|| "unknown".to_owned()),
        repeats: row
            .repeats
            .map(|Repeats { count, since }| AuditRepeats { count, since: since.to_string() }),
        position: row.index,
    }
}
