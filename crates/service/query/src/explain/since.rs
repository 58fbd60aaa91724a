//! The time from which on a link holds, and the message that made it.
//!
//! - A write stores nothing for this. Identity names the earliest evidence of the link, and the
//!   message is the first one of that evidence.
//! - A link by a fact holds since the fact.

use acquaint_api::profiles::{SinceBody, UnknownMessage};
use acquaint_customer_view::{ReadContext, first_message};
use acquaint_error::Error;
use acquaint_identity::{
    Beginning, FactId, KeyId, LinkRule, Origin, Reader, RowKey, RowValue, Statement, Step,
};
use acquaint_profile::{Flags, Interaction, Sequence, Timestamp};

/// The beginning of a link, and whether only claims make it.
pub(super) fn of_link(context: &ReadContext<'_>, step: &Step) -> Result<(SinceBody, bool), Error> {
    if let LinkRule::MustLink(fact) = step.rule {
        return Ok((of_fact(context, fact)?, false));
    }
    let origin = context.resolve(|resolver| resolver.origin(step.from, step.to))?;
    let since = match earliest(context, &origin)? {
        Some(message) => {
            let mut since = of_message(context, &message);
            since.or_earlier |= origin.ways.iter().flatten().any(|beginning| beginning.is_cut);
            since
        }
        // A safeguard keeps the owner of an asset after the removal of the messages that showed it.
        None if step.seen.days == 0 && origin.ways.is_empty() => unknown(UnknownMessage::Erased),
        None => unknown(UnknownMessage::Limit),
    };
    Ok((since, origin.is_claimed))
}

/// The earliest stored message of a link, as far as the caller may see it.
pub fn of_message(context: &ReadContext<'_>, message: &Interaction) -> SinceBody {
    let disclosed = context.disclosed_apart();
    if !disclosed.shows(message) {
        return unknown(UnknownMessage::Withheld);
    }
    let time = Some(message.time.to_string());
    // Retention keeps the latest of equal statements, so this need not be the first one.
    if message.flags.contains(Flags::REDUCED) {
        return SinceBody { time, or_earlier: true, ..unknown(UnknownMessage::Expired) };
    }
    let retention = context.workspace.retention.as_ref();
    SinceBody {
        time,
        received: Some(message.received.to_string()),
        message_id: Some(disclosed.message_id(message.message_id.as_str()).into_owned()),
        source: Some(message.source.clone()),
        or_earlier: retention
            .is_some_and(|row| row.interactions_days.or(row.orders_days).is_some()),
        unknown: None,
    }
}

/// Whether both ends of a link were first seen in the message that links them. Such a link has
/// joined nothing that was known before.
pub fn is_from_the_start(context: &ReadContext<'_>, step: &Step) -> Result<bool, Error> {
    let first = |a: KeyId, b: KeyId| {
        let message = earliest(context, &context.resolve(|resolver| resolver.origin(a, b))?)?;
        Ok::<_, Error>(message.map(|one| (one.time, one.message_id)))
    };
    let Some(of_link) = first(step.from, step.to)? else { return Ok(false) };
    for end in [step.from, step.to] {
        if first(end, end)?.as_ref() != Some(&of_link) {
            return Ok(false);
        }
    }
    Ok(true)
}

fn of_fact(context: &ReadContext<'_>, id: FactId) -> Result<SinceBody, Error> {
    let Some(RowValue::Fact(row)) = context.rows().get(&RowKey::Fact { fact: id })? else {
        return Err(Error::Inconsistent("a link refers to a missing fact".into()));
    };
    let time = Some(Timestamp(row.fact.at_ms).to_string());
    Ok(match row.fact.statement {
        // A safeguard has taken the place of the messages, which were older than it is.
        Statement::Safeguard(_) => {
            SinceBody { time, or_earlier: true, ..unknown(UnknownMessage::Erased) }
        }
        _ => SinceBody { time, ..SinceBody::default() },
    })
}

fn unknown(reason: UnknownMessage) -> SinceBody {
    SinceBody { unknown: Some(reason), ..SinceBody::default() }
}

/// The message that completed the earliest way between the ends of a link.
fn earliest(context: &ReadContext<'_>, origin: &Origin) -> Result<Option<Interaction>, Error> {
    let mut completing = Vec::new();
    for way in &origin.ways {
        let firsts = way.iter().map(|beginning| first_of(context, beginning));
        let firsts: Option<Vec<Interaction>> = firsts.collect::<Result<_, _>>()?;
        completing.extend(firsts.into_iter().flatten().max_by_key(place));
    }
    Ok(completing.into_iter().min_by_key(place))
}

fn first_of(
    context: &ReadContext<'_>,
    beginning: &Beginning,
) -> Result<Option<Interaction>, Error> {
    let mut firsts = Vec::new();
    for evidence in &beginning.evidence {
        firsts.extend(first_message(context, evidence, beginning.day)?);
    }
    Ok(firsts.into_iter().min_by_key(place))
}

/// The place of a message in time.
fn place(message: &Interaction) -> (Timestamp, Sequence) {
    (message.time, message.sequence)
}
