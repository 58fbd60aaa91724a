//! The time of an interaction.
//!
//! - `timestamp` is used unchanged, unless `sentAt` shows that the sender's clock is wrong. The
//!   difference to our clock is then added to the time, with a flag.
//! - A `sentAt` up to [`LATENCY_MS_MAX`] before the receipt is latency and changes nothing, so a
//!   stalled request keeps its place. No latency explains one after the receipt, so a fast clock
//!   has only the tolerance [`SKEW_MS_MAX`]. So has an opt-out that is reported as it is made.
//! - The [`QUEUEING_LIBRARIES`] write `sentAt` once. For them an earlier one is a delay.
//! - `originalTimestamp` is the uncorrected time in Segment's format. If a message has both,
//!   `timestamp` is already corrected.
//! - A time later than receipt by more than [`SKEW_MS_MAX`] is replaced by the time of
//!   receipt, and the interaction gets a flag.
//! - A time without an offset is read in the zone of the workspace, with a flag. One that is not
//!   over there is ignored instead, and in UTC, the default, one that is not over in every zone.
//! - A text that states no time is ignored, with a flag. So is a time before [`TIME_MIN`]. A date
//!   that cannot be read [rejects](check_form) its message.
//! - Without any of them, the time is that of receipt. A retry has the time of its first attempt,
//!   unless it is an opt-out.
//! - A consent can have a day without a time. It has no zone either, so an opt-out counts when
//!   the day has ended everywhere. A grant counts at its start in the workspace, and is doubtful.
//! - A consent is never later than its receipt. A grant whose time is guessed, corrected or in the
//!   future gets a flag, and lifts no opt-out.

use acquaint_api::tracking::Message;
use acquaint_profile::reading::Aliases;
use acquaint_profile::{Flags, Timestamp, Zone};

use super::consents::{Consents, is_imported, is_undated};
use super::time_text::{LocalTime, TIME_MIN, is_unknown_form, microseconds_of, readable};

/// The longest delay between `sentAt` and the receipt that shows no slow clock.
const LATENCY_MS_MAX: i64 = 5 * 60 * 1_000;
/// The error of a clock that is ignored: synchronized clocks differ by less.
const SKEW_MS_MAX: i64 = 2_000;

/// The libraries that write `sentAt` when they close a batch, and keep it while they are offline.
const QUEUEING_LIBRARIES: [&str; 3] = ["analytics-swift", "analytics-kotlin", "analytics-csharp"];

/// The time from the start of a day in UTC to its last millisecond in the last zone, UTC−12.
const DAY_END_MS: i64 = 36 * 3_600_000 - 1;

/// The time of an interaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Resolved {
    pub(crate) time: Timestamp,
    /// The digits of the sender's time below a millisecond. `None` if it is that of the receipt.
    pub(crate) microseconds: Option<u16>,
    /// The flags of the corrections.
    pub(crate) flags: Flags,
}

/// The time of a message that was received at `received`, `retry_ms` after its first attempt.
pub(crate) fn resolve(
    message: &Message,
    received: Timestamp,
    retry_ms: u32,
    aliases: &Aliases,
    zone: &Zone,
) -> Resolved {
    let consents = Consents::of(message, aliases);
    if let Some(resolved) = consent_on_day(message, &consents, received, zone) {
        return resolved;
    }
    if let Some(resolved) = past_without_offset(message, &consents, received, zone) {
        return resolved;
    }
    let mut flags = Flags::NONE;
    let mut read = |text: &Option<String>| {
        let time = readable(text.as_ref()?);
        if time.is_none() {
            flags |= Flags::TIME_DROPPED;
        }
        time
    };
    let sent = read(&message.sent_at);
    let mut given = read(&message.timestamp);
    let text = if given.is_some() { &message.timestamp } else { &message.original_timestamp };
    if consents.has_opt_out && !consents.has_grant {
        given = given.map(|given| given.max(opt_out_time(message, aliases).unwrap_or(given)));
    }
    let original = read(&message.original_timestamp);
    let stated = given.or(original);
    // Even an original time that cannot be read shows that the other one is corrected.
    let is_final = given.is_some() && message.original_timestamp.is_some();
    let delay = sent.map_or(0, |sent| received.0.saturating_sub(sent.0));
    let is_prompt = delay.saturating_abs() <= LATENCY_MS_MAX;
    // A clock that is a little slow would put an opt-out before the grant that it ends.
    let is_slow_opt_out = consents.are_live && consents.has_opt_out && delay > SKEW_MS_MAX;
    let is_clock_slow = (delay > LATENCY_MS_MAX || is_slow_opt_out) && !is_queued(message);
    let is_clock_fast = delay < -SKEW_MS_MAX;
    let mut time = stated.unwrap_or(received);
    let mut microseconds = stated.and(text.as_deref()).and_then(microseconds_of);
    if stated.is_some() && !is_final && (is_clock_slow || is_clock_fast) {
        time = Timestamp(time.0.saturating_add(delay));
        flags |= Flags::TIME_CORRECTED;
    }
    // An earlier time would only weaken an opt-out.
    if stated.is_none() && (consents.has_grant || !consents.has_opt_out) {
        time = Timestamp(time.0 - i64::from(retry_ms));
    }
    let is_future = time.0 > received.0.saturating_add(SKEW_MS_MAX);
    if is_future || time < TIME_MIN {
        flags |= if is_future { Flags::TIME_CLAMPED } else { Flags::TIME_DROPPED };
        time = received;
        microseconds = None;
    }
    let is_certain = match stated {
        Some(stated) => {
            let moved = original.map_or(0, |original| stated.0 - original.0);
            time == stated && moved <= LATENCY_MS_MAX && !is_clock_fast
        }
        None => consents.are_live && is_prompt && flags == Flags::NONE,
    };
    flags.set(Flags::TIME_DOUBTFUL, consents.has_grant && (!is_certain || is_undated(message)));
    let time = if consents.has_any() { time.min(received) } else { time };
    Resolved { time, microseconds, flags }
}

