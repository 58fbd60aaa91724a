//! The transfer of batches: several in flight, with retries while the outcome is unknown.

use std::borrow::Cow;
use std::io;
use std::pin::pin;
use std::time::Instant;

use acquaint_api::imports::ImportRun;
use acquaint_api::tracking::{Note, RejectReason, Report, Verdict, VerdictKind};
use acquaint_client::{Client, ClientError};
use futures::StreamExt;

use super::batches::{Batch, gather};
use super::rejects::Rejects;
use super::retries::with_retries;
use super::summary::Summary;
use crate::error::Error;
use crate::messages::{Entry, Exported, Item, Reject};

const OF_IDENTIFIERS: [RejectReason; 3] = [
    RejectReason::MissingIdentifier,
    RejectReason::InvalidIdentifier,
    RejectReason::TooManyIdentifiers,
];

/// The id and the limits of a transfer.
pub struct Options {
    /// The id by which it is undone. By default a new one.
    pub run: ImportRun,
    /// The messages of one batch.
    pub batch_messages_max: usize,
    /// The batches in flight at the same time; at least 1.
    pub batches_in_flight_max: usize,
    /// The retries of a batch while the node is busy or unavailable.
    pub retries_max: u32,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            run: ImportRun::random(),
            batch_messages_max: 500,
            batches_in_flight_max: 8,
            retries_max: 10,
        }
    }
}

/// A batch with its verdicts.
pub(crate) struct Answered {
    pub(crate) batch: Batch,
    pub(crate) report: Option<Report>,
    pub(crate) retries: u64,
}

/// The record of the lines with a reject or a note.
pub(crate) trait Outcomes {
    /// Records a rejected line.
    fn write(&mut self, reject: &Reject) -> io::Result<()>;

    /// Releases the memory of a line that is not rejected.
    fn release(&self, _line: u64) {}

    /// Records the notes of a verdict.
    fn write_notes(&mut self, line: u64, verdict: &Verdict) -> io::Result<()>;
}

/// Sends all messages of the source, then the facts that `exported` has found in it, and returns
/// the outcome. After each batch, `advance` receives the number of its lines.
pub async fn load(
    client: &Client,
    source: impl Iterator<Item = Item> + Send + 'static,
    exported: &Exported,
    options: &Options,
    mut rejects: Rejects,
    mut advance: impl FnMut(u64),
) -> Result<Summary, Error> {
    let begun = Instant::now();
    let (batches, reading) =
        gather(source, options.batch_messages_max, options.batches_in_flight_max)?;
    let answers = batches
        .map(|batch| send(client, batch, options))
        .buffer_unordered(options.batches_in_flight_max);
    let mut answers = pin!(answers);
    let mut summary = Summary { run: Some(options.run), ..Summary::default() };
    while let Some(answered) = answers.next().await {
        let answered =
            answered.map_err(|source| Error::Stopped { lines: summary.lines(), source })?;
        let before = summary.lines();
        count(&answered, &mut summary, &mut rejects)?;
        rejects.flush()?;
        advance(summary.lines() - before);
    }
    reading.finish().await?;
    summary.seconds = begun.elapsed().as_secs_f64();
    let reject = |line: Reject| {
        if line.reason == RejectReason::Erased {
            summary.erased += 1;
            return Ok(());
        }
        summary.rejected += 1;
        rejects.write(&line)
    };
    summary.restored = exported.restore(client, options.retries_max, reject).await?;
    (summary.rejects_file, summary.notes_file) = rejects.finish()?;
    Ok(summary)
}

async fn send(client: &Client, batch: Batch, options: &Options) -> Result<Answered, ClientError> {
    if batch.entries.is_empty() {
        return Ok(Answered { batch, report: None, retries: 0 });
    }
    let messages: Vec<&str> = batch.entries.iter().map(|entry| entry.json.as_str()).collect();
    let call = || client.send_in_run(options.run, messages.clone());
    let (report, retries) = with_retries(options.retries_max, call).await?;
    Ok(Answered { batch, report: Some(report), retries })
}

/// The verdict with a note on the values that the import itself has left out.
fn with_remarks<'a>(verdict: &'a Verdict, entry: &Entry) -> Cow<'a, Verdict> {
    if entry.remarks.is_empty() || verdict.verdict == VerdictKind::Rejected {
        return Cow::Borrowed(verdict);
    }
    let mut verdict = verdict.clone();
    verdict.notes.push(Note::ValueDropped);
    verdict.detail = Some([verdict.detail.as_slice(), &entry.remarks].concat().join("; "));
    Cow::Owned(verdict)
}

