//! The events of a customer, and its first and last message as metadata.

use std::collections::BTreeMap;

use acquaint_access::Disclosed;
use acquaint_api::ProfileKey;
use acquaint_customer_view::{
    EventNames, ReadContext, TimelineOptions, check_page, event_name, profile_id, timeline,
};
use acquaint_error::Error;
use acquaint_profile::{Interaction, Kind, Timestamp};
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
    let options = options(asked)?;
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

fn options(asked: &Parameters) -> Result<TimelineOptions, Error> {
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
        from: time("start", &asked.start)?,
        to: time("end", &asked.end)?,
        limit: asked.limit(PAGE_DEFAULT, PAGE_MAX)?,
        page: page.transpose()?,
        ..TimelineOptions::default()
    };
    check_page(options.page, timeline::question(&options)).map_err(|_| other_cursor())?;
    Ok(options)
}

/// A date or a time of ISO 8601. Without an offset it is in UTC.
fn time(name: &str, text: &str) -> Result<Option<Timestamp>, Error> {
    // An unencoded `+` has become a space.
    let forms = [text.replace(' ', "+"), text.into(), format!("{text}Z"), format!("{text}T00:00Z")];
    match forms.iter().find_map(|form| Timestamp::parse_rfc3339(form).ok()) {
        None if !text.is_empty() => Err(invalid(name, "2026-01-31 or 2026-01-31T12:00:00Z")),
        time => Ok(time),
    }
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
