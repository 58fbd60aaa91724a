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
    let texts = Vec::from_iter(long.words.iter().map(|words| words.text.as_str()));
    assert_eq!((texts[0], texts[1], texts[11], long.words_left_out), ("0", "19", "29", 18));
}
