//! A customer whose derived data is computed.

use std::cell::OnceCell;

use acquaint_customer_view::{Folded, ReadContext};
use acquaint_error::Error;
use acquaint_identity::ProfileView;

/// A customer in one view of the store. All its readers share one fold, with its interactions.
pub struct Customer {
    /// The profile.
    pub view: ProfileView,
    folded: OnceCell<Box<Folded>>,
}

impl Customer {
    /// A customer that is not folded yet.
    pub fn new(view: ProfileView) -> Self {
        Self { view, folded: OnceCell::new() }
    }

    /// The fold. The context must be the one that found the customer.
    pub fn folded(&self, context: &ReadContext<'_>) -> Result<&Folded, Error> {
        if let Some(folded) = self.folded.get() {
            return Ok(folded);
        }
        let folded = Box::new(context.fold(&self.view)?);
        Ok(self.folded.get_or_init(|| folded))
    }
}
