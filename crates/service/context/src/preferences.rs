//! The preferences in force in a situation.

use std::cmp::Reverse;
use std::mem;

use acquaint_api::profiles::PreferenceBody;
use acquaint_profile::rollup::folded_name;

/// Whether two texts are spellings of one topic, scope or purpose.
pub fn is_same_name(a: &str, b: &str) -> bool {
    folded_name(a) == folded_name(b)
}

/// The preferences that apply in the given scopes, narrowest scope first, with the best one of each
/// topic.
///
/// - A stated preference comes before an inferred one, then that of the narrower scope, then the
///   newer one. A preference without a scope applies everywhere, and is the widest.
/// - All values of a topic with several values apply, if they have the scope of the best one.
/// - Without any scopes, only preferences without one apply.
pub fn effective(preferences: &[PreferenceBody], scopes: &[&str]) -> Vec<PreferenceBody> {
    let width = |preference: &PreferenceBody| match &preference.scope {
        None => Some(scopes.len()),
        Some(own) => scopes.iter().position(|scope| is_same_name(scope, own)),
    };
    let applying = preferences.iter().filter_map(|preference| {
        let rank = (!preference.stated, width(preference)?);
        Some((rank, preference))
    });
    let mut applying: Vec<_> = applying.collect();
    applying.sort_by_key(|&(rank, one)| (folded_name(&one.topic), rank, Reverse(&one.time)));
    let mut effective = Vec::new();
    for topic in applying.chunk_by(|(_, a), (_, b)| is_same_name(&a.topic, &b.topic)) {
        let mut has_single = false;
        for (_, preference) in topic.iter().filter(|((_, width), _)| *width == topic[0].0.1) {
            if preference.several || !mem::replace(&mut has_single, true) {
                effective.push((*preference).clone());
            }
        }
    }
    effective
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `topic/scope=value`, with a `?` if it is inferred and a `+` if there can be several.
    fn preference(text: &str, day: usize) -> PreferenceBody {
        let (key, value) = text.split_once('=').unwrap_or_default();
        let (topic, scope) = key.split_once('/').unwrap_or((key, ""));
        PreferenceBody {
            topic: topic.to_owned(),
            value: value.trim_end_matches(['?', '+']).into(),
            stated: !value.contains('?'),
            several: value.contains('+'),
            scope: (!scope.is_empty()).then(|| scope.to_owned()),
            confidence: None,
            expires_at: None,
            source: "shop".to_owned(),
            time: format!("2026-01-{day:02}T00:00:00Z"),
            claimed: None,
        }
    }

    #[test]
    fn stated_before_inferred_before_narrow_before_new() {
        let check = |texts: &str, scopes: &[&str], expected: &str| {
            let all: Vec<_> =
                (1..).zip(texts.split(' ')).map(|(day, text)| preference(text, day)).collect();
            let found: Vec<_> = effective(&all, scopes)
                .iter()
                .map(|one| one.value.as_str().unwrap_or_default().to_owned())
                .collect();
            assert_eq!(found.join(" "), expected, "{texts} {scopes:?}");
        };
        check("size=m size/shoes=42", &[], "m");
        check("size=m size/shoes=42", &["shoes"], "42");
        check("size=m size/shoes=42 size/acme=43", &["acme", "shoes"], "43");
        check("size=m size/shoes=42?", &["shoes"], "m");
        check("size=m? size=l?", &[], "l");
        check("hobby=camping+ hobby=hiking+ size=m", &[], "hiking camping m");
        check("hobby=camping+ hobby=hiking?+", &[], "camping hiking");
    }
}
