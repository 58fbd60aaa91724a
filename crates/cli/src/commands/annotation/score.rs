//! `acquaint annotation score`: asks the endpoint of a configuration about labelled texts, with the
//! question of the worker. A dropped answer counts as wrong.

use std::collections::BTreeMap;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::time::Instant;

use acquaint_node::annotation::{Blame, Endpoint, Pace, without_contacts};
use acquaint_node::config::AnnotationConfig;
use acquaint_profile::Inference;
use anyhow::{bail, ensure};
use clap::Args;
use serde::Serialize;

use super::agreement::Agreement;
use super::labelled::{self, Field, Labelled};
use crate::config_source::ConfigSource;
use crate::exit::{Exit, InvalidArguments};
use crate::input::Input;
use crate::terminal::{self, Progress, counted};

const FILE_BYTES_MAX: usize = 16 << 20;
/// The length to which a text is cut, as a stored one is.
const TEXT_CHARACTERS_MAX: usize = 1_500;
/// The repetitions of a failed request, after which the command ends.
const REPEATS_MAX: u32 = 4;
/// The answer of a dropped text among the confusions.
const DROPPED: &str = "(dropped)";

/// The arguments of `annotation score`.
#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// CSV or NDJSON with text, and any of sentiment, emotion, topic, leaving; - is standard input
    file: PathBuf,
    /// The workspace, if several have a model
    #[arg(long, value_name = "NAME")]
    workspace: Option<String>,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    source: ConfigSource,
}

/// The result.
#[derive(Debug, Default, Serialize)]
struct Score {
    model: String,
    texts: u64,
    dropped: u64,
    tokens: u64,
    fields: BTreeMap<Field, Agreement>,
}

/// A comparison in progress.
struct Scorer {
    endpoint: Endpoint,
    pace: Pace,
    tokens_max: u64,
    score: Score,
}

pub(super) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let config = configured(&arguments)?;
    let texts = read(&arguments.file, &config.topics).map_err(|error| {
        InvalidArguments(format!("cannot read {}: {error:#}", arguments.file.display()))
    })?;
    let mut scorer = Scorer {
        endpoint: Endpoint::new(&config)?,
        pace: Pace::new(config.requests_per_minute, Instant::now()),
        tokens_max: config.tokens_per_day.into(),
        score: Score { model: config.model, ..Score::default() },
    };
    let compared = scorer.compare(&texts).await;
    // The answers before a failure are paid for.
    match scorer.score.texts {
        0 => {}
        _ if arguments.json => terminal::print_json(&scorer.score)?,
        _ => terminal::print(&scorer.score.text())?,
    }
    compared.map(|()| Exit::Success)
}

fn configured(arguments: &Arguments) -> anyhow::Result<AnnotationConfig> {
    let (config, _) = arguments.source.layers(Vec::new()).load()?;
    super::check(&config)?;
    let wanted = arguments.workspace.as_ref();
    let workspaces = config.workspaces.into_iter();
    let selected = workspaces.filter(|one| wanted.is_none_or(|name| *name == one.name));
    let mut models = selected.filter_map(|workspace| workspace.annotation);
    let problem = match (models.next(), models.next(), wanted) {
        (Some(model), None, _) => return Ok(model),
        (Some(_), Some(_), _) => "several workspaces have a model: add --workspace".to_owned(),
        (None, _, Some(name)) => format!("the file in --config has no model for `{name}`"),
        (None, _, None) => "no model: expected --config with [workspace.annotation]".to_owned(),
    };
    bail!(InvalidArguments(problem))
}

fn read(path: &Path, topics: &[String]) -> anyhow::Result<Vec<Labelled>> {
    let mut bytes = Vec::new();
    Input::open(path)?.reader.take(FILE_BYTES_MAX as u64 + 1).read_to_end(&mut bytes)?;
    ensure!(bytes.len() <= FILE_BYTES_MAX, "its size exceeds limit {FILE_BYTES_MAX} bytes");
    labelled::read(&String::from_utf8(bytes)?, topics)
}

impl Scorer {
    async fn compare(&mut self, texts: &[Labelled]) -> anyhow::Result<()> {
        let mut progress = Progress::of_messages(texts.len() as u64);
        for Labelled { text, labels } in texts {
            let max = self.tokens_max;
            ensure!(self.score.tokens < max, "the file exceeds limit {max} of `tokens_per_day`");
            let text: String = without_contacts(text).chars().take(TEXT_CHARACTERS_MAX).collect();
            let answer = self.ask(&text).await?;
            self.score.add(labels, answer.as_ref());
            progress.advance(1);
        }
        progress.finish();
        Ok(())
    }

    async fn ask(&mut self, text: &str) -> anyhow::Result<Option<Inference>> {
        let mut repeats = 0;
        loop {
            tokio::time::sleep(self.pace.wait(Instant::now())).await;
            self.pace.begin(Instant::now());
            let mut reply = self.endpoint.ask(text).await;
            if reply.answer.as_ref().is_err_and(|failure| failure.blame == Blame::Request) {
                // If the endpoint answers the probe, it refuses only this text.
                self.pace.begin(Instant::now());
                reply = self.endpoint.probe().await;
                reply.answer = reply.answer.map(|_| None);
            }
            self.score.tokens = self.score.tokens.saturating_add(reply.tokens);
            match reply.answer {
                Ok(answer) => {
                    self.pace.succeed(Instant::now());
                    return Ok(answer);
                }
                Err(failure) if repeats < REPEATS_MAX && failure.blame != Blame::Request => {
                    eprintln!("{}; trying again", failure.reason);
                    self.pace.fail(failure.retry_after, Instant::now());
                    repeats += 1;
                }
                Err(failure) => bail!(failure.reason),
            }
        }
    }
}

impl Score {
    fn add(&mut self, labels: &BTreeMap<Field, String>, answer: Option<&Inference>) {
        self.texts += 1;
        self.dropped += u64::from(answer.is_none());
        for (field, label) in labels {
            let answered = answer.map_or(DROPPED, |answer| field.of(answer));
            self.fields.entry(*field).or_default().add(label, answered);
        }
    }

    fn text(&self) -> String {
        let (texts, tokens) = (counted(self.texts, "text"), counted(self.tokens, "token"));
        let title = format!("{}: {texts}, {} dropped, {tokens}\n", self.model, self.dropped);
        let fields = self.fields.iter().map(|(field, agreement)| agreement.text(field.name()));
        [title].into_iter().chain(fields).collect::<Vec<_>>().join("\n")
    }
}
