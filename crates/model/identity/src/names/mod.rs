//! Names of people, as people and programs write them.
//!
//! ```text
//! fields of a message ─► read: spelling, titles, stand-ins ─► PersonName ─► compare ─► Agreement
//! ```
//!
//! - Two spellings of one name are equal: letter case, accents, punctuation, titles, short forms.
//! - A name that is shorter or longer contains less or more, and contradicts nothing.
//! - A stand-in such as `Guest` is no name.
//! - The data of `config/names` is compiled in. Lists that a workspace can change are in
//!   [`NameRules`], which are a part of its rules.
//! - Nothing here imports from the other modules.

mod comparison;
mod first_names;
#[cfg(test)]
mod fuzz;
mod keyboards;
mod last_names;
mod mailbox;
mod person_name;
mod reading;
mod rules;
mod slip;
mod spelling;

pub use comparison::Agreement;
pub use mailbox::MailboxName;
pub use person_name::PersonName;
pub use reading::NameFields;
pub use rules::NameRules;
pub(crate) use slip::Slip;

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests;
