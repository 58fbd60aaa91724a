//! `acquaint identity`: the identity resolution of a workspace. Single identifiers are the subject
//! of `explain` and `facts`.

mod doctor;
mod hash;
mod live_evidence;
mod rebuild;
mod review;
mod rules;
mod score;
mod score_text;
mod what_if;
mod what_if_text;
mod wrong_merge;

use clap::{Args, Subcommand};

use crate::exit::Exit;

/// The arguments of `identity`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Find doubtful merges, and senders and identifiers that keep customers apart
    Doctor(doctor::Arguments),
    /// List the merges with their times, rules and messages, the doubtful ones first
    Merges(review::Merges),
    /// List the pairs of customers that evidence links and a rule keeps apart
    Candidates(review::Candidates),
    /// Compute the hash that proves a login in public messages, as your backend does
    Hash(hash::Arguments),
    /// Derive the identity evidence again from the stored interactions; safe at any time
    Rebuild(rebuild::Arguments),
    /// Show the epochs of the identity rules, or the rules of one epoch
    Rules(rules::Show),
    /// Build the profiles under other rules, in a new epoch beside the serving one
    Apply(rules::Apply),
    /// Switch to an epoch that is built
    Switch(rules::Switch),
    /// Cancel the epoch that is being built
    Cancel(rules::Cancel),
    /// Build a new epoch with the rules of an earlier one
    RollBack(rules::RollBack),
    /// Score the profiles against a known truth: precision, recall, mixed persons
    Score(score::Arguments),
    /// Report the effect of other rules on the profiles, without a change
    WhatIf(what_if::Arguments),
    /// Report who saw the data of two people while they were one customer
    WrongMerge(wrong_merge::Arguments),
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    match arguments.command {
        Command::Doctor(arguments) => doctor::run(arguments).await,
        Command::Merges(arguments) => review::merges(arguments).await,
        Command::Candidates(arguments) => review::candidates(arguments).await,
        Command::Hash(arguments) => hash::run(&arguments),
        Command::Rebuild(arguments) => rebuild::run(arguments).await,
        Command::Rules(arguments) => rules::show(arguments).await,
        Command::Apply(arguments) => rules::apply(arguments).await,
        Command::Switch(arguments) => rules::switch(arguments).await,
        Command::Cancel(arguments) => rules::cancel(arguments).await,
        Command::RollBack(arguments) => rules::roll_back(arguments).await,
        Command::Score(arguments) => score::run(arguments).await,
        Command::WhatIf(arguments) => what_if::run(arguments).await,
        Command::WrongMerge(arguments) => wrong_merge::run(arguments).await,
    }
}
