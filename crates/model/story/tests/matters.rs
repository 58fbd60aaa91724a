//! Matters open and close by their ids.

use acquaint_profile::Timestamp;
use acquaint_profile::reading::{Aliases, Reading};
use acquaint_story::Due;

use crate::{DEFAULT, script, story};

#[test]
fn a_step_changes_only_its_matter() {
    let table = r#"
        desk: Promise Made {"what": "a"} | desk: Promise Made {"what": "b"} => b a
        desk: Promise Made {"what": "a", "id": 1, "conversation_id": 9} | desk: Promise Made {"what": "b", "id": 2, "conversation_id": 9} | desk: Promise Kept {"promise_id": "1"} => b
        desk: Promise Made {"what": "a"} | desk: Promise Kept {} => none
        desk: Promise Made {"what": "a"} | desk: Promise Made {"what": "b"} | desk: Promise Kept {} => b a
        desk: Promise Made {"what": "a"} | desk: Promise Made {"what": "b"} | desk: Promise Kept {"what": "b"} => a
        desk: Promise Made {"what": "a", "id": 1} | desk: Ticket Solved {"id": 1} => a
        desk: Ticket Opened {"subject": "a", "ticketId": 1} | desk: Ticket Solved {"id": 1} | desk: Ticket Reopened {"id": 1} => a
        desk: Support Case Created {"title": "a", "case_id": 1} | desk: Case Updated {"id": 1, "status": "Solved"} => none
        desk: Ticket Opened {"subject": "a", "id": 1} | web: Ticket Solved {"id": 1} | web: Ticket Solved {} => a
        web: Feedback Given {"topic": "a", "id": 1} | desk: Feedback Addressed {"id": 1} | web: Feedback Given {"id": 1} => none
        desk: Promise Made {"what": "a"} | web: Promise Made {"what": "b"} | desk: Promise Kept {} => b
    "#;
    for row in table.trim().lines() {
        let (lines, expected) = row.split_once(" => ").unwrap();
        let matters = story(&script(&lines.replace(" | ", "\n")), DEFAULT).matters.into_iter();
        let open: Vec<_> =
            matters.filter(|one| one.is_open()).map(|one| one.subject.unwrap()).collect();
        assert_eq!(open.join(" "), expected.replace("none", ""), "{lines}");
    }
}

#[test]
fn a_made_id_never_changes() {
    let matters = story(&script("desk: Promise Made {}"), DEFAULT).matters;
    assert_eq!(matters[0].key, "p-bthqcmr");
}

#[test]
fn a_due_time_is_parsed_or_refused() {
    let zone = &acquaint_profile::Zone::named("Pacific/Kiritimati").unwrap();
    for (due, end) in [
        (r#""2026-01-31""#, Some("2026-02-01T00:00:00+14:00")),
        (r#""2026-01-31T12:00:00+01:00""#, Some("2026-01-31T11:00:00Z")),
        (r#""2026-01-31T12:00:00""#, None),
        (r#""2026-02-30""#, None),
        (r#""next Friday at noon""#, None),
        ("1769860800", None),
    ] {
        let sent = script(&format!("desk: Promise Made {{\"dueAt\": {due}}}"));
        let read = Due::of(&Reading::of(&sent[0], &Aliases::default()));
        let end = end.map(|end| Timestamp::parse_rfc3339(end).unwrap());
        assert_eq!(read.ok().map(|due| due.unwrap().end(zone)), end, "{due}");
        let matter = story(&sent, DEFAULT).matters.remove(0);
        match end {
            Some(end) => {
                assert!(matter.is_overdue(end, zone));
                assert!(!matter.is_overdue(Timestamp(end.0 - 1), zone));
            }
            None => assert_eq!(matter.details["due_at"], due.trim_matches('"')),
        }
    }
}

#[test]
fn a_ticket_keeps_its_thread() {
    let lines = r#"desk: Ticket Opened {"id": 1, "text": "It jams"}
        desk: Ticket Updated {"id": 1, "text": "It jams", "priority": "high"}
        desk: Ticket Replied {"id": 1, "text": "Who knows it?", "internal": true}
        desk: Ticket Replied {"id": 1, "text": "Use tray 2", "agent_name": "Lou"}
        desk: Ticket Replied {"id": 1, "text": "Thanks", "from": "customer"}
        desk: Ticket Solved {"id": 1}"#;
    let words = story(&script(lines), DEFAULT).matters.remove(0).thread.words;
    let told = words
        .iter()
        .map(|one| format!("{} {:?}: {}", one.time.0 / 60_000, one.side.unwrap(), one.text));
    assert_eq!(
        Vec::from_iter(told),
        ["0 Customer: It jams", "3 Agent: Use tray 2", "4 Customer: Thanks"]
    );
}
