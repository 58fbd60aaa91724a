//! The subcommands, one file or folder each.

mod account;
mod annotation;
mod audit;
mod backup;
mod bench;
mod cert;
mod changes;
mod cluster;
mod completions;
mod config;
mod connector;
mod context;
mod convert;
mod demo;
mod duplicates;
mod erasures;
mod experience;
mod explain;
mod export;
mod facts;
mod generate;
mod identity;
mod import;
mod inspect;
mod key;
mod lookup;
mod mcp;
mod privacy;
mod retention;
mod search;
mod serve;
mod sources;
mod status;
mod story;
mod support_bundle;
mod timeline;
mod verify;
mod webhook;

use clap::Subcommand;

use crate::exit::Exit;

/// A subcommand with its arguments.
#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Start a node and serve the HTTP API
    Serve(serve::Arguments),
    /// Start a local node, load a sample and look up one customer
    Demo(demo::Arguments),
    /// Look up a customer by any identifier
    Lookup(lookup::Arguments),
    /// Print what an agent needs to know of a customer
    Context(context::Arguments),
    /// Find customers by whatever is remembered of them
    Search(search::Arguments),
    /// List the interactions of a customer, latest first
    Timeline(timeline::Arguments),
    /// List the orders of a customer with their products, parcels and steps
    Orders(story::Arguments),
    /// List the promises, tickets and feedback of a customer, or close one
    Matters(story::MatterArguments),
    /// List the conversations of a customer with their last words
    Conversations(story::Arguments),
    /// List companies and households, or show one with its members
    Account(account::Arguments),
    /// Show NPS, churn and other measures, and the customers behind them
    Measure(Box<experience::measure::Arguments>),
    /// Show the stages of customers, and the friction at each touchpoint
    Journey(experience::measure::Population),
    /// Define live segments, list their members, follow entries and exits
    Segment(experience::segment::Arguments),
    /// Define traits that follow from events, such as a favorite category
    Computed(experience::computed::Arguments),
    /// Read comments of detractors, configure journeys, fit the forecast
    Experience(experience::Arguments),
    /// Let a language model read what customers write: status, history, accuracy
    Annotation(annotation::Arguments),
    /// Explain why identifiers belong to one customer or to different ones
    Explain(explain::Arguments),
    /// Find the customers who may be a person, by name, birth date and address
    Match(duplicates::MatchArguments),
    /// List and merge profiles that are probably one person
    Duplicates(Box<duplicates::Arguments>),
    /// List, add and undo facts about identity
    Facts(facts::Arguments),
    /// List or follow the changes of customers
    Changes(changes::Arguments),
    /// Send the changes of customers to other systems
    Webhook(webhook::Arguments),
    /// Evaluate identity resolution, change its rules
    Identity(identity::Arguments),
    /// Serve tools to an agent on this machine (MCP over standard input and output)
    Mcp(mcp::Arguments),
    /// Show the state of a node on one screen
    Status(status::Arguments),
    /// Collect settings, versions, status and recent errors of a node in one file
    SupportBundle(support_bundle::Arguments),
    /// Create a cluster, change its members, show its status
    Cluster(cluster::Arguments),
    /// Create, list and verify backups
    Backup(backup::Arguments),
    /// Restore a backup into an empty data directory
    Restore(backup::restore::Arguments),
    /// Convert the data directories of a stopped cluster of an earlier release
    Convert(convert::Arguments),
    /// Create, list, rotate and revoke access keys
    Key(key::Arguments),
    /// Erase a customer from answers, files and backups
    Erase(erasures::erase::Arguments),
    /// Show the receipts of erasures, scrub the files, scan them for what is left
    Erasures(erasures::Arguments),
    /// Check the signature of an erasure's receipt, or of the report of a wrong merge
    Verify(verify::Arguments),
    /// Show or replace the policy that says what a purpose sees of customers
    Privacy(privacy::Arguments),
    /// Show, preview or set the periods after which interactions are removed
    Retention(retention::Arguments),
    /// Find out who read or changed what, and why
    Audit(audit::Arguments),
    /// Create the certificates of a cluster
    Cert(cert::Arguments),
    /// Import interactions from JSON, tables or mail; safe to repeat
    Import(Box<import::Arguments>),
    /// Try the mapping of a connector on an event of another system
    Connector(connector::Arguments),
    /// Count the messages of each write key and import by verdict, reason and note
    Sources(sources::Arguments),
    /// Export all profiles and interactions as NDJSON, or all data of one person
    Export(export::Arguments),
    /// Measure throughput and latency of a node or a cluster
    Bench(bench::Arguments),
    /// Generate interactions of a fictional shop
    Generate(generate::Arguments),
    /// Print keys and values of a store, opened read-only
    Inspect(inspect::Arguments),
    /// Check, show, compare and reload a configuration
    Config(config::Arguments),
    /// Print the completion script of a shell
    Completions(completions::Arguments),
}

