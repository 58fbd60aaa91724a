//! The rows and the commands of the identity groups, and their outcomes.

use std::collections::BTreeSet;

use acquaint_identity::{
    Day, Evidence, EvidenceIdentifier, FactId, KeptOwners, KeyId, Memory, OwnershipPeriod, Rank,
    Refusal, Resolver, RevokedMessage, Rules, Safeguard, Source, Statement, StrandId, Vertex,
};
use acquaint_storage::GroupId;
use acquaint_storage::command::{IdentityCommand, IdentityOutcome, ObserveRow, RulesRefusal};
use acquaint_storage::row::{Causes, IdentityRow, WatermarkRow};

use super::placement::DAYS;
use super::{POSITION, STRAND, WORKSPACE};
use crate::frozen::Frozen;

const A: KeyId = KeyId([0xA1; 16]);
const B: KeyId = KeyId([0xB2; 16]);

pub(crate) fn add_to(frozen: &mut Frozen) {
    frozen.add(super::graph_rows().into_iter().map(|(name, row)| (name, IdentityRow(row))));
    frozen.add(vertices());
    frozen.add([("watermark", WatermarkRow { position: POSITION })]);
    frozen.add(commands());
    frozen.add([
        ("defined", IdentityOutcome::Defined),
        ("observed", IdentityOutcome::Observed { watermark: POSITION, pending: true }),
        ("taken", IdentityOutcome::Taken { pending: true }),
        ("refused", IdentityOutcome::Refused(Refusal::SameVertex)),
        ("unknown", IdentityOutcome::UnknownWorkspace),
        ("stepped", IdentityOutcome::Stepped { pending: true }),
        ("building", IdentityOutcome::Building { epoch: 300 }),
        ("settled", IdentityOutcome::Settled),
        ("building-already", IdentityOutcome::NotNow(RulesRefusal::Building { epoch: 300 })),
        ("leaving-still", IdentityOutcome::NotNow(RulesRefusal::Leaving { epoch: 300 })),
        ("not-building", IdentityOutcome::NotNow(RulesRefusal::NotBuilding { epoch: 300 })),
        ("not-ready", IdentityOutcome::NotNow(RulesRefusal::NotReady { epoch: 300 })),
    ]);
}

/// The records of a login and of her address, which one piece of evidence has created.
fn vertices() -> [(&'static str, Vertex); 2] {
    let rules = Rules::standard(&[("user_id", true), ("email", false)]);
    let identifier =
        |rank, byte| EvidenceIdentifier { rank: Rank(rank), ..super::evidence_identifier(byte) };
    let mut identifiers = vec![identifier(0, 0x11), identifier(1, 0x22)];
    identifiers[0].canonical = "u-1".to_owned();
    let evidence = Evidence { anchor: identifiers[0].id, identifiers, ..super::evidence() };
    let effects = Resolver::new(&Memory::default(), &rules).observe(&[evidence]).unwrap();
    let of_rank = |rank| {
        let mut records = effects.vertices.iter().filter_map(|(_, record)| record.as_deref());
        records.find(|record| record.row().unwrap().rank == Rank(rank)).unwrap().clone()
    };
    [("login", of_rank(0)), ("address", of_rank(1))]
}

pub(crate) fn commands() -> Vec<(&'static str, IdentityCommand)> {
    let evidence = super::evidence();
    let row =
        ObserveRow { position: POSITION, workspace: WORKSPACE, evidence, causes: Causes::LIVE };
    let (a, b) = (super::evidence_identifier(0x11), super::evidence_identifier(0x22));
    let state =
        |statement| IdentityCommand::State { workspace: WORKSPACE, fact: super::fact(statement) };
    let fact = FactId([0xFA; 16]);
    let mut commands = vec![
        (
            "define",
            IdentityCommand::DefineWorkspace { workspace: WORKSPACE, rules: super::rules_row() },
        ),
        (
            "build-rules",
            IdentityCommand::BuildRules { workspace: WORKSPACE, rules: super::rules_row() },
        ),
        ("switch-rules", IdentityCommand::SwitchRules { workspace: WORKSPACE, epoch: 300 }),
        ("cancel-rules", IdentityCommand::CancelRules { workspace: WORKSPACE, epoch: 300 }),
        (
            "observe",
            IdentityCommand::Observe { from: GroupId::Anchors(2), rows: vec![row.clone()] },
        ),
        ("must-link", state(Statement::MustLink(a.clone(), b.clone()))),
        ("never-link", state(Statement::NeverLink(a.clone(), b))),
        ("block", state(Statement::Block(a.clone()))),
        (
            "revoke-message",
            state(Statement::RevokeMessage(RevokedMessage {
                message_id: "m-1".to_owned(),
                strands: BTreeSet::from([(a.id, StrandId(STRAND.0))]),
                identifier: a,
            })),
        ),
        ("undo", IdentityCommand::UndoFact { workspace: WORKSPACE, fact, undo: super::undo() }),
        ("split", state(Statement::Split(super::evidence_identifier(0x11)))),
        ("revoke-source", state(Statement::Revoke(Source("web-key".to_owned())))),
        ("step", IdentityCommand::Step { workspace: WORKSPACE }),
        (
            "overtake",
            IdentityCommand::Overtake {
                from: GroupId::Anchors(2),
                rows: vec![row],
                through: POSITION,
            },
        ),
        ("revoke-statements", state(Statement::RevokeStatements(Source("bot".to_owned())))),
        ("erase", IdentityCommand::EraseFact { workspace: WORKSPACE, fact }),
    ];
    commands.extend(safeguards().map(|(name, one)| (name, state(Statement::Safeguard(one)))));
    commands
}

fn safeguards() -> [(&'static str, Safeguard); 7] {
    let periods = vec![OwnershipPeriod { days: DAYS, owner: B }];
    [
        ("apart", Safeguard::Apart(A, B)),
        ("together", Safeguard::Together(A, B)),
        ("foreign", Safeguard::Foreign { login: A, contact: B }),
        ("shared", Safeguard::Shared(A)),
        ("hub", Safeguard::Hub(A)),
        (
            "owners",
            Safeguard::Owners(KeptOwners { asset: A, until: Day(400), periods, is_shared: true }),
        ),
        ("strand", Safeguard::Strand { anchor: A, vertices: [A, B].into(), follows: B }),
    ]
}
