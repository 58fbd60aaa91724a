//! The log on standard error.
//!
//! - Each line that is written for a request has its id.
//! - The level can change while the process runs.
//! - The latest warnings and errors are also kept in memory.

use std::collections::VecDeque;
use std::fmt;
use std::io::IsTerminal;
use std::sync::OnceLock;

use parking_lot::Mutex;
use tracing::level_filters::LevelFilter;
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::fmt::format::{Format, Writer};
use tracing_subscriber::fmt::{FmtContext, FormatEvent, FormatFields};
use tracing_subscriber::prelude::*;
use tracing_subscriber::registry::LookupSpan;
use tracing_subscriber::{EnvFilter, Registry, reload};

use crate::{Error, Trace};

/// The warnings and errors that are kept, and the length of each.
const PROBLEMS_MAX: usize = 200;
const PROBLEM_CHARS_MAX: usize = 2_000;

static FILTER: OnceLock<reload::Handle<EnvFilter, Registry>> = OnceLock::new();
static PROBLEMS: Mutex<VecDeque<String>> = Mutex::new(VecDeque::new());

/// Starts the log, as text or as JSON.
///
/// # Errors
///
/// Fails if the level is invalid, or the process has a log already.
pub fn start(level: &str, is_json: bool) -> Result<(), Error> {
    let (filter, handle) = reload::Layer::new(filter(level)?);
    let lines = tracing_subscriber::fmt::layer().with_ansi(false).with_writer(std::io::stderr);
    let lines = match is_json {
        true => lines.json().event_format(Line::Json).boxed(),
        false => {
            let has_colours = has_colours(std::io::stderr().is_terminal());
            lines.event_format(Line::Text { has_colours }).boxed()
        }
    };
    let started = tracing_subscriber::registry().with(filter).with(lines).try_init();
    started.map_err(|error| Error::Log(error.to_string()))?;
    FILTER.get_or_init(|| handle);
    Ok(())
}

/// Checks a level.
///
/// # Errors
///
/// Fails if the text is neither a level nor a filter.
pub fn check_level(level: &str) -> Result<(), Error> {
    filter(level).map(drop)
}

/// Changes the level of the log, if it has been started.
///
/// # Errors
///
/// Fails if the level is invalid.
pub fn set_level(level: &str) -> Result<(), Error> {
    let Some(handle) = FILTER.get() else { return Ok(()) };
    handle.reload(filter(level)?).map_err(|error| Error::Log(error.to_string()))
}

/// The latest lines with a warning or an error, oldest first.
pub fn recent_problems() -> Vec<String> {
    PROBLEMS.lock().iter().cloned().collect()
}

/// Modules of the consensus library that log an error for each refused call, and for each message
/// that is under way while a replica stops. The caller gets these errors, and the node logs why a
/// replica has failed.
const SILENT_MODULES: [&str; 4] = [
    "openraft::raft",
    "openraft::core::heartbeat",
    "openraft::core::sm::handle",
    "openraft::storage::callback",
];

/// Libraries that log the content of requests and responses, and so the identifiers of customers.
const REVEALING_LIBRARIES: [&str; 1] = ["rmcp"];

/// The filter of a level. A library that the level does not name keeps its own default: the
/// consensus library logs every step of an election at `info`, so only its errors are logged.
fn filter(level: &str) -> Result<EnvFilter, Error> {
    let mut whole = String::new();
    if !level.contains("openraft") {
        whole.push_str("openraft=error,");
        whole.extend(SILENT_MODULES.map(|module| format!("{module}=off,")));
    }
    let unnamed = REVEALING_LIBRARIES.into_iter().filter(|library| !level.contains(library));
    whole.extend(unnamed.map(|library| format!("{library}=off,")));
    whole.push_str(level);
    // The library takes a misspelt level for the name of a module, and then logs nothing.
    let is_valid = |part: &str| part.contains('=') || part.trim().parse::<LevelFilter>().is_ok();
    let filter = EnvFilter::try_new(whole).ok().filter(|_| level.split(',').all(is_valid));
    filter.ok_or_else(|| Error::Level(level.to_owned()))
}

/// Whether to write colours: only to a terminal, and not if `NO_COLOR` is set.
fn has_colours(terminal: bool) -> bool {
    terminal && std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty())
}

/// The format of a line: that of the library, followed by the ids of the requests.
enum Line {
    Text { has_colours: bool },
    Json,
}

impl Line {
    fn render<S, N>(
        &self,
        context: &FmtContext<'_, S, N>,
        event: &Event<'_>,
    ) -> Result<String, fmt::Error>
    where
        S: Subscriber + for<'a> LookupSpan<'a>,
        N: for<'a> FormatFields<'a> + 'static,
    {
        let mut line = String::new();
        let (format, writer) = (Format::default(), Writer::new(&mut line));
        match self {
            Self::Text { has_colours } => {
                format.with_ansi(*has_colours).format_event(context, writer, event)?
            }
            Self::Json => format.json().format_event(context, writer, event)?,
        }
        let ids = Trace::current().ids().map(|id| id.to_string()).collect::<Vec<_>>().join(",");
        let line = line.trim_end();
        Ok(match (self, line.strip_suffix('}')) {
            _ if ids.is_empty() => line.to_owned(),
            (Self::Json, Some(members)) => format!(r#"{members},"request_id":"{ids}"}}"#),
            _ => format!("{line} request_id={ids}"),
        })
    }
}

impl<S, N> FormatEvent<S, N> for Line
where
    S: Subscriber + for<'a> LookupSpan<'a>,
    N: for<'a> FormatFields<'a> + 'static,
{
    fn format_event(
        &self,
        context: &FmtContext<'_, S, N>,
        mut writer: Writer<'_>,
        event: &Event<'_>,
    ) -> fmt::Result {
        if *event.metadata().level() <= Level::WARN {
            let line = Self::Text { has_colours: false }.render(context, event)?;
            let mut problems = PROBLEMS.lock();
            if problems.len() == PROBLEMS_MAX {
                problems.pop_front();
            }
            problems.push_back(line.chars().take(PROBLEM_CHARS_MAX).collect());
        }
        writeln!(writer, "{}", self.render(context, event)?)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn the_consensus_library_is_quiet_at_every_plain_level() {
        for level in ["warn", "info", "debug"] {
            let filter = filter(level).unwrap().to_string();
            assert!(filter.contains("openraft=error"), "{filter}");
            assert!(filter.contains("openraft::raft=off"), "{filter}");
        }
        let named = filter("info,openraft=debug").unwrap().to_string();
        assert!(named.contains("openraft=debug") && !named.contains("error"), "{named}");
    }

    #[test]
    fn a_misspelt_level_is_an_error() {
        for level in ["foo=bar=", "inffo", "info,verbose"] {
            assert!(check_level(level).unwrap_err().to_string().starts_with("unknown level"));
        }
    }

    #[test]
    fn only_a_terminal_gets_colours() {
        assert!(!has_colours(false));
    }
}
