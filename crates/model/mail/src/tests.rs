//! Mails as their programs write them, with the messages that they must give.
#![allow(clippy::unwrap_used)]

use serde_json::{Value, json};

use crate::{Company, Error, Mail, Skip};

pub(crate) const ASKS: &str = "From: Ann Roe <Ann@x.example>\nTo: help@shop.example\n";
const ANSWERS: &str = "From: Lou <lou@eu.shop.example>\nTo: max@shop.example, ann@x.example\n";

/// Further headers with a body, and the sender's words.
pub(crate) const TEXTS: [(&str, &str); 13] = [
    ("\nYes\n3.5.2026 Lou <\nlou@shop.example> написал:\n> Good?", "Yes"),
    ("\nYes\nFrom: Lou\nSent: Monday\nTo: Ann\n\nGood?", "Yes"),
    ("\nNo.\r\n\r\nOn 3 May 2026, Lou <\r\nlou@shop.example> wrote:\r\n\r\n> Fixed?", "No."),
    ("\nLou schrieb:\n> Size?\nM\n> Colour?\nRed\n-- \nAnn", "M\nRed"),
    ("\nOn it.\nOn 3 May 2026 at 10:00, Lou wrote:\nPlease pay", "On it."),
    ("\nJa\n\n____\nVon: Lou\nGesendet: Montag\nAn: Ann\nBetreff: Topf\n\nGut?", "Ja"),
    ("\nYes\n-----Original Message-----\nGood?", "Yes"),
    ("\nOn Monday the courier wrote:\nnot home", "On Monday the courier wrote:\nnot home"),
    ("\nFrom: Rome\nTo: Oslo\nDate: 3 May", "From: Rome\nTo: Oslo\nDate: 3 May"),
    (
        "Content-Type: text/html\n\n<style type=x>p{}</style><div>A &amp; B</div><div>C</div>\
         <div>Lou wrote:</div><blockquote>x<blockquote>y</blockquote>z</blockquote>D",
        "A & B\nC\n\nD",
    ),
    (
        "Content-Type: text/plain; charset=iso-8859-1\n\
         Content-Transfer-Encoding: quoted-printable\n\nK=E4=\nse",
        "Käse",
    ),
    (
        "Content-Type: Multipart/Alternative; boundary=b\n\n--b\n\nplain\n--b\n\
         Content-Type: text/html\n\n<p>rich</p>\n--b--\n",
        "plain",
    ),
    (
        "Content-Type: multipart/mixed; boundary=b\n\n--b\nContent-Transfer-Encoding: base64\n\n\
         SGk=\n--b\nContent-Disposition: attachment; filename=a.txt\n\nlog\n--b\n\
         Content-Type: message/rfc822\n\nFrom: b@x.example\n\nold",
        "Hi",
    ),
];

pub(crate) fn company() -> Company {
    Company::new(&["Shop.example".to_owned(), "shop@post.example".to_owned()]).unwrap()
}

fn message(headers: &str, rest: &str) -> Result<Value, Skip> {
    Mail::parse(format!("{headers}{rest}").as_bytes()).unwrap().message(&company())
}

#[test]
fn a_thread_has_two_sides_and_frozen_ids() {
    let rest = "Cc: bob@x.example\nReply-To: eve@x.example\nMessage-ID: <1@x>\n\
                Date: Sun, 3 May 2026 10:00:00 +0200\nSubject: =?utf-8?q?K=C3=A4se?=\n\nWhere?";
    let expected = json!({
        "type": "track", "event": "Email Received", "timestamp": "2026-05-03T08:00:00Z",
        "messageId": "mail-a2fb4588e3d7048eb200a5547708def3",
        "context": {"channel": "email", "traits": {"email": "ann@x.example"}},
        "properties": {"conversation_id": "mail-573a9c468b3a3ac1", "from": "customer",
            "sender_name": "Ann Roe", "subject": "Käse", "text": "Where?"},
    });
    assert_eq!(message(ASKS, rest).unwrap(), expected);
    for refers in ["In-Reply-To: <1@x>\n\n", "In-Reply-To: <2@x>\nReferences: <1@x>\n <2@x>\n\n"] {
        let reply = message(ANSWERS, refers).unwrap();
        let thread = &expected["properties"]["conversation_id"];
        let properties = json!({"conversation_id": thread, "from": "agent", "agent_name": "Lou"});
        assert_eq!((&reply["properties"], &reply["context"]), (&properties, &expected["context"]));
    }
}

#[test]
fn only_the_words_of_the_sender_stay() {
    for (rest, words) in TEXTS {
        assert_eq!(message(ASKS, rest).unwrap()["properties"]["text"], words, "{rest}");
    }
}

