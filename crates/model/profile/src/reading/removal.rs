//! The event by which a customer leaves an account.

use super::{Aliases, Reading, id_of};
use crate::{Kind, Value};

const REMOVAL: &str = "account_removed_user";

/// The member of the context that names the account.
pub const ACCOUNT_IN_CONTEXT: &str = "groupId";
/// The properties that can name it instead.
pub const ACCOUNT_IDS: &[&str] = &["group_id", "account_id"];

impl Aliases {
    /// Whether an event with this name ends the membership in an account.
    pub fn is_removal(&self, name: &str) -> bool {
        self.event(name) == REMOVAL
    }
}

impl Reading<'_> {
    /// Whether it ends the membership in an account.
    pub(crate) fn is_removal(&self) -> bool {
        self.interaction.kind == Kind::Track && self.event == REMOVAL
    }

    /// The id of the account that an event names.
    pub fn account_id(&self) -> Option<String> {
        let in_context = self.interaction.context.get(ACCOUNT_IN_CONTEXT);
        in_context.into_iter().chain(self.value(ACCOUNT_IDS)).find_map(|value| match value {
            // Unlike the id of an order, a `groupId` keeps its `#`.
            Value::String(id) => (!id.trim().is_empty()).then(|| id.clone()),
            number => id_of(number).map(Into::into),
        })
    }
}
