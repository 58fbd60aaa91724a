//! The exit codes: few, stable, and listed in `acquaint help`.

use std::process::ExitCode;

use acquaint_api::ErrorCode;
use acquaint_bench::BenchError;
use acquaint_client::ClientError;
use acquaint_evaluation::EvaluationError;
use acquaint_identity::RulesError;
use acquaint_node::config::ConfigError;

/// The exit code of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// The command succeeded.
    Success,
    /// No connection, a refused request, an input or output error.
    Failure,
    /// The arguments are invalid; clap exits with this code, too.
    Usage,
    /// There is no such profile, fact, segment or node.
    NotFound,
    /// An import finished, but some lines were rejected.
    Rejected,
    /// The configuration or a rules file is invalid.
    Configuration,
    /// The node could not start, or had to stop.
    Node,
}

/// The list of codes at the end of `acquaint help`.
pub(crate) const HELP: &str = "\
Exit codes:
  0  success
  1  failure: no connection, a refused request, an input or output error
  2  invalid arguments
  3  not found: no such profile, fact, segment or node
  4  imported, but some lines were rejected; the rejects file lists them
  5  invalid configuration or identity rules
  6  the node could not start, or had to stop";

impl Exit {
    /// The number that the shell receives.
    pub fn number(self) -> u8 {
        match self {
            Self::Success => 0,
            Self::Failure => 1,
            Self::Usage => 2,
            Self::NotFound => 3,
            Self::Rejected => 4,
            Self::Configuration => 5,
            Self::Node => 6,
        }
    }

    /// Ends the process with this code, while other threads may still use the store.
    ///
    /// An ordinary exit destroys the static objects of RocksDB. A thread that uses them afterwards
    /// aborts the process.
    pub fn now(self) -> ! {
        signal_hook::low_level::exit(self.number().into())
    }

    /// The exit code of an error, by its type.
    pub(crate) fn of(error: &anyhow::Error) -> Self {
        let broken_pipe = error
            .downcast_ref::<std::io::Error>()
            .is_some_and(|error| error.kind() == std::io::ErrorKind::BrokenPipe);
        if broken_pipe {
            // `acquaint export | head` is a success.
            return Self::Success;
        }
        if error.downcast_ref::<ConfigError>().is_some()
            || error.downcast_ref::<RulesError>().is_some()
        {
            return Self::Configuration;
        }
        if error.downcast_ref::<acquaint_node::Error>().is_some()
            || error.downcast_ref::<StartError>().is_some()
        {
            return Self::Node;
        }
        let invalid_setting = matches!(
            error.downcast_ref::<BenchError>(),
            Some(
                BenchError::Setting(_)
                    | BenchError::Address { .. }
                    | BenchError::UnknownWorkload { .. }
            )
        );
        let unknown_class = matches!(
            error.downcast_ref::<EvaluationError>(),
            Some(EvaluationError::UnknownClass { .. })
        );
        if error.downcast_ref::<InvalidArguments>().is_some() || invalid_setting || unknown_class {
            return Self::Usage;
        }
        if error.downcast_ref::<UnknownNode>().is_some() {
            return Self::NotFound;
        }
        let code = error.downcast_ref::<ClientError>().and_then(ClientError::code);
        match code {
            Some(
                ErrorCode::ProfileNotFound
                | ErrorCode::FactNotFound
                | ErrorCode::ErasureNotFound
                | ErrorCode::SegmentNotFound
                | ErrorCode::ComputedTraitNotFound
                | ErrorCode::NodeNotFound,
            ) => Self::NotFound,
            _ => Self::Failure,
        }
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        Self::from(exit.number())
    }
}

/// Well-formed arguments that contradict each other or the input.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct InvalidArguments(pub(crate) String);

/// A name that no node of the cluster has.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct UnknownNode(pub(crate) String);

/// A failure before the store of a node was opened.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct StartError(pub(crate) String);

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn the_help_lists_every_code() {
        for exit in [
            Exit::Success,
            Exit::Failure,
            Exit::Usage,
            Exit::NotFound,
            Exit::Rejected,
            Exit::Configuration,
            Exit::Node,
        ] {
            assert!(HELP.contains(&format!("\n  {}  ", exit.number())), "{exit:?}");
        }
    }

    #[test]
    fn the_type_of_an_error_selects_the_code() {
        let refusal = |code| {
            anyhow::Error::new(ClientError::Refused {
                status: 404,
                code,
                message: String::new(),
                retry_after: None,
                successors: None,
            })
        };
        assert_eq!(Exit::of(&refusal(Some(ErrorCode::ProfileNotFound))), Exit::NotFound);
        assert_eq!(Exit::of(&refusal(Some(ErrorCode::NotFound))), Exit::Failure);
        assert_eq!(Exit::of(&refusal(None).context("while looking")), Exit::Failure);
        let pipe = std::io::Error::from(std::io::ErrorKind::BrokenPipe);
        assert_eq!(Exit::of(&pipe.into()), Exit::Success);
        assert_eq!(Exit::of(&InvalidArguments("no".to_owned()).into()), Exit::Usage);
        assert_eq!(Exit::of(&StartError("no".to_owned()).into()), Exit::Node);
    }
}