#[test]
fn machines_neither_ask_nor_answer() {
    for (header, skip) in [
        ("Auto-Submitted: no", None),
        ("Subject: Re: Automatic reply: Pot", None),
        ("Auto-Submitted: Auto-Replied", Some(Skip::Automatic)),
        ("Subject: Automatic reply: Pot", Some(Skip::Automatic)),
        ("Content-Type: multipart/report; boundary=b", Some(Skip::Bounce)),
        ("List-Unsubscribe: <https://x.example>", Some(Skip::Bulk)),
        ("X-Gmail-Labels: Archived,Drafts", Some(Skip::DraftOrSpam)),
    ] {
        for side in [ASKS, ANSWERS] {
            assert_eq!(message(side, &format!("{header}\n\nHi")).err(), skip, "{header}");
        }
    }
}

#[test]
fn the_customer_is_one_address() {
    let form = "To: help@shop.example\nReply-To: ann@x.example";
    let list =
        format!("{form}\nCc: b@x.example\nList-Id: h\nList-Post: <mailto:help@shop.example>");
    for (from, rest, skip) in [
        ("ann@x.example, bob@x.example", "To: shop+7@post.example", None),
        ("ann@x.example", "Delivered-To: help@shop.example", None),
        ("web@shop.example", form, None),
        ("no-reply@forms.example", form, None),
        ("help@shop.example", &list, None),
        ("no-reply@mail.x.example", form, Some(Skip::Automatic)),
        ("no-reply@shop.example", "To: ann@x.example", Some(Skip::Automatic)),
        ("MAILER-DAEMON", "To: help@shop.example", Some(Skip::Bounce)),
        ("lou@shop.example", "To: max@shop.example", Some(Skip::Internal)),
        ("lou@myshop.example", "To: ann@post.example", Some(Skip::Unrelated)),
    ] {
        let found = message(&format!("From: {from}\n{rest}"), "\n\nHi");
        let traits = found.map(|message| message["context"]["traits"].clone());
        assert_eq!(traits, skip.map_or(Ok(json!({"email": "ann@x.example"})), Err), "{from}");
    }
    let two = Mail::parse(b"From: <ann@x.example;bob@x.example>\n\nHi");
    assert_eq!(two.err(), Some(Error::NoSender));
}

#[test]
fn size_and_depth_are_bounded() {
    let level = |at| format!("Content-Type: multipart/mixed; boundary={at}\n\n--{at}\n");
    for rest in [format!("\n{}", "\"".repeat(50_000)), (0..2_000).map(level).collect()] {
        let message = message(ASKS, &rest).unwrap();
        assert_eq!(message["properties"]["truncated"], true);
        assert!(message.to_string().len() < 32_768);
    }
    message(ASKS, &"Content-Type: message/rfc822\n\n".repeat(100_000)).unwrap();
    let pieces = format!("{ASKS}Content-Type: text/plain{}\n\n", ";a*1=b".repeat(300));
    assert_eq!(Mail::parse(pieces.as_bytes()).err(), Some(Error::ManyPieces));
}

#[test]
fn the_opt_outs_of_programs_are_events() {
    let event = |headers: &str, rest: &str| {
        let message = message(headers, rest).ok()?;
        let address = message["context"]["traits"]["email"].as_str()?;
        Some(format!("{} {address}", message["event"].as_str()?))
    };
    for (rest, expected) in [
        ("Subject: unsubscribe\n\n", "Unsubscribed"),
        ("Subject: unsubscribe-3f\nAuto-Submitted: auto-replied\n\nList 7", "Unsubscribed"),
        ("\nApple Mail sent this email to unsubscribe from the message “Sale”.", "Unsubscribed"),
        ("Subject: Unsubscribe\n\nAnd where is my refund?", "Email Received"),
    ] {
        assert_eq!(event(ASKS, rest), Some(format!("{expected} ann@x.example")), "{rest}");
    }
    assert_eq!(event(ANSWERS, "Subject: unsubscribe\n\n").unwrap(), "Email Sent ann@x.example");

    let report = |fields: &str, to: &str| {
        let rest = format!(
            "Content-Type: multipart/report; report-type=feedback-report; boundary=b\n\n--b\n\n\
             A report\n--b\nContent-Type: message/feedback-report\n\n{fields}\n\n--b\n\
             Content-Type: message/rfc822\n\nFrom: news@shop.example\nTo: {to}\n\nSale\n--b--\n"
        );
        event("From: loop@provider.example\nTo: abuse@shop.example\n", &rest)
    };
    let named = "Feedback-Type: abuse\nOriginal-Rcpt-To: <Bob@x.example>";
    assert_eq!(report(named, "all@x.example").unwrap(), "Email Marked as Spam bob@x.example");
    let (abuse, ann) = ("Feedback-Type: abuse", "ann@x.example");
    assert_eq!(report(abuse, ann).unwrap(), "Email Marked as Spam ann@x.example");
    assert_eq!(report(abuse, "ann@x.example, bob@x.example"), None);
    assert_eq!(report(abuse, "redacted@x.example"), None);
    assert_eq!(report("Feedback-Type: not-spam", ann), None);
}
