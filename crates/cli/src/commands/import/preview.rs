//! `--dry-run`: the first messages of a file as they would be sent, and the mapping of a table.
//!
//! The mapping is printed as a command that can be run as it is.

use acquaint_client::Client;
use acquaint_import::{File, Flag, Settings};
use anyhow::Context;
use serde_json::{Value, json};

use super::failure::reported;
use super::print_warnings;
use crate::exit::InvalidArguments;
use crate::input::Input;
use crate::terminal::{self, Progress, printable, program, quoted};

/// A file that can be sent.
pub(super) struct Opened {
    pub(super) file: File,
    pub(super) progress: Progress,
    /// The number of printed warnings.
    pub(super) warned: usize,
}

fn input(settings: &Settings) -> anyhow::Result<Input> {
    Input::open(&settings.name).with_context(|| format!("cannot read {}", settings.name.display()))
}

/// Opens a file, and prints the mapping of `--auto` and the warnings so far.
pub(super) async fn open(settings: Settings, _: &Client, json: bool) -> anyhow::Result<Opened> {
    let input = input(&settings)?;
    let file = File::open(&settings, input.reader).map_err(reported)?;
    if !json {
        let _ = terminal::print(&mapping(&settings, &file));
    }
    let warned = print_warnings(&file.warnings, 0).len();
    if let Some(proposal) = file.proposal.as_ref().filter(|proposal| !proposal.missing.is_empty()) {
        let missing = printable(&proposal.missing.join("; and without "));
        return Err(InvalidArguments(format!("cannot import without {missing}")).into());
    }
    let bytes_total = input.bytes_total.filter(|_| !file.reads_ahead());
    Ok(Opened { file, progress: Progress::of_bytes(bytes_total, input.bytes_read), warned })
}

/// Prints the preview of a file.
pub(super) async fn run(mut settings: Settings, _: &Client, json: bool) -> anyhow::Result<()> {
    settings.proposes = true;
    let mut file = File::open(&settings, input(&settings)?.reader).map_err(reported)?;
    let lines = file.preview().map_err(reported)?;
    let warnings = print_warnings(&file.warnings, 0);
    if json {
        let mut preview = json!({ "lines": lines });
        if let Some(proposal) = &file.proposal {
            preview["layout"] = proposal.layout.into();
            preview["arguments"] = file.words().into();
            preview["missing"] = proposal.missing.clone().into();
            preview["warnings"] = warnings.into();
        }
        return terminal::print_json(&preview);
    }
    let mut text = mapping(&settings, &file);
    for missing in file.proposal.iter().flat_map(|proposal| &proposal.missing) {
        text.push_str(&format!("missing: {}\n", printable(missing)));
    }
    print(text, &lines)
}

/// The proposed mapping as a command, if the file is a table.
pub(super) fn mapping(settings: &Settings, file: &File) -> String {
    let Some(proposal) = &file.proposal else { return String::new() };
    let command = command(&settings.name.to_string_lossy(), &file.flags());
    let command: Vec<String> = command.lines().map(printable).collect();
    format!("proposed mapping for {}:\n\n{}\n\n", proposal.layout, command.join("\n"))
}

fn print(mut text: String, lines: &[Value]) -> anyhow::Result<()> {
    for line in lines {
        let (outcome, body) = match line.get("message") {
            Some(message) => ("", message),
            None => (" is rejected", line),
        };
        let body = serde_json::to_string_pretty(body)?;
        text.push_str(&format!("line {}{outcome}\n{body}\n", line["line"]));
    }
    text.push_str("nothing was sent\n");
    Ok(terminal::print(&text)?)
}

/// The command for a shell, with one mapping per line.
fn command(file: &str, flags: &[Flag]) -> String {
    let mut text = format!("{} import {}", program(), quoted(file));
    for (name, value) in flags {
        let space = if ["--map", "--constant"].contains(name) { " \\\n    " } else { " " };
        text.push_str(&format!("{space}{name} {}", quoted(value)));
    }
    text + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_can_be_pasted_into_a_shell() {
        let flag = |name, value: &str| (name, value.to_owned());
        let flags = [
            flag("--delimiter", ";"),
            flag("--decimal", ","),
            flag("--map", "Mail=traits.email"),
            flag("--map", "Client's no=userId"),
        ];
        assert_eq!(
            command("my contacts.csv", &flags),
            "acquaint import 'my contacts.csv' --delimiter ';' --decimal , \\\n    \
             --map Mail=traits.email \\\n    --map 'Client'\\''s no=userId'\n"
        );
    }
}