impl Command {
    /// Runs the command to its end.
    pub(crate) async fn run(self) -> anyhow::Result<Exit> {
        // Other users must read certificates. That command restricts the keys itself.
        if !matches!(self, Self::Cert(_)) {
            acquaint_storage::private::create_privately();
        }
        match self {
            Self::Serve(arguments) => serve::run(arguments).await,
            Self::Demo(arguments) => demo::run(arguments).await,
            Self::Lookup(arguments) => lookup::run(arguments).await,
            Self::Context(arguments) => context::run(arguments).await,
            Self::Mcp(arguments) => mcp::run(arguments).await,
            Self::Search(arguments) => search::run(arguments).await,
            Self::Timeline(arguments) => timeline::run(arguments).await,
            Self::Orders(arguments) => story::orders(arguments).await,
            Self::Matters(arguments) => story::matters(arguments).await,
            Self::Conversations(arguments) => story::conversations(arguments).await,
            Self::Account(arguments) => account::run(arguments).await,
            Self::Measure(arguments) => experience::measure::run(*arguments).await,
            Self::Journey(arguments) => experience::measure::journey(arguments).await,
            Self::Segment(arguments) => experience::segment::run(arguments).await,
            Self::Computed(arguments) => experience::computed::run(arguments).await,
            Self::Experience(arguments) => experience::run(arguments).await,
            Self::Annotation(arguments) => annotation::run(arguments).await,
            Self::Explain(arguments) => explain::run(arguments).await,
            Self::Match(arguments) => duplicates::run_match(arguments).await,
            Self::Duplicates(arguments) => duplicates::run(*arguments).await,
            Self::Facts(arguments) => facts::run(arguments).await,
            Self::Changes(arguments) => changes::run(arguments).await,
            Self::Webhook(arguments) => webhook::run(arguments).await,
            Self::Identity(arguments) => identity::run(arguments).await,
            Self::Cluster(arguments) => cluster::run(arguments).await,
            Self::Backup(arguments) => backup::run(arguments).await,
            Self::Restore(arguments) => backup::restore::run(arguments).await,
            Self::Convert(arguments) => convert::run(arguments).await,
            Self::Key(arguments) => key::run(arguments).await,
            Self::Erase(arguments) => erasures::erase::run(arguments).await,
            Self::Erasures(arguments) => erasures::run(arguments).await,
            Self::Verify(arguments) => verify::run(arguments).await,
            Self::Privacy(arguments) => privacy::run(arguments).await,
            Self::Retention(arguments) => retention::run(arguments).await,
            Self::Audit(arguments) => audit::run(arguments).await,
            Self::Cert(arguments) => cert::run(arguments),
            Self::Import(arguments) => import::run(*arguments).await,
            Self::Connector(arguments) => connector::run(arguments),
            Self::Sources(arguments) => sources::run(arguments).await,
            Self::Export(arguments) => export::run(arguments).await,
            Self::Bench(arguments) => bench::run(arguments).await,
            Self::Generate(arguments) => generate::run(arguments),
            Self::Inspect(arguments) => inspect::run(arguments),
            Self::Config(arguments) => config::run(arguments).await,
            Self::Status(arguments) => status::run(arguments).await,
            Self::SupportBundle(arguments) => support_bundle::run(arguments).await,
            Self::Completions(arguments) => completions::run(&arguments),
        }
    }
}
