//! The sections of a profile as cards. A withheld section has no card.

use std::collections::BTreeSet;

use acquaint_api::profiles::{MoneyBody, ProfileBody, TraitBody};
use maud::{Markup, Render, html};

use super::parts::{card, empty};
use super::text::{counted, day, number, score, spaced, text, value};
use super::url::Url;

/// The identifiers on a card, at most.
const IDENTIFIERS_MAX: usize = 12;

/// The name of a customer, or else the strongest identifier.
pub(crate) fn name(profile: &ProfileBody) -> Markup {
    let strongest = || Some(profile.identifiers.as_ref()?.first()?.value.clone());
    let name = acquaint_context::customer_name(profile).or_else(strongest);
    text(name.as_deref().unwrap_or("Customer"))
}

/// The value and the activity of a customer, in large figures.
pub(crate) fn figures(profile: &ProfileBody) -> Markup {
    html! {
        ul.figures {
            @for (currency, money) in profile.orders.iter().flatten() { (revenue(currency, money)) }
            @if let Some(seen) = &profile.seen {
                @let channels = profile.channels.as_ref().map(|all| all.len());
                @let channels = counted(channels.unwrap_or(seen.by_channel.len()) as u64, "channel");
                (figure("Interactions", number(seen.interactions), html! { "on " (channels) }))
                @if let (Some(first), Some(last)) = (&seen.first, &seen.last) {
                    (figure("Last seen", day(last), html! { "first on " (day(first)) }))
                } @else if let Some(first) = &seen.first {
                    (figure("Last seen", "No visit", html! { "known since " (day(first)) }))
                }
            }
            @if let Some(sentiment) = &profile.sentiment {
                @let mean = html! { "mean " (score(sentiment.mean)) ", from -1 to 1" };
                (figure("Latest sentiment", score(sentiment.last.score), mean))
            }
        }
    }
}

pub(super) fn revenue(currency: &str, money: &MoneyBody) -> Markup {
    let detail = html! {
        (counted(money.orders, "order"))
        @if money.refunds > 0 { ", " (money.refunded) " refunded" }
        @if money.cancelled > 0 { ", " (number(money.cancelled)) " cancelled" }
    };
    figure("Revenue", html! { (money.revenue) " " (text(currency)) }, detail)
}

pub(super) fn figure(label: &str, figure: impl Render, detail: Markup) -> Markup {
    html! { li { small { (label) } strong { (figure) } small { (detail) } } }
}

/// A card with a term and a description for each entry of a section.
pub(super) fn section<I: IntoIterator>(
    title: &str,
    entries: Option<I>,
    entry: impl Fn(I::Item) -> Markup,
) -> Markup {
    let Some(entries) = entries else { return html! {} };
    let entries = html! { @for one in entries { (entry(one)) } };
    card(
        title,
        if entries.0.is_empty() {
            empty("None.")
        } else {
            html! { dl { (entries) } }
        },
    )
}

/// The segments, the stage and the measures. Each segment leads to the reason of the membership.
pub(crate) fn experience(profile: &ProfileBody) -> Markup {
    let why = |name: &str| Url::customer(&profile.id, "/segments").with("segment", name);
    let rows = html! {
        @if let Some(names) = profile.segments.as_ref().filter(|names| !names.is_empty()) {
            dt { "segments" }
            dd.actions { @for name in names { a.badge.active href=(why(name)) { (text(name)) } } }
        }
        @for (label, shown, details) in acquaint_context::experience_rows(profile) {
            dt { (label) }
            dd { (text(&shown)) @for detail in &details { small { (text(detail)) } } }
        }
    };
    let is_partial = profile.truncated.iter().any(|name| name == "experience");
    html! {
        @if !rows.0.is_empty() {
            (card("Experience", html! {
                dl { (rows) } @if is_partial { small { "From the latest interactions only." } }
            }))
        }
    }
}

