//! A condition as a sentence. The texts are not cleaned.

use acquaint_context::condition_text;
use serde_json::Value;

use super::{Aspect, Family, Line, Operand, Row, Type, UNITS, length_parts, measures};
use crate::view::{counted, name_text, terms, time_text};

/// The values of a list that a sentence names. It counts the others.
const LISTED_MAX: usize = 10;

/// A condition as "Customers who …".
pub(crate) fn sentence(when: &Value) -> String {
    format!("Customers {}.", Row::of(when, 0).clause())
}

/// The events of a computed trait: “Product Viewed” in the last 90 days.
pub(crate) fn selection(of: &Value) -> String {
    Row::of(of, 0).clause().trim_start_matches("who did ").to_owned()
}

/// The value that a single condition has found, unless it only repeats the result.
pub(crate) fn finding(leaf: &Value, value: &Value) -> Option<String> {
    let row = Row::of(leaf, 0);
    let counts = matches!(row.kind.family, Family::Event | Family::Count) && !row.has(Aspect::Sum);
    match value {
        Value::Bool(_) if row.compared() != Type::Any => None,
        Value::Number(_) if counts => value.as_u64().map(|count| counted(count, "time")),
        _ => Some(value_words(value)),
    }
}

/// A path such as `address.postalCode`.
pub(crate) fn path_words(path: &str) -> String {
    let of_survey = path.split_once('.').and_then(|(survey, part)| {
        let answer = measures::label(&format!("{survey}.class"))?.trim_start_matches("last ");
        Some(if part == "class" { answer.to_owned() } else { answer.replace("answer", part) })
    });
    of_survey.unwrap_or_else(|| Vec::from_iter(path.split('.').map(name_text)).join(" "))
}

/// A length such as `30d`.
pub(crate) fn length_words(length: &str) -> String {
    let (count, letter) = length_parts(length).unwrap_or_default();
    let unit = UNITS.iter().find(|(known, _)| *known == letter).map_or("seconds", |(_, unit)| unit);
    let count = count.parse().unwrap_or_default();
    let words = counted(count, unit.trim_end_matches('s'));
    let is_days = letter == "h" && count > 72 && count % 24 == 0;
    if is_days { format!("{words} ({} days)", count / 24) } else { words }
}

fn value_words(value: &Value) -> String {
    match value {
        Value::String(text) => time_text(text).unwrap_or_else(|| format!("“{text}”")),
        Value::Bool(flag) => if *flag { "yes" } else { "no" }.to_owned(),
        Value::Array(items) => {
            let listed = Vec::from_iter(items.iter().take(LISTED_MAX).map(value_words)).join(", ");
            match items.len().saturating_sub(LISTED_MAX) {
                0 => listed,
                others => format!("{listed} and {others} more"),
            }
        }
        Value::Object(members) => value_words(&members.values().cloned().collect()),
        Value::Number(number) => number.to_string(),
        Value::Null => "none".to_owned(),
    }
}

impl Row {
    /// The row as a clause that begins with "who" or "whose".
    fn clause(&self) -> String {
        let name = path_words(&self.subject);
        let subject = &self.subject;
        if let Some(holds) = self.answer() {
            let not = if holds { "" } else { "not " };
            let statement = match self.kind.id {
                "consent" => format!("have consented to {name}"),
                "in_segment" => format!("are in the segment “{name}”"),
                "seen" => "were seen".to_owned(),
                _ => measures::label(subject).unwrap_or_default().to_owned(),
            };
            let others = self.lines.iter().filter(|line| line.aspect != Aspect::Comparison);
            let period = String::from_iter(others.map(|line| line.phrase(self, false)));
            return format!("who {}{period}", statement.replacen(' ', &format!(" {not}"), 1));
        }
        let is_compound = [Aspect::Sum, Aspect::Then, Aspect::ThenNot].map(|one| self.has(one));
        let beginning = match self.kind.id {
            _ if self.kind.family == Family::Group => return self.group_clause(),
            "json" => {
                let when = subject.parse().unwrap_or_default();
                return format!("who meet the condition {}", condition_text(&when));
            }
            "did_not" if is_compound.contains(&true) => {
                return format!("who are not among those (who did “{subject}”{})", self.phrases());
            }
            "did" => format!("who did “{subject}”"),
            "did_not" => format!("who did not do “{subject}”"),
            "first_did" => format!("who first did “{subject}”"),
            "last_did" => format!("who last did “{subject}”"),
            "channel" => format!("who visited by {}", terms::channel(subject)),
            "emotion" => format!("who showed the emotion “{subject}”"),
            "measure" => format!("whose {}", measures::label(subject).unwrap_or(&name)),
            "preference" => format!("whose preference on {name}"),
            "group" => format!("whose account’s {name}"),
            "stage" => "whose stage".to_owned(),
            "active_days" => "whose number of days with a visit".to_owned(),
            _ => format!("whose {name}"),
        };
        beginning + &self.phrases()
    }

