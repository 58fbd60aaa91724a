//! The budget of work for the conditions of one customer.
//!
//! - A unit is about the search through one byte. Units are counted, and no clock is read, so all
//!   nodes reach the bound at the same place.
//! - Work is paid before it is done. A segment with unpaid work is undecided, and has no member.
//! - Each segment has a small allowance of its own, so a costly one does not decide the others.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use acquaint_profile::Value;

/// The units for the segments of a customer. The replay of the stages has as many.
pub const WORK_MAX: usize = 128 << 20;
/// The units that a segment has after the others have spent all.
pub(crate) const SEGMENT_WORK: usize = 512 << 10;
/// The units for a look at an event or a value.
pub(crate) const ITEM_WORK: usize = 16;
/// The units for the normal form of a byte outside ASCII.
pub(crate) const UNICODE_WORK: usize = 32;

/// The normal forms of texts.
type Forms = BTreeMap<String, Rc<Value>>;

/// The work of an evaluation.
#[derive(Default)]
pub(crate) struct Work {
    left: Cell<usize>,
    spent: Cell<usize>,
    refusals: Cell<usize>,
    /// The forms with their case, and those without. Many leaves compare the same text.
    forms: RefCell<[Forms; 2]>,
}

impl Work {
    /// A whole budget.
    pub(crate) fn new() -> Self {
        Self { left: Cell::new(WORK_MAX), ..Self::default() }
    }

    /// Raises the remaining units to this number.
    pub(crate) fn allow(&self, units: usize) {
        self.left.set(self.left.get().max(units));
    }

    /// Pays for work, and returns whether it may be done.
    pub(crate) fn pay(&self, units: usize) -> bool {
        let Some(left) = self.left.get().checked_sub(units) else {
            self.refuse();
            return false;
        };
        self.left.set(left);
        self.spent.set(self.spent.get() + units);
        true
    }

    /// Ends the work on the present condition.
    pub(crate) fn refuse(&self) {
        self.left.set(0);
        self.refusals.set(self.refusals.get() + 1);
    }

    /// The result of a computation, unless some of its work was refused.
    pub(crate) fn whole<T>(&self, compute: impl FnOnce() -> T) -> Option<T> {
        let before = self.refusals.get();
        let result = compute();
        (self.refusals.get() == before).then_some(result)
    }

    pub(crate) fn spent(&self) -> usize {
        self.spent.get()
    }

    pub(crate) fn has_refused(&self) -> bool {
        self.refusals.get() > 0
    }

    /// The normal form of a text outside ASCII, which is computed and paid once.
    pub(crate) fn form(
        &self,
        text: &str,
        folds_case: bool,
        compute: impl FnOnce() -> Value,
    ) -> Option<Rc<Value>> {
        let forms = &mut self.forms.borrow_mut()[usize::from(folds_case)];
        if !forms.contains_key(text) && self.pay((text.len() + ITEM_WORK) * UNICODE_WORK) {
            forms.insert(text.to_owned(), Rc::new(compute()));
        }
        forms.get(text).cloned()
    }
}
