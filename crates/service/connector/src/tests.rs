//! Tests of protocols and message ids. `tests/sdk/connectors.py` has the signers of others.

#![allow(clippy::unwrap_used)]

use super::*;

const URL: &str = "https://example.com/hook";
const NOW_S: i64 = 1_800_000_000;

fn protocol(preset: Option<&str>, changes: &str) -> Result<Protocol, Error> {
    Protocol::new(preset, &changes.parse().unwrap())
}

fn messages(mapping: &str, request: &Request) -> Vec<serde_json::Value> {
    let (protocol, mapping) = (Protocol::default(), Mapping::parse(mapping).unwrap());
    let converter = Converter::new("crm", &protocol, mapping, &toml::Table::new()).unwrap();
    let event = converter.convert(request, Effort::Brief).unwrap();
    event.messages.iter().map(|json| json.parse().unwrap()).collect()
}

#[test]
fn a_signature_proves_the_secret_the_body_and_the_time() {
    for preset in presets().into_iter().filter(|preset| *preset != "sendgrid") {
        let protocol = protocol(Some(preset), "").unwrap();
        let verifier = Verifier::new(&protocol, &["new", "old"], Some(URL), Some("t")).unwrap();
        let accepts = |secret, body: &str, sent_s| {
            let headers = sign(preset, secret, URL, b"a=1", sent_s).unwrap();
            let request = Request { headers, body: body.into(), ..Request::default() };
            verifier.verify(&request, NOW_S).is_ok()
        };
        assert!(accepts("new", "a=1", NOW_S) && accepts("old", "a=1", NOW_S - 300), "{preset}");
        assert!(!accepts("other", "a=1", NOW_S), "{preset}");
        assert!(verifier.verify(&Request::default(), NOW_S).is_err(), "{preset}");
        let has_token = ["elevenlabs", "mail", "mailchimp"].contains(&preset);
        assert_eq!(accepts("new", "a=2", NOW_S), has_token, "{preset}");
        let has_time = ["chatwoot", "stripe", "zendesk"].contains(&preset);
        for sent_s in [NOW_S - 301, NOW_S + 301, i64::MIN] {
            assert_eq!(accepts("new", "a=1", sent_s), !has_time, "{preset}");
        }
    }
}

/// The vector is that in the tests of the libraries of Standard Webhooks.
#[test]
fn standard_webhooks_sign_their_id() {
    let protocol = protocol(None, "signature = 'standard-webhooks'").unwrap();
    let verifier = |secret| Verifier::new(&protocol, &[secret], None, None);
    let verify = |id: &str, now_s| {
        let headers = [
            ("Webhook-Id", id),
            ("Webhook-Timestamp", "1614265330"),
            ("Webhook-Signature", "v1a,b3RoZXI= v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="),
        ];
        let headers = headers.map(|(name, value)| (name.into(), value.into())).into();
        let request = Request { headers, body: r#"{"test": 2432232314}"#.into(), query: "".into() };
        verifier("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw").unwrap().verify(&request, now_s)
    };
    assert_eq!(verify("msg_p5jXN8AQM9LWM0D4loKWxJek", 1_614_265_330), Ok(()));
    assert!(verify("msg_other", 1_614_265_330).is_err());
    assert!(verify("msg_p5jXN8AQM9LWM0D4loKWxJek", NOW_S).is_err());
    assert!(verifier("whsec_").is_err() && verifier("no base64!").is_err());
}

#[test]
fn what_is_left_out_has_a_reason() {
    let left_out = |mapping: &str, body: &str| {
        let (protocol, mapping) = (Protocol::default(), Mapping::parse(mapping).unwrap());
        let converter = Converter::new("crm", &protocol, mapping, &toml::Table::new()).unwrap();
        let request = Request { body: body.into(), ..Request::default() };
        format!("{:?}", converter.convert(&request, Effort::Brief).unwrap().left_out)
    };
    assert_eq!(left_out(".", " "), r#"{"the body is empty": 1}"#);
    assert_eq!(left_out("empty", "{}"), r#"{"the mapping emits nothing": 1}"#);
    assert_eq!(left_out(r#"{} | track("Paid")"#, "{}"), r#"{"no customer is named": 1}"#);
    assert_eq!(left_out(r#"{}, (1, 2 | ignore("a test"))"#, "{}"), r#"{"a test": 2}"#);
}

#[test]
fn a_protocol_that_proves_too_little_is_refused() {
    for (preset, changes, expected) in [
        (None, "signature = 'hmac-sha256'", "needs `header`"),
        (Some("stripe"), "signed = '{timestamp}'", "needs {body}"),
        (Some("stripe"), "signed = '{body}'", "{timestamp} in `signed`"),
        (Some("twilio"), "body = 'json'", "{fields} of a form"),
        (None, "retry_status = 200", "from 400 to 599"),
        (None, "sign = 1", "unknown field `sign`"),
    ] {
        let error = protocol(preset, changes).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

/// A change of these ids would count the retries during an upgrade twice.
#[test]
fn message_ids_depend_on_the_event_only() {
    let request = Request { body: "{}".into(), ..Request::default() };
    let messages = messages(r#"{messageId: ("a", 7, null, null, "a" * 100)}"#, &request);
    let ids: Vec<_> = messages.iter().map(|message| &message["messageId"]).collect();
    let expected = [
        "crm:a",
        "crm:7",
        "crm:44136fa355b3678a1146ad16f7e8649e:2",
        "crm:44136fa355b3678a1146ad16f7e8649e:3",
        "crm:2816597888e4a0d3a36b82b83316ab32",
    ];
    assert_eq!(ids, expected);
}

#[test]
fn a_mapping_gets_no_credential() {
    let headers = [("Authorization", "Bearer secret"), ("X-Topic", "paid")];
    let headers = headers.map(|(name, value)| (name.into(), value.into())).into();
    let request = Request { headers, query: "token=secret&shop=1".into(), body: "{}".into() };
    let seen = &messages("{seen: (.headers + .query)}", &request)[0]["seen"];
    assert_eq!(*seen, serde_json::json!({"x-topic": "paid", "shop": "1"}));
}

#[test]
fn the_options_of_a_preset_are_checked_at_the_start() {
    for (preset, name, right, wrong) in [
        ("stripe", "orders", "'charges'", "'charge'"),
        ("stripe", "test", "false", "'false'"),
        ("shopify", "imported_until", "2027-01-15T08:00:00Z", "2027-01-15T08:00:00"),
        ("zendesk", "imported_until", "'2027-01-15T08:00:00+01:00'", "'2027-01-15'"),
        ("intercom", "bots", "[1, '2']", "'1'"),
        ("chatwoot", "installation", "'eu'", "''"),
        ("twilio", "agents_reply", "true", "1"),
        ("sendgrid", "lists", "{17 = 'offers'}", "['offers']"),
        ("typeform", "scales", "{ces = '1-5 effort'}", "{csat = '5-1'}"),
        ("elevenlabs", "variables", "{shop = 'Acme'}", "'shop'"),
        ("mail", "company", "['shop.example']", "'shop.example'"),
    ] {
        let error = |options: String| {
            let (protocol, options) =
                (protocol(Some(preset), "").unwrap(), options.parse().unwrap());
            let converter =
                Converter::new("x", &protocol, Mapping::preset(preset).unwrap(), &options);
            converter.err().map(|error| error.to_string()).unwrap_or_default()
        };
        assert_eq!(error(format!("{name} = {right}")), "");
        assert!(error(format!("{name} = {wrong}")).contains(&format!("invalid `options.{name}`")));
        assert!(error(format!("other = {right}")).contains("unknown `options.other`"));
    }
}
