//! The story of a customer: orders, subscriptions, matters and conversations, joined by their ids.
//!
//! ```text
//! interaction ─► report ─┬─► orders
//!                        ├─► subscriptions
//!                        ├─► matters         tickets, promises, feedback
//!                        ├─► conversations
//!                        └─► events          notes, answers, failures, the rest
//! ```
//!
//! - A story is a function of the set of a profile's interactions. It is stored nowhere, so merges,
//!   un-merges and revocations are exact.
//! - Ids are joined as they were sent. Texts are those that the reader may see.
//! - This crate is pure: no clock, no IO.

mod conversation;
mod due;
mod fields;
mod matter;
mod mood;
mod opt_out;
mod order;
mod own_words;
mod report;
mod story;
mod subscription;
mod text;
mod thread;
mod topic;
mod unclaimed;
mod waiting;

pub use conversation::{Conversation, channel_of, longest_pause_ms};
pub use due::Due;
pub use fields::{Details, Parcel, Product};
pub use matter::Matter;
pub use mood::Mood;
pub use opt_out::{Certainty, OptOut, Wording};
pub use order::{Order, OrderState, Shipment, Step};
pub use own_words::own_words;
pub use report::{AGENTS, NOTES, Report};
pub use story::Story;
pub use subscription::{Subscription, SubscriptionState};
pub use thread::{Thread, Words};
pub use topic::Topic;
pub use unclaimed::Unclaimed;
pub use waiting::{Request, Turns};
