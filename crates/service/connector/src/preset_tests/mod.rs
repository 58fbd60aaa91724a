//! The mappings of the presets, on made-up bodies.
//!
//! The file of a preset has an `input` and cases. A case changes this input with a jq filter, and
//! lists the expected messages. Members that it does not name can have any value.

#![allow(clippy::unwrap_used)]

use serde::Deserialize;
use serde_json::{Value, json};

use crate::mapping::{self, Budget};
use crate::{Effort, Mapping};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Cases {
    input: String,
    case: Vec<Case>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    name: String,
    change: String,
    /// A jq filter that emits them.
    messages: Option<String>,
    error: Option<String>,
}

fn evaluate(filter: &str) -> Vec<Value> {
    Mapping::parse(filter).unwrap().run(&json!({})).unwrap()
}

fn fits(found: &Value, expected: &Value) -> bool {
    match (found, expected) {
        (_, Value::Object(members)) => members.iter().all(|(name, one)| fits(&found[name], one)),
        (Value::Array(found), Value::Array(expected)) => {
            found.len() == expected.len() && found.iter().zip(expected).all(|(a, b)| fits(a, b))
        }
        (Value::Number(found), Value::Number(expected)) => found.as_f64() == expected.as_f64(),
        _ => found == expected,
    }
}

/// Whether a mapping says why it leaves something out of an event.
fn has_reason(mapping: &Mapping, input: &Value) -> bool {
    let budget = Budget::new(Effort::Full);
    let input = mapping::Value::parse(input.to_string().as_bytes(), &budget).unwrap();
    mapping.outputs(input, &budget).unwrap();
    !budget.into_left_out().is_empty()
}

fn check(preset: &str, cases: &str) {
    let Cases { input, case: cases } = toml::from_str(cases).unwrap();
    let mapping = Mapping::preset(preset).unwrap();
    for Case { name, change, messages, error } in cases {
        let changed = &evaluate(&format!("{input} | {change}"))[0];
        let result = mapping.run(changed);
        if let Some(expected) = error {
            assert!(result.unwrap_err().to_string().contains(&expected), "{name}");
            continue;
        }
        let found = result.unwrap_or_else(|error| panic!("{name}: {error}"));
        assert!(!found.is_empty() || has_reason(&mapping, changed), "{name}: no reason is given");
        for (index, message) in found.iter().enumerate() {
            let id = &message["messageId"];
            let is_new = found[..index].iter().all(|earlier| earlier["messageId"] != *id);
            assert!(id.is_string() && is_new, "{name}: the id of {message}");
        }
        let (found, expected) = (Value::from(found), Value::from(evaluate(&messages.unwrap())));
        assert!(fits(&found, &expected), "{name}: expected {expected}, found {found}");
    }
    let unknown = evaluate(&format!("{input} | .body = {{}} | .headers[]? = \"other\""));
    assert!(mapping.run(&unknown[0]).unwrap().is_empty(), "an unknown event is no error");
}

macro_rules! presets {
    ($($name:ident)*) => {$(
        #[test]
        fn $name() {
            check(stringify!($name), include_str!(concat!(stringify!($name), ".toml")));
        }
    )*};
}

presets!(shopify stripe zendesk intercom chatwoot twilio whatsapp sendgrid mailchimp typeform);
