//! The identity, the value and the traits of a customer.

use acquaint_api::profiles::{ProfileBody, TraitBody};

use super::line::SENDER_NAME;
use super::{Fact, Rank, counted, named_channel, trait_value, value_text, words_of};
use crate::calendar::Calendar;
use crate::section::Section;

/// Identifiers in a card.
const IDENTIFIERS_MAX: usize = 5;
/// Traits that the first line has, or that are identifiers.
const KNOWN: [&str; 13] = [
    "name",
    "firstName",
    "first_name",
    "firstname",
    "lastName",
    "last_name",
    "lastname",
    "fullName",
    "full_name",
    "email",
    "phone",
    "createdAt",
    "created_at",
];

pub(super) fn add(profile: &ProfileBody, calendar: &Calendar, facts: &mut Vec<Fact>) {
    let name = name(profile).or_else(|| sender_name(profile));
    let name = name.unwrap_or_else(|| "name unknown".to_owned());
    facts.push(Fact::new(Section::Customer, format!("{name}, {}", profile.id)).weighing(1_000));
    facts.extend(identity(profile));
    facts.extend(seen(profile, calendar));
    facts.extend(incomplete(profile));
    add_value(profile, facts);
    for (name, value) in profile.traits.iter().flatten() {
        if KNOWN.contains(&name.as_str()) {
            continue;
        }
        if let Some(text) = value_text(trait_value(value)) {
            let fact = Fact::new(Section::Traits, format!("{}: {text}", words_of(name)));
            let fact = if name.starts_with("company") { fact.weighing(400) } else { fact };
            facts.push(match value {
                TraitBody::Sourced(known) => fact.of(&known.time, &known.source),
                TraitBody::Plain(_) => fact,
            });
        }
    }
}

/// Today's date, from which a reader counts the ages and "tomorrow".
pub(crate) fn today(calendar: &Calendar) -> Fact {
    let fact = Fact::new(Section::Customer, format!("today is {}", calendar.today()));
    let brief = Some(format!("today is {}", calendar.short_today()));
    Fact { rank: Rank::Required, brief, ..fact.weighing(999) }
}

/// The name under which a customer has last sent a mail.
fn sender_name(profile: &ProfileBody) -> Option<String> {
    let mut conversations = profile.story.as_ref()?.conversations.iter();
    let name = conversations.find_map(|one| one.details.get(SENDER_NAME))?;
    Some(format!("{} (the name in a mail)", value_text(&name.as_str().into())?))
}

/// The name of a customer.
pub fn name(profile: &ProfileBody) -> Option<String> {
    let text = |names: &[&str]| {
        let traits = profile.traits.as_ref()?;
        value_text(trait_value(names.iter().find_map(|name| traits.get(*name))?))
    };
    let first = text(&["firstName", "first_name", "firstname"]);
    let last = text(&["lastName", "last_name", "lastname"]);
    match (first, last) {
        (Some(first), Some(last)) => Some(format!("{first} {last}")),
        (first, last) => text(&["name", "fullName", "full_name"]).or(first).or(last),
    }
}

/// The identifiers, and how sure the identity is.
fn identity(profile: &ProfileBody) -> Option<Fact> {
    let identifiers = profile.identifiers.as_ref().filter(|all| !all.is_empty())?;
    let has = |namespace: &str| identifiers.iter().any(|one| one.namespace == namespace);
    let known = match () {
        () if has("user_id") => "has a login",
        () if has("email") || has("phone") => "known by address, without a login",
        () => "anonymous",
    };
    let shown = identifiers.iter().filter(|one| one.namespace != "anonymous_id");
    let shown = shown.take(IDENTIFIERS_MAX).filter_map(|one| {
        Some(format!("{} {}", words_of(&one.namespace), value_text(&one.value.as_str().into())?))
    });
    let shown: Vec<String> = shown.collect();
    let pending = if profile.pending { "; identity is being updated" } else { "" };
    let colon = if shown.is_empty() { "" } else { ": " };
    let text = format!("{known}{colon}{}{pending}", shown.join(", "));
    Some(Fact::new(Section::Customer, text).weighing(20))
}

