//! One step in one workspace: its changed customers, its due timers, and a page of its scan.
//!
//! - A customer is evaluated from stored data alone, so a step can be repeated, and a new build
//!   gives the same members and measures.
//! - Rows, timers, sums and progress are one write.
//! - Beside other workspaces, a step has a turn. Changed customers after its end join a backlog.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use acquaint_access::Workspace;
use acquaint_error::Error;
use acquaint_follower::{ChangedProfile, Customer, WorkspaceChanges};
use acquaint_identity::IdentifierId;
use acquaint_profile::{Interaction, MessageId, Timestamp};
use acquaint_query::accounts::rows::{AccountRows, Affiliation, Table};
use acquaint_query::{Depth, ReadContext, is_complete};
use acquaint_replica::STOPPING;
use acquaint_storage::DerivedStore;
use acquaint_storage::row::MembershipCause;

use crate::Segments;
use crate::accounts::{AccountChanges, Recency};
use crate::evaluator::backlog::Waiting;
use crate::evaluator::cause::{Ancestry, Before, Lineage};
use crate::evaluator::maintenance::{Maintenance, News};
use crate::queues::Queued;
use crate::rows::{CustomerRow, Encoded, Rows, Scan, Timeline, WorkspaceProgress, Write, encode};

/// The customers of a scan in one step, and those of timers. New messages wait for them.
const CUSTOMERS_MAX: usize = 256;
/// The members of changed accounts in a step that has a turn. They cannot join the backlog.
const MEMBERS_IN_TURN_MAX: usize = 32;
/// The rows that the second part of a scan examines in one step.
const ROWS_MAX: usize = 8_192;
/// The time after which a step lets the other workspaces go on.
const TURN: Duration = Duration::from_millis(200);
/// The longest time for which the end of a new build waits for the members of changed accounts.
const UPDATES_MS_MAX: i64 = 600_000;

/// The results for a customer.
struct NewRow {
    row: CustomerRow,
    /// The stored form of the row, with the contribution.
    bytes: Vec<u8>,
    affiliation: Option<Affiliation>,
}

struct Evaluation<'a> {
    segments: &'a Segments,
    context: &'a ReadContext<'a>,
    /// The rows before the step.
    rows: Rows<'a>,
    progress: WorkspaceProgress,
    accounts: AccountChanges<'a>,
    lineage: Lineage,
    at: Timestamp,
    history_ms: i64,
    news: News,
    /// The start of the step by the real clock.
    began: Timestamp,
    /// The end of its turn. None if there is no other workspace.
    deadline: Option<Instant>,
    /// Whether the step has begun with a backlog.
    has_backlog: bool,
    /// The ids that were evaluated, or added to the backlog.
    evaluated: BTreeSet<IdentifierId>,
    writes: Vec<Write>,
}

