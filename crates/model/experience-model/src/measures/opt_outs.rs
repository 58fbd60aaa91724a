//! The possible opt-outs that wait for an employee.

use acquaint_story::OptOut;

use crate::Moment;

impl Moment<'_> {
    /// The open opt-outs in the present, oldest first. Time alone ends none.
    pub fn open_opt_outs(&self) -> impl Iterator<Item = &OptOut> {
        self.customer.story.open_opt_outs(self.customer.profile)
    }
}
