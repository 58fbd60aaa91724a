//! Decisions on identity: the forms that state and undo operator facts, and their controls.
//!
//! ```text
//! any page ─► what-if ─► state ─► the same page, with a notice ─► undo
//! ```

use acquaint_api::cluster::Consistency;
use acquaint_api::profiles::{FactRequest, FactStatement};
use acquaint_api::{ReadOptions, Service, ServiceError};
use maud::{Markup, html};

use super::wrong_merge;
use crate::Viewer;
use crate::request::Fields;
use crate::view::{Url, counted, day, hidden, identifier, terms, text};

/// The controls of one page for one viewer.
pub(super) struct Decisions<'a> {
    pub(super) viewer: &'a Viewer,
    /// The page to show after a decision.
    pub(super) back: Url,
}

impl Decisions<'_> {
    /// The link to the what-if of a fact about one or two identifiers.
    pub(super) fn offer(&self, label: &str, kind: &str, keys: &[&str]) -> Markup {
        let url = Url::of("/review/what-if")
            .with("kind", kind)
            .with("a", keys.first().copied())
            .with("b", keys.get(1).copied())
            .with("back", self.back.as_str());
        html! { @if self.viewer.may_preview() { a.button href=(url) { (label) } } }
    }

    pub(super) fn undo(&self, fact: &str) -> Markup {
        html! {
            @if self.viewer.may_decide() {
                form method="post" action=(Url::of("/review/undo")) {
                    (hidden("fact", fact)) (hidden("back", &self.back)) button { "Undo" }
                }
            }
        }
    }

    /// The link to the report on a customer, if one is given, and on the other if that is known.
    pub(super) fn report(&self, [a, b]: [Option<&str>; 2]) -> Markup {
        let link = |a| wrong_merge::link(self.viewer, "Who saw their data?", a, b);
        a.map(link).unwrap_or_default()
    }

    /// The notice on the page after a decision.
    pub(super) fn outcome(&self, fields: &Fields) -> Markup {
        html! {
            @if let Some(fact) = fields.get("stated") {
                .notice.good.outcome tabindex="-1" autofocus {
                    "The decision is in force." (self.undo(fact))
                    (self.report([fields.get("split"), fields.get("splitFrom")]))
                }
            } @else if fields.get("undone").is_some() {
                .notice.good.outcome tabindex="-1" autofocus { "The decision is undone." }
            }
        }
    }
}

/// The options of reads. The page after a decision shows its effect, whichever node serves it.
pub(super) fn read_options(fields: &Fields) -> ReadOptions {
    let decided = fields.get("stated").or(fields.get("undone"));
    ReadOptions { consistency: decided.map(|_| Consistency::Strong), ..ReadOptions::default() }
}

/// The statement in the fields `kind`, `a` and `b`.
pub(super) fn statement(fields: &Fields) -> Result<FactStatement, ServiceError> {
    let (a, b) = (fields.required("a")?, fields.required("b"));
    Ok(match fields.get("kind") {
        Some("must_link") => FactStatement::MustLink { a, b: b? },
        Some("never_link") => FactStatement::NeverLink { a, b: b? },
        Some("split") => FactStatement::Split { key: a },
        Some("block") => FactStatement::Block { key: a },
        _ => return Err(Fields::invalid("kind")),
    })
}

/// A statement in words.
pub(super) fn words(statement: &FactStatement) -> Markup {
    html! {
        @match statement {
            FactStatement::MustLink { a, b } => {
                (identifier(a)) " and " (identifier(b)) " are the same person"
            }
            FactStatement::NeverLink { a, b } => {
                (identifier(a)) " and " (identifier(b)) " are different people"
            }
            FactStatement::Split { key } => { (identifier(key)) " is a profile of its own" }
            FactStatement::Block { key } => { (identifier(key)) " identifies no customer" }
            FactStatement::Revoke { source } => {
                "The source " (text(source)) " links no identifiers"
            }
            FactStatement::RevokeStatements { source, .. } => {
                "The statements of the source " (text(source)) " do not count, except for refusals"
            }
            FactStatement::RevokeOptOuts { source, from, to, .. } => {
                "The unproved opt-outs of the source " (text(source)) " from " (text(from))
                @if let Some(to) = to { " to " (text(to)) }
                " do not count"
            }
            FactStatement::RevokeMessage { key, message } => {
                "The message " (text(message)) " of " (identifier(key)) " links no identifiers"
            }
            FactStatement::Safeguard { safeguard } => (text(&safeguard.says())),
        }
    }
}

/// The identifiers of the customers whom a statement can have split, as far as it names them.
pub(super) fn separated(statement: &FactStatement) -> [Option<&str>; 2] {
    match statement {
        FactStatement::NeverLink { a, b } => [Some(a.as_str()), Some(b.as_str())],
        FactStatement::Split { key } | FactStatement::RevokeMessage { key, .. } => {
            [Some(key.as_str()), None]
        }
        _ => [None, None],
    }
}

/// The days and the sources of the evidence for a link.
pub(super) fn evidence(days: u64, span: [&Option<String>; 2], sources: &[String]) -> Markup {
    // A link over an asset has the days of its weaker half, and the span of both.
    html! {
        @if days == 1 && span[0] != span[1] { "separate days" } @else { (counted(days, "day")) }
        @if let [Some(first), Some(last)] = span {
            ", " (day(first)) @if first != last { " to " (day(last)) }
        }
        @let names = Vec::from_iter(sources.iter().map(|name| terms::source(name)));
        @if !names.is_empty() { small { "from " (text(&names.join(", "))) } }
    }
}

/// The page that a decision leads back to.
pub(super) fn back(fields: &Fields) -> Url {
    Url::back(fields).unwrap_or_else(|| Url::of("/review/decisions"))
}

pub(super) async fn state(
    service: &dyn Service,
    viewer: &Viewer,
    form: &Fields,
) -> Result<Url, ServiceError> {
    let (author, reason) = (viewer.name.clone(), form.required("reason")?);
    let request = FactRequest { statement: statement(form)?, author, reason };
    let fact = service.state_fact(&request).await?;
    let [a, b] = separated(&fact.statement);
    Ok(back(form).with("stated", fact.id.as_str()).with("split", a).with("splitFrom", b))
}

pub(super) async fn undo(service: &dyn Service, form: &Fields) -> Result<Url, ServiceError> {
    let fact: String = form.required("fact")?;
    service.undo_fact(&fact).await?;
    Ok(back(form).with("undone", fact.as_str()))
}
