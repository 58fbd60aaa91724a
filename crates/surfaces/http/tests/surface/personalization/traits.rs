//! The time until which a response holds, and computed traits for pages.

use acquaint_profile::Timestamp;
use serde_json::{Value, json};

use super::shop;
use crate::disclosure::{from_now, track};
use crate::{BASIC, TOKEN};

const HOUR: i64 = 3_600_000;

fn at(time: Timestamp, mut message: Value) -> Value {
    message["timestamp"] = time.to_string().into();
    message
}

#[tokio::test]
async fn a_response_names_the_first_instant_at_which_time_changes_it() {
    let (surface, viewed) = (shop().await, from_now(-HOUR));
    surface.define_views("3h").await;
    surface.batch(BASIC, &[at(viewed, track("ada", "Product Viewed", json!({})))]).await;
    let until = async |path: &str| {
        surface.strong(TOKEN, &format!("user_id:ada{path}")).await["validUntil"].take()
    };
    let leaves = Timestamp(viewed.0 + 3 * HOUR).to_string();
    for path in [
        "/preferences?segments=true",
        "/preferences?computed=views&topic=size",
        "?fields=segments",
        "?fields=computed",
    ] {
        assert_eq!(until(path).await, leaves, "{path}");
    }
    assert_eq!(until("/preferences?segments=false").await, Value::Null);
    let batch = json!({"keys": ["user_id:ada", "user_id:nobody"], "fields": ["preferences", "segments"], "topic": "size"});
    let answers = surface.done("POST /v1/profiles/lookup", batch).await["answers"].take();
    assert_eq!(answers[0]["profile"]["validUntil"], leaves);
    assert_eq!(
        (&answers[0]["profile"]["link"], answers[1].get("profile")),
        (&json!("server"), None)
    );

    let ends = from_now(HOUR).to_string();
    let size = json!({"value": "m", "expiresAt": ends});
    surface.done("PUT /v1/profiles/user_id:ada/preferences/size", size).await;
    assert_eq!(until("/preferences?segments=false").await, ends);
    assert_eq!(until("/preferences?segments=true").await, ends);

    // A purpose learns nothing of the preference that it does not see.
    let policy = "[purpose.ads]\nfields = [\"consents\", \"interactions\"]";
    surface.done("PUT /v1/privacy", json!({"policy": policy})).await;
    assert_eq!(until("/preferences?segments=true&purpose=ads").await, leaves);
}

#[tokio::test]
async fn traits_are_selected_by_name_and_read_the_campaign() {
    let surface = shop().await;
    let visit = |hours: i64, campaign: &str| {
        let context =
            json!({"campaign": {"name": campaign}, "page": {"path": "/tents"}, "ip": "192.0.2.1"});
        at(from_now(-hours * HOUR), json!({"type": "page", "userId": "ada", "context": context}))
    };
    surface.batch(BASIC, &[visit(9, "spring"), visit(2, "summer")]).await;
    let define = async |name: &str, op: &str, property: &str| {
        let definition = json!({"of": {"did": "page"}, "op": op, "property": property});
        surface.done(&format!("PUT /v1/computed-traits/{name}"), definition).await["warnings"]
            .take()
    };
    assert_eq!(define("campaign", "first", "context.campaign.name").await, Value::Null);
    assert_eq!(define("path", "last", "context.page.path").await, Value::Null);
    for wrong in ["utm_campaign", "campaign.name"] {
        let warning = format!(
            "no customer has the property `{wrong}`; the nearest name is `context.campaign.name`"
        );
        assert_eq!(define("wrong", "first", wrong).await, json!([warning]));
    }
    let of_ip = define("ip", "last", "context.ip").await;
    assert!(of_ip[0].as_str().unwrap().starts_with("no customer has the property"), "{of_ip}");
    let of_texts = define("wrong", "sum", "context.page.path").await;
    assert!(of_texts[0].as_str().unwrap().starts_with("no customer has a value"), "{of_texts}");

    let both = json!({"campaign": "spring", "path": "/tents"});
    for path in ["/preferences?computed=campaign,path", "?fields=computed.campaign,computed.path"] {
        assert_eq!(surface.strong(TOKEN, &format!("user_id:ada{path}")).await["computed"], both);
    }
    let unknown = surface.get("/v1/profiles/user_id:ada/preferences?computed=campain").await;
    assert!(unknown.status == 400 && unknown.text.contains("`campain`"), "{unknown:?}");

    // The timeline of this purpose has no context.
    let policy = "[purpose.ads]\nfields = [\"identifiers\", \"interactions\"]";
    surface.done("PUT /v1/privacy", json!({"policy": policy})).await;
    let hidden = surface.strong(TOKEN, "user_id:ada?fields=computed.campaign&purpose=ads").await;
    assert_eq!(
        (&hidden["computed"], &hidden["withheld"][0]["field"]),
        (&json!({}), &json!("computed"))
    );
}

#[tokio::test]
async fn a_purchase_takes_its_product_out_of_a_trait_and_its_segment() {
    let surface = shop().await;
    let of = json!({"did": "Product Viewed", "unless": {"did": "Order Completed"}});
    let wanted = json!({"of": of, "op": "recent", "property": "product_id"});
    surface.done("PUT /v1/computed-traits/wanted", wanted).await;
    surface
        .done("PUT /v1/segments/undecided", json!({"when": {"computed": "wanted", "exists": true}}))
        .await;
    let order = json!({"order_id": "A-1", "total": 90, "products": [{"product_id": "tent"}]});
    for (message, members) in [
        (track("ada", "Product Viewed", json!({"product_id": "tent"})), 1),
        (track("ada", "Order Completed", order), 0),
        (track("ada", "Order Cancelled", json!({"order_id": "A-1"})), 1),
    ] {
        surface.batch(BASIC, &[message]).await;
        let own = surface.strong(TOKEN, "user_id:ada/preferences?computed=true").await;
        assert_eq!(own["computed"]["wanted"], json!(vec!["tent"; members]));
        assert_eq!(
            surface.get("/v1/segments/undecided?consistency=strong").await.json()["total"],
            members
        );
    }
}
