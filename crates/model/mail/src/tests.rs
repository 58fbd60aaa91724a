//! Mails as their programs write them, with the messages that they must give.
#![allow(clippy::unwrap_used)]

use serde_json::{Value, json};

use crate::{Company, Error, Mail, Skip};

pub(crate) const ASKS: &str = "From: Ann Roe <Ann@x.example>\nTo: help@shop.example\n";
const ANSWERS: &str = "From: Lou <lou@eu.shop.example>\nTo: max@shop.example, ann@x.example\n";

/// Further headers with a body, and the sender's words.
pub(crate) const TEXTS: [(&str, &str); 35] = [
    ("In-Reply-To: <1@x>\n\nДа\nср, 30 апр. 2025 г. в 15:19, Lou <lou@shop.example>:\nНет", "Да"),
    ("\nYes\nOn Wed, 14 Nov 2018 08:14:43 Lou <lou@shop.example> wrote\nGood?", "Yes"),
    ("\nYes\nOn Nov 21, 2014,\nat 10:18,\nLou <lou@shop.example> wrote:\n> Good?", "Yes"),
    ("\nJoo\npe 20. lokakuuta 2017 klo 17.50 Lou\n<lou@shop.example> kirjoitti:\nEi", "Joo"),
    (
        "\nCome on 3.5.2026 at 10:00\n2.5.2026 9:14 Lou <lou@shop.example> wrote:\n> When?",
        "Come on 3.5.2026 at 10:00",
    ),
    (
        "\nHi,\nThe information is wrong.\n\nThis email is confidential, for the intended recipient.",
        "Hi,\nThe information is wrong.",
    ),
    ("\nHi\nSent from my iPhone. Unsubscribe me", "Hi\nSent from my iPhone. Unsubscribe me"),
    (
        "In-Reply-To: <1@x>\n\nEmail: ann@x.example\nOrdered: 02.03.2026 9:14\nProblem: Late",
        "Email: ann@x.example\nOrdered: 02.03.2026 9:14\nProblem: Late",
    ),
    ("\nNo\n\n---- On Mon, 02 Mar 2026 09:14:00 +0100 help@shop.example wrote ----\n\nGood", "No"),
    (
        "\nNej\n\n-------- Oprindelig besked --------\nFra: Shop <help@shop.example>\n\
         Dato: 02.03.2026  09.14\nTil: ann@x.example\nEmne: Ordre\n\nGodt",
        "Nej",
    ),
    ("\nNein\nGesendet: Montag\nVon: Lou\nAn: Ann\n\nGut?", "Nein"),
    (
        "In-Reply-To: <1@x>\n\n아니요\n보낸 사람: lou@shop.example\n보낸 날짜: 2026년 3월 2일 9:14\n\
         받는 사람: ann@x.example\n\n네",
        "아니요",
    ),
    (
        "\nEmail: ann@x.example\nTime: 2026-03-02 09:14\nMessage: Late",
        "Email: ann@x.example\nTime: 2026-03-02 09:14\nMessage: Late",
    ),
    (
        "Content-Type: text/plain; format=flowed\n\n\
         It is \nlate.\n> Quoted \n> words\nYes \n-- \nAnn",
        "It is late.\nYes",
    ),
    (
        "Content-Type: text/plain; format=Flowed; DelSp=Yes\n\nParcel  \n1Z99 \n9AA1",
        "Parcel 1Z999AA1",
    ),
    (
        "\n-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n- - Late\n\
         -----BEGIN PGP SIGNATURE-----\n\niQEz\n-----END PGP SIGNATURE-----",
        "- Late",
    ),
    ("\nLate\n_____\nHelp mailing list\nhttps://x.example/mailman/listinfo/help", "Late"),
    ("\nLate\n-----\nI want to unsubscribe", "Late\n-----\nI want to unsubscribe"),
    ("\nThanks\n\nSent from my iPhone\n", "Thanks"),
    (
        "\nLate\n\nThis email is confidential. If you are not the\nintended recipient, delete it.",
        "Late",
    ),
    ("Content-Transfer-Encoding: base64\n\nSGk=\n-- \nA list", "Hi"),
    (
        "Subject: Fwd: Size\n\n---------- Forwarded message ---------\nFrom: Ann <ann@x.example>\n\
         Date: 2 Mar 2026\nSubject: Size\nTo: <sales@shop.example>\n\n\nToo small",
        "Too small",
    ),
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
    let mail = Mail::parse(format!("{headers}{rest}").as_bytes()).unwrap();
    mail.messages(&company()).map(|mut messages| messages.remove(0))
}