/// The computed traits that have a value.
pub(crate) fn computed(profile: &ProfileBody) -> Markup {
    let rows = acquaint_context::computed_rows(profile);
    let is_partial = profile.truncated.iter().any(|name| name == "computed");
    html! {
        @if !rows.is_empty() {
            (card("Computed", html! {
                dl { @for (name, shown) in &rows { dt { (spaced(name)) } dd { (text(shown)) } } }
                @if is_partial { small { "Incomplete because of a limit." } }
            }))
        }
    }
}

pub(crate) fn traits(profile: &ProfileBody) -> Markup {
    section("Traits", profile.traits.as_ref(), |(name, known)| {
        html! {
            dt { (text(name)) }
            @match known {
                TraitBody::Plain(plain) => dd { (value(plain)) },
                TraitBody::Sourced(known) => {
                    dd title={ "from " (known.source) ", " (known.time) } {
                        (value(&known.value))
                        @if let Some(rule) = profile.trait_rules.get(name) {
                            br;
                            small { "from " (text(&known.source)) "; rule: " (rule) }
                        }
                    }
                }
            }
        }
    })
}

/// Each identifier in one spelling, counted as in the graph. Ids of imports are only counted.
pub(crate) fn identifiers(profile: &ProfileBody) -> Markup {
    let mut keys = BTreeSet::new();
    let mut shown: Vec<_> = profile.identifiers.iter().flatten().collect();
    shown.retain(|one| {
        keys.insert((&one.namespace, one.matching_key.as_ref().unwrap_or(&one.value)))
    });
    if !shown.iter().all(|one| one.is_derived()) {
        shown.retain(|one| !one.is_derived());
    }
    shown.truncate(IDENTIFIERS_MAX);
    let title = match shown.len() == keys.len() {
        true => "Identifiers".to_owned(),
        false => format!("Identifiers ({} of {})", shown.len(), keys.len()),
    };
    section(&title, profile.identifiers.is_some().then_some(shown), |one| {
        html! { dt { (one.namespace) } dd { (text(&one.value)) } }
    })
}

pub(crate) fn preferences(profile: &ProfileBody) -> Markup {
    section("Preferences", profile.preferences.as_ref(), |one| {
        html! {
            dt { (spaced(&one.topic)) }
            dd {
                (value(&one.value))
                small {
                    @if one.stated { "stated " } @else { "inferred " } (day(&one.time))
                    @if let Some(confidence) = one.confidence.filter(|_| !one.stated) {
                        ", confidence " (score(confidence))
                    }
                    @if let Some(scope) = &one.scope { ", for " (text(scope)) }
                    @if let Some(end) = &one.expires_at { ", until " (day(end)) }
                    @if let Some(other) = &one.claimed {
                        "; a public key claims " (value(&other.value))
                    }
                }
            }
        }
    })
}

pub(crate) fn consents(profile: &ProfileBody) -> Markup {
    section("Consents", profile.consents.as_ref(), |one| {
        html! {
            dt { (spaced(&one.purpose)) }
            dd {
                @match (one.granted, &one.expires_at) {
                    (true, _) => span.badge.good { "granted" },
                    (false, Some(_)) => span.badge.warn { "expired" },
                    (false, None) => span.badge.bad { "refused" },
                }
                " " span.quiet {
                    (day(&one.time)) @if let Some(end) = &one.expires_at { " to " (day(end)) }
                }
                @if one.claimed.is_some() { small { "A public key claims the opposite." } }
            }
        }
    })
}

pub(crate) fn surveys(profile: &ProfileBody) -> Markup {
    section("Surveys", profile.surveys.as_ref(), |(name, survey)| {
        html! {
            dt { (text(&name.to_uppercase())) }
            dd {
                strong { (score(survey.last)) } " on " (day(&survey.last_time))
                small { (counted(survey.count, "answer")) ", mean " (score(survey.mean)) }
            }
        }
    })
}

/// The groups of a customer. Few customers have any, so there is no empty card.
pub(crate) fn groups(profile: &ProfileBody) -> Markup {
    let groups = profile.groups.as_ref().filter(|groups| !groups.is_empty());
    section("Groups in own messages", groups, |(name, traits)| {
        html! { dt { (text(name)) } dd { (value(&traits.clone().into_iter().collect())) } }
    })
}
