//! Conversations have their sides, their course and their words.

use acquaint_profile::Thousandths;
use acquaint_profile::reading::Side;

use crate::{DEFAULT, script, story};

#[test]
fn a_chat_in_the_form_of_segment() {
    let lines = r#"
        chat: Live Chat Conversation Started {"conversation_id": 1, "message_body": "It leaks"}
        chat: Live Chat Message Sent {"conversation_id": 1, "message_body": "It leaks", "sentiment": 0.2}
        chat: Live Chat Message Received {"conversation_id": 1, "message_body": "Restart it", "from": "bot"}
        chat: Live Chat Message Sent {"conversation_id": 1, "message_body": "No!", "sentiment": -0.9}
        chat: Live Chat Message Received {"conversation_id": 1, "message_body": "Sorry", "agent_name": "Lou"}
        chat: Live Chat Conversation Transferred {"conversation_id": 1}
        chat: Live Chat Message Received {"conversation_id": 1, "message_body": "A new one", "agent_name": "Kim"}
        chat: Live Chat Conversation Ended {"conversation_id": 1, "message_body": "A new one", "sentiment": 0.5}"#;
    let [chat] = &story(&script(lines), DEFAULT).conversations[..] else { panic!() };
    let sides = [(Side::Customer, 2), (Side::Agent, 2), (Side::Bot, 1)];
    assert_eq!(chat.messages, sides.map(|(side, count)| (Some(side), count)).into());
    assert_eq!((chat.first_response_ms, chat.handovers), (Some(240_000), 2));
    assert_eq!((chat.channel.as_str(), chat.ended), ("chat", Some(chat.updated)));
    assert_eq!(chat.agents, ["Lou", "Kim"]);
    let scores = [chat.mood.peak, chat.mood.end, chat.mood.peak_end()];
    assert_eq!(scores, [-900, 500, -200].map(|score| Some(Thousandths(score))));
}

#[test]
fn a_pause_ends_a_conversation_and_a_long_one_keeps_its_request() {
    let line = |number| format!("chat: Message Received {{\"text\": \"{number}\"}}\n");
    let mut sent = script(&String::from_iter((0..31).map(line)));
    sent[30].time.0 += 3_600_000;
    let [_, long] = &story(&sent, DEFAULT).conversations[..] else { panic!() };
    let texts = Vec::from_iter(long.thread.words.iter().map(|words| words.text.as_str()));
    assert_eq!((texts[0], texts[1], texts[11], long.thread.left_out), ("0", "19", "29", 18));
}

#[test]
fn a_request_waits_for_an_employee() {
    let table = r#"
        Live Chat Message Sent {"chat_id": 1} | Live Chat Conversation Ended {"chat_id": 1} => 1
        Live Chat Message Sent {"chat_id": 1} | Live Chat Message Received {"chat_id": 1, "from": "bot"} => 1
        Live Chat Message Sent {"chat_id": 1} | Live Chat Message Received {"chat_id": 1} | Live Chat Message Sent {"chat_id": 1} => 1
        Live Chat Message Sent {"chat_id": 1} | Live Chat Message Received {"chat_id": 1} | Live Chat Message Sent {"chat_id": 1, "text": "Thanks!"} => 0
        Live Chat Message Sent {"chat_id": 1} | Live Chat Message Sent {"chat_id": 1, "text": "Thanks!"} => 1
        Email Received {"subject": "Refund order 7", "text": "Thanks, Ann"} => 1
        Email Received {"subject": "Re: Refund", "text": "Thanks, Ann"} => 0
        Email Received {"subject": "Re: Refund", "text": "Thanks", "attachments": ["bill.pdf"]} => 1
        Email Received {"subject": "Automatic reply: Refund", "text": "I am away"} => 0
        Email Received {"text": "I am away", "automatic": true} => 0
        Live Chat Message Sent {} | Live Chat Message Sent {} | Live Chat Message Received {} => 0
        Live Chat Conversation Started {"chat_id": 1} | Live Chat Conversation Ended {"chat_id": 1} => 0
        Call Received {"summary": "Asked for the hours"} => 0
        Call Missed {} => 1
        Call Missed {} | Call Completed {} => 0
        Call Missed {"call_id": 1} | Call Completed {"call_id": 1} => 1
        Call Missed {"call_id": 1} | Call Completed {"call_id": 2} => 0
        Call Completed {"call_id": 1} | Call Missed {"call_id": 2} => 1
        Ticket Opened {"id": 1} | Ticket Replied {"id": 1} | Ticket Replied {"id": 1, "from": "customer"} => 1
        Ticket Opened {"id": 1} | Ticket Replied {"id": 1} | Ticket Opened {"id": 1} => 0
        Ticket Opened {"id": 1} | Ticket Replied {"id": 1} | Survey Answered {"ticket_id": 1, "survey": "csat", "score": 1} => 0
        Ticket Opened {"id": 1, "from": "agent"} | Ticket Replied {"id": 1, "from": "customer"} => 1
        Ticket Opened {"id": 1} | Ticket Solved {"id": 1} | Ticket Replied {"id": 1, "from": "customer", "text": "Still loud"} => 1
        Ticket Opened {"id": 1} | Ticket Solved {"id": 1} | Ticket Replied {"id": 1, "from": "customer", "text": "Thank you"} | Ticket Reopened {"id": 1} => 0
        Ticket Opened {"id": 1} | Ticket Solved {"id": 1} | Ticket Opened {"id": 1, "from": "customer"} => 1
        Ticket Opened {"id": 1} | Ticket Replied {"id": 1} | Email Received {"ticket_id": 1} => 1
        Ticket Opened {"id": 1} | Ticket Replied {"id": 1} | Email Received {"ticket_id": 1} | Ticket Replied {"id": 1} => 0
        Ticket Opened {"id": 1, "conversation_id": "a"} | Email Received {"conversation_id": "a"} | Email Sent {"conversation_id": "b", "ticket_id": 1} => 0
        Ticket Opened {"id": 1} | Ticket Replied {"id": 1, "from": "agent", "public": false} => 1
        Ticket Opened {"id": 1} | Ticket Replied {"id": 1, "from": "customer"} => 1
        Ticket Opened {"id": 1} | Ticket Replied {"id": 1} => 0
        Ticket Opened {"id": 1} | Ticket Updated {"id": 1, "from": "agent", "text": "Done"} => 0
        Ticket Opened {"id": 1} | Email Sent {"ticket_id": 1, "text": "Done"} => 0
        Email Received {"ticket_id": 1} | Ticket Opened {"id": 1} | Ticket Solved {"id": 1} => 0
    "#;
    for row in table.trim().lines() {
        let (lines, expected) = row.split_once(" => ").unwrap();
        let mut sent = script(&format!("desk: {}", lines.replace(" | ", "\ndesk: ")));
        // Each message comes after a pause that ends a chat without an id.
        sent.iter_mut().for_each(|one| one.time.0 *= 90);
        let story = story(&sent, DEFAULT);
        let tickets = story.matters.iter().map(|one| one.waiting);
        let waiting = tickets.chain(story.conversations.iter().map(|one| one.waiting));
        assert_eq!(waiting.flatten().count().to_string(), expected, "{lines}");
    }
}

