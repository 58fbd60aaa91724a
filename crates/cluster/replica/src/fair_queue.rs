//! A queue that serves workspaces in turn, by the weight of their items (deficit round robin).
//!
//! ```text
//! workspace a  ▭▭▭▭▭▭▭▭▭▭▭  ─┐
//! workspace b  ▭             ├─► a turn of each: items up to its credit
//! workspace c  ▭▭            ─┘
//! ```
//!
//! - A turn adds a quantum to the credit of its workspace. Credit that is too small for the next
//!   item remains for the next turn, so that the shares are equal by weight whatever the size of
//!   the items.
//! - A workspace without items has no credit. An idle one saves none up.
//! - The items of one workspace keep their order.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Bound;

use acquaint_profile::WorkspaceId;

/// The items of all workspaces.
#[derive(Debug)]
pub struct FairQueue<T> {
    lines: BTreeMap<WorkspaceId, Line<T>>,
    /// The workspace of the last turn.
    last: Option<WorkspaceId>,
    weight: usize,
}

/// The items of a workspace. There is always one.
#[derive(Debug)]
struct Line<T> {
    items: VecDeque<(T, usize)>,
    weight: usize,
    credit: usize,
}

impl<T> Default for FairQueue<T> {
    fn default() -> Self {
        Self { lines: BTreeMap::new(), last: None, weight: 0 }
    }
}

impl<T> FairQueue<T> {
    /// The weight of all items.
    pub fn weight(&self) -> usize {
        self.weight
    }

    /// The weight of the items of a workspace.
    pub fn weight_of(&self, workspace: WorkspaceId) -> usize {
        self.lines.get(&workspace).map_or(0, |line| line.weight)
    }

