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
mod states;
mod table_row;

use std::collections::BTreeMap;

use acquaint_access::Caller;
use acquaint_api::imports::ImportRun;
use acquaint_api::tracking::{Message, Report, VerdictKind};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, Interaction, MessageId};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, KeyRange, Order, Read};

use self::table_row::Subject;
pub(crate) use self::table_row::TableRow;
use crate::ingest::Messages;
use crate::normalize::Origin;
use crate::{Ingest, IngestOptions};

/// The start of the id of a correction. It is that of a line too.
const CORRECTION: &str = "line-correction-";
/// The latest imported messages about one subject with which a row is compared.
const COMPARED_MAX: usize = 1_000;
/// The interactions of one read.
const PAGE_ROWS: usize = 256;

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
        let found = self.reads.read_for_write(caller, read).await?;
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

/// The corrections, each with the index of its row.
fn corrections(
    context: &ReadContext<'_>,
    run: ImportRun,
    rows: &[TableRow],
) -> Result<Vec<(usize, Message)>, Error> {
    let mut anchors: BTreeMap<IdentifierId, Vec<&TableRow>> = BTreeMap::new();
    for row in rows {
        anchors.entry(row.anchor).or_default().push(row);
    }
    let mut found = Vec::new();
    for (anchor, rows) in anchors {
        let imported = imported(context, anchor, &rows)?;
        for row in rows {
            let stored = &imported[&row.subject];
            // An erasure or retention can have removed it, and have left its id.
            let Some(own) = stored.iter().find(|one| one.message_id == row.id) else { continue };
            let messages = match &row.subject {
                Subject::Contact => Vec::from_iter(contacts::correction(run, row, own, stored)),
                Subject::Thing(_) => states::corrections(&row.message, own, stored),
            };
            found.extend(messages.into_iter().map(|message| (row.index, message)));
        }
    }
    Ok(found)
}

/// The imported messages of an anchor on the subject of each row, latest first.
fn imported(
    context: &ReadContext<'_>,
    anchor: IdentifierId,
    rows: &[&TableRow],
) -> Result<BTreeMap<Subject, Vec<Interaction>>, Error> {
    let mut found: BTreeMap<Subject, Vec<Interaction>> =
        rows.iter().map(|row| (row.subject.clone(), Vec::new())).collect();
    let mut before: Option<Key> = None;
    loop {
        let all = KeyRange::interactions(context.workspace.id, &anchor);
        let range = before.iter().fold(all, KeyRange::before);
        let page = context.view.scan::<InteractionRow>(&range, Order::Descending, PAGE_ROWS)?;
        before = page.get(PAGE_ROWS - 1).map(|(key, _)| key.clone());
        for (_, InteractionRow { interaction, .. }) in page {
            if let Some(stored) = Subject::of(&interaction).and_then(|one| found.get_mut(&one))
                && stored.len() < COMPARED_MAX
                && !interaction.is_taken_back()
            {
                stored.push(interaction);
            }
        }
        if before.is_none() {
            return Ok(found);
        }
    }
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
