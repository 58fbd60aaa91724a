//! The sections of a profile as cards. A withheld section has no card.

use std::collections::BTreeSet;

use acquaint_api::profiles::{IdentifierBody, MoneyBody, ProfileBody, TraitBody};
use maud::{Markup, Render, html};

use super::parts::{card, empty};
use super::terms::{self, channel, plainly, term};
use super::text::{amount, counted, day, number, score, spaced, text, value};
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
                @let channels = seen.by_channel.len() as u64;
                (figure("Interactions", number(seen.interactions), html! {
                    @if channels > 0 { "seen on " (counted(channels, "channel")) }
                }))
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
        @if money.cancelled > 0 { " plus " (number(money.cancelled)) " cancelled" }
        @if money.refunds > 0 { ", " (amount(&money.refunded, "")) " refunded" }
    };
    figure("Revenue", amount(&money.revenue, currency), detail)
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
            dd.actions { @for name in names { a.badge.active href=(why(name)) { (spaced(name)) } } }
        }
        @for (label, shown, details) in acquaint_context::experience_rows(profile) {
            dt { (term(label)) }
            dd {
                @match label {
                    "RFM" => (buyer_grades(&shown)),
                    "next order" => (plainly(&shown)),
                    "lifetime value" => {
                        @let (decimal, currency) = shown.split_once(' ').unwrap_or((&shown, ""));
                        (amount(decimal, currency)) small { "after refunds" }
                    }
                    "channel" if shown == "server" => "not reported",
                    "channel" => (text(&channel(&shown))),
                    _ => (text(&shown)),
                }
                @for detail in &details { small { (text(&detail_text(label, detail))) } }
            }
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

/// A reason with its points, a bad experience with its day, or another detail of a measure.
fn detail_text(label: &str, detail: &str) -> String {
    const CAUSES: [(&str, &str); 4] = [
        ("conversation", "unhappy in a conversation"),
        ("answer", "poor rating"),
        ("emotion", "upset"),
        ("friction", "problems"),
    ];
    plainly(&match (label, detail.split_once(' ')) {
        ("risk" | "friction", Some((points, reason))) => {
            format!("{} ({points})", reason.replace("friction ", "recent problems at "))
        }
        ("bad experiences", Some((day, cause))) => {
            let known = CAUSES.iter().find(|(name, _)| cause.starts_with(name));
            let cause = known.map_or(cause.into(), |(name, words)| cause.replacen(name, words, 1));
            format!("{day}: {cause}")
        }
        _ => detail.to_owned(),
    })
}

/// The three digits of recency, frequency and monetary value.
fn buyer_grades(digits: &str) -> Markup {
    let grades = ["buys lately", "buys often", "spends much"].into_iter().zip(digits.chars());
    html! { @for (label, grade) in grades { p { (label) ": " (grade) " of 5" } } }
}

/// The computed traits that have a value.
pub(crate) fn computed(profile: &ProfileBody) -> Markup {
    let rows = acquaint_context::computed_rows(profile);
    let is_partial = profile.truncated.iter().any(|name| name == "computed");
    html! {
        @if !rows.is_empty() {
            (card("Computed", html! {
                dl {
                    @for (name, shown) in &rows {
                        dt { (spaced(name)) } dd { (value(&shown.as_str().into())) }
                    }
                }
                @if is_partial { small { "From a part of the interactions only." } }
            }))
        }
    }
}

pub(crate) fn traits(profile: &ProfileBody) -> Markup {
    section("Traits", profile.traits.as_ref(), |(name, known)| {
        html! {
            dt { (spaced(name)) }
            @match known {
                TraitBody::Plain(plain) => dd { (value(plain)) },
                TraitBody::Sourced(known) => {
                    @let source = terms::source(&known.source);
                    dd title={ "from " (source) ", " (plainly(&known.time)) } {
                        (value(&known.value))
                        @if let Some(rule) = profile.trait_rules.get(name) {
                            br;
                            small { "from " (text(source)) "; rule: " (rule) }
                        }
                    }
                }
            }
        }
    })
}

/// Each identifier in one spelling, as the graph counts them.
pub(crate) fn distinct_identifiers(profile: &ProfileBody) -> Vec<&IdentifierBody> {
    let all = || profile.identifiers.iter().flatten();
    // Those in their usual spelling differ, even if their masks are equal.
    let usual = all().filter(|one| one.matching_key.is_none());
    let mut keys = BTreeSet::from_iter(usual.map(|one| (&one.namespace, &one.value)));
    all()
        .filter(|one| {
            one.matching_key.as_ref().is_none_or(|key| keys.insert((&one.namespace, key)))
        })
        .collect()
}

/// The strongest identifiers. Ids of imports are only counted.
pub(crate) fn identifiers(profile: &ProfileBody) -> Markup {
    let mut shown = distinct_identifiers(profile);
    let total = shown.len();
    if !shown.iter().all(|one| one.is_derived()) {
        shown.retain(|one| !one.is_derived());
    }
    shown.truncate(IDENTIFIERS_MAX);
    let title = match shown.len() == total {
        true => "Identifiers".to_owned(),
        false => format!("Identifiers ({} of {total})", shown.len()),
    };
    section(&title, profile.identifiers.is_some().then_some(shown), |one| {
        html! { dt { (terms::kind(&one.namespace)) } dd translate="no" { (text(&one.value)) } }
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
                        ", " (confidence.0 / 10) " % sure"
                    }
                    @if let Some(scope) = &one.scope { ", for " (text(scope)) }
                    @if let Some(end) = &one.expires_at { ", until " (day(end)) }
                    @if let Some(other) = &one.claimed {
                        "; an unverified source says " (value(&other.value))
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
                @if one.claimed.is_some() { small { "An unverified source says the opposite." } }
            }
        }
    })
}

pub(crate) fn surveys(profile: &ProfileBody) -> Markup {
    section("Surveys", profile.surveys.as_ref(), |(name, survey)| {
        html! {
            dt { (text(&term(name))) }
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
    section("Sent about their accounts", groups, |(name, traits)| {
        html! { dt { (text(name)) } dd { (value(&traits.clone().into_iter().collect())) } }
    })
}
