//! The search for customers: request, response and page token. `docs/guides/search.md` describes
//! the query language.

mod page;
mod request;
mod response;

pub use page::SearchPage;
pub use request::SearchRequest;
pub use response::{
    CustomerMatch, FacetValue, Fragment, Highlight, Matching, ScoreExplanation, SearchBody,
    WordMatch,
};
