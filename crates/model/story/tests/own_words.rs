//! The texts that are the customer's own.

use acquaint_profile::reading::{Aliases, Reading};
use acquaint_story::own_words;

use crate::script;

fn words(line: &str) -> Option<String> {
    let (sent, aliases) = (script(&format!("desk: {line}")), Aliases::default());
    let reading = Reading::of(&sent[0], &aliases);
    own_words(&reading, &reading)
}

#[test]
fn chats_mails_tickets_reviews_and_comments_have_own_words() {
    for line in [
        r#"Live Chat Message Sent {"message_body": "Late", "agent_name": "Kim"}"#,
        r#"Chat Message {"text": "Late"}"#,
        r#"Email Received {"body": "<p>Late</p>"}"#,
        r#"Ticket Opened {"subject": "Late"}"#,
        r#"Ticket Replied {"subject": "Parcel", "text": "Late", "from": "customer"}"#,
        r#"Product Reviewed {"rating": 1, "review_body": "Late"}"#,
        r#"Survey Answered {"survey": "nps", "score": 1, "reason": "Late"}"#,
        r#"Subscription Cancelled {"comment": "Late"}"#,
    ] {
        assert_eq!(words(line).as_deref(), Some("Late"), "{line}");
    }
    let ticket = r#"Ticket Opened {"subject": "Parcel", "description": "Late"}"#;
    assert_eq!(words(ticket).as_deref(), Some("Parcel\nLate"));
}

#[test]
fn the_words_of_others_are_none() {
    for line in [
        r#"Live Chat Message Received {"message_body": "Sorry"}"#,
        r#"Chat Message {"text": "Sorry", "from": "bot"}"#,
        r#"Chat Message {"text": "Sorry", "agent": "Kim"}"#,
        r#"Ticket Replied {"text": "Sorry"}"#,
        r#"Ticket Opened {"text": "Rude", "internal": true}"#,
        r#"Note Added {"text": "Rude"}"#,
        r#"Call Ended {"summary": "Angry", "direction": "inbound"}"#,
        r#"Promise Made {"what": "A refund"}"#,
        r#"Payment Failed {"message": "Declined"}"#,
        r#"Product Viewed {"description": "A tent"}"#,
        r#"Survey Answered {"survey": "nps", "score": 1}"#,
    ] {
        assert_eq!(words(line), None, "{line}");
    }
}
