//! Subscriptions and parcels have a state each, and a help desk can end a wait without words.

use acquaint_story::Story;

use crate::{DEFAULT, script, story};

/// Checks each row `messages => expected`. A message without a source is from a server.
#[track_caller]
fn check(table: &str, found: impl Fn(&Story) -> String) {
    for row in table.trim().lines() {
        let (messages, expected) = row.trim().split_once(" => ").unwrap();
        let lines = messages.split(" | ").map(|one| match one.starts_with("web: ") {
            true => format!("{one}\n"),
            false => format!("shop: {one}\n"),
        });
        let mut sent = script(&String::from_iter(lines));
        // A week lies between two messages, so each payment is one of its own.
        sent.iter_mut().for_each(|one| one.time.0 *= 7 * 24 * 60);
        assert_eq!(found(&story(&sent, DEFAULT)), expected, "{messages}");
    }
}

#[test]
fn each_subscription_follows_its_own_steps() {
    let table = r#"
        Subscription Started {"subscription_id": "a"} | Subscription Started {"subscription_id": "b"} | Subscription Cancelled {"subscription_id": "b"} => a Running, b Cancelled
        Subscription Started {"plan": "pro"} | Subscription Started {"plan": "extra"} | Subscription Cancelled {"plan": "extra"} => pro Running, extra Cancelled
        Subscription Started {"plan": "pro"} | Subscription Cancelled {} => pro Cancelled
        Subscription Started {"plan": "pro"} | Plan Upgraded {"plan": "max"} | Subscription Expired {"plan": "max"} => max Ended
        Subscription Started {"subscription_id": "a"} | Subscription Started {"subscription_id": "b"} | Subscription Cancelled {} => b Running, a Running
        Subscription Started {"subscription_id": "a"} | Subscription Suspended {"subscription_id": "a"} => a Paused
        Subscription Paused {"subscription_id": "a"} | Subscription Resumed {"subscription_id": "a"} => a Running
        Subscription Started {"subscription_id": "a"} | Cancellation Requested {"subscription_id": "a"} => a Running
        Subscription Started {"subscription_id": "a"} | Subscription Updated {"subscription_id": "a", "status": "Canceled"} => a Cancelled
        Subscription Cancelled {"subscription_id": "a"} | Subscription Ended {"subscription_id": "a"} => a Cancelled
        Subscription Started {"subscription_id": "a"} | Account Deleted {} => a Ended
        Subscription Created {"subscription_id": "a", "status": "canceled"} | Subscription Created {"subscription_id": "b", "status": "incomplete"} => a Cancelled
        Invoice Paid {"subscription_id": "a"} => a Running
        Subscription Started {"plan": "pro"} | Invoice Paid {"subscription_id": "a"} | Subscription Cancelled {"plan": "pro"} => a Cancelled
        Subscription Cancelled {"subscription_id": "a"} | Invoice Paid {"subscription_id": "a"} => a Cancelled
        Subscription Cancelled {"subscription_id": "a"} | Subscription Renewed {"subscription_id": "a"} => a Running
        Subscription Started {"subscription_id": "a"} | web: Subscription Cancelled {"subscription_id": "a"} => a Running
    "#;
    check(table, |story| {
        let all = story.subscriptions.iter().map(|one| {
            format!("{} {:?}", one.id.as_ref().or(one.plan.as_ref()).unwrap(), one.state())
        });
        Vec::from_iter(all).join(", ")
    });
}

#[test]
fn two_systems_can_have_a_subscription_with_one_id() {
    let lines = r#"gym: Subscription Started {"subscription_id": 7, "plan": "gym"}
        club: Subscription Started {"subscription_id": 7, "plan": "tea"}
        app: Subscription Started {"subscription_id": 7, "plan": "tea"}
        gym: Subscription Cancelled {"subscription_id": 7}"#;
    let all = story(&script(lines), DEFAULT).subscriptions;
    let states = all.iter().map(|one| (one.plan.as_deref(), one.state().is_over()));
    assert_eq!(Vec::from_iter(states), [(Some("tea"), false), (Some("gym"), true)]);
}

