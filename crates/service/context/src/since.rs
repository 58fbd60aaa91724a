//! The changes of the facts since an earlier context.
//!
//! The time of a fact does not show that it is new: messages arrive late, merges add old facts, and
//! facts end. The position of a context therefore has a digest of each section.
//!
//! | facts of a section up to the time of the position | the next context has |
//! |---|---|
//! | have the same digest | the later facts |
//! | have another digest | the whole section, marked as a replacement |

use std::collections::BTreeSet;
use std::str::FromStr;

use acquaint_api::context::ContextPosition;
use jiff::Timestamp;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::facts::Fact;
use crate::section::Section;

/// The start of the changes.
pub(crate) enum Since {
    /// An earlier context.
    Position(ContextPosition),
    /// A time in milliseconds since 1970.
    Time(u64),
}

impl FromStr for Since {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let position = text.parse().ok().map(Self::Position);
        position.or_else(|| milliseconds(text).map(Self::Time)).ok_or(
            "invalid `since`: expected `asOf` of a context, or a time such as 2026-01-31T12:00:00Z",
        )
    }
}

impl Since {
    /// Keeps the changes and the first fact, which names the customer. Returns the sections that
    /// replace the earlier ones.
    pub(crate) fn keep_changes(&self, facts: &mut Vec<Fact>) -> BTreeSet<Section> {
        let (latest_ms, replaced) = match self {
            Self::Time(time) => (*time, BTreeSet::new()),
            Self::Position(earlier) => {
                let now = position(facts.iter().filter(|fact| time(fact) <= earlier.latest_ms));
                let differs = |section: &Section| {
                    now.digests[section.index()]
                        != *earlier.digests.get(section.index()).unwrap_or(&0)
                };
                (earlier.latest_ms, Section::ALL.into_iter().filter(differs).collect())
            }
        };
        let mut is_first = true;
        facts.retain(|fact| {
            std::mem::take(&mut is_first)
                || replaced.contains(&fact.section)
                || time(fact) > latest_ms
        });
        for section in &replaced {
            if !facts.iter().any(|fact| fact.section == *section) {
                facts.push(Fact::new(*section, "none"));
            }
        }
        replaced
    }
}

/// The position of a context with these facts, in any order.
pub(crate) fn position<'a>(facts: impl IntoIterator<Item = &'a Fact>) -> ContextPosition {
    let mut position = ContextPosition { latest_ms: 0, digests: vec![0; Section::ALL.len()] };
    for fact in facts {
        let time = time(fact);
        position.latest_ms = position.latest_ms.max(time);
        let digest = &mut position.digests[fact.section.index()];
        *digest = digest.wrapping_add(xxh3_64_with_seed(fact.text.as_bytes(), time) as u32);
    }
    position
}

/// The time of a fact. 0 if it has none.
fn time(fact: &Fact) -> u64 {
    fact.time.as_deref().and_then(milliseconds).unwrap_or(0)
}

fn milliseconds(time: &str) -> Option<u64> {
    Some(u64::try_from(time.parse::<Timestamp>().ok()?.as_millisecond()).unwrap_or(0))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn an_earlier_context_and_its_changes_give_the_present_one(
            drawn in prop::collection::vec((0..Section::ALL.len(), 0..9, 0..8), 0..30),
        ) {
            let name = Fact::new(Section::Customer, "Ada");
            let (mut before, mut after) = (vec![name.clone()], vec![name.clone()]);
            for (number, (section, day, fate)) in drawn.into_iter().enumerate() {
                let time = (day > 0).then(|| format!("2026-01-0{day}T00:00:00Z"));
                let fact = Fact { time, ..Fact::new(Section::ALL[section], number.to_string()) };
                before.extend((fate != 0).then(|| fact.clone()));
                after.extend((fate != 1).then_some(fact));
            }
            let since: Since = position(&before).to_string().parse().unwrap();
            let mut unchanged = before.clone();
            prop_assert!(since.keep_changes(&mut unchanged).is_empty());
            prop_assert_eq!(unchanged, [name]);

            let mut changes = after.clone();
            let replaced = since.keep_changes(&mut changes);
            before.retain(|fact| !replaced.contains(&fact.section));
            before.extend(changes.into_iter().filter(|fact| fact.text != "none"));
            let texts = |facts: Vec<Fact>| -> BTreeSet<_> {
                facts.into_iter().map(|fact| fact.text).collect()
            };
            prop_assert_eq!(texts(before), texts(after));
        }
    }
}
