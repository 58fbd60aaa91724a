//! The runs of imports: their list, their undo, and the messages of a snapshot.
//!
//! The marks in the messages are the only state. So each of these is a pass through the
//! interactions, and is true after every erasure, undo, retention and restore.

mod opt_outs;
mod runs;
mod search;
mod snapshots;
mod undo;