#[test]
fn without_a_question_a_mail_of_an_uncertain_writer_goes_to_neither_address() {
    let read = |from: &str, reply_to: &str, subject: &str| {
        let raw = format!(
            "From: {from}\nTo: help@shop.example\nReply-To: {reply_to}\nSubject: {subject}\n\n"
        );
        Mail::parse(raw.as_bytes()).unwrap().messages_without_asking(&company()).unwrap().remove(0)
    };
    for (from, reply_to, subject, expected) in [
        ("Ann Lee <relay@host.example>", "ann@x.example", "Hello", Some("ann@x.example")),
        ("relay@host.example", "ann@x.example", "Hello", None),
        ("Shop <shop.site@gmail.com>", "ann@gmail.com", "Hello", None),
        ("Ann <ann@x.example>", "office@lawyer.example", "Hello", None),
        ("info@host.example", "info@x.example", "Hello", None),
        ("ann@x.example", "ann.lee@gmail.com", "Hello", Some("ann@x.example")),
        ("ann@x.example", "team@x.example", "Hello", Some("ann@x.example")),
        ("ann@x.example", "help@shop.example", "Hello", Some("ann@x.example")),
        ("ann@x.example", "bob@gmail.com", "unsubscribe", Some("ann@x.example")),
    ] {
        let message = read(from, reply_to, subject);
        assert_eq!(message["context"]["traits"]["email"].as_str(), expected, "{from} {reply_to}");
        assert_eq!(message["properties"]["reply_to"] == reply_to, expected.is_none());
        assert!(crate::names_customer(&message));
    }
    let id = |visitor| read("relay@host.example", visitor, "Hello")["anonymousId"].take();
    assert_eq!(id("ann@x.example"), id("ann@x.example"));
    assert_ne!(id("ann@x.example"), id("bob@x.example"));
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
fn the_footer_of_a_list_is_no_text_of_an_empty_mail() {
    let footer = "\n____\nHelp list\nTo unsubscribe send an email to leave@shop.example";
    assert_eq!(message(ASKS, footer).unwrap()["properties"]["text"], Value::Null);
}

#[test]
fn machines_neither_ask_nor_answer() {
    for (header, skip) in [
        ("Auto-Submitted: no", None),
        ("Subject: Re: Automatic reply: Pot", None),
        ("Auto-Submitted: Auto-Replied", Some(Skip::Automatic)),
        ("Auto-Submitted: auto-generated", Some(Skip::Automatic)),
        ("Auto-Submitted: auto-generated\nX-MS-Exchange-Inbox-Rules-Loop: a@shop.example", None),
        ("Auto-Submitted: auto-replied\nResent-From: a@shop.example", Some(Skip::Automatic)),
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
    let generated = format!("{form}\nAuto-Submitted: auto-generated");
    let group = "To: help@shop.example\nList-Id: h\nList-Post: <mailto:help@shop.example>\n\
                 Reply-To: help@shop.example\nX-Original-Sender: ann@x.example";
    for (from, rest, skip) in [
        ("form-submission@squarespace.info", form, None),
        ("formresponses@netlify.com", "To: help@shop.example", Some(Skip::Form)),
        ("shop@post.example", &generated, None),
        ("web@shop.example", &format!("{generated}\nCc: ann@x.example"), None),
        ("web@shop.example", &format!("{generated}\nX-Spam-Flag: YES"), Some(Skip::DraftOrSpam)),
        ("no-reply@news.example", &format!("{generated}\nList-Id: x"), Some(Skip::Bulk)),
        ("help@shop.example", group, None),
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
fn a_reply_is_a_message_for_each_of_its_customers() {
    let customers = |refers: &str| {
        let mail = format!("{ANSWERS}Cc: gus@x.example, ann@x.example\n{refers}\nSoon");
        let messages = Mail::parse(mail.as_bytes()).unwrap().messages(&company()).unwrap();
        let ids = std::collections::BTreeSet::from_iter(
            messages.iter().map(|one| one["messageId"].as_str()),
        );
        assert_eq!(ids.len(), messages.len());
        Vec::from_iter(messages.iter().map(|one| one["context"]["traits"]["email"].clone()))
    };
    let all = [json!("ann@x.example"), json!("gus@x.example"), Value::Null];
    assert_eq!(customers("In-Reply-To: <1@x>\n"), all);
    assert_eq!(customers(""), ["ann@x.example"]);
}

#[test]
fn a_reply_answers_its_thread_and_only_a_list_gives_all_its_words() {
    let for_thread = |headers: &str| {
        let mail = Mail::parse(format!("{headers}\nSoon").as_bytes()).unwrap();
        let last = mail.messages(&company())?.pop().unwrap();
        assert!(!crate::names_customer(&last), "{last}");
        Ok(last["properties"].clone())
    };
    let bare = json!({"conversation_id": "mail-573a9c468b3a3ac1", "from": "agent"});
    assert_eq!(for_thread(&format!("{ANSWERS}In-Reply-To: <1@x>\n")), Ok(bare));
    let staff = "From: lou@shop.example\nTo: help@shop.example\n";
    let on_list = format!("{staff}List-Post: <mailto:help@shop.example>\n");
    assert_eq!(for_thread(&format!("{on_list}In-Reply-To: <1@x>\n")).unwrap()["summary"], "Soon");
    let rewritten = on_list.replace("lou@shop.example", "Lou via Help <help@shop.example>");
    let reply = for_thread(&format!("{rewritten}Reply-To: lou@shop.example\nIn-Reply-To: <1@x>\n"));
    assert_eq!(reply.unwrap()["agent_name"], "Lou");
    assert_eq!(for_thread(&on_list), Err(Skip::Internal));
    assert_eq!(for_thread(&format!("{staff}In-Reply-To: <1@x>\n")), Err(Skip::Internal));
}

#[test]
fn a_forward_keeps_the_words_with_their_writer() {
    let inline = "Subject: Fwd: Coat\n\nSee this\n\nBegin forwarded message:\n\n\
                  > From: Tom <tom@x.example>\n> Date: 2 March 2026\n> Subject: Coat\n>\n> Too long";
    let attached = "Subject: FW: Coat\nContent-Type: multipart/mixed; boundary=b\n\n\
                    --b\n\nSee this\n--b\nContent-Type: message/rfc822\n\n\
                    From: tom@x.example\n\nToo long\n--b--";
    for forward in [inline, attached] {
        let read = |headers| {
            let message = message(headers, forward)?;
            let (customer, own) = (&message["context"]["traits"]["email"], &message["properties"]);
            Ok(json!([customer, own["text"], own["forwarded"], own["sender_name"]]))
        };
        assert_eq!(read(ASKS), Ok(json!(["ann@x.example", "See this", "Too long", "Ann Roe"])));
        let of_employee = read("From: Kim <kim@shop.example>\nTo: help@shop.example\n");
        assert_eq!(of_employee, Ok(json!(["tom@x.example", "Too long", null, null])));
        assert_eq!(read("From: help@shop.example\nTo: kim@shop.example\n"), Err(Skip::Internal));
    }
}

#[test]
fn a_missing_character_set_is_found() {
    let meta = b"<meta http-equiv=\"Content-Type\" content=\"text/html; charset=windows-1250\">";
    for (kind, body, text) in [
        ("text/plain", &b"\x1b$B%i%s%W\x1b(B"[..], "ランプ"),
        ("text/plain", b"Die Gr\xf6\xdfe stimmt nicht, 20 \x80", "Die Größe stimmt nicht, 20 €"),
        ("text/plain; charset=us-ascii", b"Le caf\xe9 est cass\xe9", "Le café est cassé"),
        ("text/plain; charset=US-ASCII", "Größe".as_bytes(), "Größe"),
        ("text/plain", b"\xc3\xe4\xe5 \xec\xee\xe9 \xe7\xe0\xea\xe0\xe7", "Где мой заказ"),
        ("text/html", &[&meta[..], b"P\xf8\xedli\x9a"].concat(), "Příliš"),
    ] {
        let mail = [format!("{ASKS}Content-Type: {kind}\n\n").as_bytes(), body].concat();
        assert_eq!(Mail::parse(&mail).unwrap().text, text);
    }
    let mail = [ASKS.as_bytes(), b"Subject: Die Gr\xf6\xdfe stimmt nicht\n\n"].concat();
    assert_eq!(Mail::parse(&mail).unwrap().subject.unwrap(), "Die Größe stimmt nicht");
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
    let pieces = format!("{ASKS}Content-Type: text/plain{}\n\n", ";a*1=b".repeat(40_000));
    Mail::parse(pieces.as_bytes()).unwrap();
    let long = format!("{ASKS}X-Long: {}\n\n", "a".repeat(256 << 10));
    assert_eq!(Mail::parse(long.as_bytes()).err(), Some(Error::LongHeaders));
}

#[test]
fn only_the_header_from_names_the_sender() {
    let mail = Mail::parse(b"From: ada@home.example\nFr om: eve@other.example\n\nHello").unwrap();
    assert_eq!(mail.addresses().collect::<Vec<_>>(), ["ada@home.example"]);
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
