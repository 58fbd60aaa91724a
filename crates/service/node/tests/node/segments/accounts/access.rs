//! Joining is no way to read.

use std::sync::Arc;

use acquaint_access::{Caller, Scope};
use acquaint_api::{ErrorCode, Service};
use acquaint_identity::Trust;
use acquaint_node::NodeService;
use futures::TryStreamExt;
use serde_json::{Value, json};

use super::super::{AT, Shop, consent, event, now, typed};
use super::{account, card, group, own, removal};
use crate::support::caller;

#[tokio::test(flavor = "multi_thread")]
async fn a_public_key_neither_changes_nor_reveals_an_account() {
    let shop = Shop::with_acme().await;
    shop.watch("enterprise").await;
    shop.watch("own").await;
    let claimed = json!({"when": {"group": "plan", "is": "own", "claims": true}});
    shop.put("claimed", claimed).await.unwrap();
    let before = account(&shop.service, "acme").await;
    for (trust, intruder) in [(Trust::Public, "eve"), (Trust::Verified, "mallory")] {
        let messages = [
            group(intruder, "acme", now(), json!({"plan": "own"})),
            group(intruder, "invented", now(), json!({})),
            group("annabel", "acme", now(), json!({"plan": "own"})),
            removal("bobby-7", "acme", now()),
            event("annabel", "Ticket Opened", now(), json!({"subject": "Refund everything"})),
            event("annabel", "Order Completed", now(), json!({"order_id": "x", "total": 9})),
            event("bobby-7", "Survey Answered", now(), json!({"survey": "nps", "score": 10})),
        ];
        shop.send_as("web", trust, &messages).await;
        assert_eq!(account(&shop.service, "acme").await, before);
        assert_eq!(account(&shop.service, "invented").await, Value::Null);
        let profile = own(&shop.service, intruder).await;
        assert_eq!(json!([profile["accounts"], profile["segments"]]), json!([[], ["claimed"]]));
        let text = card(&shop.service, intruder).await;
        assert!(text.contains("unverified company or group: acme, plan own"), "{text}");
        assert!(!text.contains("Bob") && !text.contains("enterprise"), "{text}");

        let (reader, id) = (caller(&shop.node), format!("user_id:{intruder}"));
        let links = shop.node.query.profile_api(&reader, &id, "links", Default::default());
        let links = serde_json::to_string(&links.await.unwrap()).unwrap();
        assert!(links.contains("invented") && !links.contains("acme"), "{links}");
    }
    assert_eq!(own(&shop.service, "annabel").await["segments"], json!(["enterprise"]));
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn purposes_masks_and_subject_access_hide_the_others() {
    let shop = Shop::with_acme().await;
    let export = shop.service.export_subject("user_id:annabel", Default::default()).await;
    let export = export.unwrap().try_collect::<Vec<_>>().await.unwrap().concat();
    let export = String::from_utf8(export).unwrap();
    assert!(export.contains("Acme"), "{export}");
    for hidden in ["enterprise", "Bob", "outage", &shop.id("bobby-7").await] {
        assert!(!export.contains(hidden), "{hidden} in {export}");
    }

    let policy = "[purpose.ads]\nconsent = \"mail\"\nfields = [\"groups\", \"traits\", \"orders\"]\n\
        [purpose.plans]\nfields = [\"groups\"]\n[purpose.names]\nfields = [\"traits\"]\n";
    shop.service.set_privacy_policy(&typed(json!({"policy": policy}))).await.unwrap();
    let reader = |caller| NodeService::new(shop.node.clone(), caller);
    let [ads, plans, names] = ["ads", "plans", "names"]
        .map(|purpose| reader(caller(&shop.node).for_purpose(Some(purpose)).unwrap()));
    assert_eq!(account(&ads, "acme").await, Value::Null);
    shop.send(&[consent("annabel")]).await;
    let acme = account(&ads, "acme").await;
    assert_eq!(json!([acme["memberCount"], acme["orders"]["EUR"]["orders"]]), json!([1, 1]));
    for service in [&ads, &plans] {
        let shown =
            format!("{} {}", account(service, "acme").await, card(service, "annabel").await);
        assert!(shown.contains("plan enterprise"), "{shown}");
        for hidden in ["Bob", "bobby", "outage", "42.00", "detractors"] {
            assert!(!shown.contains(hidden), "{hidden} in {shown}");
        }
    }
    let refusal = names.accounts(&Default::default(), AT).await.unwrap_err();
    assert_eq!(refusal.code(), ErrorCode::Forbidden);
    assert!(!card(&names, "annabel").await.contains("Acme"));

    shop.send(&[group("annabel", "bob@acme.example", now(), json!({"owner": "bobby-7"}))]).await;
    let scopes = Arc::new([Scope::ProfilesMasked].into());
    let masked = reader(Caller { scopes, ..caller(&shop.node) });
    let list =
        async |service: &NodeService, query| service.accounts(&typed(query), AT).await.unwrap();
    shop.send(&[event("bobby-7", "Ticket Opened", now(), json!({"subject": "Unlock annabel"}))])
        .await;
    let text = card(&masked, "annabel").await;
    assert!(text.contains("Unlock a*") && !text.contains("annabel"), "{text}");
    let first = list(&masked, json!({"limit": 1})).await;
    let second = list(&masked, json!({"page": first.next})).await;
    let shown = account(&masked, &second.accounts[0].id).await.to_string();
    assert!(shown.contains("Ann Lee") && !shown.contains("bob"), "{shown}");
    assert_eq!(list(&masked, json!({"q": "bobby"})).await.accounts.len(), 0);
    assert_eq!(list(&shop.service, json!({"q": "BOBBY example"})).await.accounts.len(), 1);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_profile_api_has_accounts() {
    let shop = Shop::with_acme().await;
    let read = async |resource, asked| {
        let reader = caller(&shop.node);
        let answer = shop.node.query.account_api(&reader, "group_id:acme", resource, typed(asked));
        serde_json::to_string(&answer.await.unwrap()).unwrap().parse::<Value>().unwrap()
    };
    let traits = read("traits", json!({"include": "plan"})).await;
    assert_eq!(traits["traits"], json!({"plan": "enterprise"}));
    let first = read("links", json!({"limit": 1})).await;
    let second = read("links", json!({"next": first["cursor"]["next"]})).await;
    let mut users = [&first, &second].map(|page| page["data"][0]["external_ids"][0]["id"].as_str());
    users.sort();
    assert_eq!(users, [Some("annabel"), Some("bobby-7")]);
    shop.node.shutdown().await;
}
