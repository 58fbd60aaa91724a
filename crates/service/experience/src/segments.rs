//! The state that the evaluator and the requests share.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

use acquaint_api::{ErrorCode, ShownPages};
use acquaint_audit::Audit;
use acquaint_customer_view::Reads;
use acquaint_error::Error;
use acquaint_experience_rows::customers::WorkspaceProgress;
use acquaint_feed::FeedCursor;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_replica::LocalReplica;
use acquaint_storage::DerivedStore;
use acquaint_usage::Usage;
use parking_lot::Mutex;
use tokio::sync::watch;

use crate::metrics::Gauges;

/// The segments and measures of a node.
pub struct Segments {
    pub(crate) local: Arc<LocalReplica>,
    pub(crate) audit: Arc<Audit>,
    pub(crate) usage: Arc<Usage>,
    pub(crate) reads: Arc<Reads>,
    /// The members of segments, and the parts of customers in measures.
    pub(crate) results: Results,
    pub(crate) gauges: Gauges,
}

impl Segments {
    /// Segments without results. The evaluator opens these.
    pub fn new(
        local: &Arc<LocalReplica>,
        audit: &Arc<Audit>,
        usage: &Arc<Usage>,
        reads: &Arc<Reads>,
    ) -> Result<Self, Error> {
        Ok(Self {
            local: Arc::clone(local),
            audit: Arc::clone(audit),
            usage: Arc::clone(usage),
            reads: Arc::clone(reads),
            results: Results::default(),
            gauges: Gauges::new(local.counters().registry())?,
        })
    }
}

/// The state that the evaluator shares with requests.
#[derive(Default)]
pub(crate) struct Results {
    /// None until the evaluator has opened it.
    pub(crate) store: Mutex<Option<Arc<DerivedStore>>>,
    pub(crate) evaluated: watch::Sender<Evaluated>,
    /// The time of a simulated clock.
    pub(crate) simulated: Mutex<Option<Timestamp>>,
    /// Whether a test has given the turns of workspaces no time.
    pub(crate) has_short_turns: AtomicBool,
    /// Held while this node changes definitions.
    pub(crate) defining: tokio::sync::Mutex<()>,
    /// The pages of rankings and queues that have further ones.
    pub(crate) pages: ShownPages,
}

/// The progress after the last step.
#[derive(Default)]
pub(crate) struct Evaluated {
    pub(crate) cursor: FeedCursor,
    pub(crate) workspaces: BTreeMap<WorkspaceId, Arc<WorkspaceProgress>>,
    /// The workspaces that this node leads, and whose customers it has not all compared yet.
    pub(crate) unrecorded: BTreeSet<WorkspaceId>,
    /// The start of the last step that left neither a change nor a timer waiting.
    pub(crate) caught_up: Option<Instant>,
}

pub(crate) fn invalid(message: impl ToString) -> Error {
    Error::refused(ErrorCode::InvalidRequest, message.to_string())
}

/// The milliseconds of a duration such as `7d`.
pub(crate) fn duration_ms(text: &str) -> Option<i64> {
    let units = [('s', 1), ('m', 60), ('h', 3_600), ('d', 86_400), ('w', 604_800)];
    units.into_iter().find_map(|(unit, seconds)| {
        Some(i64::from(text.strip_suffix(unit)?.parse::<u32>().ok()?) * seconds * 1_000)
    })
}
