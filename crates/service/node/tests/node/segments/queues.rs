//! Queues follow the data, agree with conditions and measures, and obey purposes.

use acquaint_api::experience::{QueueName, QueuesQuery};
use acquaint_api::{ErrorCode, Service};
use acquaint_node::{NodeService, Timestamp};
use serde_json::{Value, json};

use super::{AT, HOUR, Shop, consent, event, now, typed};
use crate::support::caller;

const DAY: i64 = 24 * HOUR;

fn did(user: &str, days_ago: i64, name: &str, mut properties: Value) -> Value {
    properties["text"] = user.into();
    event(user, name, now() - days_ago * DAY, properties)
}

fn scored(user: &str, days_ago: i64, score: u8) -> Value {
    did(user, days_ago, "Survey Answered", json!({"survey": "nps", "score": score}))
}

/// The texts of a queue, read in pages of one. Its size must be that of its condition.
pub(super) async fn texts(service: &NodeService, name: QueueName) -> String {
    let mut query = QueuesQuery { name: Some(name), limit: Some(1), page: None };
    let mut texts = Vec::new();
    let size = loop {
        let page = service.queues(&query, AT).await.unwrap();
        if page.building.is_some() {
            continue;
        }
        texts.extend(page.entries.into_iter().map(|entry| entry.text.unwrap()));
        query.page = page.next;
        if query.page.is_none() {
            break page.queues[name as usize].customers;
        }
    };
    let when = match name {
        QueueName::Waiting => json!({"measure": "waiting_cases", "at_least": 1}),
        QueueName::Overdue => json!({"measure": "overdue_promises", "at_least": 1}),
        QueueName::Detractors => json!({"measure": "unanswered_detractor", "is": true}),
    };
    let members = service.preview_segment(&typed(json!({"when": when})), AT).await.unwrap();
    assert_eq!([size, members.total], [texts.len() as u64; 2], "{texts:?}");
    texts.join(" ")
}

