//! The authority of evidence over its vertices: a public key cannot change the statements of a
//! server.
//!
//! ```text
//! trust of a vertex = the highest trust class of the evidence that contains it
//!
//! evidence ─► its class is that of the vertex, or higher? ─┬─ yes ─► it describes the vertex
//!                                                          └─ no ──► it only claims something
//! ```
//!
//! - Two vertices are *linked* if the evidence has authority over both. Otherwise it is a *claim*:
//!   it counts towards no cap, class or name. [`Rules::admits_claim`] says which claims can still
//!   link: a browser belongs to the login that it names, for example.
//! - A claim about a login that proved itself is *vouched* for.
//! - A link in a mail says who received the mail. Its browser is only claimed to be theirs, since
//!   the mail can be forwarded, or opened in the browser of another person.
//! - If evidence has no authority to link its anchor to another person or number, that value says
//!   nothing about the rest of the evidence. Its browser belongs to the anchor alone.
//! - An alias does not say whether its previous id is a login or a browser, so it has the value as
//!   both. That browser is a *guess*: it gains no trust, and the alias links it only if a server
//!   has sent it in another message. Otherwise a former login would be a proved cookie for
//!   everybody. The login is a guess too, and has no bonds while it is [a
//!   session](super::sessions).
//! - The result depends on the set of evidence, not on its order. If the trust of a vertex changes,
//!   its less trusted evidence is counted again.

use smallvec::SmallVec;

use crate::model::{Evidence, KeyId, Trust};
use crate::store::bonds::{Bonds, End};
use crate::store::graph::Graph;

/// One flag for each vertex of evidence. A message has at most sixteen identifiers.
type Flags = SmallVec<bool, 16>;

/// The authority of one piece of evidence over each of its vertices.
pub(crate) struct Authority {
    /// By index of the vertex: whether the evidence describes it.
    describes: Flags,
    /// By index of the vertex: whether it is a person or number that the anchor cannot be linked
    /// to.
    claimed: Flags,
    anchor: usize,
    /// Whether the anchor is a login that proved itself.
    is_verified: bool,
    /// By index of the vertex: whether it is a device or browser in which a mail was opened.
    opened_mail: Flags,
    /// The guessed browsers with their logins, as indexes of vertices.
    guesses: Vec<(usize, usize)>,
    /// Whether these logins can be sessions.
    guesses_logins: bool,
}

/// Whether the guessed logins of evidence can be sessions: a server names another login with them.
fn guesses_logins<E>(graph: &Graph<'_, E>, evidence: &Evidence, vertices: &[End]) -> bool {
    let logins = vertices.iter().filter(|(_, rank)| graph.rules.namespace(*rank).exclusive);
    evidence.is_server_alias() && logins.count() > 1
}

/// The browsers of an alias that have the value of one of its logins, each with this login. Both
/// are indexes of vertices.
pub(crate) fn guesses<E>(
    graph: &Graph<'_, E>,
    evidence: &Evidence,
    vertices: &[End],
) -> Vec<(usize, usize)> {
    let (rules, mut found) = (graph.rules, Vec::new());
    if !evidence.alias {
        return found;
    }
    let index = |one| vertices.iter().position(|(vertex, _)| *vertex == graph.key_of(one).vertex);
    for browser in evidence.identifiers.iter().filter(|one| rules.is_browser(one.rank)) {
        // The canonical form of a browser has a UUID in lower case.
        let login = evidence.identifiers.iter().find(|one| {
            rules.namespace(one.rank).exclusive
                && one.canonical.eq_ignore_ascii_case(&browser.canonical)
        });
        found.extend(login.and_then(|login| index(browser).zip(index(login))));
    }
    found
}

