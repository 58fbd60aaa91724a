//! The registry's rows and commands of workspaces, nodes, keys and webhooks, and its outcomes.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity as identity;
use acquaint_profile::{
    Day, IdentifierId, IdentitySecret, Namespaces, StrandId, Timestamp, WorkspaceId,
};
use acquaint_storage::command::*;
use acquaint_storage::row::*;
use acquaint_storage::{AuditClass, GroupId, KeyDigest, SlotMap};

use super::{TIME, WORKSPACE};
use crate::frozen::Frozen;

pub(crate) fn add_to(frozen: &mut Frozen) {
    frozen.add([("workspace", workspace())]);
    frozen.add([("name", WorkspaceNameRow { id: WorkspaceId(7) })]);
    let write = AccessKeyRow::new(WORKSPACE, "web", AccessRight::Write(identity::Trust::Public));
    frozen.add([("write", write), ("token", token()), ("identity-secret", identity_secret())]);
    frozen.add([("member", member())]);
    frozen.add([("source", source())]);
    frozen.add([("quotas", quotas())]);
    frozen.add([("audit", audit_row())]);
    frozen.add([("index", AuditedCustomerRow)]);
    frozen
        .add([("extent", AuditExtentRow { bytes: 300, oldest: TIME, complete_since: Some(TIME) })]);
    let key = ConfiguredKey {
        workspace: WORKSPACE,
        id: "agent".to_owned(),
        secrets: vec![(KeyDigest([0xE4; 32]), token())],
    };
    let keys = ConfiguredKeys { keys: vec![key], at_ms: 300 };
    frozen.add([("configure-access-keys", RegistryCommand::ConfigureAccessKeys(keys))]);
    frozen.add(commands());
    frozen.add(outcomes());
    add_webhooks(frozen);
}

fn add_webhooks(frozen: &mut Frozen) {
    frozen.add([("webhook", webhook())]);
    frozen.add([("dead-letter", dead_letter())]);
    let WebhookRow { secret, sent, failure, .. } = webhook();
    let message =
        PendingMessage { id: "msg_1".to_owned(), body: "{}".to_owned(), end: sent.clone() };
    let delivery = DeliveryRow {
        pending: Some(message.clone()),
        earlier_secrets: vec![(secret.clone(), TIME)],
        is_disabled: true,
    };
    frozen.add([("delivery", delivery)]);
    let [id, kind, error] = ["msg_1", "customers.changed", "no response"].map(String::from);
    let attempt = WebhookAttempt { time: TIME, id, kind, changes: 3, error: Some(error) };
    frozen.add([("attempts", AttemptsRow(vec![attempt.clone()]))]);
    let subscription = SubscriptionRow(["*".to_owned()].into());
    frozen.add([("subscription", subscription.clone())]);
    let workspace = WORKSPACE;
    let subscribe =
        RegistryCommand::SubscribeWebhook { workspace, id: 300, webhook: webhook(), subscription };
    let deliver = |change| RegistryCommand::ChangeDelivery { workspace, id: 300, change };
    frozen.add([
        ("subscribe-webhook", subscribe),
        ("prepare-delivery", deliver(DeliveryChange::Prepare { after: sent, message })),
        ("disable-delivery", deliver(DeliveryChange::Disable(failure.unwrap()))),
        ("rotate-secret", deliver(DeliveryChange::Rotate { secret, at: TIME, until: TIME })),
        ("record-attempt", deliver(DeliveryChange::Record(attempt))),
    ]);
}

fn workspace() -> WorkspaceRow {
    WorkspaceRow {
        id: WorkspaceId(7),
        name: "default".to_owned(),
        secret: super::secret(),
        region: super::region(),
        namespaces: Namespaces::builtin(),
        identity_group: 3,
        order_sources: OrderSources { names: order_sources(), server_seen: true },
    }
}

fn order_sources() -> BTreeSet<String> {
    BTreeSet::from(["backend".to_owned(), "pos".to_owned()])
}