/// Does a step, and passes each changed profile on. Returns the new progress and the evaluated ids.
pub(crate) fn step(
    segments: &Segments,
    store: &DerivedStore,
    workspace: &Workspace,
    mut changes: WorkspaceChanges,
    maintenance: &mut Maintenance,
    is_end_of_feed: bool,
    pass_on: &mut dyn FnMut(&ReadContext<'_>, &ChangedProfile),
) -> Result<(WorkspaceProgress, BTreeSet<IdentifierId>), Error> {
    let (began, at) = (segments.local.clock().likely(), segments.now());
    let context = &ReadContext::for_derived_data(&segments.local, workspace)?;
    let rows = Rows { view: store.view(), workspace: workspace.id };
    let (mut progress, revision) = (rows.progress()?, workspace.experience.row.evaluated);
    if progress.edition == 0 {
        let end = segments.local.replica().feed.end(&context.view)?;
        progress.lineage = end.at(workspace.identity_group);
    }
    changes.all |= progress.begin_step(began, at);
    let was_built = progress.edition > 0 && !progress.is_stale;
    let is_stale = std::mem::take(&mut changes.all) || progress.edition == 0;
    if is_stale || progress.revision != revision {
        progress.is_stale |= is_stale;
        progress.edition += 1;
        (progress.revision, progress.scan) = (revision, Some(Scan::Profiles(None)));
    }
    maintenance.look(segments, workspace.id)?;
    let news = maintenance.news(&progress);
    let is_being_erased = |id| {
        let erased = news.is_maintained.then(|| segments.erased(workspace.id, id)).flatten();
        erased.is_some_and(|erased| erased.is_pending)
    };
    let first_ms = if progress.built.is_none() { progress.began_ms } else { 0 };
    let account_rows = AccountRows { view: &store.view(), workspace };
    let mut step = Evaluation {
        segments,
        context,
        rows,
        accounts: AccountChanges::new(account_rows, progress.accounts.clone()),
        lineage: Lineage::read(context, &mut progress.lineage, is_being_erased)?,
        has_backlog: progress.backlog.is_some(),
        progress,
        at,
        history_ms: i64::from(segments.local.config().experience.history_seconds) * 1_000,
        news,
        began,
        deadline: end_of_turn(segments),
        evaluated: BTreeSet::new(),
        writes: Vec::new(),
    };
    step.follow_all(changes, pass_on)?;
    // A scan has a turn of its own, so that it also ends under load.
    step.deadline = end_of_turn(segments);
    step.scan_profiles()?;
    step.scan_rows()?;
    let Evaluation { rows, mut progress, accounts, evaluated, mut writes, .. } = step;
    let recency = Recency { since_ms: news.since_ms.max(first_ms), history_ms: step.history_ms };
    let accounts = accounts.settle(recency, step.at)?;
    progress.accounts = accounts.progress;
    writes.extend(accounts.writes);
    let is_built = !progress.is_stale;
    if is_built != was_built {
        writes.push((account_rows.key(Table::Built, &[]), is_built.then(Vec::new)));
    }
    progress.members.retain(|_, members| *members > 0);
    progress.undecided.retain(|_, customers| *customers > 0);
    if is_end_of_feed && !progress.is_stale && progress.backlog.is_none() {
        progress.current_ms = began.0;
        maintenance.catch_up(began);
    }
    writes.push((rows.progress_key(), Some(encode(&progress)?)));
    store.write(writes)?;
    let derived = segments.local.derived();
    accounts.ids.iter().for_each(|id| derived.change((workspace.id, id.as_str())));
    if is_built != was_built {
        derived.change_all();
    }
    Ok((progress, evaluated))
}

fn end_of_turn(segments: &Segments) -> Option<Instant> {
    match segments.results.has_short_turns.load(Ordering::Relaxed) {
        true => Some(Instant::now()),
        false => (segments.local.workspaces().all().len() > 1).then(|| Instant::now() + TURN),
    }
}

impl Evaluation<'_> {
    /// Evaluates the customers with a change or a due timer, and those that have waited.
    fn follow_all(
        &mut self,
        changes: WorkspaceChanges,
        pass_on: &mut dyn FnMut(&ReadContext<'_>, &ChangedProfile),
    ) -> Result<(), Error> {
        // First, because evaluations set new timers.
        let mut due = self.take_timers()?;
        due.append(&mut self.lineage.ids);
        let limit = if self.deadline.is_some() { MEMBERS_IN_TURN_MAX } else { CUSTOMERS_MAX };
        let members = BTreeSet::from_iter(self.accounts.take_members(limit)?);
        let has_accounts = changes.has_groups || self.accounts.progress.customers > 0;
        let may_postpone = self.may_postpone(&changes);
        if !may_postpone {
            due.extend(std::mem::take(&mut self.progress.postponed).ids);
        }
        self.work_off_backlog()?;
        let context = self.context;
        changes.for_each_profile(context, |profile| {
            match &profile {
                ChangedProfile::Customer(one)
                    if may_postpone
                        && !due.contains(&one.view.canonical)
                        && !(has_accounts && one.folded(context)?.has_groups()) =>
                {
                    self.follow_or_postpone(one)?;
                }
                ChangedProfile::Customer(one) => self.follow(one.view.canonical, Some(one))?,
                ChangedProfile::Ended(id) => self.follow(IdentifierId(id.0.0), None)?,
            }
            pass_on(context, &profile);
            Ok(())
        })?;
        for id in &members - &self.evaluated {
            self.evaluate(id, self.customer(id)?.as_ref())?;
        }
        for id in &due - &self.evaluated {
            self.follow(id, self.customer(id)?.as_ref())?;
        }
        Ok(())
    }

    /// Whether messages keep arriving, nobody sees the rows, and nothing must leave them.
    fn may_postpone(&self, changes: &WorkspaceChanges) -> bool {
        let is_watched = self.context.workspace.experience.enabled().next().is_some()
            || self.segments.results.evaluated.receiver_count() > 0;
        let has_removals = changes.revised || self.news.is_maintained;
        !(is_watched
            || has_removals
            || changes.is_empty()
            || self.progress.postponed.is_due(self.began.0))
    }

    fn follow_or_postpone(&mut self, customer: &Customer) -> Result<(), Error> {
        let id = customer.view.canonical;
        if self.progress.postponed.ids.contains(&id) {
            return Ok(());
        }
        if self.is_late() {
            return self.follow(id, Some(customer));
        }
        let (old, postponed) = (self.rows.customer(id)?, &mut self.progress.postponed);
        match &old {
            Some(old) if postponed.add(id, old.interactions, old.known_ms, self.began.0) => Ok(()),
            _ => self.replace(id, old, Some(customer)),
        }
    }

    fn customer(&self, id: IdentifierId) -> Result<Option<Customer>, Error> {
        Ok(self.context.customer(id)?.map(Customer::new))
    }

    fn take_timers(&mut self) -> Result<BTreeSet<IdentifierId>, Error> {
        let mut due = BTreeSet::new();
        if let Some(first) = self.progress.timer.take_if(|timer| *timer <= self.at) {
            self.rows.timed(Timeline::Timers, first, |time, id| {
                if time <= self.at && due.len() < CUSTOMERS_MAX {
                    due.insert(id);
                } else {
                    self.progress.timer = Some(time);
                }
                self.progress.timer.is_none()
            })?;
        }
        Ok(due)
    }

    fn is_late(&self) -> bool {
        self.deadline.is_some_and(|deadline| Instant::now() >= deadline)
    }

    fn work_off_backlog(&mut self) -> Result<(), Error> {
        let Some(first) = self.progress.backlog.take() else { return Ok(()) };
        let mut waiting = Vec::new();
        self.rows.timed(Timeline::Backlog, first, |time, id| {
            waiting.push((time, id));
            waiting.len() <= ROWS_MAX
        })?;
        for (place, (time, id)) in waiting.into_iter().enumerate() {
            if place == ROWS_MAX || place > 0 && self.is_late() {
                self.progress.backlog = Some(time);
                break;
            }
            self.evaluate(id, self.customer(id)?.as_ref())?;
        }
        Ok(())
    }

    /// Evaluates a changed id, or adds it to the backlog. The row of an ended one goes at once.
    fn follow(&mut self, id: IdentifierId, customer: Option<&Customer>) -> Result<(), Error> {
        // An account must not lose the statements of a merged member in the meantime.
        let is_heir =
            self.progress.accounts.customers > 0 && self.lineage.origins.contains_key(&id);
        if customer.is_none() || is_heir || !self.is_late() {
            return self.evaluate(id, customer);
        }
        if self.evaluated.insert(id) {
            let known = self.waiting(id)?;
            let since = known.as_ref().map_or(self.at, |known| known.since);
            let waiting = Waiting { since, ancestry: self.ancestry(id, known)? };
            self.writes.extend(waiting.put(&self.rows, id)?);
            self.progress.backlog = self.progress.backlog.into_iter().chain([since]).min();
        }
        Ok(())
    }

    fn waiting(&self, id: IdentifierId) -> Result<Option<Waiting>, Error> {
        if self.has_backlog { self.rows.waiting(id) } else { Ok(None) }
    }

    /// The merges and splits of this step, and those for which their customers still wait.
    fn ancestry(&self, id: IdentifierId, waiting: Option<Waiting>) -> Result<Ancestry, Error> {
        let mut ancestry = waiting.map(|waiting| waiting.ancestry).unwrap_or_default();
        let Some(origin) = self.lineage.origins.get(&id) else { return Ok(ancestry) };
        let mut others = BTreeMap::new();
        for other in origin.ids.iter().copied().filter(|other| *other != id) {
            others.extend(self.rows.customer(other)?.map(|row| (other, row)));
            if let Some(waiting) = self.waiting(other)? {
                ancestry.add(id, waiting.ancestry);
            }
        }
        ancestry.add(id, Ancestry::new(origin.clone(), others));
        Ok(ancestry)
    }

    fn scan_profiles(&mut self) -> Result<(), Error> {
        let Some(Scan::Profiles(after)) = self.progress.scan else { return Ok(()) };
        let page = self.context.resolve(|resolver| resolver.profiles(after, CUSTOMERS_MAX))?;
        self.progress.scan = Some(Scan::Rows(None));
        for view in page {
            self.progress.scan = Some(Scan::Profiles(Some(view.root)));
            if self.context.is_customer(&view)? {
                let old = self.rows.customer(view.canonical)?;
                // The feed keeps a row current that was written since the scan began.
                if old.as_ref().is_none_or(|row| row.edition != self.progress.edition) {
                    self.replace(view.canonical, old, Some(&Customer::new(view)))?;
                }
            }
            if self.is_late() {
                break;
            }
        }
        Ok(())
    }

    fn scan_rows(&mut self) -> Result<(), Error> {
        let Some(Scan::Rows(after)) = self.progress.scan else { return Ok(()) };
        // The first members of an account were evaluated without the statements of later ones.
        let since = self.accounts.progress.updating_since.filter(|_| self.progress.is_stale);
        if self.accounts.progress.updates > 0
            && since.is_some_and(|since| self.at.0 - since.0 < UPDATES_MS_MAX)
        {
            return Ok(());
        }
        let (mut missed, mut read, mut next) = (BTreeSet::new(), 0, None);
        self.rows.customers(after, |id, encoded| {
            missed.extend((encoded.row()?.edition != self.progress.edition).then_some(id));
            read += 1;
            next =
                (read == ROWS_MAX || missed.len() == CUSTOMERS_MAX).then_some(Scan::Rows(Some(id)));
            Ok(next.is_none())
        })?;
        for id in missed {
            self.evaluate(id, self.customer(id)?.as_ref())?;
            if self.is_late() {
                next = Some(Scan::Rows(Some(id)));
                break;
            }
        }
        self.progress.scan = next;
        if next.is_none() {
            (self.progress.built, self.progress.is_stale) = (Some(self.progress.revision), false);
        }
        Ok(())
    }

    fn evaluate(&mut self, id: IdentifierId, customer: Option<&Customer>) -> Result<(), Error> {
        if self.evaluated.contains(&id) {
            return Ok(());
        }
        self.replace(id, self.rows.customer(id)?, customer)
    }

    /// Replaces the row of a profile id, once in a step.
    fn replace(
        &mut self,
        id: IdentifierId,
        old: Option<CustomerRow>,
        customer: Option<&Customer>,
    ) -> Result<(), Error> {
        if self.segments.local.background().is_closed() {
            return Err(Error::Unavailable { message: STOPPING.to_owned() });
        }
        if !self.evaluated.insert(id) {
            return Ok(());
        }
        let waiting = self.waiting(id)?;
        self.writes.extend(waiting.iter().flat_map(|waiting| waiting.delete(&self.rows, id)));
        let new = customer.map(|one| self.row_of(one, old.as_ref(), &self.ancestry(id, waiting)?));
        let mut new = new.transpose()?;
        self.accounts.replace(id, new.as_mut().and_then(|new| new.affiliation.take()))?;
        let (new, bytes) = new.map(|new| (new.row, new.bytes)).unzip();
        self.writes.extend(self.rows.requeue(id, old.as_ref(), new.as_ref()));
        let timer = |row: &Option<CustomerRow>| row.as_ref().and_then(|row| row.timer);
        for (row, sign, value) in [(&old, -1, None), (&new, 1, Some(Vec::new()))] {
            let Some(row) = row else { continue };
            self.progress.count(row, sign);
            if let Some(time) = row.timer.filter(|_| timer(&old) != timer(&new)) {
                self.writes.push((self.rows.timed_key(Timeline::Timers, time, id), value));
            }
        }
        self.progress.timer = self.progress.timer.into_iter().chain(timer(&new)).min();
        if old.is_some() || bytes.is_some() {
            self.writes.push((self.rows.customer_key(id), bytes));
        }
        Ok(())
    }

    fn row_of(
        &self,
        changed: &Customer,
        own: Option<&CustomerRow>,
        ancestry: &Ancestry,
    ) -> Result<NewRow, Error> {
        self.segments.gauges.evaluations.inc();
        let (view, folded) = (&changed.view, changed.folded(self.context)?);
        let experience = &self.context.workspace.experience;
        let (mut live, mut received_ms) = ((0, 0), 0);
        // A live annotation is news like a message. One of history is in no count, so it is none.
        let mut annotations = 0;
        let note = |one: &Interaction| {
            received_ms = one.received.0.max(received_ms);
            if one.received.0 - one.time.0 <= self.history_ms && !one.message_id.is(MessageId::LINE)
            {
                live = (live.0 + 1, one.received.0.max(live.1));
                if let Some(annotation) = one.stored_annotation()
                    && !annotation.is_history
                    && annotation.received.0 - one.time.0 <= self.history_ms
                {
                    annotations += 1;
                    live = (live.0 + 1, annotation.received.0.max(live.1));
                }
            }
        };
        let past =
            self.context.past(view, folded, &experience.definitions, Depth::Notable, note)?;
        let customer = past.customer();
        let moment = customer.at(self.at);
        let granted = folded.profile.consents().filter(|held| {
            is_complete(view, folded) && folded.profile.has_granted(held.subject, self.at)
        });
        let previous = ancestry.previous(view.canonical);
        let mut row = CustomerRow {
            revision: self.progress.revision,
            edition: self.progress.edition,
            is_truncated: customer.is_truncated(),
            previous: previous.or_else(|| Some(own?.previous.clone())).unwrap_or_default(),
            consents: granted
                .map(|held| (held.subject.clone(), held.entry.value.expires()))
                .collect(),
            interactions: folded.profile.rollup.seen.count + annotations,
            live,
            known_ms: self.known_ms(view.canonical, received_ms),
            queued: Queued::of(&moment),
            ..CustomerRow::default()
        };
        for (name, segment) in experience.enabled() {
            let membership = moment.membership(name);
            row.segments.extend((membership == Some(true)).then_some(segment.id));
            row.undecided.extend(membership.is_none().then_some(segment.id));
        }
        let contribution = moment.contribution();
        // The end of a consent is an exit from an audience.
        let ends = row.consents.iter().filter_map(|(_, end)| *end);
        row.timer = ends.chain(moment.next_change()).min();
        let before = Before { own, ancestry, progress: &self.progress, news: self.news };
        let cause = before.cause(&row, received_ms, self.at, self.history_ms);
        let ties = self.context.ties(view, folded)?;
        let cause = match cause {
            MembershipCause::Rebuild => self.accounts.news_of(&ties.all)?.unwrap_or(cause),
            own => own,
        };
        before.explain(&mut row, &experience.row, cause);
        let bytes = Encoded::write(&row, &contribution)?;
        let shares = customer.shares(&ties.all, self.context.workspace.order_rules());
        let affiliation = (folded.has_groups() || !shares.is_empty()).then(|| {
            let consents = row.consents.iter().map(|(purpose, _)| purpose.clone()).collect();
            Affiliation { ties: ties.clone(), shares, consents }
        });
        Ok(NewRow { row, bytes, affiliation })
    }

    /// The time of the last erasure that a new row is free of, or a later one.
    fn known_ms(&self, id: IdentifierId, received_ms: i64) -> i64 {
        match self.segments.erased(self.rows.workspace, id) {
            // Only a message after the request shows that the person has returned.
            Some(erased) if erased.is_pending || erased.time > self.began => received_ms.max(1),
            _ => self.began.0,
        }
    }
}
