//! Counts the messages of each source by verdict, reason and note.
//!
//! ```text
//! verdicts of a request ─► totals of the request ─► totals of the source, in memory
//!                                                      └─ every few seconds ─► registry
//! ```
//!
//! - SDKs ignore verdicts, so the owner of a source reads these counts instead.
//! - A request is counted without a lock. Then its totals are added to those of its source, under a
//!   lock of this source.
//! - The totals of this node continue from the row that it wrote before its last restart.
//!   [`crate::SourceWriter`] writes them. A crash loses the counts of a few seconds, and no
//!   message.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_api::tracking::{Note, RejectReason, Verdict, VerdictKind};
use acquaint_error::Error;
use acquaint_identity::{Source, Trust};
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::row::{RemarkRow, SOURCE_SAMPLES_MAX, SourceRow, SourceSample, SourceTotals};
use acquaint_storage::{Key, Read};
use parking_lot::{Mutex, RwLock};

use crate::Usage;

/// Sources of a workspace that a node counts apart, at most. The messages of further ones count
/// as one source.
pub const SOURCES_MAX: usize = 1_000;
/// The name of all sources beyond [`SOURCES_MAX`].
const OTHERS: &str = "(others)";
/// The longest explanation in a sample.
const DETAIL_BYTES_MAX: usize = 200;

type BySource<T> = BTreeMap<WorkspaceId, BTreeMap<String, T>>;

/// The counts of this node.
#[derive(Default)]
pub struct SourceCounts {
    sources: RwLock<BySource<Arc<Mutex<Counted>>>>,
}

/// The counts of one source.
struct Counted {
    totals: SourceTotals,
    /// The number of messages that the registry has.
    written: u64,
}

impl Usage {
    /// Blanks the samples in memory from before the latest erasure of their workspace.
    pub fn blank_samples(&self) {
        for (workspace, sources) in self.source_counts.sources.read().iter() {
            let Some(time) = self.local.workspaces().erasures().latest(*workspace) else {
                continue;
            };
            for counted in sources.values() {
                counted.lock().totals.blank_samples(time);
            }
        }
    }

    /// Adds the messages of a request to the counts of their source.
    pub async fn count_source(
        &self,
        workspace: WorkspaceId,
        source: &str,
        request: &SourceTotals,
    ) -> Result<(), Error> {
        let counted = match self.source_counts.find(workspace, source) {
            Some(counted) => counted,
            None => {
                // Both rows are read first: `begin` chooses one under a lock, and reads no disk.
                let keys = [source, OTHERS].map(|name| {
                    let source = Source(name.to_owned()).id();
                    Key::Source { workspace, source, node: self.local.id().0 }
                });
                let rows =
                    self.local.read_rows(move |view| view.multi_get::<SourceRow>(&keys)).await?;
                self.source_counts.begin(workspace, source, request, rows.into_iter().flatten())
            }
        };
        counted.lock().totals.add(request);
        Ok(())
    }
}

impl SourceCounts {
    /// The counts of a source. None before its first messages since the start of the node.
    fn find(&self, workspace: WorkspaceId, source: &str) -> Option<Arc<Mutex<Counted>>> {
        let sources = self.sources.read();
        let sources = sources.get(&workspace)?;
        sources.get(counted_as(sources, source)).cloned()
    }

    /// Begins the counts of a source with its row among `stored`, unless another request has.
    fn begin(
        &self,
        workspace: WorkspaceId,
        source: &str,
        request: &SourceTotals,
        mut stored: impl Iterator<Item = SourceRow>,
    ) -> Arc<Mutex<Counted>> {
        let mut sources = self.sources.write();
        let sources = sources.entry(workspace).or_default();
        let name = counted_as(sources, source);
        let counted = sources.entry(name.to_owned()).or_insert_with(|| {
            let totals = match stored.find(|row| row.name == name) {
                Some(row) => row.totals,
                None => SourceTotals::new(request.first_seen, request.trust),
            };
            Arc::new(Mutex::new(Counted { written: totals.messages(), totals }))
        });
        Arc::clone(counted)
    }

