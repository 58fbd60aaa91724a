//! Duplicates and matches on the command line.

#![allow(clippy::unwrap_used)]

use acquaint_testing::{Server, ServerOptions};
use serde_json::json;

use crate::agents::track;
use crate::story_surfaces::{check, output};

#[tokio::test]
async fn a_pair_is_listed_merged_undone_and_rejected() {
    let server = Server::start(&ServerOptions::default()).await;
    for (user, name) in [("bob", "Bob Holt"), ("robert", "Robert Holt")] {
        let traits = json!({"name": name, "birthday": "1961-02-23", "address": "12 Elm St"});
        track(&server, &json!({"type": "identify", "userId": user, "traits": traits})).await;
    }
    check(
        &server,
        &[
            ("duplicates", 0, "first name variant"),
            ("match surname=Holt dob=23.2.1961", 0, "Robert Holt"),
            ("duplicates merge", 0, "would merge 1 pair"),
            ("duplicates runs", 0, "no runs"),
        ],
    );
    let merged = output(&server, "duplicates merge --above 0.99 --yes", 0);
    let undo = offered(&merged, "duplicates undo");
    check(
        &server,
        &[
            ("duplicates", 0, "no likely duplicates"),
            (undo, 0, "undone: 1 merge"),
            ("duplicates reject user_id:bob user_id:robert", 0, "never-link"),
            ("duplicates merge --yes", 0, "nothing to merge"),
            ("duplicates accept user_id:bob user_id:robert", 0, "must-link"),
        ],
    );
}

#[tokio::test]
async fn a_reason_is_counted_sampled_accepted_and_undone() {
    let server = Server::start(&ServerOptions::default()).await;
    for (name, city) in [("Ada Holt", "Ithaca"), ("Tom Sorley", "Leeds"), ("Edith Lund", "Bergen")]
    {
        for copy in 1..=2 {
            let traits = json!({"name": name, "city": city, "employer": format!("{city} Mills")});
            let user = format!("{city}-{copy}");
            track(&server, &json!({"type": "identify", "userId": user, "traits": traits})).await;
        }
    }
    let preview = output(&server, "duplicates merge --above 0.9", 0);
    let row = preview.lines().find(|line| line.starts_with("little_evidence")).unwrap();
    assert!(row.split_whitespace().skip(1).take(2).eq(["3", "3"]), "{preview}");
    check(
        &server,
        &[
            ("duplicates reject user_id:Leeds-1 user_id:Leeds-2", 0, "never-link"),
            ("duplicates sample genders --above 0.9", 0, "0 of 0 pairs"),
            ("duplicates sample chain", 0, "cannot be accepted"),
        ],
    );
    let sample = output(&server, "duplicates sample little_evidence --above 0.9 --limit 1", 0);
    assert!(sample.contains("1 of 2 pairs"), "{sample}");
    let merged = output(&server, offered(&sample, "duplicates merge"), 0);
    assert!(merged.contains("accepting little_evidence adds 2 pairs"), "{merged}");
    check(&server, &[(offered(&merged, "duplicates undo"), 0, "undone: 2 merges")]);
}

/// The command that an output offers.
fn offered<'a>(output: &'a str, start: &str) -> &'a str {
    output[output.find(start).unwrap()..].lines().next().unwrap()
}
