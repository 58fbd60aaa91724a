//! The printed outcome of an import.

use acquaint_api::tracking::Note;
use acquaint_import::{Restored, Summary};

use super::{snapshot, undo};
use crate::terminal::{self, counted, grouped};

/// Prints the outcome of all lines.
pub(super) fn print(summary: &Summary, json: bool) -> anyhow::Result<()> {
    match json {
        true => terminal::print_json(summary),
        false => Ok(terminal::print(&text(summary)?)?),
    }
}

fn text(summary: &Summary) -> anyhow::Result<String> {
    let mut text = format!(
        "{} in {:.1} s ({} per second): {} accepted, {} duplicate, {} rejected\n",
        counted(summary.lines(), "line"),
        summary.seconds,
        grouped(summary.per_second()),
        grouped(summary.accepted),
        grouped(summary.duplicate),
        grouped(summary.rejected),
    );
    if let Some(changes) = &summary.snapshot {
        text.push_str(&snapshot::text(changes, summary.removed.as_ref()));
    }
    if summary.retried > 0 {
        let lines = counted(summary.retried, "line");
        text.push_str(&format!("{lines} retried: already stored when a request was repeated\n"));
    }
    if summary.erased > 0 {
        text.push_str(&format!("{} of erased people left out\n", counted(summary.erased, "line")));
    }
    if summary.further > 0 {
        let further = counted(summary.further, "further message");
        text.push_str(&format!(
            "{further} accepted, such as dated consents, steps of orders and copies of replies\n"
        ));
    }
    if let Some(Restored { profiles, facts }) = summary.restored {
        let (profiles, facts) = (counted(profiles, "profile"), counted(facts, "operator fact"));
        text.push_str(&format!("{facts} restored; {profiles} computed again from the messages\n"));
    }
    if let Some(path) = &summary.rejects_file {
        text.push_str(&format!("{} lists the rejected lines with reasons\n", path.display()));
    }
    for (note, lines) in &summary.notes {
        let name = serde_json::to_value(note)?;
        let name = name.as_str().unwrap_or_default();
        let meaning = match note {
            Note::PlaceholderDropped => ": an identifier was left out",
            Note::TimeClamped => ": the time was replaced by the time of receipt",
            Note::TimeDoubtful => ": a consent without a certain time lifts no refusal",
            Note::ValueDropped => ": a value was left out, or kept as text",
            Note::KeptApart => ": a fact has no effect",
            // The documentation of the API explains every note.
            _ => "",
        };
        text.push_str(&format!("{} with the note {name}{meaning}\n", counted(*lines, "line")));
    }
    if let Some(path) = &summary.notes_file {
        text.push_str(&format!("{} lists the lines with notes\n", path.display()));
    }
    if summary.unmarked > 0 {
        let messages = counted(summary.unmarked, "message");
        text.push_str(&format!("{messages} cannot be taken back: the key is public\n"));
    }
    if let Some(command) = &summary.undo {
        text.push_str(&format!("{}\n", undo::advice(command)));
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn notes_are_counted_and_their_file_is_named() {
        let summary = Summary {
            accepted: 3,
            notes: [(Note::PlaceholderDropped, 2), (Note::NoOp, 1)].into(),
            notes_file: Some("a.notes.ndjson".into()),
            ..Summary::default()
        };
        let text = text(&summary).unwrap();
        let lines: Vec<&str> = text.lines().skip(1).collect();
        assert_eq!(
            lines,
            [
                "2 lines with the note placeholder_dropped: an identifier was left out",
                "1 line with the note no_op",
                "a.notes.ndjson lists the lines with notes",
            ]
        );
    }
}
