//! The audit log as NDJSON, oldest record first.
//!
//! ```text
//! all          records of changes ─┐
//!              records of reads ───┴─► merged by time ─► page ─► rows ─► filters ─► lines
//! a customer   index of each identifier, and of all customers ─► the same
//! ```
//!
//! - A customer has the records of all identifiers that belong to the profile now. A profile id is
//!   that of an identifier, so records from before a merge are included.
//! - If the identifiers are no customer any more, the records of the key itself remain.

use std::collections::BTreeSet;

use acquaint_api::audit::AuditLine;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, ProfileId, Timestamp, WorkspaceId};
use acquaint_query::AuditFilters;
use acquaint_storage::row::{ALL_CUSTOMERS, AuditRow};
use acquaint_storage::{AuditClass, Key, KeyRange, Order, Read};

use crate::export::chunks::{Chunks, Ended};

/// Records in one read.
const PAGE_ROWS: usize = 256;

/// A record in the order of the log.
type Place = (Timestamp, u64, AuditClass);

/// An ordered part of the records.
#[derive(Clone, Copy)]
pub(crate) enum Part {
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
    let parts = parts(context, filters)?;
    let done = for_each(context, &parts, filters, |time, row| chunks.line(&line(time, row)));
    chunks.end(done)
}

/// Visits the records of these parts that pass the filters.
pub(crate) fn for_each(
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
        let key = |(time, id, class)| Key::AuditRecord { workspace, class, time, id };
        let keys: Vec<Key> = page.iter().copied().map(key).collect();
        let rows = context.view.multi_get::<AuditRow>(&keys)?;
        for ((time, ..), row) in page.into_iter().zip(rows) {
            let row = row.ok_or_else(|| {
                Error::Inconsistent("an index entry refers to a missing audit record".into())
            })?;
            if is_wanted(&row) {
                visit(time, row)?;
            }
        }
    }
}

/// The parts that together have the records of the filters.
fn parts(context: &ReadContext<'_>, filters: &AuditFilters) -> Result<Vec<Part>, Error> {
    let Some(key) = &filters.customer else {
        return Ok(AuditClass::ALL.map(Part::Class).into());
    };
    let mut customers = BTreeSet::from([ALL_CUSTOMERS]);
    customers.extend(context.workspace.identifier_id(key));
    match context.profile(key) {
        Ok(profile) => {
            let identifiers = profile.members.iter().flat_map(|member| &member.identifiers);
            customers.extend(identifiers.map(|identifier| IdentifierId(identifier.id.0)));
            customers.insert(IdentifierId(profile.canonical.0));
        }
        // The identifier is unknown, shared or blocked. Requests may have named it.
        Err(Error::Refused { .. } | Error::Shared { .. }) => {}
        Err(error) => return Err(error),
    }
    Ok(customers.into_iter().map(Part::Customer).collect())
}

/// The next records of all parts together.
fn page(
    context: &ReadContext<'_>,
    parts: &[Part],
    filters: &AuditFilters,
    after: Option<Place>,
) -> Result<BTreeSet<Place>, Error> {
    let workspace = context.workspace.id;
    let start = |time| (time, 0, AuditClass::Rare);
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

fn line(time: Timestamp, row: AuditRow) -> AuditLine {
    let is_given = |text: &String| !text.is_empty();
    let all_customers = row.customers.contains(&ALL_CUSTOMERS);
    let customers = row.customers.into_iter().filter(|id| *id != ALL_CUSTOMERS);
    AuditLine {
        time: time.to_string(),
        key: row.source,
        action: row.action,
        object: Some(row.object).filter(is_given),
        customers: customers.map(|id| ProfileId(id).to_string()).collect(),
        all_customers,
        reason: Some(row.reason).filter(is_given),
        outcome: row.outcome.unwrap_or_else(|| "unknown".to_owned()),
        position: row.index,
    }
}
