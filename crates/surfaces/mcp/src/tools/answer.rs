//! The answer of a tool, in the two forms of a result.
//!
//! Many clients pass only the text or only the structured content to their model, so each form is
//! complete by itself.

use std::fmt::Write;

use rmcp::model::{CallToolResult, ContentBlock};
use serde_json::Value;

/// The members that the text repeats. They follow the fence, so none may have words of a customer.
const REPEATED: [&str; 8] =
    ["id", "verdict", "messageId", "position", "pending", "asOf", "next", "older"];

/// The answer of a tool.
pub(crate) struct Answer {
    /// The facts. The words of customers are inside a fence.
    pub(crate) text: String,
    /// An object with ids, positions and counts.
    pub(crate) structured: Value,
}

impl From<Answer> for CallToolResult {
    fn from(Answer { mut text, mut structured }: Answer) -> Self {
        structured["text"] = text.as_str().into();
        if !text.ends_with('\n') {
            text.push('\n');
        }
        for name in REPEATED {
            let value = match &structured[name] {
                Value::String(value) => value,
                Value::Bool(true) => "true",
                _ => continue,
            };
            let _ = writeln!(text, "{name}: {value}");
        }
        let mut result = Self::success(vec![ContentBlock::text(text)]);
        result.structured_content = Some(structured);
        result
    }
}
