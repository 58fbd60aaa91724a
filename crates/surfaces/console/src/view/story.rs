//! Matters, orders, subscriptions, conversations and remarks, each as an entry of a list.

use std::collections::BTreeMap;

use acquaint_api::story::{
    ConversationBody, MatterBody, MatterState, OPT_OUT_DETAIL, OrderBody, OrderState, ProductBody,
    Side, StoryEventBody, SubscriptionBody, SubscriptionState, WordsBody,
};
use acquaint_context::{beside_thread, inferred_mark, product_text};
use maud::{Markup, html};

use super::interaction::property_text;
use super::terms::{channel, source};
use super::text::{amount, counted, day, duration, minute, score, sentence, spaced, text};

/// A matter, with the control that closes it.
pub(crate) fn matter(one: &MatterBody, control: Markup) -> Markup {
    let (tone, state) = match one.state {
        _ if one.overdue => ("bad", "overdue"),
        MatterState::Open => ("warn", "open"),
        MatterState::Closed => ("good", one.last_step.as_str()),
    };
    let opening = beside_thread(one.text.as_deref(), &one.words);
    let update = beside_thread(one.update.as_deref(), &one.words);
    let mut words = one.subject.iter().chain(&opening);
    html! {
        li {
            .what {
                p {
                    span.badge.(tone) { (text(state)) } (unverified(one.claimed)) " "
                    (unanswered(one.waiting_since.as_deref())) (opt_out(&one.details))
                    strong { (text(words.next().map_or("No subject", String::as_str))) }
                }
                @for more in words { p { (text(more)) } }
                (thread(&one.words, one.words_left_out))
                @if one.opened_at.as_ref() != Some(&one.updated_at) {
                    p {
                        span.quiet { (text(&one.last_step)) " " (day(&one.updated_at)) " " }
                        @if let Some(update) = &update { (text(update)) }
                    }
                }
                small.facts {
                    span { (one.kind.as_str()) " " (text(&one.id)) }
                    @if let Some(due) = &one.due_at {
                        span { "due " @if due.contains('T') { (minute(due)) } @else { (day(due)) } }
                    }
                    @if let Some(time) = &one.opened_at { span { "opened " (day(time)) } }
                    @if let Some(agent) = &one.agent { span { (text(agent)) } }
                    @if one.reopened > 0 { span { "reopened " (counted(one.reopened, "time")) } }
                    (topic(one.inferred_topic.as_deref()))
                    (details(&one.details))
                }
            }
            (control)
        }
    }
}

pub(crate) fn order(one: &OrderBody) -> Markup {
    let tone = match one.state {
        OrderState::Placed
        | OrderState::Updated
        | OrderState::Shipped
        | OrderState::PartiallyDelivered => "active",
        OrderState::Paid | OrderState::Delivered => "good",
        OrderState::PartiallyRefunded | OrderState::Refunded => "warn",
        OrderState::Cancelled => "bad",
    };
    let currency = one.currency.as_deref().unwrap_or_default();
    html! {
        li {
            .what {
                p {
                    span.badge.(tone) { (spaced(one.state.as_str())) } (unverified(one.claimed)) " "
                    @if one.unpaid { span.badge.warn { "unpaid" } " " }
                    strong { (text(one.id.as_deref().unwrap_or("No number"))) } " "
                    (products(&one.products))
                }
                @if let Some(note) = &one.note { small { (sentence(note)) } }
                small.facts {
                    @for step in &one.steps {
                        span {
                            (spaced(step.state.as_str())) " " (day(&step.time))
                            @if !step.products.is_empty() { " (" (products(&step.products)) ")" }
                            @if let Some(reason) = &step.reason { ": " (text(reason)) }
                        }
                        (details(&step.details))
                    }
                    @for parcel in &one.parcels {
                        span {
                            (text(parcel.carrier.as_deref().unwrap_or("parcel"))) " "
                            (text(&parcel.number)) ", " (parcel.state.as_str())
                        }
                    }
                }
            }
            p.amount {
                @if let Some(total) = &one.amount { (amount(total, currency)) }
                @if let Some(part) = &one.refunded { small { (amount(part, "")) " refunded" } }
                @if one.amount.is_some() && !one.counted { small { "no revenue" } }
            }
        }
    }
}

