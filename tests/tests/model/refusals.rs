//! Subscribers who opt out through a connector, and everything that could take their address away.

use acquaint_testing::{Server, TOKEN, WRITE_KEY_PUBLIC};
use jiff::{SignedDuration, Timestamp};
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use serde_json::{Value, json};

use super::checks::profile;
use super::people::PURPOSE;
use crate::backup::call;

/// The key of the workspace.
pub(super) const CONNECTOR: &str = "connector = [{ name = 'mailer', preset = 'mailchimp', secret = 'secret-of-the-model-mailer' }]";

/// The way in which a subscriber's address has come to their login.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Given {
    Server,
    Page,
    Import,
    /// A server gives it after the opt-out.
    Later,
}

/// A customer who has granted, and then opts out by their address.
#[derive(Clone, Debug)]
pub(super) struct Subscriber {
    number: usize,
    given: Given,
    /// The time of the opt-out.
    time: Timestamp,
}

/// Something that must not lift a refusal.
#[derive(Clone, Copy, Debug)]
pub(super) enum Disturbance {
    PartnerSignsUp,
    StrangerClaims,
    PageGrants,
    Revoke,
    Block,
    Split,
    NeverLink,
    UndoImport,
}

impl Subscriber {
    /// One subscriber of each kind, from this number on.
    pub(super) fn all_kinds(first: usize) -> Vec<Self> {
        let kinds = [Given::Server, Given::Page, Given::Import, Given::Later];
        let time = Timestamp::now() - SignedDuration::from_mins(1);
        (first..).zip(kinds).map(|(number, given)| Self { number, given, time }).collect()
    }

    /// Sends the grant, the address and the opt-out.
    pub(super) async fn opt_out(&self, server: &Server) {
        let (login, run) = (self.login(), format!("?import_run={}", self.run()));
        let link = self.gives(&login, "Ann");
        call(server, "POST /v1/batch", json!({"batch": [self.grant("grant", 60)]})).await;
        match self.given {
            Given::Server => send(server, TOKEN, "", &link).await,
            Given::Page => send(server, WRITE_KEY_PUBLIC, "", &link).await,
            Given::Import => send(server, TOKEN, &run, &link).await,
            Given::Later => {}
        }
        let (time, email) = (self.time.strftime("%F+%T"), self.email());
        let form =
            format!("type=unsubscribe&fired_at={time}&data[action]=unsub&data[email]={email}");
        let url = server.url("/v1/connectors/tests/mailer?token=secret-of-the-model-mailer");
        let request = server.http().post(url);
        let request = request.header("content-type", "application/x-www-form-urlencoded");
        assert_eq!(request.body(form).send().await.unwrap().status(), 200);
        if self.given == Given::Later {
            send(server, TOKEN, "", &link).await;
        }
    }

    pub(super) fn next_disturbance(&self, random: &mut StdRng) -> Disturbance {
        use Disturbance::*;
        if self.given == Given::Import && random.random_bool(0.5) {
            return UndoImport;
        }
        let all = [PartnerSignsUp, StrangerClaims, PageGrants, Revoke, Block, Split, NeverLink];
        *all.choose(random).unwrap()
    }

    pub(super) async fn disturb(&self, server: &Server, disturbance: Disturbance) {
        let (login, key) = (format!("user_id:{}", self.login()), format!("email:{}", self.email()));
        let other = |role: &str| self.gives(&format!("{role}-{}", self.number), "Bob");
        let mut fact = match disturbance {
            Disturbance::PartnerSignsUp => return send(server, TOKEN, "", &other("partner")).await,
            Disturbance::StrangerClaims => {
                return send(server, WRITE_KEY_PUBLIC, "", &other("stranger")).await;
            }
            Disturbance::PageGrants => {
                return send(server, WRITE_KEY_PUBLIC, "", &self.grant("claim", -1)).await;
            }
            Disturbance::UndoImport => {
                call(server, &format!("POST /v1/imports/{}/undo", self.run()), json!({})).await;
                return;
            }
            Disturbance::Revoke => json!({"kind": "revoke", "source": "mailer"}),
            Disturbance::Block => json!({"kind": "block", "key": key}),
            Disturbance::Split => json!({"kind": "split", "key": key}),
            Disturbance::NeverLink => json!({"kind": "never_link", "a": login, "b": key}),
        };
        (fact["author"], fact["reason"]) = ("test".into(), "a disturbance".into());
        call(server, "POST /v1/facts", fact).await;
    }

    /// A grant that is this number of minutes older than the opt-out.
    fn grant(&self, id: &str, minutes: i64) -> Value {
        let time = self.time - SignedDuration::from_mins(minutes);
        json!({"type": "track", "event": "Consent Updated", "userId": self.login(), "messageId": id,
            "timestamp": format!("{time:.3}"), "properties": {"purpose": PURPOSE, "granted": true}})
    }

    fn gives(&self, login: &str, name: &str) -> Value {
        json!({"type": "identify", "userId": login, "messageId": "address",
            "timestamp": format!("{:.3}", self.time),
            "traits": {"email": self.email(), "firstName": name}})
    }

    fn login(&self) -> String {
        format!("subscriber-{}", self.number)
    }

    fn email(&self) -> String {
        format!("reader{}@mail.example", self.number)
    }

    fn run(&self) -> String {
        format!("{:012x}", self.number + 1)
    }
}

async fn send(server: &Server, key: &str, query: &str, message: &Value) {
    let request = server.http().post(server.url(&format!("/v1/batch{query}")));
    let request = match key {
        TOKEN => request.bearer_auth(key),
        _ => request.basic_auth(key, Some("")),
    };
    assert_eq!(request.json(&json!({"batch": [message]})).send().await.unwrap().status(), 200);
}

/// Law: no later message, fact or maintenance lifts a refusal. No subscriber grants again.
pub(super) async fn only_a_grant_lifts_a_refusal(server: &Server, subscribers: &[Subscriber]) {
    for subscriber in subscribers {
        let profile = profile(server, &format!("user_id:{}", subscriber.login())).await;
        let consent = &profile["consents"][0];
        let shown = (consent["purpose"].as_str(), consent["granted"].as_bool());
        assert_eq!(shown, (Some(PURPOSE), Some(false)), "{subscriber:?}: {profile}");
    }
}
