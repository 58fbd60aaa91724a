//! A story as the types of the API. Its texts are already those that the caller may see.

use std::collections::BTreeMap;

use acquaint_access::Disclosed;
use acquaint_api::story::{
    self as api, ConversationBody, MatterBody, MatterState, OrderBody, OrderStepBody, ParcelBody,
    PeakEndBody, ProductBody, StoryBody, StoryEventBody, StoryEventKind, SubscriptionBody,
    WordsBody,
};
use acquaint_customer_view::Told;
use acquaint_profile::reading::{MatterKind, OrderStep, Role, Side};
use acquaint_profile::{Doubt, Kind, Timestamp, Zone};
use acquaint_story::{
    Conversation, Matter, Order, OrderState, Product, Report, Shipment, Step, Subscription,
    SubscriptionState, Topic, Words,
};

use super::profile::number;

/// The orders, the subscriptions, and the conversations, of a recent story.
const RECENT_MAX: usize = 20;
/// Its matters, and its events.
const RECENT_MATTERS_MAX: usize = 100;
/// The different clicks with one name in it.
const ROUTINE_MAX: usize = 3;
/// The parcels that an order lists.
const PARCELS_MAX: usize = 24;

/// The recent part of a story.
pub fn recent(told: Told, disclosed: &Disclosed<'_>, at: Timestamp, zone: &Zone) -> StoryBody {
    fn first<T>(
        name: &str,
        mut all: Vec<T>,
        max: usize,
        is_claim: fn(&T) -> bool,
        more: &mut BTreeMap<String, usize>,
    ) -> impl Iterator<Item = T> + use<T> {
        if all.len() > max {
            more.insert(name.to_owned(), all.len() - max);
            // Public keys take at most half of the places that servers could fill.
            let trusted = all.iter().filter(|one| !is_claim(one)).count();
            let mut places = 0..max - trusted.min(max / 2);
            all.retain(|one| !is_claim(one) || places.next().is_some());
        }
        all.into_iter().take(max)
    }
    let (story, mut more) = (told.story, BTreeMap::new());
    let orders = first("orders", story.orders, RECENT_MAX, |one| one.sender.public, &mut more);
    let subscriptions =
        first("subscriptions", story.subscriptions, RECENT_MAX, |one| one.sender.public, &mut more);
    let matters =
        first("matters", story.matters, RECENT_MATTERS_MAX, |one| one.sender.public, &mut more);
    let conversations =
        first("conversations", story.conversations, RECENT_MAX, |one| one.sender.public, &mut more);
    let events =
        first("events", events(story.events), RECENT_MATTERS_MAX, |one| one.claimed, &mut more);
    StoryBody {
        orders: orders.map(order).collect(),
        subscriptions: subscriptions.map(subscription).collect(),
        matters: matters.map(|one| matter(one, disclosed, at, zone)).collect(),
        conversations: conversations.map(conversation).collect(),
        events: events.collect(),
        more,
        truncated: told.truncated,
    }
}

pub(crate) fn order(order: Order) -> OrderBody {
    let (money, note) = (&order.settlement, note(&order));
    OrderBody {
        id: order.id,
        state: order_state(order.state),
        amount: text(money.amount),
        refunded: text((money.refunded.0 > 0).then_some(money.refunded)),
        currency: text(money.currency),
        counted: money.counts(),
        unpaid: money.is_unpaid,
        note,
        claimed: !money.is_of_counted_source(),
        placed_at: text(money.placed),
        updated_at: order.updated.to_string(),
        channel: order.channel.to_string(),
        source: order.sender.source,
        products: order.products.into_iter().map(product).collect(),
        parcels: order.parcels.into_iter().take(PARCELS_MAX).map(parcel).collect(),
        steps: order.steps.into_iter().map(step).collect(),
    }
}

