//! The trait `Service`: the node itself and the HTTP client give the same answers.

use std::sync::Arc;

use acquaint_api::audit::AuditQuery;
use acquaint_api::changes::{ChangesQuery, NewWebhookBody};
use acquaint_api::cluster::{AdmitBody, QuotasBody, TransferBody};
use acquaint_api::keys::RotateKeyBody;
use acquaint_api::privacy::PolicyRequest;
use acquaint_api::profiles::{
    FactRequest, FactStatement, LookupRequest, ProfileQuery, RebuildRequest, TimelineQuery,
};
use acquaint_api::{NdjsonStream, ReadOptions, Service, ServiceError};
use acquaint_client::Client;
use acquaint_http::Options;
use acquaint_node::NodeService;
use futures::TryStreamExt;
use serde::Serialize;

use crate::Surface;
use crate::profiles::with_ada;

/// The node as a service for the holder of a token.
pub(crate) fn in_process(surface: &Surface, token: &str) -> NodeService {
    let caller = surface.node.authenticate_token(token).unwrap();
    NodeService::new(Arc::clone(&surface.node), caller)
}

/// The same service over HTTP.
pub(crate) async fn over_http(surface: &Surface, token: &str) -> Client {
    let address = format!("http://{}", surface.listen(Options::default()).await);
    Client::new(&address).unwrap().with_token(Some(token.to_owned()))
}

/// The body or the error of an answer as JSON.
fn text<T: Serialize>(answer: Result<T, ServiceError>) -> String {
    match answer {
        Ok(body) => serde_json::to_string(&body).unwrap(),
        Err(error) => serde_json::to_string(&error.detail()).unwrap(),
    }
}

async fn lines(stream: Result<NdjsonStream, ServiceError>) -> Result<String, ServiceError> {
    let chunks: Vec<_> = stream?.try_collect().await?;
    Ok(String::from_utf8(chunks.concat()).unwrap())
}

/// Calls every kind of use case, with valid and invalid requests.
async fn answers(service: &dyn Service) -> Vec<String> {
    let at = ReadOptions::default();
    let profile = ProfileQuery {
        fields: vec!["traits".to_owned()],
        verbose: true,
        interactions: 1,
        ..ProfileQuery::default()
    };
    let unknown_field =
        ProfileQuery { fields: vec!["shoes".to_owned()], ..ProfileQuery::default() };
    let lookup = LookupRequest {
        keys: vec!["user_id:u-1".to_owned(), "user_id:nobody".to_owned()],
        ..LookupRequest::default()
    };
    let page = TimelineQuery { limit: Some(1), ..TimelineQuery::default() };
    let no_page = TimelineQuery { limit: Some(0), ..TimelineQuery::default() };
    let fact = FactRequest {
        statement: FactStatement::Block { key: "nonsense".to_owned() },
        author: "ops".to_owned(),
        reason: "a test".to_owned(),
    };
    let later =
        AuditQuery { from: Some("2999-01-01T00:00:00Z".to_owned()), ..AuditQuery::default() };
    let address = AdmitBody { peer_address: String::new(), http_address: String::new() };
    let message = r#"{"type": "track", "userId": "u-1", "messageId": "m-2", "event": "Again"}"#;
    let report = service.ingest(&[message, "[]"]).await;
    // The counts differ, since the second service sends the same messages again.
    let sources = service.sources().await;
    let sources = sources.map(|body| body.sources.into_iter().map(|source| source.name));
    let sources = sources.map(Iterator::collect::<Vec<_>>);
    vec![
        text(report.map(|report| report.verdicts)),
        text(service.profile("user_id:u-1", &profile).await),
        text(service.profile("user_id:u-1", &unknown_field).await),
        text(service.profile("nonsense", &ProfileQuery::default()).await),
        text(service.profiles(&lookup).await),
        text(service.timeline("user_id:u-1", &page).await),
        text(service.timeline("user_id:u-1", &no_page).await),
        text(service.identifiers("email:ada+shop@example.com", &at).await),
        text(service.graph("user_id:u-1", &at).await),
        text(service.explain("user_id:u-1", "phone:+14155552671", &at).await),
        text(sources),
        text(service.facts(&at).await),
        text(service.state_fact(&fact).await),
        text(service.undo_fact("nothing").await),
        text(service.changes(&ChangesQuery::default()).await.map(|page| page.changes)),
        text(service.changes(&ChangesQuery { limit: Some(0), ..ChangesQuery::default() }).await),
        text(service.webhooks().await),
        text(
            service
                .create_webhook(&NewWebhookBody { url: "shop".to_owned(), segments: Vec::new() })
                .await,
        ),
        text(service.rotate_webhook("x", &RotateKeyBody { overlap_seconds: 0 }).await),
        text(service.replay_webhook("x").await),
        text(service.webhook_deliveries("x").await),
        text(service.test_webhook("x").await),
        text(service.doctor().await),
        text(service.rules().await),
        text(service.rules_text(1).await),
        text(service.switch_rules(7).await),
        text(service.cancel_rules(7).await),
        text(service.rebuild_identity(&RebuildRequest { cursor: Some("x".to_owned()) }).await),
        text(service.privacy_policy().await),
        text(service.set_privacy_policy(&PolicyRequest { policy: "fields".to_owned() }).await),
        text(lines(service.export(&at).await).await),
        text(lines(service.evidence().await).await),
        text(lines(service.audit(&later).await).await),
        text(service.admit_node(&address).await),
        text(service.promote_node(9).await),
        text(service.transfer_leader("registry", &TransferBody { to: 9 }).await),
        text(service.set_quotas("shop", &QuotasBody::default()).await),
        text(service.set_quotas("nobody", &QuotasBody::default()).await),
        text(service.workspaces().await.map(|body| body.workspaces.len())),
    ]
}

#[tokio::test]
async fn the_node_and_the_client_agree() {
    let surface = with_ada().await;
    for token in ["token-of-all-scopes", "token-that-reads"] {
        let in_process = answers(&in_process(&surface, token)).await;
        let over_http = answers(&over_http(&surface, token).await).await;
        for (number, (left, right)) in in_process.iter().zip(&over_http).enumerate() {
            assert_eq!(left, right, "answer {number} for {token}");
        }
    }
}
