//! A program for release 9af08902.
//!
//! It builds every request type of `acquaint-api` and `acquaint-client` with a literal that names
//! every field. A further field therefore fails the build.

use std::collections::BTreeMap;
use std::error::Error;

use acquaint_api::audit::AuditQuery;
use acquaint_api::changes::{ChangeKind, ChangesQuery, NewWebhookBody};
use acquaint_api::cluster::{
    AdmissionBody, AdmitBody, ApplyLayoutBody, Consistency, DrainBody, NodeRole, PlanLayoutBody,
    QuotasBody, TransferBody,
};
use acquaint_api::context::{ContextFormat, ContextQuery};
use acquaint_api::erasure::{ErasureMode, ErasureRequest, ErasureStatus, ErasuresQuery};
use acquaint_api::experience::{
    ForecastRequest, MeasureQuery, MembersQuery, PopulationQuery, SegmentRequest, SegmentState,
    SubscriptionRequest, TransitionKind, TransitionsQuery, TriggerBody,
};
use acquaint_api::keys::{KeyKind, NewKeyBody, RotateKeyBody};
use acquaint_api::privacy::PolicyRequest;
use acquaint_api::profiles::{
    ConsentRequest, EpochBody, ExplanationVerdict, FactBody, FactRequest, FactStatement,
    LookupAnswer, LookupRequest, PreferenceRequest, RebuildRequest, RulesRequest, StatementRequest,
    SubjectFormat, SubjectQuery, Thousandths, TraitBody,
};
use acquaint_api::retention::RetentionPolicy;
use acquaint_api::review::ReviewQuery;
use acquaint_api::review::duplicates::{BulkMergeRequest, DuplicatesQuery, MatchRequest};
use acquaint_api::search::SearchRequest;
use acquaint_api::story::{OrderState, StoryQuery};
use acquaint_api::tracking::{Message, MessageKind, Recorded, RejectReason, VerdictKind};
use acquaint_api::{
    ErrorCode, ProfileKey, ProfileQuery, ReadOptions, Service, ServiceError, TimelineQuery,
};
use acquaint_client::{Client, ClientCertificates, ClientError};
use serde_json::{Map, json};

type Outcome<T = ()> = Result<T, Box<dyn Error>>;

const ADA: &str = "user_id:ada";

async fn run(address: &str, token: String) -> Outcome {
    let certificates = ClientCertificates {
        ca_file: Some("ca.crt".into()),
        certificate_file: None,
        key_file: None,
    };
    let client = Client::with_certificates(address, &certificates)?
        .with_token(Some(token))
        .with_write_key(None)
        .with_reason(Some("ticket 7"));
    let at = send(&client).await?;
    read(&client, &at).await?;
    follow(&client).await?;
    repair(&client, &at).await?;
    serve(&client, &at).await?;
    segment(&client, &at).await?;
    measure(&client, &at).await?;
    merge(&client, &at).await?;
    erase(&client).await?;
    place(&client).await?;
    operate(&client, at).await?;
    println!("{:?}", id_of(&client).await?);
    Ok(())
}

