//! Decides whether a read showed data that is a customer's now.
//!
//! ```text
//! parts of a profile at the time of the read ─┐
//! parts of the customer now ──────────────────┴─► a common interaction, received before the read?
//! ```
//!
//! No merge or split moves an interaction. The answer therefore needs no history of profiles, and
//! does not depend on the cause of a split.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use acquaint_customer_view::timeline::Merge;
use acquaint_customer_view::{Part, ReadContext, TimelineOptions, extent};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::{Day, IdentifierId, Timestamp};
use acquaint_storage::row::{ALL_CUSTOMERS, AuditRow, InteractionRow, ShownPart};
use acquaint_storage::{Order, Read};

/// The limit of the interactions that are searched for a first receipt.
const ROWS_MAX: usize = 1_000;
/// The limit of the remembered receipts.
const RECEIPTS_MAX: usize = 10_000;

/// The identifiers and the interactions of a customer. Without a profile, it has ids only.
#[derive(Default)]
pub(crate) struct Holdings {
    ids: BTreeSet<IdentifierId>,
    /// Her parts by their anchors.
    parts: BTreeMap<IdentifierId, Vec<Part>>,
    /// The first receipt of her interactions in each shown part that was examined.
    receipts: RefCell<BTreeMap<ShownPart, Option<Timestamp>>>,
}

impl Holdings {
    /// The holdings of a profile.
    pub(crate) fn of(context: &ReadContext<'_>, view: &ProfileView) -> Self {
        let mut holdings = Self::default().with_ids([IdentifierId(view.canonical.0)]);
        let mut view = view.clone();
        for identifier in view.members.iter_mut().flat_map(|member| &mut member.identifiers) {
            holdings.ids.insert(IdentifierId(identifier.id.0));
            // Retention can have deleted the interactions that a read has shown under it.
            identifier.is_anchor = true;
        }
        for part in extent(&context.workspace.namespaces, &view) {
            holdings.parts.entry(part.anchor).or_default().push(part);
        }
        holdings
    }

    /// The same with further identifiers.
    pub(crate) fn with_ids(mut self, ids: impl IntoIterator<Item = IdentifierId>) -> Self {
        self.ids.extend(ids);
        self
    }

    /// The ids under which the index has her records.
    pub(crate) fn indexed(&self) -> BTreeSet<IdentifierId> {
        self.ids.iter().chain(self.parts.keys()).copied().collect()
    }

    /// Whether a record concerns her without showing her data, as that of a fact does.
    pub(super) fn is_named_in(&self, row: &AuditRow) -> bool {
        if self.parts.is_empty() {
            return !self.ids.is_disjoint(&row.indexed());
        }
        !self.ids.is_disjoint(&row.customers)
            || row.is_incomplete && self.ids.contains(&ALL_CUSTOMERS)
    }

    /// The ids of the profiles in a record that had her data at its time.
    pub(super) fn shown_as(
        &self,
        context: &ReadContext<'_>,
        time: Timestamp,
        row: &AuditRow,
    ) -> Result<Vec<IdentifierId>, Error> {
        let mut profiles = Vec::new();
        for shown in &row.shown {
            for part in &shown.parts {
                if self.first_receipt(context, part)?.is_some_and(|first| first <= time) {
                    profiles.push(shown.profile);
                    break;
                }
            }
        }
        Ok(profiles)
    }

    /// The time since which a shown part has had an interaction of hers.
    fn first_receipt(
        &self,
        context: &ReadContext<'_>,
        shown: &ShownPart,
    ) -> Result<Option<Timestamp>, Error> {
        let Some(own) = self.parts.get(&shown.anchor) else { return Ok(None) };
        // Whatever the read has found in a part that is wholly hers was her data.
        let is_whole = |part: &Part| part.strand.is_none() && part.days.is_none();
        if own.iter().any(is_whole) && shown.days.is_none() {
            return Ok(Some(Timestamp::MIN));
        }
        if let Some(known) = self.receipts.borrow().get(shown) {
            return Ok(*known);
        }
        let common = Vec::from_iter(own.iter().filter_map(|part| within(part, shown)));
        let first = first_receipt_in(context, &common)?;
        let mut receipts = self.receipts.borrow_mut();
        if receipts.len() < RECEIPTS_MAX {
            receipts.insert(shown.clone(), first);
        }
        Ok(first)
    }
}

/// The interactions of a part that a shown part of the same anchor has too.
fn within(own: &Part, shown: &ShownPart) -> Option<Part> {
    if own.strand.zip(shown.strand).is_some_and(|(own, shown)| own != shown) {
        return None;
    }
    let days = match (&own.days, &shown.days) {
        (own, None) => own.clone(),
        (None, Some(shown)) => Some(shown.iter().map(|&(first, last)| first..=last).collect()),
        (Some(own), Some(shown)) => Some(common_days(own, shown)),
    };
    let has_days = days.as_ref().is_none_or(|days| !days.is_empty());
    has_days.then(|| Part { strand: own.strand.or(shown.strand), days, ..own.clone() })
}

/// The days in both lists of sorted and disjoint periods.
fn common_days(own: &[RangeInclusive<Day>], shown: &[(Day, Day)]) -> Vec<RangeInclusive<Day>> {
    let mut common = Vec::new();
    for days in own {
        let ended = shown.partition_point(|(_, last)| last < days.start());
        let overlapping = shown[ended..].iter().take_while(|(first, _)| first <= days.end());
        common.extend(
            overlapping.map(|&(first, last)| first.max(*days.start())..=last.min(*days.end())),
        );
    }
    common
}

/// The first receipt of an interaction in these parts. If they have too many to tell, it is the
/// earliest possible time, so that no read is missed.
fn first_receipt_in(context: &ReadContext<'_>, parts: &[Part]) -> Result<Option<Timestamp>, Error> {
    let options = TimelineOptions { limit: ROWS_MAX, ..TimelineOptions::default() };
    let mut merge = Merge::new(context, parts, &options, Order::Descending)?;
    let keys = merge.take(ROWS_MAX)?;
    if !merge.is_empty() {
        return Ok(Some(Timestamp::MIN));
    }
    let mut receipts = Vec::new();
    for (_, key) in keys {
        let row = context.view.get::<InteractionRow>(&key)?;
        receipts.extend(row.map(|row| row.interaction.received));
    }
    Ok(receipts.into_iter().min())
}
