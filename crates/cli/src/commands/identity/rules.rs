//! `acquaint identity rules`, `apply`, `switch`, `cancel` and `roll-back`: the epochs of the rules.
//!
//! ```text
//! what-if ─► apply ─► (the node builds an epoch beside the serving one) ─► switch ─► roll-back
//! ```

use std::path::PathBuf;
use std::time::{Duration, Instant};

use acquaint_api::ErrorCode;
use acquaint_api::profiles::{BuildingBody, EpochBody, RulesBody, RulesRequest};
use acquaint_client::Client;
use anyhow::Context;
use clap::Args;

use crate::connect::{Connection, url_flag};
use crate::exit::Exit;
use crate::terminal::{self, printable};

/// Attempts to switch to an epoch that is built.
const SWITCHES_MAX: u32 = 120;
/// The interval between two requests of the progress.
const POLL: Duration = Duration::from_millis(500);
/// The minimum time between two lines of progress.
const REPORT_INTERVAL: Duration = Duration::from_secs(2);

#[derive(Debug, Args)]
pub(super) struct Show {
    /// Print the rules file of this epoch; `serving` for the epoch in force
    #[arg(long, value_name = "EPOCH")]
    text: Option<String>,
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    connection: Connection,
}

/// The arguments of a new epoch.
#[derive(Debug, Args)]
struct Change {
    /// Author of the change
    #[arg(long, value_name = "NAME", default_value = "cli")]
    author: String,
    /// Wait until the epoch is built, then switch to it
    #[arg(long)]
    switch: bool,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
pub(super) struct Apply {
    /// Rules file; keys that it leaves out have their standard values
    #[arg(long, value_name = "FILE")]
    rules: PathBuf,
    #[command(flatten)]
    change: Change,
}

#[derive(Debug, Args)]
pub(super) struct Switch {
    /// Number of the epoch; by default the one that is being built
    epoch: Option<u32>,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
pub(super) struct Cancel {
    /// Number of the epoch; by default the one that is being built
    epoch: Option<u32>,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
pub(super) struct RollBack {
    /// Number of the earlier epoch; by default the latest one before the serving epoch
    epoch: Option<u32>,
    #[command(flatten)]
    change: Change,
}

pub(super) async fn show(arguments: Show) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let Some(text) = arguments.text else {
        let rules = client.rules().await?;
        match arguments.json {
            true => terminal::print_json(&rules)?,
            false => terminal::print(&epochs_text(&rules))?,
        }
        return Ok(Exit::Success);
    };
    let epoch = match text.as_str() {
        "serving" => client.rules().await?.serving.epoch,
        number => number
            .parse()
            .context("invalid --text: expected the number of an epoch or `serving`")?,
    };
    let rules = client.rules_text(epoch).await?;
    match arguments.json {
        true => terminal::print_json(&rules)?,
        false => terminal::print(&rules.rules)?,
    }
    Ok(Exit::Success)
}

pub(super) async fn apply(arguments: Apply) -> anyhow::Result<Exit> {
    let path = &arguments.rules;
    let text =
        std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))?;
    build(arguments.change, Some(text), None).await
}

pub(super) async fn roll_back(arguments: RollBack) -> anyhow::Result<Exit> {
    let epoch = match arguments.epoch {
        Some(epoch) => epoch,
        None => {
            let rules = arguments.change.connection.client()?.rules().await?;
            let earlier = rules.earlier.first();
            earlier.context("there is no earlier epoch")?.epoch
        }
    };
    build(arguments.change, None, Some(epoch)).await
}

async fn build(change: Change, rules: Option<String>, epoch: Option<u32>) -> anyhow::Result<Exit> {
    let client = change.connection.client()?;
    let reason = change.connection.reason_or("applied on the command line");
    let request = RulesRequest { rules, epoch, author: change.author, reason };
    wait_until_removed(&client).await?;
    let building = client.build_rules(&request).await?;
    let epoch = building.epoch;
    if !change.switch {
        let (program, url) = (terminal::program(), url_flag(client.address()));
        terminal::print(&format!(
            "epoch {epoch} is being built; `{program} identity switch {epoch}{url}` makes it serve\n"
        ))?;
        return Ok(Exit::Success);
    }
    // New messages may add pending work to an epoch that was ready, and so delay the switch.
    for _ in 0..SWITCHES_MAX {
        wait_until_built(&client, epoch).await?;
        match client.switch_rules(epoch).await {
            Err(error) if error.code() == Some(ErrorCode::RulesConflict) => {
                tokio::time::sleep(POLL).await;
            }
            switched => return switched_to(epoch, &switched?),
        }
    }
    anyhow::bail!(
        "cannot switch to epoch {epoch}: new messages kept adding work; try `{} identity switch {epoch}`",
        terminal::program()
    )
}

