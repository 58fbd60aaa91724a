//! Reads the annotation in a line of an export.

use acquaint_api::profiles::AnnotationBody;
use acquaint_api::tracking::RejectReason;
use acquaint_profile::{Annotation, Inference, Interaction, Thousandths, Timestamp};

/// The annotation of a message of an export. Its group finds out whether it is revoked.
pub(crate) fn restored(
    json: serde_json::Value,
    received: Timestamp,
) -> Result<Annotation, (RejectReason, String)> {
    let refused = || (RejectReason::InvalidMember, invalid());
    let AnnotationBody { source, sentiment, emotion, topic, leaving, .. } =
        serde_json::from_value(json).map_err(|_| refused())?;
    let sentiment = sentiment.map(|score| Thousandths(score.0.try_into().unwrap_or(i32::MAX)));
    let inference = Inference { sentiment, emotion, topic, leaving };
    let is_of_model = source.starts_with(Annotation::SOURCE_PREFIX)
        && source.len() <= Interaction::SOURCE_BYTES_MAX;
    if !is_of_model || !inference.is_valid() {
        return Err(refused());
    }
    Ok(Annotation { source, received, is_history: true, is_revoked: false, inference })
}

/// The message about an annotation beyond its limits.
pub(crate) fn invalid() -> String {
    format!(
        "invalid annotation: expected a source `model:NAME`, a sentiment from -1 to 1, and labels \
         of 1 to {} characters",
        Inference::LABEL_CHARS_MAX
    )
}
