//! The messages that let a later export of a table win over an earlier one.
//!
//! A row has the same id and the same time in each export. So a value that returns is a duplicate,
//! and a ticket that is open again has no message later than its solution.
//!
//! ```text
//! stored batch of a run ─► its rows ─► imported messages of their anchors ─► corrections
//! ```
//!
//! - A row is compared only with imported messages. An unchanged file therefore adds nothing,
//!   whatever other sources have said since.
//! - A correction is an ordinary message of the run. Its id follows from the row and from the
//!   message that it corrects, so the retry of a batch adds it once.
//! - A run that agrees with a stored correction sends it again, which keeps it through an undo.

mod contacts;
mod history;
mod states;
mod table_row;

use std::collections::BTreeMap;

use acquaint_access::Caller;
use acquaint_api::imports::ImportRun;
use acquaint_api::tracking::{Message, Note, Report, VerdictKind};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, Interaction, MessageId};

use self::table_row::{CORRECTION, Subject};
use crate::ingest::Messages;
use crate::normalize::Origin;
use crate::{Ingest, IngestOptions};

pub(crate) use self::table_row::TableRow;

/// The outcome of the comparison of a row.
enum Outcome {
    /// Its corrections.
    Send(Vec<Message>),
    /// It has no effect, because another list has the last word.
    Yield,
}

impl Outcome {
    const NOTHING: Self = Self::Send(Vec::new());
}

impl Ingest {
    /// Stores the corrections for the rows of a stored batch. A corrected duplicate is accepted.
    pub(crate) async fn correct_earlier_exports(
        &self,
        caller: &Caller,
        mut rows: Vec<TableRow>,
        options: &IngestOptions,
        report: &mut Report,
    ) -> Result<(), Error> {
        rows.retain(|row| row.is_in_doubt(report.verdicts[row.index].verdict));
        let Some(run) = options.import_run.filter(|_| !rows.is_empty()) else { return Ok(()) };
        let read = move |context: &ReadContext<'_>| corrections(context, run, &rows);
        let mut found = Vec::new();
        for (index, outcome) in self.reads.read_for_write(caller, read).await? {
            match outcome {
                Outcome::Send(messages) => {
                    found.extend(messages.into_iter().map(|one| (index, one)))
                }
                Outcome::Yield => report.verdicts[index].notes.push(Note::KeptApart),
            }
        }
        if found.is_empty() {
            return Ok(());
        }
        let (indexes, messages): (Vec<usize>, Vec<Message>) = found.into_iter().unzip();
        let messages: Messages = Box::new(messages.into_iter().map(Ok));
        let (stored, _) = self.ingest_from(Origin::Import, caller, messages, options).await?;
        report.position.merge(&stored.position);
        for (index, verdict) in indexes.into_iter().zip(stored.verdicts) {
            if verdict.verdict == VerdictKind::Accepted {
                report.verdicts[index].verdict = VerdictKind::Accepted;
            }
        }
        Ok(())
    }
}

/// The outcomes, each with the index of its row.
fn corrections(
    context: &ReadContext<'_>,
    run: ImportRun,
    rows: &[TableRow],
) -> Result<Vec<(usize, Outcome)>, Error> {
    let mut anchors: BTreeMap<IdentifierId, Vec<&TableRow>> = BTreeMap::new();
    for row in rows {
        anchors.entry(row.anchor).or_default().push(row);
    }
    let mut found = Vec::new();
    for (anchor, rows) in anchors {
        let imported = history::imported(context, anchor, &rows)?;
        for row in rows {
            let stored = &imported[&row.subject];
            // An erasure or retention can have removed it, and have left its id.
            let Some(own) = stored.iter().find(|one| one.message_id == row.id) else { continue };
            let outcome = match &row.subject {
                Subject::Contact => contacts::correction(run, row, own, stored),
                Subject::Thing(_) => Outcome::Send(states::corrections(&row.message, own, stored)),
            };
            found.push((row.index, outcome));
        }
    }
    Ok(found)
}

/// The id of a correction of `last` by the row `own`. `part` tells several of them apart.
fn correction_id(own: &Interaction, last: &Interaction, part: &str) -> String {
    let origin = format!("{}\n{}\n{part}", own.message_id, last.message_id);
    MessageId::derived_as(CORRECTION, origin.as_bytes()).to_string()
}

/// Whether a stored message is a correction that the row `own` can send again as a duplicate.
fn is_correction_for(own: &Interaction, stored: &Interaction) -> bool {
    stored.message_id.is(CORRECTION) && stored.identifiers == own.identifiers
}
