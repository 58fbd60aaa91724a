//! Segments, their transitions, and the measures of populations.
//!
//! ```text
//! feed, timers, scan ─► evaluate the customer again ─► local row ─► members, measures
//!                                                         │ on the leader of the identity group
//!                        standings in the registry ◄─ difference ─► transitions ─► webhooks
//! ```
//!
//! `docs/internals/segments.md` has the reasons.

mod cause;
mod definitions;
mod evaluation;
pub(crate) mod evaluator;
mod forecast;
pub(crate) mod gauges;
mod journey;
mod measures;
mod members;
pub(crate) mod metrics;
mod population;
mod recorder;
mod rows;
mod scrub;
pub(crate) mod transitions;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

use acquaint_api::ErrorCode;
use acquaint_feed::FeedCursor;
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_replica::Error;
use acquaint_storage::DerivedStore;
use parking_lot::Mutex;
use tokio::sync::watch;

use self::rows::WorkspaceProgress;

/// The state that the evaluator shares with requests.
#[derive(Default)]
pub(crate) struct Results {
    /// None until the evaluator has opened it.
    store: Mutex<Option<Arc<DerivedStore>>>,
    /// Whether the store must be deleted and built again.
    is_damaged: AtomicBool,
    evaluated: watch::Sender<Evaluated>,
    /// The time of a simulated clock.
    simulated: Mutex<Option<Timestamp>>,
    /// Held while this node changes definitions.
    defining: tokio::sync::Mutex<()>,
}

/// The progress after the last step.
#[derive(Default)]
struct Evaluated {
    cursor: FeedCursor,
    workspaces: BTreeMap<WorkspaceId, Arc<WorkspaceProgress>>,
    /// The start of the last step that left neither a change nor a timer waiting.
    caught_up: Option<Instant>,
}

fn invalid(message: impl ToString) -> Error {
    Error::refused(ErrorCode::InvalidRequest, message.to_string())
}

/// The milliseconds of a duration such as `7d`.
fn duration_ms(text: &str) -> Option<i64> {
    let units = [('s', 1), ('m', 60), ('h', 3_600), ('d', 86_400), ('w', 604_800)];
    units.into_iter().find_map(|(unit, seconds)| {
        Some(i64::from(text.strip_suffix(unit)?.parse::<u32>().ok()?) * seconds * 1_000)
    })
}