fn order_state(state: OrderState) -> api::OrderState {
    match state {
        OrderState::Placed => api::OrderState::Placed,
        OrderState::Paid => api::OrderState::Paid,
        OrderState::Updated => api::OrderState::Updated,
        OrderState::Shipped => api::OrderState::Shipped,
        OrderState::PartiallyDelivered => api::OrderState::PartiallyDelivered,
        OrderState::Delivered => api::OrderState::Delivered,
        OrderState::PartiallyRefunded => api::OrderState::PartiallyRefunded,
        OrderState::Refunded => api::OrderState::Refunded,
        OrderState::Cancelled => api::OrderState::Cancelled,
    }
}

fn parcel(one: Shipment) -> ParcelBody {
    ParcelBody { state: order_state(one.state()), number: one.number, carrier: one.carrier }
}

fn note(order: &Order) -> Option<String> {
    let parts = [
        order.is_invoice.then_some(api::PAID_INVOICE_NOTE),
        order.settlement.doubt.map(doubt),
        order.has_failed_refund.then_some("a refund that has failed is left out"),
    ];
    Some(Vec::from_iter(parts.into_iter().flatten()).join("; ")).filter(|note| !note.is_empty())
}

fn doubt(doubt: Doubt) -> &'static str {
    match doubt {
        Doubt::TakenAsRenewal => {
            "counted as a renewal, since its id came again after a billing period; it may be a \
             repeated message"
        }
        Doubt::TakenAsRepetition => {
            "counted once, although its id came again much later; that may be a renewal"
        }
    }
}

fn step(Step { step, time, reason, products, details }: Step) -> OrderStepBody {
    let state = match step {
        OrderStep::Placed | OrderStep::Billed | OrderStep::Renewed => api::OrderState::Placed,
        OrderStep::Updated | OrderStep::Unpaid | OrderStep::Paid | OrderStep::RefundFailed => {
            api::OrderState::Updated
        }
        OrderStep::Shipped => api::OrderState::Shipped,
        OrderStep::Delivered => api::OrderState::Delivered,
        OrderStep::Cancelled | OrderStep::Void => api::OrderState::Cancelled,
        OrderStep::Refunded => api::OrderState::Refunded,
    };
    let products = products.into_iter().map(product).collect();
    OrderStepBody { state, time: time.to_string(), reason, products, details }
}

fn product(Product { id, name, variant, category, quantity, price }: Product) -> ProductBody {
    ProductBody { id, name, variant, category, quantity, price }
}

fn subscription(one: Subscription) -> SubscriptionBody {
    SubscriptionBody {
        state: match one.state() {
            SubscriptionState::Running => api::SubscriptionState::Running,
            SubscriptionState::Paused => api::SubscriptionState::Paused,
            SubscriptionState::Cancelled => api::SubscriptionState::Cancelled,
            SubscriptionState::Ended => api::SubscriptionState::Ended,
        },
        since: one.since().to_string(),
        id: one.id,
        plan: one.plan,
        updated_at: one.updated.to_string(),
        last_step: one.last_step,
        reason: one.reason,
        paid_at: text(one.paid.map(|(time, ..)| time)),
        amount: text(one.paid.and_then(|(_, amount, _)| amount)),
        currency: text(one.paid.and_then(|(.., currency)| currency)),
        source: one.sender.source,
        claimed: one.sender.public,
        details: one.details,
    }
}

pub(crate) fn matter(
    matter: Matter,
    disclosed: &Disclosed<'_>,
    at: Timestamp,
    zone: &Zone,
) -> MatterBody {
    // A made id is a hash of a message id, and needs the same care.
    let shown = matter.id.clone().filter(|id| id.trim_start_matches('#') == matter.key);
    MatterBody {
        id: shown.unwrap_or_else(|| disclosed.message_id(&matter.key).into_owned()),
        kind: match matter.kind {
            MatterKind::Promise => api::MatterKind::Promise,
            MatterKind::Ticket => api::MatterKind::Ticket,
            MatterKind::Feedback => api::MatterKind::Feedback,
        },
        state: if matter.is_open() { MatterState::Open } else { MatterState::Closed },
        overdue: matter.is_overdue(at, zone),
        subject: matter.subject,
        text: matter.text,
        update: matter.update,
        last_step: matter.outcome,
        due_at: text(matter.due),
        opened_at: text(matter.opened),
        updated_at: matter.updated.to_string(),
        closed_at: text(matter.closed),
        reopened: matter.pauses.len() as u64,
        agent: matter.agent,
        channel: matter.channel.to_string(),
        source: matter.sender.source,
        claimed: matter.sender.public,
        details: matter.details,
        words: matter.thread.words.into_iter().map(words).collect(),
        words_left_out: matter.thread.left_out,
        waiting_since: text(matter.waiting),
        inferred_topic: inferred(matter.topic.as_deref()),
    }
}