fn member() -> MemberRow {
    MemberRow {
        peer_address: "node-2:7000".to_owned(),
        http_address: "http://node-2:8080".to_owned(),
        program: "1.2.3".to_owned(),
        commands: 1,
        draining: true,
    }
}

fn quotas() -> QuotasRow {
    QuotasRow { messages_per_second: 300, lookups_per_second: 2, stored_bytes: 1 << 33 }
}

fn audit_row() -> AuditRow {
    let part = ShownPart {
        anchor: IdentifierId([0xA4; 16]),
        strand: Some(StrandId([0xA5; 16])),
        days: Some(vec![(Day(300), Day(301))]),
    };
    let shown = ShownProfile {
        profile: IdentifierId([0xA2; 16]),
        keys: BTreeSet::from([IdentifierId([0xA3; 16])]),
        parts: BTreeSet::from([part]),
    };
    AuditRow {
        index: 300,
        source: "agent".to_owned(),
        surface: "console".to_owned(),
        action: "undo_fact".to_owned(),
        object: "0a1b".to_owned(),
        customers: BTreeSet::from([IdentifierId([0xA1; 16]), ALL_CUSTOMERS]),
        shown: vec![shown],
        is_incomplete: true,
        reason: "ticket 4711".to_owned(),
        outcome: Some("ok".to_owned()),
        repeats: Some(Repeats { count: 300, since: TIME }),
    }
}

fn webhook() -> WebhookRow {
    WebhookRow {
        url: "https://shop.example.com/hooks".to_owned(),
        secret: WebhookSecret([0x5E; 24]),
        created: TIME,
        sent: [(GroupId::Registry, 12), (GroupId::Anchors(2), 300)].into_iter().collect(),
        failure: Some(WebhookFailure { since: TIME, error: "no response".to_owned() }),
        dead_letters: 300,
        replay_through: 3,
    }
}

fn dead_letter() -> DeadLetterRow {
    DeadLetterRow {
        id: "msg_1".to_owned(),
        time: TIME,
        error: "no response".to_owned(),
        body: "{}".to_owned(),
    }
}

fn audit_limits() -> AuditLimits {
    AuditLimits { since: TIME, bytes_max: 1 << 27 }
}

fn token() -> AccessKeyRow {
    let scopes = ["export", "profiles:read"].map(str::to_owned);
    AccessKeyRow {
        name: "Desk of the agents".to_owned(),
        purposes: BTreeSet::from(["support".to_owned()]),
        messages_per_second: 300,
        created_ms: Some(200),
        expires_ms: Some(300),
        revoked_ms: Some(250),
        used_ms: Some(240),
        ..AccessKeyRow::new(WorkspaceId(7), "agent", AccessRight::Token(BTreeSet::from(scopes)))
    }
}

fn identity_secret() -> AccessKeyRow {
    let right = AccessRight::VerifyLogins(IdentitySecret::new("secret-of-the-backend"));
    AccessKeyRow::new(WorkspaceId(7), "identity_secrets", right)
}

fn source() -> SourceRow {
    let sample = SourceSample {
        received: Timestamp(300),
        message_id: Some("m-1".to_owned()),
        detail: Some("missing identifier".to_owned()),
    };
    let remark = RemarkRow { messages: 2, samples: vec![sample] };
    SourceRow {
        name: "web-key".to_owned(),
        totals: SourceTotals {
            first_seen: Timestamp(200),
            last_seen: Timestamp(300),
            trust: identity::Trust::Public,
            accepted: 300,
            duplicates: 1,
            rejected: 2,
            reasons: BTreeMap::from([("missing_identifier".to_owned(), remark.clone())]),
            notes: BTreeMap::from([("time_clamped".to_owned(), remark)]),
        },
    }
}

