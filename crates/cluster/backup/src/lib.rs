//! The continuous backup of a cluster, its restore, and the recovery of a lost majority.
//!
//! ```text
//! logs of all groups ── every few seconds ──► restore point ─┐
//! one view of all rows ── weekly ───────────► base ──────────┼─► compressed, sealed ─► target
//!
//! target ─► base ─► entries up to a point ─┐
//! survivor ─► the rest of its logs ────────┴─► groups aligned ─► a node of a new cluster
//! ```
//!
//! - The target has the progress of the backup, so any node continues it, and an unreachable target
//!   stops nothing else. The registry only knows that there is one.
//! - Rows are copied as bytes, and entries are applied by the state machines of the groups. A new
//!   kind of row or command needs no change here, unless it belongs to an anchors group and to no
//!   slot (`offline/regroup.rs`).
//!
//! `docs/internals/backup.md` describes the objects and gives the reasons.

mod archive;
mod error;
#[cfg(test)]
mod fuzz;
mod offline;
mod running;
mod target;

pub use archive::ledger::Decisions;
pub use archive::verify::Verification;
pub use archive::{Archive, BaseSummary};
pub use error::Error;
pub use offline::ledger::Reapplied;
pub use offline::new_cluster::{Handover, NewCluster};
pub use offline::nodes::NodeRows;
pub use offline::recover::{BEFORE_RECOVERY, Survivor, SurvivorGroup};
pub use offline::restore::{RestoreOptions, RestorePlan, Restored};
pub use offline::share::{NewNode, PlacedCluster, RestoredShare, Share};
pub use offline::staging::{DB, RESTORING, Staging, relocate};
pub use offline::{Offline, open_store};
pub use running::workers::{Archiver, BaseWriter, Inspector};
pub use running::{Backup, check_start};
pub use target::backoff::{Backoff, OUTAGE_MAX};
pub use target::key::BackupKey;
pub use target::{ForeignErasures, Target};
