//! An address that only a page has claimed, and that a connector then mentions.

use std::time::Duration;

use acquaint_api::profiles::ProfileBody;
use serde_json::{Value, json};

use super::lasting::{PHONE, stop};
use super::{PUBLIC, decision};
use crate::{BASIC, Surface, TOKEN};

const ANN: &str = "user_id:ann";
const EMAIL: &str = "email:ann@example.com";

fn claim(user: &str) -> Value {
    let traits = json!({"email": "ann@example.com", "phone": PHONE});
    json!({"type": "identify", "userId": user, "anonymousId": format!("of-{user}"), "traits": traits})
}

fn mail() -> Value {
    json!({"type": "track", "event": "Message Received", "properties": {"text": "Where is it?"},
        "anonymousId": "mail", "context": {"channel": "email", "traits": {"email": "ann@example.com"}}})
}

impl Surface {
    /// Ann's server knows her login, her page her addresses, and a mail of hers has arrived.
    /// Returns her profile id too.
    async fn with_claim() -> (Self, String) {
        let surface = Self::open().await;
        surface.grant("ann").await;
        surface.batch(PUBLIC, &[claim("ann")]).await;
        surface.batch(BASIC, &[mail()]).await;
        let id = surface.profile(ANN).await["id"].as_str().unwrap().to_owned();
        (surface, id)
    }

    /// Erases, and returns the receipt once the files are free.
    async fn erase(&self, id: &str, keys: &[&str]) -> Value {
        let body = json!({"keys": keys}).to_string();
        let begun = self.ask(&format!("PUT /v1/erasures/{id}"), TOKEN, body).await;
        assert!(begun.status.is_success(), "{begun:?}");
        self.receipt_with(id, |receipt| receipt["backups"]["done"].is_string()).await;
        self.ask("POST /v1/erasures/scrub", TOKEN, "").await;
        self.receipt_with(id, |receipt| receipt["files"]["done"].is_string()).await
    }

    async fn receipt_with(&self, id: &str, holds: impl Fn(&Value) -> bool) -> Value {
        for _ in 0..1_200 {
            let receipt = self.get(&format!("/v1/erasures/{id}")).await.json();
            if holds(&receipt) {
                return receipt;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("erasure {id} did not get on");
    }
}

#[tokio::test]
async fn a_refusal_reaches_the_customer_who_claims_its_address() {
    let (surface, _) = Surface::with_claim().await;
    surface.batch(TOKEN, &[stop("stop")]).await;
    assert_eq!(surface.granted(ANN).await, false);
    surface.decide(ANN, true).await;
    assert_eq!(surface.decide(EMAIL, false).await.json()["customers"], 2);
    assert_eq!(surface.granted(ANN).await, false);

    // Neither a grant of the address nor its mails go to a claim.
    surface.decide(EMAIL, true).await;
    assert_eq!(surface.granted(ANN).await, false);
    assert!(!surface.profile(ANN).await.to_string().contains("Where is it?"));
}

#[tokio::test]
async fn a_refusal_reaches_a_customer_whom_only_a_page_knows() {
    let surface = Surface::open().await;
    surface.batch(PUBLIC, &[claim("ann"), decision(true, json!({"userId": "ann"}))]).await;
    surface.batch(TOKEN, &[stop("stop")]).await;
    assert_eq!(surface.granted(ANN).await, false);
}

#[tokio::test]
async fn claims_displace_no_customer_whom_a_server_knows() {
    let (surface, _) = Surface::with_claim().await;
    surface.identify("bob", json!({"phone": PHONE})).await;
    surface.grant("bob").await;
    let invented = Vec::from_iter((0..60).map(|number| claim(&format!("invented-{number}"))));
    surface.batch(PUBLIC, &invented).await;
    let verdict = surface.batch(TOKEN, &[stop("stop")]).await[0].take();
    assert!(verdict["detail"].as_str().unwrap().contains("exceeds limit 32"), "{verdict}");
    assert_eq!([surface.granted(ANN).await, surface.granted("user_id:bob").await], [false; 2]);
    assert_eq!(surface.profile(EMAIL).await["truncated"], json!(["claimedBy"]));
}

#[tokio::test]
async fn lookup_subject_access_and_doctor_name_a_claim_until_it_is_settled() {
    let proof =
        json!({"type": "identify", "userId": "ann", "traits": {"email": "ann@example.com"}});
    for is_proved in [true, false] {
        let (surface, ann) = Surface::with_claim().await;
        let found = surface.get(&format!("/v1/profiles/{EMAIL}?interactions=5&verbose=true")).await;
        let typed: ProfileBody = serde_json::from_str(&found.text).unwrap();
        assert_eq!(typed.claimed_by, [ann.as_str()]);
        assert_eq!(serde_json::to_string(&typed).unwrap(), found.text);
        let card = surface.get(&format!("/v1/profiles/{EMAIL}/context")).await.text;
        assert!(
            card.contains("without proof for 1 other profile") && !card.contains(&ann),
            "{card}"
        );
        let omissions = async || {
            let export = surface.get(&format!("/v1/profiles/{EMAIL}/export")).await;
            export.json()["summary"]["omissions"].to_string()
        };
        let advises =
            async || surface.get("/v1/identity/doctor").await.text.contains("Prove each address");
        assert!(omissions().await.contains(&ann) && advises().await);

        if is_proved {
            surface.batch(BASIC, std::slice::from_ref(&proof)).await;
            // The address now has a login, so a further claim is that of a stranger.
            surface.batch(PUBLIC, &[claim("stranger")]).await;
        } else {
            surface.fact(json!({"kind": "never_link", "a": ANN, "b": EMAIL})).await;
        }
        let profile = surface.profile(EMAIL).await;
        assert_eq!((profile["id"] == ann, &profile["claimedBy"]), (is_proved, &Value::Null));
        assert!(!omissions().await.contains("pf_") && !advises().await);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receipt_stays_open_until_the_claimants_are_erased_or_dismissed() {
    for is_dismissed in [false, true] {
        let (surface, ann) = Surface::with_claim().await;
        let request = json!({"keys": [EMAIL]}).to_string();
        let preview = surface.ask("POST /v1/erasures/preview", TOKEN, request).await.json();
        assert!(preview["exceptions"][0].as_str().unwrap().contains(&ann), "{preview}");

        let receipt = surface.erase("by-address", &[EMAIL]).await;
        assert_eq!(receipt["status"], "in_progress");
        assert!(receipt["exceptions"][0].as_str().unwrap().contains(&ann), "{receipt}");
        let completed = surface.get("/v1/erasures?status=completed").await.json();
        assert_eq!(completed["erasures"], json!([]));

        if is_dismissed {
            surface.ask("DELETE /v1/erasures/by-address/claimants", TOKEN, "").await;
        } else {
            surface.erase("by-id", &[&ann]).await;
        }
        let receipt = surface.receipt_with("by-address", |one| one["status"] == "completed").await;
        assert!(!receipt["exceptions"].to_string().contains(&ann), "{receipt}");
        assert_eq!(receipt.to_string().contains("to be other people"), is_dismissed);
        assert_eq!(surface.get(&format!("/v1/profiles/{ANN}")).await.status == 200, is_dismissed);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_that_names_the_claimant_too_is_complete() {
    let (surface, _) = Surface::with_claim().await;
    assert_eq!(surface.erase("both", &[EMAIL, ANN]).await["status"], "completed");
}
