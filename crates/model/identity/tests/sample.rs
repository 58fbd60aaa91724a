//! The omnichannel sample as evidence. The canonical forms are simplified; the crate `profile` has
//! the real ones.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;
use std::path::{Path, PathBuf};

use acquaint_identity::{
    Day, Evidence, EvidenceIdentifier, IdentifierId, KeyId, Matching, MatchingFunction,
    MatchingKey, Moment, NameFields, NameRules, Rank, Rules, Source, StrandId, Trust, ValueId,
};
use serde_json::Value;

/// Precedes the number of a replica in a canonical value.
pub(crate) const REPLICA: char = '#';

/// The directory of the sample, if one is named.
pub(crate) fn directory() -> Option<PathBuf> {
    std::env::var_os("ACQUAINT_TEST_OMNICHANNEL").map(PathBuf::from)
}

/// The messages, in order of arrival.
pub(crate) fn messages(directory: &Path) -> Vec<Evidence> {
    read(directory, "events.ndjson")
        .lines()
        .filter_map(|line| message(&serde_json::from_str(line).ok()?))
        .collect()
}

/// The built-in namespaces.
const NAMESPACES: [(&str, bool); 8] = [
    ("user_id", true),
    ("email", false),
    ("social", false),
    ("phone", false),
    ("loyalty_id", false),
    ("device_id", false),
    ("advertising_id", false),
    ("anonymous_id", false),
];

/// Reads a compressed file of the sample.
fn read(directory: &Path, name: &str) -> String {
    let mut text = String::new();
    let packed = std::fs::File::open(directory.join(format!("{name}.gz"))).unwrap();
    flate2::read::GzDecoder::new(packed).read_to_string(&mut text).unwrap();
    text
}

/// The evidence of a message, if it has identifiers.
pub(crate) fn message(json: &Value) -> Option<Evidence> {
    let text = |path: &str| json.pointer(path).and_then(Value::as_str);
    let mut identifiers: BTreeMap<IdentifierId, EvidenceIdentifier> = BTreeMap::new();
    let mut add = |name: &str, raw: &str| {
        if let Some(identifier) = identifier(name, raw) {
            identifiers.insert(identifier.id, identifier);
        }
    };
    let mut given = |name: &str, path: &str| text(path).map(|raw| add(name, raw));
    given("user_id", "/userId");
    given("anonymous_id", "/anonymousId");
    given("anonymous_id", "/previousId");
    given("email", "/traits/email");
    given("phone", "/traits/phone");
    given("device_id", "/context/device/id");
    if json.pointer("/context/device/adTrackingEnabled") != Some(&Value::Bool(false)) {
        given("advertising_id", "/context/device/advertisingId");
    }
    for external in
        json.pointer("/context/externalIds").and_then(Value::as_array).into_iter().flatten()
    {
        add(external["type"].as_str()?, external["id"].as_str()?);
    }
    let mut identifiers: Vec<EvidenceIdentifier> = identifiers.into_values().collect();
    identifiers.sort_by_key(|identifier| (identifier.rank, identifier.id));
    let anchor = identifiers.first()?.id;
    let strand: String = identifiers
        .iter()
        .map(|identifier| format!("{}/{}\n", identifier.rank.0, identifier.canonical))
        .collect();
    let from_mail = text("/context/channel") == Some("email");
    let strand = if from_mail { format!("{strand}mail") } else { strand };
    text("/messageId")?;
    let days = BTreeSet::from([day(text("/timestamp")?)]);
    let one_of = |paths: [&str; 2]| paths.into_iter().find_map(text);
    let names = NameRules::standard();
    let name = names.read(&NameFields {
        first: one_of(["/traits/firstName", "/context/traits/firstName"]),
        last: one_of(["/traits/lastName", "/context/traits/lastName"]),
        full: None,
    });
    let date = one_of(["/traits/birthday", "/context/traits/birthday"]);
    let date = date.filter(|date| names.is_birth_date(date));
    Some(Evidence {
        strand: StrandId(ValueId::of(&strand).0),
        source: Source(text("/context/library/name").unwrap_or("unknown").to_owned()),
        revision: 0,
        trust: trust(text("/context/library/name")),
        anchor,
        identifiers,
        alias: text("/type") == Some("alias"),
        from_mail,
        first_names: name
            .map(|name| (name.as_str().to_owned(), days.clone()))
            .into_iter()
            .collect(),
        birth_dates: date.map(|date| (date.to_owned(), days.clone())).into_iter().collect(),
        identified_at: (text("/userId").and(text("/traits/email").or(text("/traits/phone"))))
            .and(text("/timestamp"))
            .map(moment),
        days,
    })
}

