//! The links, claims and mails that the oracle finds in evidence.

use std::collections::BTreeMap;

use super::{Oracle, pair};
use crate::tests::graphs::browsers::guessed;
use crate::tests::vertex_of;
use crate::{Evidence, KeyId, Rank, Trust};

impl Oracle<'_> {
    /// Adds the links and claims of evidence, as `docs/reference/identity-rules.md` describes them.
    pub(super) fn link(&mut self, evidence: &Evidence) {
        let vertices: BTreeMap<KeyId, Rank> =
            evidence.identifiers.iter().map(|one| (vertex_of(one), one.rank)).collect();
        let anchor = evidence.identifiers.iter().find(|one| one.id == evidence.anchor).unwrap();
        let anchor = vertex_of(anchor);
        let rule = |vertex: &KeyId| &self.rules.namespaces[usize::from(vertices[vertex].0)];
        let guessed = guessed(evidence);
        let may_link = |vertex: &KeyId| {
            let is_guess = guessed.iter().any(|(browser, _)| browser == vertex);
            let is_unproved = evidence.trust == Trust::Server && self.trust[vertex] < Trust::Server;
            evidence.trust >= self.trust[vertex] && !(is_guess && is_unproved)
        };
        let is_verified = evidence.trust == Trust::Verified && rule(&anchor).exclusive;
        // A person or number that the evidence cannot link to its anchor says nothing else.
        let is_refused = |vertex: &KeyId| {
            *vertex != anchor && rule(vertex).describes && !(may_link(vertex) && may_link(&anchor))
        };
        let is_session = |vertex: &KeyId| self.vertices[vertex].guessed.is_session;
        let is_bonded = |vertex: &&KeyId| evidence.trust < Trust::Server || !is_session(vertex);
        let mut pairs = Vec::new();
        for a in vertices.keys().filter(is_bonded) {
            let is_twin = |b: &KeyId| guessed.contains(&(*a, *b)) || guessed.contains(&(*b, *a));
            for b in vertices.keys().filter(is_bonded).filter(|b| *b != a && !is_twin(b)) {
                if *a != anchor && *b != anchor && (is_refused(a) || is_refused(b)) {
                    continue;
                }
                // The browser in which a mail was opened can be that of another person.
                let is_device = |vertex: &KeyId| rule(vertex).layer > 0 && !rule(vertex).describes;
                let is_opened = evidence.from_mail && is_device(a) != is_device(b);
                pairs.push((*a, *b, may_link(a) && may_link(b), is_opened));
            }
        }
        for (a, b, has_authority, is_opened) in pairs {
            if has_authority && is_opened {
                self.mails.entry(a).or_default().insert(b);
            } else if has_authority {
                self.near.entry(a).or_default().insert(b);
                let is_alias = evidence.alias && evidence.trust == Trust::Server;
                *self.links.entry(pair(a, b)).or_default() |= is_alias;
                self.days.entry(pair(a, b)).or_default().extend(&evidence.days);
            } else {
                self.claims.entry(a).or_default().insert(b);
                if is_verified && (a == anchor || b == anchor) {
                    self.vouched.insert(pair(a, b));
                }
            }
        }
    }
}
