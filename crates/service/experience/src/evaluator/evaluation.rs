//! One step in one workspace: its changed customers, its due timers, and a page of its scan.
//!
//! - A customer is evaluated from stored data alone, so a step can be repeated, and a new build
//!   gives the same members and measures.
//! - Rows, records, timers, sums and progress are one write. Several threads evaluate the customers,
//!   and this one adds up their results.
//! - A step has a turn. Changed customers after its end join a backlog.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::Workspace;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_model::Basis;
use acquaint_experience_rows::accounts::{AccountRows, Table};
use acquaint_experience_rows::customers::{CustomerRow, Rows, Scan, Timeline, WorkspaceProgress};
use acquaint_experience_rows::records::{BasisRow, Records};
use acquaint_experience_rows::{HasExperience, Write, encode};
use acquaint_feed::FeedCursor;
use acquaint_feed_reader::{Changed, Customer, IndexPart, Part, Workers, WorkspaceChanges};
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::Timestamp;
use acquaint_storage::DerivedStore;
use acquaint_storage::row::{Causes, ExperienceRow};

use crate::Segments;
use crate::accounts::{AccountChanges, Recency, Seen};
use crate::evaluator::cause::Lineage;
use crate::evaluator::customer::{Evaluated, Evaluator};
use crate::evaluator::named::NamedCauses;
use crate::evaluator::turn::Turn;

/// The customers of a scan in one step, and those of timers. New messages wait for them.
const CUSTOMERS_MAX: usize = 512;
/// The members of changed accounts in a step: of the only workspace, and of one beside others.
/// They cannot join the backlog.
const MEMBERS_MAX: usize = 256;
const MEMBERS_IN_TURN_MAX: usize = 32;
/// The rows that the second part of a scan examines in one step, and the same of the backlog.
const ROWS_MAX: usize = 8_192;
/// The longest time for which the end of a new build waits for the members of changed accounts.
const UPDATES_MS_MAX: i64 = 600_000;

/// The result of a step.
pub(crate) struct Stepped {
    pub(crate) progress: WorkspaceProgress,
    /// The ids that were evaluated, or added to the backlog.
    pub(crate) ids: BTreeSet<IdentifierId>,
    /// Whether segments were deleted, and no scan follows.
    pub(crate) has_deleted: bool,
}

/// The reasons to evaluate a profile id.
#[derive(Default)]
struct Task {
    /// The change that the feed has reported.
    changed: Option<Changed>,
    /// Whether its timer is due, or it has a part in a merge or a split.
    is_due: bool,
    /// Whether it is a member of a changed account, or holds a changed thing.
    is_dependent: bool,
    /// The time since which it is in the backlog.
    waiting: Option<Timestamp>,
    /// Whether it is evaluated even after the turn, so that the backlog ends.
    is_first: bool,
}

enum Outcome {
    Evaluated(Box<Evaluated>),
    /// It is in the backlog since this time, after these writes.
    Waits(Vec<Write>, Timestamp),
}

struct Step<'a> {
    segments: &'a Segments,
    /// The rows before the step.
    rows: Rows<'a>,
    clears_records: bool,
    progress: WorkspaceProgress,
    has_backlog: bool,
    accounts: AccountChanges<'a>,
    lineage: Lineage,
    at: Timestamp,
    history_ms: i64,
    named: &'a NamedCauses,
    began: Timestamp,
    ids: BTreeSet<IdentifierId>,
    writes: Vec<Write>,
}