pub(crate) fn subscription(one: &SubscriptionBody) -> Markup {
    let tone = match one.state {
        SubscriptionState::Running => "good",
        SubscriptionState::Paused => "warn",
        SubscriptionState::Cancelled | SubscriptionState::Ended => "bad",
    };
    let name = one.plan.as_deref().or(one.id.as_deref()).unwrap_or("Subscription");
    let currency = one.currency.as_deref().unwrap_or_default();
    html! {
        li {
            .what {
                p {
                    span.badge.(tone) { (one.state.as_str()) } (unverified(one.claimed)) " "
                    strong { (text(name)) }
                    @if let Some(reason) = &one.reason { " " (text(reason)) }
                }
                small.facts {
                    span { "since " (day(&one.since)) }
                    @if let (Some(id), Some(_)) = (&one.id, &one.plan) { span { (text(id)) } }
                    @if let Some(step) = &one.last_step { span { (text(step)) } }
                    @if let Some(time) = &one.paid_at { span { "last paid " (day(time)) } }
                    (details(&one.details))
                }
            }
            @if let Some(total) = &one.amount { p.amount { (amount(total, currency)) } }
        }
    }
}

pub(crate) fn conversation(one: &ConversationBody) -> Markup {
    html! {
        li { .what {
            p {
                span.badge { (text(&channel(&one.channel))) } " "
                (unanswered(one.waiting_since.as_deref())) (opt_out(&one.details))
                strong { (text(one.subject.as_ref().unwrap_or(&one.event))) }
            }
            small.facts {
                span { (minute(&one.started_at)) }
                @if let Some(id) = &one.id { span { (text(id)) } }
                @if let Some(seconds) = one.first_response_seconds {
                    span { "first response after " (duration(seconds)) }
                }
                @if one.handovers > 0 { span { (counted(one.handovers, "hand-over")) } }
                @if let Some(mood) = &one.sentiment {
                    span {
                        "sentiment (-1 to 1): strongest " (score(mood.peak))
                        ", at the end " (score(mood.end))
                        (inferred_mark(mood.inferred))
                    }
                }
                (topic(one.inferred_topic.as_deref()))
                (details(&one.details))
            }
            (thread(&one.words, one.words_left_out))
        } }
    }
}

fn thread(thread: &[WordsBody], left_out: u64) -> Markup {
    html! {
        @for words in thread {
            @let is_ours = matches!(words.side, Side::Agent | Side::Bot);
            p.words.ours[is_ours] {
                small {
                    @if words.side == Side::Unknown || words.reported { (text(&words.event)) }
                    @else { (words.side.as_str()) }
                    @if let (true, Some(agent)) = (is_ours, &words.agent) { " " (text(agent)) }
                    ", " (minute(&words.time)) (unverified(words.claimed))
                }
                (text(&words.text))
            }
        }
        @if left_out > 0 { small { "The timeline has " (counted(left_out, "further text")) "." } }
    }
}

fn unanswered(since: Option<&str>) -> Markup {
    html! { @if let Some(since) = since { span.badge.bad { "unanswered since " (day(since)) } " " } }
}

fn opt_out(details: &BTreeMap<String, String>) -> Markup {
    html! { @if details.contains_key(OPT_OUT_DETAIL) { span.badge.bad { (OPT_OUT_DETAIL) } " " } }
}

/// A note, an answer, a failure or another notable event.
pub(crate) fn remark(one: &StoryEventBody) -> Markup {
    html! {
        li { .what {
            p {
                (opt_out(&one.details)) strong { (text(&one.event)) } (unverified(one.claimed))
                @for words in one.reason.iter().chain(&one.text) { " " (text(words)) }
            }
            small.facts {
                span { (minute(&one.time)) } span { "from " (text(source(&one.source))) }
                (details(&one.details))
            }
        } }
    }
}

fn products(products: &[ProductBody]) -> Markup {
    text(&Vec::from_iter(products.iter().map(product_text)).join(", "))
}

fn topic(inferred: Option<&str>) -> Markup {
    html! { @if let Some(name) = inferred { span { "topic: " (text(name)) " (inferred)" } } }
}

fn details(details: &BTreeMap<String, String>) -> Markup {
    html! {
        @for (name, value) in details {
            span { (spaced(name)) ": " (text(&property_text(name, &value.as_str().into()))) }
        }
    }
}

fn unverified(is_claimed: bool) -> Markup {
    html! {
        @if is_claimed { " " span.badge title="No trusted source has reported it" { "unverified" } }
    }
}