#[test]
fn a_wait_begins_with_the_oldest_request_after_the_last_reply() {
    let lines = r#"
        desk: Ticket Opened {"id": 1, "text": "It is loud"}
        desk: Ticket Replied {"id": 1, "from": "agent", "text": "Which model?"}
        desk: Ticket Replied {"id": 1, "from": "customer", "text": "K2"}
        desk: Ticket Replied {"id": 1, "from": "bot", "text": "We will answer soon"}
        desk: Ticket Replied {"id": 1, "from": "customer", "text": "Can you call me?"}
        web: Email Sent {"ticket_id": 1, "text": "Anybody can send this"}"#;
    let sent = script(lines);
    let ticket = &story(&sent, DEFAULT).matters[0];
    assert_eq!((ticket.responded, ticket.waiting), (Some(sent[1].time), Some(sent[2].time)));
}

#[test]
fn only_closing_thanks_wait_for_nothing() {
    let waits = |text: &str| {
        let line = format!("desk: Message Received {}", serde_json::json!({"text": text}));
        story(&script(&line), DEFAULT).conversations[0].waiting.is_some()
    };
    for text in [
        "thx",
        "Great, thanks Lou!",
        "No, that's all. Have a nice day",
        "you too",
        "Hi Lou, thank you so much for your help. Best regards, Ann Roe, Acme Ltd, +1 202 555 0101",
        "Vielen Dank für die schnelle Hilfe!",
        "Merci beaucoup, bonne journée",
        "ありがとうございました。",
        "👍",
        "Thank you for your help Lou.",
    ] {
        assert!(!waits(text), "{text}");
    }
    for text in [
        "ok",
        "Yes please, thanks",
        "Thanks, and the invoice?",
        "Thanks. It is still loud",
        "Thanks for nothing",
        "Thanks, I need help",
        "Thanks, can you look again",
        "THANKS REFUND NOW",
        "Thanks, 4711",
        "Thanks! Still Broken",
        "No one helped me. Thanks a lot",
        "Help 🙏",
        "Thanks. Regards, Ann. Also my lamp has a crack",
        "Danke, die Lampe ist kaputt",
        "Thanks. With regards to my order: it is late",
        "Thanks. Regards, Ann. P.S. Send the bill",
    ] {
        assert!(waits(text), "{text}");
    }
}

#[test]
fn an_assent_closes_only_after_an_agent_has_taken_leave() {
    for (from, last, text, waits) in [
        ("agent", "Is there anything else I can do?", "No, all good", false),
        ("agent", "It is on its way. Have a nice day!", "ok.", false),
        ("agent", "Gern. Schönen Tag noch!", "Prima", false),
        ("agent", "Shall I send a new one?", "ok", true),
        ("agent", "Anything else?", "Yes", true),
        ("agent", "Anything else?", "Help", true),
        ("agent", "Anything else?", "No, it is still loud", true),
        ("bot", "Anything else?", "No", true),
    ] {
        let lines = format!(
            "desk: Message Sent {}\ndesk: Message Received {}",
            serde_json::json!({"from": from, "text": last}),
            serde_json::json!({"text": text}),
        );
        let waiting = story(&script(&lines), DEFAULT).conversations[0].waiting;
        assert_eq!(waiting.is_some(), waits, "{last} {text}");
    }
}

#[test]
fn an_old_chat_does_not_answer_a_new_ticket() {
    for (hours, is_waiting) in [(0, false), (23, false), (25, true)] {
        let mut sent = script(
            r#"desk: Live Chat Message Sent {"conversation_id": "c"}
            desk: Live Chat Message Received {"conversation_id": "c"}
            desk: Ticket Opened {"ticket_id": 1, "conversation_id": "c"}"#,
        );
        sent[2].time.0 += hours * 3_600_000;
        assert_eq!(story(&sent, DEFAULT).matters[0].waiting.is_some(), is_waiting, "{hours}");
    }
}
