//! Each amendment, on a stored interaction and on the line of an export.

#![allow(clippy::unwrap_used)]

use acquaint_profile::{Flags, Identifiers, Kind, Namespaces, Sequence, Timestamp, Trust};
use serde_json::{Value, json};

use super::*;

fn line(id: &str, event: Option<&str>, vendor_id: &str, members: Value) -> Value {
    let mut line = json!({"messageId": id, "source": id.split(':').next(), "channel": "chat",
        "type": if event.is_some() { "track" } else { "identify" }, "event": event,
        "identifiers": [format!("vendor_id:{vendor_id}")],
        "traits": {}, "properties": {}, "context": {"externalIds": []}});
    let Value::Object(members) = members else { panic!("no object") };
    line.as_object_mut().unwrap().extend(members);
    line
}

fn stored(line: &Value) -> Interaction {
    let text = |name: &str| line[name].as_str().unwrap();
    let map = |name: &str| {
        let members = line[name].as_object().cloned().unwrap_or_default().into_iter();
        members
            .map(|(name, one)| (name, acquaint_profile::Value::from_json(one).unwrap()))
            .collect()
    };
    let identifier = line["identifiers"][0].as_str().unwrap().parse().unwrap();
    Interaction {
        message_id: text("messageId").parse().unwrap(),
        kind: if text("type") == "track" { Kind::Track } else { Kind::Identify },
        event: line["event"].as_str().map(str::to_owned),
        channel: text("channel").parse().unwrap(),
        time: Timestamp(0),
        sequence: Sequence::NONE,
        received: Timestamp(0),
        identifiers: Identifiers::new(&Namespaces::builtin().with_vendor_ids(), vec![identifier])
            .unwrap(),
        traits: map("traits"),
        properties: map("properties"),
        context: map("context"),
        source: text("source").to_owned(),
        trust: Trust::Server,
        flags: match line["orderSource"].as_bool() {
            Some(true) => Flags::ORDER_SOURCE,
            Some(false) => Flags::NO_ORDER_SOURCE,
            None => Flags::NONE,
        },
    }
}

/// Amends both forms, which must agree, and must not change a second time.
fn amended(amendments: &Amendments, old: &Value) -> Value {
    let mut new = old.clone();
    assert_eq!(amendments.line(&mut new), new != *old, "{old}");
    let mut interaction = stored(old);
    assert_eq!(amendments.interaction(&mut interaction), new != *old, "{old}");
    assert_eq!(interaction, stored(&new));
    assert!(!amendments.interaction(&mut interaction), "{old}");
    new
}

fn configured(name: &str, system: Option<System>, is_verified: bool) -> Amendments {
    let connectors = [(name.to_owned(), Connector { system, is_verified })].into();
    Amendments { connectors, ..Amendments::default() }
}

#[test]
fn an_imported_order_counts_beside_those_of_pages() {
    for (id, event, before, after) in [
        ("line-1", "Order Completed", json!(null), json!(true)),
        ("line-1", "Order Completed", json!(false), json!(false)),
        ("line-1", "Product Viewed", json!(null), json!(null)),
        ("till-1", "Order Completed", json!(null), json!(null)),
    ] {
        let old = line(id, Some(event), "crm:1", json!({"trust": "server", "orderSource": before}));
        assert_eq!(amended(&Amendments::default(), &old)["orderSource"], after, "{old}");
    }
}

#[test]
fn an_address_that_a_visitor_can_have_typed_becomes_a_claim() {
    let email = json!({"traits": {"email": "ada@example.com"}});
    let phone = json!({"traits": {"phone": "+12025550101"}});
    let sent = Some("Message Sent");
    let is_typed =
        |amendments: &Amendments, old: &Value| amended(amendments, old).has_context(TYPED);
    for (old, expected) in [
        (line("chat:customer:1", None, "chatwoot:1", email.clone()), true),
        (line("chat:part:1", sent, "intercom-conversation:1", json!({})), true),
        (line("chat:m:1", sent, "chatwoot:1", json!({"channel": "sms", "context": phone})), false),
        (line("chat:m:1:all", sent, "chatwoot:1", json!({"context": {}})), false),
        (line("desk:customer:1", None, "zendesk:1", email.clone()), false),
        (line("desk:customer:1", None, "zendesk:1", phone.clone()), true),
        (line("line-1", None, "intercom:1", email.clone()), false),
        (line("store:customer:1", None, "shopify:1", email.clone()), false),
    ] {
        assert_eq!(is_typed(&Amendments::default(), &old), expected, "{old}");
    }

    let of_installation = line("chat:customer:1", None, "eu:1", email.clone());
    assert!(is_typed(&configured("chat", Some(System::Chatwoot), false), &of_installation));
    let contact = line("chat:customer:1", None, "chatwoot:1", email);
    assert!(!is_typed(&configured("chat", Some(System::Chatwoot), true), &contact));
    assert!(!is_typed(&configured("chat", None, false), &contact));
}

#[test]
fn a_grant_of_intercom_only_asks_unless_it_is_verified() {
    let decision = |granted: bool| {
        let properties = json!({"properties": {"purpose": "email_marketing", "granted": granted}});
        line("chat:n1", Some("Consent Updated"), "intercom:1", properties)
    };
    let event = |amendments, granted| amended(&amendments, &decision(granted))["event"].take();
    assert_eq!(event(Amendments::default(), true), "Opt-In Requested");
    assert_eq!(event(Amendments::default(), false), "Consent Updated");
    assert_eq!(event(configured("chat", Some(System::Intercom), true), true), "Consent Updated");
}

#[test]
fn a_ticket_is_internal_until_its_first_public_comment() {
    let amendments = Amendments::default();
    for (event, ticket, text, is_internal) in [
        ("Ticket Opened", "1", None, true),
        ("Ticket Opened", "2", Some("Where is it?"), false),
        ("Ticket Solved", "1", None, true),
        ("Ticket Solved", "2", None, false),
        ("Ticket Replied", "1", Some("Hello"), false),
        ("Ticket Solved", "1", None, false),
    ] {
        let mut properties = json!({"ticket_id": ticket});
        text.iter().for_each(|text| properties["text"] = json!(text));
        let old = line("desk:1", Some(event), "zendesk:9", json!({"properties": properties}));
        let new = amended(&amendments, &old);
        assert_eq!(new["properties"][INTERNAL] == true, is_internal, "{old}");
    }
}

#[test]
fn words_among_staff_get_an_internal_name() {
    let properties = |id, event, properties: Value| {
        let old = line(id, Some(event), "other:1", json!({"properties": properties}));
        amended(&Amendments::default(), &old)["properties"].take()
    };
    let refund = |name: &str, text: &str| json!({"refund_id": "part", "products": [], name: text});
    let noted = properties("store:refund:1:5", "Order Refunded", refund("reason", "a cheat"));
    assert_eq!(noted, refund("internal_reason", "a cheat"));
    let failed = refund("reason", "the refund has failed");
    assert_eq!(properties("store:refund:1:failed", "Order Refunded", failed.clone()), failed);

    let remark = json!({"text": "a cheat"});
    let among_staff = properties("mail-1-thread", "Email Sent", remark.clone());
    assert_eq!(among_staff, json!({"summary": "a cheat"}));
    assert_eq!(properties("mail-1", "Email Sent", remark.clone()), remark);
}
