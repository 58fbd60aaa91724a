//! The mapping of CSV columns to members of a message.
//!
//! - A target is a member of the tracking API (`userId`, `event`, `timestamp`, …), a path below
//!   `traits`, `properties` or `context`, or `id.<namespace>` for an identifier of any namespace.
//!   `:number`, `:bool`, `:date`, `:time` and `:json` set its type.
//! - A column with the name of a target needs no mapping. Every other column needs one, or `-` to
//!   leave it out, so that a misspelt name loses no data.
//! - An empty cell is an absent member.
//! - Two columns with one target are both read if a customer can have several such values.
//!   Otherwise the mapping is an error.

use csv::StringRecord;

use super::column_names::numbered;
use super::columns::Columns;
use super::csv_target::{EXPECTED, Target};
use super::formats::Formats;
use crate::error::Error;
use crate::tables::kept_rows;
use crate::values::Dates;

/// The value `left=right` of a flag.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    left: String,
    right: String,
}

impl Assignment {
    /// `COLUMN=TARGET`, split at the last `=`: the name of a column may contain one.
    pub fn of_column(text: &str) -> Result<Self, String> {
        Self::of(text.rsplit_once('='), text)
    }

    /// `TARGET=VALUE`, split at the first `=`.
    pub fn of_constant(text: &str) -> Result<Self, String> {
        Self::of(text.split_once('='), text)
    }

    /// A column with its target, or the target of a constant with its value.
    pub fn new(column: &str, target: &str) -> Self {
        Self { left: column.to_owned(), right: target.to_owned() }
    }

    /// The name of the column.
    pub fn column(&self) -> &str {
        &self.left
    }

    /// The target of the column.
    pub fn target(&self) -> &str {
        &self.right
    }

    fn of(parts: Option<(&str, &str)>, text: &str) -> Result<Self, String> {
        let (left, right) =
            parts.ok_or_else(|| format!("invalid value `{text}`: expected an ="))?;
        Ok(Self { left: left.trim().to_owned(), right: right.trim().to_owned() })
    }
}

/// The mapping that the flags define.
#[derive(Default)]
pub(crate) struct Mapping<'a> {
    pub(crate) map: &'a [Assignment],
    pub(crate) constants: &'a [Assignment],
    pub(crate) formats: Formats,
}

