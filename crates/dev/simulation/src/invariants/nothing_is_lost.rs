//! Invariant: in the end every node has every acknowledged message, and all nodes have the same.

use super::Invariant;
use crate::audit::Event;

pub(super) struct NothingIsLost;

impl Invariant for NothingIsLost {
    fn name(&self) -> &'static str {
        "nothing is lost"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        let Event::FinalState(final_state) = event else {
            return Ok(());
        };
        for ((group, key), by_node) in &final_state.pinned {
            let mut before = None;
            for (node, messages) in by_node {
                let acknowledged = final_state.acknowledged.get(&(*group, *key));
                let lost = acknowledged.and_then(|all| all.first_missing_in(messages));
                if let Some(message) = lost {
                    return Err(format!(
                        "message {message} of key {key} of {group} was acknowledged and is missing on node {node}"
                    ));
                }
                if let Some((other, before)) = before.replace((node, messages))
                    && before != messages
                {
                    return Err(format!(
                        "key {key} of {group} has {before:?} on node {other} and {messages:?} on node {node}"
                    ));
                }
            }
        }
        Ok(())
    }
}
