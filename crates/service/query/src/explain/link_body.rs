//! Response bodies of accepted and refused links: the rule, the days, the sources, and
//! contradicting values.

use acquaint_api::profiles::{LinkBody, RefusalBody, Section, WithheldBody, WithheldReason};
use acquaint_customer_view::{ReadContext, sample_message_ids};
use acquaint_error::Error;
use acquaint_identity::{
    Contradiction, Day, DayRange, FactId, KeyId, LinkRule, PersonName, Reader, Reason, Refused,
    RowKey, RowValue, Sighting, Step, Stopped,
};
use acquaint_profile::Timestamp;

use super::since;
use crate::render;

/// Sample messages of one link.
const SAMPLES_GIVEN_MAX: usize = 5;
/// Ranges of days that a sentence names.
const STRETCHES_NAMED_MAX: usize = 3;

/// Whether links show data of a section.
pub(crate) fn in_links(section: Section) -> bool {
    matches!(section, Section::Identifiers | Section::Traits)
}

/// The refused links of a customer, under a purpose that needs a consent. They show data of other
/// customers, whose consent is unknown.
pub(crate) fn refusals_withheld() -> WithheldBody {
    WithheldBody { field: "refusals".to_owned(), reason: WithheldReason::Consent }
}

/// An accepted link.
pub fn accepted(context: &ReadContext<'_>, step: &Step, weakest: bool) -> Result<LinkBody, Error> {
    // The last links of a large graph must have their times too. Its size bounds their number.
    let (since, claimed) = context.apart(|| since::of_link(context, step))?;
    let seen = Seen::of(context, &step.seen)?;
    let fact = match step.rule {
        LinkRule::MustLink(fact) => Some(fact.to_string()),
        _ => None,
    };
    Ok(LinkBody {
        a: context.name(step.from)?,
        b: context.name(step.to)?,
        rule: rule(step.rule),
        days: step.seen.days.into(),
        first_day: seen.first_day,
        last_day: seen.last_day,
        sources: seen.sources,
        sample_message_ids: seen.sample_message_ids,
        through: seen.through,
        fact,
        weakest,
        since,
        claimed,
    })
}

/// The name of a rule in the API.
pub fn rule(rule: LinkRule) -> String {
    match rule {
        LinkRule::MustLink(_) => "must_link".into(),
        LinkRule::Alias => "alias".into(),
        LinkRule::SeenTogether { tier } => format!("seen_together_tier_{tier}"),
        LinkRule::SameAsset { layer } => format!("same_asset_layer_{layer}"),
        LinkRule::Owned => "owned".into(),
    }
}

/// A refused link.
pub fn refused(context: &ReadContext<'_>, refused: &Refused) -> Result<RefusalBody, Error> {
    let seen = Seen::of(context, &refused.seen)?;
    let values = match &refused.contradiction {
        Some(Contradiction::Vertices(a, b)) => Some([context.name(*a)?, context.name(*b)?]),
        Some(Contradiction::Values(a, b)) => Some([a, b].map(|value| PersonName::readable(value))),
        None => None,
    };
    let (rule, detail) = reason(context, refused, values.as_ref(), &seen)?;
    let fact = match refused.reason {
        Reason::NeverLink(fact) | Reason::Overruled(fact) => Some(fact.to_string()),
        _ => None,
    };
    Ok(RefusalBody {
        a: context.name(refused.from)?,
        b: context.name(refused.to)?,
        rule: rule.into(),
        detail,
        values,
        days: refused.seen.days.into(),
        first_day: seen.first_day,
        last_day: seen.last_day,
        sources: seen.sources,
        sample_message_ids: seen.sample_message_ids,
        through: seen.through,
        fact,
    })
}

/// The reason why two identifiers are separate although no link was tried.
pub(crate) fn stopped(
    context: &ReadContext<'_>,
    stopped: &Stopped,
    seen: &Sighting,
    (from, to): (KeyId, KeyId),
) -> Result<RefusalBody, Error> {
    let name = context.name(stopped.vertex())?;
    let (rule, detail) = match stopped {
        Stopped::Blocked(_) => ("blocked", format!("{name} is blocked")),
        Stopped::Shared(_) => ("shared", format!("{name} is shared by several people")),
        Stopped::ByDay { vertex, days } => {
            let person = context.name(if *vertex == from { to } else { from })?;
            let days = stretches(days);
            (
                "by_day",
                format!("{name} is shared by several people, and belongs to {person} only {days}"),
            )
        }
        Stopped::Hub { rank, neighbours, cap, .. } => {
            let namespace = context.namespace(rank.0);
            (
                "hub",
                format!(
                    "{name} occurs with {neighbours} values of {namespace}, and the limit for a link is {cap}"
                ),
            )
        }
    };
    let days = seen.days.into();
    let seen = Seen::of(context, seen)?;
    Ok(RefusalBody {
        a: context.name(from)?,
        b: context.name(to)?,
        rule: rule.into(),
        detail,
        values: None,
        days,
        first_day: seen.first_day,
        last_day: seen.last_day,
        sources: seen.sources,
        sample_message_ids: seen.sample_message_ids,
        through: seen.through,
        fact: None,
    })
}

/// A sighting as text.
struct Seen {
    first_day: Option<String>,
    last_day: Option<String>,
    sources: Vec<String>,
    sample_message_ids: Vec<String>,
    through: Option<String>,
}

