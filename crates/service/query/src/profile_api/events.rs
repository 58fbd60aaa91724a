//! The events of a customer, and its first and last message as metadata.

use std::collections::BTreeMap;

use acquaint_access::Disclosed;
use acquaint_api::ProfileKey;
use acquaint_customer_view::{
    EventNames, ReadContext, TimelineOptions, check_page, event_name, profile_id, timeline,
};
use acquaint_error::Error;
use acquaint_profile::{Interaction, Kind, Timestamp, Zone};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use serde_json::{Value, json};

use super::external_ids::{external_id, message_id};
use super::{Answer, Cursor, PAGE_MAX, Parameters, invalid, names, raw};
use crate::{parsed, render};

const PAGE_DEFAULT: usize = 10;

type Members = BTreeMap<String, Box<RawValue>>;

/// An event. It is read from a rendered interaction, whose values stay text.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct Event {
    #[serde(skip_serializing)]
    identifiers: Vec<String>,
    external_ids: Vec<Value>,
    context: Members,
    #[serde(rename = "type", skip_deserializing)]
    kind: String,
    #[serde(alias = "messageId")]
    message_id: String,
    #[serde(alias = "source")]
    source_id: String,
    #[serde(alias = "time")]
    timestamp: String,
    properties: Members,
    event: Option<String>,
    related: Value,
}

pub(super) fn page(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    asked: &Parameters,
) -> Result<Answer, Error> {
    let options = options(asked, context.workspace.zone())?;
    let view = context.profile(key)?;
    let (parts, disclosed) = (context.extent(&view)?, context.disclosed(&view)?);
    let (id, mut events) = (profile_id(view.canonical), Vec::new());
    let next = timeline::visit(context, &disclosed, &parts, &options, |interaction| {
        let json = raw(&event(&disclosed, interaction, &id)?)?;
        let bytes = json.get().len();
        events.push(json);
        Ok(bytes)
    })?;
    let cursor = Cursor::new(next.map(|next| next.to_string()), options.limit);
    let answer = Answer::new("data", &events, Some(cursor), disclosed.withheld(|_| false, true))?;
    Ok(answer.about(context, &view))
}

fn options(asked: &Parameters, zone: &Zone) -> Result<TimelineOptions, Error> {
    let other_cursor = || invalid("next", "the cursor of a page with the same filters");
    let page = (!asked.next.is_empty()).then(|| asked.next.parse().map_err(|_| other_cursor()));
    let options = TimelineOptions {
        events: Some(EventNames {
            included: names(&asked.include),
            excluded: names(&asked.exclude),
        }),
        is_earliest_first: match asked.sort.to_lowercase().as_str() {
            "asc" => true,
            "desc" | "" => false,
            _ => return Err(invalid("sort", "asc or desc")),
        },
        from: time("start", &asked.start, zone)?,
        to: time("end", &asked.end, zone)?,
        limit: asked.limit(PAGE_DEFAULT, PAGE_MAX)?,
        page: page.transpose()?,
        ..TimelineOptions::default()
    };
    check_page(options.page, timeline::question(&options)).map_err(|_| other_cursor())?;
    Ok(options)
}

/// A date or a time of ISO 8601. Without an offset it is in the zone of the workspace.
fn time(name: &str, text: &str, zone: &Zone) -> Result<Option<Timestamp>, Error> {
    let read = |forms: [String; 2]| forms.iter().find_map(|one| Timestamp::parse_rfc3339(one).ok());
    // An unencoded `+` has become a space.
    let exact = read([text.replace(' ', "+"), text.into()]);
    let local = || read([format!("{text}Z"), format!("{text}T00:00Z")]);
    match exact.or_else(|| local().map(|shown| instant(zone, shown))) {
        None if !text.is_empty() => Err(invalid(name, "2026-01-31 or 2026-01-31T12:00:00Z")),
        time => Ok(time),
    }
}

/// The instant at which the clocks of a zone show a time.
fn instant(zone: &Zone, shown: Timestamp) -> Timestamp {
    let with_offset_at = |at: Timestamp| Timestamp(shown.0 - (zone.on_the_clock(at).0 - at.0));
    // The clocks can have changed between the two instants.
    with_offset_at(with_offset_at(shown))
}

fn event(disclosed: &Disclosed<'_>, interaction: &Interaction, id: &str) -> Result<Event, Error> {
    let rendered = render::interaction(disclosed, interaction)?;
    let mut event: Event = parsed::body(rendered.get().as_bytes())?;
    if let Some(name) = event.event.as_ref().filter(|_| interaction.kind != Kind::Track) {
        event.properties.entry("name".to_owned()).or_insert(raw(name)?);
    }
    let ids = event.identifiers.iter().filter_map(|id| id.split_once(':'));
    let ids = ids.map(|(kind, value)| external_id(disclosed, kind, value, Some(interaction)));
    Ok(Event {
        external_ids: ids.collect(),
        kind: "track".to_owned(),
        event: event_name(disclosed, interaction).map(String::from),
        related: json!({"users": id}),
        ..event
    })
}

pub(super) fn metadata(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    _: &Parameters,
) -> Result<Answer, Error> {
    let view = context.profile(key)?;
    let (parts, disclosed) = (context.extent(&view)?, context.disclosed(&view)?);
    let end = |is_earliest_first| {
        let options = TimelineOptions { is_earliest_first, limit: 1, ..TimelineOptions::default() };
        let mut found = [None, None, None];
        let visited = timeline::visit(context, &disclosed, &parts, &options, |one| {
            found =
                [one.time.to_string(), message_id(&disclosed, one), one.source.clone()].map(Some);
            Ok(0)
        });
        visited.map(|_| found)
    };
    let [created, first_message, first_source] = end(true)?;
    let [updated, last_message, last_source] = end(false)?;
    let metadata = json!({
        "created_at": created, "first_message_id": first_message, "first_source_id": first_source,
        "updated_at": updated, "last_message_id": last_message, "last_source_id": last_source,
        "expires_at": null,
    });
    let mut answer = Answer::new("metadata", &metadata, None, disclosed.withheld(|_| false, true))?
        .about(context, &view);
    answer.content.insert("segment_id", raw(&profile_id(view.canonical))?);
    Ok(answer)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn a_time_without_an_offset_is_in_the_zone_of_the_workspace() {
        let zone = Zone::named("Europe/Berlin").unwrap();
        for (text, expected) in [
            ("2026-03-01", "2026-02-28T23:00:00Z"),
            ("2026-03-29T01:30:00", "2026-03-29T00:30:00Z"),
            ("2026-03-29T12:00:00", "2026-03-29T10:00:00Z"),
            ("2026-03-01T12:00:00Z", "2026-03-01T12:00:00Z"),
        ] {
            let expected = Timestamp::parse_rfc3339(expected).ok();
            assert_eq!(time("start", text, &zone).unwrap(), expected, "{text}");
        }
    }
}