#[tokio::test(flavor = "multi_thread")]
async fn an_older_task_between_two_pages_hides_no_customer() {
    let shop = Shop::new().await;
    let ticket = |user, days: i64| did(user, days, "Ticket Opened", json!({"ticket_id": days}));
    shop.send(&[ticket("ann", 9), ticket("bob", 8), ticket("cy", 7)]).await;
    shop.settle().await;
    let read = async |page: Option<String>| {
        let query = QueuesQuery { name: Some(QueueName::Waiting), limit: Some(1), page };
        let mut body = shop.service.queues(&query, AT).await.unwrap();
        (body.entries.remove(0).text.unwrap(), body.next)
    };
    let (first, after_first) = read(None).await;
    // A node that cannot tell who was shown begins again.
    let foreign = format!("{}.1", after_first.as_ref().unwrap().rsplit_once('.').unwrap().0);
    assert_eq!(read(Some(foreign)).await.0, "ann");

    shop.send(&[ticket("cy", 20)]).await;
    shop.settle().await;
    let (second, after_second) = read(after_first).await;
    let (third, end) = read(after_second).await;
    assert_eq!([first, second, third], ["ann", "cy", "bob"]);
    assert_eq!(end, None);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn queues_follow_replies_merges_erasures_and_the_clock() {
    let shop = Shop::new().await;
    let tomorrow = Timestamp(now() + DAY).to_string();
    shop.send(&[
        did("chat", 29, "Chat Message Received", json!({})),
        did("lapsed", 40, "Chat Message Received", json!({})),
        did("ticket", 50, "Ticket Opened", json!({})),
        did("soon", 3, "Promise Made", json!({"due_at": tomorrow})),
        did("late", 3, "Promise Made", json!({"due_at": "2020-01-01"})),
        scored("noted", 9, 0),
        did("noted", 10, "Email Sent", json!({})),
        did("noted", 8, "Note Added", json!({})),
        did("noted", 8, "Chat Message Sent", json!({"from": "bot"})),
        did("noted", 8, "Email Sent", json!({"campaign": "sale"})),
        scored("sad", 7, 6),
        scored("answered", 7, 1),
        did("answered", 6, "Email Sent", json!({})),
        scored("addressed", 7, 1),
        did("addressed", 6, "Feedback Addressed", json!({})),
        scored("happy", 7, 1),
        scored("happy", 2, 9),
    ])
    .await;
    assert_eq!(texts(&shop.service, QueueName::Waiting).await, "ticket chat");
    assert_eq!(texts(&shop.service, QueueName::Overdue).await, "late");
    assert_eq!(texts(&shop.service, QueueName::Detractors).await, "noted sad");
    let sizes = shop.service.queues(&QueuesQuery::default(), AT).await.unwrap().queues;
    let measure = shop.service.measure("waiting", &typed(json!({"within": "90d"})), AT).await;
    assert_eq!((sizes[0].tasks, sizes[0].lapsed, measure.unwrap().n), (2, 1, 3));

    let link = shop.link("sad", "answered").await.unwrap();
    assert_eq!(texts(&shop.service, QueueName::Detractors).await, "noted");
    shop.service.undo_fact(&link).await.unwrap();
    shop.erase(&["noted"]).await;
    assert_eq!(texts(&shop.service, QueueName::Detractors).await, "sad");

    let shop = shop.restart(|folder| std::fs::remove_dir_all(folder).unwrap()).await;
    shop.settle().await;
    assert_eq!(texts(&shop.service, QueueName::Waiting).await, "ticket chat");
    shop.node.segments.simulate_time(Timestamp(now() + 3 * DAY));
    assert_eq!(texts(&shop.service, QueueName::Waiting).await, "ticket");
    assert_eq!(texts(&shop.service, QueueName::Overdue).await, "late soon");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_waits_again_with_the_words_after_the_reply() {
    let shop = Shop::new().await;
    let step = |user, days_ago: i64, name, from, text| {
        let properties = json!({"conversation_id": user, "from": from, "text": text});
        event(user, name, now() - days_ago * DAY, properties)
    };
    for (user, opening, name, last) in [
        ("ada", "Ticket Opened", "Ticket Replied", "K2"),
        ("bob", "Chat Message", "Chat Message", "K3"),
        ("cy", "Chat Message", "Chat Message", "Thanks!"),
    ] {
        let days_ago = if user == "ada" { 6 } else { 5 };
        shop.send(&[
            step(user, 50, opening, "customer", "It is loud"),
            step(user, 49, name, "agent", "Which model?"),
            step(user, days_ago, name, "customer", last),
        ])
        .await;
    }
    assert_eq!(texts(&shop.service, QueueName::Waiting).await, "K2 K3");
    shop.send(&[step("ada", 1, "Ticket Replied", "agent", "It is a fan")]).await;
    assert_eq!(texts(&shop.service, QueueName::Waiting).await, "K3");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_purpose_limits_the_queues_and_their_customers() {
    let shop = Shop::new().await;
    let policy = "[purpose.care]\nconsent = 'mail'\nfields = ['identifiers', 'interactions']";
    shop.service.set_privacy_policy(&typed(json!({"policy": policy}))).await.unwrap();
    let ticket = |user, days_ago| did(user, days_ago, "Ticket Opened", json!({}));
    shop.send(&[ticket("ada", 3), ticket("bob", 2), ticket("cy", 1), consent("bob")]).await;
    let care = caller(&shop.node).for_purpose(Some("care")).unwrap();
    let care = NodeService::new(shop.node.clone(), care);
    assert_eq!(texts(&care, QueueName::Waiting).await, "bob");
    assert_eq!(care.queues(&QueuesQuery::default(), AT).await.unwrap().queues.len(), 2);

    let first = shop.service.queues(&typed(json!({"name": "waiting", "limit": 1})), AT).await;
    for (query, code) in [
        (json!({"name": "detractors"}), ErrorCode::Forbidden),
        (json!({"name": "overdue", "page": first.unwrap().next}), ErrorCode::InvalidToken),
        (json!({"name": "overdue", "limit": 101}), ErrorCode::InvalidRequest),
    ] {
        assert_eq!(care.queues(&typed(query), AT).await.unwrap_err().code(), code);
    }
    shop.node.shutdown().await;
}
