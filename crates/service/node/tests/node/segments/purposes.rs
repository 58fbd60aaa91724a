//! Segments and measures show a caller nothing that it may not read.

use std::sync::Arc;

use acquaint_access::{Caller, Scope};
use acquaint_api::experience::ExperienceSettings;
use acquaint_api::{ErrorCode, ProfileQuery, Service};
use acquaint_node::NodeService;
use serde_json::json;

use super::{AT, Shop, consent, event, identify, now, typed};
use crate::support::caller;

#[tokio::test(flavor = "multi_thread")]
async fn purposes_and_masks_apply() {
    let shop = Shop::new().await;
    let policy = "[purpose.ads]\nconsent = \"mail\"\nfields = [\"traits.tier\", \"orders\"]\n";
    shop.service.set_privacy_policy(&typed(json!({"policy": policy}))).await.unwrap();
    for user in ["adalbert", "barnaby"] {
        shop.send(&[
            identify(
                user,
                json!({"tier": "gold", "name": "Secret", "email": format!("{user}@shop.example")}),
            ),
            event(
                user,
                "Survey Answered",
                now(),
                json!({"survey": "nps", "score": 2, "touchpoint": user}),
            ),
            event(user, "Order Completed", now(), json!({"order_id": user, "total": 9})),
            consent("adalbert"),
        ])
        .await;
    }
    let probe = json!({"when": {"trait": "email", "starts_with": "ada"}});
    shop.put("probe", probe.clone()).await.unwrap();
    shop.put("gold", json!({"when": {"trait": "tier", "is": "gold"}})).await.unwrap();
    shop.put("sad", json!({"when": {"measure": "nps.last", "at_most": 6}})).await.unwrap();
    shop.put("also_sad", json!({"when": {"in_segment": "sad"}})).await.unwrap();
    let ads =
        NodeService::new(shop.node.clone(), caller(&shop.node).for_purpose(Some("ads")).unwrap());
    let scopes = Arc::new([Scope::ProfilesMasked].into());
    let masked = NodeService::new(shop.node.clone(), Caller { scopes, ..caller(&shop.node) });

    let listed = ads.segments(AT).await.unwrap().segments;
    assert_eq!(listed.iter().map(|one| (&*one.name, one.total)).collect::<Vec<_>>(), [("gold", 1)]);
    let members = ads.members("gold", &Default::default(), AT).await.unwrap().members;
    let shown: Vec<_> =
        members.into_iter().map(|one| (one.id, one.name.or(one.email).or(one.user_id))).collect();
    assert_eq!(shown, [(shop.id("adalbert").await, None)]);
    assert_eq!(ads.measure("aov", &Default::default(), AT).await.unwrap().n, 1);
    assert_eq!(
        ads.transitions(&typed(json!({"cursor": "start"})), AT).await.unwrap().changes.len(),
        1
    );
    let fields = ["segments", "measures", "stage", "emotion"].map(String::from).into();
    let query = ProfileQuery { fields, ..Default::default() };
    let profile = ads.profile("user_id:adalbert", &query).await.unwrap();
    let measures = profile.measures.unwrap();
    assert_eq!((profile.segments.unwrap(), profile.stage), (vec!["gold".to_owned()], None));
    assert_eq!((measures.orders, measures.nps, measures.risk), (Some(1), None, None));
    let profile = ads.profile("user_id:barnaby", &query).await.unwrap();
    assert_eq!((profile.segments, profile.measures, profile.withheld.len()), (None, None, 4));
    let members = masked.members("gold", &Default::default(), AT).await.unwrap();
    assert!(members.total == 2 && !json!(members).to_string().contains("adalbert"), "{members:?}");

    let nps = masked.measure("nps", &typed(json!({"by": "touchpoint"})), AT).await.unwrap();
    assert_eq!((nps.n, nps.groups.len(), nps.hidden_groups), (2, 0, 2));
    let guess = typed(json!({"by": "touchpoint", "group": "adalbert"}));
    assert_eq!(masked.measure_customers("nps", &guess, AT).await.unwrap().total, 0);

    let errors = [
        ads.members("also_sad", &Default::default(), AT).await.err(),
        ads.measure("nps", &Default::default(), AT).await.err(),
        ads.measure("aov", &typed(json!({"segment": "sad"})), AT).await.err(),
        ads.measure_customers("aov", &typed(json!({"by": "nps_class"})), AT).await.err(),
        ads.preview_segment(&typed(json!({"when": {"in_segment": "sad"}})), AT).await.err(),
        ads.explain_membership("user_id:barnaby", "gold", AT).await.err(),
        ads.journey(&Default::default(), AT).await.err(),
        ads.comments(&Default::default(), AT).await.err(),
        ads.persona("gold", AT).await.err(),
        ads.put_segment("own", &typed(probe.clone())).await.err(),
        masked.preview_segment(&typed(probe), AT).await.err(),
        masked.segment("probe", AT).await.err(),
        masked.measure("csat", &typed(json!({"by": "agent"})), AT).await.err(),
    ];
    assert_eq!(errors.map(|error| Some(error?.code())), [Some(ErrorCode::Forbidden); 13]);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mask_holds_in_channels_descriptions_and_settings() {
    let shop = Shop::new().await;
    for (user, channel) in [("adalbert", "adalbert"), ("barnaby", "web")] {
        let mut answer =
            event(user, "Survey Answered", now(), json!({"survey": "nps", "score": 2}));
        answer["channel"] = channel.into();
        shop.send(&[answer]).await;
    }
    let says = "Like adalbert@shop.example, user_id:adalbert and (barnaby), call +49 170 1234567";
    shop.put("seen", json!({"says": says, "when": {"seen": true}})).await.unwrap();
    let stage = json!({"name": "own", "when": {"trait": "email", "is": "adalbert@shop.example"}});
    shop.service.set_experience(&ExperienceSettings(json!({"stage": [stage]}))).await.unwrap();
    shop.settle().await;
    let scopes = Arc::new([Scope::ProfilesMasked].into());
    let masked = NodeService::new(shop.node.clone(), Caller { scopes, ..caller(&shop.node) });
    let (by, id) = (typed(json!({"by": "channel"})), shop.id("adalbert").await);
    let measures = ProfileQuery { fields: vec!["measures".into()], ..Default::default() };
    for (service, is_shown) in [(&shop.service, true), (&masked, false)] {
        for answer in [
            json!(service.measure("nps", &by, AT).await.unwrap()),
            json!(service.segments(AT).await.unwrap()),
            json!(service.segment("seen", AT).await.unwrap()),
            json!(service.persona("seen", AT).await.unwrap().says),
            json!(service.persona("seen", AT).await.unwrap().channels),
            json!(service.profile(&id, &measures).await.unwrap().measures),
            json!(service.experience().await.unwrap()),
        ] {
            let has = |part| answer.to_string().contains(part);
            assert_eq!(
                ["adalbert", "barnaby", "1234567"].into_iter().any(has),
                is_shown,
                "{answer}"
            );
        }
    }
    let nps = masked.measure("nps", &by, AT).await.unwrap();
    assert_eq!((nps.groups[0].key.as_str(), nps.hidden_groups), ("web", 1));
    assert!(masked.segment("seen", AT).await.unwrap().says.starts_with("Like "));
    let guess = typed(json!({"by": "channel", "group": "adalbert"}));
    assert_eq!(masked.measure_customers("nps", &guess, AT).await.unwrap().total, 0);
    shop.node.shutdown().await;
}