    /// Whether nothing waits.
    pub fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }

    /// The number of workspaces with items.
    pub fn workspaces(&self) -> usize {
        self.lines.len()
    }

    /// The next item of each workspace.
    pub fn heads(&self) -> impl Iterator<Item = &T> {
        self.lines.values().filter_map(|line| line.items.front()).map(|(item, _)| item)
    }

    /// Adds an item behind the others of its workspace.
    pub fn push(&mut self, workspace: WorkspaceId, item: T, weight: usize) {
        let empty = || Line { items: VecDeque::new(), weight: 0, credit: 0 };
        let line = self.lines.entry(workspace).or_insert_with(empty);
        line.items.push_back((item, weight));
        line.weight += weight;
        self.weight += weight;
    }

    /// Removes the newest item of the workspace with the heaviest ones.
    pub fn pop_heaviest(&mut self) -> Option<(WorkspaceId, T)> {
        let heaviest = self.lines.iter().max_by_key(|(_, line)| line.weight);
        let workspace = *heaviest?.0;
        let line = self.lines.get_mut(&workspace)?;
        let (item, weight) = line.items.pop_back()?;
        self.took(workspace, weight);
        Some((workspace, item))
    }

    /// The items of the next turn: those of one workspace, up to its credit and as long as `fits`
    /// accepts them. The first one is taken in any case. Empty only if the queue is.
    pub fn turn(&mut self, quantum: usize, mut fits: impl FnMut(&T, usize) -> bool) -> Vec<T> {
        let mut items = Vec::new();
        while items.is_empty() {
            let Some(workspace) = self.next() else {
                return items;
            };
            self.last = Some(workspace);
            let Some(line) = self.lines.get_mut(&workspace) else {
                return items;
            };
            line.credit = line.credit.saturating_add(quantum.max(1));
            let mut taken = 0;
            while let Some((item, weight)) = line.items.front()
                && *weight <= line.credit
            {
                if !fits(item, *weight) && !items.is_empty() {
                    break;
                }
                line.credit -= weight;
                taken += weight;
                items.extend(line.items.pop_front().map(|(item, _)| item));
            }
            // The limit of a turn saves up no more than the next item needs.
            if let Some((_, next)) = line.items.front() {
                line.credit = line.credit.min(*next);
            }
            self.took(workspace, taken);
        }
        items
    }

    /// All items of the next workspace, if they are within a quantum and `fits` accepts each.
    /// Otherwise the next turn remains that of this workspace.
    pub fn whole_turn(
        &mut self,
        quantum: usize,
        mut fits: impl FnMut(&T, usize) -> bool,
    ) -> Option<Vec<T>> {
        let line = self.lines.get(&self.next()?)?;
        let is_small =
            line.weight <= quantum && line.items.iter().all(|(item, weight)| fits(item, *weight));
        is_small.then(|| self.turn(quantum, |_, _| true))
    }

    /// The workspace after that of the last turn, and after the last one the first.
    fn next(&self) -> Option<WorkspaceId> {
        let after = self.last.map_or(Bound::Unbounded, Bound::Excluded);
        let mut later = self.lines.range((after, Bound::Unbounded));
        let next = later.next().or_else(|| self.lines.first_key_value());
        next.map(|(workspace, _)| *workspace)
    }

    fn took(&mut self, workspace: WorkspaceId, weight: usize) {
        self.weight -= weight;
        if let Some(line) = self.lines.get_mut(&workspace) {
            line.weight -= weight;
            if line.items.is_empty() {
                self.lines.remove(&workspace);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOUD: WorkspaceId = WorkspaceId(1);
    const QUIET: WorkspaceId = WorkspaceId(2);

    fn turn(queue: &mut FairQueue<u32>, quantum: usize) -> Vec<u32> {
        queue.turn(quantum, |_, _| true)
    }

    #[test]
    fn a_late_workspace_is_served_next() {
        let mut queue = FairQueue::default();
        (0..100).for_each(|item| queue.push(LOUD, item, 1));
        assert_eq!(turn(&mut queue, 3), [0, 1, 2]);
        queue.push(QUIET, 1_000, 1);
        assert_eq!(turn(&mut queue, 3), [1_000]);
        assert_eq!(turn(&mut queue, 3), [3, 4, 5]);
        assert_eq!((queue.weight(), queue.weight_of(LOUD), queue.workspaces()), (94, 94, 1));
    }

    #[test]
    fn shares_are_equal_by_weight_whatever_the_size_of_the_items() {
        let mut queue = FairQueue::default();
        (0..1_000).for_each(|_| queue.push(LOUD, 10, 10));
        (0..10_000).for_each(|_| queue.push(QUIET, 1, 1));
        let (mut loud, mut quiet) = (0, 0);
        for _ in 0..200 {
            for weight in turn(&mut queue, 7) {
                *if weight == 10 { &mut loud } else { &mut quiet } += weight;
            }
        }
        assert!(loud > 500 && loud.abs_diff(quiet) <= 20, "{loud} and {quiet}");
    }

    #[test]
    fn the_limit_of_a_turn_leaves_the_rest_and_never_the_first() {
        let mut queue = FairQueue::default();
        (0..3).for_each(|item| queue.push(LOUD, item, 5));
        assert_eq!(queue.turn(100, |_, _| false), [0]);
        assert_eq!(queue.turn(1, |_, _| false), [1]);
        assert_eq!(queue.heads().copied().collect::<Vec<_>>(), [2]);
        assert_eq!(queue.turn(1, |_, _| false), [2], "credit accumulates until an item fits");
        assert!(queue.is_empty() && turn(&mut queue, 1).is_empty());
    }

    #[test]
    fn a_workspace_that_does_not_fit_whole_keeps_its_turn() {
        let mut queue = FairQueue::default();
        (0..3).for_each(|item| queue.push(LOUD, item, 4));
        queue.push(QUIET, 9, 5);
        assert_eq!(queue.whole_turn(11, |_, _| true), None);
        assert_eq!(queue.whole_turn(12, |item, _| *item < 2), None);
        assert_eq!(queue.whole_turn(12, |_, _| true), Some(vec![0, 1, 2]));
        assert_eq!(queue.whole_turn(12, |_, _| true), Some(vec![9]));
        assert_eq!((queue.whole_turn(12, |_, _| true), queue.weight()), (None, 0));
    }

    #[test]
    fn the_newest_item_of_the_heaviest_workspace_gives_way() {
        let mut queue = FairQueue::default();
        (0..3).for_each(|item| queue.push(LOUD, item, 4));
        queue.push(QUIET, 9, 5);
        assert_eq!(queue.pop_heaviest(), Some((LOUD, 2)));
        assert_eq!(queue.pop_heaviest(), Some((LOUD, 1)));
        assert_eq!(queue.pop_heaviest(), Some((QUIET, 9)));
        assert_eq!(queue.pop_heaviest(), Some((LOUD, 0)));
        assert_eq!((queue.pop_heaviest(), queue.weight()), (None, 0));
    }
}