/// The last moment that the time of an imported row can mean, if its event is an opt-out.
fn opt_out_time(message: &Message, aliases: &Aliases) -> Option<Timestamp> {
    let time = readable(message.context.get(Message::OPT_OUT_TIME)?.as_str()?)?;
    aliases.is_opt_out(message.event.as_deref()?).then_some(time)
}

/// The time of a consent whose `timestamp` is a day such as `2026-01-31`.
fn consent_on_day(
    message: &Message,
    consents: &Consents,
    received: Timestamp,
    zone: &Zone,
) -> Option<Resolved> {
    let day = message.timestamp.as_ref().filter(|_| consents.has_any())?;
    let start = readable(&format!("{day}T00:00:00Z"))?;
    let end = Timestamp(start.0 + DAY_END_MS);
    let time = if consents.has_opt_out { end } else { zone.start(start.day()) };
    let flags = if consents.has_grant { Flags::TIME_DOUBTFUL } else { Flags::NONE };
    Some(Resolved { time: time.min(received), microseconds: Some(0), flags })
}

/// The texts that can give a message its time, the best first.
fn stated_texts(message: &Message) -> impl Iterator<Item = &str> {
    [&message.timestamp, &message.original_timestamp].into_iter().flatten().map(String::as_str)
}

/// The time of a message that has no offset, and is over. For any other, the receipt is nearer to
/// the truth.
fn past_without_offset(
    message: &Message,
    consents: &Consents,
    received: Timestamp,
    zone: &Zone,
) -> Option<Resolved> {
    if stated_texts(message).any(|text| readable(text).is_some()) {
        return None;
    }
    let local = stated_texts(message).find_map(|text| LocalTime::parse(text, zone))?;
    // The default zone says nothing about the sender's, and an opt-out must not count too early.
    let end = if zone.is_utc() || consents.has_opt_out { local.latest } else { local.end };
    if local.start < TIME_MIN || end >= received {
        return None;
    }
    let mut flags = Flags::TIME_CORRECTED;
    flags.set(Flags::TIME_DOUBTFUL, consents.has_grant);
    let time = if consents.has_opt_out { local.latest } else { local.start };
    Some(Resolved { time, microseconds: Some(0), flags })
}

/// Refuses a message whose date cannot be read: at its receipt, it would outrank newer messages.
/// An opt-out may do so, and is never refused.
pub(crate) fn check_form(message: &Message, aliases: &Aliases) -> Result<(), &'static str> {
    let is_unknown = stated_texts(message).next().is_some_and(is_unknown_form)
        && stated_texts(message).all(|text| readable(text).is_none());
    if is_unknown && !Consents::of(message, aliases).has_opt_out {
        return Err("cannot read the time: expected a form like 2025-01-31T12:00:00Z");
    }
    Ok(())
}

/// The age that a message states, before any correction. A late message and a slow clock look
/// the same.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SenderTime {
    /// The earliest of its times.
    pub(crate) earliest: Option<Timestamp>,
    /// Whether it can be of any age: a row of a list without a time, a message whose time cannot
    /// be read, or one that only follows up on something earlier.
    pub(crate) is_unknown: bool,
}

impl SenderTime {
    pub(crate) fn of(message: &Message) -> Self {
        if message.recorded.is_some() {
            return Self::default();
        }
        let given = || [&message.timestamp, &message.original_timestamp].into_iter().flatten();
        let stated = given().filter_map(|text| readable(text)).min();
        let sent = message.sent_at.as_deref().and_then(readable);
        Self {
            earliest: stated.into_iter().chain(sent).min(),
            is_unknown: stated.is_none() && (given().next().is_some() || is_imported(message))
                || message.context.get("followUp").is_some_and(|flag| *flag == true),
        }
    }
}

