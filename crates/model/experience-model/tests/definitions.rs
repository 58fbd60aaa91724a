//! Errors in definitions, references between them, and the data that they read.

use acquaint_experience_model::{Condition, Definitions, Settings};
use acquaint_profile::reading::Data;
use serde_json::{Value as Json, json};

use crate::support::condition;

/// The segments `s0` to `s4`, each of which refers to the one before.
fn chain() -> Definitions {
    let first = condition(&json!({"trait": "health.diet", "exists": true}));
    (1..=4).fold(Definitions::default().with("s0", first), |known, number| {
        let when = condition(&json!({"in_segment": format!("s{}", number - 1)}));
        known.check(&format!("s{number}"), &when).unwrap();
        known.with(&format!("s{number}"), when)
    })
}

#[track_caller]
fn refused(when: Json, pointer: &str, expected: &str, nearest: Option<&str>) {
    let error = Condition::parse(&when).and_then(|when| chain().check("new", &when)).unwrap_err();
    assert_eq!((&*error.pointer, error.nearest.as_deref()), (pointer, nearest), "{error}");
    assert!(error.expected.contains(expected), "{error}");
}

#[test]
fn an_error_has_the_place_the_expectation_and_the_nearest_name() {
    refused(
        json!({"all": [{"trat": "a", "is": 1}]}),
        "/when/all/0/trat",
        "condition",
        Some("trait"),
    );
    refused(json!({"trait": "a", "atleast": 1}), "/when/atleast", "field", Some("at_least"));
    refused(json!({"did": "A", "witin": "1d"}), "/when/witin", "field", Some("within"));
    refused(json!({"dd": "A", "channel": "web"}), "/when/dd", "field", Some("did"));
    refused(json!({"measure": "nps", "is": 1}), "/when/measure", "measure", Some("nps.last"));
    refused(json!({"stage": "suport"}), "/when/stage", "stage", Some("support"));
    refused(json!({"in_segment": "t2"}), "/when/in_segment", "segment that is enabled", Some("s2"));
    refused(json!({"did": "A", "within": "1mo"}), "/when/within", "30d", None);
    refused(json!({"did": "A", "at_least": 2}), "/when/at_least", "`times`", None);
    refused(json!({"did": "A", "between": ["1d", "9d"]}), "/when/between", "longer", None);
    refused(json!({"did": "A", "where": {"a/b": {"in": 1}}}), "/when/where/a~1b/in", "list", None);
    refused(json!({"measure": "risk", "is": "60"}), "/when/is", "a number", None);
    refused(json!({"trait": "a"}), "/when", "comparison", None);
    refused(json!({"any": []}), "/when/any", "1 to 64", None);
}

#[test]
fn limits_are_exact() {
    let leaf = json!({"seen": true});
    let deep = (0..8).fold(leaf.clone(), |inner, _| json!({"not": inner}));
    let wide = json!({"any": vec![&leaf; 64]});
    assert!(Condition::parse(&deep).is_ok() && Condition::parse(&wide).is_ok());
    refused(json!({"not": deep}), &format!("/when{}", "/not".repeat(8)), "at most 8", None);
    refused(json!({"all": [wide, leaf]}), "/when/all/1", "at most 64", None);
    refused(json!({"in_segment": "s4"}), "/when/in_segment", "at most 4", None);
}

#[test]
fn references_have_no_cycle_and_pass_on_what_they_read() {
    for other in ["s0", "s3"] {
        let error = chain().check("s0", &condition(&json!({"in_segment": other}))).unwrap_err();
        assert!(error.expected.starts_with("no cycle"), "{error}");
    }
    assert_eq!(chain().users_of("s2"), ["s3", "s4"]);
    let read = chain().reads(&condition(&json!({"in_segment": "s3"})));
    assert_eq!(read, [Data::Trait("health".into()), Data::Texts].into());
    assert!(chain().reads(&condition(&json!({"stage": "advocacy"}))).contains(&Data::Surveys));
}

#[test]
fn settings_keep_their_defaults_and_refuse_mistakes() {
    let friction =
        &Settings::parse(&json!({"friction": {"refund": 9}})).unwrap().to_json()["friction"];
    assert_eq!((&friction["refund"], &friction["reopened"]), (&json!(9), &json!(15)));
    let place = |settings| Settings::parse(&settings).unwrap_err().pointer;
    assert_eq!(place(json!({"friction": {"refnd": 9}})), "/friction/refnd");
    assert_eq!(place(json!({"rfm": {"orders": [3, 2, 5, 9]}})), "/rfm/orders");
    assert_eq!(place(json!({"scales": {"nps": "1-5"}})), "/scales/nps");
    assert_eq!(place(json!({"stage": [{"name": "a", "when": {"stage": "a"}}]})), "/stage/0/when");
}
