//! Commands that are joined, and those that are recognized without decoding them.

use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_storage::codec;
use acquaint_storage::command::{
    AnchorsCommand, AnnotatorChange, AnnotatorRow, HistoryPass, IdentityCommand, IngestBatch,
    JoinedBatches,
};
use acquaint_storage::row::Causes;

use crate::samples;
use crate::samples::settings::{PASS, report};

#[test]
fn messages_and_evidence_are_recognized_by_their_bytes() {
    for (name, command) in samples::anchors::commands() {
        let is_ingest = matches!(command, AnchorsCommand::Ingest(_));
        assert_eq!(AnchorsCommand::is_ingest(&codec::encode(&command)), is_ingest, "{name}");
    }
    for (name, command) in samples::graph::commands() {
        let is_observe =
            matches!(command, IdentityCommand::Observe { .. } | IdentityCommand::Overtake { .. });
        assert_eq!(IdentityCommand::is_observe(&codec::encode(&command)), is_observe, "{name}");
    }
}

#[test]
fn batches_of_several_workspaces_are_one_command() {
    let batch = |workspace, causes: &[Causes]| IngestBatch {
        workspace: WorkspaceId(workspace),
        messages: causes.iter().copied().map(samples::anchors::message).collect(),
    };
    let [live, import, operator, _] = Causes::EACH;
    let mut joined = JoinedBatches::default();
    for batch in [batch(9, &[live]), batch(2, &[import, live]), batch(9, &[operator])] {
        joined.push(batch);
    }
    let (command, places) = joined.finish();
    assert_eq!(places.of_batches, [2..3, 0..2, 3..4]);
    assert_eq!(Vec::from_iter(places.of_workspaces.into_values()), [0..2, 2..4]);
    let batches = vec![batch(2, &[import, live]), batch(9, &[live, operator])];
    assert_eq!(command, AnchorsCommand::Ingest(batches));
}

#[test]
fn a_late_report_revives_no_pass() {
    let other = HistoryPass { requested: Timestamp::MAX, ..PASS };
    for change in [AnnotatorChange::CancelHistory, AnnotatorChange::BeginHistory(other)] {
        let ended = AnnotatorRow { report: None, history: Some(PASS) }.changed(change);
        let reported = ended.clone().changed(AnnotatorChange::Report(report(), Some(PASS)));
        assert_eq!(reported.history, ended.history);
    }
}