async fn send(client: &Client) -> Outcome<ReadOptions> {
    let report = client.send([r#"{"type": "identify", "userId": "ada"}"#]).await?;
    for one in &report.verdicts {
        match (&one.verdict, &one.reason) {
            (VerdictKind::Accepted | VerdictKind::Duplicate, _) => {}
            (_, Some(RejectReason::TooLarge)) => println!("too large: {:?}", one.message_id),
            _ => println!("{:?} {:?}", one.detail, one.notes),
        }
    }
    Ok(ReadOptions {
        consistency: Some(Consistency::Session),
        after: Some(report.position),
        max_staleness_ms: None,
        purpose: None,
    })
}

async fn read(client: &Client, at: &ReadOptions) -> Outcome {
    let query = ProfileQuery { fields: vec![], verbose: true, interactions: 3, at: at.clone() };
    match client.profile(ADA, &query).await {
        Ok(profile) => {
            if let Some(TraitBody::Sourced(name)) = profile.traits.unwrap_or_default().get("name") {
                println!("{}: {} from {}", profile.id, name.value, name.source);
            }
        }
        Err(ClientError::Refused { code: Some(ErrorCode::ProfileNotFound), .. }) => return Ok(()),
        Err(error) if error.is_retryable() => println!("again in {:?}", error.retry_after()),
        Err(error) => return Err(error.into()),
    }

    let lookup = LookupRequest {
        keys: vec![ADA.to_owned()],
        fields: None,
        verbose: false,
        interactions: 0,
        topic: Some("size".to_owned()),
        scope: None,
        after: None,
        purpose: None,
    };
    for LookupAnswer { key, profile, error, .. } in client.profiles(&lookup).await?.answers {
        println!("{key}: {:?} {:?}", profile.map(|one| one.id), error.map(|one| one.code));
    }

    let mut timeline = TimelineQuery {
        channel: None,
        event: Some("Order Completed".to_owned()),
        from: None,
        to: None,
        limit: Some(50),
        page: None,
        at: at.clone(),
    };
    while let Some(next) = client.timeline(ADA, &timeline).await?.next {
        timeline.page = Some(next);
    }

    let search = SearchRequest {
        query: "ada".to_owned(),
        limit: Some(5),
        page: None,
        sort: None,
        facets: vec![],
        complete: false,
        explain: false,
        after: None,
    };
    for customer in client.search(&search, at).await?.customers {
        println!("{}: {}", customer.id, customer.names.join(", "));
    }
    Ok(())
}

async fn follow(client: &Client) -> Outcome {
    let mut query = ChangesQuery { cursor: None, limit: None, wait_seconds: 30, purpose: None };
    let page = client.changes(&query).await?;
    for change in page.changes {
        match change.kind {
            ChangeKind::Merged | ChangeKind::Split => println!("{:?} {:?}", change.old, change.new),
            _ => println!("{:?}", change.sections),
        }
    }
    query.cursor = Some(page.cursor);
    client.changes(&query).await?;

    let url = "https://crm.example.com/hook".to_owned();
    let id = client.create_webhook(&NewWebhookBody { url }).await?.webhook.id;
    if !client.dead_letters(&id).await?.dead_letters.is_empty() {
        client.replay_webhook(&id).await?;
    }
    Ok(client.delete_webhook(&id).await?)
}

async fn repair(client: &Client, at: &ReadOptions) -> Outcome {
    let (author, reason) = ("ops".to_owned(), "ticket 7".to_owned());
    let review = ReviewQuery { limit: Some(10), page: None, at: at.clone() };
    for candidate in client.merge_candidates(&review).await?.candidates {
        let [a, b] = candidate.profiles;
        let is_refused = client.explain(&a, &b, at).await?.verdict == ExplanationVerdict::Refused;
        let statement = FactStatement::MustLink { a, b };
        if is_refused && client.preview_fact(&statement, at).await?.complete {
            let fact = FactRequest { statement, author: author.clone(), reason: reason.clone() };
            client.undo_fact(&client.state_fact(&fact).await?.id).await?;
        }
    }

    let rules = RulesRequest { rules: Some(String::new()), epoch: None, author, reason };
    let EpochBody { epoch, .. } = client.build_rules(&rules).await?;
    if client.rules().await?.building.is_some_and(|building| building.ready) {
        client.switch_rules(epoch).await?;
    }
    client.rebuild_identity(&RebuildRequest { cursor: None }).await?;
    Ok(())
}

async fn operate(client: &Client, at: ReadOptions) -> Outcome {
    let key = NewKeyBody {
        kind: KeyKind::Token,
        name: "desk".to_owned(),
        id: None,
        server: false,
        scopes: vec!["profiles:read".to_owned()],
        purposes: vec![],
        messages_per_second: 0,
        valid_seconds: None,
        secret: None,
    };
    let id = client.create_key(&key).await?.key.id;
    client.rotate_key(&id, &RotateKeyBody { overlap_seconds: 60 }).await?;
    client.revoke_key(&id).await?;

    let policy = client.privacy_policy().await?.policy;
    client.set_privacy_policy(&PolicyRequest { policy }).await?;
    let quotas = QuotasBody { messages_per_second: 100, lookups_per_second: 100, stored_bytes: 0 };
    client.set_quotas("shop", &quotas).await?;
    let audit = AuditQuery { customer: None, key: None, action: None, from: None, to: None, at };
    println!("{}", client.audit(&audit).await?.text().await?);

    let node = AdmitBody {
        peer_address: "node-2.example.com:7400".to_owned(),
        http_address: "https://node-2.example.com:8080".to_owned(),
    };
    let admission = client.admit_node(&node).await?;
    Client::new(&node.http_address)?.join_cluster(&admission).await?;
    client.add_learner(admission.node).await?;
    for node in client.cluster().await?.nodes {
        if node.role == NodeRole::Learner && node.caught_up == Some(true) {
            client.promote_node(node.node).await?;
        }
    }
    Ok(())
}

async fn id_of(service: &impl Service) -> Result<Option<String>, ServiceError> {
    match service.profile(ADA, &ProfileQuery::default()).await {
        Ok(profile) => Ok(Some(profile.id)),
        Err(ServiceError::Refused { code: ErrorCode::ProfileNotFound, .. }) => Ok(None),
        Err(error) => Err(error),
    }
}

async fn serve(client: &Client, at: &ReadOptions) -> Outcome {
    let story = StoryQuery { id: None, state: None, limit: None, page: None, at: at.clone() };
    for order in client.orders(ADA, &story).await?.orders {
        match order.state {
            OrderState::Shipped => println!("{:?}", order.parcels),
            _ => println!("{:?}", order.amount),
        }
    }
    let promise = StatementRequest {
        event: "Promise Made".to_owned(),
        properties: BTreeMap::from([("what".to_owned(), json!("a call"))]),
        channel: None,
        create: false,
    };
    println!("{:?}", client.state(ADA, &promise).await?.matter_id);
    println!("{}", client.matters(ADA, &story).await?.total);
    println!("{}", client.conversations(ADA, &story).await?.total);
    Ok(())
}

async fn segment(client: &Client, at: &ReadOptions) -> Outcome {
    let gold = SegmentRequest {
        name: None,
        says: None,
        when: Some(json!({"trait": "tier", "is": "gold"})),
        enabled: Some(true),
        trigger: Some(TriggerBody { purpose: None, cooldown: None, once: true, backfill: false }),
    };
    if client.put_segment("gold", &gold).await?.state == SegmentState::Ready {
        let page = MembersQuery { limit: Some(100), page: None };
        println!("{}", client.members("gold", &page, at).await?.total);
    }
    let query = TransitionsQuery {
        cursor: None,
        segment: None,
        fired: Some(true),
        limit: None,
        wait: None,
    };
    for change in client.transitions(&query, at).await?.changes {
        match change.kind {
            TransitionKind::Entered => println!("{} entered", change.profile_id),
            _ => println!("{:?}", change.cause),
        }
    }
    let url = "https://crm.example.com/hook".to_owned();
    client.subscribe_webhook(&SubscriptionRequest { url, segments: vec!["gold".into()] }).await?;
    Ok(client.delete_segment("gold").await?)
}

async fn measure(client: &Client, at: &ReadOptions) -> Outcome {
    let everyone = PopulationQuery { segment: None, from: None, to: None, within: None };
    println!("{:?}", client.journey(&everyone, at).await?.stages);
    let query = MeasureQuery {
        segment: None,
        from: None,
        to: None,
        within: Some("90d".to_owned()),
        by: None,
        basis: None,
        currency: None,
        scale: None,
        group: None,
        class: None,
        limit: None,
        page: None,
    };
    println!("{:?}", client.measure("nps", &query, at).await?.value);
    client.fit_forecast(&ForecastRequest { until: None, holdout_days: Some(90) }).await?;
    Ok(())
}

async fn merge(client: &Client, at: &ReadOptions) -> Outcome {
    let traits = BTreeMap::from([("name".to_owned(), json!("Ada Norlow"))]);
    client.match_person(&MatchRequest { traits, above: None, limit: None }, at).await?;
    let query = DuplicatesQuery { above: Some(0.9), limit: None, page: None };
    println!("{}", client.duplicates(&query, at).await?.pairs.len());
    let step = BulkMergeRequest { above: Some(0.99), page: None };
    if let Some(run) = client.merge_duplicates(&step).await?.run {
        while client.undo_merge_run(&run).await?.links > 0 {}
    }
    Ok(())
}

async fn erase(client: &Client) -> Outcome {
    let subject = SubjectQuery { format: SubjectFormat::Html, inferred: false };
    println!("{}", client.export_subject(ADA, subject).await?.text().await?);
    let person = ErasureRequest { keys: vec![ADA.to_owned()], mode: ErasureMode::Suppress };
    let receipt = client.erase("ticket-7", &person).await?;
    match receipt.status {
        ErasureStatus::Completed => println!("{}", receipt.signature),
        _ => println!("{}", client.begin_scrub().await?.round),
    }
    client.erasures(&ErasuresQuery { page: None, status: None, limit: None }).await?;
    let policy =
        RetentionPolicy { interactions_days: Some(730), orders_days: None, anonymous_days: None };
    client.set_retention(&policy).await?;
    Ok(())
}

async fn place(client: &Client) -> Outcome {
    println!("{:?}", client.create_backup().await?.restore_point);
    let plan = client.plan_layout(&PlanLayoutBody { replicas: Some(3), full: false }).await?;
    client.apply_layout(&ApplyLayoutBody { id: plan.id, bytes_per_second_max: None }).await?;
    println!("{}", client.layout().await?.current.settled);
    Ok(())
}

/// Answers that are sent back as requests.
async fn send_back(client: &Client, text: fn() -> String) -> Outcome {
    let statements = [
        FactStatement::NeverLink { a: text(), b: text() },
        FactStatement::Block { key: text() },
        FactStatement::Split { key: text() },
        FactStatement::Revoke { source: text() },
        FactStatement::RevokeMessage { key: text(), message: text() },
        FactStatement::RevokeStatements { source: text(), effect: None },
    ];
    for statement in statements {
        let fact = FactBody { id: text(), statement, author: text(), reason: text(), time: text() };
        client.restore_fact(&fact).await?;
    }
    let admission = AdmissionBody {
        cluster: text(),
        generation: 1,
        node: 2,
        anchors_groups: 4,
        identity_groups: None,
        commands: 5,
        open: false,
        token: text(),
        peers: BTreeMap::new(),
    };
    Ok(client.join_cluster(&admission).await?)
}

/// Requests that no method of the client takes.
fn other_requests(at: ReadOptions) {
    let _ = ProfileKey::Identifier { namespace: "user_id".to_owned(), value: "ada".to_owned() };
    let _ =
        ContextQuery { budget: None, topic: None, since: None, format: ContextFormat::Json, at };
    let _ = ConsentRequest { granted: false, expires_at: None };
    let _ = PreferenceRequest {
        value: json!("m"),
        scope: None,
        inferred: true,
        several: false,
        confidence: Some(Thousandths(800)),
        expires_at: None,
    };
    let _ = (DrainBody { draining: true }, TransferBody { to: 2 });
    let recorded = Recorded {
        identifiers: vec![ADA.to_owned()],
        source: "backend".to_owned(),
        trust: "server".to_owned(),
        received_on: None,
        order_source: None,
    };
    let _ = Message {
        kind: MessageKind::Identify,
        message_id: None,
        user_id: Some("ada".to_owned()),
        anonymous_id: None,
        previous_id: None,
        group_id: None,
        event: None,
        name: None,
        category: None,
        channel: None,
        traits: Map::new(),
        properties: Map::new(),
        context: Map::new(),
        identity_hash: None,
        timestamp: None,
        original_timestamp: None,
        sent_at: None,
        notes: vec![],
        recorded: Some(Box::new(recorded)),
    };
}
