//! The past of a customer: the search in the timeline, and earlier values.
//!
//! ```text
//! parts of the profile ─► window of stored rows ─┬─► documents ─► ranking ─► hits with passages
//!                                                ├─► changes of traits
//!                                                └─► statements at a time
//! ```
//!
//! - All of it is computed by the read, from what the caller may see. Erasure, un-merge and
//!   revocation are therefore exact, and a hidden word changes no rank.
//! - A window has a limit. A response that reaches it is marked.

mod as_of;
mod documents;
mod page;
mod passage;
mod search;
mod traits;
mod window;

use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::ProfileKey;
use acquaint_customer_view::{parse_time, time};
use acquaint_error::Error;
use bytes::Bytes;

pub use page::RecallOptions;

use crate::{LookupOptions, Query};

impl Query {
    /// A search in a timeline, or a page with its changes, as the JSON of a
    /// [`TimelinePage`](acquaint_api::profiles::TimelinePage).
    pub async fn recall(
        self: &Arc<Self>,
        caller: &Caller,
        key: ProfileKey,
        options: RecallOptions,
    ) -> Result<Bytes, Error> {
        self.usage.check_lookups(caller, 1)?;
        self.reads
            .read(caller, Action::ReadTimeline, move |context| page::json(context, &key, &options))
            .await
    }

    /// The values of a trait before a time, as the JSON of a
    /// [`TraitHistoryBody`](acquaint_api::profiles::TraitHistoryBody).
    pub async fn trait_history(
        self: &Arc<Self>,
        caller: &Caller,
        key: ProfileKey,
        name: String,
        to: Option<&str>,
    ) -> Result<Bytes, Error> {
        let to = time("to", to)?;
        self.usage.check_lookups(caller, 1)?;
        self.reads
            .read(caller, Action::ReadProfile, move |context| {
                traits::history(context, &key, &name, to)
            })
            .await
    }

    /// The traits, preferences and consents at a time, as the JSON of a
    /// [`ProfileBody`](acquaint_api::profiles::ProfileBody).
    pub async fn lookup_as_of(
        self: &Arc<Self>,
        caller: &Caller,
        key: ProfileKey,
        time: &str,
        options: LookupOptions,
    ) -> Result<Bytes, Error> {
        let (time, options) = (parse_time("as_of", time)?, as_of::narrowed(options)?);
        self.usage.check_lookups(caller, 1)?;
        self.reads
            .read(caller, Action::ReadProfile, move |context| {
                as_of::json(context, &key, time, &options)
            })
            .await
    }
}