#[test]
fn an_order_is_delivered_when_all_its_parcels_are() {
    let table = r#"
        Order Shipped {"order_id": 7, "tracking_number": ["A", "B"]} => Shipped, A Shipped, B Shipped
        Order Shipped {"order_id": 7, "tracking_number": ["A", "B"]} | Order Delivered {"order_id": 7, "tracking_number": "b"} => PartiallyDelivered, A Shipped, B Delivered
        Order Shipped {"order_id": 7, "tracking_number": ["A", "B"]} | Parcel Delivered {"order_id": 7} => PartiallyDelivered, A Delivered, B Shipped
        Order Shipped {"order_id": 7, "tracking_number": ["A", "B"]} | Order Delivered {"order_id": 7} => Delivered, A Delivered, B Delivered
        Parcel Delivered {"order_id": 7, "tracking_number": "A"} | Order Shipped {"order_id": 7, "tracking_number": ["A", "B"]} => PartiallyDelivered, A Delivered, B Shipped
        Order Shipped {"order_id": 7} | Parcel Delivered {"order_id": 7, "tracking_number": "A"} => Delivered, A Delivered
        Order Delivered {"order_id": 7} | Order Updated {"order_id": 7, "tracking_number": "A"} => Delivered, A Delivered
        Order Shipped {"order_id": 7, "tracking_number": "A", "fulfillment_id": 1} | Order Delivered {"order_id": 7, "tracking_number": "B", "fulfillment_id": 1} => Delivered, A Delivered, B Delivered
        Order Completed {"order_id": 7, "tracking_number": "A", "status": "delivered"} => Delivered, A Delivered
        Order Completed {"order_id": 7, "tracking_number": "A"} => Placed, A Placed
        Subscription Renewed {"subscription_id": "a"} => Paid
    "#;
    check(table, |story| {
        let order = &story.orders[0];
        let parcels = order.parcels.iter().map(|one| format!(", {} {:?}", one.number, one.state()));
        format!("{:?}{}", order.state, String::from_iter(parcels))
    });
}

#[test]
fn a_help_desk_ends_a_wait_without_words() {
    let table = r#"
        Message Received {"conversation_id": 1} | Conversation Ended {"conversation_id": 1} => 0
        Message Received {"conversation_id": 1} | Chat Resolved {"conversation_id": 1} => 0
        Message Received {"conversation_id": 1} | Chat Ended {"conversation_id": 1, "status": "Resolved"} => 0
        Message Received {"conversation_id": 1} | Chat Ended {"conversation_id": 1} => 1
        Message Received {"conversation_id": 1} | Conversation Ended {"conversation_id": 1, "from": "bot"} => 1
        Message Received {"conversation_id": 1} | web: Conversation Resolved {"conversation_id": 1} => 1
        Message Received {"conversation_id": 1} | Conversation Ended {"conversation_id": 1} | Message Received {"conversation_id": 1} => 1
        Message Received {"conversation_id": "c"} | Ticket Opened {"ticket_id": 1, "conversation_id": "c"} | Conversation Ended {"conversation_id": "c"} => 2
        Ticket Opened {"id": 1, "status": "Waiting on customer"} => 0
        Ticket Opened {"id": 1} | Ticket Updated {"id": 1, "status": "waiting_on_customer"} => 0
        Ticket Opened {"id": 1} | Ticket Updated {"id": 1, "status": "pending"} => 1
        Ticket Opened {"id": 1, "status": "waiting_on_customer"} | Ticket Replied {"id": 1, "from": "customer", "status": "waiting_on_customer"} => 1
    "#;
    check(table, |story| {
        let tickets = story.matters.iter().map(|one| one.waiting);
        let waiting = tickets.chain(story.conversations.iter().map(|one| one.waiting));
        waiting.flatten().count().to_string()
    });
}

#[test]
fn a_status_is_no_first_response_and_hides_none_that_comes_with_it() {
    let mut sent = script(
        r#"desk: Ticket Opened {"id": 1}
        desk: Ticket Updated {"id": 1, "status": "waiting_on_customer"}
        desk: Ticket Replied {"id": 1, "from": "agent"}"#,
    );
    assert_eq!(story(&sent, DEFAULT).matters[0].responded, Some(sent[2].time));
    sent[2].time.0 += 3_600_000;
    let ticket = story(&sent, DEFAULT).matters.remove(0);
    assert_eq!((ticket.responded, ticket.expects_reply()), (None, false));
}