impl Mapping<'_> {
    /// The target that `--map` gives to a column.
    pub(crate) fn target_of(&self, name: &str) -> Option<&str> {
        self.map.iter().find(|assignment| assignment.left == name).map(Assignment::target)
    }

    /// Whether no flag has a mapping.
    pub(crate) fn is_empty(&self) -> bool {
        self.map.is_empty() && self.constants.is_empty() && self.formats == Formats::default()
    }

    /// Applies the mapping to a header.
    pub(crate) fn columns(&self, header: &StringRecord) -> Result<Columns, Error> {
        let mut names: Vec<&str> = header.iter().map(str::trim).collect();
        // Spreadsheets add empty columns at the end.
        while names.last().is_some_and(|name| name.is_empty()) {
            names.pop();
        }
        let keys = numbered(&names);
        self.check_names(&keys)?;
        self.formats.check_names(&keys)?;
        let mut targets = Vec::new();
        let mut unmapped = Vec::new();
        for (name, key) in names.iter().zip(&keys) {
            targets.push(match self.target_of(key).or(self.target_of(name)) {
                Some("-") => None,
                Some(target) => Some(parse(&format!("--map {name}"), target)?),
                None if kept_rows::COLUMNS.contains(name) => None,
                None => {
                    let target = name.parse().ok();
                    unmapped.extend(target.is_none().then(|| format!("`{name}`")));
                    target
                }
            });
        }
        if !unmapped.is_empty() {
            return Err(Error::Invalid(format!(
                "no --map for {}: expected {EXPECTED}; --auto proposes targets",
                unmapped.join(", ")
            )));
        }
        let constants = self.constants.iter().map(|assignment| {
            let target = parse(&format!("--constant {}", assignment.left), &assignment.left)?;
            Ok((target, assignment.right.clone()))
        });
        let constants: Vec<(Target, String)> = constants.collect::<Result<_, Error>>()?;
        self.check_targets(&names, &targets, &constants)?;
        let has = |root| {
            let mut all = targets.iter().flatten().chain(constants.iter().map(|one| &one.0));
            all.any(|target| target.is_at(&[root]))
        };
        let (is_events, is_orders) = (has("event"), has("item") || has("order"));
        if is_orders && !is_events {
            let message = "item.<name> and order.<name> need an event: is --constant \
                           'event=Order Completed' missing?";
            return Err(Error::Invalid(message.to_owned()));
        }
        for (root, event) in [
            ("ticket", "Ticket Opened"),
            ("subscription", "Subscription Started"),
            ("mailing", "Email Sent"),
            ("chat", "Chat Message"),
        ] {
            if has(root) && !is_events {
                let message =
                    format!("{root}.<name> needs an event: is --constant 'event={event}' missing?");
                return Err(Error::Invalid(message));
            }
        }
        if has("account") && (is_events || !has("groupId")) {
            let message = "account.<name> needs a table of contacts with a column for groupId";
            return Err(Error::Invalid(message.to_owned()));
        }
        let formats = self.formats.clone();
        Ok(Columns {
            targets,
            constants,
            formats,
            names: keys,
            is_events,
            is_orders,
            keeps_spaces: false,
        })
    }

    fn check_names(&self, names: &[String]) -> Result<(), Error> {
        for (index, assignment) in self.map.iter().enumerate() {
            let column = &assignment.left;
            if !names.contains(column) {
                let names = names.join(", ");
                let message = format!("--map: unknown column `{column}`: expected {names}");
                return Err(Error::Invalid(message));
            }
            if self.map[..index].iter().any(|other| other.left == *column) {
                return Err(Error::Invalid(format!("--map: column `{column}` has two targets")));
            }
        }
        Ok(())
    }

    /// Refuses targets of which one value would replace the other.
    fn check_targets(
        &self,
        names: &[&str],
        targets: &[Option<Target>],
        constants: &[(Target, String)],
    ) -> Result<(), Error> {
        let columns = (1..).zip(names).zip(targets).filter_map(|((number, name), target)| {
            Some((format!("column {number} `{name}`"), target.as_ref()?, false))
        });
        let constants = self.constants.iter().zip(constants).map(|(assignment, (target, _))| {
            (format!("--constant {}", assignment.left), target, true)
        });
        let all: Vec<(String, &Target, bool)> = columns.chain(constants).collect();
        for (index, (name, target, _)) in all.iter().enumerate() {
            let excluded = all[index + 1..].iter().find(|(_, other, is_constant)| {
                target.excludes(other) || (*is_constant && target.equals(other))
            });
            if let Some((other, ..)) = excluded {
                // A flag would apply to both of two columns with one name.
                let same_name = name.split_once('`').is_some_and(|(_, name)| other.ends_with(name));
                let advice = match same_name {
                    true => "map the second as NAME#2, or rename one of the columns in the file",
                    false => "map one of them to another target, or to - to leave it out",
                };
                return Err(Error::Invalid(format!(
                    "{name} and {other} have the same target, and a message has one value there: \
                     {advice}"
                )));
            }
        }
        let has_number = all.iter().any(|(_, target, _)| target.is_number());
        if self.formats.decimal.is_some() && !has_number {
            let message = "--decimal applies to targets with :number, for example \
                           \"Total=properties.revenue:number\"";
            return Err(Error::Invalid(message.to_owned()));
        }
        let has_date = all.iter().any(|(_, target, _)| target.is_date());
        if self.formats.dates != Dates::default() && !has_date {
            let message = "--timezone and --date-order apply to `timestamp` and to targets with \
                           :date or :time, for example \"Born=traits.birthday:date\"";
            return Err(Error::Invalid(message.to_owned()));
        }
        Ok(())
    }
}