    /// The totals of this node in a workspace, of the sources with messages since its start.
    pub fn of_workspace(&self, workspace: WorkspaceId) -> Vec<SourceRow> {
        let sources = self.sources.read();
        let sources = sources.get(&workspace).into_iter().flatten();
        let row = |(name, counted): (&String, &Arc<Mutex<Counted>>)| SourceRow {
            name: name.clone(),
            totals: counted.lock().totals.clone(),
        };
        sources.map(row).collect()
    }

    /// The totals that the registry does not have yet, at most `limit` of them.
    pub(crate) fn unwritten(&self, limit: usize) -> Vec<(WorkspaceId, SourceRow)> {
        let mut rows = Vec::new();
        for (workspace, sources) in self.sources.read().iter() {
            for (name, counted) in sources {
                let counted = counted.lock();
                if rows.len() < limit && counted.totals.messages() > counted.written {
                    let totals = counted.totals.clone();
                    rows.push((*workspace, SourceRow { name: name.clone(), totals }));
                }
            }
        }
        rows
    }

    /// Records that the registry has these totals.
    pub(crate) fn set_written(&self, rows: &[(WorkspaceId, SourceRow)]) {
        let sources = self.sources.read();
        for (workspace, row) in rows {
            let of_workspace = sources.get(workspace);
            if let Some(counted) = of_workspace.and_then(|sources| sources.get(&row.name)) {
                counted.lock().written = row.totals.messages();
            }
        }
    }
}

/// The name under which the messages of a source are counted.
fn counted_as<'a, T>(sources: &BTreeMap<String, T>, source: &'a str) -> &'a str {
    if sources.len() < SOURCES_MAX || sources.contains_key(source) { source } else { OTHERS }
}

/// The totals of one request.
pub fn of_request<'a>(
    verdicts: impl DoubleEndedIterator<Item = &'a Verdict>,
    received: Timestamp,
    trust: Trust,
) -> SourceTotals {
    let mut totals = SourceTotals::new(received, trust);
    let sample = |verdict: &Verdict, detail: Option<&String>| SourceSample {
        received,
        // A message id can contain an address.
        message_id: verdict
            .message_id
            .clone()
            .filter(|_| verdict.reason != Some(RejectReason::Erased)),
        detail: detail.map(|text| bounded(text, DETAIL_BYTES_MAX).to_owned()),
    };
    // The last messages are the latest ones, and their samples are kept.
    for verdict in verdicts.rev() {
        match verdict.verdict {
            VerdictKind::Accepted => {
                totals.accepted += 1;
                for note in &verdict.notes {
                    // The explanation of an accepted message concerns its facts only.
                    let detail = verdict.detail.as_ref().filter(|_| *note == Note::FactNotTaken);
                    remark(&mut totals.notes, note.as_str(), || sample(verdict, detail));
                }
            }
            // The notes of the original have been counted.
            VerdictKind::Duplicate => totals.duplicates += 1,
            VerdictKind::Rejected => {
                totals.rejected += 1;
                if let Some(reason) = verdict.reason {
                    let detail = verdict.detail.as_ref();
                    remark(&mut totals.reasons, reason.as_str(), || sample(verdict, detail));
                }
            }
        }
    }
    totals
}

/// Counts a message with this reason or note.
fn remark(
    remarks: &mut BTreeMap<String, RemarkRow>,
    kind: &str,
    sample: impl FnOnce() -> SourceSample,
) {
    if !remarks.contains_key(kind) {
        remarks.insert(kind.to_owned(), RemarkRow::default());
    }
    if let Some(remark) = remarks.get_mut(kind) {
        remark.messages += 1;
        if remark.samples.len() < SOURCE_SAMPLES_MAX {
            remark.samples.push(sample());
        }
    }
}

/// The text, truncated to a limit at a character boundary.
pub fn bounded(text: &str, bytes_max: usize) -> &str {
    &text[..text.floor_char_boundary(bytes_max)]
}