/// Adds the verdicts of a batch to the summary.
pub(crate) fn count(
    answered: &Answered,
    summary: &mut Summary,
    rejects: &mut impl Outcomes,
) -> Result<(), Error> {
    for reject in &answered.batch.rejects {
        summary.rejected += 1;
        rejects.write(reject)?;
    }
    summary.retries += answered.retries;
    let Some(report) = &answered.report else {
        return Ok(());
    };
    let entries = &answered.batch.entries;
    if report.verdicts.len() != entries.len() {
        return Err(Error::Verdicts { verdicts: report.verdicts.len(), messages: entries.len() });
    }
    let added_before = summary.added();
    for (entry, verdict) in entries.iter().zip(&report.verdicts) {
        // The row of an erased person is no mistake, and a copy of it would undo the erasure.
        if verdict.reason == Some(RejectReason::Erased) {
            if !entry.is_further {
                summary.erased += 1;
                rejects.release(entry.line);
            }
            continue;
        }
        // The node has a further message already, and has reported its notes then.
        if entry.is_further && verdict.verdict == VerdictKind::Duplicate {
            continue;
        }
        let verdict = &*with_remarks(verdict, entry);
        // A further message has the identifiers of its line, which reports them.
        if entry.is_further
            && verdict.rejection().is_some_and(|one| OF_IDENTIFIERS.contains(&one.reason))
        {
            continue;
        }
        if !verdict.notes.is_empty() {
            for note in &verdict.notes {
                *summary.notes.entry(*note).or_default() += 1;
            }
            rejects.write_notes(entry.line, verdict)?;
        }
        if verdict.verdict != VerdictKind::Rejected {
            if entry.is_further {
                summary.further += 1;
                continue;
            }
            rejects.release(entry.line);
        }
        match verdict.verdict {
            VerdictKind::Accepted => summary.accepted += 1,
            VerdictKind::Duplicate if answered.retries > 0 => summary.retried += 1,
            VerdictKind::Duplicate => summary.duplicate += 1,
            VerdictKind::Rejected => {
                summary.rejected += 1;
                if let Some(rejection) = verdict.rejection() {
                    // The key allows none of the other messages, either.
                    if rejection.reason == RejectReason::NotAllowed {
                        return Err(Error::NotAllowed { line: entry.line, rejection });
                    }
                    let (reason, detail) = (rejection.reason, rejection.detail);
                    rejects.write(&Reject::new(entry.line, reason, detail, &entry.json))?;
                }
            }
        }
    }
    if report.marked != Some(true) {
        summary.unmarked += summary.added() - added_before;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::io::Cursor;

    use acquaint_api::Position;
    use acquaint_api::tracking::Rejection;
    use serde_json::{Value, json};

    use super::*;
    use crate::mapping::Mapping;
    use crate::messages::Lines;
    use crate::text::to_utf8;

    fn entry(line: u64, bytes: usize) -> Entry {
        Entry::new(line, "x".repeat(bytes))
    }

    fn answered(batch: Batch, verdicts: Vec<Verdict>) -> Answered {
        let report = Report { verdicts, position: Position::default(), marked: Some(true) };
        Answered { batch, report: Some(report), retries: 0 }
    }

    #[test]
    fn the_duplicates_of_a_repeated_request_are_counted_apart() {
        let directory = tempfile::tempdir().unwrap();
        let mut rejects = Rejects::new(directory.path().join("rejects"));
        let mut summary = Summary::default();
        for retries in [0, 2, 1] {
            let mut batch = Batch::default();
            (1..=2).for_each(|line| batch.push(entry(line, 1)));
            let verdicts = vec![Verdict::accepted("a"), Verdict::duplicate("b")];
            let answered = Answered { retries, ..answered(batch, verdicts) };
            count(&answered, &mut summary, &mut rejects).unwrap();
        }
        assert_eq!((summary.accepted, summary.duplicate, summary.retried), (3, 1, 2));
        assert_eq!((summary.retries, summary.lines()), (3, 6));
    }

    #[test]
    fn every_line_is_accepted_duplicate_or_rejected() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("rejects");
        let notes_path = directory.path().join("notes");
        let mut rejects = Rejects::new(path.clone()).with_notes(notes_path.clone());
        let mut batch = Batch::default();
        for line in 1..=3 {
            batch.push(entry(line, 1));
        }
        let detail = "not JSON".to_owned();
        batch.rejects.push(Reject::new(9, RejectReason::InvalidJson, detail, "{"));
        let rejection = Rejection {
            message_id: None,
            reason: RejectReason::MissingEvent,
            detail: "no event".to_owned(),
        };
        let notes = vec![Note::TimeClamped, Note::PlaceholderDropped];
        let accepted = Verdict { notes, ..Verdict::accepted("a") };
        let verdicts = vec![accepted, Verdict::duplicate("b"), rejection.into()];
        let answered = answered(batch, verdicts);
        let mut summary = Summary::default();
        count(&answered, &mut summary, &mut rejects).unwrap();
        assert_eq!((summary.accepted, summary.duplicate, summary.rejected), (1, 1, 2));
        assert_eq!((summary.retried, summary.unmarked), (0, 0));
        assert_eq!(summary.notes[&Note::PlaceholderDropped], 1);
        let files = (Some(path.clone()), Some(notes_path.clone()));
        assert_eq!(rejects.finish().unwrap(), files);
        assert_eq!(
            std::fs::read_to_string(notes_path).unwrap(),
            "{\"line\":1,\"messageId\":\"a\",\"notes\":[\"time_clamped\",\"placeholder_dropped\"]}\n"
        );
        let written = std::fs::read_to_string(path).unwrap();
        assert_eq!(
            written,
            "{\"line\":9,\"reason\":\"invalid_json\",\"detail\":\"not JSON\",\"content\":\"{\"}\n\
             {\"line\":3,\"reason\":\"missing_event\",\"detail\":\"no event\",\"content\":\"x\"}\n"
        );
    }

    /// The handler of a request must be `Send`. This function only has to compile.
    fn _an_import_can_be_spawned(client: Client, lines: Lines, rejects: Rejects) {
        tokio::spawn(async move {
            let exported = lines.exported();
            load(&client, lines, &exported, &Options::default(), rejects, drop).await
        });
    }

    #[test]
    fn rejected_rows_can_be_corrected_and_read_again() {
        let read = |text: String| {
            let (source, _) =
                to_utf8(Box::new(Cursor::new(text)), Some(encoding_rs::WINDOWS_1252)).unwrap();
            let mapping = Mapping::default();
            Lines::csv(source, b';', mapping).unwrap()
        };
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("rejects.csv");
        let header = "userId;traits.age:number;traits.note\r\n";
        let mut lines =
            read(format!("\u{feff}{header}a;x;\"1;\r\n2\"\r\nb;2;ü\r\nc;3\r\nd;4;z\r\n"));
        let rows = lines.keep_rows().unwrap();
        let mut rejects = Rejects::new(path.clone()).with_rows(rows.clone());
        let mut batch = Batch::default();
        for item in lines {
            match item.unwrap() {
                Ok(entry) => batch.push(entry),
                Err(reject) => batch.rejects.push(reject),
            }
        }
        let rejection = Rejection {
            message_id: None,
            reason: RejectReason::MissingEvent,
            detail: "a \"reason\"".to_owned(),
        };
        let verdicts = vec![rejection.into(), Verdict::accepted("d")];
        let answered = answered(batch, verdicts);
        count(&answered, &mut Summary::default(), &mut rejects).unwrap();
        assert!(rows.take(6).is_none(), "an accepted row is released");
        rejects.finish().unwrap();

        let text = std::fs::read_to_string(path).unwrap();
        assert!(text.contains("\n4;missing_event;\"a \"\"reason\"\"\";b;2;ü\n"), "{text}");
        let corrected = text.replace(";a;x;", ";a;1;").replace(";c;3", ";c;3;");
        let users: Vec<Value> = read(corrected)
            .map(|item| serde_json::from_str(&item.unwrap().unwrap().json).unwrap())
            .collect();
        let of = |user: &str| users.iter().find(|message| message["userId"] == user).unwrap();
        assert_eq!(users.len(), 3);
        assert_eq!(of("a")["traits"], json!({"age": 1, "note": "1;\r\n2"}));
        assert_eq!(of("b")["traits"]["note"], "ü");
        assert_eq!(of("c")["traits"], json!({"age": 3}));
    }
}
