//! A profile as text: one labelled row for each fact.
//!
//! - Values are shown as the API returned them; only widths are computed here.

use std::collections::BTreeMap;
use std::fmt::Write;

use acquaint_api::profiles::{
    ConsentBody, IdentifierBody, MoneyBody, PreferenceBody, ProfileBody, SeenBody, SentimentBody,
    SentimentPoint, SurveyBody, Thousandths, TraitBody, WithheldBody,
};
use acquaint_api::story::StoryBody;
use acquaint_context::{Outline, experience_rows};
use serde_json::Value;

use super::account_text::add_accounts;
use super::interaction_text::interaction_text;
use super::text::{padded, printable, truncated};
use super::values::{VALUE_WIDTH_MAX, calendar, day, minute, minute_without_zone, plain};
use super::{counted, grouped};

const LABEL_WIDTH: usize = 13;
const NAME_WIDTH: usize = 15;
const SURVEY_WIDTH: usize = 5;
const RULE_WIDTH: usize = 78;
const IDENTIFIERS_MAX: usize = 24;
const EVENTS_MAX: usize = 8;
/// Shorter local phone numbers could belong to several international ones.
const LOCAL_DIGITS_MIN: usize = 7;

/// The whole profile.
pub(crate) fn profile_text(profile: &ProfileBody) -> String {
    let mut text = ProfileText::default();
    text.heading(profile);
    if let Some(time) = &profile.as_of {
        text.row("As of", &minute(time));
    }
    text.identifiers(profile);
    text.traits(profile);
    text.preferences(profile.preferences.as_deref().unwrap_or_default());
    text.consents(profile.consents.as_deref().unwrap_or_default());
    if let Some(seen) = &profile.seen {
        text.seen(seen, profile);
    }
    text.events(profile);
    text.orders("Orders", profile.orders.as_ref());
    for (name, survey) in profile.surveys.iter().flatten() {
        text.row("Survey", &survey_line(name, survey));
    }
    if let Some(sentiment) = &profile.sentiment {
        text.sentiment(sentiment);
    }
    text.experience(profile);
    add_accounts(&mut text, profile);
    if let Some(story) = &profile.story {
        text.story(story);
    }
    for (index, latest) in profile.interactions.iter().flatten().enumerate() {
        let label = if index == 0 { "Latest" } else { "" };
        text.row(label, &interaction_text(latest));
    }
    if !profile.truncated.is_empty() {
        let names = profile.truncated.join(", ");
        text.row("Note", &format!("incomplete, limit reached: {names}"));
    }
    if !profile.withheld.is_empty() {
        text.row("Note", &withheld_text(&profile.withheld));
    }
    if profile.pending {
        text.row("Note", "identity resolution is pending; the profile may change shortly");
    }
    text.finish()
}

/// Names the profiles that a read has left out, on the standard error.
pub(crate) fn note_claims(ids: &[String]) {
    for id in ids {
        let id = printable(id);
        eprintln!("left out {id}: only a page connects it with the key; use --follow-claims");
    }
}

/// `not shown, or in part: orders (purpose), traits (consent)`
pub(crate) fn withheld_text(fields: &[WithheldBody]) -> String {
    let fields = fields.iter();
    let fields = fields.map(|one| format!("{} ({})", printable(&one.field), one.reason.as_str()));
    format!("not shown, or in part: {}", fields.collect::<Vec<_>>().join(", "))
}

#[derive(Default)]
pub(super) struct ProfileText(String);

impl ProfileText {
    pub(super) fn finish(self) -> String {
        self.0
    }

    pub(super) fn row(&mut self, label: &str, text: &str) {
        let line = format!("{} {text}", padded(label, LABEL_WIDTH));
        self.0.push_str(line.trim_end());
        self.0.push('\n');
    }

    /// A row of a section: only the first one has the label.
    pub(super) fn entry(&mut self, label: &str, index: usize, name: &str, text: &str) {
        let label = if index == 0 { label } else { "" };
        self.row(label, &format!("{} {text}", padded(&printable(name), NAME_WIDTH)));
    }