impl Authority {
    /// Derives the authority from the vertices that the evidence describes.
    fn new<E>(
        graph: &Graph<'_, E>,
        evidence: &Evidence,
        vertices: &[End],
        describes: Flags,
        guesses: Vec<(usize, usize)>,
    ) -> Self {
        let rules = graph.rules;
        let anchor = graph.anchor_of(evidence);
        let anchor =
            anchor.and_then(|anchor| vertices.iter().position(|(vertex, _)| *vertex == anchor));
        let anchor = anchor.unwrap_or(0);
        let is_claimed = |(at, (_, rank)): (usize, &End)| {
            at != anchor
                && evidence.trust < Trust::Server
                && rules.namespace(*rank).describes
                && !(describes[anchor] && describes[at])
        };
        let claimed = vertices.iter().enumerate().map(is_claimed).collect();
        let is_verified =
            evidence.trust == Trust::Verified && rules.namespace(vertices[anchor].1).exclusive;
        let opened_mail =
            vertices.iter().map(|(_, rank)| evidence.from_mail && rules.is_device(*rank));
        let opened_mail = opened_mail.collect();
        let guesses_logins = guesses_logins(graph, evidence, vertices);
        Self { describes, claimed, anchor, is_verified, opened_mail, guesses, guesses_logins }
    }

    /// The authority that the evidence has now.
    pub(crate) fn now<E>(
        graph: &mut Graph<'_, E>,
        evidence: &Evidence,
        vertices: &[End],
    ) -> Result<Self, E> {
        // No vertex has more trust than a server, so its evidence needs no read.
        let is_stated = evidence.trust == Trust::Server;
        let mut describes = Flags::new();
        for (vertex, _) in vertices {
            describes.push(is_stated || describes_now(graph, *vertex, evidence)?);
        }
        let guesses = guesses(graph, evidence, vertices);
        for &(browser, login) in guesses.iter().filter(|_| is_stated) {
            let row = graph.vertex(vertices[browser].0)?;
            describes[browser] = row.is_some_and(|row| row.trust() == Trust::Server);
            if guesses_logins(graph, evidence, vertices) {
                let row = graph.vertex(vertices[login].0)?;
                describes[login] = row.is_none_or(|row| !row.guessed.is_session);
            }
        }
        Ok(Self::new(graph, evidence, vertices, describes, guesses))
    }

    /// The authority with which the evidence was counted. Without an open review of its vertices it
    /// is the present one.
    pub(crate) fn counted<E>(
        graph: &mut Graph<'_, E>,
        evidence: &Evidence,
        vertices: &[End],
        is_reviewed: bool,
    ) -> Result<Self, E> {
        let guesses = guesses(graph, evidence, vertices);
        if evidence.trust == Trust::Server && guesses.is_empty() || is_reviewed {
            return Self::now(graph, evidence, vertices);
        }
        let mut describes = Flags::new();
        for (vertex, _) in vertices {
            describes.push(!graph.is_claim(&graph.index_key(evidence, *vertex))?);
        }
        Ok(Self::new(graph, evidence, vertices, describes, guesses))
    }

    /// Whether the evidence describes the vertex with this index.
    pub(crate) fn describes(&self, at: usize) -> bool {
        self.describes[at]
    }

    /// The logins that can be sessions, each after its browser, as indexes of vertices.
    pub(crate) fn guessed_logins(&self) -> &[(usize, usize)] {
        if self.guesses_logins { &self.guesses } else { &[] }
    }

    /// The bond between the vertices with these indexes, if the evidence says anything about them.
    pub(crate) fn relation(&self, a: usize, b: usize) -> Option<Bonds> {
        if a != self.anchor && b != self.anchor && (self.claimed[a] || self.claimed[b]) {
            return None;
        }
        // The value is either a login or a browser, so the browser is not that login's.
        if self.guesses.contains(&(a, b)) || self.guesses.contains(&(b, a)) {
            return None;
        }
        let mut logins = self.guessed_logins().iter().map(|(_, login)| *login);
        if logins.any(|login| [a, b].contains(&login) && !self.describes[login]) {
            return None;
        }
        Some(if !(self.describes[a] && self.describes[b]) {
            Bonds::Claims
        } else if self.opened_mail[a] == self.opened_mail[b] {
            Bonds::Links
        } else {
            Bonds::Mails
        })
    }

    /// Whether one of the vertices is a login that proved itself.
    pub(crate) fn is_vouched(&self, a: usize, b: usize) -> bool {
        self.is_verified && (a == self.anchor || b == self.anchor)
    }
}

fn describes_now<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    evidence: &Evidence,
) -> Result<bool, E> {
    Ok(graph.vertex(vertex)?.is_none_or(|row| evidence.trust >= row.trust()))
}
