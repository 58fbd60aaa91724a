//! The errors of an import in the types that select the exit code and the advice.

use acquaint_import::Error;

use crate::exit::InvalidArguments;

/// The error with the same text, whose cause can be found by its type.
pub(super) fn reported(error: Error) -> anyhow::Error {
    let text = error.to_string();
    match error {
        Error::Invalid(message) => InvalidArguments(message).into(),
        Error::Io(source) => source.into(),
        Error::Sample(source) | Error::Incomplete(source) => {
            anyhow::Error::new(source).context(text)
        }
        Error::Stopped { source, .. } | Error::Fact { source, .. } => {
            anyhow::Error::new(source).context(text)
        }
        Error::Reader(_)
        | Error::Preview(_)
        | Error::Verdicts { .. }
        | Error::NotAllowed { .. } => error.into(),
    }
}

#[cfg(test)]
mod tests {
    use std::io;

    use acquaint_api::ErrorCode;
    use acquaint_client::ClientError;

    use super::*;
    use crate::connect::advice;
    use crate::exit::Exit;
    use crate::terminal::error_chain;

    #[test]
    fn the_cause_selects_the_exit_code_and_the_advice() {
        assert_eq!(Exit::of(&reported(Error::Invalid("no".to_owned()))), Exit::Usage);
        let pipe = io::Error::from(io::ErrorKind::BrokenPipe);
        assert_eq!(Exit::of(&reported(pipe.into())), Exit::Success);
        let source = ClientError::Refused {
            status: 401,
            code: Some(ErrorCode::Unauthorized),
            message: "no key".to_owned(),
            retry_after: None,
            successors: None,
        };
        let stopped = reported(Error::Stopped { lines: 7, source });
        assert_eq!(Exit::of(&stopped), Exit::Failure);
        assert!(advice(&stopped).is_some());
        let expected = "import stopped after 7 messages; it is safe to repeat: no key";
        assert_eq!(error_chain(&stopped), expected);
    }
}
