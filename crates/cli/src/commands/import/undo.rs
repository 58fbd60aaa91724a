//! `--undo`: deletes the messages of a run, and lists the refusals that stay.
//!
//! The refusals are printed page by page, since a run can have millions.

use acquaint_api::imports::{ImportRun, ImportUndoRequest, KeptRefusalBody, KeptRefusalsQuery};
use acquaint_client::{Client, ClientError};
use acquaint_import::with_retries;
use anyhow::Context;

use crate::connect::url_flag;
use crate::terminal::{self, counted, grouped, printable, program};

/// The command that takes a run back.
pub(super) fn command(client: &Client, run: ImportRun) -> String {
    format!("{} import --undo {run}{}", program(), url_flag(client.address()))
}

/// The line that offers this command.
pub(super) fn advice(command: &str) -> String {
    format!("to take this run back: {command}")
}

/// The undo of one run.
pub(super) struct Undo<'a> {
    pub(super) client: &'a Client,
    pub(super) run: ImportRun,
    pub(super) dry_run: bool,
    pub(super) retries_max: u32,
}

/// The sums of all steps.
#[derive(Default)]
struct Counts {
    messages: u64,
    refusing: u64,
    shared: u64,
}

impl Undo<'_> {
    /// Takes all steps, and prints the outcome.
    pub(super) async fn run(&self, json: bool) -> anyhow::Result<()> {
        let counts = self.take_steps().await?;
        if json { self.print_json(counts).await } else { self.print_text(counts).await }
    }

    async fn take_steps(&self) -> anyhow::Result<Counts> {
        let mut request = ImportUndoRequest { dry_run: self.dry_run, page: None };
        let mut counts = Counts::default();
        loop {
            let step =
                with_retries(self.retries_max, || self.client.undo_import(self.run, &request));
            let (step, _) = step.await.map_err(|error| stopped(error, &counts))?;
            counts.messages += step.messages;
            counts.refusing += step.refusing;
            counts.shared += step.shared;
            request.page = step.next;
            if request.page.is_none() {
                return Ok(counts);
            }
        }
    }

    async fn print_text(&self, counts: Counts) -> anyhow::Result<()> {
        let Counts { messages, refusing, shared } = counts;
        let run = self.run;
        let verb = if self.dry_run { "would be deleted" } else { "deleted" };
        let mut text = match messages + shared {
            0 => format!("run {run} has no messages: it is undone, or has added none here"),
            _ => format!("{} of run {run} {verb}", counted(messages, "message")),
        };
        if refusing > 0 {
            text.push_str(&format!(", {} with a refusal", grouped(refusing)));
        }
        if shared > 0 {
            let kept = counted(shared, "message");
            text.push_str(&format!("\n{kept} kept for other runs, which `import --runs` lists"));
        }
        terminal::print(&format!("{text}\n"))?;
        let mut heading = "these refusals stay; only a later grant lifts one:\n";
        self.print_refusals(|KeptRefusalBody { key, purpose, time }| {
            let key = key.as_deref().unwrap_or("(the key needs profiles:read, and no purposes)");
            let line = printable(&format!("{time}  {purpose}  {key}"));
            Ok(format!("{}  {line}\n", std::mem::take(&mut heading)))
        })
        .await
    }

    async fn print_json(&self, counts: Counts) -> anyhow::Result<()> {
        let Counts { messages, refusing, shared } = counts;
        let Self { run, dry_run, .. } = self;
        let counts = format!(r#""messages":{messages},"refusing":{refusing},"shared":{shared}"#);
        terminal::print(&format!(r#"{{"run":"{run}","dryRun":{dry_run},{counts},"refusals":["#))?;
        let mut separator = "";
        self.print_refusals(|refusal| {
            let json = serde_json::to_string(refusal)?;
            Ok(format!("{}\n{json}", std::mem::replace(&mut separator, ",")))
        })
        .await?;
        Ok(terminal::print("]}\n")?)
    }

    /// Prints the refusals that stay. A dry run has none.
    async fn print_refusals(
        &self,
        mut text_of: impl FnMut(&KeptRefusalBody) -> anyhow::Result<String>,
    ) -> anyhow::Result<()> {
        let mut next = (!self.dry_run).then(KeptRefusalsQuery::default);
        while let Some(query) = next {
            let page =
                with_retries(self.retries_max, || self.client.kept_refusals(self.run, &query));
            let (page, _) = page.await.context("cannot list the refusals; repeat the undo")?;
            let text: anyhow::Result<String> = page.refusals.iter().map(&mut text_of).collect();
            terminal::print(&text?)?;
            next = page.next.map(|page| KeptRefusalsQuery { page: Some(page) });
        }
        Ok(())
    }
}

fn stopped(error: ClientError, counts: &Counts) -> anyhow::Error {
    let undone = counted(counts.messages, "message");
    let context = format!("undo stopped after {undone}; it is safe to repeat");
    anyhow::Error::new(error).context(context)
}
