//! The state of the matcher on a node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_api::ErrorCode;
use acquaint_customer_view::Reads;
use acquaint_error::Error;
use acquaint_indexer::Search;
use acquaint_profile::WorkspaceId;
use acquaint_replica::LocalReplica;
use acquaint_usage::Usage;
use parking_lot::Mutex;
use tokio::sync::Semaphore;

use crate::metrics::Metrics;
use crate::table::Table;

/// The longest wait of a request for the table, and again for the survey. The work continues.
pub(crate) const WAIT_MAX: Duration = Duration::from_secs(20);
/// The limit of the surveys that run at one time.
const SURVEYS_MAX: usize = 2;

/// The state of the matcher on a node.
pub struct Duplicates {
    pub(crate) local: Arc<LocalReplica>,
    pub(crate) usage: Arc<Usage>,
    pub(crate) reads: Arc<Reads>,
    pub(crate) search: Arc<Search>,
    /// The records of the workspaces that have asked for them.
    pub(crate) tables: Mutex<BTreeMap<WorkspaceId, Arc<Table>>>,
    pub(crate) surveys: Arc<Semaphore>,
    pub(crate) metrics: Metrics,
}

impl Duplicates {
    /// A matcher without tables.
    pub fn new(
        local: &Arc<LocalReplica>,
        usage: &Arc<Usage>,
        reads: &Arc<Reads>,
        search: &Arc<Search>,
    ) -> Result<Self, Error> {
        Ok(Self {
            local: Arc::clone(local),
            usage: Arc::clone(usage),
            reads: Arc::clone(reads),
            search: Arc::clone(search),
            tables: Mutex::default(),
            surveys: Arc::new(Semaphore::new(SURVEYS_MAX)),
            metrics: Metrics::new(local.counters().registry())?,
        })
    }
}

pub(crate) fn still_working() -> Error {
    Error::Unavailable {
        message: "the profiles are still being compared: repeat the request".to_owned(),
    }
}

/// The parameter `above` of a request.
pub(crate) fn threshold(above: Option<f64>, default: f64, min: f64) -> Result<f64, Error> {
    Some(above.unwrap_or(default)).filter(|above| (min..=1.0).contains(above)).ok_or_else(|| {
        let message = format!("invalid `above`: expected a probability from {min} to 1");
        Error::refused(ErrorCode::InvalidRequest, message)
    })
}
