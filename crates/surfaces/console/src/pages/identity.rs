//! The identity of a customer: the graph, the reason for each link, and the refused links.

use acquaint_api::profiles::{
    ExplanationBody, ExplanationVerdict, GraphBody, LinkBody, ProfileBody, Share,
};
use acquaint_api::{Service, ServiceError};
use maud::{Markup, html};

use super::customer;
use super::decision::{self, Decisions};
use crate::Viewer;
use crate::layout::Page;
use crate::request::Fields;
use crate::view::{
    Url, card, cards, counted, empty, identifier, incomplete, minute, number, options, table,
    terms, text,
};

/// The identifiers that can be selected for an explanation, at most.
const CHOICES_MAX: usize = 200;

pub(super) async fn page(
    service: &dyn Service,
    viewer: &Viewer,
    key: &str,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let at = decision::read_options(fields);
    let profile = customer::read(service, key, at.clone()).await?;
    let graph = service.graph(key, &at).await?;
    let explanation = match fields.get("a").zip(fields.get("b")) {
        Some((a, b)) => Some(service.explain(a, b, &at).await?),
        None => None,
    };
    let decisions = Decisions { viewer, back: Url::customer(&profile.id, "/identity") };
    let content = html! {
        (decisions.outcome(fields))
        (incomplete(&graph.withheld, graph.pending))
        @if !graph.links.is_empty() {
            (card("Why are two identifiers one customer?", html! {
                (question(&profile, fields))
                #answer .stack {
                    @if let Some(found) = &explanation { (answer(found, &graph, &decisions)) }
                }
            }))
        }
        @if !graph.nodes.is_empty() { (drawing(&graph)) (identifiers(&graph)) }
        @if !graph.links.is_empty() {
            (card("Links", links("Links", &graph.links, &graph, &decisions)))
        }
        @if !graph.refusals.is_empty() { (card("Refused links", refusals(&graph, &decisions))) }
    };
    Ok(customer::framed(&profile, "Identity", content))
}

fn drawing(graph: &GraphBody) -> Markup {
    let omitted: u64 = graph.omitted.iter().map(|omitted| omitted.count).sum();
    html! {
        @let url = Url::customer(&graph.id, "/graph.svg");
        a.graph href=(url) title="Open in full size" {
            img src=(url)
                alt="The identifiers of the customer. The tables below list the same links.";
        }
        @if graph.truncated || omitted + graph.refusals_omitted > 0 {
            (empty("This customer has more identifiers or links than the page shows."))
        }
    }
}

/// The identifiers of the drawing as text, which a narrow screen can show.
fn identifiers(graph: &GraphBody) -> Markup {
    let own = Vec::from_iter(graph.nodes.iter().filter(|node| node.share != Share::None));
    let omitted: u64 = graph.omitted.iter().map(|omitted| omitted.count).sum();
    let content = html! {
        ul.actions {
            @for node in &own { li { (identifier(&node.key)) } }
            @if omitted > 0 { li.quiet { "and " (number(omitted)) " more" } }
        }
    };
    card(counted(own.len() as u64 + omitted, "identifier"), content)
}

/// The form names identifiers by their profile ids, so it also works with masks.
fn question(profile: &ProfileBody, fields: &Fields) -> Markup {
    let choices: Vec<(&str, String)> = cards::distinct_identifiers(profile)
        .into_iter()
        .take(CHOICES_MAX)
        .filter_map(|one| {
            Some((
                one.profile_id.as_deref()?,
                format!("{} {}", terms::kind(&one.namespace), one.value),
            ))
        })
        .collect();
    let all = || choices.iter().map(|(id, label)| (*id, label.as_str()));
    let first = fields.get("a");
    let second = fields.get("b").or(choices.get(1).map(|(id, _)| *id));
    html! {
        form.controls action=(Url::customer(&profile.id, "/identity")) data-updates="answer" {
            @for (label, name, chosen) in [("First", "a", first), ("Second", "b", second)] {
                label.wide {
                    (label) " identifier"
                    select name=(name) translate="no" { (options(all(), chosen)) }
                }
            }
            button.primary { "Explain" }
        }
    }
}

