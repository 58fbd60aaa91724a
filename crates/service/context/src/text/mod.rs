//! The wording that tools, the console and the command line share.

pub(crate) mod inferred;
pub(crate) mod outline;
pub(crate) mod story_page;
pub(crate) mod tally;
pub(crate) mod timeline;
pub(crate) mod wording;
