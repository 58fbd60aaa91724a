//! Fuzz target: the answer of a model.

use acquaint_fuzz::Target;

use crate::question::Question;

#[test]
fn model_answers() {
    let valid = r#"{"emotion":"angry","leaving":true,"sentiment":-0.75,"topic":"billing"}"#;
    let corpus = [valid.to_owned(), format!("```json\n{valid}\n```")];
    let question = Question::new(&["Billing".to_owned()]);
    Target::new("model_answers", corpus, 2_000).test(|input| {
        let Some(inference) = question.read(&String::from_utf8_lossy(input)) else { return false };
        assert!(inference.is_valid());
        assert!(inference.topic.is_none_or(|topic| topic == "Billing"));
        true
    });
}
