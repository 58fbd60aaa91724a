//! An empty crate that requests every library of the workspace with all features that are in use.
//!
//! Cargo compiles a library once for each set of features that the selected packages request. A
//! command for one package would compile a hundred libraries again, each with fewer features. With
//! this crate selected beside it, as in `make t CRATE=identity`, every command uses the features of
//! the whole workspace.