    /// The required value of a row that asks yes or no.
    fn answer(&self) -> Option<bool> {
        let mut tests = self.lines.iter().filter_map(|line| line.test);
        let only = tests.next().filter(|test| test.field == "is" && tests.next().is_none())?;
        match only.operand {
            Operand::Fixed(answer) if self.compared() == Type::Flag => Some(answer),
            _ => None,
        }
    }

    fn group_clause(&self) -> String {
        let clauses = self.rows.iter().map(|row| match row.kind.family {
            Family::Group if !row.kind.is_negated() => format!("({})", row.clause()),
            _ => row.clause(),
        });
        let word = if self.kind.joins_all() { ", and " } else { ", or " };
        let joined = Vec::from_iter(clauses).join(word);
        if self.kind.is_negated() { format!("who are not among those ({joined})") } else { joined }
    }

    fn phrases(&self) -> String {
        let (mut words, mut previous) = (String::new(), None);
        for line in &self.lines {
            words += &line.phrase(self, previous == Some(line.aspect));
            previous = Some(line.aspect);
        }
        words
    }
}

impl Line {
    /// The words of the line, with the space or comma before them.
    fn phrase(&self, row: &Row, is_further: bool) -> String {
        let first = self.values.first().map_or("", String::as_str);
        let operand = match self.operand(row) {
            Operand::Fixed(_) => String::new(),
            Operand::Length | Operand::Lengths => {
                Vec::from_iter(self.values.iter().map(|one| length_words(one))).join(" and ")
            }
            _ => value_words(&self.value(row).unwrap_or_default()),
        };
        let test = format!("{} {operand}", self.test.map_or("", |test| test.words));
        let (test, name) = (test.trim_end(), &self.name);
        let and = if is_further { " and" } else { "" };
        match self.aspect {
            Aspect::Comparison if row.kind.family != Family::Count => format!("{and} {test}"),
            Aspect::Comparison | Aspect::Times => {
                let is_exact = self.test.is_some_and(|test| test.field == "is");
                let count = test.replacen("is ", if is_exact { "exactly " } else { "" }, 1);
                format!("{and} {count} times").replace(" 1 times", " once")
            }
            Aspect::Scope => format!(" for {operand}"),
            Aspect::Currency => format!(" in {first}"),
            Aspect::Channel => format!(" by {}", terms::channel(first)),
            Aspect::Within if first == "1d" => " today".to_owned(),
            Aspect::Within => format!(" in the last {}", operand.trim_start_matches("1 ")),
            Aspect::Between => format!(" between {operand} ago"),
            Aspect::Earlier => format!(" at least {operand} ago"),
            Aspect::After => match first.split_once("T23:59:59.999") {
                Some((day, _)) => format!(" after {}", value_words(&day.into())),
                None if first.contains(':') => format!(" at or after {operand}"),
                None => format!(" on or after {operand}"),
            },
            Aspect::Before if row.has(Aspect::After) => format!(" and before {operand}"),
            Aspect::Before => format!(" before {operand}"),
            Aspect::Where if is_further => format!(" and {} {test}", path_words(name)),
            Aspect::Where => format!(" where {} {test}", path_words(name)),
            Aspect::Sum if is_further => format!(" and {test}"),
            Aspect::Sum => format!(", with a sum of {} that {test}", path_words(name)),
            Aspect::Then => format!(", then “{name}” within {operand}"),
            Aspect::ThenNot => format!(", then not “{name}” within {operand} of the last time"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each condition is followed by its clause.
    const EXAMPLES: &str = r#"
        {"did": "A", "then_not": "B", "within": "24h", "where": {"unitPrice": {"at_least": 5}}}
        who did “A” where unit price is at least 5, then not “B” within 24 hours of the last time
        {"did_not": "A", "then": "B", "within": "1w"}
        who are not among those (who did “A”, then “B” within 1 week)
        {"did": "A", "times": 1, "after": "2011-02-28T23:59:59.999Z", "before": "2011-05-01"}
        who did “A” exactly once after 28 Feb 2011 and before 1 May 2011
        {"did": "A", "sum": "total", "less_than": 9, "more_than": 2, "before": "3d"}
        who did “A” at least 3 days ago, with a sum of total that is more than 2 and is less than 9
        {"all": [{"consent": "a_b"}, {"any": [{"seen": false, "within": "1d"}, {"stage": "x"}]}]}
        who have consented to a b, and (who were not seen today, or whose stage is “x”)
        {"stage": "x", "is": false}
        who are not among those (whose stage is “x”)
        {"measure": "cart_abandoned", "is": false}
        who have not abandoned a cart
        {"trait": "address.country", "in": ["CH", 7], "fold": true}
        whose address country is one of “CH”, 7 and may differ in capitals
        {"group": "plan", "is": "pro", "claims": false}
        whose account’s plan is “pro” and is stated by a server
        {"did": "A", "unheard_of": 1}
        who meet the condition did "A" unheard of 1
    "#;

    #[test]
    fn conditions_read_as_sentences() {
        for pair in Vec::from_iter(EXAMPLES.trim().lines().map(str::trim)).chunks(2) {
            let when = pair[0].parse().expect("JSON");
            assert_eq!(sentence(&when), format!("Customers {}.", pair[1]));
        }
    }
}