fn commands() -> Vec<(&'static str, RegistryCommand)> {
    let map = SlotMap { version: 300, ..SlotMap::new(16) };
    vec![
        ("define", RegistryCommand::DefineWorkspace(workspace())),
        ("slot-map", RegistryCommand::SetSlotMap(map)),
        ("announce", RegistryCommand::Announce { node: 300, member: member() }),
        ("drain", RegistryCommand::SetDraining { node: 300, draining: true }),
        ("forget", RegistryCommand::Forget { node: 300 }),
        ("allow", RegistryCommand::AllowCommands(2)),
        (
            "order-sources",
            RegistryCommand::SetOrderSources { workspace: WorkspaceId(7), names: order_sources() },
        ),
        ("server-order", RegistryCommand::SeeServerOrder { workspace: WorkspaceId(7) }),
        (
            "count-messages",
            RegistryCommand::CountMessages { node: 300, sources: vec![(WorkspaceId(7), source())] },
        ),
        ("set-quotas", RegistryCommand::SetQuotas { workspace: WorkspaceId(7), quotas: quotas() }),
        (
            "admit",
            RegistryCommand::Admit {
                peer_address: "node-2:7000".to_owned(),
                http_address: "https://node-2:8080".to_owned(),
                key: [0xAD; 32],
                expires_ms: 300,
            },
        ),
        (
            "bind-certificate",
            RegistryCommand::BindCertificate {
                node: 300,
                name: "node-2".to_owned(),
                token: Some([0xAD; 32]),
            },
        ),
        (
            "import-access-keys",
            RegistryCommand::ImportAccessKeys(vec![(KeyDigest([0xE4; 32]), token())]),
        ),
        (
            "create-access-key",
            RegistryCommand::CreateAccessKey { secret: KeyDigest([0xE4; 32]), key: token() },
        ),
        (
            "rotate-access-key",
            RegistryCommand::RotateAccessKey {
                workspace: WorkspaceId(7),
                id: "logins".to_owned(),
                secret: KeyDigest([0xE4; 32]),
                identity_secret: Some(IdentitySecret::new("secret-of-the-backend")),
                at_ms: 200,
                until_ms: 300,
            },
        ),
        (
            "revoke-access-key",
            RegistryCommand::RevokeAccessKey {
                workspace: WorkspaceId(7),
                id: "agent".to_owned(),
                at_ms: 200,
            },
        ),
        ("use-access-keys", RegistryCommand::UseAccessKeys(vec![(KeyDigest([0xE4; 32]), 200)])),
        (
            "record-audit",
            RegistryCommand::RecordAudit {
                records: vec![AuditRecord {
                    workspace: WorkspaceId(7),
                    class: AuditClass::Changes,
                    time: TIME,
                    id: 300,
                    row: AuditRow { outcome: None, ..audit_row() },
                }],
                limits: audit_limits(),
            },
        ),
        (
            "prune-audit",
            RegistryCommand::PruneAudit { workspace: WorkspaceId(7), limits: audit_limits() },
        ),
        (
            "set-privacy-policy",
            RegistryCommand::SetPrivacyPolicy {
                workspace: WorkspaceId(7),
                text: "[purpose.support]".to_owned(),
            },
        ),
        (
            "create-webhook",
            RegistryCommand::CreateWebhook {
                workspace: WorkspaceId(7),
                id: 300,
                webhook: webhook(),
            },
        ),
        ("delete-webhook", RegistryCommand::DeleteWebhook { workspace: WorkspaceId(7), id: 300 }),
        ("replay-webhook", RegistryCommand::ReplayWebhook { workspace: WorkspaceId(7), id: 300 }),
        (
            "report-webhook",
            RegistryCommand::ReportWebhook {
                workspace: WorkspaceId(7),
                id: 300,
                report: WebhookReport {
                    sent: webhook().sent,
                    failure: webhook().failure,
                    dead_letter: Some(dead_letter()),
                    replayed: Some(3),
                },
            },
        ),
    ]
}

fn outcomes() -> Vec<(&'static str, RegistryOutcome)> {
    vec![
        ("done", RegistryOutcome::Done),
        ("refused", RegistryOutcome::Refused { reason: "another secret".to_owned() }),
        ("admitted", RegistryOutcome::Admitted { node: 300 }),
        ("unknown-node", RegistryOutcome::UnknownNode),
    ]
}
