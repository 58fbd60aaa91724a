//! The examples in `docs/reference/http.md` and in the guides return what they show, in their
//! order, on a new node.
//!
//! - The JSON blocks after a block with commands are the responses to its first commands. Others
//!   only illustrate a form.
//! - Ids, cursors, times and days differ in each run. An id in the document stands for one id of
//!   the node, also in later commands.
//! - `…` stands for any members, elements or text.
//! - The node accepts the messages in `docs/guides/send.md`, too.

#![allow(clippy::unwrap_used)]

use std::collections::{BTreeMap, VecDeque};
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use acquaint_testing::{binary, repository};
use serde_json::{Deserializer, Value};

/// Numbers that differ in each run.
const ANY_NUMBER: [&str; 4] = ["applied", "freeBytes", "freeBytesMin", "position"];

/// A node without keys, as the document assumes.
struct OpenNode {
    process: Child,
    address: String,
}

impl OpenNode {
    fn start(folder: &Path) -> Self {
        let mut command = Command::new(binary());
        command.args(["serve", "--listen", "127.0.0.1:0", "--data-dir", "data"]);
        command.current_dir(folder).stdout(Stdio::piped());
        let mut process = command.spawn().unwrap();
        let mut line = String::new();
        BufReader::new(process.stdout.take().unwrap()).read_line(&mut line).unwrap();
        let address = line.split_whitespace().nth(1).unwrap_or_else(|| panic!("no node: {line}"));
        Self { process, address: address.to_owned() }
    }
}

impl Drop for OpenNode {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// The ids of the document with those of the node.
#[derive(Default)]
struct Ids(BTreeMap<String, String>);

impl Ids {
    /// The first difference between a shown and a real value, with its place.
    fn difference(&mut self, shown: &Value, real: &Value, place: &str) -> Option<String> {
        match (&undirected(shown, place), &undirected(real, place)) {
            (Value::Object(shown), Value::Object(real)) => {
                let known = |name: &&String| shown.contains_key(*name) || shown.contains_key("…");
                if let Some(extra) = real.keys().find(|name| !known(name)) {
                    return Some(format!("{place}.{extra} is not shown: {}", real[extra]));
                }
                shown.iter().filter(|(name, _)| *name != "…").find_map(|(name, value)| {
                    let place = format!("{place}.{name}");
                    match real.get(name) {
                        Some(real) if ANY_NUMBER.contains(&name.as_str()) && real.is_u64() => None,
                        Some(real) => self.difference(value, real, &place),
                        None => Some(format!("{place} is not in the response")),
                    }
                })
            }
            (Value::Array(shown), Value::Array(real)) => {
                let whole = !shown.iter().any(|element| element == "…");
                let shown: Vec<&Value> = shown.iter().filter(|element| *element != "…").collect();
                if shown.len() > real.len() || whole && shown.len() < real.len() {
                    return Some(format!("{place} has {} elements: {real:?}", real.len()));
                }
                let mut pairs = shown.iter().zip(real).enumerate();
                pairs.find_map(|(index, (shown, real))| {
                    self.difference(shown, real, &format!("{place}[{index}]"))
                })
            }
            (Value::String(shown), Value::String(real)) if self.is_same(shown, real) => None,
            _ if shown == real => None,
            _ => Some(format!("{place} is {real}, and {shown} is shown")),
        }
    }

    fn is_same(&mut self, shown: &str, real: &str) -> bool {
        if let Some((start, end)) = shown.split_once('…') {
            return real.starts_with(start) && real.ends_with(end);
        }
        match (kind(shown), kind(real)) {
            (Some(Kind::Id), Some(Kind::Id)) => {
                self.0.entry(shown.to_owned()).or_insert_with(|| real.to_owned()) == real
            }
            // A later command sends the latest cursor of the node.
            (Some(Kind::Position), Some(Kind::Position)) => {
                self.0.insert(shown.to_owned(), real.to_owned());
                true
            }
            (Some(shown), Some(real)) => shown == real,
            _ => shown == real,
        }
    }

