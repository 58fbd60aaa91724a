//! The frozen bytes of the keys, rows and commands of erasure, scrub and retention.

use acquaint_identity::{FactId, Scope};
use acquaint_profile::{IdentifierId, StrandId};
use acquaint_storage::command::*;
use acquaint_storage::row::*;
use acquaint_storage::{AuditClass, GroupId, InteractionId, Key};

use crate::frozen::{check, check_file, frozen};
use crate::samples::{self, TIME, WORKSPACE};

const ID: IdentifierId = IdentifierId([7; 16]);
const STRAND: StrandId = StrandId([8; 16]);

fn erasure() -> ErasureRow {
    let own = OwnIdentifier {
        matching_key: Some(ID),
        is_suppressible: true,
        is_device: false,
        anchors_others: true,
    };
    let part = ErasedPart { rank: 2, anchor: ID, strand: Some(STRAND), scope: Scope::All };
    ErasureRow {
        workspace: WORKSPACE,
        id: "ticket".into(),
        revision: 3,
        keys: [ID].into(),
        suppresses: true,
        time: TIME,
        lifted: None,
        plan: ErasurePlan {
            profiles: [ID].into(),
            own: [(ID, own)].into(),
            parts: [part].into(),
            shared: 4,
            interactions: 300,
            ..ErasurePlan::default()
        },
        is_planned: true,
        progress: ErasureProgress {
            answers: Some(TIME),
            cleared: Some([(GroupId::Registry, 301)].into_iter().collect()),
            nodes: [(1, Some(TIME)), (9, None)].into(),
            files: None,
            is_in_ledger: true,
            backups: Some(TIME),
            ..ErasureProgress::default()
        },
    }
}

#[test]
fn the_registry_is_frozen() {
    let keys = [("erasure", erasure().key()), ("fence", Key::Fence { group: GroupId::Anchors(3) })];
    let bytes = frozen("keys.lifecycle.txt", &keys.clone().map(|(name, key)| (name, key.encode())));
    for (name, key) in keys {
        assert_eq!((&key.encode(), &Key::decode(&bytes[name]).unwrap()), (&bytes[name], &key));
    }
    check(&[("erasure", erasure())]);
    let retention = RetentionRow {
        revision: 5,
        interactions_days: Some(730),
        orders_days: None,
        anonymous_days: Some(90),
        as_of: TIME,
        slot: 300,
        counts: [1, 2, 3, 4],
        is_paused: true,
    };
    let settings = [
        (
            "scrub",
            SettingRow::Scrub(ScrubRow { round: Some((7, TIME)), nodes: [(1, (6, TIME))].into() }),
        ),
        ("retention", SettingRow::Retention(retention)),
        ("samples", SettingRow::BlankSamples(TIME)),
    ];
    check_file("SettingRow.v1.lifecycle.txt", &settings);
    let traces = vec![
        Trace::Samples(TIME),
        Trace::AuditReason(AuditClass::Rare, TIME, 300),
        Trace::Standings(ID),
        Trace::Transitions(301, [ID].into()),
        Trace::WebhookMessage { webhook: 302, number: Some(1), id: "m".into(), body: "{}".into() },
    ];
    let commands = [
        ("erasures", LifecycleCommand::SaveErasures(vec![erasure()])),
        ("blank", LifecycleCommand::Blank(WORKSPACE, traces)),
        ("begin", LifecycleCommand::BeginScrub(TIME)),
        ("report", LifecycleCommand::ReportScrub { node: 1, round: 7, time: TIME }),
        ("retention", LifecycleCommand::SaveRetention(WORKSPACE, retention)),
    ];
    check_file(
        "RegistryCommand.v1.lifecycle.txt",
        &commands.map(|(name, one)| (name, RegistryCommand::Lifecycle(one))),
    );
}

#[test]
fn surveys_of_erasures_are_frozen_and_wait_for_every_node() {
    let mut surveyed = erasure();
    surveyed.plan.survey = Some(ErasureSurvey {
        messages: [(ID, [InteractionId([9; 16]).into()].into())].into(),
        lacks_messages: true,
        refusals: ["0f".to_owned()].into(),
        kept: [(ID, KeptIdentifier { rank: 3, has_fact: true })].into(),
        texts: [(ID, STRAND)].into(),
        guest_messages: [InteractionId([6; 16])].into(),
        is_search_cut: false,
        mentions: 301,
    });
    check(&[("erasure", surveyed.clone())]);
    let open = ErasureRow { is_planned: false, ..erasure() };
    let save = |rows| RegistryCommand::Lifecycle(LifecycleCommand::SaveErasures(rows));
    let mixed = save(vec![open.clone(), surveyed, erasure()]);
    assert_eq!((save(vec![open]).since(), mixed.since()), (4, 6));
    check_file("RegistryCommand.v1.surveys.txt", &[("erasures", mixed)]);
}

#[test]
fn claimants_and_the_sweep_of_refusals_are_frozen_and_wait_for_every_node() {
    use acquaint_storage::row::{Claimants, RefusalSweepRow};

    let mut claimed = erasure();
    claimed.plan.survey = Some(ErasureSurvey::default());
    claimed.progress.claimants =
        Claimants { open: [ID].into(), has_more: true, is_dismissed: false };
    check(&[("erasure", claimed.clone())]);
    let row = RefusalSweepRow { slot: 301 };
    let save = RegistryCommand::Lifecycle(LifecycleCommand::SaveErasures(vec![claimed, erasure()]));
    let sweep = RegistryCommand::Lifecycle(LifecycleCommand::SaveRefusalSweep(WORKSPACE, row));
    assert_eq!([save.since(), sweep.since()], [11, 11]);
    check_file("SettingRow.v1.refusals.txt", &[("sweep", SettingRow::RefusalSweep(row))]);
    check_file("RegistryCommand.v1.claimants.txt", &[("erasures", save), ("sweep", sweep)]);
}

