//! Invariant: a read shows no older state than an earlier one on its node, from any replica.

use super::Invariant;
use crate::audit::Event;

pub(super) struct ReadsGoForward;

impl Invariant for ReadsGoForward {
    fn name(&self) -> &'static str {
        "reads go forward"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        match event {
            Event::Shown { node, at, before } if at.index < *before => {
                Err(format!("node {node} shows {} of {} after {before}", at.index, at.group))
            }
            _ => Ok(()),
        }
    }
}
