//! The customers that a read of the local results is about.
//!
//! - A read first gives the evaluator a moment to reach the present. If it does not, the response
//!   is marked as `building`. So it is while a sweep changes the meaning of stored messages.
//! - Only customers with the consent of the caller's purpose belong to a population.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use acquaint_access::{Caller, Operation};
use acquaint_api::{ErrorCode, Position};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_model::Zone;
use acquaint_experience_rows::HasExperience;
use acquaint_experience_rows::customers::{Encoded, Rows, WorkspaceProgress};
use acquaint_feed::FeedCursor;
use acquaint_identity::IdentifierId;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::DerivedStore;
use acquaint_storage::row::SegmentRow;
use prometheus::IntCounter;

use crate::Segments;
use crate::definitions::readable;
use crate::segments::{Evaluated, invalid};

/// The longest wait for the evaluator.
pub(crate) const WAIT_MAX: Duration = Duration::from_secs(2);
/// The progress of complete results that lack the latest changes.
const BEHIND: u16 = 999;

/// The visible customers of a workspace or of a segment, in one state.
pub(crate) struct Population<'a> {
    pub(crate) context: &'a ReadContext<'a>,
    pub(crate) segment: Option<SegmentRow>,
    /// Whether it has only the members with the consent of the segment's trigger.
    pub(crate) is_audience: bool,
    pub(crate) progress: WorkspaceProgress,
    pub(crate) at: Timestamp,
    /// A position that the rows include. None if the evaluator is behind.
    pub(crate) position: Option<Position>,
    pub(crate) rows: Rows<'a>,
    /// The counter of its passes, if it serves a request.
    passes: Option<IntCounter>,
}

/// The customers of a population among the rows, for any thread.
pub(crate) struct Members<'a> {
    pub(crate) rows: &'a Rows<'a>,
    segment: Option<&'a SegmentRow>,
    is_audience: bool,
    consent: Option<&'a str>,
    at: Timestamp,
}

impl Members<'_> {
    pub(crate) fn includes(&self, customer: Encoded<'_>) -> Result<bool, Error> {
        if self.consent.is_none() && self.segment.is_none() {
            return Ok(true);
        }
        let row = customer.row()?;
        let is_in = |segment| {
            row.is_in(segment) && (!self.is_audience || row.has_consent(segment, self.at))
        };
        Ok(self.segment.is_none_or(is_in)
            && self.consent.is_none_or(|consent| row.has_granted(consent, self.at)))
    }
}

impl<'a> Population<'a> {
    pub(crate) fn new(
        store: &'a DerivedStore,
        context: &'a ReadContext<'a>,
        name: Option<&str>,
        at: Timestamp,
    ) -> Result<Self, Error> {
        let segment = name.map(|name| readable(context, name)).transpose()?;
        if let Some(name) = name.filter(|_| segment.as_ref().is_some_and(|row| !row.is_enabled)) {
            return Err(invalid(format!(
                "the segment `{name}` is disabled: PUT {{\"enabled\": true}} to /v1/segments/{name}"
            )));
        }
        let rows = Rows { view: store.view(), workspace: context.workspace.id };
        Ok(Self {
            context,
            segment,
            is_audience: false,
            progress: rows.progress()?,
            at,
            position: None,
            rows,
            passes: None,
        })
    }

    /// Leaves out the members without the consent of the segment's trigger, if it needs one.
    pub(crate) fn narrow_to_audience(&mut self) {
        self.is_audience = self.segment.as_ref().is_some_and(|row| row.purpose.is_some());
    }

    /// The time zone of the workspace.
    pub(crate) fn zone(&self) -> &Zone {
        self.context.workspace.zone()
    }

    /// The progress in thousandths, while results for this revision are incomplete.
    pub(crate) fn building_of(&self, revision: u32) -> Option<u16> {
        self.progress.building(revision).or(self.position.is_none().then_some(BEHIND))
    }

    /// The same for the measures of this population.
    pub(crate) fn building(&self) -> Option<u16> {
        let own = self.segment.as_ref().map_or(0, |segment| segment.revision);
        self.building_of(own.max(self.context.workspace.experience().row.configured))
    }

    /// Visits the customers after an id, until `visit` returns false.
    pub(crate) fn for_each(
        &self,
        after: Option<IdentifierId>,
        mut visit: impl FnMut(IdentifierId, Encoded<'_>) -> Result<bool, Error>,
    ) -> Result<(), Error> {
        let members = self.begin_pass();
        self.rows.customers(after, |id, encoded| {
            self.check_caller()?;
            if members.includes(encoded)? { visit(id, encoded) } else { Ok(true) }
        })
    }

    /// Counts a pass, and returns its customers.
    pub(crate) fn begin_pass(&self) -> Members<'_> {
        self.passes.iter().for_each(IntCounter::inc);
        Members {
            rows: &self.rows,
            segment: self.segment.as_ref(),
            is_audience: self.is_audience,
            consent: self.context.disclosure().consent(),
            // While a jump of the clock is unconfirmed, a consent ends by the later of the two
            // times.
            at: self.at.max(acquaint_access::now()),
        }
    }

    /// Gives the next customer the whole budget. Fails if the caller has gone.
    pub(crate) fn check_caller(&self) -> Result<(), Error> {
        self.context.view.refund(self.context.view.spent());
        Ok(self.context.view.spend(0)?)
    }

