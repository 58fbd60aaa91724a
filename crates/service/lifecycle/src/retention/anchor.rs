//! Decides on the expired interactions of one anchor, newest first.
//!
//! An expired interaction is removed, unless it has a statement that no later expired one repeats,
//! the oldest value that a rule keeps, or a link on which an opt-out or a kept order can depend. It
//! is then reduced.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::retention::RetentionCounts;
use acquaint_customer_view::{Attribution, ReadContext, is_complete};
use acquaint_error::Error;
use acquaint_identity::{Class, Lookup, Rank, Scope};
use acquaint_ingest::expiry;
use acquaint_profile::{Flags, IdentifierId, Interaction, StrandId, Timestamp};
use acquaint_replica::rollups::rollup_in;
use acquaint_storage::command::Edit;
use acquaint_storage::row::{InteractionRow, RetentionRow};
use acquaint_storage::{Key, KeyRange, NameHash, Order, Read, Span};

use super::first_traits::FirstTraits;
use super::orders::KeptOrders;
use super::things::ExpiredThings;
use crate::erasure::plan::is_device;
use crate::reviser::Revisions;
use crate::rows;
use crate::safeguards::Expired;

/// The entries in each map of an anchor. Beyond them, repetitions are kept and links not counted.
pub(super) const KNOWN_MAX: usize = 100_000;
/// The days of evidence that keep a link as strong as it was: it then recurs.
const LINK_DAYS: usize = 2;
/// The time for which a link that arrived expired waits for the opt-outs of the same import.
const IMPORT_MS: i64 = 3_600_000;

/// The progress in one anchor.
pub(super) struct AnchorSweep {
    retention: RetentionRow,
    anchor: IdentifierId,
    /// Whether it belongs to an idle anonymous profile.
    is_idle: bool,
    is_changed: bool,
    /// The time from which on nothing is expired.
    horizon: Timestamp,
    before: Option<Key>,
    /// The hashes of the kept statements and links.
    kept: BTreeSet<NameHash>,
    first_traits: FirstTraits,
    things: ExpiredThings,
    /// The strands with several identifiers, and whether an interaction of each stays.
    links: BTreeMap<StrandId, bool>,
    /// The customer of the last link.
    customer: Option<Customer>,
}

/// The reasons of a customer to keep links.
struct Customer {
    id: acquaint_identity::IdentifierId,
    /// Whether they have an opt-out, or may have one.
    refuses: bool,
    orders: KeptOrders,
}

impl AnchorSweep {
    pub(super) fn new(
        context: &ReadContext<'_>,
        retention: RetentionRow,
        anchor: IdentifierId,
    ) -> Result<Self, Error> {
        let RetentionRow { interactions_days, orders_days, anonymous_days, .. } = retention;
        let is_idle = anonymous_days.is_some()
            && is_idle(context, anchor, retention.horizon(anonymous_days))?;
        let periods = [interactions_days, orders_days, anonymous_days.filter(|_| is_idle)];
        let horizon = retention.horizon(periods.into_iter().flatten().min());
        let (kept, links) = (BTreeSet::new(), BTreeMap::new());
        Ok(Self {
            retention,
            anchor,
            is_idle,
            is_changed: false,
            horizon,
            before: None,
            kept,
            first_traits: FirstTraits::default(),
            things: ExpiredThings::default(),
            links,
            customer: None,
        })
    }