/// The other profiles that may have the orders of this customer. Their ids are left out: nothing
/// proves that they are the person in the conversation.
pub(crate) fn claimants(ids: &[String]) -> Option<Fact> {
    let others = counted(ids.len() as u64, "other profile");
    let text = format!(
        "records may be missing: this address was entered without proof for {others}; ask the \
         customer to log in"
    );
    (!ids.is_empty()).then(|| Fact::new(Section::Customer, text).weighing(500))
}

/// The profiles that only a page connects with the key.
pub(crate) fn claims(profile: &ProfileBody) -> Option<Fact> {
    let text = claims_text(profile.own_messages_only, &profile.claims)?;
    Some(Fact::new(Section::Customer, text).weighing(500))
}

/// The warning to an agent that a read has not followed a claim. It has no ids, which the agent
/// would read.
pub fn claims_text(own_messages_only: bool, claims: &[String]) -> Option<String> {
    let reason = match claims.len() as u64 {
        _ if own_messages_only => {
            "nothing proves whose key this is; ask the customer to log in".to_owned()
        }
        0 => return None,
        count => {
            format!("only a page connects this customer with {}", counted(count, "other profile"))
        }
    };
    Some(format!("records may be missing: {reason}"))
}

fn seen(profile: &ProfileBody, calendar: &Calendar) -> Option<Fact> {
    let seen = profile.seen.as_ref()?;
    let first = seen.first.as_ref()?;
    let Some(last) = &seen.last else {
        let text = format!("known since {}, no visit so far", calendar.day(first));
        return Some(Fact::new(Section::Customer, text).weighing(20));
    };
    let channels = seen.by_channel.iter();
    let latest = channels.max_by(|(_, a), (_, b)| a.last.cmp(&b.last));
    let latest = latest.and_then(|(name, _)| named_channel(name));
    let text = format!(
        "customer since {}, last seen {}{}, {} on {}",
        calendar.day(first),
        calendar.age(last),
        latest.map(|channel| format!(" on {channel}")).unwrap_or_default(),
        counted(seen.interactions, "interaction"),
        counted(seen.by_channel.len() as u64, "channel")
    );
    Some(Fact::new(Section::Customer, text).weighing(20))
}

/// The parts that have reached a limit before any budget applied.
fn incomplete(profile: &ProfileBody) -> Option<Fact> {
    // A card shows nothing of the other parts, or marks them in their own line.
    let in_words = |part: &String| match part.as_str() {
        "fold" | "identifiers" => Some("a part of the customer's records".to_owned()),
        "traits" | "preferences" | "consents" | "groups" | "accounts" | "orders" => {
            Some(format!("some {part}"))
        }
        _ => None,
    };
    let mut parts = Vec::from_iter(profile.truncated.iter().filter_map(in_words));
    parts.dedup();
    if let Some(story) = &profile.story {
        parts.extend(story.more.iter().map(|(list, count)| format!("{count} more {list}")));
        parts.extend(story.truncated.then(|| "older history".to_owned()));
    }
    let text = format!("not included: {}", parts.join(", "));
    (!parts.is_empty()).then(|| Fact::new(Section::Customer, text))
}

fn add_value(profile: &ProfileBody, facts: &mut Vec<Fact>) {
    for (currency, money) in profile.orders.iter().flatten() {
        let unit = if currency == "XXX" { String::new() } else { format!(" {currency}") };
        let mut text = format!("{}, {}{unit}", counted(money.orders, "order"), money.revenue);
        if money.refunds > 0 {
            text += &format!("; {}, {}{unit}", counted(money.refunds, "refund"), money.refunded);
        }
        if money.cancelled > 0 {
            text += &format!("; {} more cancelled", money.cancelled);
        }
        facts.push(Fact::new(Section::Value, text));
    }
}
