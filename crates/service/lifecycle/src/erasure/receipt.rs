//! The signed receipt of an erasure, with its deadlines.

use acquaint_access::now;
use acquaint_api::erasure::{
    ErasureBody, ErasureCounts, ErasureMode, ErasureNodeBody, ErasureStatus, ErasureStepBody,
};
use acquaint_audit::Signer;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{Namespaces, Timestamp};
use acquaint_storage::row::{BackupRow, ErasurePlan, ErasureProgress, ErasureRow};

use super::claimants;
use super::exceptions::{of_model, of_plan};
use super::progress::Scrubs;

const DAY_MS: i64 = 86_400_000;

/// The names of the [`steps`].
pub(crate) const STEP_NAMES: [&str; 4] = ["answers", "search", "files", "backups"];

/// A step of an erasure.
pub(crate) struct Step {
    due: Timestamp,
    pub(crate) done: Option<Timestamp>,
}

impl Step {
    /// Whether it has missed its deadline, also if it has ended since.
    pub(crate) fn is_overdue(&self, now: Timestamp) -> bool {
        self.done.unwrap_or(now) > self.due
    }
}

/// The steps of an erasure that was requested at this time.
pub(crate) fn steps(time: Timestamp, progress: &ErasureProgress) -> [Step; 4] {
    [
        (60_000, progress.answers),
        (DAY_MS, progress.searched()),
        (14 * DAY_MS, progress.files),
        (28 * DAY_MS, progress.backups),
    ]
    .map(|(ms, done)| Step { due: Timestamp(time.0 + ms), done })
}

pub(super) fn status(progress: &ErasureProgress) -> ErasureStatus {
    match progress.answers {
        None => ErasureStatus::Pending,
        Some(_) if progress.is_complete() => ErasureStatus::Completed,
        Some(_) => ErasureStatus::InProgress,
    }
}

pub(super) fn counts(plan: &ErasurePlan) -> ErasureCounts {
    ErasureCounts {
        profiles: plan.profiles.len() as u64,
        identifiers: plan.own.len() as u64,
        shared_identifiers: plan.shared,
        interactions: plan.interactions,
    }
}

/// The writer of the receipts of a workspace.
pub(super) struct Receipts {
    workspace: String,
    namespaces: Namespaces,
    scrubs: Scrubs,
    backup: Option<BackupRow>,
    model_exception: Option<String>,
    signer: Signer,
}

impl Receipts {
    pub(super) fn new(context: &ReadContext<'_>) -> Result<Self, Error> {
        Ok(Self {
            workspace: context.workspace.name.clone(),
            namespaces: context.workspace.namespaces.clone(),
            scrubs: Scrubs::read(&context.view)?,
            backup: BackupRow::read(&context.view)?,
            model_exception: of_model(context.workspace.id, &context.view)?,
            signer: Signer::of(context.workspace)?,
        })
    }

    pub(super) fn public_key(&self) -> String {
        self.signer.public_key()
    }

    pub(super) fn of(&self, mut row: ErasureRow) -> Result<ErasureBody, Error> {
        // The leader records a scrub a moment after its end.
        self.scrubs.apply(&mut row.progress);
        let text = |time: Option<Timestamp>| time.map(|time| time.to_string());
        let steps = steps(row.time, &row.progress);
        // A restored node repeats the first two steps before it serves, so their new times miss no
        // deadline.
        let repeated = if row.progress.search.is_repetition() { 2 } else { 0 };
        let overdue = steps[repeated..].iter().any(|step| step.is_overdue(now()));
        let [answers, search, files, backups] =
            steps.map(|step| ErasureStepBody { due: step.due.to_string(), done: text(step.done) });
        let nodes = Vec::from_iter(row.progress.nodes.iter().map(|(node, done)| ErasureNodeBody {
            node: *node,
            scrubbed: text(*done),
            removed: done.is_none() && !self.scrubs.members.contains(node),
        }));
        let mut body = ErasureBody {
            workspace: self.workspace.clone(),
            mode: if row.suppresses { ErasureMode::Suppress } else { ErasureMode::Forget },
            status: status(&row.progress),
            overdue,
            requested: row.time.to_string(),
            lifted: text(row.lifted),
            counts: counts(&row.plan),
            answers,
            search,
            files,
            backups,
            exceptions: exceptions(&row, &nodes, &self.namespaces),
            nodes,
            signature: String::new(),
            id: row.id,
        };
        let of_backup = self.backup.iter().flat_map(|one| backup_exceptions(one, &row.progress));
        body.exceptions.extend(of_backup.chain(self.model_exception.clone()));
        body.signature = self.signer.sign(&body)?;
        Ok(body)
    }
}

fn exceptions(row: &ErasureRow, nodes: &[ErasureNodeBody], namespaces: &Namespaces) -> Vec<String> {
    let general = of_plan(
        &row.plan,
        row.tombstones().any(|(_, tombstone)| tombstone.suppressions == 0),
        namespaces,
    );
    let removed = nodes.iter().filter(|node| node.removed).map(|ErasureNodeBody { node, .. }| {
        format!("Node {node} left the cluster before its scrub. Its data directory can still have the person.")
    });
    claimants::exceptions(&row.progress.claimants).chain(general).chain(removed).collect()
}

/// The state of the cluster's backup, as far as it keeps an erasure open.
fn backup_exceptions(backup: &BackupRow, progress: &ErasureProgress) -> Vec<String> {
    let is_unconfirmed =
        progress.answers.is_some() && progress.backups.is_none() && !progress.is_in_ledger;
    let unconfirmed = is_unconfirmed.then(|| {
        "The ledger of the backup has not confirmed this erasure. Until it does, a restore can bring the person back.".to_owned()
    });
    let restarted =
        backup.restarted.filter(|time| progress.backups.is_none_or(|done| done > *time));
    let restarted = restarted.map(|time| {
        format!("The backup began anew in an empty target at {time}. If the earlier backup still exists, it can have the person, and lack this erasure.")
    });
    unconfirmed.into_iter().chain(restarted).collect()
}
