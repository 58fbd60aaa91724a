//! Reports about a workspace, and exports: all that reads more than the answer about one customer.
//!
//! - They use the views, the budgets and the rendering of [`acquaint_query`].
//! - An export has a thread of its own and no budget. It reads in bounded pages.

mod audit;
mod doctor;
mod export;
mod facts;
mod reports;
mod review;
mod sources;
mod stream;
mod subject;
mod wrong_merge;

pub use export::chunks::ExportTimes;
pub use facts::revocation;
pub use reports::Reports;
