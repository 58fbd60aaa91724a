//! One value of every stored type, and more where a type has variants. Their bytes are frozen.

pub(crate) mod anchors;
pub(crate) mod graph;
pub(crate) mod keys;
pub(crate) mod local;
mod placement;
pub(crate) mod registry;
pub(crate) mod settings;

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity as identity;
use acquaint_profile::{
    Flags, Identifier, Identifiers, Interaction, Kind, MessageId, Monoid, Namespaces, Region,
    Rollup, Sequence, StrandId, Timestamp, Trust, Value, WorkspaceId, WorkspaceSecret,
};
use acquaint_storage::{InteractionId, row::FeedPosition};

/// 2025-01-31T12:34:56.789Z.
pub(crate) const TIME: Timestamp = Timestamp(1_738_326_896_789);
pub(crate) const WORKSPACE: WorkspaceId = WorkspaceId(0x0102_0304);
pub(crate) const ROW: InteractionId = InteractionId([0xB7; 16]);
pub(crate) const STRAND: StrandId = StrandId([0xC8; 16]);
pub(crate) const POSITION: FeedPosition = FeedPosition { index: 70_000, seq: 3 };

pub(crate) fn secret() -> WorkspaceSecret {
    WorkspaceSecret::new([0x5E; 32])
}

pub(crate) fn region() -> Region {
    "DE".parse().unwrap()
}

