//! Each order, matter and answer belongs to one account at most.

use acquaint_access::Caller;
use acquaint_api::Service;
use acquaint_identity::Trust;
use acquaint_node::NodeService;
use serde_json::{Value, json};

use super::super::{HOUR, Shop, event, now, typed};
use super::{account, card, group, removal};
use crate::support::caller;

fn ago(hours: i64) -> i64 {
    now() - hours * HOUR
}

fn naming(id: &str, mut message: Value) -> Value {
    message["context"] = json!({"groupId": id});
    message
}

/// An order whose id is its amount.
fn order(user: &str, time: i64, total: i64) -> Value {
    event(user, "Order Completed", time, json!({"order_id": total, "total": total}))
}

fn ticket(user: &str, time: i64, subject: &str) -> Value {
    event(user, "Ticket Opened", time, json!({"ticket_id": subject, "subject": subject}))
}

/// The revenue, the number of open matters, the listed subjects and the NPS.
async fn figures(service: &NodeService, id: &str) -> Value {
    let found = account(service, id).await;
    let members = found["members"].as_array().unwrap().iter();
    let matters = members.flat_map(|one| one["openMatters"].as_array().unwrap());
    let mut subjects = Vec::from_iter(matters.map(|one| one["subject"].as_str()));
    subjects.sort();
    json!([
        found["orders"]["XXX"]["revenue"],
        found["openMatters"],
        subjects,
        found["nps"]["score"]
    ])
}

/// Tom works at Acme, and Una at Globex.
async fn two_companies() -> Shop {
    let shop = Shop::new().await;
    shop.send(&[
        group("tom", "acme", ago(99), json!({})),
        group("una", "globex", ago(99), json!({})),
    ])
    .await;
    shop
}

#[tokio::test(flavor = "multi_thread")]
async fn a_consultants_orders_and_tickets_belong_to_the_account_that_they_name() {
    let mut shop = two_companies().await;
    let step = |name, properties| event("ida", name, ago(2), properties);
    let mut at_top = order("ida", ago(3), 4);
    at_top["groupId"] = "acme".into();
    shop.send(&[
        group("ida", "acme", ago(9), json!({})),
        group("ida", "globex", ago(9), json!({})),
        naming("globex", order("ida", ago(3), 1)),
        order("ida", ago(3), 2),
        step("Order Shipped", json!({"order_id": 2, "companyId": "globex"})),
        at_top,
        order("ida", ago(3), 8),
        step("Order Refunded", json!({"order_id": 4, "total": 3})),
        naming("acme", ticket("ida", ago(3), "merger")),
        step("Ticket Updated", json!({"ticket_id": "merger", "accountId": "globex"})),
        step("Promise Made", json!({"ticket_id": "merger", "what": "quote"})),
        step("Survey Answered", json!({"ticket_id": "merger", "survey": "nps", "score": 1})),
        ticket("ida", ago(3), "private"),
    ])
    .await;
    let claims = [
        naming("acme", event("ida", "Ticket Updated", ago(1), json!({"ticket_id": "merger"}))),
        naming("acme", ticket("ida", ago(4), "private")),
        naming("acme", order("ida", ago(1), 1)),
        naming("acme", order("ida", ago(4), 8)),
    ];
    shop.send_as("web", Trust::Public, &claims).await;
    for _ in 0..2 {
        assert_eq!(figures(&shop.service, "acme").await, json!(["4.00", 0, [], null]));
        assert_eq!(account(&shop.service, "acme").await["orders"]["XXX"]["refunded"], "3.00");
        let globex = json!(["3.00", 2, ["merger", "quote"], -100]);
        assert_eq!(figures(&shop.service, "globex").await, globex);
        let (tom, una) = (card(&shop.service, "tom").await, card(&shop.service, "una").await);
        assert!(una.contains("merger") && !tom.contains("merger"), "{tom} {una}");
        assert!(!format!("{tom} {una}").contains("private"), "{tom} {una}");
        shop = shop.restart(|folder| std::fs::remove_dir_all(folder).unwrap()).await;
        shop.settle().await;
    }

    // This purpose hides the step that has moved the ticket.
    let policy =
        "[purpose.desk]\nfields = [\"groups\", \"interactions\"]\nevents = [\"Ticket Opened\"]";
    shop.service.set_privacy_policy(&typed(json!({"policy": policy}))).await.unwrap();
    let desk: Caller = caller(&shop.node).for_purpose(Some("desk")).unwrap();
    let desk = NodeService::new(shop.node.clone(), desk);
    assert_eq!(figures(&desk, "acme").await[2], json!([]));
    assert_eq!(figures(&desk, "globex").await[2], json!(["merger"]));
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_names_no_account_stays_with_the_only_one_of_its_time() {
    let shop = two_companies().await;
    let joined = ago(8);
    shop.send(&[
        order("ida", ago(9), 1),
        group("ida", "acme", joined, json!({})),
        order("ida", joined, 2),
        ticket("ida", ago(7), "old"),
        group("ida", "globex", ago(6), json!({})),
        order("ida", ago(5), 4),
        removal("ida", "acme", ago(4)),
        order("ida", ago(3), 8),
        ticket("ida", ago(3), "new"),
        event("ida", "Ticket Replied", ago(2), json!({"ticket_id": "old"})),
        naming("acme", order("ida", ago(2), 16)),
        // He is a member of nothing, and Initech does not exist yet.
        naming("acme", order("joe", ago(2), 32)),
        naming("initech", order("joe", ago(2), 64)),
    ])
    .await;
    assert_eq!(figures(&shop.service, "acme").await, json!(["50.00", 1, [], null]));
    assert_eq!(figures(&shop.service, "globex").await, json!(["8.00", 1, ["new"], null]));
    assert_eq!(account(&shop.service, "initech").await, Value::Null);

    // A claimed order does not move a refund from before the joining.
    let refund = json!({"order_id": 128, "total": 5});
    shop.send(&[event("ida", "Order Refunded", ago(9), refund)]).await;
    shop.send_as("web", Trust::Public, &[order("ida", ago(3), 128)]).await;
    assert_eq!(account(&shop.service, "globex").await["orders"]["XXX"]["refunds"], 0);

    let back = [group("ida", "acme", ago(1), json!({})), group("eva", "initech", now(), json!({}))];
    shop.send(&back).await;
    assert_eq!(figures(&shop.service, "acme").await, json!(["50.00", 1, ["old"], null]));
    assert_eq!(figures(&shop.service, "initech").await[0], "64.00");
    shop.erase(&["joe"]).await;
    assert_eq!(figures(&shop.service, "acme").await[0], "18.00");
    assert_eq!(figures(&shop.service, "initech").await[0], Value::Null);
    shop.node.shutdown().await;
}
