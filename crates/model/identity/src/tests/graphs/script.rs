//! Scripts: the differences of the rules from the standard, and the events, one per line.
//!
//! ```text
//! cap d u 2                 two logins per device          limit e 1, size 4, work 20, region 3
//! see u1 d1 @1,2 anna       a strand on two days with a first name; also a birth date
//!                           (`1980-01-01`), a source (`shop`), a trust class (`server`,
//!                           `verified`), an alias message (`alias`), a link in a mail (`mail`)
//! see u1 e1 @1 +5           the login was given the address at this minute of the last day
//! and u2 d1 @3              more evidence in the same command
//! forget u1 d1 shop         a retraction of the evidence of the strand
//! fact 7 at 3 must u1 e2    also never, block, split, revoke; the number is the id, then the time
//! undo 7
//! check                     steps until no task is pending, then all checks
//! ```
//!
//! A failing random script is reduced and printed in this form, so that it can become a test.

use std::fmt::{self, Display, Write};

use crate::tests::graphs::random::blocked_pattern;
use crate::tests::{fact, identified, identifier, mailed, rules, seen, trusted};
use crate::{Evidence, Fact, Rules, Source, Statement, Trust};

const LETTERS: &str = "uespldga";

/// An event of a script.
#[derive(Clone)]
pub(crate) enum Event {
    /// Evidence, in one command.
    See(Vec<Evidence>),
    /// A retraction of the evidence of a (strand, source).
    Forget(Evidence),
    /// An operator fact.
    Fact(Fact),
    /// The withdrawal of a fact, by the first byte of its id.
    Undo(u8),
    /// All pending tasks run, and all checks must pass.
    Check,
}

/// A difference of the rules from the standard.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Change {
    Cap(usize, usize, u32),
    Limit(usize, u32),
    Size(u32),
    Worklist(u32),
    Region(u32),
}

impl Change {
    pub(crate) fn apply(self, rules: &mut Rules) {
        match self {
            Self::Cap(from, to, cap) => rules.namespaces[from].neighbours_max[to] = cap,
            Self::Limit(rank, limit) => rules.namespaces[rank].per_profile_max = limit,
            Self::Size(vertices) => rules.profile_vertices_max = vertices,
            Self::Worklist(rows) => rules.work_max = rows,
            Self::Region(vertices) => rules.region_vertices_max = vertices,
        }
    }
}

/// A script: rules and events.
#[derive(Clone, Default)]
pub(crate) struct Script {
    pub(crate) changes: Vec<Change>,
    pub(crate) events: Vec<Event>,
}

impl Script {
    pub(crate) fn rules(&self) -> Rules {
        let mut rules = rules();
        rules.namespaces[7].blocked_patterns.push(blocked_pattern());
        for change in &self.changes {
            change.apply(&mut rules);
        }
        rules
    }

    /// Parses a script. It panics on an invalid one, which is an error of the test.
    pub(crate) fn parse(text: &str) -> Self {
        let mut script = Self::default();
        for line in text.lines().map(str::trim).filter(|line| !line.is_empty()) {
            let words: Vec<&str> = line.split_whitespace().collect();
            let number = |word: &str| word.parse().unwrap_or_else(|_| panic!("{line}"));
            match words[..] {
                ["cap", from, to, cap] => {
                    let cap = Change::Cap(place(from), place(to), number(cap));
                    script.changes.push(cap);
                }
                ["limit", of, limit] => {
                    script.changes.push(Change::Limit(place(of), number(limit)));
                }
                ["size", vertices] => script.changes.push(Change::Size(number(vertices))),
                ["work", rows] => script.changes.push(Change::Worklist(number(rows))),
                ["region", vertices] => script.changes.push(Change::Region(number(vertices))),
                ["see", ref words @ ..] => script.events.push(Event::See(vec![strand(words)])),
                ["and", ref words @ ..] => match script.events.last_mut() {
                    Some(Event::See(batch)) => batch.push(strand(words)),
                    _ => panic!("nothing before `{line}`"),
                },
                ["forget", ref words @ ..] => script.events.push(Event::Forget(strand(words))),
                ["fact", id, "at", at, ref said @ ..] => {
                    let id = u8::try_from(number(id)).unwrap();
                    let fact = fact(id, number(at).into(), statement(said));
                    script.events.push(Event::Fact(fact));
                }
                ["undo", id] => {
                    let id = u8::try_from(number(id)).unwrap();
                    script.events.push(Event::Undo(id));
                }
                ["check"] => script.events.push(Event::Check),
                _ => panic!("`{line}` is no line of a script"),
            }
        }
        script
    }
}

fn place(letter: &str) -> usize {
    LETTERS.find(letter).unwrap()
}