    /// Decides on the next interactions. Returns whether they were the last ones.
    pub(super) fn advance(
        &mut self,
        context: &ReadContext<'_>,
        (found, expired): (&mut Revisions, &mut Expired),
        counts: &mut RetentionCounts,
    ) -> Result<bool, Error> {
        let (view, workspace, horizon) = (&context.view, context.workspace.id, Some(self.horizon));
        let range = KeyRange::interactions_between(workspace, &self.anchor, None, horizon);
        if !self.first_traits.advance(context, &range)? {
            return Ok(false);
        }
        let range = self.before.iter().fold(range, KeyRange::before);
        let page = view.scan::<InteractionRow>(&range, Order::Descending, rows::PAGE_ROWS)?;
        for (key, row) in &page {
            let edit = self.decide(context, row)?;
            let is_known = self.links.len() < KNOWN_MAX || self.links.contains_key(&row.strand);
            if row.interaction.identifiers.len() > 1 && is_known {
                *self.links.entry(row.strand).or_default() |= edit != Some(Edit::Expire);
            }
            if let Some(edit) = edit {
                match edit {
                    Edit::Replace(_) => counts.reduced += 1,
                    Edit::Expire | Edit::Erase | Edit::Withdraw => counts.removed += 1,
                    Edit::Unmark(_) => {}
                }
                if edit == Edit::Expire {
                    expired.push(key, row);
                }
                let gone = (row, self.is_idle.then_some(self.anchor));
                counts.removed +=
                    self.things.remove_steps(context, &self.retention, gone, found)?;
                self.is_changed = true;
                found.push(key, row.strand, edit);
            }
        }
        self.before = page.get(rows::PAGE_ROWS - 1).map(|(key, _)| key.clone());
        if self.before.is_some() {
            return Ok(false);
        }
        counts.anonymous += u64::from(self.is_idle && self.is_changed);
        for (strand, _) in self.links.iter().filter(|(_, stays)| !**stays) {
            let (anchor, later) = (context.anchor(self.anchor), Span::between(horizon, None));
            let left = anchor.positions(Some(*strand), later, Order::Ascending, 1, view)?;
            counts.links += u64::from(left.is_empty());
        }
        Ok(true)
    }

    fn decide(
        &mut self,
        context: &ReadContext<'_>,
        old: &InteractionRow,
    ) -> Result<Option<Edit>, Error> {
        let is_reduced = old.interaction.flags.contains(Flags::REDUCED);
        // An order has its own period, whoever has placed it.
        if !(self.is_idle && !expiry::is_about_order(context.workspace, &old.interaction)
            || is_reduced
            || expiry::is_expired(context.workspace, &self.retention, &old.interaction))
        {
            return Ok(None);
        }
        let mut row = old.clone();
        let mut states = expiry::reduce(context.workspace, &mut row.interaction);
        if self.is_idle {
            row.interaction.traits.clear();
            row.interaction.context.remove("traits");
            (row.contribution.first_name, row.contribution.birth_date) = (None, None);
            states = rollup_in(context.workspace, &row.interaction).refused().next().is_some();
        }
        let Interaction { kind, event, traits, properties, source, flags, identifiers, .. } =
            &row.interaction;
        let stated = Vec::from_iter(row.interaction.sent_context());
        let origin = (row.strand, source, &row.revoked_by);
        let is_login = has_login(context, &row.interaction);
        let day = (!is_login && !self.is_idle).then(|| row.interaction.time.day());
        let is_doubtful = flags.contains(Flags::TIME_DOUBTFUL);
        let mut stays = states
            && self.is_first((origin, day, is_doubtful, kind, event, traits, properties, stated));
        if states && !stays {
            stays = self.first_traits.need(context, &row)?;
        }
        if identifiers.len() > 1 && self.is_first((origin, row.contribution.day)) && !stays {
            let is_importing =
                is_reduced && self.retention.as_of.0 - row.interaction.received.0 < IMPORT_MS;
            stays = is_importing || self.is_needed(context, &row)?;
        }
        Ok(match stays {
            true => (row != *old).then(|| Edit::Replace(Box::new(row))),
            false => Some(Edit::Expire),
        })
    }

    fn is_first(&mut self, content: impl std::fmt::Debug) -> bool {
        if self.kept.len() >= KNOWN_MAX {
            self.kept.clear();
        }
        self.kept.insert(NameHash::of(&format!("{content:?}")))
    }

