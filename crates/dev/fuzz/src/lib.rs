//! Fuzzing as tests: changed inputs from a seed, for functions that read what others wrote.
//!
//! ```text
//! test ──────► corpus accepted? ──► report: executions, crashes
//!                    │ starts            ▲ seed, reason
//! child process ─────┴─► seed ─► changed input ─► function
//! ```
//!
//! - A [`Target`] is a test like any other, in a module `fuzz`, and every test run executes it for
//!   a moment. Beside the code that it tests, it can use private functions.
//! - A crash is a panic, an abort (such as a stack overflow), an allocation above a limit, or an
//!   execution that takes too long. The child process dies of it, and the test reports it.
//! - An input depends on the corpus and its seed only. A report has both the seed and the input.
//! - The function returns whether it accepts an input. It must accept the whole corpus: otherwise
//!   the target would test little more than the first check of the function.

mod child;
mod mutator;
mod report;
mod run;
mod target;

pub use report::{Crash, Report};
pub use target::Target;