fn strand(words: &[&str]) -> Evidence {
    let is_identifier = |word: &&&str| {
        let (letter, number) = word.split_at(1);
        (LETTERS.contains(letter) || letter == "U")
            && number.starts_with(|c: char| c.is_ascii_digit())
    };
    let identifiers: Vec<&str> = words.iter().take_while(is_identifier).copied().collect();
    let mut evidence = seen(&identifiers.join(" "), &[]);
    let mut values = Vec::new();
    for word in &words[identifiers.len()..] {
        match *word {
            "shop" => evidence.source = Source("shop".to_owned()),
            "verified" => evidence = trusted(Trust::Verified, evidence),
            "server" => evidence = trusted(Trust::Server, evidence),
            "mail" => evidence = mailed(evidence),
            "alias" => evidence.alias = true,
            word if word.starts_with('+') => evidence = identified(word.parse().unwrap(), evidence),
            word => match word.strip_prefix('@') {
                Some(days) => {
                    let days = days.split(',').map(|day| crate::Day(day.parse().unwrap()));
                    evidence.days = days.collect();
                }
                None => values.push(word),
            },
        }
    }
    for value in values {
        let is_date = value.starts_with(|c: char| c.is_ascii_digit());
        let (dates, names) = (&mut evidence.birth_dates, &mut evidence.first_names);
        let kind = if is_date { dates } else { names };
        kind.insert(value.to_owned(), evidence.days.clone());
    }
    evidence
}

fn statement(words: &[&str]) -> Statement {
    match words {
        ["must", a, b] => Statement::MustLink(identifier(a), identifier(b)),
        ["never", a, b] => Statement::NeverLink(identifier(a), identifier(b)),
        ["block", a] => Statement::Block(identifier(a)),
        ["split", a] => Statement::Split(identifier(a)),
        ["revoke", source] => Statement::Revoke(Source((*source).to_owned())),
        _ => panic!("{words:?} is no statement"),
    }
}

impl Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let letter = |place: &usize| &LETTERS[*place..=*place];
        match self {
            Self::Cap(from, to, cap) => write!(f, "cap {} {} {cap}", letter(from), letter(to)),
            Self::Limit(rank, limit) => write!(f, "limit {} {limit}", letter(rank)),
            Self::Size(vertices) => write!(f, "size {vertices}"),
            Self::Worklist(rows) => write!(f, "work {rows}"),
            Self::Region(vertices) => write!(f, "region {vertices}"),
        }
    }
}

fn text(evidence: &Evidence) -> String {
    let mut text = String::new();
    for identifier in &evidence.identifiers {
        write!(text, "{} ", identifier.canonical).unwrap();
    }
    let days: Vec<String> = evidence.days.iter().map(|day| day.0.to_string()).collect();
    write!(text, "@{}", days.join(",")).unwrap();
    if let Some(at) = evidence.identified_at {
        write!(text, " +{}", at.1).unwrap();
    }
    let values = evidence.first_names.keys().chain(evidence.birth_dates.keys());
    for value in values {
        write!(text, " {value}").unwrap();
    }
    if evidence.source.0 != "web" {
        write!(text, " {}", evidence.source.0).unwrap();
    }
    text.push_str(&kind(evidence));
    if evidence.alias {
        text.push_str(" alias");
    }
    text
}

/// The words for the kind of a strand.
fn kind(evidence: &Evidence) -> String {
    let trust = match evidence.trust {
        Trust::Public => "",
        Trust::Verified => " verified",
        Trust::Server => " server",
    };
    format!("{trust}{}", if evidence.from_mail { " mail" } else { "" })
}

fn said(statement: &Statement) -> String {
    match statement {
        Statement::MustLink(a, b) => format!("must {} {}", a.canonical, b.canonical),
        Statement::NeverLink(a, b) => format!("never {} {}", a.canonical, b.canonical),
        Statement::Block(a) => format!("block {}", a.canonical),
        Statement::Split(a) => format!("split {}", a.canonical),
        Statement::RevokeStatements(source) => format!("revoke-statements {}", source.0),
        Statement::Revoke(source) => format!("revoke {}", source.0),
        Statement::Safeguard(safeguard) => format!("{safeguard:?}"),
        Statement::RevokeMessage(_) => unreachable!("it is for the anchors, not for the graph"),
    }
}

impl Display for Script {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for change in &self.changes {
            writeln!(f, "{change}")?;
        }
        for event in &self.events {
            match event {
                Event::See(batch) => {
                    for (at, evidence) in batch.iter().enumerate() {
                        let word = if at == 0 { "see" } else { "and" };
                        writeln!(f, "{word} {}", text(evidence))?;
                    }
                }
                Event::Forget(evidence) => {
                    let shop = if evidence.source.0 == "web" { "" } else { "shop" };
                    let names = evidence.identifiers.iter().map(|i| i.canonical.as_str());
                    let names: Vec<&str> = names.collect();
                    writeln!(f, "forget {} {shop}{}", names.join(" "), kind(evidence))?;
                }
                Event::Fact(fact) => {
                    let said = said(&fact.statement);
                    writeln!(f, "fact {} at {} {said}", fact.id.0[0], fact.at_ms)?;
                }
                Event::Undo(id) => writeln!(f, "undo {id}")?,
                Event::Check => writeln!(f, "check")?,
            }
        }
        Ok(())
    }
}