/// Does a step with the changes that were taken from a part, and gives them to its index too. The
/// part begins at the cursor `from`.
pub(crate) fn step(
    segments: &Segments,
    store: &DerivedStore,
    workspace: &Workspace,
    part: &Part,
    changes: WorkspaceChanges,
    (named, from): (&mut NamedCauses, &FeedCursor),
) -> Result<Stepped, Error> {
    let (began, at) = (segments.local.clock().likely(), segments.now());
    let rows = Rows { view: store.view(), workspace: workspace.id };
    let mut progress = rows.progress()?;
    let was_built = progress.edition > 0 && !progress.is_stale;
    let is_first = progress.edition == 0;
    // The registry of this node can have learnt of things only after their first messages.
    let had_things = std::mem::replace(&mut progress.has_things, workspace.has_things());
    let is_stale = progress.begin_step(began, at)
        || is_first
        || part.is_lost
        || changes.all
        || had_things != progress.has_things;
    let has_deleted = follow_definitions(&mut progress, &workspace.experience().row, is_stale);
    let has_pages = progress.scan.is_some() || progress.is_due(at);
    let tasks = changes.subjects() + if has_pages { CUSTOMERS_MAX } else { 0 };
    let mut workers = Workers::open(&segments.local, workspace, tasks)?;
    let context = workers.context();
    if is_first {
        progress.lineage = context.view.feed_span(workspace.identity_group)?.through;
    }
    // Only segments need causes.
    if workspace.experience().enabled().next().is_some() {
        named.read(&segments.local.replica().feed, workers.latest(), from)?;
    }
    progress.is_maintained |= changes.all && named.of_all().has(Causes::MAINTENANCE);
    let is_first_build = progress.built.is_none();
    let first_ms = if is_first_build { progress.began_ms } else { 0 };
    let derived = store.view();
    let (account_rows, records) = (
        AccountRows { view: &derived, workspace },
        Records { view: &derived, workspace: workspace.id },
    );
    let (definitions, aliases) = (&workspace.experience().definitions, &workspace.story.aliases);
    // Stale rows can have missed a revision.
    let clears_records =
        records.basis()?.is_some_and(|row| is_stale || !row.basis.covers(definitions, aliases));
    let mut step = Step {
        segments,
        rows,
        clears_records,
        accounts: AccountChanges::new(account_rows, progress.accounts.clone()),
        lineage: Lineage::read(context, &mut progress.lineage)?,
        has_backlog: progress.backlog.is_some(),
        progress,
        at,
        history_ms: segments.local.config().experience.history_ms(),
        named,
        began,
        ids: BTreeSet::new(),
        writes: Vec::new(),
    };
    let changed = changes.profiles(&mut workers)?;
    step.follow(&mut workers, changed, part.index())?;
    // A scan has a turn of its own, so that it also ends under load.
    let turn = Turn::begin(segments, CUSTOMERS_MAX);
    step.scan_profiles(&mut workers, &turn)?;
    step.scan_rows(&mut workers, &turn)?;

    let Step { rows, mut progress, accounts, ids, mut writes, history_ms, .. } = step;
    let mut through = segments.local.replica().feed.end(&workers.latest().view)?;
    through.advance(&part.cursor);
    let seen = Seen { through: &through, is_first_build };
    let accounts = accounts.settle(Recency { since_ms: first_ms, history_ms }, at, seen)?;
    progress.accounts = accounts.progress;
    writes.extend(accounts.writes);
    let is_built = !progress.is_stale;
    if is_built != was_built {
        writes.push((account_rows.key(Table::Built, &[]), is_built.then(Vec::new)));
    }
    progress.members.retain(|_, members| *members > 0);
    progress.undecided.retain(|_, customers| *customers > 0);
    progress.is_maintained &= progress.is_stale;
    writes.push((rows.progress_key(), Some(encode(&progress)?)));
    // Entries from now on lack the properties that no definition reads any more.
    let basis = BasisRow { basis: Basis::of(definitions, aliases), cursor: part.cursor.clone() };
    writes.push(records.put_basis(&basis)?);
    store.replace(clears_records.then(|| records.range()), writes)?;
    let derived = segments.local.derived();
    accounts.ids.iter().for_each(|id| derived.change((workspace.id, id.as_str())));
    if is_built != was_built {
        derived.change_all();
    }
    Ok(Stepped { progress, ids, has_deleted })
}

/// Begins a scan if the rows or the definitions need one. Returns whether segments were only
/// deleted.
fn follow_definitions(
    progress: &mut WorkspaceProgress,
    row: &ExperienceRow,
    is_stale: bool,
) -> bool {
    if !is_stale && progress.revision == row.evaluated {
        return false;
    }
    let revisions = row.segments.values().map(|segment| segment.revision).chain([row.configured]);
    // The work of a deleted segment can have left others undecided.
    let needs_scan =
        is_stale || revisions.max() > Some(progress.revision) || !progress.undecided.is_empty();
    progress.revision = row.evaluated;
    if needs_scan {
        progress.is_stale |= is_stale;
        progress.edition += 1;
        progress.scan = Some(Scan::Profiles(None));
    } else if progress.scan.is_none() {
        progress.built = Some(row.evaluated);
    }
    !needs_scan
}