fn answer(explanation: &ExplanationBody, graph: &GraphBody, decisions: &Decisions<'_>) -> Markup {
    let is_one = explanation.verdict == ExplanationVerdict::SameProfile;
    html! {
        p.notice.good[is_one] { (terms::explanation(&explanation.summary)) }
        @if !explanation.path.is_empty() { (links("Path", &explanation.path, graph, decisions)) }
    }
}

fn links(label: &str, links: &[LinkBody], graph: &GraphBody, decisions: &Decisions<'_>) -> Markup {
    let rows = html! {
        @for link in links {
            tr {
                th scope="row" { (identifier(&link.a)) br; (identifier(&link.b)) }
                td {
                    (rule(&link.rule))
                    @if link.weakest && links.len() > 1 { " " span.badge.warn { "weakest" } }
                    @if let Some(asset) = &link.through { small { "through " (identifier(asset)) } }
                }
                td {
                    @let span = [&link.first_day, &link.last_day];
                    (decision::evidence(link.days, span, &link.sources))
                    (since(link))
                }
                td {
                    @match &link.fact {
                        Some(fact) => (decisions.undo(fact)),
                        None => (separation(link, graph, decisions)),
                    }
                }
            }
        }
    };
    html! { .folds { (table(label, &["Identifiers", "Reason", "Seen on", "Wrong link?"], rows)) } }
}

/// The decision that removes a link. An asset is split off: `never_link` would treat it as a second
/// person, and the assets that were seen with both would lose their owner.
fn separation(link: &LinkBody, graph: &GraphBody, decisions: &Decisions<'_>) -> Markup {
    let ends = [link.a.as_str(), link.b.as_str()];
    let node = |key: &str| graph.nodes.iter().find(|node| node.key == key);
    match ends.map(node) {
        [Some(a), Some(b)] if link.rule == "owned" => {
            let asset = if a.layer > b.layer { a } else { b };
            decisions.offer("Separate…", "split", &[&asset.key])
        }
        _ => decisions.offer("Separate…", "never_link", &ends),
    }
}

/// The time from which on a link holds, and the message that made it.
pub(super) fn since(link: &LinkBody) -> Markup {
    let since = &link.since;
    html! {
        small {
            @if let Some(time) = &since.time {
                "Since " (minute(time)) @if since.or_earlier { " or earlier" }
                @if let Some(id) = &since.message_id { ", by the message " code { (text(id)) } }
                ". "
            }
            @if let Some(reason) = since.unknown { "The message is unknown: " (reason.says()) ". " }
            @if link.claimed { "Only an unverified sender says so." }
        }
    }
}

/// The rule of a link in words.
pub(super) fn rule(rule: &str) -> &str {
    match rule {
        "must_link" => "Merged by a decision",
        "alias" => "One of your systems linked them",
        "owned" => "Used by this customer",
        _ if rule.starts_with("seen_together") => "Seen in the same message",
        "same_asset_layer_0" => "Same customer in another system",
        _ if rule.starts_with("same_asset") => "Same phone or device, and matching details",
        _ => rule,
    }
}

fn refusals(graph: &GraphBody, decisions: &Decisions<'_>) -> Markup {
    let rows = html! {
        @for one in &graph.refusals {
            tr {
                th scope="row" { (identifier(&one.a)) br; (identifier(&one.b)) }
                td { (terms::explanation(&one.detail)) }
                td { (decision::evidence(one.days, [&one.first_day, &one.last_day], &one.sources)) }
                td {
                    @match &one.fact {
                        Some(fact) => (decisions.undo(fact)),
                        None => (decisions.offer("Merge…", "must_link", &[&one.a, &one.b])),
                    }
                }
            }
        }
    };
    let label = counted(graph.refusals.len() as u64, "refused link");
    let columns = ["Identifiers", "Reason", "Seen on", "Same person?"];
    html! { .folds { (table(&label, &columns, rows)) } }
}
