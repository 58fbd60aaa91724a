//! The roles of interactions are frozen: replicas store what follows from them.

use acquaint_profile::Kind;
use acquaint_profile::reading::{Aliases, Reading};

use crate::script;

#[test]
fn events_have_their_roles_and_only_acts_of_the_customer_are_visits() {
    let table = r#"
        Product Viewed {"description": "Soft", "order_id": 1} => Routine visit
        Product Added {"product_id": 1} => Routine visit
        Completed Order {"order_id": 1} => Order(Placed) visit
        Order Placed {} => Event visit
        Order Shipped {"order_id": 1} => Order(Shipped)
        Checkout Started {"order_id": 1} => Event visit
        Seat Chosen {"bookingRef": "K7"} => Event visit
        Ticket Purchased {"ticket_id": 1} => Event visit
        Ticket Opened {} => Matter(Ticket, Opened) visit
        Ticket Solved {} => Matter(Ticket, Closed)
        Promise Made {} => Matter(Promise, Opened)
        Call Received {} => Contact(Message) visit
        Live Chat Message Received {} => Contact(Message)
        Direct Message Received {} => Contact(Message) visit
        Email Received {"body": "Hi"} => Contact(Message) visit
        Email Sent {"body": "Sale", "campaign_id": 1} => Routine
        Email Delivered {"email_subject": "Sale"} => Routine
        Email Opened {"email_subject": "Sale"} => Routine visit
        Email Link Clicked {} => Routine visit
        Email Bounced {} => Failure
        Email Marked as Spam {} => Event visit
        Unsubscribed {} => Event visit
        Push Notification Sent {"text": "Sale"} => Routine
        Note: Order Completed {"text": "a bulb"} => Note
        Transfer Sent {"status": "failed"} => Failure visit
        Coupon Denied {"reason": "expired"} => Failure visit
        Product Reviewed {"rating": 1} => Answer visit
        Preference Inferred {"topic": "size"} => Routine
    "#;
    for row in table.trim().lines() {
        let (line, expected) = row.split_once(" => ").unwrap();
        assert_eq!(role(line), expected, "{line}");
    }
}

#[test]
fn payments_and_bills_have_their_roles() {
    let table = r#"
        Invoice Paid {"invoice_id": 1} => Order(Placed)
        Subscription Renewed {} => Order(Placed)
        Order Completed {"renewal": true} => Order(Placed)
        Order Completed {"total": "-5 EUR"} => Order(Refunded)
        Credit Note Issued {"total": 5} => Order(Refunded)
        Order Paid {"order_id": 1} => Order(Updated)
        Order Failed {"order_id": 1} => Order(Updated)
        Order Failed {} => Failure visit
        Order Delayed {"order_id": 1} => Failure
        Invoice Issued {} => Routine
        Invoice Viewed {} => Routine visit
        Reminder Sent {} => Routine
        Reminder Created {} => Routine visit
        Invite Sent {} => Routine visit
        Payment Failed {"invoice_id": 1} => Failure
        Payment Failed {"order_id": 1} => Failure visit
        Trial Ended {} => Event
        Complaint Filed {} => Event visit
        Account Deleted {} => Subscription visit
        Membership Started {} => Subscription visit
        Subscription Ended {} => Subscription
        Subscription Suspended {} => Failure visit
        Plan Started {} => Event visit
    "#;
    for row in table.trim().lines() {
        let (line, expected) = row.split_once(" => ").unwrap();
        assert_eq!(role(line), expected, "{line}");
    }
}

#[test]
fn only_the_identify_of_a_browser_is_a_visit() {
    for (source, id, expected) in
        [("web", "m", true), ("shop", "m", false), ("web", "line-1", false)]
    {
        let mut sent = script(&format!("{source}: Any {{}}")).remove(0);
        (sent.kind, sent.message_id) = (Kind::Identify, id.parse().unwrap());
        assert_eq!(Reading::of(&sent, &Aliases::default()).is_visit(), expected);
    }
}

fn role(line: &str) -> String {
    let sent = script(&format!("shop: {line}"));
    let aliases = Aliases::default();
    let reading = Reading::of(&sent[0], &aliases);
    format!("{:?}{}", reading.role, if reading.is_visit() { " visit" } else { "" })
}
