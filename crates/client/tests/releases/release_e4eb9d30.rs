//! A program for release e4eb9d30.
//!
//! It uses `LookupRequest`, `LookupAnswer` and `EpochBody` as `docs/operating/upgrade.md` advises,
//! because 9af08902 has added fields to them. Its other literals name every field.

use std::error::Error;

use acquaint_api::audit::AuditQuery;
use acquaint_api::changes::{ChangeKind, ChangesQuery, NewWebhookBody};
use acquaint_api::cluster::{AdmitBody, Consistency, NodeRole, QuotasBody};
use acquaint_api::keys::{KeyKind, NewKeyBody, RotateKeyBody};
use acquaint_api::privacy::PolicyRequest;
use acquaint_api::profiles::{
    EpochBody, ExplanationVerdict, FactRequest, FactStatement, LookupAnswer, LookupRequest,
    RebuildRequest, RulesRequest, TraitBody,
};
use acquaint_api::review::ReviewQuery;
use acquaint_api::search::SearchRequest;
use acquaint_api::tracking::{RejectReason, VerdictKind};
use acquaint_api::{ErrorCode, ProfileQuery, ReadOptions, Service, ServiceError, TimelineQuery};
use acquaint_client::{Client, ClientCertificates, ClientError};
use serde_json::json;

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

    let lookup = LookupRequest { keys: vec![ADA.to_owned()], ..Default::default() };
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

/// Answers for the user's own tests.
fn examples() -> Outcome<(LookupAnswer, EpochBody)> {
    let epoch = json!({"epoch": 1, "author": "ops", "reason": "", "time": "2026-01-01T00:00:00Z"});
    Ok((serde_json::from_value(json!({"key": ADA}))?, serde_json::from_value(epoch)?))
}