fn parse(origin: &str, text: &str) -> Result<Target, Error> {
    text.parse().map_err(|message| Error::Invalid(format!("{origin}: {message}")))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::{Map, Value, json};

    use super::*;

    impl Columns {
        fn message(&self, record: &StringRecord) -> Result<Map<String, Value>, String> {
            Ok(self.draft(record)?.message)
        }
    }

    fn columns(header: &[&str], map: &[&str], constants: &[&str]) -> Result<Columns, String> {
        let map: Vec<Assignment> =
            map.iter().map(|flag| Assignment::of_column(flag).unwrap()).collect();
        let constants: Vec<Assignment> =
            constants.iter().map(|flag| Assignment::of_constant(flag).unwrap()).collect();
        Mapping { map: &map, constants: &constants, ..Mapping::default() }
            .columns(&StringRecord::from(header.to_vec()))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn rows_become_messages() {
        let columns = columns(
            &["No", "Mail", "Total", "timestamp", "Card", "Extra", "Vip"],
            &[
                "No=userId",
                "Mail=traits.email",
                "Total=properties.revenue:number",
                "Card=id.loyalty_id",
                "Extra=-",
                "Vip=traits.status.vip:bool",
            ],
            &["event=Order Completed", "channel=pos", "properties.currency=EUR"],
        )
        .unwrap();
        let row = ["42", "a@example.com", "12.50", "2025-01-01T00:00:00Z", "", "x", "yes"];
        let message = columns.message(&StringRecord::from(row.to_vec())).unwrap();
        let expected = json!({
            "type": "track", "event": "Order Completed", "userId": "42", "timestamp": "2025-01-01T00:00:00Z",
            "traits": { "email": "a@example.com", "status": { "vip": true } },
            "properties": { "currency": "EUR", "revenue": 12.5 },
            "context": { "channel": "pos" },
        });
        assert_eq!(Value::Object(message), expected);
    }

    #[test]
    fn equal_signs_belong_to_columns_and_values() {
        let columns = columns(&["a=b"], &["a=b=userId"], &["properties.url=/?q=1"]).unwrap();
        let message = columns.message(&StringRecord::from(vec!["7"])).unwrap();
        assert_eq!(message["userId"], "7");
        assert_eq!(message["properties"]["url"], "/?q=1");
        assert!(Assignment::of_column("a").is_err());
    }

    #[test]
    fn identifiers_of_any_namespace_are_external_ids() {
        let columns = columns(&["id.loyalty_id", "id.crm_id"], &[], &[]).unwrap();
        let message = columns.message(&StringRecord::from(vec!["1", "2"])).unwrap();
        let ids = message["context"]["externalIds"].as_array().unwrap();
        assert_eq!(ids.len(), 2);
        assert_eq!(ids[1]["type"], "crm_id");
        assert_eq!(message["type"], "identify");
    }

    #[test]
    fn a_column_without_a_target_is_an_error() {
        let refused = |header: &[&str], map: &[&str], expected: &str| {
            let message = columns(header, map, &[]).unwrap_err();
            assert!(message.contains(expected), "{message}");
        };
        refused(&["Mail"], &[], "no --map for `Mail`: expected type, event");
        refused(&["Mail", "userId", "Tel"], &[], "no --map for `Mail`, `Tel`: expected");
        refused(&["Mail"], &["Mial=traits.email"], "unknown column `Mial`: expected Mail");
        refused(&["Mail"], &["Mail=email"], "--map Mail: unknown target `email`");
        refused(&["Mail"], &["Mail=traits.email:mail"], "unknown type `mail`");
        refused(&["Mail"], &["Mail=traits."], "unknown target `traits.`");
    }

    #[test]
    fn an_invalid_cell_is_reported_with_the_reason() {
        let columns =
            columns(&["a", "b"], &["a=properties.a:number", "b=properties.b:bool"], &[]).unwrap();
        let message = |row: [&str; 2]| columns.message(&StringRecord::from(row.to_vec()));
        assert!(message(["1,5", ""]).unwrap_err().contains("invalid number `1,5`"));
        assert!(message(["", "maybe"]).unwrap_err().contains("invalid bool `maybe`"));
        assert_eq!(message(["", ""]).unwrap(), *json!({ "type": "identify" }).as_object().unwrap());
    }

    #[test]
    fn two_columns_with_one_target_are_both_read() {
        let ids_of = |header: &[&str], map: &[&str], row: &[&str]| {
            let columns = columns(header, map, &[]).unwrap();
            let message = columns.message(&StringRecord::from(row.to_vec())).unwrap();
            let mut values: Vec<String> = ["email", "phone"]
                .iter()
                .filter_map(|member| Some(message.get("traits")?.get(*member)?.to_string()))
                .collect();
            let more = message.get("context").map(|context| context["externalIds"].clone());
            for id in more.iter().flat_map(|ids| ids.as_array().unwrap()) {
                values.push(format!("{}:{}", id["type"].as_str().unwrap(), id["id"]));
            }
            values.join(" ")
        };
        let phones = ["Home=traits.phone", "Work=traits.phone"];
        for (header, map, row, expected) in [
            (["Home", "Work"], phones.as_slice(), ["1", "2"], r#""1" phone:"2""#),
            (["Home", "Work"], &phones, ["", "2"], r#""2""#),
            (["Home", "Work"], &phones, ["1", ""], r#""1""#),
            (["Home", "Work"], &phones, ["1", "1"], r#""1""#),
            (["traits.email", "traits.email"], &[], ["a@b.c", "d@e.f"], r#""a@b.c" email:"d@e.f""#),
            (["Tel", "Tel"], &["Tel=traits.phone"], ["1", "2"], r#""1" phone:"2""#),
            (["traits.email", "id.email"], &[], ["a@b.c", "d@e.f"], r#""a@b.c" email:"d@e.f""#),
            (["id.crm_id", "id.crm_id"], &[], ["1", "2"], r#"crm_id:"1" crm_id:"2""#),
            (["id.crm_id", "id.crm_id"], &[], ["1", "1"], r#"crm_id:"1""#),
            (["x", "x"], &["x=-"], ["1", "2"], ""),
        ] {
            assert_eq!(ids_of(&header, map, &row), expected, "{header:?} {row:?}");
        }
    }

    #[test]
    fn a_value_that_would_be_replaced_is_refused() {
        for (header, map, constants, expected) in [
            (["userId", "userId"], [].as_slice(), [].as_slice(), "column 1 `userId` and column 2"),
            (["userId", "No"], &["No=userId"], &[], "column 1 `userId` and column 2 `No`"),
            (["userId", "id.user_id"], &[], &[], "same target"),
            (["traits.city", "Town"], &["Town=traits.city"], &[], "same target"),
            (["traits.a", "traits.a.b"], &[], &[], "same target"),
            (["traits.a.b", "traits.a"], &[], &[], "same target"),
            (["channel", "context.channel"], &[], &[], "same target"),
            (["traits.n:number", "traits.n"], &[], &[], "same target"),
            (["event", "userId"], &[], &["event=x"], "column 1 `event` and --constant event"),
            (["traits.email", "userId"], &[], &["traits.email=a@b.c"], "--constant traits.email"),
            (["event", "userId"], &[], &["type=track", "type=page"], "--constant type and"),
            (["event", "No"], &["No=userId", "No=traits.no"], &[], "`No` has two targets"),
        ] {
            let message = columns(&header, map, constants).unwrap_err();
            assert!(message.contains(expected), "{header:?}: {message}");
        }
        assert!(columns(&["traits.city", "traits.city2"], &[], &[]).is_ok());
        let equal = columns(&["Town", "Town"], &["Town=traits.city"], &[]).unwrap_err();
        assert!(equal.ends_with("rename one of the columns in the file"), "{equal}");
    }

    #[test]
    fn rows_of_another_length_are_errors() {
        let columns = columns(&["userId", "traits.city", "", " "], &[], &[]).unwrap();
        for (row, valid) in [
            (["u", "Oslo"].as_slice(), true),
            (&["u", "Oslo", "", ""], true),
            (&["u", "Oslo", "", "", "", ""], true),
            (&["u"], false),
            (&["u", "Oslo", "x"], false),
        ] {
            assert_eq!(
                columns.message(&StringRecord::from(row.to_vec())).is_ok(),
                valid,
                "{row:?}"
            );
        }
    }
}
