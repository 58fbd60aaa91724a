//! The fuzz target for mails.

use acquaint_fuzz::Target;

use crate::Mail;
use crate::tests::{ASKS, TEXTS, company};

#[test]
fn mails() {
    let headers = "Date: 3 May 2026 10:00 +0200\nReferences: <1@x> <2@x>\n\
                   Received: from a by b; 3 May 2026 10:01 GMT\nSubject: =?utf-8?b?S8Okc2U=?=\n";
    let corpus = TEXTS.map(|(rest, _)| format!("{ASKS}{headers}{rest}"));
    Target::new("mails", corpus, 2_000).test(|input| {
        let Ok(mail) = Mail::parse(input) else { return false };
        let Ok(messages) = mail.messages(&company()) else { return false };
        for message in messages {
            assert_eq!(message["context"].to_string().matches('@').count(), 1);
            assert!(message.to_string().len() < 32_768);
        }
        true
    });
}
