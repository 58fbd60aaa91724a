//! The frozen bytes of causes in commands, in the outbox and in the feed.

use acquaint_identity::IdentifierId;
use acquaint_profile::WorkspaceId;
use acquaint_storage::command::{
    AnchorsCommand, Caused, Command, IdentityCommand, IngestBatch, JOINED_COMMANDS, JoinedBatches,
    ObserveRow,
};
use acquaint_storage::row::{
    CauseList, Causes, FeedChange, FeedChangeRow, FeedPosition, OutboxRow,
};
use acquaint_storage::{GroupId, codec};

use crate::frozen::{check, check_file};
use crate::samples::{self, WORKSPACE};

fn observe(causes: [Causes; 2]) -> IdentityCommand {
    let (position, evidence) = (FeedPosition { index: 300, seq: 1 }, samples::evidence());
    let row =
        |causes| ObserveRow { position, workspace: WORKSPACE, evidence: evidence.clone(), causes };
    IdentityCommand::Observe { from: GroupId::Anchors(2), rows: causes.map(row).into() }
}

#[test]
fn causes_are_frozen() {
    let (evidence, both) = (samples::evidence(), Causes::LIVE.with(Causes::IMPORT));
    check(&[("outbox", OutboxRow { workspace: WORKSPACE, evidence, causes: both })]);

    let members = vec![IdentifierId([1; 16]); 4];
    let change = FeedChange::Profiles { changes: Vec::new(), members };
    let causes = CauseList::from_iter(Causes::EACH);
    let row = FeedChangeRow { number: 300, previous: 70_000, change, causes };
    check_file("FeedChangeRow.v1.causes.txt", &[("each", row)]);

    let command = AnchorsCommand::Refold(None);
    check(&[("refold", Caused { causes: command.causes(), command })]);
    let causes = observe([Causes::LIVE, Causes::MAINTENANCE]).causes();
    check(&[("observe", Caused { command: observe([Causes::UNNAMED; 2]), causes })]);
}

#[test]
fn a_command_keeps_the_cause_of_each_row() {
    let pairs = [[Causes::LIVE; 2], [Causes::UNNAMED, Causes::IMPORT], [Causes::UNNAMED; 2]];
    for causes in pairs {
        let bytes = Caused::encode(&observe(causes));
        let decoded: Caused<IdentityCommand> = codec::decode(&bytes).unwrap();
        assert_eq!([0, 1].map(|place| decoded.causes.at(place)), causes);
        assert!(IdentityCommand::is_observe(&bytes));
        // An earlier program reads exactly those without causes.
        let is_unnamed = causes == [Causes::UNNAMED; 2];
        assert_eq!(codec::decode::<IdentityCommand>(&bytes).is_ok(), is_unnamed);
    }
}

#[test]
fn batches_of_several_workspaces_are_one_frozen_command() {
    let (_, AnchorsCommand::Ingest(sample)) = samples::anchors::commands().remove(0) else {
        panic!("the first sample has messages");
    };
    let batch = |workspace, causes: &[Causes]| {
        let mut messages = vec![sample.messages[0].clone(); causes.len()];
        messages.iter_mut().zip(causes).for_each(|(message, own)| message.causes = *own);
        IngestBatch { workspace: WorkspaceId(workspace), messages }
    };
    let [live, import, operator, _] = Causes::EACH;
    let mut joined = JoinedBatches::default();
    [batch(9, &[live]), batch(2, &[import, live]), batch(9, &[operator])]
        .into_iter()
        .for_each(|batch| joined.push(batch));
    let (command, places) = joined.finish();
    assert_eq!(places.of_batches, [2..3, 0..2, 3..4]);
    assert_eq!(Vec::from_iter(places.of_workspaces.into_values()), [0..2, 2..4]);
    assert_eq!(command.since(), JOINED_COMMANDS);

    let bytes = Caused::encode(&command);
    assert!(AnchorsCommand::is_ingest(&bytes));
    let decoded: Caused<AnchorsCommand> = codec::decode(&bytes).unwrap();
    check_file("AnchorsCommand.v2.workspaces.txt", &[("ingest-each", decoded.clone())]);
    assert_eq!(decoded.into_batches(), [batch(2, &[import, live]), batch(9, &[live, operator])]);
}