impl Step<'_> {
    fn evaluator(&self) -> Evaluator<'_> {
        Evaluator {
            segments: self.segments,
            rows: &self.rows,
            clears_records: self.clears_records,
            progress: &self.progress,
            has_backlog: self.has_backlog,
            accounts: &self.accounts,
            lineage: &self.lineage,
            at: self.at,
            history_ms: self.history_ms,
            named: self.named,
            began: self.began,
        }
    }

    /// Evaluates the customers with a change or a due timer, and those that have waited.
    fn follow(
        &mut self,
        workers: &mut Workers<'_>,
        changed: BTreeMap<IdentifierId, Changed>,
        index: Option<&dyn IndexPart>,
    ) -> Result<(), Error> {
        let mut tasks: BTreeMap<IdentifierId, Task> = BTreeMap::new();
        for (id, changed) in changed {
            tasks.entry(id).or_default().changed = Some(changed);
        }
        // Before the evaluations, which set new timers.
        for id in self.take_timers()?.into_iter().chain(std::mem::take(&mut self.lineage.ids)) {
            tasks.entry(id).or_default().is_due = true;
        }
        for (place, (time, id)) in self.take_backlog()?.into_iter().enumerate() {
            let task = tasks.entry(id).or_default();
            (task.waiting, task.is_first) = (Some(time), place == 0);
        }
        let turn = Turn::begin(self.segments, tasks.len());
        let limit = if matches!(turn, Turn::Until(_)) { MEMBERS_IN_TURN_MAX } else { MEMBERS_MAX };
        for id in self.accounts.take_members(limit)? {
            tasks.entry(id).or_default().is_dependent = true;
        }
        let mut tasks = Vec::from_iter(tasks);
        // The backlog comes first, in the order of its arrival.
        tasks.sort_by_key(|(_, task)| (task.waiting.is_none(), task.waiting));
        let evaluator = self.evaluator();
        let outcomes = workers
            .map(&tasks, |context, (id, task)| run(&evaluator, context, *id, task, &turn, index))?;
        for ((id, _), outcome) in tasks.into_iter().zip(outcomes) {
            match outcome {
                Outcome::Evaluated(evaluated) => self.add(id, *evaluated)?,
                Outcome::Waits(writes, since) => {
                    self.ids.extend((!writes.is_empty()).then_some(id));
                    self.writes.extend(writes);
                    self.progress.backlog = self.progress.backlog.into_iter().chain([since]).min();
                }
            }
        }
        Ok(())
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

    /// The start of the backlog. The progress keeps the time of the rest.
    fn take_backlog(&mut self) -> Result<Vec<(Timestamp, IdentifierId)>, Error> {
        let mut waiting = Vec::new();
        if let Some(first) = self.progress.backlog.take() {
            self.rows.timed(Timeline::Backlog, first, |time, id| {
                if waiting.len() < ROWS_MAX {
                    waiting.push((time, id));
                } else {
                    self.progress.backlog = Some(time);
                }
                self.progress.backlog.is_none()
            })?;
        }
        Ok(waiting)
    }

    fn scan_profiles(&mut self, workers: &mut Workers<'_>, turn: &Turn) -> Result<(), Error> {
        let Some(Scan::Profiles(after)) = self.progress.scan else { return Ok(()) };
        let page = workers.context().resolve(|resolver| resolver.profiles(after, CUSTOMERS_MAX))?;
        let evaluate = |evaluator: &Evaluator<'_>,
                        context: &ReadContext<'_>,
                        view: &ProfileView| {
            let id = view.canonical;
            // The feed keeps a row current that was written since the scan began.
            let is_current = |row: CustomerRow| row.edition == evaluator.progress.edition;
            if !context.is_customer(view)? || evaluator.rows.customer(id)?.is_some_and(is_current) {
                return Ok(None);
            }
            evaluator
                .evaluate(context, id, Some(&Customer::new(view.clone())), None, false)
                .map(Some)
        };
        let done = self.scan(workers, turn, &page, |view| view.canonical, evaluate)?;
        let last = page[..done].last().map(|view| view.root);
        self.progress.scan = Some(last.map_or(Scan::Rows(None), |root| Scan::Profiles(Some(root))));
        Ok(())
    }

    fn scan_rows(&mut self, workers: &mut Workers<'_>, turn: &Turn) -> Result<(), Error> {
        let Some(Scan::Rows(after)) = self.progress.scan else { return Ok(()) };
        // The first members of an account were evaluated without the statements of later ones.
        let since = self.accounts.progress.updating_since.filter(|_| self.progress.is_stale);
        if self.accounts.progress.updates > 0
            && since.is_some_and(|since| self.at.0 - since.0 < UPDATES_MS_MAX)
        {
            return Ok(());
        }
        let (mut missed, mut read, mut next) = (Vec::new(), 0, None);
        self.rows.customers(after, |id, encoded| {
            missed.extend((encoded.row()?.edition != self.progress.edition).then_some(id));
            read += 1;
            next = (read == ROWS_MAX || missed.len() == CUSTOMERS_MAX).then_some(id);
            Ok(next.is_none())
        })?;
        let evaluate = |evaluator: &Evaluator<'_>, context: &ReadContext<'_>, id: &IdentifierId| {
            let customer = context.customer(*id)?.map(Customer::new);
            evaluator.evaluate(context, *id, customer.as_ref(), None, false).map(Some)
        };
        let done = self.scan(workers, turn, &missed, |id| *id, evaluate)?;
        if done < missed.len() {
            next = Some(missed[done - 1]);
        }
        self.progress.scan = next.map(|id| Scan::Rows(Some(id)));
        if next.is_none() {
            (self.progress.built, self.progress.is_stale) = (Some(self.progress.revision), false);
        }
        Ok(())
    }

    /// Evaluates the customers of a page until the turn ends. Returns the length of the start of
    /// the page that is done, which has at least its first customer.
    fn scan<T: Sync>(
        &mut self,
        workers: &mut Workers<'_>,
        turn: &Turn,
        page: &[T],
        id_of: fn(&T) -> IdentifierId,
        evaluate: impl Fn(&Evaluator<'_>, &ReadContext<'_>, &T) -> Result<Option<Evaluated>, Error>
        + Sync,
    ) -> Result<usize, Error> {
        let (evaluator, ids) = (self.evaluator(), &self.ids);
        let results =
            workers.map(&Vec::from_iter(page.iter().enumerate()), |context, (place, one)| {
                if *place > 0 && turn.is_over() {
                    return Ok(None);
                }
                // The rows of this view lack what the step has done, so each id has one evaluation.
                match ids.contains(&id_of(one)) {
                    true => Ok(Some(None)),
                    false => turn.spend(|| evaluate(&evaluator, context, one)).map(Some),
                }
            })?;
        let done = results.iter().take_while(|result| result.is_some()).count();
        for (one, evaluated) in page.iter().zip(results) {
            evaluated.flatten().map_or(Ok(()), |evaluated| self.add(id_of(one), evaluated))?;
        }
        Ok(done)
    }

    /// Adds the results of a profile id to the sums and the indexes.
    fn add(&mut self, id: IdentifierId, evaluated: Evaluated) -> Result<(), Error> {
        let Evaluated { old, new, affiliation, is_rebuilt, writes } = evaluated;
        let is_first = self.ids.insert(id);
        debug_assert!(is_first, "a second result would be counted against the same old row");
        self.writes.extend(writes);
        if let Some(affiliation) = affiliation {
            self.accounts.replace(id, affiliation, is_rebuilt)?;
        }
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
        Ok(())
    }
}