    fn heading(&mut self, profile: &ProfileBody) {
        // Without the section of traits, a missing name would be a guess.
        if profile.traits.is_some() {
            let name = name_of(profile).unwrap_or_else(|| "(no name)".to_owned());
            let _ = writeln!(self.0, "{}\n{}", name, "─".repeat(RULE_WIDTH));
        }
        self.row("Profile", &printable(&profile.id));
    }

    fn identifiers(&mut self, profile: &ProfileBody) {
        let all = profile.identifiers.as_deref().unwrap_or_default();
        let shown = all.iter().filter(|identifier| !is_redundant(identifier, all));
        let shown: Vec<&IdentifierBody> = shown.take(IDENTIFIERS_MAX).collect();
        for (index, identifier) in shown.iter().enumerate() {
            let value = truncated(&printable(&identifier.value), VALUE_WIDTH_MAX);
            self.entry("Identifiers", index, &identifier.namespace, &value);
        }
        if all.len() > shown.len() {
            let more = all.len() - shown.len();
            self.row("", &format!("and {more} more (--json shows all)"));
        }
    }

    fn traits(&mut self, profile: &ProfileBody) {
        for (index, (name, value)) in profile.traits.iter().flatten().enumerate() {
            let text = match value {
                TraitBody::Plain(value) => plain(value),
                TraitBody::Sourced(sourced) => format!(
                    "{}  ({}, {})",
                    plain(&sourced.value),
                    printable(&sourced.source),
                    minute(&sourced.time)
                ),
            };
            self.entry("Traits", index, name, &text);
            if let Some(rule) = profile.trait_rules.get(name) {
                self.entry(
                    "Traits",
                    index + 1,
                    "",
                    &format!("rule: {}", printable(&rule.to_string())),
                );
            }
        }
    }

    fn preferences(&mut self, preferences: &[PreferenceBody]) {
        for (index, preference) in preferences.iter().enumerate() {
            let how = if preference.stated { "stated" } else { "inferred" };
            let mut text =
                format!("{}  ({how} {}", plain(&preference.value), day(&preference.time));
            if let Some(scope) = &preference.scope {
                let _ = write!(text, ", for {}", printable(scope));
            }
            if let Some(confidence) = preference.confidence {
                let _ = write!(text, ", confidence {}", number(confidence));
            }
            if let Some(expires) = &preference.expires_at {
                let _ = write!(text, ", until {}", day(expires));
            }
            text.push(')');
            if let Some(claimed) = &preference.claimed {
                text.push_str(&claim(&plain(&claimed.value), &claimed.source, &claimed.time));
            }
            self.entry("Preferences", index, &preference.topic, &text);
        }
    }

    fn consents(&mut self, consents: &[ConsentBody]) {
        for (index, consent) in consents.iter().enumerate() {
            let word = |granted| if granted { "granted" } else { "refused" };
            let state = match &consent.expires_at {
                Some(expires) if consent.granted => format!("granted until {}", day(expires)),
                Some(expires) => format!("expired on {}", day(expires)),
                None => word(consent.granted).to_owned(),
            };
            let mut text = format!("{state}  ({})", day(&consent.time));
            if let Some(claimed) = &consent.claimed {
                text.push_str(&claim(word(claimed.granted), &claimed.source, &claimed.time));
            }
            self.entry("Consents", index, &consent.purpose, &text);
        }
    }

    fn seen(&mut self, seen: &SeenBody, profile: &ProfileBody) {
        let span = match (&seen.first, &seen.last) {
            (Some(first), Some(last)) => {
                format!("{} to {}, ", minute_without_zone(first), minute(last))
            }
            (Some(first), None) => format!("no visit, known since {}, ", minute(first)),
            _ => String::new(),
        };
        let days = match &profile.active_days {
            Some(days) if days.count > 0 => format!(" on {}", counted(days.count, "day")),
            _ => String::new(),
        };
        self.row("Seen", &format!("{span}{}{days}", counted(seen.interactions, "interaction")));
        let channels = profile.channels.iter().flatten();
        let channels: Vec<String> = channels
            .map(|(channel, count)| format!("{} {}", printable(channel), grouped(*count)))
            .collect();
        if !channels.is_empty() {
            self.row("Channels", &channels.join(" · "));
        }
    }

