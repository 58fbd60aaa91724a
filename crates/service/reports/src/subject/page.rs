//! The export as a page for the person. It has no script, and loads nothing.
//!
//! It shows every member of the JSON, also one that has no title here.

use std::collections::BTreeMap;

use acquaint_api::profiles::{IdentifierBody, SubjectSummaryBody};
use acquaint_profile::Zone;
use maud::{DOCTYPE, Markup, PreEscaped, html};
use serde_json::value::RawValue;
use serde_json::{Result, from_str};

use super::document::Section;

pub(super) const NO_ITEMS: &str = "<p>None listed.</p>";

const STYLE: &str = "\
    :root{color-scheme:light dark;font:16px/1.5 system-ui,sans-serif}\
    body{max-width:52rem;margin:2rem auto;padding:0 1rem;overflow-wrap:anywhere}\
    h2{margin:3rem 0 0}h3{font-size:1.05rem;margin:0 0 .4rem}nav a{line-height:1.8}h3 time{font-weight:400}\
    article{border-top:1px solid #8886;padding:.8rem 0}bdi{white-space:pre-wrap}\
    dl,dd,ul{margin:0;padding:0;list-style:none}dl>div{display:flex;flex-wrap:wrap;gap:0 1rem}\
    dt{flex:0 0 9.5rem;opacity:.75}dd{flex:1 1 14rem}dd:has(dl){margin-left:1rem;flex-basis:100%}\
    li+li:has(dl){margin-top:.7rem}";

/// The titles of the members of a profile, in the order of the page.
const PROFILE: [(&str, &str); 18] = [
    ("traits", "Your details"),
    ("preferences", "Your preferences"),
    ("consents", "What you have agreed to or refused"),
    ("groups", "Organisations that you belong to"),
    ("orders", "Your orders in total"),
    ("story", "Recent orders, requests and conversations"),
    ("surveys", "Your answers to surveys"),
    ("segments", "Customer groups that we count you in"),
    ("stage", "Your stage as a customer, as we have computed it"),
    ("measures", "Scores that we have computed"),
    ("computed", "Details that we have computed from your activity"),
    ("emotion", "Your mood, as we have estimated it"),
    ("sentiment", "The tone of your messages, from -1 to 1"),
    ("seen", "Your first and last activity"),
    ("activeDays", "Days with activity"),
    ("channels", "Activity by channel"),
    ("events", "Activity by event"),
    ("kinds", "Activity by type"),
];

/// The members below which senders choose the names. These are shown as they were sent.
const SENT: [&str; 6] = ["traits", "properties", "context", "groups", "events", "value"];

/// The members that say most, and come first.
const LEADING: [&str; 9] =
    ["topic", "purpose", "name", "text", "value", "granted", "state", "properties", "traits"];

type Members<'a> = BTreeMap<String, &'a RawValue>;

pub(super) fn head(time: &str, zone: &Zone) -> Markup {
    html! {
        (DOCTYPE) (PreEscaped("<html lang=\"en\">"))
        head {
            meta charset="utf-8";
            meta name="viewport" content="width=device-width, initial-scale=1";
            meta http-equiv="Content-Security-Policy"
                content="default-src 'none'; style-src 'unsafe-inline'";
            title { "Your data" }
            style { (PreEscaped(STYLE)) }
        }
        (PreEscaped("<body><main>"))
        h1 { "Your data" }
        p {
            "This is a copy of our customer records about you, as of " (text(time, zone)) ". "
            "The mark *** replaces a detail of another person. The copy ends with a summary."
        }
        nav {
            ul {
                @for section in Section::LISTS {
                    li { a href={ "#" (section as u8) } { (titles(section).0) } }
                }
                li { a href="#summary" { "Summary" } }
            }
        }
    }
}

pub(super) fn heading(section: Section) -> Markup {
    let (title, about) = titles(section);
    html! { h2 id=(section as u8) { (title) } p { (about) } }
}

fn titles(section: Section) -> (&'static str, &'static str) {
    match section {
        Section::Profile => ("Your profile", "It is computed from your activity below."),
        Section::Interactions => ("Your activity", "Each record as it is stored, latest first."),
        Section::Sources => ("Where the data came from", "The systems that sent the records."),
        Section::Facts => ("Decisions by our staff", "They say which records belong to you."),
        Section::Transitions => ("Changes of customer groups", "When you entered or left one."),
        Section::Accesses => ("Uses of your data", "The recorded requests about you."),
    }
}

