//! The requests about retention.

mod anchor;
mod first_traits;
mod orders;
mod sweep;
pub(crate) mod sweeper;
mod things;

use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_access::{Action, Caller, now};
use acquaint_api::ErrorCode;
use acquaint_api::limits::RETENTION_DAYS_MAX;
use acquaint_api::retention::{
    RetentionBody, RetentionCounts, RetentionPolicy, RetentionPreviewBody,
};
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_replica::Clock;
use acquaint_storage::Slot;
use acquaint_storage::command::LifecycleCommand;
use acquaint_storage::row::RetentionRow;

use self::sweep::Sweep;
use crate::Lifecycle;

/// The time between the starts of two sweeps.
const INTERVAL_MS: i64 = 86_400_000;
/// The time after which a preview extrapolates.
const PREVIEW_TIME: Duration = Duration::from_secs(10);
/// The attempts to store a policy while a sweep records its progress.
const SET_ATTEMPTS: usize = 4;

impl Lifecycle {
    /// The retention of the workspace.
    pub async fn retention(self: &Arc<Self>, caller: &Caller) -> Result<RetentionBody, Error> {
        let read = async {
            self.local.barrier().await?;
            Ok(self.local.workspace(caller.workspace)?.retention.map(body).unwrap_or_default())
        };
        self.audit.audited_read(caller, Action::ReadRetention, read).await
    }

    /// Replaces the periods, and begins a sweep.
    pub async fn set_retention(
        self: &Arc<Self>,
        caller: &Caller,
        policy: RetentionPolicy,
    ) -> Result<RetentionBody, Error> {
        let mut row = new_row(policy)?;
        if is_on(&row) {
            self.local.clock().check("begin a sweep of retention")?;
        }
        let set = async {
            for _ in 0..SET_ATTEMPTS {
                let known = self.local.workspace(caller.workspace)?.retention;
                row.revision = known.map_or(0, |known| known.revision) + 1;
                if self.register(LifecycleCommand::SaveRetention(caller.workspace, row)).await? {
                    return Ok(body(row));
                }
            }
            Err(Error::conflict("other requests keep changing the retention: repeat this one"))
        };
        let operation = Action::SetRetention.on(&serde_json::json!(policy).to_string());
        self.audit.audited_change(caller, operation, set).await
    }

    /// The preview of a policy.
    pub async fn preview_retention(
        self: &Arc<Self>,
        caller: &Caller,
        policy: RetentionPolicy,
    ) -> Result<RetentionPreviewBody, Error> {
        let mut sweep = Sweep::new(new_row(policy)?);
        let read = async {
            self.local.catch_up().await?;
            let began = Instant::now();
            while !sweep.is_done() && began.elapsed() < PREVIEW_TIME {
                sweep = self
                    .reads
                    .read_for_write(caller, move |context| sweep.advance(context).map(|_| sweep))
                    .await?;
            }
            // Slots are hashes of anchors, so the first ones are a random sample.
            let (row, all) = (sweep.row(), u64::from(Slot::COUNT));
            let counts =
                counts(row.counts.map(|count| count * all / all.min(u64::from(row.slot) + 1)));
            Ok(RetentionPreviewBody { counts, estimated: !sweep.is_done() })
        };
        self.audit.audited_read(caller, Action::ReadRetention, read).await
    }
}

fn new_row(policy: RetentionPolicy) -> Result<RetentionRow, Error> {
    let RetentionPolicy { interactions_days, orders_days, anonymous_days } = policy;
    let named = [
        ("interactionsDays", interactions_days),
        ("ordersDays", orders_days),
        ("anonymousDays", anonymous_days),
    ];
    for (name, days) in named {
        if days.is_some_and(|days| !(1..=RETENTION_DAYS_MAX).contains(&days)) {
            let message = format!(
                "`{name}` must be between 1 and {RETENTION_DAYS_MAX}, or absent to keep the data"
            );
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
    }
    let (revision, as_of, slot, counts, is_paused) = (0, now(), 0, [0; 4], false);
    Ok(RetentionRow {
        revision,
        interactions_days,
        orders_days,
        anonymous_days,
        as_of,
        slot,
        counts,
        is_paused,
    })
}

fn is_on(row: &RetentionRow) -> bool {
    row.interactions_days.or(row.orders_days).or(row.anonymous_days).is_some()
}

/// Whether sweeps wait until the policy is set again. A wrong clock must not empty the store.
pub(crate) fn is_paused(row: &RetentionRow, now: Timestamp) -> bool {
    let has_gap = row.slot == Slot::COUNT && now.0 - row.as_of.0 > Clock::GAP_MS_MAX;
    is_on(row) && (row.is_paused || has_gap)
}

fn body(row: RetentionRow) -> RetentionBody {
    let RetentionRow { interactions_days, orders_days, anonymous_days, .. } = row;
    RetentionBody {
        policy: RetentionPolicy { interactions_days, orders_days, anonymous_days },
        as_of: is_on(&row).then(|| row.as_of.to_string()),
        sweeping: is_on(&row) && !row.is_paused && row.slot < Slot::COUNT,
        paused: is_paused(&row, now()),
        counts: counts(row.counts),
    }
}

fn counts([removed, reduced, anonymous, links]: [u64; 4]) -> RetentionCounts {
    RetentionCounts { removed, reduced, anonymous, links }
}
