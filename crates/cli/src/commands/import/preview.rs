//! The steps before a file is sent: its kind, questions and mapping, and the preview.
//!
//! The mapping is printed as a command that can be run as it is.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use acquaint_api::imports::ImportRun;
use acquaint_client::Client;
use acquaint_import::{File, Flag, Settings};
use anyhow::Context;
use serde_json::{Value, json};

use super::failure::reported;
use super::{effect, print_warnings, questions, snapshot};
use crate::exit::InvalidArguments;
use crate::input::Input;
use crate::terminal::{self, Progress, printable, program, quoted};

/// The rows whose messages are printed as text.
const ROWS: usize = 3;

/// A file that can be sent.
pub(super) struct Opened {
    pub(super) file: File,
    pub(super) progress: Progress,
    /// The number of printed warnings.
    pub(super) warned: usize,
}

/// The size of an input, if it is known, and the part that has been read.
#[derive(Default)]
struct Extent {
    bytes_total: Option<u64>,
    bytes_read: Arc<AtomicU64>,
}

fn read(settings: &Settings) -> anyhow::Result<(File, Extent)> {
    let name = &settings.name;
    if name.is_dir() {
        return Ok((File::of_folder(settings).map_err(reported)?, Extent::default()));
    }
    let Input { reader, bytes_total, bytes_read } =
        Input::open(name).with_context(|| format!("cannot read {}", name.display()))?;
    Ok((File::open(settings, reader).map_err(reported)?, Extent { bytes_total, bytes_read }))
}

/// Opens a file, gets the answers to its questions, and prints its mapping and warnings.
pub(super) async fn open(
    mut settings: Settings,
    client: &Client,
    json: bool,
) -> anyhow::Result<Opened> {
    // A closed pipe would end the program with success, and without the import.
    let say = |text: &str| drop((!json).then(|| terminal::print(text)));
    let (mut file, input) = read(&settings)?;
    let mut said = String::new();
    loop {
        let line = kind(&settings, &file);
        if line != said {
            say(&line);
            said = line;
        }
        file.check(client).await.map_err(reported)?;
        let Some(question) = file.questions().first() else { break };
        if json || !questions::ask(question, &mut settings)? {
            print_warnings(&file.warnings, 0);
            return Err(InvalidArguments(questions::refusal(file.questions())).into());
        }
        file = file.reopen(&settings).map_err(reported)?;
    }
    say(&mapping(&settings, &file));
    let warned = print_warnings(&file.warnings, 0).len();
    let (total, position) = match file.progress() {
        Some((total, position)) => (Some(total), position),
        None => (input.bytes_total, input.bytes_read),
    };
    let progress = Progress::of_bytes(total.filter(|_| !file.reads_ahead()), position);
    Ok(Opened { file, progress, warned })
}

/// Prints the preview of a file.
pub(super) async fn run(mut settings: Settings, client: &Client, json: bool) -> anyhow::Result<()> {
    settings.proposes = true;
    let (mut file, input) = read(&settings)?;
    if !json {
        terminal::print(&(kind(&settings, &file) + &mapping(&settings, &file)))?;
    }
    file.check(client).await.map_err(reported)?;
    // A stream may never end, and the effect of a table depends on the answers.
    let is_stream = input.bytes_total.is_none() && file.proposal.is_none() && !file.is_mail();
    let has_effect = !is_stream && file.questions().is_empty();
    let mut plan = None;
    if settings.snapshot.is_some() && file.questions().is_empty() {
        let lines = file.second_lines().map_err(reported)?;
        // A file that is no table can be read again, and a stream cannot.
        let lines = match lines {
            None if !is_stream => Some(read(&settings)?.0.lines),
            lines => lines,
        };
        if let Some(lines) = lines {
            plan = Some(snapshot::plan(&settings, lines, ImportRun::random(), (client, 0)).await?);
        }
    }
    if let Some(plan) = &plan {
        let stop = plan.question.iter().map(|question| {
            format!("the run would stop without {}", questions::in_one_line(question))
        });
        plan.warning.iter().cloned().chain(stop).for_each(|text| file.warnings.add(&text));
    }
    let mut preview = file.preview(has_effect).map_err(reported)?;
    let warnings = print_warnings(&file.warnings, 0);
    if let Some(effect) = &mut preview.effect
        && let Err(error) = effect.compare(client).await
    {
        eprintln!("warning: cannot look the customers up: {}", printable(&error.to_string()));
    }
    if json {
        let mut body = json!({ "lines": preview.lines, "effect": preview.effect });
        if let Some(plan) = &plan {
            body["snapshot"] = json!(plan.changes);
        }
        if let Some(proposal) = &file.proposal {
            body["kind"] = json!(proposal.kind);
            body["layout"] = proposal.layout.into();
            body["arguments"] = file.words().into();
        }
        if file.proposal.is_some() || file.is_mail() {
            body["missing"] = file.questions().iter().map(questions::in_one_line).collect();
            body["questions"] = json!(file.questions());
            body["warnings"] = warnings.into();
        }
        return terminal::print_json(&body);
    }
    // An open question rejects its rows.
    preview.lines.retain(|line| line.get("message").is_some() || file.questions().is_empty());
    let mut text = rows(&preview.lines)?;
    text.extend(preview.effect.as_ref().map(effect::text));
    text.extend(plan.map(|plan| snapshot::text(&plan.changes, None)));
    for question in file.questions() {
        text.push_str(&format!("\nmissing: {}", questions::listed(question)));
    }
    Ok(terminal::print(&(text + "\nnothing was sent\n"))?)
}

/// The first line of the output for a table or for mail.
fn kind(settings: &Settings, file: &File) -> String {
    let name = printable(&settings.name.to_string_lossy());
    match file.proposal.as_ref().map(|proposal| proposal.kind) {
        None if file.is_mail() => format!("{name} has mails: each counts as one line\n"),
        None => String::new(),
        Some(None) => format!("{name} is a table whose kind is not certain\n"),
        Some(Some(kind)) => format!("{name} is a table of {}: {}\n", kind.name(), kind.row()),
    }
}

/// The proposed mapping as a command, if the file is a table.
fn mapping(settings: &Settings, file: &File) -> String {
    let Some(proposal) = &file.proposal else { return String::new() };
    let command = command(&settings.name.to_string_lossy(), &file.flags());
    let command: Vec<String> = command.lines().map(printable).collect();
    let state =
        if proposal.questions.is_empty() { "" } else { ", with guesses for the questions below" };
    format!("proposed mapping for {}{state}:\n\n{}\n\n", proposal.layout, command.join("\n"))
}

/// The messages of the first rows. The text of a rejected row is left out: it can have secrets.
fn rows(lines: &[Value]) -> anyhow::Result<String> {
    let mut text = String::new();
    for line in lines.chunk_by(|one, next| one["line"] == next["line"]).take(ROWS).flatten() {
        let body = match line.get("message") {
            Some(message) => format!("\n{}", serde_json::to_string_pretty(message)?),
            None => {
                format!(" is rejected: {}", printable(line["detail"].as_str().unwrap_or_default()))
            }
        };
        text.push_str(&format!("line {}{body}\n", line["line"]));
    }
    Ok(text)
}

/// The command for a shell, with one mapping per line.
fn command(file: &str, flags: &[Flag]) -> String {
    let mut text = format!("{} import {}", program(), quoted(file));
    for (name, value) in flags {
        let space = if ["--map", "--constant", "--value", "--skip"].contains(name) {
            " \\\n    "
        } else {
            " "
        };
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