fn is_queued(message: &Message) -> bool {
    let name = message.context.get("library").and_then(|library| library["name"].as_str());
    name.is_some_and(|name| QUEUEING_LIBRARIES.iter().any(|one| one.eq_ignore_ascii_case(name)))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::{Value, json};

    use super::*;

    const RECEIVED: &str = "2026-01-31T12:00:00.000Z";

    fn resolved(members: &Value) -> Resolved {
        resolved_in(members, &Zone::default())
    }

    fn resolved_in(members: &Value, zone: &Zone) -> Resolved {
        let mut message = json!({"type": "page", "userId": "u"});
        for (name, value) in members.as_object().unwrap() {
            message[name] = value.clone();
        }
        let message = Message::from_json(message, None).unwrap();
        let received = Timestamp::parse_rfc3339(RECEIVED).unwrap();
        resolve(&message, received, 0, &Aliases::default(), zone)
    }

    fn check(members: Value, expected: &str, flags: Flags) {
        let resolved = resolved(&members);
        assert_eq!(resolved.time.to_string(), expected, "{members}");
        assert_eq!(resolved.flags, flags, "{members}");
    }

    #[test]
    fn times() {
        check(json!({}), RECEIVED, Flags::NONE);
        check(
            json!({"timestamp": "2025-06-01T10:00:00+02:00"}),
            "2025-06-01T08:00:00.000Z",
            Flags::NONE,
        );
        // A retry a minute later has the same time.
        check(
            json!({"timestamp": "2026-01-31T11:58:00Z", "sentAt": "2026-01-31T11:59:00Z"}),
            "2026-01-31T11:58:00.000Z",
            Flags::NONE,
        );
        // A clock that is one day slow.
        check(
            json!({"timestamp": "2026-01-30T11:59:50Z", "sentAt": "2026-01-30T12:00:00Z"}),
            "2026-01-31T11:59:50.000Z",
            Flags::TIME_CORRECTED,
        );
        check(
            json!({"originalTimestamp": "2026-02-01T11:59:50Z", "sentAt": "2026-02-01T12:00:00Z"}),
            "2026-01-31T11:59:50.000Z",
            Flags::TIME_CORRECTED,
        );
        // Both: the time is already corrected.
        check(
            json!({"timestamp": "2026-01-31T11:00:00Z", "originalTimestamp": "2026-01-30T11:00:00Z",
                "sentAt": "2026-01-30T11:00:01Z"}),
            "2026-01-31T11:00:00.000Z",
            Flags::NONE,
        );
        check(
            json!({"timestamp": "2026-01-31T12:00:02Z", "sentAt": "2026-01-31T12:00:02Z"}),
            "2026-01-31T12:00:02.000Z",
            Flags::NONE,
        );
    }

    #[test]
    fn a_clock_that_is_minutes_fast_gives_no_time_in_the_future() {
        let ahead = json!({"timestamp": "2026-01-31T12:02:50Z", "sentAt": "2026-01-31T12:03:00Z"});
        check(ahead, "2026-01-31T11:59:50.000Z", Flags::TIME_CORRECTED);
        check(json!({"timestamp": "2026-01-31T12:00:03Z"}), RECEIVED, Flags::TIME_CLAMPED);
    }

    #[test]
    fn the_digits_below_a_millisecond_are_kept() {
        for (members, expected) in [
            (json!({"timestamp": "2026-01-31T11:00:00Z"}), Some(0)),
            (json!({"timestamp": "2026-01-31T11:00:00.12+01:00"}), Some(0)),
            (json!({"timestamp": "2026-01-31T11:00:00.1234Z"}), Some(400)),
            (
                json!({"timestamp": "x", "originalTimestamp": "2026-01-31T11:00:00.000001Z"}),
                Some(1),
            ),
            (json!({"timestamp": "2026-01-31T11:00:00.123456789Z"}), Some(456)),
            (json!({"timestamp": "2026-01-31T13:00:00.123456Z"}), None),
            (json!({"originalTimestamp": "1.23456"}), None),
            (json!({"timestamp": "1769857200.123456"}), Some(456)),
            (json!({}), None),
        ] {
            assert_eq!(resolved(&members).microseconds, expected, "{members}");
        }
    }

    #[test]
    fn an_opt_out_with_only_a_day_counts_at_its_end_and_a_grant_at_its_start() {
        let on = |day: &str, granted: bool| {
            let consent = json!({"categoryPreferences": {"ads": granted}});
            json!({"timestamp": day, "context": {"consent": consent}})
        };
        check(on("2026-01-10", false), "2026-01-11T11:59:59.999Z", Flags::NONE);
        check(on("2026-01-31", false), RECEIVED, Flags::NONE);
        check(on("2026-01-10", true), "2026-01-10T00:00:00.000Z", Flags::TIME_DOUBTFUL);
    }

    #[test]
    fn only_an_opt_out_has_the_later_time_of_its_row() {
        let (start, end) = ("2026-01-10T00:00:00.000Z", "2026-01-10T23:59:59.999Z");
        for (event, expected) in [("Unsubscribed", end), ("Signed In", start)] {
            let context = json!({"optOutTimestamp": end});
            let row =
                json!({"type": "track", "event": event, "timestamp": start, "context": context});
            check(row, expected, Flags::NONE);
        }
    }

    #[test]
    fn a_time_without_an_offset_is_read_unless_it_can_be_the_present() {
        let at = |time: &str| json!({"timestamp": time});
        check(at("2024-03-01 12:00:00"), "2024-03-01T12:00:00.000Z", Flags::TIME_CORRECTED);
        check(at("2024-03-01"), "2024-03-01T00:00:00.000Z", Flags::TIME_CORRECTED);
        check(json!({"timestamp": 1_709_294_400_000_i64}), "2024-03-01T12:00:00.000Z", Flags::NONE);
        // It is 04:00 in Los Angeles.
        check(at("2026-01-31T04:00:00"), RECEIVED, Flags::TIME_DROPPED);
        let decided = |granted: bool| {
            let consent = json!({"categoryPreferences": {"ads": granted}});
            json!({"timestamp": "2024-03-01T10:00:00", "context": {"consent": consent}})
        };
        check(decided(false), "2024-03-01T22:00:00.000Z", Flags::TIME_CORRECTED);
        let doubtful = Flags::TIME_CORRECTED | Flags::TIME_DOUBTFUL;
        check(decided(true), "2024-03-01T10:00:00.000Z", doubtful);
    }

    #[test]
    fn a_time_without_an_offset_is_in_the_zone_of_the_workspace() {
        // At the receipt, it is 04:00 there.
        let zone = Zone::named("America/Los_Angeles").unwrap();
        for (time, granted, expected) in [
            ("2025-07-01", None, "2025-07-01T07:00:00.000Z"),
            ("2026-01-30", None, "2026-01-30T08:00:00.000Z"),
            ("2026-01-31 03:00:00", None, "2026-01-31T11:00:00.000Z"),
            ("2026-01-31 05:00:00", None, RECEIVED),
            ("2026-01-31", None, RECEIVED),
            ("2026-01-10", Some(true), "2026-01-10T08:00:00.000Z"),
            ("2026-01-10", Some(false), "2026-01-11T11:59:59.999Z"),
            ("2026-01-31 03:00:00", Some(false), RECEIVED),
        ] {
            let mut members = json!({"timestamp": time});
            if let Some(granted) = granted {
                members["context"] = json!({"consent": {"categoryPreferences": {"ads": granted}}});
            }
            assert_eq!(resolved_in(&members, &zone).time.to_string(), expected, "{members}");
        }
    }

    #[test]
    fn a_date_that_cannot_be_read_rejects_all_but_an_opt_out() {
        for (event, is_accepted) in [("Signed In", false), ("Unsubscribed", true)] {
            let text =
                json!({"type": "track", "userId": "u", "event": event, "timestamp": "01/02/2024"});
            let message = Message::from_json(text, None).unwrap();
            assert_eq!(check_form(&message, &Aliases::default()).is_ok(), is_accepted, "{event}");
        }
    }

    #[test]
    fn a_time_that_cannot_be_read_is_never_read_as_another() {
        for value in [
            json!("yesterday"),
            json!(0),
            json!("0"),
            json!(true),
            json!([]),
            json!({"seconds": 1_735_689_600}),
            json!("01/02/2025 10:00"),
            json!("2025-02-30T12:00:00Z"),
            json!("0000-00-00 00:00:00"),
            json!("0001-01-01T00:00:00Z"),
            json!("1899-12-30T00:00:00Z"),
            json!("1969-12-31T23:59:59Z"),
            json!("1970-01-01T00:00:00Z"),
            // `new Date(1735689600)`
            json!("1970-01-21T02:08:09.600Z"),
        ] {
            for name in ["timestamp", "originalTimestamp"] {
                let resolved = resolved(&json!({ name: value }));
                let expected = (RECEIVED.to_owned(), Flags::TIME_DROPPED);
                assert_eq!((resolved.time.to_string(), resolved.flags), expected, "{value}");
            }
            // The other members are read.
            let resolved = resolved(&json!({"sentAt": value, "timestamp": "2026-01-31T11:00:00Z"}));
            assert_eq!(resolved.time.to_string(), "2026-01-31T11:00:00.000Z", "{value}");
            assert_eq!(resolved.flags, Flags::TIME_DROPPED, "{value}");
        }
    }
}