    /// A command with the ids of the node.
    fn translated(&self, command: &str) -> String {
        let replace = |text: String, (shown, real): (&String, &String)| text.replace(shown, real);
        self.0.iter().fold(command.to_owned(), replace)
    }
}

/// A link of a graph with its ends in the order of the alphabet: each node has another order.
fn undirected(value: &Value, place: &str) -> Value {
    let mut value = value.clone();
    if place.contains(".links[")
        && let Some(link) = value.as_object_mut()
        && link["a"].as_str() > link["b"].as_str()
    {
        let a = link["a"].take();
        let b = std::mem::replace(&mut link["b"], a);
        link["a"] = b;
    }
    value
}

#[derive(PartialEq)]
enum Kind {
    Id,
    Position,
    Time,
    Day,
}

fn kind(text: &str) -> Option<Kind> {
    let form: String =
        text.chars().map(|letter| if letter.is_ascii_digit() { '0' } else { letter }).collect();
    let is_hex = |text: &str| text.len() == 32 && text.bytes().all(|b| b.is_ascii_hexdigit());
    match form.as_str() {
        "0000-00-00" => Some(Kind::Day),
        "0000-00-00T00:00:00.000Z" => Some(Kind::Time),
        _ if text.starts_with("pf_") || is_hex(text.trim_start_matches("derived-")) => {
            Some(Kind::Id)
        }
        // The first byte of positions and cursors is their version.
        _ if text.len() >= 19 && text.starts_with('A') && !text.contains(' ') => {
            Some(Kind::Position)
        }
        _ => None,
    }
}

/// The values of a JSON block. `…` becomes a member or an element.
fn values(block: &str) -> Vec<Value> {
    let (mut text, mut open, mut quoted, mut escaped) = (String::new(), Vec::new(), false, false);
    for letter in block.chars() {
        match letter {
            '"' if !escaped => quoted = !quoted,
            '{' | '[' if !quoted => open.push(letter),
            '}' | ']' if !quoted => drop(open.pop()),
            _ => {}
        }
        escaped = letter == '\\' && !escaped;
        match letter {
            '…' if !quoted && open.last() == Some(&'{') => text.push_str(r#""…": 0"#),
            '…' if !quoted => text.push_str(r#""…""#),
            _ => text.push(letter),
        }
    }
    let values = Deserializer::from_str(&text).into_iter::<Value>();
    values.map(|value| value.unwrap_or_else(|error| panic!("{error} in {text}"))).collect()
}

/// The commands of a block, each with its continuation lines.
fn commands(block: &str) -> Vec<String> {
    let mut commands: Vec<String> = Vec::new();
    for line in block.lines() {
        match commands.last_mut() {
            Some(command) if !line.starts_with("curl ") => command.push_str(&format!("\n{line}")),
            _ => commands.push(line.to_owned()),
        }
    }
    commands.retain(|command| command.starts_with("curl "));
    commands
}

/// Runs a command. Returns its output, or the file that it has written.
fn run(command: &str, folder: &Path) -> String {
    let output = Command::new("sh").args(["-c", command]).current_dir(folder).output().unwrap();
    assert!(output.status.success(), "{command}: {output:?}");
    match command.rsplit_once("> ") {
        Some((_, file)) if output.stdout.is_empty() => {
            std::fs::read_to_string(folder.join(file.trim())).unwrap()
        }
        _ => String::from_utf8(output.stdout).unwrap(),
    }
}

/// The commands of the latest block that have not run yet.
struct Pending<'a> {
    commands: VecDeque<String>,
    node: &'a OpenNode,
    folder: &'a Path,
}

impl Pending<'_> {
    /// Runs the next command. Returns it with its response.
    fn next(&mut self, ids: &Ids) -> Option<(String, String)> {
        let command = ids.translated(&self.commands.pop_front()?);
        let command = command.replace("http://127.0.0.1:8080", &self.node.address);
        let response = run(&command.replacen("curl ", "curl -sS ", 1), self.folder);
        Some((command, response))
    }

    /// Runs the other commands, whose responses are not shown.
    fn finish(&mut self, ids: &Ids) {
        while self.next(ids).is_some() {}
    }
}

fn document(name: &str) -> String {
    std::fs::read_to_string(repository().join("docs").join(name)).unwrap()
}

#[test]
fn every_shown_message_is_accepted() {
    let manual = document("guides/send.md");
    let folder = tempfile::tempdir().unwrap();
    let node = OpenNode::start(folder.path());
    let blocks = manual.split("\n```").skip(1).step_by(2);
    let shell = blocks.filter_map(|block| block.strip_prefix("sh\n"));
    let commands: VecDeque<String> = shell
        .flat_map(commands)
        // Other programs of the same block are in `worked_examples.rs`.
        .map(|command| command.split("\nacquaint ").next().unwrap().to_owned())
        .collect();
    assert!(commands.len() >= 5, "{commands:?}");
    let mut pending = Pending { commands, node: &node, folder: folder.path() };
    while let Some((command, response)) = pending.next(&Ids::default()) {
        let response: Value = serde_json::from_str(&response).unwrap();
        for verdict in response["verdicts"].as_array().unwrap() {
            // The only correction is that messages without an id get one.
            let notes = verdict["notes"].as_array().into_iter().flatten();
            let notes: Vec<&Value> = notes.filter(|note| *note != "id_derived").collect();
            assert!(verdict["verdict"] == "accepted" && notes.is_empty(), "{command}: {response}");
        }
    }
}

#[test]
fn every_response_is_as_shown() {
    compare("reference/http.md", 13);
}

#[test]
fn every_change_is_as_shown() {
    compare("guides/changes.md", 3);
}

#[test]
fn every_search_finds_what_is_shown() {
    compare("guides/search.md", 3);
}

#[test]
fn measures_and_segments_are_as_shown() {
    compare("guides/experience.md", 3);
    compare("guides/segments.md", 2);
    compare("reference/computed-traits.md", 1);
}

/// Compares at least this number of responses with those in a document.
fn compare(name: &str, compared_min: usize) {
    let manual = document(name);
    let folder = tempfile::tempdir().unwrap();
    let node = OpenNode::start(folder.path());
    let mut ids = Ids::default();
    let mut pending = Pending { commands: VecDeque::new(), node: &node, folder: folder.path() };
    let (mut compared, mut differences) = (0, Vec::new());
    for section in manual.split("\n## ") {
        let blocks = section.split("\n```").skip(1).step_by(2);
        for (language, block) in blocks.map(|block| block.split_once('\n').unwrap()) {
            if language == "sh" {
                pending.finish(&ids);
                pending.commands = commands(block).into();
            } else if language == "json"
                && let Some((command, response)) = pending.next(&ids)
            {
                let real = Deserializer::from_str(&response).into_iter::<Value>();
                let real: Vec<Value> = real.map(Result::unwrap).collect();
                let difference =
                    ids.difference(&Value::Array(values(block)), &Value::Array(real), "");
                compared += 1;
                differences.extend(
                    difference.map(|text| format!("{command}\n  {text}\n  whole: {response}")),
                );
            }
        }
        pending.finish(&ids);
    }
    assert!(differences.is_empty(), "{}", differences.join("\n\n"));
    assert!(compared >= compared_min, "only {compared} responses were compared");
}
