//! The tool `find_customer`. Its answer says how closely each customer matches, so that an agent
//! does not take a stranger for the caller.

use std::fmt::Write;

use acquaint_api::search::{CustomerMatch, Matching, SearchRequest};
use acquaint_api::{ReadOptions, Service};
use acquaint_context::{Calendar, clean, fence};
use serde::Deserialize;
use serde_json::json;

use super::{Answer, ToolError, ambiguity};

/// The default and the maximum number of customers.
const FOUND: (usize, usize) = (5, 10);
/// The longest part of the line of a customer.
const PART_CHARS_MAX: usize = 200;

/// The arguments.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Find {
    query: String,
    limit: Option<usize>,
}

pub(super) async fn find(
    service: &dyn Service,
    Find { query, limit }: Find,
) -> Result<Answer, ToolError> {
    let limit = Some(limit.unwrap_or(FOUND.0).clamp(1, FOUND.1));
    let request = SearchRequest { limit, explain: true, ..SearchRequest::of_text(&query) };
    let found = service.search(&request, &ReadOptions::default()).await?;
    let calendar = Calendar::new(jiff::Timestamp::now(), found.time_zone.as_deref());
    let mut list: String = found.customers.iter().map(|one| line(one, &calendar)).collect();
    for note in &found.notes {
        let _ = writeln!(list, "note: {}", clean(note, PART_CHARS_MAX));
    }
    let doubt = match found.matching {
        // Words such as `my order is` are not among the unmatched ones.
        Matching::Partial if found.customers.iter().all(|one| !one.unmatched.is_empty()) => {
            "Partial match: no customer has all the words. Confirm who is calling.\n"
        }
        _ if found
            .customers
            .iter()
            .any(|one| one.unmatched.is_empty() && resembling(one).is_empty()) =>
        {
            ""
        }
        _ => "Similar match: no customer has the words as written. Confirm who is calling.\n",
    };
    let ids: Vec<_> = found.customers.into_iter().map(|customer| customer.id).collect();
    let text = match ids.len() {
        0 => {
            let notes = if list.is_empty() { list } else { fence(&list) };
            notes + "No customer matches. Try fewer words, or another identifier."
        }
        1 if found.total <= 1 => format!("{doubt}{}", fence(&list)),
        _ => {
            let (_, question) = acquaint_context::candidates(service, &ids, None).await?;
            let summary = format!("{} customers match.", found.total);
            let list = ambiguity(&summary, list, question.as_deref());
            format!("{doubt}{list}Add the answer to the query. Do not read out the list.\n")
        }
    };
    Ok(Answer {
        text,
        structured: json!({"ids": ids, "total": found.total, "matching": found.matching}),
    })
}

fn line(customer: &CustomerMatch, calendar: &Calendar) -> String {
    let mut fields: Vec<String> = customer.highlights.iter().map(|one| one.field.clone()).collect();
    fields.dedup();
    let seen = customer.last_seen.as_deref().map(|time| calendar.day(time));
    let similar = resembling(customer);
    // Whoever does not have all the words as written is probably not the caller.
    let is_exact = similar.is_empty() && customer.unmatched.is_empty();
    let identifiers = customer.identifiers.iter().filter(|_| is_exact);
    let parts = [
        ("", customer.names.clone()),
        ("", identifiers.take(3).cloned().collect()),
        ("last seen ", Vec::from_iter(seen)),
        ("found by ", fields),
        ("only similar: ", similar),
        ("does not match: ", customer.unmatched.clone()),
    ];
    let parts = parts.iter().filter(|(_, values)| !values.is_empty());
    let parts: Vec<String> = parts
        .map(|(label, values)| format!("{label}{}", clean(&values.join(", "), PART_CHARS_MAX)))
        .collect();
    format!("- {}: {}\n", customer.id, parts.join("; "))
}

/// The words of the query that the customer has only in a similar form.
fn resembling(customer: &CustomerMatch) -> Vec<String> {
    let words = customer.explanation.iter().flat_map(|explanation| &explanation.words);
    let words = words.filter(|one| matches!(one.kind.as_str(), "prefix" | "typo" | "sound"));
    words.map(|one| one.word.clone()).collect()
}