#[test]
fn the_undo_of_imports_is_frozen_and_waits_for_every_node() {
    let undo = acquaint_storage::row::UndoRow { time: TIME };
    let announce = RegistryCommand::Lifecycle(LifecycleCommand::AnnounceUndo(WORKSPACE, undo));
    let row = InteractionId([9; 16]);
    let revisions = vec![Revision { anchor: ID, time: TIME, row, edit: Edit::Withdraw }];
    let revise = Revise { workspace: WORKSPACE, revisions, retracted: Vec::new() };
    let withdraw = AnchorsCommand::Revise(revise);
    assert_eq!([announce.since(), withdraw.since()], [8, 8]);
    check_file("SettingRow.v1.undo.txt", &[("undo", SettingRow::Undo(undo))]);
    check_file("RegistryCommand.v1.undo.txt", &[("announce", announce)]);
    check_file("AnchorsCommand.v1.undo.txt", &[("withdraw", withdraw)]);

    let (mut interaction, contribution) = (samples::tracked(), samples::contribution());
    interaction.set_import_run(Some(0xC0FF_EE00_C0DE));
    let row = InteractionRow { interaction, strand: STRAND, contribution, revoked_by: [].into() };
    check_file("InteractionRow.v1.undo.txt", &[("marked", row)]);
}

#[test]
fn the_backup_is_frozen() {
    let (url, key_file) = ("s3://bucket".into(), "backup.key".into());
    let row = BackupRow { url, key_file, has_base: true, restarted: Some(TIME) };
    check_file("SettingRow.v1.backup.txt", &[("backup", SettingRow::Backup(row.clone()))]);
    let commands = [("set", Some(row)), ("forget", None)];
    let commands = commands.map(|(name, row)| (name, RegistryCommand::SetBackup(row)));
    check_file("RegistryCommand.v1.backup.txt", &commands);
}

#[test]
fn the_other_groups_are_frozen() {
    let (workspace, anchor, strand) = (WORKSPACE, ID, STRAND);
    let fence = FenceRow(
        [((workspace, ID), (300, Mark { time: TIME, suppressions: 2, is_device: true }))].into(),
    );
    check(&[("fence", fence.clone())]);
    let (interaction, contribution) = (samples::tracked(), samples::contribution());
    let row = InteractionRow { interaction, strand, contribution, revoked_by: [].into() };
    let revisions = [Edit::Erase, Edit::Expire, Edit::Replace(Box::new(row))]
        .map(|edit| Revision { anchor, time: TIME, row: InteractionId([9; 16]), edit });
    let revise = Revise {
        workspace,
        revisions: revisions.into(),
        retracted: vec![StrandPlace { anchor, strand }],
    };
    let commands =
        [("fence", AnchorsCommand::Fence(fence)), ("revise", AnchorsCommand::Revise(revise))];
    check_file("AnchorsCommand.v1.lifecycle.txt", &commands);
    check_file("AnchorsOutcome.v1.lifecycle.txt", &[("fenced", AnchorsOutcome::Fenced)]);
    let erase = IdentityCommand::EraseFact { workspace, fact: FactId([1; 16]) };
    check_file("IdentityCommand.v1.lifecycle.txt", &[("erase", erase)]);
    check_file(
        "IdentityCommand.v1.vertex.txt",
        &[("step", IdentityCommand::StepByVertex { workspace })],
    );
    let sweeps = [
        Selection::RevisedAnchor,
        Selection::RevisedStrand(strand, [("web".into(), samples::evidence())].into()),
    ]
    .map(|selection| Sweep {
        workspace,
        selection,
        slot: 0,
        after: None,
        anchor: Some(anchor),
    });
    check_file(
        "RefoldsRow.v1.lifecycle.txt",
        &[("revised", RefoldsRow { sweeps: sweeps.into(), ..RefoldsRow::default() })],
    );
}

#[test]
fn the_first_message_of_a_thing_is_frozen_and_waits_for_every_node() {
    let command = RegistryCommand::SeeThing { workspace: WORKSPACE };
    assert_eq!(command.since(), 11);
    check_file("SettingRow.v1.things.txt", &[("things", SettingRow::Things(WORKSPACE))]);
    check_file("RegistryCommand.v1.things.txt", &[("see", command)]);
}

#[test]
fn a_search_keeps_its_progress_and_one_that_was_cut_is_open() {
    use acquaint_storage::codec::{decode, encode};
    use acquaint_storage::row::TextSearch;

    let mut row = erasure();
    row.plan.survey = Some(ErasureSurvey { is_search_cut: true, ..ErasureSurvey::default() });
    assert_eq!(decode::<ErasureRow>(&encode(&row)).unwrap().progress.search, TextSearch::Open(0));
    for search in [TextSearch::Open(301), TextSearch::Repeated(7), TextSearch::Done(TIME)] {
        row.progress.search = search;
        assert_eq!(decode::<ErasureRow>(&encode(&row)).unwrap(), row);
    }
    check(&[("erasure", row)]);
}
