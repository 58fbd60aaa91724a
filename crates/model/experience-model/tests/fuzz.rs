//! Fuzz targets: conditions and settings, parsed and then evaluated.

use std::collections::BTreeMap;

use acquaint_experience_model::{ComputedTrait, Condition, Coverage, Definitions, Settings};
use acquaint_fuzz::Target;
use acquaint_profile::Timestamp;
use serde_json::{Value as Json, json};

use crate::support::{message, with_customer};

fn evaluate(definitions: &Definitions) {
    let sent = [
        message(1, "identify", json!({"tier": "gold", "renews": "2024-03-01"})),
        message(2, "Order Completed", json!({"revenue": 9.5, "category": "camping"})),
        message(3, "Survey Answered", json!({"survey": "csat", "score": 1})),
    ];
    with_customer(&sent, definitions, |customer| {
        let moment = customer.at(Timestamp(4));
        for when in definitions.segments().values() {
            assert_eq!(moment.explain(when).holds, moment.holds(when));
        }
        assert!(moment.measures().risk.is_none_or(|risk| risk.score <= 100));
        assert_eq!(moment.contribution().order_days(), customer.order_days());
    });
}

#[test]
fn conditions() {
    let (corpus, base) = (include_str!("conditions.ndjson"), Definitions::default());
    let corpus = corpus.lines().map(|line| line.as_bytes().to_vec());
    Target::new("conditions", corpus, 10_000).test(|input| {
        let Ok(when) = serde_json::from_slice::<Json>(input) else { return false };
        let parsed = Condition::parse(&when).inspect_err(|error| {
            assert!(json!({"when": when}).pointer(&error.pointer).is_some(), "{error}");
        });
        parsed.map(|when| evaluate(&base.with("tested", when))).is_ok()
    });
}

#[test]
fn computed_traits() {
    let corpus = [
        json!({"of": {"did": "Order Completed", "within": "90d"}, "op": "mean", "property": "revenue"}),
        json!({"of": {"did": "page", "where": {"a": 1}}, "op": "count", "context": true}),
        json!({"of": {"did": "Order Completed"}, "op": "recent", "property": "category", "limit": 3}),
    ];
    let when = Condition::parse(&json!({"computed": "own", "exists": true})).expect("a condition");
    let base = Definitions::default().with("tested", when);
    Target::new("computed_traits", corpus.map(|one| one.to_string().into_bytes()), 3_000).test(
        |input| {
            let Ok(json) = serde_json::from_slice(input) else { return false };
            let Ok(parsed) = ComputedTrait::parse(&json) else { return false };
            evaluate(&base.clone().computing([("own".to_owned(), parsed)].into()));
            true
        },
    );
}

#[test]
fn settings() {
    let defaults = include_bytes!("../src/settings/defaults.json");
    Target::new("settings", [defaults.to_vec()], 2_000).test(|input| {
        let Ok(json) = serde_json::from_slice(input) else { return false };
        let Ok(settings) = Settings::parse(&json) else { return false };
        assert_eq!(Settings::parse(&settings.to_json()).as_ref(), Ok(&settings));
        evaluate(&Definitions::new(settings, None, BTreeMap::new()));
        true
    });
}

#[test]
fn compared_values() {
    let tests = [
        json!({"at_least": 1}),
        json!({"in": [true, 7, "a"]}),
        json!({"within_next": "9d"}),
        json!({"within_last": "999d"}),
    ];
    let leaves = tests.map(|test| json!({"did": "Noted", "where": {"birthday": test}}));
    let when = Condition::parse(&json!({"any": leaves})).expect("a condition");
    let settings = Settings::parse(&json!({"time_zone": "Pacific/Apia"})).expect("a zone");
    let definitions = Definitions::new(settings, None, BTreeMap::new()).previewing("tested", &when);
    let corpus = ["1.299,50 €", "-1e9", "--02-29", "0001-01-01", "9999-12-30T21:00:00+01:00"];
    Target::new("compared_values", corpus.map(|text| text.as_bytes().to_vec()), 3_000).test(
        |input| {
            let text = String::from_utf8_lossy(&input[..input.len().min(2_048)]);
            let sent = [message(1, "Noted", json!({"birthday": text}))];
            with_customer(&sent, &definitions, |customer| {
                let (moment, mut coverage) = (customer.at(Timestamp(2)), Coverage::of(&when));
                assert_eq!(moment.explain(&when).holds, moment.holds(&when));
                coverage.add(&moment);
                coverage.finish().iter().map(|field| field.not_compared).sum::<u64>() < 3
            })
        },
    );
}