    fn events(&mut self, profile: &ProfileBody) {
        let mut events: Vec<(&String, &u64)> = profile.events.iter().flatten().collect();
        events.sort_by(|left, right| right.1.cmp(left.1).then(left.0.cmp(right.0)));
        let shown = events.iter().take(EVENTS_MAX);
        let shown: Vec<String> = shown
            .map(|(event, count)| format!("{} {}", printable(event), grouped(**count)))
            .collect();
        if !shown.is_empty() {
            self.row("Events", &shown.join(" · "));
        }
    }

    pub(super) fn orders(&mut self, label: &str, orders: Option<&BTreeMap<String, MoneyBody>>) {
        for (index, (currency, money)) in orders.into_iter().flatten().enumerate() {
            let label = if index == 0 { label } else { "" };
            let mut text = format!(
                "{}, {} {}",
                counted(money.orders, "order"),
                money.revenue,
                printable(currency)
            );
            if money.refunds > 0 {
                let refunds = counted(money.refunds, "refund");
                let _ = write!(text, "; {refunds}, {}", money.refunded);
            }
            if money.cancelled > 0 {
                let _ = write!(text, "; {} cancelled", grouped(money.cancelled));
            }
            if money.claimed > 0 {
                let _ = write!(text, "; not counted: {}", counted(money.claimed, "order"));
            }
            self.row(label, &text);
        }
    }

    fn experience(&mut self, profile: &ProfileBody) {
        for (index, (name, value, details)) in experience_rows(profile).into_iter().enumerate() {
            let parts = [vec![value], details].concat();
            self.entry("Experience", index, name, &printable(&parts.join(" · ")));
        }
        for (index, (name, value)) in acquaint_context::computed_rows(profile).iter().enumerate() {
            self.entry("Computed", index, name, &printable(value));
        }
        if let Some(names) = profile.segments.as_ref().map(|names| names.join(", ")) {
            self.row("Segments", if names.is_empty() { "none" } else { &names });
        }
    }

    fn story(&mut self, story: &StoryBody) {
        let calendar = &calendar();
        let mut text: String = story.matters.iter().map(|one| one.outline_in(calendar)).collect();
        text.extend(story.subscriptions.iter().map(|one| one.outline_in(calendar)));
        text.extend(story.orders.iter().map(|one| one.outline_in(calendar)));
        text.extend(story.conversations.iter().map(|one| one.outline_in(calendar)));
        text.extend(story.events.iter().map(|one| one.outline_in(calendar)));
        text.extend(story.more.iter().map(|(part, count)| format!("further {part}: {count}\n")));
        text.extend(story.truncated.then_some("older messages are left out"));
        for (index, line) in text.lines().enumerate() {
            self.row(if index == 0 { "Story" } else { "" }, line);
        }
    }

    fn sentiment(&mut self, sentiment: &SentimentBody) {
        let mean = number(sentiment.mean);
        let count = counted(sentiment.count, "interaction");
        let point =
            |point: &SentimentPoint| format!("{} on {}", number(point.score), day(&point.time));
        self.row(
            "Sentiment",
            &format!(
                "mean {mean} of {count} · worst {} · best {} · last {}",
                point(&sentiment.most_negative),
                point(&sentiment.most_positive),
                point(&sentiment.last)
            ),
        );
    }
}

/// Whether an identifier says nothing that another one does not say: a local spelling of an
/// international phone number, or an anonymous id that an import derived from other identifiers.
fn is_redundant(identifier: &IdentifierBody, all: &[IdentifierBody]) -> bool {
    let value = identifier.value.as_str();
    match identifier.namespace.as_str() {
        "phone" if !value.starts_with('+') => {
            // National numbers begin with a zero in many countries.
            let digits = value.trim_start_matches('0');
            let is_whole = |other: &IdentifierBody| {
                other.namespace == "phone"
                    && other.value.starts_with('+')
                    && other.value.ends_with(digits)
            };
            digits.len() >= LOCAL_DIGITS_MIN && all.iter().any(is_whole)
        }
        _ => identifier.is_derived(),
    }
}

