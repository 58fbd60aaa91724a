//! The profile and the timeline of a customer.

use std::collections::BTreeMap;

use acquaint_api::profiles::{InteractionBody, ProfileBody, Section, TimelinePage};
use acquaint_api::story::STORY_FIELD;
use acquaint_api::{ProfileQuery, ReadOptions, Service, ServiceError, TimelineQuery};
use acquaint_context::distinct_hits;
use jiff::civil::Date;
use maud::{Markup, html};

use super::statement::{self, Forms};
use super::{accounts, story};
use crate::Viewer;
use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{
    Url, card, cards, changes, counted, heading, hit, incomplete, interaction, limited, more,
    options, plots, problem, tabs, terms, zone_name,
};

/// The latest interactions that the plots show.
const PLOTTED_MAX: usize = 300;
/// The latest interactions that the profile lists.
const LISTED_MAX: usize = 6;
/// The identifiers that the notice about an unproved link names.
const UNPROVED_MAX: usize = 5;
/// The fields that narrow a timeline.
const FILTERS: [&str; 5] = ["q", "channel", "event", "from", "to"];

/// Reads a profile with the sources of its values and the ids of its identifiers.
pub(super) async fn read(
    service: &dyn Service,
    key: &str,
    at: ReadOptions,
) -> Result<ProfileBody, ServiceError> {
    service.profile(key, &ProfileQuery { verbose: true, at, ..ProfileQuery::default() }).await
}

/// A page about a customer, below the name and the tabs.
pub(super) fn framed(profile: &ProfileBody, title: &'static str, content: Markup) -> Page {
    let pages = [
        ("Profile", ""),
        ("Timeline", "/timeline"),
        ("Orders", "/orders"),
        ("Matters", "/matters"),
        ("Conversations", "/conversations"),
        ("Segments", "/segments"),
        ("Identity", "/identity"),
        ("Privacy", "/privacy"),
    ];
    let content = html! {
        (heading(cards::name(profile), html! { "Profile id " code { (profile.id) } }))
        (tabs(title, &pages.map(|(label, path)| (label, Url::customer(&profile.id, path)))))
        (content)
    };
    Area::Customers.page(title, content)
}

pub(super) async fn profile(
    service: &dyn Service,
    viewer: &Viewer,
    key: &str,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let at = ReadOptions { after: fields.optional("after")?, ..ReadOptions::default() };
    let names = Section::ALL.map(Section::as_str).into_iter().chain([STORY_FIELD]);
    let query = ProfileQuery {
        fields: names.map(str::to_owned).collect(),
        verbose: true,
        at,
        interactions: 0,
    };
    let profile = service.profile(key, &query).await?;
    let unproved = unproved(service, key, &profile, &query.at).await?;
    // Together with the story, these would rest on fewer interactions.
    let names = ["measures", "stage", "emotion", "segments", "computed"];
    let query = ProfileQuery { fields: names.map(str::to_owned).into(), ..query };
    let measured = service.profile(key, &query).await;
    let measured = measured
        .as_ref()
        .map_or_else(problem, |own| html! { (cards::experience(own)) (cards::computed(own)) });
    let query =
        TimelineQuery { limit: Some(PLOTTED_MAX), at: query.at, ..TimelineQuery::default() };
    let latest = service.timeline(key, &query).await?.interactions;
    let accounts = accounts::of_customer(service, &profile, query.at).await;
    let forms = Forms { viewer, id: &profile.id };
    let purposes = statement::purposes(service, &profile).await;
    let overview = overview(&profile, &latest, &forms, &purposes, html! { (accounts) (measured) });
    let content = html! { (statement::outcome(fields)) (unproved) (claimants(&profile.claimed_by)) (overview) };
    Ok(framed(&profile, "Profile", content))
}

/// The notice that the page shows more than a read with proof does.
async fn unproved(
    service: &dyn Service,
    key: &str,
    profile: &ProfileBody,
    at: &ReadOptions,
) -> Result<Markup, ServiceError> {
    let query = ProfileQuery {
        fields: vec![Section::Identifiers.as_str().to_owned()],
        at: ReadOptions { proof: Some(true), ..at.clone() },
        ..ProfileQuery::default()
    };
    let proved = service.profile(key, &query).await?;
    let reached = Vec::from_iter(proved.identifiers.iter().flatten());
    let others = profile.identifiers.iter().flatten().filter(|one| {
        !reached.iter().any(|own| own.namespace == one.namespace && own.value == one.value)
    });
    let others = Vec::from_iter(others.take(UNPROVED_MAX));
    Ok(html! {
        @if proved.own_messages_only {
            p.notice.warn {
                "The link is not proved: only a page connects " code { (key) } " with the rest of "
                "this profile. It can be another person's."
            }
        } @else if !others.is_empty() {
            p.notice.warn {
                "The link is not proved: only a page connects this customer with"
                @for one in others { " " code { (one.namespace) ":" (one.value) } }
                ". Their data can be another person's."
            }
        }
    })
}

