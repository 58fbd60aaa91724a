//! `acquaint erasures scan`: searches the files of a node for texts. It only reads.

use std::path::{Path, PathBuf};

use acquaint_scan::Findings;
use clap::Args;
use clap::builder::NonEmptyStringValueParser;
use serde_json::json;

use super::lines;
use crate::config_source::ConfigSource;
use crate::exit::Exit;
use crate::terminal::{self, counted, printable};

#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// Texts as they are stored, without a namespace: ada@example.com, +12055228041
    #[arg(value_name = "TEXT", required_unless_present = "file")]
    #[arg(value_parser = NonEmptyStringValueParser::new())]
    texts: Vec<String>,
    /// File with one text on each line, or - for standard input
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
    /// Directory to search; overrides the key `data_dir`
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    #[command(flatten)]
    source: ConfigSource,
}

pub(super) fn run(arguments: Arguments, json: bool) -> anyhow::Result<Exit> {
    let Arguments { mut texts, file, data_dir, source } = arguments;
    if let Some(file) = file {
        texts.extend(lines(&file)?.into_iter().map(|(_, text)| text));
    }
    // No file has a key in this form, so its absence would prove nothing.
    let prefixes = ["email:", "phone:", "user_id:", "anonymous_id:", "device_id:", "loyalty_id:"];
    for text in &mut texts {
        let value = prefixes.iter().find_map(|prefix| text.strip_prefix(prefix));
        *text = value.filter(|value| !value.is_empty()).unwrap_or(text).to_owned();
    }
    let root = match data_dir {
        Some(path) => path,
        None => source.layers(Vec::new()).load()?.0.data_dir,
    };
    acquaint_migrate::check_converted(&root)?;
    let findings = acquaint_scan::scan(&root, &texts)?;
    let Findings { files, found, unreadable } = &findings;
    anyhow::ensure!(files + unreadable.len() > 0, "{} has no files", root.display());
    let is_clean = found.is_empty() && unreadable.is_empty();
    let printed = if json {
        let (found, unreadable) = (serde_json::to_value(found)?, serde_json::to_value(unreadable)?);
        terminal::print_json(&json!({"files": files, "found": found, "unreadable": unreadable}))
    } else {
        terminal::print(&report(&findings)).map_err(Into::into)
    };
    // A closed pipe would count as a success.
    if is_clean { printed.map(|()| Exit::Success) } else { Ok(Exit::Failure) }
}

fn report(Findings { files, found, unreadable }: &Findings) -> String {
    let (name, mut text) = (|path: &Path| printable(&path.to_string_lossy()), String::new());
    for (wanted, paths) in found {
        text += &format!("{}\n", printable(wanted));
        text.extend(paths.iter().map(|path| format!("  {}\n", name(path))));
    }
    for (path, reason) in unreadable {
        text += &format!("! cannot decode {}: {}\n", name(path), printable(reason));
    }
    let (files, found) = (counted(*files as u64, "file"), counted(found.len() as u64, "text"));
    text + &format!("searched {files}, found {found}\n")
}