/// The trust class of a library. The pages have a public key.
fn trust(library: Option<&str>) -> Trust {
    match library {
        Some("analytics-node") => Trust::Server,
        _ => Trust::Public,
    }
}

/// An identifier of a built-in namespace, unless its value is empty.
pub(crate) fn identifier(name: &str, raw: &str) -> Option<EvidenceIdentifier> {
    let rank = NAMESPACES.iter().position(|(known, _)| *known == name)?;
    let canonical = match name {
        "user_id" | "social" => raw.trim().to_owned(),
        "phone" => raw.chars().filter(char::is_ascii_digit).collect(),
        _ => raw.trim().to_lowercase(),
    };
    if ["", "0", "-1", "null", "undefined", "none", "nan", "00000000-0000-0000-0000-000000000000"]
        .contains(&canonical.as_str())
    {
        return None;
    }
    Some(EvidenceIdentifier {
        id: IdentifierId(ValueId::of(&format!("id {name}:{canonical}")).0),
        rank: Rank(u8::try_from(rank).ok()?),
        canonical,
    })
}

/// The standard rules with the matching keys of the sample.
pub(crate) fn rules() -> Rules {
    Rules { matching: MatchingFunction::new(SampleKeys), ..Rules::standard(&NAMESPACES) }
}

struct SampleKeys;

impl Matching for SampleKeys {
    fn key_of(&self, rank: Rank, canonical: &str) -> MatchingKey {
        let (name, _) = NAMESPACES[usize::from(rank.0)];
        let (canonical, replica) = canonical.split_once(REPLICA).unwrap_or((canonical, ""));
        let value = match name {
            "phone" => format!("+1{}", &canonical[canonical.len().saturating_sub(10)..]),
            "email" => mailbox(canonical),
            _ => canonical.to_lowercase(),
        };
        let value = value + replica;
        MatchingKey { vertex: KeyId(ValueId::of(&format!("{name}:{value}")).0), value }
    }
}

fn mailbox(address: &str) -> String {
    let Some((user, domain)) = address.split_once('@') else {
        return address.to_owned();
    };
    let user = user.split('+').next().unwrap_or(user);
    match domain {
        "gmail.com" | "googlemail.com" => format!("{}@gmail.com", user.replace('.', "")),
        _ => format!("{user}@{domain}"),
    }
}

/// A place in time that sorts as an RFC 3339 time in UTC with milliseconds does.
fn moment(time: &str) -> Moment {
    Moment(time.chars().filter(char::is_ascii_digit).collect::<String>().parse().unwrap(), 0)
}

/// The day of an RFC 3339 time in UTC.
fn day(time: &str) -> Day {
    let number = |range: std::ops::Range<usize>| time[range].parse::<i64>().unwrap();
    let (mut year, month, day) = (number(0..4), number(5..7), number(8..10));
    // Count years from March, so that the leap day is the last of its year.
    year -= i64::from(month <= 2);
    let days_before = (153 * ((month + 9) % 12) + 2) / 5 + day - 1;
    let days = 365 * year + year / 4 - year / 100 + year / 400 + days_before - 719_468;
    Day(u32::try_from(days).unwrap())
}
