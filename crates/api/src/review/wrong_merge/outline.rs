//! The report of a wrong merge in words, for the terminal and for the console.
//!
//! Names and texts from outside stand between backticks, and contain none.

use super::{
    ExposedConsentBody, ExposedCustomerBody, ExposedNoteBody, ExposingReadBody,
    ExposingTriggerBody, ExposingWebhookBody, ExposureCauseBody, ExposurePeriodBody,
    WrongMergeBody,
};
use crate::profiles::{FactBody, FactStatement};

/// The names in one sentence, at most. The JSON has the others.
const NAMES_MAX: usize = 8;

/// Writes a time of RFC 3339 as its reader sees times.
type Clock<'a> = &'a dyn Fn(&str) -> String;

impl WrongMergeBody {
    /// The headings of the report, each with its sentences.
    pub fn outline(&self, time: Clock<'_>) -> Vec<(&'static str, Vec<String>)> {
        let customers = || self.customers.iter();
        let reads = |reads: &[ExposingReadBody]| {
            Vec::from_iter(reads.iter().map(|one| read(one, self, time)))
        };
        let triggers = self.triggers.iter().map(|one| trigger(one, time));
        let carriers = triggers.chain(self.webhooks.iter().map(webhook));
        let mut sections = vec![
            ("Customers", customers().map(customer).chain(others(&self.others)).collect()),
            ("Period", self.periods.iter().map(|one| period(one, time)).collect()),
            ("Data in the other profile", customers().flat_map(shown).collect()),
            ("Reads", reads(&self.reads)),
            ("Lists and exports", reads(&self.lists)),
            ("Triggers and webhooks", carriers.collect()),
            (
                "Notes and consents to check",
                customers().flat_map(|one| doubts(one, time)).collect(),
            ),
            ("Not known", self.unknown.iter().map(|gap| gap.says.clone()).collect()),
        ];
        if self.periods.is_empty() {
            sections[1].1.push("No time was found in which a profile had data of both.".to_owned());
            sections.retain(|(_, sentences)| !sentences.is_empty());
        }
        for (_, sentences) in sections.iter_mut().filter(|(_, sentences)| sentences.is_empty()) {
            sentences.push("None found.".to_owned());
        }
        sections
    }
}

fn customer(customer: &ExposedCustomerBody) -> String {
    let name = customer.name.as_ref().map(|name| format!(", named {}", literal(name)));
    format!("{}{}.", literal(&customer.key), name.unwrap_or_default())
}

fn others(keys: &[String]) -> Option<String> {
    let names = names(keys)?;
    Some(format!("Further customers were one with them, and need reports of their own: {names}."))
}

fn period(period: &ExposurePeriodBody, time: Clock<'_>) -> String {
    let state = match period.merged {
        true => "They were one profile",
        false => "One profile had messages of the other",
    };
    let until = period.until.as_deref().map_or_else(|| "an unknown time".to_owned(), time);
    let through = period.through.as_ref().map(|key| format!(", through {}", literal(key)));
    let ended = period.ended.as_ref().map(|one| format!(" It ended with {}.", cause(one)));
    format!(
        "{state} from {} until {until}. It began with {}{}.{}",
        time(&period.since),
        cause(&period.began),
        through.unwrap_or_default(),
        ended.unwrap_or_default()
    )
}

fn cause(cause: &ExposureCauseBody) -> String {
    match cause {
        ExposureCauseBody::Message { message } => match (&message.message_id, &message.source) {
            (Some(id), Some(source)) => {
                format!("the message {} from {}", literal(id), literal(source))
            }
            _ => "a message that has expired".to_owned(),
        },
        ExposureCauseBody::Fact { fact } => decision(fact.as_ref()),
        ExposureCauseBody::Undo { fact } => format!("the undo of {}", decision(fact.as_ref())),
        ExposureCauseBody::Rules { .. } => "a change of the identity rules".to_owned(),
    }
}

fn decision(fact: Option<&FactBody>) -> String {
    const OF_REMOVAL: &str = "an erasure or an expiry";
    let Some(fact) = fact else { return OF_REMOVAL.to_owned() };
    let verb = match &fact.statement {
        FactStatement::MustLink { .. } => "merge",
        FactStatement::NeverLink { .. } => "keep apart",
        FactStatement::Split { .. } => "split off an identifier",
        FactStatement::Block { .. } => "block an identifier",
        FactStatement::RevokeMessage { .. } => "ignore a message",
        FactStatement::Revoke { .. }
        | FactStatement::RevokeStatements { .. }
        | FactStatement::RevokeOptOuts { .. } => "ignore a source",
        FactStatement::Safeguard { .. } => return OF_REMOVAL.to_owned(),
    };
    format!("the decision of {} to {verb} ({})", literal(&fact.author), literal(&fact.reason))
}

