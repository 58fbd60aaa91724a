//! `--snapshot`: the comparison with the last run, and the removals after the changes.

use acquaint_api::imports::ImportRun;
use acquaint_client::Client;
use acquaint_import::snapshot::{Changes, Plan, Removals, Removed, State};
use acquaint_import::{Lines, Settings};
use anyhow::Context;

use super::failure::reported;
use crate::terminal::{counted, grouped};

/// The work of a run of the snapshot that the settings name.
pub(super) async fn plan(
    settings: &Settings,
    lines: Lines,
    run: ImportRun,
    (client, retries_max): (&Client, u32),
) -> anyhow::Result<Plan> {
    let name = settings.snapshot.clone().context("expected the name of a snapshot")?;
    let state = State::read(client, &name, retries_max).await;
    let state = state.with_context(|| format!("cannot read the snapshot {}", name.as_str()))?;
    let missing = settings.missing;
    let plan = tokio::task::spawn_blocking(move || Plan::new((&name, missing), run, state, lines));
    plan.await?.map_err(reported)
}

/// Stores all removals.
pub(super) async fn remove(
    removals: &Removals,
    (client, retries_max): (&Client, u32),
) -> anyhow::Result<Removed> {
    const STOPPED: &str = "cannot clear the traits of missing rows; it is safe to repeat";
    let (mut position, mut removed) = (String::new(), Removed::default());
    while removals
        .send_next(client, retries_max, &mut position, &mut removed)
        .await
        .context(STOPPED)?
    {}
    Ok(removed)
}

/// The line about the rows of a snapshot.
pub(super) fn text(changes: &Changes, removed: Option<&Removed>) -> String {
    let [new, changed, unchanged, missing] =
        [changes.new, changes.changed, changes.unchanged, changes.missing].map(grouped);
    let cleared = removed.map(|one| format!("; {} cleared", counted(one.traits_cleared, "trait")));
    format!(
        "rows since the last run: {new} new, {changed} changed, {unchanged} unchanged, {missing} \
         missing{}\n",
        cleared.unwrap_or_default()
    )
}