pub(super) fn item(section: Section, json: &str, zone: &Zone) -> Result<Markup> {
    let mut members: Members<'_> = from_str(json)?;
    if section == Section::Profile {
        return profile(members, zone);
    }
    let title = ["event", "type", "name", "segment", "action"];
    let title = title.into_iter().find_map(|name| members.remove(name));
    let parts = title.into_iter().chain(members.remove("time"));
    Ok(html! {
        article {
            h3 {
                @for (number, part) in parts.enumerate() {
                    @if number > 0 { ", " } (value(part, zone, false)?)
                }
            }
            (list(members, zone, false)?)
        }
    })
}

pub(super) fn end(summary: &SubjectSummaryBody) -> Markup {
    html! {
        h2 #summary { "Summary" }
        p { "Records of activity in this copy: " (summary.interactions) "." }
        @if summary.inferred_left_out > 0 { p { "Left out: " (summary.inferred_left_out) "." } }
        @for omission in &summary.omissions { p { (omission) } }
        (PreEscaped("</main></body></html>\n"))
    }
}

fn profile(mut members: Members<'_>, zone: &Zone) -> Result<Markup> {
    let identifiers: Vec<IdentifierBody> =
        from_str(members.remove("identifiers").map_or("[]", RawValue::get))?;
    Ok(html! {
        article {
            h3 { "How we recognise you" }
            dl {
                @for one in &identifiers {
                    div { dt { (words(&one.namespace)) } dd { (text(&one.value, zone)) } }
                }
            }
        }
        @for (name, title) in PROFILE {
            @if let Some(member) = members.remove(name).filter(|one| !is_empty(one)) {
                article { h3 { (title) } (value(member, zone, SENT.contains(&name))?) }
            }
        }
        article { h3 { "Technical details" } (list(members, zone, false)?) }
    })
}

fn list(members: Members<'_>, zone: &Zone, is_sent: bool) -> Result<Markup> {
    let mut members = Vec::from_iter(members);
    members.sort_by_key(|(name, _)| LEADING.iter().take_while(|first| **first != name).count());
    Ok(html! {
        dl {
            @for (name, member) in members.iter().filter(|(_, one)| is_sent || !is_empty(one)) {
                div {
                    dt { bdi { @if is_sent { (name) } @else { (words(name)) } } }
                    dd { (value(member, zone, is_sent || SENT.contains(&name.as_str()))?) }
                }
            }
        }
    })
}

fn value(json: &RawValue, zone: &Zone, is_sent: bool) -> Result<Markup> {
    let raw = json.get();
    Ok(match raw.chars().next() {
        _ if is_empty(json) => html! { "none" },
        Some('{') => list(from_str(raw)?, zone, is_sent)?,
        Some('[') => {
            let items: Vec<&RawValue> = from_str(raw)?;
            html! { ul { @for item in items { li { (value(item, zone, is_sent)?) } } } }
        }
        Some('"') if is_sent => html! { bdi { (from_str::<String>(raw)?) } },
        Some('"') => text(&from_str::<String>(raw)?, zone),
        Some('t') => html! { "yes" },
        Some('f') => html! { "no" },
        _ => html! { (raw) },
    })
}

fn is_empty(json: &RawValue) -> bool {
    ["{}", "[]", "null"].contains(&json.get())
}

fn text(text: &str, zone: &Zone) -> Markup {
    match text.parse::<jiff::Timestamp>() {
        Ok(time) => {
            let local = time.to_zoned_datetime(zone.rules());
            html! { time datetime=(text) { (local.strftime("%-d %B %Y, %H:%M:%S %Z")) } }
        }
        Err(_) => html! { bdi { (text) } },
    }
}

/// A name such as `messageId` or `user_id`, in words. A code such as `EUR` stays.
fn words(name: &str) -> String {
    let mut words = String::new();
    for c in name.chars() {
        match c {
            _ if words.is_empty() => words.push(c.to_ascii_uppercase()),
            '_' => words.push(' '),
            'A'..='Z' if words.ends_with(char::is_lowercase) => {
                words.extend([' ', c.to_ascii_lowercase()]);
            }
            _ => words.push(c),
        }
    }
    words
}
