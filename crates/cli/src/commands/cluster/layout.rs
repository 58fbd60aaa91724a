//! `acquaint cluster layout plan`, `apply` and `show`: the nodes that hold each group.
//!
//! The cluster stores the plan and makes the moves, so an interrupted `apply` stops nothing.

use std::io::{IsTerminal, stdin};
use std::time::{Duration, Instant};

use acquaint_api::cluster::{ApplyLayoutBody, LayoutBody, LayoutsBody, PlanLayoutBody};
use acquaint_client::{Client, ClientError};
use anyhow::{Context, bail, ensure};
use clap::{Args, Subcommand};

use super::layout_text::{layout_text, progress_text, warnings_text};
use crate::connect::{Connection, url_flag};
use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{self, printable, program};

/// The pause between two reports of progress.
const INTERVAL: Duration = Duration::from_secs(1);
/// The longest wait for a node that restarts, or a group that elects a leader.
const RETRY_TIME_MAX: Duration = Duration::from_secs(60);

#[derive(Debug, Args)]
pub(super) struct Layout {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Compute where each group would live, and store this as the plan; nothing moves yet
    Plan(Plan),
    /// Carry out the plan, or follow the running moves, until all groups are in place
    Apply(Apply),
    /// Show the layout, the moves that are left, and the plan
    Show(Show),
}

#[derive(Debug, Args)]
struct Plan {
    /// Voters of each anchors group, or `all` for full replication [default: as now, or 3]
    #[arg(long, value_name = "NUMBER", value_parser = replicas)]
    replicas: Option<PlanLayoutBody>,
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
struct Apply {
    /// Apply without a question
    #[arg(long)]
    yes: bool,
    /// Limit of each transfer; 0 is cluster.snapshot_bytes_per_second_max [default: as now]
    #[arg(long, value_name = "BYTES")]
    bytes_per_second: Option<u64>,
    /// Apply only the plan with this id
    #[arg(long, value_name = "ID")]
    plan: Option<String>,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Args)]
struct Show {
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    connection: Connection,
}

fn replicas(text: &str) -> Result<PlanLayoutBody, String> {
    match text.parse::<u16>() {
        Ok(count @ 1..) => Ok(PlanLayoutBody { replicas: Some(count), full: false }),
        _ if text == "all" => Ok(PlanLayoutBody { replicas: None, full: true }),
        _ => Err("expected a number from 1 to 32, or `all`".to_owned()),
    }
}

pub(super) async fn layout(arguments: Layout) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::Plan(arguments) => plan(arguments).await?,
        Command::Apply(arguments) => apply(arguments).await?,
        Command::Show(arguments) => show(arguments).await?,
    }
    Ok(Exit::Success)
}

/// The command line of a subcommand for the node of a client.
pub(super) fn command_line(client: &Client, subcommand: &str) -> String {
    format!("{} cluster layout {subcommand}{}", program(), url_flag(client.address()))
}

async fn plan(arguments: Plan) -> anyhow::Result<()> {
    let client = arguments.connection.client()?;
    let plan = client.plan_layout(&arguments.replicas.unwrap_or_default()).await?;
    let apply = command_line(&client, "apply");
    match arguments.json {
        true => terminal::print_json(&plan)?,
        false => terminal::print(&format!("{}next: {apply}\n", plan_text(&plan)))?,
    }
    Ok(())
}

fn plan_text(plan: &LayoutBody) -> String {
    format!("plan {} for {}", printable(&plan.id), layout_text(plan))
}

async fn show(arguments: Show) -> anyhow::Result<()> {
    let layouts = arguments.connection.client()?.layout().await?;
    let mut text = layout_text(&layouts.current);
    match (&layouts.plan, &layouts.outdated) {
        (_, Some(reason)) => {
            text += &format!("\nthe last plan is outdated: {}\n", printable(reason))
        }
        (Some(plan), None) => text += &format!("\nnot applied: {}", plan_text(plan)),
        (None, None) => {}
    }
    match arguments.json {
        true => terminal::print_json(&layouts)?,
        false => terminal::print(&text)?,
    }
    Ok(())
}

async fn apply(arguments: Apply) -> anyhow::Result<()> {
    let client = arguments.connection.client()?;
    let LayoutsBody { current, plan, outdated } = client.layout().await?;
    let id = arguments.plan.unwrap_or_else(|| plan.as_ref().unwrap_or(&current).id.clone());
    let planning = command_line(&client, "plan");
    if let Some(plan) = plan.as_ref().filter(|plan| plan.id == id) {
        if let Some(reason) = outdated {
            bail!(
                "cannot apply the plan: {}; make a new one with `{planning}`",
                printable(&reason)
            );
        }
        // A closed pipe must not look like an applied plan.
        let printed = terminal::print(&plan_text(plan));
        printed.map_err(|error| anyhow::anyhow!("nothing was changed: {error}"))?;
        let unconfirmed = "nothing was changed: to apply the plan without a question, add --yes";
        ensure!(arguments.yes || is_confirmed()?, InvalidArguments(unconfirmed.to_owned()));
    } else if plan.is_none() && current.version == 0 {
        bail!("the cluster has no plan: make one with `{planning}`");
    }
    let request = ApplyLayoutBody { id, bytes_per_second_max: arguments.bytes_per_second };
    patiently(|| client.apply_layout(&request)).await?;
    let settled = follow(&client, |layout| layout.settled).await?;
    terminal::print(&format!("layout {} is in place\n", settled.version))?;
    Ok(())
}

fn is_confirmed() -> std::io::Result<bool> {
    let mut answer = String::new();
    if stdin().is_terminal() {
        eprint!("Apply this plan? [y/N] ");
        stdin().read_line(&mut answer)?;
    }
    Ok(matches!(answer.trim().to_lowercase().as_str(), "y" | "yes"))
}

/// Reports the progress of the moves, and each warning once, until `is_done`.
pub(super) async fn follow(
    client: &Client,
    is_done: impl Fn(&LayoutBody) -> bool,
) -> anyhow::Result<LayoutBody> {
    let (mut reported, mut warned) = (String::new(), Vec::new());
    loop {
        let layouts = patiently(|| client.layout()).await;
        let lost = "cannot follow the moves, which continue: repeat the command at any node";
        let layout = layouts.context(lost)?.current;
        eprint!("{}", warnings_text(layout.warnings.iter().filter(|one| !warned.contains(*one))));
        warned.clone_from(&layout.warnings);
        if is_done(&layout) {
            return Ok(layout);
        }
        let progress = progress_text(&layout);
        if progress != reported {
            eprint!("{progress}");
            reported = progress;
        }
        tokio::time::sleep(INTERVAL).await;
    }
}

/// Follows the moves of one node.
pub(super) async fn follow_node(client: &Client, node: u64) -> anyhow::Result<()> {
    follow(client, |layout| layout.moves.iter().all(|one| one.node != node)).await.map(drop)
}

async fn patiently<T, F>(request: impl Fn() -> F) -> Result<T, ClientError>
where
    F: Future<Output = Result<T, ClientError>>,
{
    let began = Instant::now();
    loop {
        match request().await {
            Err(error) if error.is_retryable() && began.elapsed() < RETRY_TIME_MAX => {
                tokio::time::sleep(INTERVAL).await;
            }
            done => return done,
        }
    }
}
