//! `acquaint measure` and `acquaint journey`: how a population of customers fares.

use acquaint_api::experience::{MeasureQuery, PopulationQuery};
use clap::Args;

use super::text;
use crate::connect::Reader;
use crate::exit::Exit;

/// The customers and the period.
#[derive(Debug, Args)]
pub(crate) struct Population {
    /// Only the present members of this segment
    #[arg(long, value_name = "NAME")]
    segment: Option<String>,
    /// First day in the workspace's time zone, such as 2026-01-31; by default there is none
    #[arg(long, value_name = "DAY")]
    from: Option<String>,
    /// Last day; by default today
    #[arg(long, value_name = "DAY")]
    to: Option<String>,
    /// Length of the period, such as 30d
    #[arg(long, value_name = "DAYS", conflicts_with = "from")]
    within: Option<String>,
    #[command(flatten)]
    reader: Reader,
}

impl Population {
    fn split(self) -> (PopulationQuery, Reader) {
        let Self { segment, from, to, within, reader } = self;
        (PopulationQuery { segment, from, to, within }, reader)
    }
}

/// The arguments of `measure`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Measure, such as nps, revenue or churn; without one, all are listed
    name: Option<String>,
    /// Groups: day, week, month, channel, touchpoint, agent, nps_class, class, stage, cause,
    /// survey or topic
    #[arg(long, value_name = "GROUPING", requires = "name")]
    by: Option<String>,
    /// Answers that count: responses (all), or customers (the newest of each)
    #[arg(long, value_name = "BASIS", requires = "name")]
    basis: Option<String>,
    /// Currency of amounts; by default the most frequent one
    #[arg(long, value_name = "CODE", requires = "name")]
    currency: Option<String>,
    /// Scale of scores, such as 1-5
    #[arg(long, value_name = "SCALE", requires = "name")]
    scale: Option<String>,
    /// List the customers behind the number
    #[arg(long, requires = "name")]
    customers: bool,
    /// Only the customers of this group of --by
    #[arg(long, value_name = "KEY", requires_all = ["customers", "by"])]
    group: Option<String>,
    /// Only the customers of this class, such as detractor
    #[arg(long, value_name = "CLASS", requires = "customers")]
    class: Option<String>,
    /// Customers per page, at most 1,000; by default 100
    #[arg(long, value_name = "NUMBER", requires = "customers")]
    limit: Option<usize>,
    /// Cursor of the page, as the previous page printed it
    #[arg(long, value_name = "CURSOR", requires = "customers")]
    page: Option<String>,
    #[command(flatten)]
    population: Population,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let Arguments { by, basis, currency, scale, group, class, limit, page, .. } = arguments;
    let (population, reader) = arguments.population.split();
    let (client, at, output) = reader.open()?;
    let Some(name) = arguments.name else {
        return output.print(&client.measures(&population, &at).await?, text::measures);
    };
    let PopulationQuery { segment, from, to, within } = population;
    let query = MeasureQuery {
        segment,
        from,
        to,
        within,
        by,
        basis,
        currency,
        scale,
        group,
        class,
        limit,
        page,
    };
    if arguments.customers {
        output.print(&client.measure_customers(&name, &query, &at).await?, text::members)
    } else {
        output.print(&client.measure(&name, &query, &at).await?, text::measure)
    }
}

pub(crate) async fn journey(population: Population) -> anyhow::Result<Exit> {
    let (query, reader) = population.split();
    let (client, at, output) = reader.open()?;
    output.print(&client.journey(&query, &at).await?, text::journey)
}

pub(super) async fn comments(population: Population) -> anyhow::Result<Exit> {
    let (query, reader) = population.split();
    let (client, at, output) = reader.open()?;
    output.print(&client.comments(&query, &at).await?, text::comments)
}