impl Seen {
    fn of(context: &ReadContext<'_>, seen: &Sighting) -> Result<Self, Error> {
        let through = seen.through.map(|vertex| context.name(vertex)).transpose()?;
        Ok(Self {
            first_day: seen.first.map(date),
            last_day: seen.last.map(date),
            sources: seen.sources.iter().map(|source| source.0.clone()).collect(),
            sample_message_ids: sample_message_ids(
                context,
                &seen.strands,
                &seen.sources,
                SAMPLES_GIVEN_MAX,
            )?,
            through,
        })
    }
}

fn reason(
    context: &ReadContext<'_>,
    refused: &Refused,
    values: Option<&[String; 2]>,
    seen: &Seen,
) -> Result<(&'static str, String), Error> {
    let between = |what: &str| match values {
        Some([a, b]) => format!("{what}, {a} and {b}"),
        None => what.to_owned(),
    };
    Ok(match &refused.reason {
        Reason::NeverLink(fact) => {
            ("never_link", stated(context, *fact, "that they are different people")?)
        }
        Reason::Overruled(fact) => {
            ("overruled", stated(context, *fact, "later that they are different people")?)
        }
        Reason::Exclusive(rank) => {
            let namespace = context.namespace(rank.0);
            let what = format!("both have a {namespace}, and a person has only one");
            ("exclusive", between(&what))
        }
        Reason::FirstNames(..) => ("first_names", between("they have different first names")),
        Reason::LastNames(..) => ("last_names", between("they have different last names")),
        Reason::BirthDates(..) => ("birth_dates", between("they have different birth dates")),
        Reason::Uncorroborated => {
            let what = match &seen.through {
                Some(shared) => format!("only {shared}, which several people share,"),
                None => "only a shared identifier".into(),
            };
            let detail = format!(
                "both are known customers, and {what} links them; their names, addresses and \
                 birth dates do not show that they are one person"
            );
            ("uncorroborated", detail)
        }
        Reason::NamespaceLimit(rank, limit) => {
            let namespace = context.namespace(rank.0);
            (
                "namespace_limit",
                format!("together they would have more than {limit} values of {namespace}"),
            )
        }
        Reason::Size(limit) => {
            ("size", format!("together they would have more than {limit} identifiers"))
        }
        Reason::SharedMailbox => ("shared_mailbox", between("several people share the mailbox")),
        Reason::Dominated(login) => {
            let name = context.name(*login)?;
            ("dominated", format!("the mailbox belongs mostly to {name}"))
        }
        Reason::PublicSource => (
            "public_source",
            "servers described one of them, and only a public key says that they belong together"
                .into(),
        ),
        Reason::ForAnother => {
            ("for_another", "the holder of the login gave the identifier for another person".into())
        }
        Reason::Replaced => (
            "replaced",
            "the login gave the address on one day only, and replaced it on that day".into(),
        ),
        Reason::Staff => (
            "staff",
            "the login belongs to staff, and the other identifier to a customer whom they served"
                .into(),
        ),
    })
}

/// The author, the day and the reason of a fact.
fn stated(context: &ReadContext<'_>, id: FactId, what: &str) -> Result<String, Error> {
    let Some(RowValue::Fact(row)) = context.rows().get(&RowKey::Fact { fact: id })? else {
        return Err(Error::Inconsistent("a refusal refers to a missing fact".into()));
    };
    let disclosed = context.disclosed_fact(&row.fact)?;
    let (author, reason) = (disclosed.text(&row.fact.author), disclosed.text(&row.fact.reason));
    let day = render::date(Timestamp(row.fact.at_ms).day());
    Ok(format!("{author} stated on {day} {what}: {reason}"))
}

/// `on 2026-02-01 and from 2026-02-03 to 2026-02-05`.
fn stretches(days: &[DayRange]) -> String {
    let stretch = |range: &DayRange| match (range.first, range.last) {
        (first, last) if first == last => format!("on {}", date(first)),
        (Day(0), last) => format!("until {}", date(last)),
        (first, Day(u32::MAX)) => format!("from {} on", date(first)),
        (first, last) => format!("from {} to {}", date(first), date(last)),
    };
    let mut named: Vec<String> = days.iter().take(STRETCHES_NAMED_MAX).map(stretch).collect();
    if days.len() > STRETCHES_NAMED_MAX {
        named.push("on other days".into());
    }
    match named.split_last() {
        Some((last, first)) if !first.is_empty() => format!("{} and {last}", first.join(", ")),
        _ => named.concat(),
    }
}

fn date(day: Day) -> String {
    render::date(acquaint_profile::Day(day.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stretches_of_days_read_like_a_sentence() {
        let ranges = |ends: &[(u32, u32)]| -> Vec<DayRange> {
            let range =
                |(first, last): &(u32, u32)| DayRange { first: Day(*first), last: Day(*last) };
            ends.iter().map(range).collect()
        };
        for (days, expected) in [
            (ranges(&[(1, 1)]), "on 1970-01-02"),
            (ranges(&[(1, 1), (3, 5)]), "on 1970-01-02 and from 1970-01-04 to 1970-01-06"),
            (ranges(&[(0, 9)]), "until 1970-01-10"),
            (ranges(&[(9, u32::MAX)]), "from 1970-01-10 on"),
            (
                ranges(&[(1, 1), (3, 3), (5, 5), (7, 7)]),
                "on 1970-01-02, on 1970-01-04, on 1970-01-06 and on other days",
            ),
        ] {
            assert_eq!(stretches(&days), expected);
        }
    }
}