/// The notice that the rest of this customer can be in other profiles.
fn claimants(ids: &[String]) -> Markup {
    html! {
        @if !ids.is_empty() {
            p.notice.warn {
                "This address was entered on a page, without proof, for other customers:"
                @for id in ids { " " a href=(Url::customer(id, "")) { code { (id) } } }
            }
        }
    }
}

fn overview(
    profile: &ProfileBody,
    latest: &[InteractionBody],
    forms: &Forms<'_>,
    purposes: &[String],
    derived: Markup,
) -> Markup {
    html! {
        (incomplete(&profile.withheld, profile.pending))
        (limited(&profile.truncated))
        (cards::figures(profile))
        .columns {
            .stack.wide {
                @if let Some(recent) = &profile.story { (story::opening(recent, forms)) }
                (plots::journey(profile, latest).unwrap_or_default())
                (plots::sentiment(profile, latest).unwrap_or_default())
                @if !latest.is_empty() {
                    (card("Latest interactions", html! {
                        ol.rows.timeline {
                            @for one in latest.iter().take(LISTED_MAX) { (interaction(one)) }
                        }
                        p {
                            a href=(Url::customer(&profile.id, "/timeline")) { "All interactions" }
                        }
                    }))
                }
            }
            .stack {
                .actions {
                    (forms.note()) (forms.consent(purposes))
                }
                (derived)
                (cards::traits(profile)) (cards::preferences(profile)) (cards::consents(profile))
                (cards::surveys(profile)) (cards::groups(profile)) (cards::identifiers(profile))
            }
        }
    }
}

pub(super) async fn timeline(
    service: &dyn Service,
    key: &str,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let midnight = |day: Date| format!("{day}T00:00:00Z");
    let q = fields.text("q").filter(|q| !q.trim().is_empty());
    let query = TimelineQuery {
        q: q.clone(),
        channel: fields.text("channel"),
        event: fields.text("event"),
        from: fields.optional("from")?.map(midnight),
        // The form includes its last day.
        to: fields.optional::<Date>("to")?.and_then(|day| day.tomorrow().ok()).map(midnight),
        page: fields.optional("page")?,
        ..TimelineQuery::default()
    };
    let profile = read(service, key, ReadOptions::default()).await?;
    let page = service.timeline(key, &query).await?;
    let url = Url::customer(&profile.id, "/timeline");
    let is_whole =
        FILTERS.iter().all(|name| fields.get(name).is_none()) && page.withheld.is_empty();
    let needs_total = is_whole && page.next.is_some();
    let total = profile.seen.as_ref().filter(|_| needs_total).map(|seen| seen.interactions);
    let content = html! {
        (incomplete(&page.withheld, page.pending))
        form.controls action=(url) data-updates="results" {
            label.wide {
                "Search"
                input type="search" name="q" value=[&q] placeholder="Words or a question";
            }
            label { "Channel" (filter("channel", profile.channels.as_ref(), fields)) }
            label { "Event" (filter("event", profile.events.as_ref(), fields)) }
            label { "From" input type="date" name="from" value=[fields.get("from")]; }
            label { "To" input type="date" name="to" value=[fields.get("to")]; }
            button { "Filter" }
        }
        #results .stack {
            @let url = url.keeping(fields, &FILTERS);
            @if let Some(older) = page.older {
                p.notice.warn {
                    "This history is too long for one search. "
                    a href=(url.clone().with("page", older.to_string().as_str())) {
                        "Search the older interactions"
                    }
                }
            }
            (results(&page, q.is_some(), total))
            (more(url, page.next))
        }
    };
    Ok(framed(&profile, "Timeline", content))
}

fn results(page: &TimelinePage, is_search: bool, total: Option<u64>) -> Markup {
    let hits = distinct_hits(&page.hits);
    html! {
        (changes(&page.changes))
        p.quiet {
            @if page.next.is_some() && total.is_none() { "At least " }
            (counted(total.unwrap_or(page.interactions.len() as u64), "interaction"))
            @if is_search { ", best first, in " } @else { ", latest first, in " } (zone_name())
        }
        ol #items .card.rows.timeline {
            @for (place, one) in page.interactions.iter().enumerate() {
                @match hits.get(&place) {
                    Some(found) => (hit(one, found)),
                    None if place < page.hits.len() => {}
                    None => (interaction(one)),
                }
            }
        }
    }
}

/// A selection of the names that occur in the profile.
fn filter(name: &str, counts: Option<&BTreeMap<String, u64>>, fields: &Fields) -> Markup {
    let label = if name == "channel" { terms::channel } else { str::to_owned };
    let names = Vec::from_iter(counts.into_iter().flatten().map(|(name, _)| (name, label(name))));
    let names = names.iter().map(|(name, label)| (name.as_str(), label.as_str()));
    html! { select name=(name) { option value="" { "All" } (options(names, fields.get(name))) } }
}
