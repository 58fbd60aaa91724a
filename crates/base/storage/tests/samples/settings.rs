//! The registry's settings with their commands, and its rows of segments and erasures.

use acquaint_identity::{FactId, KeyId, Safeguard, Scope, Statement};
use acquaint_profile::reading::{Aliases, OptOuts};
use acquaint_profile::rollup::{Keep, TraitRule};
use acquaint_profile::{ConsentPurposes, IdentifierId};
use acquaint_storage::command::*;
use acquaint_storage::row::*;
use acquaint_storage::{AuditClass, GroupId, SlotMap};

use super::{ROW, STRAND, TIME, WORKSPACE};
use crate::frozen::Frozen;

const ID: IdentifierId = IdentifierId([7; 16]);
const COUNTS: TextCounts = TextCounts { annotated: 300, dropped: 2, withheld: 1 };
pub(crate) const PASS: HistoryPass =
    HistoryPass { requested: TIME, from: TIME, slot: 7, counts: COUNTS, is_cancelled: false };

pub(crate) fn report() -> AnnotatorReport {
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

pub(crate) fn reading() -> ReadingRow {
    let named = |own: &str, standard: &str| [(own.to_owned(), standard.to_owned())].into();
    let sources = vec!["web-key".to_owned(), "crm".to_owned()];
    let rule = TraitRule { sources, keep: Keep::Oldest, ignore_empty: true };
    ReadingRow {
        aliases: Aliases {
            events: named("sale", "order_completed"),
            properties: named("no", "order_id"),
        },
        opt_outs: OptOuts { lists: named("17", "newsletter"), ..OptOuts::default() },
        trait_rules: [("first_name".to_owned(), rule)].into_iter().collect(),
    }
}

pub(crate) fn add_to(frozen: &mut Frozen) {
    add_cluster(frozen);
    add_workspace(frozen);
    add_segments(frozen);
    add_lifecycle(frozen);
}

fn add_cluster(frozen: &mut Frozen) {
    let hosts = Hosts { voters: [1, 7, 300].into(), learners: [9].into() };
    let groups = [(GroupId::Identity(1), hosts)].into();
    let layout = LayoutRow { version: 4, replicas: 3, bytes_per_second_max: 1 << 20, groups };
    let site = SiteRow { zone: "eu-1a".into(), capacity_bytes: 1 << 40, is_read_replica: true };
    let plan = LayoutPlanRow { layout: layout.clone(), sites: [(9, site.clone())].into() };
    let backup = BackupRow {
        url: "s3://bucket".into(),
        key_file: "backup.key".into(),
        has_base: true,
        restarted: Some(TIME),
    };
    frozen.add([
        ("slot-map", SettingRow::SlotMap(SlotMap::new(16))),
        ("commands", SettingRow::Commands(12)),
        (
            "peer-token",
            SettingRow::PeerProof(PeerProofRow::Token { key: [0xAD; 32], expires_ms: 300 }),
        ),
        ("peer-certificate", SettingRow::PeerProof(PeerProofRow::Certificate("node-2".to_owned()))),
        ("layout", SettingRow::Layout(layout.clone())),
        ("plan", SettingRow::LayoutPlan(plan.clone())),
        ("site", SettingRow::Site(site.clone())),
        ("backup", SettingRow::Backup(backup.clone())),
    ]);
    frozen.add([
        ("set-layout", RegistryCommand::SetLayout(layout)),
        ("plan-layout", RegistryCommand::PlanLayout(plan)),
        ("set-site", RegistryCommand::SetSite { node: 9, site }),
        ("set-backup", RegistryCommand::SetBackup(Some(backup))),
    ]);
}

fn add_workspace(frozen: &mut Frozen) {
    let workspace = WORKSPACE;
    let ReadingRow { aliases, opt_outs, trait_rules } = reading();
    let rules = StoryRules { aliases, separate_orders: ["pos".to_owned()].into() };
    let purposes = ConsentPurposes {
        marketing: ["club".to_owned()].into(),
        other: ["credit_check".to_owned()].into(),
    };
    let policy = PrivacyPolicyRow { version: 300, text: "[purpose.support]".to_owned() };
    let annotator = AnnotatorRow { report: Some(report()), history: Some(PASS) };
    frozen.add([
        ("privacy-policy", SettingRow::PrivacyPolicy(policy)),
        ("story-rules", SettingRow::StoryRules(rules.clone())),
        ("opt-outs", SettingRow::OptOuts(opt_outs.clone())),
        ("trait-rules", SettingRow::TraitRules(trait_rules.clone())),
        ("consent-purposes", SettingRow::ConsentPurposes(purposes.clone())),
        ("things", SettingRow::Things(workspace)),
        ("annotator", SettingRow::Annotator(annotator)),
    ]);
    let annotate = |change| RegistryCommand::ChangeAnnotator { workspace, change };
    frozen.add([
        ("set-story-rules", RegistryCommand::SetStoryRules { workspace, rules }),
        ("set-opt-outs", RegistryCommand::SetOptOuts { workspace, opt_outs }),
        ("set-trait-rules", RegistryCommand::SetTraitRules { workspace, rules: trait_rules }),
        ("set-consent-purposes", RegistryCommand::SetConsentPurposes { workspace, purposes }),
        ("see-thing", RegistryCommand::SeeThing { workspace }),
        ("report-annotator", annotate(AnnotatorChange::Report(report(), Some(PASS)))),
        ("begin-history", annotate(AnnotatorChange::BeginHistory(PASS))),
        ("cancel-history", annotate(AnnotatorChange::CancelHistory)),
    ]);
}

fn add_segments(frozen: &mut Frozen) {
    let workspace = WORKSPACE;
    let segment = SegmentRow {
        id: 1,
        revision: 2,
        changed_ms: TIME.0,
        version: 3,
        says: "all".into(),
        when: r#"{"seen":true}"#.into(),
        is_enabled: true,
        purpose: Some("mail".into()),
        cooldown: Some(("1m".into(), 60_000)),
        once: false,
        backfill: true,
    };
    let row = ExperienceRow {
        revision: 6,
        evaluated: 5,
        configured: 4,
        segments: [("seen".into(), segment)].into(),
        settings: Some("{}".into()),
        forecast: None,
    };
    frozen.add([("experience", SettingRow::Experience(row.clone()))]);
    frozen.add([("transitions", transitions())]);
    frozen.add([("standings", standings())]);
    let record = RegistryCommand::RecordTransitions {
        workspace,
        after: 300,
        rows: vec![transitions()],
        standings: vec![(ID, standings())],
    };
    let set = RegistryCommand::SetExperience { workspace, row };
    frozen.add([("set-experience", set), ("record-transitions", record)]);
}

fn transitions() -> TransitionsRow {
    use MembershipCause::*;
    use Silence::*;
    let causes = [Message, Time, Identity, Succession, Definition, Import, Rebuild];
    let silences = [Consent, Cooldown, Once, Backfill, Maintenance, Disabled, NoEntry];
    let transitions = causes.into_iter().zip(silences).map(|(cause, silence)| Transition {
        silence: Some(silence),
        is_of_audience: true,
        ..Transition::new(1, true, cause)
    });
    let customer =
        CustomerTransitions { profile: ID, previous: vec![ID], transitions: transitions.collect() };
    TransitionsRow { time: TIME, revision: 5, position: "p".into(), customers: vec![customer] }
}

fn standings() -> StandingsRow {
    use Audience::*;
    let places = [Outside, Entered, Quiet, Covered, Muted];
    let places = places.map(|audience| Standing { since: Some(TIME), fired: None, audience });
    StandingsRow { segments: (1..).zip(places).collect(), merged: [ID].into() }
}

fn erasure() -> ErasureRow {
    let own = OwnIdentifier {
        matching_key: Some(ID),
        is_suppressible: true,
        is_device: false,
        anchors_others: true,
    };
    let part = ErasedPart { rank: 2, anchor: ID, strand: Some(STRAND), scope: Scope::All };
    let survey = ErasureSurvey {
        messages: [(ID, [ROW.into()].into())].into(),
        lacks_messages: true,
        opt_outs: ["0f".to_owned()].into(),
        lacks_opt_outs: false,
        kept: [(ID, KeptIdentifier { rank: 3, has_fact: true })].into(),
        mentions: 301,
    };
    let safeguard = super::fact(Statement::Safeguard(Safeguard::Hub(KeyId(ID.0))));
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
            survey,
            safeguards: [(FactId([0xFF; 16]), safeguard)].into(),
        },
        is_planned: true,
        progress: ErasureProgress {
            answers: Some(TIME),
            cleared: Some([(GroupId::Registry, 301)].into_iter().collect()),
            nodes: [(1, Some(TIME)), (9, None)].into(),
            files: None,
            is_in_ledger: true,
            backups: Some(TIME),
            claimants: Claimants { open: [ID].into(), has_more: true, is_dismissed: false },
            search: TextSearch::Repeated(7),
        },
    }
}

