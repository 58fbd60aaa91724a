//! The search for a regular expression, which pays for each state that it enters.
//!
//! The library compiles the automaton. Its own searches cannot be interrupted, and do not tell how
//! far beyond a match they have read. So this one follows all paths through the automaton at once,
//! in the order of their preference, as Pike's machine does.

use std::mem;
use std::rc::Rc;

use regex_automata::nfa::thompson::{NFA, State};
use regex_automata::util::primitives::StateID;

use super::budget::{Budget, Stop};

/// The start and the end of each group in bytes. The first group is the whole match.
pub(super) type Slots = Rc<[Option<usize>]>;

/// A path through the automaton, with the groups that it has passed.
type Path = (StateID, Slots);

/// The searches in one text.
pub(super) struct Search<'a> {
    automaton: &'a NFA,
    text: &'a str,
    budget: &'a Budget,
    /// For each state, the last round that has entered it. A round is one position of one search.
    entered: Vec<u32>,
    round: u32,
    /// The paths that `follow` has yet to enter, the preferred one last.
    open: Vec<Path>,
}

impl<'a> Search<'a> {
    pub(super) fn new(automaton: &'a NFA, text: &'a str, budget: &'a Budget) -> Result<Self, Stop> {
        let states = automaton.states().len();
        budget.read(states * size_of::<u32>())?;
        Ok(Self { automaton, text, budget, entered: vec![0; states], round: 0, open: Vec::new() })
    }

    /// The first match that begins at `from` or later.
    pub(super) fn find(&mut self, from: usize) -> Result<Option<Slots>, Stop> {
        let (automaton, text) = (self.automaton, self.text);
        let no_groups: Slots = vec![None; automaton.group_info().slot_len()].into();
        let (mut paths, mut next, mut found) = (Vec::new(), Vec::new(), None);
        self.round += 1;
        for at in from..=text.len() {
            let may_begin = found.is_none() && (at == 0 || !automaton.is_always_start_anchored());
            if may_begin && text.is_char_boundary(at) {
                self.follow((automaton.start_anchored(), Rc::clone(&no_groups)), at, &mut paths)?;
            }
            if paths.is_empty() && !may_begin {
                break;
            }
            self.round += 1;
            let byte = text.as_bytes().get(at).copied();
            for (state, slots) in paths.drain(..) {
                let target = match (automaton.state(state), byte) {
                    // The remaining paths are less preferred than this match.
                    (State::Match { .. }, _) => {
                        found = Some(slots);
                        break;
                    }
                    (State::ByteRange { trans }, Some(byte)) => {
                        trans.matches_byte(byte).then_some(trans.next)
                    }
                    (State::Sparse(ranges), Some(byte)) => ranges.matches_byte(byte),
                    (State::Dense(table), Some(byte)) => table.matches_byte(byte),
                    _ => None,
                };
                if let Some(target) = target {
                    self.follow((target, slots), at + 1, &mut next)?;
                }
            }
            mem::swap(&mut paths, &mut next);
        }
        Ok(found)
    }

    /// Adds the continuations of a path that read a byte at this position, or end a match.
    fn follow(&mut self, path: Path, at: usize, paths: &mut Vec<Path>) -> Result<(), Stop> {
        self.open.push(path);
        while let Some((state, mut slots)) = self.open.pop() {
            self.budget.step(1)?;
            // A preferred path has come here first, and has the same future.
            if mem::replace(&mut self.entered[state.as_usize()], self.round) == self.round {
                continue;
            }
            match self.automaton.state(state) {
                State::Look { look, next } => {
                    if self.automaton.look_matcher().matches(*look, self.text.as_bytes(), at) {
                        self.open.push((*next, slots));
                    }
                }
                State::Union { alternates } => {
                    self.open.extend(alternates.iter().rev().map(|next| (*next, slots.clone())));
                }
                State::BinaryUnion { alt1, alt2 } => {
                    self.open.extend([(*alt2, slots.clone()), (*alt1, slots)]);
                }
                State::Capture { next, slot, .. } => {
                    self.budget.read(slots.len() * size_of::<u32>())?;
                    Rc::make_mut(&mut slots)[slot.as_usize()] = Some(at);
                    self.open.push((*next, slots));
                }
                State::Fail => {}
                _ => paths.push((state, slots)),
            }
        }
        Ok(())
    }
}
