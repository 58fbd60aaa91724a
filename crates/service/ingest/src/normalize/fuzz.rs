//! Fuzz target: messages on their way into a log entry.

use std::sync::Arc;

use acquaint_access::{Memo, StoredExperience, Workspace};
use acquaint_api::tracking::Message;
use acquaint_fuzz::Target;
use acquaint_identity::Trust;
use acquaint_profile::{
    Monoid, Namespaces, Region, Rollup, Timestamp, WorkspaceId, WorkspaceSecret,
};
use acquaint_sample::{Options, generate};
use acquaint_storage::command::{AnchorsCommand, IngestBatch, IngestMessage};
use acquaint_storage::row::{OrderSources, QuotasRow};
use acquaint_storage::{GroupId, codec};

use super::message_id::Delivery;
use super::{Normalizer, Origin};

const WORKSPACE: WorkspaceId = WorkspaceId(7);

fn workspace() -> Workspace {
    Workspace {
        id: WORKSPACE,
        name: "shop".to_owned(),
        secret: WorkspaceSecret::new([0x5E; 32]),
        region: Region::default(),
        namespaces: Namespaces::builtin(),
        identity_group: GroupId::Identity(0),
        identity_secrets: Vec::new(),
        public_sources: Default::default(),
        trusts_pages: false,
        order_sources: OrderSources::default(),
        story: Default::default(),
        consent_purposes: Default::default(),
        opt_outs: Default::default(),
        trait_rules: Default::default(),
        stored_experience: Arc::new(StoredExperience {
            row: Default::default(),
            zone: Default::default(),
            parsed: Memo::default(),
        }),
        settings_hash: 0,
        quotas: QuotasRow::default(),
        privacy: Arc::default(),
        retention: None,
        undo: None,
        has_things: false,
    }
}

/// A replica must decode what this node encodes, and its rollup must not depend on the order.
fn check(message: IngestMessage) {
    let rollup = Rollup::of(&message.interaction);
    let (mut twice, mut again) = (rollup.clone(), rollup.clone());
    twice.merge(&rollup);
    again.absorb(rollup);
    assert_eq!(twice, again);
    assert!(message.interaction.time.checked().is_ok(), "{}", message.interaction.time);
    let batch = IngestBatch { workspace: WORKSPACE, messages: vec![message] };
    let command = AnchorsCommand::Ingest(vec![batch]);
    let bytes = codec::encode(&command);
    let decoded = codec::decode::<AnchorsCommand>(&bytes).ok();
    assert_eq!(decoded.map(|command| codec::encode(&command)), Some(bytes));
}

#[test]
fn received_messages() {
    let sample = generate(&Options { customers: 3, interactions: 60, seed: 1 });
    let own = [
        r#"{"type":"identify","userId":"Ann@x.example","anonymousId":"a","traits":{"email":"a@x.example, b@x.example",
            "phone":"205 522 8041 / 205 522 8042","name":"Dr. Ann Roe","birthday":"1990-01-31"},"context":{"traits":{"email":"f@x.example"},
            "device":{"id":"d","advertisingId":"ad"},"externalIds":[{"id":"c1","type":"loyalty_id"}]}}"#,
        r#"{"type":"track","userId":42,"event":"Order Completed","timestamp":"2026-01-30T11:59:50Z","sentAt":"2026-01-30T12:00:00Z",
            "properties":{"revenue":"1.234,50 €","order_id":"o-1","products":[{"price":1e2}]}}"#,
        r#"{"type":"page","anonymousId":"a","context":{"externalId":[{"type":"loyaltyId","id":7}],"consent":null,
            "consentManagement":{"allowedConsentIds":["ads",2],"deniedConsentIds":["ads"]}}}"#,
        r#"{"interaction":{"messageId":"m","type":"page","event":"Home","channel":"web","time":"2026-01-01T00:00:00.000Z",
            "identifiers":["user_id:u","email:ann@x.example"],"source":"web","trust":"verified","receivedOn":"2026-01-02","orderSource":false}}"#,
    ];
    let corpus: Vec<&str> = sample.lines().chain(own).collect();
    let workspace = workspace();
    let normalizer = Normalizer {
        workspace: &workspace,
        source: "web",
        trust: Trust::Public,
        origin: Origin::Api,
        may_restore: true,
        email_in_properties: true,
        received: Timestamp::parse_rfc3339("2026-01-31T12:00:00Z").expect("it is a time"),
        first_receipt: 1,
        delivery: &Delivery::new(Some("request-1")),
        import_run: None,
        history_ms: 3_600_000,
    };
    Target::new("received messages", corpus, 5_000).test(|input| {
        let Ok(message) = Message::from_text(&String::from_utf8_lossy(input)) else { return false };
        let normalized = normalizer.normalize(super::rudderstack::with_consents(message), 0);
        normalized.map(|normalized| check(normalized.message)).is_ok()
    });
}
