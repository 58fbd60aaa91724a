//! Link rules and refusals as short phrases.

use acquaint_identity::{Explanation, KeyId, LinkRule, PersonName, Rank, Reason, Rules, Stopped};

/// The rule that accepted a link.
pub(super) fn rule(rule: LinkRule) -> String {
    match rule {
        LinkRule::MustLink(_) => "must-link fact".to_owned(),
        LinkRule::Alias => "alias from a server".to_owned(),
        LinkRule::SeenTogether { tier } => format!("seen together, tier {tier}"),
        LinkRule::SameAsset { layer } => format!("seen with the same asset, layer {layer}"),
        LinkRule::Owned => "owner and asset".to_owned(),
    }
}

/// The reason that keeps two vertices in different profiles.
pub(super) fn why_not(
    explanation: &Explanation,
    rules: &Rules,
    name: impl Fn(KeyId) -> String,
) -> String {
    match explanation {
        Explanation::Refused(refused) => match refused.first() {
            Some(first) => reason(&first.reason, rules, name),
            None => "a link was refused".to_owned(),
        },
        Explanation::Stopped(stopped, _) => stop(stopped, rules, name),
        Explanation::Pending => "the surrounding graph is too large to explain".to_owned(),
        Explanation::NoPath | Explanation::Unknown(_) => "no links connect them".to_owned(),
        Explanation::SameVertex(_) | Explanation::Linked { .. } => {
            "they are still linked, apart from the rest of the profile".to_owned()
        }
    }
}

fn reason(reason: &Reason, rules: &Rules, name: impl Fn(KeyId) -> String) -> String {
    let namespace = |rank| namespace(rules, rank);
    match reason {
        Reason::NeverLink(_) => "never-link fact".to_owned(),
        Reason::Overruled(_) => "overruled by a later fact".to_owned(),
        Reason::Exclusive(rank) => {
            format!("exclusive: a person has one {}", namespace(rank.0))
        }
        Reason::FirstNames(a, b) => {
            let [a, b] = [a, b].map(|name| PersonName::readable(name));
            format!("first names differ: {a}, {b}")
        }
        Reason::LastNames(a, b) => {
            let [a, b] = [a, b].map(|name| PersonName::readable(name));
            format!("last names differ: {a}, {b}")
        }
        Reason::BirthDates(a, b) => format!("birth dates differ: {a}, {b}"),
        Reason::Uncorroborated => "uncorroborated: only a shared identifier links them".to_owned(),
        Reason::NamespaceLimit(rank, limit) => {
            format!("limit: a profile has at most {limit} of {}", namespace(rank.0))
        }
        Reason::Size(limit) => format!("size: a profile has at most {limit} personal identifiers"),
        Reason::SharedMailbox => "shared mailbox: several people use it".to_owned(),
        Reason::Dominated(login) => format!("dominated: the mailbox belongs to {}", name(*login)),
        Reason::PublicSource => {
            "public source: only a public key links what a server described".to_owned()
        }
        Reason::ForAnother => "for another: the login gave it for someone else".to_owned(),
        Reason::Replaced => "replaced: the login replaced the address on its only day".to_owned(),
        Reason::Staff => "staff login: it entered a customer's identifier".to_owned(),
    }
}

fn stop(stopped: &Stopped, rules: &Rules, name: impl Fn(KeyId) -> String) -> String {
    match stopped {
        Stopped::Blocked(vertex) => format!("blocked: {}", name(*vertex)),
        Stopped::Shared(vertex) => format!("shared: several people use {}", name(*vertex)),
        Stopped::ByDay { vertex, .. } => {
            format!("by day: {} belongs to them on some days only", name(*vertex))
        }
        Stopped::Hub { vertex, rank, neighbours, cap } => format!(
            "hub: {} was seen with {neighbours} of {}, at most {cap} may link",
            name(*vertex),
            namespace(rules, rank.0)
        ),
    }
}

fn namespace(rules: &Rules, rank: u8) -> &str {
    &rules.namespace(Rank(rank)).name
}
