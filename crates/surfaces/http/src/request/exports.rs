//! The places of exports, and of requests that wait for changes.
//!
//! An export can take hours, and a slow client can hold it for as long. So the last free place is
//! only for a workspace that has no export.

use std::sync::{Arc, Mutex};

use crate::clients::lock;

/// The exports that are running, each with the number of its workspace.
#[derive(Debug)]
pub(crate) struct Exports {
    max: usize,
    running: Mutex<Vec<u32>>,
}

/// The place of an export, until it is dropped.
#[derive(Debug)]
pub(crate) struct Place {
    exports: Arc<Exports>,
    workspace: u32,
}

impl Exports {
    /// Up to `max` places.
    pub(crate) fn new(max: usize) -> Arc<Self> {
        Arc::new(Self { max: max.max(1), running: Mutex::default() })
    }

    /// Takes a place, if there is one for this workspace.
    pub(crate) fn begin(self: &Arc<Self>, workspace: u32) -> Option<Place> {
        let mut running = lock(&self.running);
        let reserved = usize::from(self.max > 1 && running.contains(&workspace));
        if running.len() + reserved >= self.max {
            return None;
        }
        running.push(workspace);
        Some(Place { exports: Arc::clone(self), workspace })
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let mut running = lock(&self.exports.running);
        if let Some(index) = running.iter().position(|workspace| *workspace == self.workspace) {
            running.swap_remove(index);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_place_is_for_another_workspace() {
        let exports = Exports::new(4);
        let (loud, other) = (1, 2);
        let mut held: Vec<_> = (0..9).map_while(|_| exports.begin(loud)).collect();
        assert_eq!(held.len(), 3);
        let place = exports.begin(other);
        assert!(place.is_some() && exports.begin(other).is_none());
        held.pop();
        drop(place);
        assert!(exports.begin(loud).is_some());
        let one = Exports::new(1);
        let place = one.begin(loud);
        assert!(place.is_some() && one.begin(other).is_none());
    }
}
