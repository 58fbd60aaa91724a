//! The rows and the commands of the registry, and their outcomes.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity as identity;
use acquaint_profile::{IdentifierId, IdentitySecret, Namespaces, Timestamp, WorkspaceId};
use acquaint_storage::{
    AuditClass, GroupId, KeyDigest, SlotMap,
    command::{AuditLimits, AuditRecord, RegistryCommand, RegistryOutcome, WebhookReport},
    row::{
        ALL_CUSTOMERS, AccessKeyRow, AccessRight, AuditRow, DeadLetterRow, FirstAccessKeyRow,
        MemberRow, OrderSources, QuotasRow, RemarkRow, SourceRow, SourceSample, SourceTotals,
        WebhookFailure, WebhookRow, WebhookSecret, WorkspaceRow,
    },
};

pub(crate) fn workspace() -> WorkspaceRow {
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

pub(crate) fn member() -> MemberRow {
    MemberRow {
        peer_address: "node-2:7000".to_owned(),
        http_address: "http://node-2:8080".to_owned(),
        program: "0.1.0".to_owned(),
        commands: 1,
        draining: true,
    }
}

pub(crate) fn quotas() -> QuotasRow {
    QuotasRow { messages_per_second: 300, lookups_per_second: 2, stored_bytes: 1 << 33 }
}

pub(crate) fn audit_row() -> AuditRow {
    AuditRow {
        index: 300,
        source: "agent".to_owned(),
        action: "undo_fact".to_owned(),
        object: "0a1b".to_owned(),
        customers: BTreeSet::from([IdentifierId([0xA1; 16]), ALL_CUSTOMERS]),
        reason: "ticket 4711".to_owned(),
        outcome: Some("ok".to_owned()),
    }
}

pub(crate) fn webhook() -> WebhookRow {
    WebhookRow {
        url: "https://shop.example.com/hooks".to_owned(),
        secret: WebhookSecret([0x5E; 24]),
        created: super::TIME,
        sent: [(GroupId::Registry, 12), (GroupId::Anchors(2), 300)].into_iter().collect(),
        failure: Some(WebhookFailure { since: super::TIME, error: "no response".to_owned() }),
        dead_letters: 300,
        replay_through: 3,
    }
}

pub(crate) fn dead_letter() -> DeadLetterRow {
    DeadLetterRow {
        id: "msg_1".to_owned(),
        time: super::TIME,
        error: "no response".to_owned(),
        body: "{}".to_owned(),
    }
}

fn audit_limits() -> AuditLimits {
    AuditLimits { since: super::TIME, bytes_max: 1 << 27 }
}

pub(crate) fn first_write_key() -> FirstAccessKeyRow {
    let right = AccessRight::Write(identity::Trust::Public);
    FirstAccessKeyRow { workspace: WorkspaceId(7), name: "web-key".to_owned(), right }
}

pub(crate) fn token() -> AccessKeyRow {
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

pub(crate) fn identity_secret() -> AccessKeyRow {
    let right = AccessRight::VerifyLogins(IdentitySecret::new("secret-of-the-backend"));
    AccessKeyRow::new(WorkspaceId(7), "identity_secrets", right)
}

pub(crate) fn source() -> SourceRow {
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

pub(crate) fn commands() -> Vec<(&'static str, RegistryCommand)> {
    let map = SlotMap { version: 300, ..SlotMap::new(16) };
    vec![
        ("define", RegistryCommand::DefineWorkspace(workspace())),
        ("keys", RegistryCommand::SetAccessKeys(vec![(KeyDigest([0xE4; 32]), first_write_key())])),
        ("slot-map", RegistryCommand::SetSlotMap(map)),
        (
            "admit",
            RegistryCommand::Admit {
                peer_address: "node-2:7000".to_owned(),
                http_address: "http://node-2:8080".to_owned(),
            },
        ),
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
            "admit-with-token",
            RegistryCommand::AdmitWithToken {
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
                    class: AuditClass::Rare,
                    time: super::TIME,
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

pub(crate) fn outcomes() -> Vec<(&'static str, RegistryOutcome)> {
    vec![
        ("done", RegistryOutcome::Done),
        ("refused", RegistryOutcome::Refused { reason: "another secret".to_owned() }),
        ("admitted", RegistryOutcome::Admitted { node: 300 }),
        ("unknown-node", RegistryOutcome::UnknownNode),
    ]
}