pub(crate) fn conversation(one: Conversation) -> ConversationBody {
    let sentiment =
        one.mood.peak.zip(one.mood.end).zip(one.mood.peak_end()).map(|((peak, end), mean)| {
            PeakEndBody {
                peak: number(peak),
                end: number(end),
                peak_end: number(mean),
                inferred: one.mood.is_inferred,
            }
        });
    let messages = one.messages.into_iter();
    ConversationBody {
        id: one.id,
        channel: one.channel.to_string(),
        event: one.event,
        source: one.sender.source,
        subject: one.subject,
        started_at: one.started.to_string(),
        updated_at: one.updated.to_string(),
        ended_at: text(one.ended),
        messages: messages.map(|(own, count)| (side(own).as_str().to_owned(), count)).collect(),
        first_response_seconds: one.first_response_ms.map(|ms| ms.unsigned_abs() / 1_000),
        agents: one.agents,
        handovers: one.handovers,
        words: one.thread.words.into_iter().map(words).collect(),
        words_left_out: one.thread.left_out,
        waiting_since: text(one.waiting),
        inferred_topic: inferred(one.topic.as_deref()),
        sentiment,
        details: one.details,
    }
}

fn inferred(topic: Option<&Topic>) -> Option<String> {
    topic.filter(|topic| topic.is_inferred).map(|topic| topic.name.clone())
}

fn words(words: Words) -> WordsBody {
    WordsBody {
        time: words.time.to_string(),
        event: words.event,
        side: side(words.side),
        agent: words.agent,
        text: words.text,
        source: words.sender.source,
        claimed: words.sender.public,
        reported: words.is_reported,
    }
}

pub(crate) fn side(side: Option<Side>) -> api::Side {
    match side {
        Some(Side::Customer) => api::Side::Customer,
        Some(Side::Agent) => api::Side::Agent,
        Some(Side::Bot) => api::Side::Bot,
        None => api::Side::Unknown,
    }
}

/// The events, with few clicks of each name.
fn events(reports: Vec<Report>) -> Vec<StoryEventBody> {
    let mut kept: Vec<StoryEventBody> = Vec::new();
    for body in reports.into_iter().map(event) {
        let mut same = kept.iter().filter(|known| known.event == body.event);
        if body.kind != StoryEventKind::Routine
            || same.clone().count() < ROUTINE_MAX && same.all(|known| known.details != body.details)
        {
            kept.push(body);
        }
    }
    kept
}

fn event(mut report: Report) -> StoryEventBody {
    let rest = [("subject", report.subject), ("agent", report.agent)];
    report.details.extend(rest.into_iter().filter_map(|(name, own)| Some((name.to_owned(), own?))));
    StoryEventBody {
        kind: match report.role {
            Role::Note => StoryEventKind::Note,
            Role::Answer => StoryEventKind::Answer,
            Role::Failure => StoryEventKind::Failure,
            Role::Routine => StoryEventKind::Routine,
            _ => StoryEventKind::Notable,
        },
        event: match (report.kind, report.event) {
            (Kind::Track, Some(event)) => event,
            (kind, Some(name)) => format!("{kind} {name}"),
            (kind, None) => kind.to_string(),
        },
        time: report.time.to_string(),
        channel: report.channel.to_string(),
        source: report.sender.source,
        claimed: report.sender.public,
        text: report.text,
        reason: report.reason,
        details: report.details,
    }
}

fn text(value: Option<impl ToString>) -> Option<String> {
    value.map(|value| value.to_string())
}