    /// The numbers of the members of segments. Usually the sums have them.
    pub(crate) fn totals(&self, segments: &[&SegmentRow]) -> Result<Vec<u64>, Error> {
        let is_summed = |segment: &&SegmentRow| {
            !segment.is_enabled
                || segment.id == segment.revision
                || self.progress.built >= Some(segment.revision)
        };
        if !self.context.disclosure().needs_consent() && segments.iter().all(is_summed) {
            let sum = |segment: &&SegmentRow| {
                self.progress.members.get(&segment.id).filter(|_| segment.is_enabled)
            };
            return Ok(segments.iter().map(|segment| sum(segment).copied().unwrap_or(0)).collect());
        }
        let mut totals = vec![0; segments.len()];
        self.for_each(None, |_, encoded| {
            let row = encoded.row()?;
            for (total, segment) in totals.iter_mut().zip(segments) {
                *total += u64::from(row.is_in(segment));
            }
            Ok(true)
        })?;
        Ok(totals)
    }
}

impl Segments {
    /// Stops the clock of segments and measures at a time, for tests.
    pub fn simulate_time(&self, time: Timestamp) {
        *self.results.simulated.lock() = Some(time);
        self.local.wake_feed_readers();
    }

    /// Ends each turn of a workspace at once, for tests of the backlog.
    pub fn simulate_short_turns(&self) {
        self.results.has_short_turns.store(true, Ordering::Relaxed);
    }

    pub(crate) fn now(&self) -> Timestamp {
        self.results.simulated.lock().unwrap_or_else(|| self.local.clock().likely())
    }

    /// Runs a read of a population in the pool.
    pub(crate) async fn read_population<T: Send + 'static>(
        self: &Arc<Self>,
        caller: &Caller,
        operation: impl Into<Operation>,
        segment: Option<String>,
        read: impl FnOnce(&Population<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        self.read_population_with(caller, operation, segment, |population| read(&population)).await
    }

    /// The same for a read that narrows the population.
    pub(crate) async fn read_population_with<T: Send + 'static>(
        self: &Arc<Self>,
        caller: &Caller,
        operation: impl Into<Operation>,
        segment: Option<String>,
        read: impl FnOnce(Population<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        self.require_evaluator()?;
        self.usage.check_lookups(caller, 1)?;
        let experience = Arc::clone(self.local.workspace(caller.workspace)?.experience());
        let own = segment.as_ref().and_then(|name| experience.row.segments.get(name));
        let revision = own.map_or(0, |own| own.revision).max(experience.row.configured);
        // An unknown name is any text of the caller, which the audit log must not have.
        let known = segment.as_deref().filter(|_| own.is_some());
        let operation = operation.into().or_on(known.unwrap_or_default());
        let is_rereading = self.local.replica().is_rereading(caller.workspace)?;
        let position = self.catch_up(caller.workspace, Some(revision)).await?;
        let position = position.filter(|_| !is_rereading);
        let (store, at) = (self.result_store()?, self.now());
        let passes = Some(self.gauges.passes.clone());
        let read = self.reads.read(caller, operation, move |context| {
            read(Population {
                position,
                passes,
                ..Population::new(&store, context, segment.as_deref(), at)?
            })
        });
        read.await
    }

    pub(crate) fn require_evaluator(&self) -> Result<(), Error> {
        if self.local.config().experience.enabled {
            return Ok(());
        }
        let message =
            "this node evaluates no accounts, segments and measures (`experience.enabled`)";
        Err(Error::refused(ErrorCode::Unavailable, message))
    }

    pub(crate) fn result_store(&self) -> Result<Arc<DerivedStore>, Error> {
        self.results.store.lock().clone().ok_or_else(|| Error::Unavailable {
            message: "this node has not opened its segments and measures yet".to_owned(),
        })
    }

    /// Waits a moment for the results of the present, and for the build of a revision. Returns the
    /// position of the present, if they include its changes.
    pub(crate) async fn catch_up(
        &self,
        workspace: WorkspaceId,
        revision: Option<u32>,
    ) -> Result<Option<Position>, Error> {
        let end = self.end_of_feed().await?;
        let at = self.now();
        let has = |done: &Evaluated, revision: Option<u32>| {
            done.cursor.covers(&end.groups)
                && done.workspaces.get(&workspace).is_some_and(|progress| {
                    !progress.is_due(at)
                        && !progress.is_ahead_of(at)
                        && revision.and_then(|own| progress.building(own)).is_none()
                })
        };
        let mut evaluated = self.results.evaluated.subscribe();
        if !has(&evaluated.borrow(), revision) {
            self.local.wake_feed_readers();
        }
        let _ =
            tokio::time::timeout(WAIT_MAX, evaluated.wait_for(|done| has(done, revision))).await;
        let is_current = has(&evaluated.borrow(), None);
        Ok(is_current.then_some(end))
    }

    /// The position that the evaluator must reach to include the present.
    pub(crate) async fn end_of_feed(&self) -> Result<Position, Error> {
        self.require_evaluator()?;
        self.local.replica().wait_feed(self.local.wait_max()).await?;
        Ok(self.position_of(&self.local.replica().feed.end(&self.local.store().view())?))
    }

    pub(crate) fn position_of(&self, cursor: &FeedCursor) -> Position {
        let groups = cursor.groups().map(|(group, index)| (group.number(), index));
        Position { groups: groups.collect(), ..self.local.start_of_position() }
    }
}
