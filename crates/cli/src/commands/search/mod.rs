//! `acquaint search`: find customers by whatever is remembered of them.

mod typing;

use std::io::IsTerminal;

use acquaint_api::ReadOptions;
use acquaint_api::search::{CustomerMatch, Highlight, Matching, SearchBody, SearchRequest};
use clap::Args;

use crate::connect::{Connection, ReadArguments};
use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{self, counted, grouped, minute, printable, table};

/// The arguments of a search.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Query, for example "anna vogt", "city:Berlin lamp" or "0170 123"; without one, a terminal
    /// shows the results while you type
    query: Vec<String>,
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    reading: ReadArguments,
    /// Customers per page, at most 100
    #[arg(long, default_value_t = 20, value_name = "NUMBER")]
    limit: usize,
    /// Token of the page, as the previous page printed it
    #[arg(long, value_name = "TOKEN")]
    page: Option<String>,
    /// Order: relevance, last_seen, first_seen, interactions, orders or revenue; with `:asc` the
    /// smallest come first
    #[arg(long, value_name = "ORDER")]
    sort: Option<String>,
    /// Fields whose values to count, separated by commas: channel, event, or names of traits
    #[arg(long, value_delimiter = ',', value_name = "FIELDS")]
    facets: Vec<String>,
    /// Explain the score of each customer
    #[arg(long)]
    explain: bool,
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let at = ReadOptions::from(arguments.reading);
    let request = SearchRequest {
        limit: Some(arguments.limit),
        page: arguments.page,
        sort: arguments.sort,
        facets: arguments.facets,
        explain: arguments.explain,
        ..SearchRequest::of_text(&arguments.query.join(" "))
    };
    if request.query.is_empty() && !arguments.json {
        if !(std::io::stdin().is_terminal() && std::io::stdout().is_terminal()) {
            return Err(InvalidArguments("expected a query".to_owned()).into());
        }
        return typing::run(&client, request, &at).await;
    }
    let found = client.search(&request, &at).await?;
    if arguments.json {
        terminal::print_json(&found)?;
        return Ok(Exit::Success);
    }
    terminal::show_times_in(found.time_zone.as_deref());
    terminal::print(&text(&found))?;
    if let Some(next) = found.next {
        eprintln!("more customers: use --page {next}");
    }
    Ok(Exit::Success)
}

/// The response for people.
fn text(found: &SearchBody) -> String {
    let notes: Vec<_> =
        found.notes.iter().map(|note| format!("note: {}\n", printable(note))).collect();
    let notes = notes.concat();
    if found.customers.is_empty() {
        return format!("no matching customers\n{notes}");
    }
    let mut text =
        table(["name", "identifier", "last seen", "match"], found.customers.iter().map(row));
    let explained = found.customers.iter().filter_map(|customer| {
        let explanation = customer.explanation.as_ref()?;
        let words = explanation.words.iter().map(|word| {
            format!(
                "{} {} for `{}`: {} ({})",
                word.points,
                word.field,
                printable(&word.word),
                printable(&word.text),
                word.kind
            )
        });
        let words: Vec<String> = words.collect();
        let (score, recency) = (explanation.score, explanation.recency);
        Some([name(customer), score.to_string(), recency.to_string(), words.join(", ")])
    });
    let explained: Vec<_> = explained.collect();
    if !explained.is_empty() {
        text.push_str(&format!("\n{}", table(["name", "score", "recency", "points"], explained)));
    }
    for (field, values) in &found.facets {
        let rows = values.iter().map(|one| [printable(&one.value), grouped(one.count)]);
        text.push_str(&format!("\n{}", table([field, "customers"], rows)));
    }
    let total = counted(found.total, "customer");
    let how = match found.matching {
        Matching::Exact => "",
        Matching::Similar => ", also with typing errors",
        Matching::Partial => ", by some of the words (partial match)",
    };
    text.push_str(&format!("\n{total}{how}\n{notes}"));
    text
}

fn row(customer: &CustomerMatch) -> [String; 4] {
    // A name is in its own column.
    let highlight = customer.highlights.iter().find(|highlight| highlight.field != "name");
    let lacking = (!customer.unmatched.is_empty())
        .then(|| format!("does not match: {}", printable(&customer.unmatched.join(", "))));
    [
        name(customer),
        customer.identifiers.first().map_or_else(|| customer.id.clone(), |one| printable(one)),
        customer.last_seen.as_deref().map_or_else(String::new, minute),
        Vec::from_iter(highlight.map(matched).into_iter().chain(lacking)).join("; "),
    ]
}

fn name(customer: &CustomerMatch) -> String {
    customer.names.first().map_or_else(|| "(no name)".to_owned(), |name| printable(name))
}

/// The value, with its field.
fn matched(highlight: &Highlight) -> String {
    let text: String = highlight.fragments.iter().map(|fragment| fragment.text.as_str()).collect();
    format!("{}: {}", highlight.field, printable(&text))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use acquaint_api::search::{FacetValue, Fragment};

    use super::*;

    #[test]
    fn customers_are_a_table() {
        let fragment = |text: &str, matches| Fragment { text: text.to_owned(), matches };
        let fragments = vec![fragment("the broken ", false), fragment("lamp", true)];
        let customer = CustomerMatch {
            id: "pf_a".to_owned(),
            names: vec!["Mira Vale".to_owned()],
            identifiers: vec!["email:mira@example.com".to_owned()],
            last_seen: Some("2026-01-02T03:04:05.000Z".to_owned()),
            highlights: vec![Highlight { field: "text".to_owned(), fragments }],
            ..CustomerMatch::default()
        };
        let channel = vec![FacetValue { value: "chat".to_owned(), count: 1_200 }];
        let found = SearchBody {
            time_zone: None,
            customers: vec![customer],
            position: None,
            total: 1,
            matching: Matching::Similar,
            facets: BTreeMap::from([("channel".to_owned(), channel)]),
            next: None,
            notes: Vec::new(),
        };
        let expected = "\
name       identifier              last seen             match
Mira Vale  email:mira@example.com  2026-01-02 03:04 UTC  text: the broken lamp

channel  customers
chat     1,200

1 customer, also with typing errors
";
        assert_eq!(text(&found), expected);
        let none = SearchBody { customers: Vec::new(), facets: BTreeMap::new(), ..found };
        assert_eq!(text(&none), "no matching customers\n");
    }
}