    /// Whether the end of this day's link could part a customer from an opt-out or a kept order, or
    /// give them the grant of another person.
    fn is_needed(
        &mut self,
        context: &ReadContext<'_>,
        row: &InteractionRow,
    ) -> Result<bool, Error> {
        let (anchor, strand) = (self.anchor, row.strand);
        let mut is_contested = false;
        for id in row.interaction.identifiers.ids(&context.workspace.secret) {
            let Some(vertex) = rows::vertex_of(context, id)? else { continue };
            let Some(vertex) = rows::vertex_row(context, vertex)? else { continue };
            let has_one_owner = vertex.has_one_user();
            let rules = &context.serving_rules().rules;
            let has_logins = vertex
                .neighbours
                .iter()
                .any(|(rank, count)| rules.namespace(*rank).exclusive && *count > 1);
            if !has_one_owner || has_logins || vertex.class != Class::Plain || vertex.candidates > 0
            {
                is_contested = true;
                let head = context.view.head(context.anchor(id))?;
                if head.total().is_some_and(|total| !total.rollup.consents.entries.is_empty()) {
                    return Ok(true);
                }
            }
        }
        let sources =
            context.anchor(anchor).strand(strand, &context.view)?.unwrap_or_default().sources;
        let days =
            sources.get(&row.interaction.source).into_iter().flat_map(|evidence| &evidence.days);
        let is_decisive =
            is_contested || days.rev().take(LINK_DAYS).any(|day| *day == row.contribution.day);
        Ok(is_decisive && self.customer_needs(context, row)?)
    }

    fn customer_needs(
        &mut self,
        context: &ReadContext<'_>,
        row: &InteractionRow,
    ) -> Result<bool, Error> {
        let day = row.interaction.time.day();
        let Some(id) = Attribution::default().of(context, self.anchor, row.strand, day)? else {
            return Ok(false);
        };
        if self.customer.as_ref().is_none_or(|known| known.id != id) {
            self.customer = Customer::of(context, id, &self.retention)?;
        }
        let Some(customer) = &self.customer else { return Ok(false) };
        Ok(customer.refuses || customer.orders.need(context, &row.interaction)?)
    }
}

impl Customer {
    fn of(
        context: &ReadContext<'_>,
        id: acquaint_identity::IdentifierId,
        retention: &RetentionRow,
    ) -> Result<Option<Self>, Error> {
        let Some(profile) = context.customer(id)? else { return Ok(None) };
        let folded = context.fold(&profile)?;
        let is_known = is_complete(&profile, &folded) && !profile.pending;
        let refuses = !is_known || folded.profile.rollup.refused().next().is_some();
        let orders = match refuses {
            true => KeptOrders::default(),
            false => KeptOrders::of(context, &profile, retention.horizon(retention.orders_days))?,
        };
        Ok(Some(Self { id, refuses, orders }))
    }
}

/// Whether the anchor of an interaction is a login. Without one, two days can belong to two people.
pub(super) fn has_login(context: &ReadContext<'_>, interaction: &Interaction) -> bool {
    let rank =
        context.workspace.namespaces.get(interaction.identifiers.anchor().namespace.as_str());
    rank.is_some_and(|(rank, _)| context.serving_rules().rules.namespace(Rank(rank)).exclusive)
}

/// Whether an anchor belongs to a profile of devices alone, without an interaction since a time.
fn is_idle(
    context: &ReadContext<'_>,
    anchor: IdentifierId,
    since: Timestamp,
) -> Result<bool, Error> {
    let Some(vertex) = rows::vertex_of(context, anchor)? else { return Ok(false) };
    let Lookup::Profile(profile) = context.resolve(|resolver| resolver.lookup(vertex))? else {
        return Ok(false);
    };
    let is_anonymous = profile.strands.is_empty()
        && profile
            .members
            .iter()
            .all(|member| is_device(context, member.rank) && member.scope == Scope::All);
    if !is_anonymous || profile.pending {
        return Ok(false);
    }
    let folded = context.fold(&profile)?;
    // `seen` has only the last visit.
    let last = folded.profile.rollup.kinds.entries.values().filter_map(|tally| tally.last).max();
    Ok(is_complete(&profile, &folded) && last < Some(since))
}