pub(crate) fn interaction(kind: Kind, event: &str, traits: &str, properties: &str) -> Interaction {
    let namespaces = Namespaces::builtin();
    let given = [("user_id", "u-1"), ("email", "Ada@Example.com"), ("phone", "+49 30 1234567")];
    let given = given
        .map(|(name, value)| Identifier::parse(namespaces.get(name).unwrap().1, value).unwrap());
    let map =
        |json: &str| Value::map_from_json("sample", serde_json::from_str(json).unwrap()).unwrap();
    Interaction {
        message_id: "m-1".parse::<MessageId>().unwrap(),
        kind,
        event: (!event.is_empty()).then(|| event.to_owned()),
        channel: "web".parse().unwrap(),
        time: TIME,
        sequence: Sequence::new(Some(400), 1_735_689_743_299_007),
        received: Timestamp(TIME.0 + 250),
        identifiers: Identifiers::new(&namespaces, given.to_vec()).unwrap(),
        traits: map(traits),
        properties: map(properties),
        context: map(r#"{"consent": {"categoryPreferences": {"email": true}}}"#),
        source: "web-key".to_owned(),
        trust: Trust::Server,
        flags: Flags::ID_DERIVED | Flags::TIME_CLAMPED,
    }
}

/// Every kind of value is in it.
pub(crate) fn tracked() -> Interaction {
    interaction(
        Kind::Track,
        "Order Completed",
        r#"{}"#,
        r#"{"order_id": "o-1", "total": 12.5, "currency": "EUR", "items": [1, -2, null, true, {"sku": "s"}]}"#,
    )
}

pub(crate) fn identified() -> Interaction {
    interaction(
        Kind::Identify,
        "",
        r#"{"first_name": "Ada", "preferences": {"contact": "email"}}"#,
        "{}",
    )
}

/// Something in every part.
pub(crate) fn rollup() -> Rollup {
    let mut rollup = Rollup::of(&tracked());
    rollup.merge(&Rollup::of(&identified()));
    let facts = [
        ("Survey Answered", r#"{"survey": "nps", "score": 9, "sentiment": -0.25}"#),
        ("Order Refunded", r#"{"order_id": "o-1", "total": 2, "currency": "EUR"}"#),
        ("Consent Updated", r#"{"purpose": "sms", "granted": false}"#),
        (
            "Preference Stated",
            r#"{"topic": "tea", "value": "green", "scope": "shop", "confidence": 0.5}"#,
        ),
    ];
    for (event, properties) in facts {
        let message = interaction(Kind::Track, event, "{}", properties);
        let own = Rollup::of(&message);
        let aliases = acquaint_profile::reading::Aliases::default();
        let reading = acquaint_profile::reading::Reading::of(&message, &aliases);
        rollup.surveys.merge(&own.clone().with_story(&reading).surveys);
        rollup.merge(&own);
    }
    rollup.merge(&Rollup::of(&interaction(Kind::Group, "g-1", r#"{"plan": "gold"}"#, "{}")));
    rollup
}

pub(crate) fn evidence_identifier(byte: u8) -> identity::EvidenceIdentifier {
    identity::EvidenceIdentifier {
        id: identity::IdentifierId([byte; 16]),
        rank: identity::Rank(1),
        canonical: "a+tag@example.com".to_owned(),
    }
}

pub(crate) fn evidence() -> identity::Evidence {
    let days = BTreeSet::from([identity::Day(20_119), identity::Day(20_120)]);
    identity::Evidence {
        strand: identity::StrandId(STRAND.0),
        source: identity::Source("web-key".to_owned()),
        revision: 2,
        trust: identity::Trust::Server,
        anchor: identity::IdentifierId([0x11; 16]),
        identifiers: vec![evidence_identifier(0x11), evidence_identifier(0x22)],
        alias: true,
        from_mail: true,
        days: days.clone(),
        first_names: BTreeMap::from([("ada".to_owned(), days.clone())]),
        birth_dates: BTreeMap::from([("1990-12-10".to_owned(), days)]),
        identified_at: Some(identity::Moment(1_738_368_000_000, 7)),
    }
}

pub(crate) fn contribution() -> identity::Contribution {
    identity::Contribution {
        trust: identity::Trust::Server,
        alias: false,
        from_mail: false,
        day: identity::Day(20_119),
        first_name: Some("ada".to_owned()),
        birth_date: None,
        identified_at: None,
    }
}

pub(crate) fn fact(statement: identity::Statement) -> identity::Fact {
    identity::Fact {
        id: identity::FactId([0xFA; 16]),
        statement,
        author: "support".to_owned(),
        reason: "the customer said so".to_owned(),
        at_ms: TIME.0,
    }
}

pub(crate) fn undo() -> identity::Undo {
    identity::Undo {
        author: "support".to_owned(),
        reason: "a mistake".to_owned(),
        at_ms: TIME.0 + 1,
    }
}

/// Small, with a value in every list.
pub(crate) fn rules_row() -> identity::RulesRow {
    identity::RulesRow {
        rules: rules(),
        matching: identity::MatchingRow { version: 7, settings: vec![1, 2, 3] },
        text: "[limits]".to_owned(),
        author: "ops".to_owned(),
        reason: "fewer mixed".to_owned(),
        at_ms: 1_700_000_000_000,
    }
}

pub(crate) fn rules() -> identity::Rules {
    let pattern = identity::KeyPattern::try_from("^test@".to_owned()).unwrap();
    identity::Rules {
        namespaces: vec![identity::NamespaceRule {
            name: "email".to_owned(),
            exclusive: false,
            layer: 1,
            sharing: identity::Sharing::ByDay,
            describes: true,
            per_profile_max: 5,
            neighbours_max: vec![3, 300],
            tiers: vec![1, 2],
            blocked: BTreeSet::from(["none@example.com".to_owned()]),
            blocked_patterns: vec![pattern.clone()],
            shared_patterns: vec![pattern],
        }],
        matching: identity::MatchingFunction::default(),
        names: identity::NameRules {
            titles: BTreeSet::from(["dr".to_owned()]),
            stand_ins: BTreeSet::from(["guest".to_owned()]),
            default_birth_dates: BTreeSet::from(["1900-01-01".to_owned()]),
            nickname_list: true,
            nicknames: vec![BTreeSet::from(["ada", "adelaide"].map(str::to_owned))],
        },
        mailbox_dominance: 5,
        owner_dominance: 4,
        handed_on_days_min: 3,
        name_days_min: 2,
        staff_foreign_min: 300,
        placeholder_assets_min: 301,
        typo_days_max: 6,
        typo_edits_max: 7,
        profile_vertices_max: 1000,
        region_vertices_max: 20_000,
        work_max: 256,
    }
}

/// Every kind of row of the identity graph.
pub(crate) fn graph_rows() -> Vec<(&'static str, identity::RowValue)> {
    use identity::RowValue;
    let days = identity::SortedMap::from([(identity::Day(20_119), 2), (identity::Day(20_120), 1)]);
    let (vertex, id) = (identity::KeyId([0x12; 16]), identity::IdentifierId([0x11; 16]));
    let other = identity::KeyId([0x23; 16]);
    let homes = identity::SortedMap::from([
        (vertex, identity::Scope::All),
        (other, identity::Scope::Days(vec![placement::DAYS])),
    ]);
    let key = Some("a@example.com".to_owned());
    let mut rows = vec![
        ("evidence", RowValue::from(evidence())),
        ("spelling", RowValue::Spelling(vertex)),
        ("mark", RowValue::Mark),
        (
            "node",
            RowValue::from(identity::VertexRow {
                rank: identity::Rank(1),
                canonical: id,
                references: 3,
                verified: 1,
                stated: 2,
                recurring: identity::SortedMap::from([(identity::Rank(2), 1)]),
                guests: 4,
                sharers: BTreeSet::from([other]),
                replaced: BTreeSet::from([vertex]),
                lent_days: BTreeMap::from([(other, BTreeSet::from([identity::Day(20_119)]))]),
                person: identity::Description {
                    names: BTreeSet::from(["ada".to_owned()]),
                    birth_dates: BTreeSet::from(["1990-12-10".to_owned()]),
                },
                foreign: BTreeSet::from([identity::ValueId::of("ben")]),
                claims: identity::SortedMap::from([(identity::Rank(1), 3)]),
                mails: identity::SortedMap::new(),
                neighbours: identity::SortedMap::from([
                    (identity::Rank(0), 1),
                    (identity::Rank(7), 300),
                ]),
                traits: 2,
                candidates: 1,
                blocked_by_rule: false,
                blocks: 1,
                splits: 4,
                facts: BTreeSet::from([identity::FactId([0xFA; 16])]),
                co_occurring: BTreeSet::from([other]),
                kiosks: 5,
                guessed: identity::GuessedLogin { aliases: 2, with_session: 1, is_session: true },
                anchors: [1, 2],
                used_browsers: [[3, 4], [5, 6], [7, 8]],
                attributed_strands: 6,
                class: identity::Class::Dominated { by: other },
                placement: identity::Placement::Profile { root: vertex },
                holders: homes.clone(),
            }),
        ),
        (
            "link",
            RowValue::from(identity::LinkRow {
                references: 3,
                aliases: 1,
                vouched: 2,
                days: days.clone(),
            }),
        ),
        ("trait", RowValue::from(identity::TraitRow { value: "ada".to_owned(), days })),
        (
            "identifier",
            RowValue::from(identity::IdentifierRow {
                canonical: "a+tag@example.com".to_owned(),
                key: key.clone(),
                references: 2,
                anchors: 1,
            }),
        ),
        (
            "profile",
            RowValue::from(identity::ProfileRow {
                canonical: id,
                vertices: BTreeSet::from([vertex, other]),
                stable: true,
                contested: 300,
            }),
        ),
        (
            "member",
            RowValue::from(identity::MemberRow {
                rank: identity::Rank(1),
                canonical: "a+tag@example.com".to_owned(),
                key,
                is_anchor: true,
                scope: identity::Scope::Except(vec![placement::DAYS]),
            }),
        ),
        (
            "candidate",
            RowValue::from(identity::CandidateRow {
                reason: identity::Reason::FirstNames("ada".to_owned(), "bob".to_owned()),
            }),
        ),
        (
            "fact",
            RowValue::from(identity::FactRow {
                fact: fact(identity::Statement::MustLink(
                    evidence_identifier(0x11),
                    evidence_identifier(0x22),
                )),
                undone: Some(undo()),
            }),
        ),
        ("rules", RowValue::from(rules_row())),
        (
            "epochs",
            RowValue::from(identity::EpochsRow {
                serving: 1,
                building: Some(identity::BuildingEpoch {
                    epoch: 300,
                    cursor: identity::BuildCursor::Evidence(Some((
                        vertex,
                        identity::StrandId(STRAND.0),
                        identity::SourceId([0x55; 16]),
                    ))),
                }),
                retiring: None,
                last: 300,
            }),
        ),
        (
            "epochs-after-a-switch",
            RowValue::from(identity::EpochsRow {
                serving: 300,
                building: Some(identity::BuildingEpoch {
                    epoch: 301,
                    cursor: identity::BuildCursor::Facts(Some(identity::FactId([0xFA; 16]))),
                }),
                retiring: Some(identity::RetiringEpoch { epoch: 1, served: true }),
                last: 301,
            }),
        ),
        (
            "via",
            RowValue::from(identity::CoOccurrenceRow {
                assets: BTreeMap::from([(1, 2), (3, 300)]),
            }),
        ),
        (
            "attribution",
            RowValue::from(identity::AttributionRow {
                anchor: id,
                anchor_vertex: vertex,
                vertices: BTreeSet::from([vertex, other]),
                holders: homes,
            }),
        ),
        (
            "revoked",
            RowValue::from(identity::RevokedRow {
                source: identity::Source("web-key".to_owned()),
                facts: BTreeSet::from([identity::FactId([0xFA; 16])]),
            }),
        ),
        (
            "extent",
            RowValue::from(identity::ExtentRow {
                canonical: id,
                members: vec![identity::Member {
                    vertex,
                    rank: identity::Rank(1),
                    key: "ada@example.com".to_owned(),
                    scope: identity::Scope::All,
                    identifiers: vec![identity::MemberIdentifier {
                        id,
                        canonical: "ada+tag@example.com".to_owned(),
                        is_anchor: true,
                    }],
                }],
                strands: vec![identity::StrandPart {
                    anchor: id,
                    rank: identity::Rank(3),
                    strand: identity::StrandId(STRAND.0),
                    scope: identity::Scope::Days(vec![placement::DAYS]),
                }],
                // A server's, with claims and a login.
                standings: vec![Some(
                    acquaint_storage::codec::decode_body("", 1, &[2, 9]).unwrap(),
                )],
            }),
        ),
        ("pending-count", RowValue::PendingCount(300)),
        (
            "pending",
            RowValue::from(identity::PendingRow {
                anchor: Some(vertex),
                after: Some(identity::RowKey::CoOccurrence { vertex, other }),
                attempts: 3,
            }),
        ),
    ];
    let facts = [(identity::FactId([0xFF; 16]), identity::Safeguard::Hub(vertex))].into();
    rows.push(("safeguards", identity::SafeguardsRow { facts }.into()));
    rows.push(("safeguard-count", RowValue::SafeguardCount(300)));
    let days = identity::SortedMap::from([(identity::Day(7), 2)]);
    rows.push(("login", identity::LoginRow { days, shares_no_mailbox: true }.into()));
    rows.extend(placement::rows());
    rows
}
