//! The context of a customer: the facts that matter in a conversation, within a budget of tokens.
//!
//! ```text
//! Service ─► profile with its story ─► facts ─► ranked ─► as many as fit ─► card
//!        ├─► hits for the topic ───────┘
//!        └─► shared identifier ─► candidates ─► the question that tells them apart
//! ```
//!
//! - Everything comes from a [`Service`](acquaint_api::Service), which has already removed what the
//!   caller may not see.
//! - There is no model and no randomness: equal profiles give equal bytes on every node.
//! - Text from customers is data. [`fence()`] marks it, and [`clean`] shows what could hide in it.
//! - Contradictions are shown as they are.

mod calendar;
mod candidates;
mod card;
mod facts;
mod fence;
mod preferences;
mod section;
mod selection;
mod service;
mod since;
mod statement;
mod text;
mod tokens;
mod topic;

pub use calendar::Calendar;
pub use candidates::question;
pub use facts::claims_text;
pub use facts::name as customer_name;
pub use fence::{clean, fence};
pub use preferences::{effective, is_same_name};
pub use selection::Selection;
pub use service::{candidates, context};
pub use statement::{
    closing_statement, consent_statement, preference_statement, removal_statement, statement,
    typed_consent_statement,
};
pub use text::inferred::{annotation_text, inferred_mark};
pub use text::outline::{Outline, beside_thread, duration_text, product_text};
pub use text::story_page::StoryPage;
pub use text::tally::{tally_text, whole_orders_text};
pub use text::timeline::{change_text, distinct_hits, hits_text, passage_text};
pub use text::wording::{
    computed_rows, computed_trait_text, condition_text, coverage_text, experience_rows,
    interval_text, measure_caveats, measure_text,
};
pub use tokens::count as count_tokens;