/// Gives a profile id to the index, and evaluates it or lets it wait.
fn run(
    evaluator: &Evaluator<'_>,
    context: &ReadContext<'_>,
    id: IdentifierId,
    task: &Task,
    turn: &Turn,
    index: Option<&dyn IndexPart>,
) -> Result<Outcome, Error> {
    let change = task.changed.as_ref().map(|changed| changed.change);
    // An account must not lose the statements of a merged member in the meantime.
    let is_successor =
        evaluator.progress.accounts.customers > 0 && evaluator.lineage.origins.contains_key(&id);
    let may_wait = !(task.is_first || task.is_dependent || is_successor) && turn.is_over();
    if let Some(since) = task.waiting.filter(|_| may_wait && change.is_none() && !task.is_due) {
        return Ok(Outcome::Waits(Vec::new(), since));
    }
    let customer = match &task.changed {
        Some(changed) => changed.customer(context, id)?,
        None => context.customer(id)?.map(Customer::new),
    };
    if let Some((index, change)) = index.zip(change) {
        index.add(context, id, customer.as_ref(), change)?;
    }
    // The rows of an ended id go at once.
    if let Some(customer) = customer.as_ref().filter(|_| may_wait) {
        let (writes, since) = evaluator.defer(&customer.view, change)?;
        return Ok(Outcome::Waits(writes, since));
    }
    let evaluate = || evaluator.evaluate(context, id, customer.as_ref(), change, task.is_dependent);
    Ok(Outcome::Evaluated(Box::new(turn.spend(evaluate)?)))
}