fn shown(customer: &ExposedCustomerBody) -> Vec<String> {
    let data = &customer.shown;
    let key = literal(&customer.key);
    let orders = Vec::from_iter(data.orders.iter().map(|one| one.id.clone()));
    let conversations = Vec::from_iter(data.conversations.iter().map(|one| one.id.clone()));
    let mut purposes = Vec::from_iter(data.consents.iter().map(|one| one.purpose.clone()));
    purposes.dedup();
    let notes = Vec::from_iter(data.notes.iter().map(|one| one.text.clone()));
    let kinds = [
        ("identifiers", &data.identifiers),
        ("orders", &orders),
        ("conversations", &conversations),
        ("details in them", &data.properties),
        ("traits", &data.traits),
        ("preferences", &data.preferences),
        ("consents", &purposes),
        ("notes", &notes),
    ];
    let listed = kinds.iter().filter_map(|(kind, all)| Some(format!("{kind} {}", names(all)?)));
    let listed = Vec::from_iter(listed);
    if data.interactions == 0 && listed.is_empty() {
        return Vec::new();
    }
    let count = counted(data.interactions, "interaction");
    let with = if listed.is_empty() { "" } else { ", with " };
    vec![format!("Of {key}: {count}{with}{}.", listed.join("; "))]
}

fn read(read: &ExposingReadBody, report: &WrongMergeBody, time: Clock<'_>) -> String {
    let key = literal(&read.key);
    let asked_for = read.asked_for.as_deref();
    let reader = match (read.by_customer, asked_for) {
        (true, Some(customer)) => format!("The customer {}, with the key {key}", literal(customer)),
        (true, None) => format!("A customer, with the key {key}"),
        (false, _) => format!("The key {key}"),
    };
    let object = read.object.as_ref().map(|object| format!(" of {}", literal(object)));
    let (first, last) = (time(&read.first), time(&read.last));
    let when = if first == last { format!("at {first}") } else { format!("{first} to {last}") };
    let mut sentence = format!(
        "{reader}, through {}: {}{}, {}, {when}.",
        literal(read.surface.as_str()),
        literal(&read.action),
        object.unwrap_or_default(),
        counted(read.count, "time")
    );
    let other = report.customers.iter().find(|one| asked_for.is_some_and(|key| key != one.key));
    if let Some(other) = other {
        sentence.push_str(&format!(" It could show data of {}.", literal(&other.key)));
    }
    if let Some(reasons) = names(&read.reasons) {
        sentence.push_str(&format!(" Reason: {reasons}."));
    }
    if !read.certain {
        sentence.push_str(" Only its time tells that it had the profile.");
    }
    sentence
}

fn trigger(trigger: &ExposingTriggerBody, time: Clock<'_>) -> String {
    let step = if trigger.entered { "entry into" } else { "exit from" };
    let segment = trigger.segment.as_deref();
    let segment = segment.map_or_else(|| "a deleted segment".to_owned(), literal);
    format!("The {step} {segment} fired at {}.", time(&trigger.time))
}

fn webhook(webhook: &ExposingWebhookBody) -> String {
    let host = webhook.host.as_ref().map(|host| format!(" at {}", literal(host)));
    let name = format!("The webhook {}{}", literal(&webhook.id), host.unwrap_or_default());
    if webhook.changes {
        return format!("{name} gets the ids of changed profiles. Its receiver may have a copy.");
    }
    let segments = names(&webhook.segments).map(|names| format!(" of {names}"));
    let waiting = (webhook.undelivered > 0)
        .then(|| format!(" It has not received {} more.", webhook.undelivered));
    format!(
        "{name} received {}{}.{}",
        counted(webhook.delivered, "trigger"),
        segments.unwrap_or_default(),
        waiting.unwrap_or_default()
    )
}

fn doubts(customer: &ExposedCustomerBody, time: Clock<'_>) -> Vec<String> {
    let key = literal(&customer.key);
    let note = |note: &ExposedNoteBody| {
        let text = literal(&note.text);
        format!(
            "The note “{text}” of {} is with {key}, and may be about the other.",
            time(&note.time)
        )
    };
    let consent = |consent: &ExposedConsentBody| {
        let kind = if consent.granted { "consent to" } else { "opt-out of" };
        let purpose = literal(&consent.purpose);
        let at = time(&consent.time);
        format!("The {kind} {purpose} of {at} is with {key}, and may be that of the other.")
    };
    let notes = customer.doubtful_notes.iter().map(note);
    notes.chain(customer.doubtful_consents.iter().map(consent)).collect()
}

/// The first of some names, with the number of the others. None if there are none.
fn names(all: &[String]) -> Option<String> {
    let first = Vec::from_iter(all.iter().take(NAMES_MAX).map(|name| literal(name))).join(", ");
    match all.len() {
        0 => None,
        1..=NAMES_MAX => Some(first),
        count => Some(format!("{first} and {} more", count - NAMES_MAX)),
    }
}

fn literal(text: &str) -> String {
    format!("`{}`", text.replace('`', "'"))
}

fn counted(count: u64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
