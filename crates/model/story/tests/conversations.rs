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
        Live Chat Message Sent {"chat_id": 1} | Live Chat Message Received {"chat_id": 1} | Live Chat Message Sent {"chat_id": 1} => 0
        Live Chat Message Sent {} | Live Chat Message Sent {} | Live Chat Message Received {} => 0
        Live Chat Conversation Started {"chat_id": 1} | Live Chat Conversation Ended {"chat_id": 1} => 0
        Call Received {"summary": "Asked for the hours"} => 0
        Call Missed {} => 1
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
