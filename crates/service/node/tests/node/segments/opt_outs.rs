//! A message that reads like an opt-out is marked and queued until somebody deals with it.

use acquaint_api::context::ContextQuery;
use acquaint_api::experience::OptOutsQuery;
use acquaint_api::story::{OPT_OUT_DETAIL, OPT_OUT_REVIEW_ID, StoryQuery};
use acquaint_api::{ErrorCode, Service};
use acquaint_node::NodeService;
use serde_json::{Value, json};

use super::{AT, HOUR, Shop, event, now, typed};
use crate::support::caller;

fn wrote(user: &str, hours_ago: i64, text: &str) -> Value {
    event(user, "Chat Message Received", now() - hours_ago * HOUR, json!({"text": text}))
}

/// The texts of the queue, read in pages of one.
async fn queue(service: &NodeService) -> Vec<String> {
    let (mut query, mut texts) = (typed::<OptOutsQuery>(json!({"limit": 1})), Vec::new());
    loop {
        let page = service.opt_outs(&query, AT).await.unwrap();
        if page.building.is_some() {
            continue;
        }
        texts.extend(page.entries.into_iter().map(|entry| entry.text));
        query.page = page.next;
        if query.page.is_none() {
            assert_eq!(page.customers, texts.len() as u64);
            return texts;
        }
    }
}

/// Whether the conversation has the mark. The context must agree.
async fn is_marked(service: &NodeService, user: &str) -> bool {
    let key = format!("user_id:{user}");
    let page = service.conversations(&key, &StoryQuery::default()).await.unwrap();
    let is_marked = page.conversations.iter().any(|one| one.details.contains_key(OPT_OUT_DETAIL));
    let query = ContextQuery { budget: Some(200), ..ContextQuery::default() };
    let card = acquaint_context::context(service, &key, &query, jiff::Timestamp::now()).await;
    let card = card.unwrap().text.unwrap();
    assert_eq!(card.contains(OPT_OUT_DETAIL), is_marked, "{card}");
    is_marked
}

#[tokio::test(flavor = "multi_thread")]
async fn an_opt_out_waits_for_a_decision_or_a_review() {
    let shop = Shop::new().await;
    let reply = json!({"from": "agent", "text": "Sorry"});
    shop.send(&[
        wrote("ada", 3, "Hello. Please stop texting me"),
        event("ada", "Chat Message Sent", now() - 2 * HOUR, reply),
        wrote("bob", 2, "Unsubscribe"),
        wrote("cy", 1, "Can the driver stop here?"),
    ])
    .await;
    assert_eq!(queue(&shop.service).await, ["Please stop texting me", "Unsubscribe"]);
    assert!(is_marked(&shop.service, "ada").await && !is_marked(&shop.service, "cy").await);

    let policy = "[purpose.care]\nfields = ['identifiers', 'interactions', 'surveys']";
    shop.service.set_privacy_policy(&typed(json!({"policy": policy}))).await.unwrap();
    let care = caller(&shop.node).for_purpose(Some("care")).unwrap();
    let care = NodeService::new(shop.node.clone(), care);
    let hidden = care.opt_outs(&OptOutsQuery::default(), AT).await.unwrap_err();
    assert_eq!(hidden.code(), ErrorCode::Forbidden);
    assert!(!is_marked(&care, "ada").await);

    let refusal = json!({"purpose": "sms_marketing", "granted": false});
    shop.send(&[event("ada", "Consent Updated", now(), refusal)]).await;
    assert_eq!(queue(&shop.service).await, ["Unsubscribe"]);
    assert!(!is_marked(&shop.service, "ada").await && is_marked(&shop.service, "bob").await);

    let note = json!({"id": OPT_OUT_REVIEW_ID, "text": "He means the paid plan"});
    let note = acquaint_context::statement("Note Added", note);
    assert!(shop.service.state("user_id:bob", &note).await.unwrap().effective);
    assert_eq!(queue(&shop.service).await, [""; 0]);
    assert!(!is_marked(&shop.service, "bob").await);
    shop.node.shutdown().await;
}
