//! The texts for links, identifiers and counts.

use acquaint_api::profiles::{GraphNodeBody, LinkBody, RefusalBody, Share};
use acquaint_profile::readable::grouped;

use crate::Wording;

/// The maximum number of sources and messages in a tooltip.
const NAMED_MAX: usize = 5;

/// Formats a count: `1 day`, `2 days`.
pub(crate) fn counted(count: u64, one: &str, many: &str) -> String {
    format!("{} {}", grouped(count), if count == 1 { one } else { many })
}

/// The name of an identifier of this namespace, in singular and plural.
pub fn nouns(namespace: &str) -> (&str, &str) {
    match namespace {
        "user_id" => ("login", "logins"),
        "email" => ("email address", "email addresses"),
        "social" => ("social profile", "social profiles"),
        "phone" => ("phone", "phones"),
        "loyalty_id" => ("card", "cards"),
        "device_id" => ("device", "devices"),
        "advertising_id" => ("advertising id", "advertising ids"),
        "anonymous_id" => ("browser", "browsers"),
        "vendor_id" => ("vendor id", "vendor ids"),
        other => (other, other),
    }
}

/// The name that stands beside a value.
pub fn short_noun(namespace: &str) -> &str {
    let (singular, _) = nouns(namespace);
    if namespace.contains('_') { singular } else { namespace }
}

/// The heading of a layer.
pub(crate) fn heading(layer: u8) -> &'static str {
    match layer {
        0 => "The person",
        1 => "Phones and cards",
        2 => "Devices",
        3 => "Browsers",
        _ => "Other identifiers",
    }
}

/// The rule of a link in words.
pub(crate) fn rule(link: &LinkBody, share: Share) -> String {
    if link.rule.starts_with("seen_together_tier_") {
        return "seen together".into();
    }
    match link.rule.as_str() {
        "must_link" => "linked by an operator".into(),
        "alias" => "alias from a server".into(),
        "owned" if share == Share::Days => "owned on some days".into(),
        "owned" => "owned".into(),
        "same_asset_layer_0" => "same vendor id".into(),
        "same_asset_layer_1" => "same phone or card".into(),
        "same_asset_layer_2" => "same device".into(),
        "same_asset_layer_3" => "same browser".into(),
        other => other.into(),
    }
}

/// The second line in a box: kind, rule, days.
pub(crate) fn label(node: &GraphNodeBody, link: Option<&LinkBody>, wording: Wording) -> String {
    let mut parts = vec![short_noun(&node.namespace).to_owned()];
    if let Some(link) = link {
        parts.push(wording.rule(link, node.share));
        if link.days > 0 {
            parts.push(counted(link.days, "day", "days"));
        }
    }
    match (node.share, link) {
        (Share::Days, None) => parts.push("owned on some days".into()),
        (Share::Strands, _) => parts.push("owned in part".into()),
        _ => {}
    }
    parts.join(" · ")
}

/// The tooltip of a link.
pub(crate) fn tooltip(link: &LinkBody, share: Share, wording: Wording) -> String {
    let (a, b) = (wording.key(&link.a), wording.key(&link.b));
    let mut text = format!("{a} = {b}: {}", wording.rule(link, share));
    if let Some(tier) = link.rule.strip_prefix("seen_together_").filter(|_| wording.is_exact()) {
        text.push_str(&format!(" ({})", tier.replace('_', " ")));
    }
    if let Some(through) = &link.through {
        text.push_str(&format!(", through {}", wording.key(through)));
    }
    text.push_str(&seen(link.days, &link.first_day, &link.last_day, wording));
    let messages = if wording.is_exact() { link.sample_message_ids.as_slice() } else { &[] };
    for (word, names) in [("by", link.sources.as_slice()), ("in", messages)] {
        if !names.is_empty() {
            let names = names.iter().take(NAMED_MAX).cloned().collect::<Vec<_>>();
            text.push_str(&format!("; {word} {}", names.join(", ")));
        }
    }
    if link.weakest {
        text.push_str("; the weakest link");
    }
    text
}

/// The tooltip of a refused link.
pub(crate) fn refusal(refusal: &RefusalBody, wording: Wording) -> String {
    let days = seen(refusal.days, &refusal.first_day, &refusal.last_day, wording);
    let (a, b) = (wording.key(&refusal.a), wording.key(&refusal.b));
    format!("{a} ≠ {b}: refused, {}{days}", wording.text(&refusal.detail))
}

fn seen(days: u64, first: &Option<String>, last: &Option<String>, wording: Wording) -> String {
    let mut text = match days {
        0 => return String::new(),
        days => format!("; {}", counted(days, "day", "days")),
    };
    match (first, last) {
        (Some(first), Some(last)) if first != last => {
            text.push_str(&format!(" from {} to {}", wording.text(first), wording.text(last)));
        }
        (Some(day), _) => text.push_str(&format!(", {}", wording.text(day))),
        _ => {}
    }
    text
}
