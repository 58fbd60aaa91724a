//! The frozen bytes of the annotator's progress, and the effect of its changes.

use acquaint_storage::GroupId;
use acquaint_storage::command::{
    AnnotatorChange, AnnotatorReport, AnnotatorRow, HistoryPass, RegistryCommand, TextCounts,
};
use acquaint_storage::row::SettingRow;

use crate::frozen::check_file;
use crate::samples::{TIME, WORKSPACE};

const COUNTS: TextCounts = TextCounts { annotated: 300, dropped: 2, withheld: 1 };
const PASS: HistoryPass =
    HistoryPass { requested: TIME, from: TIME, slot: 7, counts: COUNTS, is_cancelled: false };

fn report() -> AnnotatorReport {
    AnnotatorReport {
        time: TIME,
        cursor: [(GroupId::Anchors(1), 12)].into_iter().collect(),
        received_from: TIME,
        waiting_since: Some(TIME),
        counts: COUNTS,
        day: TIME.day(),
        tokens: 70_000,
        retry_at: None,
        failure: Some("no response".to_owned()),
    }
}

#[test]
fn the_annotator_is_frozen() {
    let row = AnnotatorRow { report: Some(report()), history: Some(PASS) };
    check_file("SettingRow.v1.annotator.txt", &[("row", SettingRow::Annotator(row))]);
    let command = |change| RegistryCommand::ChangeAnnotator { workspace: WORKSPACE, change };
    let commands = [
        ("report", command(AnnotatorChange::Report(report(), Some(PASS)))),
        ("begin", command(AnnotatorChange::BeginHistory(PASS))),
        ("cancel", command(AnnotatorChange::CancelHistory)),
    ];
    check_file("RegistryCommand.v1.annotator.txt", &commands);
}

#[test]
fn a_late_report_revives_no_pass() {
    let other = HistoryPass { requested: acquaint_profile::Timestamp::MAX, ..PASS };
    for change in [AnnotatorChange::CancelHistory, AnnotatorChange::BeginHistory(other)] {
        let ended = AnnotatorRow { report: None, history: Some(PASS) }.changed(change);
        let reported = ended.clone().changed(AnnotatorChange::Report(report(), Some(PASS)));
        assert_eq!(reported.history, ended.history);
    }
}
