//! Decides whether the previous id of an alias is a login, or only the id of a session.
//!
//! - It is a login if anything but such aliases mentions it as one. If a server has tracked the
//!   session, a public key cannot make it one.
//! - As a login, a session would join all who sign in on one computer, and its customer would
//!   exceed her cap of logins. So it has no bonds, and its alias belongs to the other login.
//! - The decision is a function of the counts in the row. The review of the vertex stores it.

use crate::intake::bonds::Counted;
use crate::model::{KeyId, RowPrefix, Stage, Trust, VertexRow};
use crate::store::bonds::End;
use crate::store::graph::Graph;
use crate::worklist::{Worklist, invalidate};

/// The limit of aliases that are read to find the login of a session.
const ALIASES_READ_MAX: usize = 16;

fn is_session(row: &VertexRow) -> bool {
    let aliases = row.guessed.aliases;
    let is_tracked = row.guessed.with_session > 0;
    aliases > 0 && (row.references <= aliases || is_tracked && row.stated <= aliases)
}

/// Replaces one state of evidence by another in the counts of the logins that it guesses.
pub(super) fn count<E>(
    graph: &mut Graph<'_, E>,
    vertices: &[End],
    (old, new): (Counted<'_>, Counted<'_>),
    work: &mut Worklist,
) -> Result<(), E> {
    for (state, by) in [(old, -1), (new, 1)] {
        let Some((_, authority)) = state else { continue };
        for &(browser, login) in authority.guessed_logins() {
            let Some(row) = graph.vertex_mut(vertices[login].0)? else { continue };
            let counts = &mut row.guessed;
            counts.aliases = counts.aliases.saturating_add_signed(by);
            if authority.describes(browser) {
                counts.with_session = counts.with_session.saturating_add_signed(by);
            }
        }
    }
    // A further day of other evidence changes no count, and must read no vertex.
    if old.is_some_and(|(_, authority)| authority.guessed_logins().is_empty()) {
        return Ok(());
    }
    vertices.iter().try_for_each(|(vertex, _)| counts_changed(graph, *vertex, work))
}

/// Enqueues the review of a vertex whose decision is outdated.
pub(super) fn counts_changed<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    if graph.vertex(vertex)?.is_some_and(|row| row.guessed.is_session != is_session(row)) {
        work.add(Stage::AUTHORITY, vertex);
    }
    Ok(())
}

/// Stores the decision, and enqueues the tasks that depend on it.
pub(super) fn decide<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    if graph.vertex(vertex)?.is_none_or(|row| row.guessed.is_session == is_session(row)) {
        return Ok(());
    }
    if let Some(row) = graph.vertex_mut(vertex)? {
        row.guessed.is_session = is_session(row);
    }
    work.touch(vertex);
    work.add(Stage::STRANDS, vertex);
    invalidate::eligibility_changed(graph, vertex, work)
}

/// The login that all aliases of a session name. A former login without messages of its own looks
/// like a session, and must still find its customer.
pub(crate) fn aliased_login<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
) -> Result<Option<KeyId>, E> {
    let is_free = |row: &VertexRow| !row.blocked_by_rule && row.blocks == 0;
    if !graph.vertex(vertex)?.is_some_and(|row| row.guessed.is_session && is_free(row)) {
        return Ok(None);
    }
    let prefix = RowPrefix::VertexEvidenceOf(vertex, Trust::Server);
    let rows = graph.scan(&prefix, None, ALIASES_READ_MAX + 1)?;
    let mut logins = Vec::new();
    for (key, _) in &rows {
        if let Some(evidence) = graph.indexed_evidence(key)? {
            let is_login = |end: &End| end.0 != vertex && graph.rules.namespace(end.1).exclusive;
            logins.extend(graph.vertices_of(&evidence).into_iter().filter(is_login));
        }
    }
    logins.dedup();
    Ok(match logins[..] {
        [(login, _)] if rows.len() <= ALIASES_READ_MAX => Some(login),
        _ => None,
    })
}
