//! Fuzz targets: conditions that become rows, and the fields of a form.

use acquaint_fuzz::Target;
use serde_json::Value;

use super::{Family, ROOT, Row, words};
use crate::request::Fields;

/// Checks that a second pass through the form changes nothing. Returns whether no JSON is left.
fn passes(when: &Value) -> bool {
    let root = Row::root(when);
    let first = root.condition(ROOT).expect("a complete form");
    assert!(words::sentence(when).starts_with("Customers "));
    let is_rows = has_no_json(&root);
    assert!(!is_rows || Row::root(&first).condition(ROOT) == Ok(first));
    is_rows
}

fn has_no_json(row: &Row) -> bool {
    row.kind.family != Family::Json && row.rows.iter().all(has_no_json)
}

#[test]
fn segment_rows() {
    let corpus =
        include_str!("../../../../../../model/experience-model/tests/conditions.ndjson").lines();
    Target::new("segment_rows", corpus.map(|line| line.as_bytes().to_vec()), 3_000)
        .test(|input| serde_json::from_slice(input).is_ok_and(|when| passes(&when)));
}

#[test]
fn segment_form() {
    let corpus = [
        "c-kind=none&c.1-kind=did&c.1-of=A&c.1-0-aspect=where&c.1-0-name=a&c.1-0-test=is+one+of\
         &c.1-0-value0000=1&c.1-0-value0001=%22b%22&do=add:c.1:within",
        "c-kind=all&c.1-kind=any&c.1.1-kind=did&c.1.1-of=A&c.1.1-0-aspect=then_not&c.1.1-0-name=B\
         &c.1.1-0-count0=3&c.1.1-0-unit0=d&c.2-kind=trait&c.2-shown-kind=did&do=remove:c:1",
        r#"json={"measure":"orders","at_least":2}&do=take:did:A"#,
    ];
    Target::new("segment_form", corpus.map(|form| form.as_bytes().to_vec()), 3_000).test(|input| {
        let root = Row::read(&Fields::parse(input));
        root.is_ok_and(|root| root.condition(ROOT).is_ok_and(|when| passes(&when)))
    });
}
