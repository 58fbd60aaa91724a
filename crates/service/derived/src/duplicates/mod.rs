//! The duplicates of a workspace, and the customers who match a person.
//!
//! ```text
//! search index ─► table in memory ─► survey: model, pairs ─► current profiles ─► response
//! ```
//!
//! - A workspace has a table only after its first request. Nothing of it is on disk.
//! - Table and survey only propose. Each response reads and scores the current profiles, so it
//!   shows no erased customer, and no merge rests on an earlier state.

mod bulk;
pub(crate) mod keeper;
mod list;
mod matches;
mod metrics;
mod person;
mod survey;
mod table;
mod values;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acquaint_api::ErrorCode;
use acquaint_profile::WorkspaceId;
use acquaint_replica::Error;
use parking_lot::Mutex;
use prometheus::Registry;
use tokio::sync::Semaphore;

pub use bulk::{MergePlan, MergeStep};

/// The longest wait of a request for the table, and again for the survey. The work continues.
const WAIT_MAX: Duration = Duration::from_secs(20);
/// The limit of the surveys that run at one time.
const SURVEYS_MAX: usize = 2;

/// The state of the matcher on a node.
pub(crate) struct Matcher {
    tables: Mutex<BTreeMap<WorkspaceId, Arc<table::Table>>>,
    surveys: Arc<Semaphore>,
    metrics: metrics::Metrics,
}

impl Matcher {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let (surveys, metrics) =
            (Arc::new(Semaphore::new(SURVEYS_MAX)), metrics::Metrics::new(registry)?);
        Ok(Self { tables: Mutex::default(), surveys, metrics })
    }
}

fn still_working() -> Error {
    Error::Unavailable {
        message: "the profiles are still being compared: repeat the request".to_owned(),
    }
}

/// The parameter `above` of a request.
fn threshold(above: Option<f64>, default: f64, min: f64) -> Result<f64, Error> {
    Some(above.unwrap_or(default)).filter(|above| (min..=1.0).contains(above)).ok_or_else(|| {
        let message = format!("invalid `above`: expected a probability from {min} to 1");
        Error::refused(ErrorCode::InvalidRequest, message)
    })
}
