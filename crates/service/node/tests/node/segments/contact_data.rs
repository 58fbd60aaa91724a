//! No trait or list gives an identifier that the customer no longer has.

use acquaint_api::Service;
use acquaint_node::Timestamp;
use serde_json::{Value, json};

use super::super::support::{caller, lookup};
use super::{AT, HOUR, Shop, identify, now, typed};

fn hours_ago(hours: i64, mut message: Value) -> Value {
    message["timestamp"] = json!(Timestamp(now() - hours * HOUR).to_string());
    message
}

impl Shop {
    /// The login and the address of each customer for whom a condition holds.
    async fn listed_contacts(&self, when: Value) -> Value {
        self.settle().await;
        let request = typed(json!({"when": when}));
        let members = self.service.preview_segment(&request, AT).await.unwrap().members;
        let mut found = Vec::from_iter(members.into_iter().map(|one| (one.user_id, one.email)));
        found.sort();
        json!(found)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_separated_address_leaves_the_traits_until_the_undo() {
    let shop = Shop::new().await;
    let changed = json!({"email": "Vic@post.example", "phone": "(202) 555-0141", "tier": "gold"});
    shop.send(&[
        // An address that is replaced on its only day would not be hers.
        hours_ago(48, identify("uma", json!({"email": "uma@post.example"}))),
        hours_ago(1, identify("uma", changed)),
    ])
    .await;
    let contacts = async || {
        shop.settle().await;
        let traits = json!(lookup(&shop.node, "user_id:uma").await.unwrap().traits);
        json!([traits["email"], traits["phone"]])
    };
    let mut facts = Vec::new();
    for mut fact in [
        json!({"kind": "split", "key": "email:vic@post.example"}),
        json!({"kind": "split", "key": "phone:+12025550141"}),
    ] {
        fact["author"] = json!("test");
        fact["reason"] = json!("another person");
        facts.push(shop.service.state_fact(&typed(fact)).await.unwrap().id);
    }
    assert_eq!(contacts().await, json!(["uma@post.example", null]));
    let listed = shop.listed_contacts(json!({"trait": "tier", "is": "gold"})).await;
    assert_eq!(listed, json!([["uma", "uma@post.example"]]));

    for fact in facts {
        shop.node.undo_fact(&caller(&shop.node), &fact).await.unwrap();
    }
    assert_eq!(contacts().await, json!(["Vic@post.example", "(202) 555-0141"]));
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_has_the_new_login_and_no_deleted_address() {
    let shop = Shop::new().await;
    let gold = || json!({"firstName": "Ada", "tier": "gold"});
    let alias = |old, new| json!({"type": "alias", "previousId": old, "userId": new});
    let mut messages = vec![
        hours_ago(2, identify("dora", json!({"tier": "gold", "email": "dora@post.example"}))),
        identify("dora", json!({"email": null})),
    ];
    // Neither the order of the values nor the last use tells which login is the new one.
    for (old, new) in [("a-1", "a-2"), ("b-2", "b-1"), ("c-1", "c-2"), ("d-2", "d-1")] {
        messages.push(hours_ago(72, alias(old, new)));
        messages.push(identify(if old < "c" { old } else { new }, gold()));
    }
    shop.send(&messages).await;
    let listed = shop.listed_contacts(json!({"trait": "tier", "is": "gold"})).await;
    let expected = ["a-2", "b-1", "c-2", "d-1", "dora"].map(|login| json!([login, null]));
    assert_eq!(listed, json!(expected));
    // A condition finds a standard trait in any spelling.
    let by_name = shop.listed_contacts(json!({"trait": "first_name", "is": "Ada"})).await;
    assert_eq!(by_name, json!(expected[..4]));
    shop.node.shutdown().await;
}
