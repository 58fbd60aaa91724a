//! Invariant: a node shows every message and every fact that it has answered.

use acquaint_history::NumberSet;

use super::Invariant;
use crate::audit::Event;

pub(super) struct NodesShowTheirAnswers;

impl Invariant for NodesShowTheirAnswers {
    fn name(&self) -> &'static str {
        "a node shows what it has answered"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        let nothing = NumberSet::new();
        let (node, what, answered, seen) = match event {
            Event::Looked(look) => {
                let (group, key) = look.key;
                let seen = look.seen.as_ref().unwrap_or(&nothing);
                (look.node, format!("message of key {key} of {group}"), &look.answered_here, seen)
            }
            Event::Listed { node, answered, seen } => (*node, "fact".to_owned(), *answered, *seen),
            _ => return Ok(()),
        };
        match answered.first_missing_in(seen) {
            Some(number) => Err(format!(
                "node {node} has answered {what} {number}, and a later read of it shows {seen:?}"
            )),
            None => Ok(()),
        }
    }
}
