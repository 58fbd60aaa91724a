//! The roles of interactions are frozen: replicas store what follows from them.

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
        let (sent, aliases) = (script(&format!("shop: {line}")), Aliases::default());
        let reading = Reading::of(&sent[0], &aliases);
        let visit = if reading.is_visit() { " visit" } else { "" };
        assert_eq!(format!("{:?}{visit}", reading.role), expected, "{line}");
    }
}