/// Waits until the rows of the previous epoch are removed, which must precede a new build.
async fn wait_until_removed(client: &Client) -> anyhow::Result<()> {
    let mut report = Report::new();
    while let Some(epoch) = client.rules().await?.leaving {
        report.print(&format!("removing the rows of epoch {epoch}"));
        tokio::time::sleep(POLL).await;
    }
    Ok(())
}

/// The progress of a wait, on standard error. A short wait has none, and no line is repeated.
struct Report {
    printed: Instant,
    text: String,
}

impl Report {
    fn new() -> Self {
        Self { printed: Instant::now(), text: String::new() }
    }

    fn print(&mut self, text: &str) {
        if self.text != text && self.printed.elapsed() >= REPORT_INTERVAL {
            eprintln!("{text}");
            *self = Self { printed: Instant::now(), text: text.to_owned() };
        }
    }
}

/// Waits until an epoch is built.
async fn wait_until_built(client: &Client, epoch: u32) -> anyhow::Result<()> {
    let mut report = Report::new();
    loop {
        match client.rules().await?.building {
            Some(building) if building.rules.epoch == epoch && building.ready => return Ok(()),
            Some(building) if building.rules.epoch == epoch => {
                report.print(&progress(&building));
            }
            _ => anyhow::bail!(
                "epoch {epoch} is no longer being built: another operator switched or cancelled it"
            ),
        }
        tokio::time::sleep(POLL).await;
    }
}

pub(super) async fn switch(arguments: Switch) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let epoch = given_or_building(&client, arguments.epoch).await?;
    let rules = client.switch_rules(epoch).await?;
    switched_to(epoch, &rules)
}

fn switched_to(epoch: u32, rules: &RulesBody) -> anyhow::Result<Exit> {
    let leaving = rules.leaving.map_or_else(String::new, |leaving| {
        format!("; the rows of epoch {leaving} are being removed in the background")
    });
    terminal::print(&format!("epoch {epoch} serves{leaving}\n"))?;
    Ok(Exit::Success)
}

pub(super) async fn cancel(arguments: Cancel) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let epoch = given_or_building(&client, arguments.epoch).await?;
    client.cancel_rules(epoch).await?;
    terminal::print(&format!("cancelled epoch {epoch}\n"))?;
    Ok(Exit::Success)
}

async fn given_or_building(client: &Client, given: Option<u32>) -> anyhow::Result<u32> {
    match given {
        Some(epoch) => Ok(epoch),
        None => {
            let building = client.rules().await?.building;
            Ok(building.context("no rules are being built")?.rules.epoch)
        }
    }
}

fn epochs_text(rules: &RulesBody) -> String {
    let mut text = format!("serving   {}\n", line(&rules.serving));
    if let Some(building) = &rules.building {
        text.push_str(&format!("building  {}\n", line(&building.rules)));
        text.push_str(&format!("          {}\n", progress(building)));
    }
    if let Some(epoch) = rules.leaving {
        text.push_str(&format!("retiring  {epoch}: its rows are being removed\n"));
    }
    for epoch in &rules.earlier {
        text.push_str(&format!("earlier   {}\n", line(epoch)));
    }
    text
}

fn line(epoch: &EpochBody) -> String {
    format!(
        "{}  {}  {}: {}",
        epoch.epoch,
        epoch.time,
        printable(&epoch.author),
        printable(&epoch.reason)
    )
}

fn progress(building: &BuildingBody) -> String {
    if building.ready {
        return "ready to switch".to_owned();
    }
    let (whole, part) = (building.per_mille / 10, building.per_mille % 10);
    format!("{whole}.{part} % of the evidence processed")
}
