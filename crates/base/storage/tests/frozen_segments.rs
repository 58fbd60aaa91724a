//! The frozen bytes of the keys, rows and commands of segments.

use acquaint_profile::IdentifierId;
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::row::MembershipCause::*;
use acquaint_storage::row::*;
use acquaint_storage::{Key, codec};

use crate::frozen::{check, check_file, frozen};
use crate::samples::{self, TIME, WORKSPACE};

#[test]
fn segments_are_frozen() {
    let (workspace, profile) = (WORKSPACE, IdentifierId([7; 16]));
    let keys = [
        ("standings", Key::Standings { workspace, profile }),
        ("subscription", Key::Subscription { workspace, webhook: 300 }),
        ("transitions", Key::Transitions { workspace, number: 301 }),
    ];
    let bytes = frozen("keys.segments.txt", &keys.clone().map(|(name, key)| (name, key.encode())));
    for (name, key) in keys {
        assert_eq!((&key.encode(), &Key::decode(&bytes[name]).unwrap()), (&bytes[name], &key));
    }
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
    let transitions = [Message, Time, Identity, Succession, Definition, Import, Rebuild]
        .map(|cause| Transition::new(1, true, cause));
    let customers = vec![CustomerTransitions {
        profile,
        previous: vec![profile],
        transitions: transitions.into(),
    }];
    let recorded = TransitionsRow { time: TIME, revision: 5, position: "p".into(), customers };
    let standing = Standing { since: Some(TIME), fired: None, audience: Audience::Muted };
    let standing = StandingsRow { segments: [(1, standing)].into(), ..StandingsRow::default() };
    let rows = vec![FirstTransitionsRow::from(recorded.clone())];
    let standings = vec![(profile, FirstStandingsRow::from(standing.clone()))];
    assert_eq!(codec::decode::<TransitionsRow>(&codec::encode(&rows[0])).unwrap(), recorded);
    assert_eq!(codec::decode::<StandingsRow>(&codec::encode(&standings[0].1)).unwrap(), standing);
    let (webhook, subscription) =
        (samples::registry::webhook(), SubscriptionRow(["*".into()].into()));
    check(&[("transitions", rows[0].clone())]);
    check(&[("standings", standings[0].1.clone())]);
    check(&[("subscription", subscription.clone())]);
    check_file(
        "SettingRow.v1.experience.txt",
        &[("experience", SettingRow::Experience(row.clone()))],
    );
    let commands = [
        ("set", RegistryCommand::SetExperience { workspace, row }),
        ("record", RegistryCommand::RecordTransitions { workspace, after: 300, rows, standings }),
        (
            "subscribe",
            RegistryCommand::SubscribeWebhook { workspace, id: 300, webhook, subscription },
        ),
    ];
    check_file("RegistryCommand.v1.segments.txt", &commands);
}

#[test]
fn audiences_are_frozen() {
    use Audience::*;
    use Silence::*;
    let (workspace, profile) = (WORKSPACE, IdentifierId([7; 16]));
    let silences = [Consent, Cooldown, Once, Backfill, Maintenance, Disabled, NoEntry];
    let transitions = silences.map(|silence| Transition {
        silence: Some(silence),
        is_of_audience: true,
        ..Transition::new(1, true, Message)
    });
    let customer =
        CustomerTransitions { profile, previous: Vec::new(), transitions: transitions.into() };
    let row =
        TransitionsRow { time: TIME, revision: 5, position: "p".into(), customers: vec![customer] };
    let places = [Outside, Entered, Quiet, Covered, Muted, Unknown];
    let places = places.map(|audience| Standing { since: Some(TIME), fired: None, audience });
    let standing = StandingsRow { segments: (1..).zip(places).collect(), merged: [profile].into() };
    check(&[("transitions", row.clone())]);
    check(&[("standings", standing.clone())]);
    let (rows, standings) = (vec![row], vec![(profile, standing)]);
    let record = RegistryCommand::RecordAudiences { workspace, after: 300, rows, standings };
    check_file("RegistryCommand.v1.audiences.txt", &[("record", record)]);
}
