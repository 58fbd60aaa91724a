//! The frozen bytes of annotations: their commands, and their form within an interaction.

use acquaint_identity::FactId;
use acquaint_profile::{Annotation, IdentifierId, Inference, Thousandths, Timestamp};
use acquaint_storage::command::{
    ANNOTATION_COMMANDS, AnchorsCommand, AnchorsOutcome, Annotate, Command, Original,
    RevokeStatements,
};
use acquaint_storage::{InteractionId, Key, Slot};
use serde_json::json;

use crate::frozen::check_file;
use crate::samples::{self, WORKSPACE};

fn annotation() -> Annotation {
    let inference = Inference {
        sentiment: Some(Thousandths(-500)),
        emotion: Some("angry".into()),
        topic: Some("delivery".into()),
        leaving: true,
    };
    let source = Annotation::source_of("small");
    Annotation { source, received: Timestamp(7), is_history: true, is_revoked: true, inference }
}

#[test]
fn commands_of_annotations_are_frozen() {
    let (workspace, anchor, stored) = (WORKSPACE, IdentifierId([1; 16]), samples::tracked());
    let (slot, row) = (Slot::of(&anchor), InteractionId([2; 16]));
    let key = Key::Interaction { slot, workspace, anchor, time: stored.time, row };
    let annotations = vec![(Original::of(&key, &stored).unwrap(), annotation())];
    let change = RevokeStatements {
        workspace,
        source: annotation().source,
        fact: FactId([3; 16]),
        revoked: true,
    };
    let commands = [
        ("annotate", AnchorsCommand::Annotate(Annotate { workspace, annotations })),
        ("revoke", AnchorsCommand::revoking(change.clone(), ANNOTATION_COMMANDS)),
    ];
    check_file("AnchorsCommand.v1.annotations.txt", &commands);
    check_file("AnchorsOutcome.v1.annotations.txt", &[("annotated", AnchorsOutcome::Annotated(2))]);
    assert!(commands.iter().all(|(_, command)| command.since() == ANNOTATION_COMMANDS));
    assert!(
        AnchorsCommand::revoking(change, ANNOTATION_COMMANDS - 1).since() < ANNOTATION_COMMANDS
    );
}

#[test]
fn the_stored_annotation_is_frozen_and_needs_its_flag() {
    let mut original = samples::tracked();
    original.set_annotation(Some(annotation()));
    let frozen = json!({"by": "model:small", "at": 7, "past": true, "void": true, "score": -0.5,
        "feels": "angry", "topic": "delivery", "goes": true});
    assert_eq!(original.context["\0ann"].to_json(), frozen);
    assert_eq!(original.stored_annotation(), Some(annotation()));
    // An earlier release has stored any member that a sender chose.
    original.flags.0 -= 16_384;
    assert_eq!(original.stored_annotation(), None);
}