fn add_lifecycle(frozen: &mut Frozen) {
    frozen.add([("erasure", erasure())]);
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
    let scrub = ScrubRow { round: Some((7, TIME)), nodes: [(1, (6, TIME))].into() };
    let undo = UndoRow { time: TIME };
    frozen.add([
        ("scrub", SettingRow::Scrub(scrub)),
        ("retention", SettingRow::Retention(retention)),
        ("samples", SettingRow::BlankSamples(TIME)),
        ("undo", SettingRow::Undo(undo)),
    ]);
    let traces = vec![
        Trace::Samples(TIME),
        Trace::AuditReason(AuditClass::Changes, TIME, 300),
        Trace::Standings(ID),
        Trace::Transitions(301, [ID].into()),
        Trace::WebhookMessage { webhook: 302, number: Some(1), id: "m".into(), body: "{}".into() },
    ];
    let commands = [
        ("erasures", LifecycleCommand::SaveErasures(vec![erasure()])),
        ("blank", LifecycleCommand::Blank(WORKSPACE, traces)),
        ("begin-scrub", LifecycleCommand::BeginScrub(TIME)),
        ("report-scrub", LifecycleCommand::ReportScrub { node: 1, round: 7, time: TIME }),
        ("retention", LifecycleCommand::SaveRetention(WORKSPACE, retention)),
        ("announce-undo", LifecycleCommand::AnnounceUndo(WORKSPACE, undo)),
    ];
    frozen.add(commands.map(|(name, one)| (name, RegistryCommand::Lifecycle(one))));
}
