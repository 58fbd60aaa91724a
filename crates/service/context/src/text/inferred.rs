//! The marks of values that a language model has inferred.

use acquaint_api::profiles::InteractionBody;

/// The end of a text about an inferred value. It is empty for any other.
pub fn inferred_mark(is_inferred: bool) -> &'static str {
    if is_inferred { " (inferred)" } else { "" }
}

/// The inferred values that count, such as `inferred: sentiment -0.5, angry, topic delivery`. The
/// text is not cleaned.
pub fn annotation_text(original: &InteractionBody) -> Option<String> {
    let annotation = original.annotation.as_ref()?;
    let score = annotation.sentiment.map(|score| score.0 as f64 / 1_000.0);
    let values = [
        ("sentiment", score.map(|score| format!("sentiment {score}"))),
        ("emotion", annotation.emotion.clone()),
        ("topic", annotation.topic.as_ref().map(|topic| format!("topic {topic}"))),
        ("leaving", annotation.leaving.then(|| "means to leave".to_owned())),
    ];
    let lacks = |name| original.properties.get(name).is_none_or(serde_json::Value::is_null);
    let texts =
        Vec::from_iter(values.into_iter().filter_map(|(name, text)| text.filter(|_| lacks(name))));
    (!texts.is_empty()).then(|| format!("inferred: {}", texts.join(", ")))
}
