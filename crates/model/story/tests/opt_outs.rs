//! Wordings of opt-outs, and the messages that wait for an employee.

use acquaint_profile::Timestamp;
use acquaint_story::Certainty::{Ambiguous, Clear, Keyword, Possible};
use acquaint_story::Wording;

use crate::{DEFAULT, profile, script, story};

#[test]
fn wordings_have_their_certainty_in_a_text_message() {
    for (expected, texts) in [
        (
            Some(Keyword),
            "stop |STOP!|Stop.|STOPALL|stop all|Unsubscribe|opt-out|Opt out|Revoke|Quit|ARRÊT|\
             arre\u{302}t|Stop promotions|STOP STOP|🛑 Stop|Remove me|СТОП",
        ),
        (Some(Ambiguous), "Cancel|END.|baja"),
        (
            Some(Clear),
            "Stop. Thank you|Please stop|Please stop texting me|stop sending me these messages|\
             Don’t text me again|Do not contact me anymore.|No more texts please|Opt me out|\
             I don't want any more messages|I no longer want to receive these texts|\
             Take me off your list|remove my phone number from your mailing list|Leave me alone|\
             I sold the car, so long. Can you stop texting me?|I want to unsubscribe|\
             I withdraw my consent|Bitte keine SMS mehr|Ich möchte keine Werbung mehr erhalten|\
             Je ne veux plus recevoir de SMS|No quiero recibir más mensajes|Quiero darme de baja|\
             Não quero mais receber mensagens|I said stop|I don't want to hear from you again",
        ),
        (
            Some(Possible),
            "Stop, wrong address!|Please stop emailing me|Don't text me before nine|Wrong number|\
             How do I unsubscribe?|When will the texts stop?|STOP Sent from my phone|\
             stop sending me these silly texts|I click unsubscribe and nothing happens|\
             Non-stop texts|No texts please|REMOVE|Cancel my subscription to the newsletter",
        ),
        (
            None,
            "Can the driver stop at the back door?|Cancel my order|Please stop the order|\
             I will stop by tomorrow|Please don't stop texting me|I do not want to unsubscribe|\
             I don't get your texts|I did not receive the email|Why don't you call me?|\
             No I want texts|Reply STOP to opt out|Text STOP to unsubscribe|Call me to cancel|\
             To unsubscribe, click here|Remove it from my wish list|I don't have your email|\
             At the end of the call|Cancel my subscription|I don't hear from you|\
             Ich habe keine E-Mail erhalten|Delete it|Thanks|",
        ),
    ] {
        for text in texts.split('|') {
            assert_eq!(Wording::of(text, "sms").map(|one| one.certainty), expected, "{text}");
        }
    }
}

/// The marks in the story of a script.
fn marks(lines: &str) -> Vec<String> {
    let mut interactions = script(lines);
    interactions.iter_mut().for_each(|one| one.received = Timestamp(i64::MAX));
    let mut story = story(&interactions, DEFAULT);
    story.mark_opt_outs(&profile(&interactions), &[], "mark");
    let conversations = story.conversations.iter().map(|one| &one.details);
    let matters = story.matters.iter().map(|one| &one.details);
    let all = conversations.chain(matters).chain(story.events.iter().map(|one| &one.details));
    all.filter_map(|details| details.get("mark").cloned()).collect()
}

#[test]
fn the_customers_words_are_marked_wherever_they_stand() {
    let long = format!(r#"crm: Email Received {{"text": "{}Unsubscribe me"}}"#, "Hm. ".repeat(400));
    for line in [
        r#"crm: Chat Message Received {"text": "Hello. Unsubscribe me!"}"#,
        r#"crm: Email Received {"subject": "Unsubscribe me"}"#,
        r#"crm: Ticket Opened {"ticket_id": "1", "subject": "Unsubscribe me", "text": "Hello"}"#,
        r#"crm: Ticket Replied {"ticket_id": "1", "from": "customer", "text": "Unsubscribe me"}"#,
        r#"crm: Survey Answered {"survey": "nps", "score": 2, "text": "Unsubscribe me"}"#,
        r#"crm: Form Submitted {"summary": "Anything else? Unsubscribe me"}"#,
        r#"crm: Call Completed {"agent": "Mo", "transcript": "Ada: Unsubscribe me"}"#,
        &long,
    ] {
        assert_eq!(marks(line), ["Unsubscribe me"], "{line}");
    }
    assert_eq!(marks(r#"web: Message Received {"text": "Stop"}"#), ["Stop (unverified)"]);
    for line in [
        r#"crm: Message Sent {"from": "agent", "text": "Unsubscribe me"}"#,
        r#"crm: Note Added {"text": "Unsubscribe me"}"#,
        r#"crm: Chat Message Received {"text": "Cancel"}"#,
        r#"crm: Email Received {"subject": "Re: Unsubscribe me", "text": "Thanks\n> Stop"}"#,
    ] {
        assert_eq!(marks(line), [""; 0], "{line}");
    }
}

#[test]
fn only_a_later_decision_on_each_medium_or_a_review_ends_the_wait() {
    let asks = r#"crm: Chat Message Received {"text": "Stop texting and emailing me"}"#;
    let decision = |source: &str, purpose: &str, granted: bool| {
        format!(
            "{source}: Consent Updated {{\"purpose\": \"{purpose}\", \"granted\": {granted}}}\n"
        )
    };
    let (sms, mail) =
        (decision("crm", "sms_marketing", false), decision("crm", "newsletter", true));
    assert_eq!(marks(&format!("{sms}{mail}{asks}")).len(), 1);
    for (later, expected) in [
        (r#"crm: Chat Message Sent {"from": "agent", "text": "Done"}"#.to_owned(), 1),
        (sms.clone(), 1),
        (format!("{sms}{mail}"), 0),
        (decision("crm", "marketing", false), 0),
        (decision("crm", "marketing", true), 1),
        (decision("web", "marketing", false), 1),
        (decision("crm", "text_analysis", false) + &mail, 1),
        (r#"crm: Note Added {"id": "opt-out"}"#.to_owned(), 0),
        (r#"web: Note Added {"id": "opt-out"}"#.to_owned(), 1),
        (format!("crm: Note Added {{\"id\": \"opt-out\"}}\n{asks}"), 1),
    ] {
        assert_eq!(marks(&format!("{asks}\n{later}")).len(), expected, "{later}");
    }
}
