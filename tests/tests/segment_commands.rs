//! Segments, measures and the journey on the command line.

#![allow(clippy::unwrap_used)]

use std::time::Duration;

use acquaint_testing::{Server, ServerOptions};
use serde_json::json;

use crate::agents::track;
use crate::story_surfaces::{check, output};

/// Repeats a command until the node has caught up, and its output has this part.
async fn eventually(server: &Server, line: &str, part: &str) {
    for _ in 0..300 {
        if output(server, line, 0).contains(part) {
            return;
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    check(server, &[(line, 0, part)]);
}

#[tokio::test]
async fn a_segment_is_defined_measured_and_deleted() {
    let server = Server::start(&ServerOptions::default()).await;
    for (user, name, score) in [("ada", "=Ada", 2), ("bob", "Bob", 9), ("eve", "Eve", 10)] {
        track(&server, &json!({"type": "identify", "userId": user, "traits": {"name": name}}))
            .await;
        let answer = json!({"type": "track", "userId": user, "event": "Survey Answered",
            "properties": {"survey": "nps", "score": score, "text": "Slow", "touchpoint": "till"}});
        track(&server, &answer).await;
    }
    let file = |name: &str, text: &str| {
        std::fs::write(server.dir().join(name), text).unwrap();
        server.dir().join(name).display().to_string()
    };
    let sad = file("sad.toml", "says = 'Unhappy'\nwhen = { measure = 'nps.last', at_most = 6 }");
    check(&server, &[(&format!("segment put sad --file {sad} --consent ads"), 0, "says: Unhappy")]);
    let entry = "entered sad (definition, not fired: no consent)";
    eventually(&server, "segment changes --segment sad", entry).await;
    let stages = file("stages.json", r#"{"stage": [{"name": "guest", "when": {"seen": true}}]}"#);
    check(
        &server,
        &[
            (r#"segment put sad --when {"measure":"nps.lst","is":1}"#, 1, "nps.last"),
            ("segment put sad --when {", 2, "--when"),
            ("computed put worst --did survey_answered --op min", 1, "/property"),
            ("computed put worst --op min", 2, "--did"),
            ("computed put worst --did survey_answered --op min --property score", 0, "min score"),
            ("computed list", 0, "worst"),
            ("computed show worst --json", 0, "survey_answered"),
            ("computed delete worst", 0, "deleted worst"),
            ("segment preview", 2, "--when"),
            ("segment show sad", 0, "sad: 1 member"),
            (r#"segment preview --when {"measure":"nps.last","at_least":9}"#, 0, "2 customers"),
            ("segment put sad --consent adds", 1, "unknown consent purpose `adds`"),
            ("segment members sad", 0, "0 customers"),
            ("segment members sad --all", 0, "=Ada"),
            ("segment members sad --all --csv", 0, r#","ada",,"'=Ada","#),
            ("segment persona sad", 0, "nps detractor 1"),
            ("segment explain sad user_id:bob", 0, "nps.last at most 6  fails, decides  9"),
            ("lookup user_id:ada --fields measures,segments", 0, "2 (0-10), detractor"),
            ("measure", 0, "+33.3"),
            ("measure nps --segment sad --within 7d", 0, "nps: -100.0 (n = 1, 1 customer)"),
            ("measure nps --by touchpoint", 0, "till   +33.3  3  detractor 1, promoter 2"),
            ("measure nps --customers --class promoter --limit 1", 0, "2 customers\ncontinue"),
            ("measure nps --by month", 0, "95 % interval: -"),
            ("measure nps --within 7d", 0, "before: no data (n = 0), from "),
            ("measure revenue --from 2025-01-01T12:00:00+02:00", 0, "warning: "),
            (r#"segment preview --when {"trait":"name","at_least":1}"#, 0, "not compared: 3"),
            (r#"segment preview --when {"trait":"nme","is":"Bob"}"#, 0, "warning: "),
            ("journey", 0, "33.3 (n = 3)"),
            ("experience comments", 0, "nps 2 at till"),
            ("journey", 0, "advocacy       2"),
            ("segment put sad --cooldown 7d", 0, "consent to: ads\n  cooldown: "),
            ("segment disable sad", 0, "sad: disabled"),
            ("segment delete sad", 0, "deleted sad"),
            ("segment show sad", 3, "sad"),
            ("segment enable two_bad --json", 0, r#""version": 1"#),
            ("segment list", 0, "Two bad experiences"),
            (&format!("webhook create {} --segment sad", server.url("/")), 3, "sad"),
            (&format!("experience set {stages}"), 0, "in force"),
            (&format!("experience set {}", file("empty", "")), 2, "it is empty"),
            ("experience show", 0, r#""name": "guest""#),
        ],
    );
    eventually(&server, "journey", "guest  3").await;
}
