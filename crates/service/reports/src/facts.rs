//! The list of operator facts.

use acquaint_api::limits::FACTS_MAX;
use acquaint_api::profiles::{FactBody, FactStatement, FactsBody, RevocationBody};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{EvidenceIdentifier, FactRow, Statement};
use acquaint_profile::Timestamp;
use acquaint_storage::row::RevokedScope;

/// Rows that one list reads. Undone facts keep their rows.
const ROWS_MAX: usize = 10 * FACTS_MAX;

/// Rows in one read.
const PAGE_ROWS: usize = 500;

/// The facts in force, in the order in which they were added. `progress` gives the effect of a
/// revocation by its scope.
pub(crate) fn list(
    context: &ReadContext<'_>,
    progress: impl Fn(&RevokedScope) -> Result<RevocationBody, Error>,
) -> Result<FactsBody, Error> {
    context.disclosure().require_links("operator facts")?;
    let mut list = FactsBody { facts: Vec::new(), truncated: false };
    let mut after = None;
    for _ in 0..ROWS_MAX / PAGE_ROWS {
        let mut rows = context.resolve(|resolver| resolver.facts(after, PAGE_ROWS))?;
        // Safeguards follow all facts of operators.
        rows.retain(|row| !row.fact.id.is_of_safeguard());
        for row in rows.iter().filter(|row| row.undone.is_none()) {
            if list.facts.len() == FACTS_MAX || context.is_half_spent() {
                return Ok(FactsBody { truncated: true, ..list });
            }
            let Some(mut fact) = body(context, row)? else { continue };
            if let Statement::RevokeStatements(scope) = &row.fact.statement {
                fact.statement =
                    revocation(&scope.0, Some(progress(&RevokedScope::parse(&scope.0))?));
            }
            list.facts.push(fact);
        }
        match rows.last() {
            Some(last) if rows.len() == PAGE_ROWS => after = Some(last.fact.id),
            _ => return Ok(list),
        }
    }
    Ok(FactsBody { truncated: true, ..list })
}

/// The response body of a fact. `None` for a safeguard whose identifiers are gone.
pub(crate) fn body(context: &ReadContext<'_>, row: &FactRow) -> Result<Option<FactBody>, Error> {
    let disclosed = context.disclosed_fact(&row.fact)?;
    let key = |identifier: &EvidenceIdentifier| {
        let namespace = context.namespace(identifier.rank.0);
        format!("{namespace}:{}", disclosed.identifier(namespace, &identifier.canonical))
    };
    Ok(Some(FactBody {
        id: row.fact.id.to_string(),
        statement: match &row.fact.statement {
            Statement::MustLink(a, b) => FactStatement::MustLink { a: key(a), b: key(b) },
            Statement::NeverLink(a, b) => FactStatement::NeverLink { a: key(a), b: key(b) },
            Statement::Block(a) => FactStatement::Block { key: key(a) },
            Statement::Split(a) => FactStatement::Split { key: key(a) },
            Statement::Revoke(source) => FactStatement::Revoke { source: source.0.clone() },
            Statement::RevokeStatements(scope) => revocation(&scope.0, None),
            Statement::Safeguard(safeguard) => match context.safeguard(safeguard)? {
                Some(safeguard) => FactStatement::Safeguard { safeguard },
                None => return Ok(None),
            },
            Statement::RevokeMessage(revoked) => FactStatement::RevokeMessage {
                key: key(&revoked.identifier),
                message: disclosed.message_id(&revoked.message_id).into_owned(),
            },
        },
        author: disclosed.text(&row.fact.author).into_owned(),
        reason: disclosed.text(&row.fact.reason).into_owned(),
        time: Timestamp(row.fact.at_ms).to_string(),
    }))
}

/// The statement of a fact that takes back what the text of a [`RevokedScope`] names.
pub fn revocation(scope: &str, effect: Option<RevocationBody>) -> FactStatement {
    match RevokedScope::parse(scope) {
        RevokedScope::Statements(source) => FactStatement::RevokeStatements { source, effect },
        RevokedScope::OptOuts { source, from, to } => FactStatement::RevokeOptOuts {
            source,
            from: from.to_string(),
            to: Some(to.to_string()),
            effect,
        },
    }
}
