//! The frozen bytes of causes in commands, in the outbox and in the feed.

use acquaint_identity::IdentifierId;
use acquaint_storage::command::{AnchorsCommand, Caused, Command, IdentityCommand, ObserveRow};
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
