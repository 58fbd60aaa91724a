//! Files and folders of mails, up to their messages.
#![allow(clippy::unwrap_used)]

use std::io::Cursor;

use serde_json::Value;

use crate::{File, Settings};

const ASKS: &str = "From: ann@gmail.com\nTo: help@shop.example\nDate: 3 May 2026 10:00 +0000\n";
const ANSWERS: &str = "From: lou@shop.example\nTo: ann@gmail.com\nDate: 3 May 2026 11:00 +0000\n";

/// A thread whose latest mail comes first, an automatic reply, and a mail without a date.
fn mails() -> [String; 5] {
    [
        format!("{ASKS}In-Reply-To: <2@x>\n\nFrom now on\nFrom Mon 10:00\n"),
        format!("{ANSWERS}Message-ID: <2@x>\nIn-Reply-To: <1@x>\n\nSoon\n> When?\n"),
        format!("{ASKS}Message-ID: <1@x>\n\nWhen?\n"),
        format!("{ANSWERS}Auto-Submitted: auto-replied\n\nAway\n"),
        "From: ann@gmail.com\nTo: help@shop.example\n\nHi\n".to_owned(),
    ]
}

fn mbox() -> String {
    let mails = mails().map(|mail| format!("From - Sun May  3 10:00:00 2026\n{mail}\n"));
    mails.concat().replace("From now", ">From now")
}

fn settings() -> Settings {
    Settings { name: "Inbox".into(), company: vec!["shop.example".into()], ..Settings::default() }
}

fn open(text: String, settings: &Settings) -> File {
    File::open(settings, Box::new(Cursor::new(text))).unwrap()
}

/// The messages, and the details of rejects.
fn read(file: &mut File) -> Vec<Value> {
    let items = file.lines.by_ref().map(|item| match item.unwrap() {
        Ok(entry) => serde_json::from_str(&entry.json).unwrap(),
        Err(reject) => reject.detail.into(),
    });
    items.collect()
}

#[test]
fn an_mbox_and_a_folder_give_the_same_conversation() {
    let mut file = open(mbox().replace('\n', "\r\n"), &settings());
    let mut found = read(&mut file);
    let whole = found[..4].to_vec();
    let for_thread = found.remove(2);
    assert!(for_thread["anonymousId"].is_null() && for_thread["properties"]["text"].is_null());
    let all = |name: &str| Vec::from_iter(found[..3].iter().map(|one| &one["properties"][name]));
    assert_eq!(all("text"), ["From now on\nFrom Mon 10:00", "Soon", "When?"]);
    assert_eq!(all("from"), ["customer", "agent", "customer"]);
    assert_eq!(all("conversation_id"), [all("conversation_id")[2]; 3]);
    assert_eq!(found[3..], ["Inbox, line 37: the mail has no valid `Date`"]);
    assert_eq!(file.warnings.all(), ["1 mail is left out: automatic reply or notification"]);

    let folder = tempfile::tempdir().unwrap();
    let settings = Settings { name: folder.path().into(), ..settings() };
    std::fs::create_dir(folder.path().join("cur")).unwrap();
    std::fs::write(folder.path().join("notes.txt"), "none").unwrap();
    assert!(File::of_folder(&settings).is_err());
    for (name, mail) in ["a.eml", "b.EML", "cur/1"].iter().zip(mails()) {
        std::fs::write(folder.path().join(name), mail).unwrap();
    }
    assert_eq!(read(&mut File::of_folder(&settings).unwrap()), whole);
}

#[test]
fn each_customer_of_a_reply_has_an_id_and_the_mail_counts_once() {
    let mail = format!("{ANSWERS}Cc: gus@x.example\nIn-Reply-To: <1@x>\n\nSoon\n");
    let mut file = open(format!("From - Sun May  3 10:00:00 2026\n{mail}"), &settings());
    let entries = file.lines.by_ref().map(|item| item.unwrap().ok().unwrap());
    let found = entries.map(|entry| (entry.json.contains("anonymousId"), entry.is_further));
    assert_eq!(Vec::from_iter(found), [(true, false), (true, true), (false, true)]);
}

#[test]
fn a_damaged_mbox_loses_no_mail_in_silence() {
    let settings = Settings { name: "a.mbox".into(), ..settings() };
    let headless = mbox().split_once('\n').unwrap().1.to_owned();
    assert_eq!(read(&mut open(headless, &settings)).len(), 5);
    assert_eq!(open(mbox().replace('\n', "\r"), &settings).warnings.all().len(), 1);
}

#[test]
fn an_unknown_or_absent_company_is_a_question() {
    for company in [vec![], vec!["shpo.example".to_owned()]] {
        let mut settings = Settings { company, ..settings() };
        let mut file = open(mbox(), &settings);
        assert!(read(&mut file).is_empty());
        let choices = &file.questions()[0].choices;
        let offered = Vec::from_iter(choices.iter().map(|choice| choice.flags[0].1.as_str()));
        assert_eq!(offered, ["ann@gmail.com", "shop.example", ""]);
        settings.answer(&choices[1].flags[0]).unwrap();
        assert_eq!(read(&mut file.reopen(&settings).unwrap()).len(), 5);
    }
}

#[test]
fn a_maildir_has_only_mails_and_knows_its_drafts() {
    let folder = tempfile::tempdir().unwrap();
    for (path, mail) in [
        ("cur/1.host:2,S", format!("DKIM-Signature: v=1\n{ASKS}\nWhen?")),
        ("new/2.host", format!("X-Original-To: help@shop.example\n{ASKS}\nNow?")),
        ("cur/3.host:2,DS", format!("{ANSWERS}\nWe refund 500 euros")),
        (".Drafts/cur/4.host:2,S", format!("{ANSWERS}\nOr 600")),
        (".INBOX.Junk/new/5.host", format!("Content-Type: text/plain\n{ASKS}\nYou have won")),
    ] {
        let path = folder.path().join(path);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, mail).unwrap();
    }
    let mut file = File::of_folder(&Settings { name: folder.path().into(), ..settings() }).unwrap();
    let found = read(&mut file);
    let texts = Vec::from_iter(found.iter().map(|one| &one["properties"]["text"]));
    assert_eq!(texts, ["When?", "Now?"]);
    assert_eq!(file.warnings.all(), ["3 mails are left out: draft or spam"]);
}

#[test]
fn a_sender_with_different_reply_addresses_is_a_question() {
    for sender in ["relay@host.example", "shop.form@gmail.com"] {
        let mail = |visitor| {
            format!(
                "From - Sun May  3 10:00:00 2026\nFrom: {sender}\nTo: help@shop.example\n\
                 Reply-To: {visitor}@gmail.com\nDate: 3 May 2026 10:00 +0000\n\nI am {visitor}\n\n"
            )
        };
        assert!(open(["ann", "ann"].map(mail).concat(), &settings()).questions().is_empty());
        for (choice, expected) in [(0, ["ann@gmail.com", "bob@gmail.com"]), (1, [sender; 2])] {
            let mut settings = settings();
            let mut file = open(["ann", "bob"].map(mail).concat(), &settings);
            assert!(read(&mut file).is_empty());
            settings.answer(&file.questions()[0].choices[choice].flags[0]).unwrap();
            let found = read(&mut file.reopen(&settings).unwrap());
            let customers = found.iter().map(|one| &one["context"]["traits"]["email"]);
            assert_eq!(Vec::from_iter(customers), expected);
        }
    }
}