/// The statement of a public key, which has no effect.
fn claim(value: &str, source: &str, time: &str) -> String {
    format!("  without effect: {value} ({}, {})", printable(source), day(time))
}

fn survey_line(name: &str, survey: &SurveyBody) -> String {
    format!(
        "{} mean {} of {} ({} to {}), last {} on {}",
        padded(&printable(name), SURVEY_WIDTH),
        number(survey.mean),
        counted(survey.count, "answer"),
        number(survey.min),
        number(survey.max),
        number(survey.last),
        day(&survey.last_time)
    )
}

/// The customer's name, from the traits.
pub(crate) fn name_of(profile: &ProfileBody) -> Option<String> {
    let text = |key: &str| match profile.traits.as_ref()?.get(key)? {
        TraitBody::Plain(Value::String(text)) => Some(printable(text)),
        TraitBody::Sourced(sourced) => sourced.value.as_str().map(printable),
        TraitBody::Plain(_) => None,
    };
    let parts: Vec<String> = [text("firstName"), text("lastName")].into_iter().flatten().collect();
    match parts.is_empty() {
        true => text("name"),
        false => Some(parts.join(" ")),
    }
}

fn number(thousandths: Thousandths) -> String {
    serde_json::to_string(&thousandths).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use expect_test::expect;
    use serde_json::json;

    use super::*;

    fn sample() -> ProfileBody {
        let span =
            json!({ "first": "2025-01-06T08:00:00.000Z", "last": "2025-03-01T14:05:09.000Z" });
        let point = |score: f64| json!({ "score": score, "time": "2025-02-01T10:00:00.000Z", "messageId": "m1" });
        serde_json::from_value(json!({
            "id": "pf_abc",
            "identifiers": [
                { "namespace": "user_id", "value": "u-1" },
                { "namespace": "email", "value": "ada\u{1b}[31m@example.com" },
            ],
            "traits": { "firstName": "花子", "lastName": "山田 🦊", "address": { "country": "JP" } },
            "preferences": [
                { "topic": "language", "value": "en", "stated": true, "source": "web",
                  "time": "2025-01-06T08:00:00.000Z",
                  "claimed": { "value": "de", "source": "web", "time": "2025-01-09T08:00:00.000Z" } },
                { "topic": "カテゴリ", "value": "packs", "stated": false, "scope": "shop",
                  "confidence": 0.8, "expiresAt": "2026-01-06T08:00:00.000Z", "source": "web",
                  "time": "2025-01-07T08:00:00.000Z" },
            ],
            "consents": [{ "purpose": "sms", "granted": false, "source": "web",
                           "time": "2025-01-06T08:00:00.000Z",
                           "claimed": { "granted": true, "source": "web",
                                        "time": "2025-01-08T08:00:00.000Z" } }],
            "seen": { "first": span["first"], "last": span["last"], "byChannel": { "web": span },
                      "interactions": 1234 },
            "channels": { "pos": 34, "web": 1200 },
            "events": { "Order Completed": 3, "Product Viewed": 90 },
            "orders": { "EUR": { "orders": 3, "revenue": "129.9", "refunds": 1, "refunded": "10",
                                 "claimed": 2 } },
            "surveys": { "nps": { "count": 2, "mean": 8.5, "min": 8, "max": 9, "last": 9,
                                  "lastTime": "2025-02-01T10:00:00.000Z" } },
            "sentiment": { "count": 2, "mean": 0.1, "mostNegative": point(-0.2),
                           "mostPositive": point(0.4), "last": point(0.4) },
            "activeDays": { "count": 40 },
            "interactions": [
                { "messageId": "m1", "type": "track", "event": "Call Ended", "channel": "phone",
                  "time": "2025-03-01T14:05:09.000Z", "identifiers": [], "source": "web", "trust": "server",
                  "properties": { "text": "Hello,\nwhere is it?", "sentiment": -0.2 } },
                { "messageId": "m2", "type": "track", "event": "購入 🛒", "channel": "店舗",
                  "time": "2025-03-01T14:03:00.000Z", "identifiers": [], "source": "web", "trust": "server",
                  "properties": { "revenue": 12.5, "currency": "EUR" } },
                { "messageId": "m3", "type": "page", "channel": "web",
                  "time": "2025-03-01T14:00:00.000Z", "identifiers": [], "source": "web", "trust": "server",
                  "properties": { "name": "Help" } },
            ],
            "truncated": ["events"],
            "pending": true,
        }))
        .unwrap()
    }

    #[test]
    fn a_profile_is_aligned_whatever_the_script() {
        expect![[r#"
            花子 山田 🦊
            ──────────────────────────────────────────────────────────────────────────────
            Profile       pf_abc
            Identifiers   user_id         u-1
                          email           ada�[31m@example.com
            Traits        address         {"country":"JP"}
                          firstName       花子
                          lastName        山田 🦊
            Preferences   language        en  (stated 2025-01-06)  without effect: de (web, 2025-01-09)
                          カテゴリ        packs  (inferred 2025-01-07, for shop, confidence 0.8, until 2026-01-06)
            Consents      sms             refused  (2025-01-06)  without effect: granted (web, 2025-01-08)
            Seen          2025-01-06 08:00 to 2025-03-01 14:05 UTC, 1,234 interactions on 40 days
            Channels      pos 34 · web 1,200
            Events        Product Viewed 90 · Order Completed 3
            Orders        3 orders, 129.9 EUR; 1 refund, 10; not counted: 2 orders
            Survey        nps   mean 8.5 of 2 answers (8 to 9), last 9 on 2025-02-01
            Sentiment     mean 0.1 of 2 interactions · worst -0.2 on 2025-02-01 · best 0.4 on 2025-02-01 · last 0.4 on 2025-02-01
            Latest        2025-03-01 14:05 UTC  phone   Call Ended             “Hello, where is it?”  (-0.2)
                          2025-03-01 14:03 UTC  店舗    購入 🛒                12.5 EUR
                          2025-03-01 14:00 UTC  web     page Help              Help
            Note          incomplete, limit reached: events
            Note          identity resolution is pending; the profile may change shortly
        "#]].assert_eq(&profile_text(&sample()));
    }

    #[test]
    fn each_phone_and_contact_is_listed_once() {
        let identifiers = json!([
            { "namespace": "phone", "value": "+12015550100" },
            { "namespace": "phone", "value": "12015550100" },
            { "namespace": "phone", "value": "2015550100" },
            { "namespace": "phone", "value": "0305550199" },
            { "namespace": "anonymous_id", "value": "contact-30bb79fd638d147cf39f2ae3" },
            { "namespace": "anonymous_id", "value": "contact-form" },
        ]);
        let identifiers = serde_json::from_value(identifiers).unwrap();
        let profile = ProfileBody { identifiers, ..ProfileBody::default() };
        expect![[r#"
            Profile
            Identifiers   phone           +12015550100
                          phone           0305550199
                          anonymous_id    contact-form
                          and 3 more (--json shows all)
        "#]]
        .assert_eq(&profile_text(&profile));
    }

    #[test]
    fn withheld_fields_are_named() {
        let withheld = json!([
            { "field": "identifiers", "reason": "masked" },
            { "field": "orders", "reason": "purpose" },
        ]);
        let withheld = serde_json::from_value(withheld).unwrap();
        let profile = ProfileBody { id: "pf_abc".to_owned(), withheld, ..ProfileBody::default() };
        expect![[r#"
            Profile       pf_abc
            Note          not shown, or in part: identifiers (masked), orders (purpose)
        "#]]
        .assert_eq(&profile_text(&profile));
    }

    #[test]
    fn a_profile_without_sections_is_its_id() {
        let empty = ProfileBody { id: "pf_abc".to_owned(), ..ProfileBody::default() };
        assert_eq!(profile_text(&empty), "Profile       pf_abc\n");
        let no_name = ProfileBody { traits: Some(Default::default()), ..empty };
        assert!(profile_text(&no_name).starts_with("(no name)\n"));
    }
}
