//! The record of a vertex during a command.

use std::sync::Arc;

use crate::model::{Tables, Vertex};

/// A record that a command has read, with its changes.
pub(super) struct HeldVertex {
    /// The record before the command.
    pub(super) stored: Option<Arc<Vertex>>,
    /// Whether that can be only its outline.
    pub(super) is_outline: bool,
    /// The copy that the first change makes.
    pub(super) changed: Option<Box<Vertex>>,
    /// The tables in which the command has written or deleted a row, loose or not.
    pub(super) written: Tables,
}

impl HeldVertex {
    pub(super) fn new(stored: Option<Arc<Vertex>>) -> Self {
        Self { stored, is_outline: false, changed: None, written: Tables::default() }
    }

    /// The record with the changes so far.
    pub(super) fn now(&self) -> Option<&Vertex> {
        self.changed.as_deref().or(self.stored.as_deref())
    }

    /// The record, to be changed.
    pub(super) fn change(&mut self) -> &mut Vertex {
        assert!(!self.is_outline, "a change would lose the rest of the record");
        let stored = self.stored.as_deref();
        self.changed.get_or_insert_with(|| Box::new(stored.cloned().unwrap_or_default()))
    }

    /// Whether the vertex had no row before the command, and so no link.
    pub(super) fn is_new(&self) -> bool {
        self.stored.as_ref().is_none_or(|record| record.row.is_none())
    }
}
