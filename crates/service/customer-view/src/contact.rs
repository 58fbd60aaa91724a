//! The contact data that a customer has now.
//!
//! A rollup knows what was sent under one anchor. Only the profile knows that an operator has since
//! taken an address away, or which of several logins is the present one.
//!
//! - An address that customers merely share stays in the traits of each: they have all given it.
//! - Only point reads decide, so a response stays in the cache. Most profiles need none.

use std::sync::Arc;

use acquaint_error::Error;
use acquaint_identity::{
    Day, KeyId, Member, ProfileView, Rank, Reader, RowKey, RowValue, Scope, Statement, Trust,
    VertexRow,
};
use acquaint_profile::rollup::Traits;
use acquaint_profile::{Identifier, NamespaceSpec, Value};

use crate::{ReadContext, current_profile};

/// The traits that are addresses. Each has the name of its namespace.
pub(crate) const ADDRESS_TRAITS: [&str; 2] = ["email", "phone"];

/// The members of a profile whose rows are read for one answer.
const MEMBERS_MAX: usize = 64;

impl ReadContext<'_> {
    /// Turns the sum of the traits of some anchors into those of their customer.
    pub fn settle_traits(&self, view: &ProfileView, traits: &mut Traits) -> Result<(), Error> {
        traits.join_spellings();
        for (key, entry) in &mut traits.entries {
            if ADDRESS_TRAITS.contains(&key.subject.as_str())
                && let Some(value) = self.corrected(view, &key.subject, &entry.value, key.public)?
            {
                entry.value = value;
            }
        }
        Ok(())
    }

    /// The login under which other systems know a customer: that of the latest alias, or else the
    /// one that was used last.
    pub fn present_login<'v>(&self, view: &'v ProfileView) -> Result<Option<&'v str>, Error> {
        let is_login = |member: &&Member| self.namespace(member.rank.0) == "user_id";
        let logins = Vec::from_iter(view.members.iter().filter(is_login));
        if logins.len() < 2 {
            return Ok(logins.first().copied().and_then(value_of));
        }
        if let Some(alias) = self.fold_consents(view)?.profile.rollup.last_alias {
            let mut all = logins.iter().copied().flat_map(|login| &login.identifiers);
            if let Some(named) = all.find(|one| one.canonical == alias.login) {
                return Ok(Some(&named.canonical));
            }
        }
        let mut used = Vec::new();
        for login in logins.into_iter().take(MEMBERS_MAX) {
            used.push((self.last_and_first_day(login.vertex)?, login));
        }
        // Of equal ones it takes the first, which has given the profile its id.
        let latest = used.into_iter().rev().max_by_key(|(days, _)| *days);
        Ok(latest.and_then(|(_, login)| value_of(login)))
    }

    fn last_and_first_day(&self, login: KeyId) -> Result<Option<(Day, Day)>, Error> {
        let Some(RowValue::Login(row)) = self.rows().get(&RowKey::login(login))? else {
            return Ok(None);
        };
        Ok(row.days.keys().next_back().copied().zip(row.days.keys().next().copied()))
    }

    /// The value of an address trait without what was taken from the customer. None if it is right.
    fn corrected(
        &self,
        view: &ProfileView,
        namespace: &str,
        value: &Value,
        is_public: bool,
    ) -> Result<Option<Value>, Error> {
        let Some((rank, spec)) = self.workspace.namespaces.get(namespace) else { return Ok(None) };
        let rank = Rank(rank);
        let digits;
        let field = match value {
            Value::String(text) => text,
            Value::Int(number) => {
                digits = number.to_string();
                &digits
            }
            _ => return Ok(None),
        };
        let own = view.members.iter().filter(|member| member.rank == rank);
        if own.flat_map(|one| &one.identifiers).any(|one| spells(field, &one.canonical)) {
            return Ok(None);
        }
        let given = Identifier::values(spec, field);
        let mut kept = Vec::new();
        for one in &given {
            if !self.is_taken_from(view, (rank, spec), one)? {
                kept.push(one.trim());
            }
        }
        if kept.len() == given.len() {
            return Ok(None);
        }
        if kept.is_empty() {
            kept.extend(self.only_address(view, rank, is_public)?);
        }
        // Null, unlike a removed entry, still overrules the claim of a page.
        Ok(Some(if kept.is_empty() { Value::Null } else { Value::String(kept.join(", ")) }))
    }

    /// Whether a fact of an operator keeps an address out of a profile.
    fn is_taken_from(
        &self,
        view: &ProfileView,
        (rank, spec): (Rank, &NamespaceSpec),
        text: &str,
    ) -> Result<bool, Error> {
        let Ok(address) = Identifier::parse(spec, text) else { return Ok(false) };
        let vertex = self.serving_rules().rules.matching.key_of(rank, &address.value).vertex;
        if view.members.iter().any(|member| member.vertex == vertex) {
            return Ok(false);
        }
        let Some(row) = self.row_of(vertex)? else { return Ok(false) };
        let is_taken = row.splits > 0 || self.is_linked_away(view, &row)? || self.is_split(view)?;
        // A view can be a part of its profile.
        Ok(is_taken && current_profile(self, row.canonical)? != Some(view.canonical))
    }

    /// Whether an address is merged with another customer, or kept apart from this one.
    fn is_linked_away(&self, view: &ProfileView, address: &VertexRow) -> Result<bool, Error> {
        for &fact in &address.facts {
            let Some(RowValue::Fact(row)) = self.rows().get(&RowKey::Fact { fact })? else {
                continue;
            };
            let mut own = view.members.iter().flat_map(|member| &member.identifiers);
            let is_away = match &row.fact.statement {
                Statement::NeverLink(a, b) => own.any(|one| one.id == a.id || one.id == b.id),
                Statement::MustLink(..) => true,
                _ => false,
            };
            if is_away {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether an operator has split the profile itself off.
    fn is_split(&self, view: &ProfileView) -> Result<bool, Error> {
        Ok(self.row_of(view.root)?.is_some_and(|row| row.splits > 0))
    }

    /// The address that remains, unless there are several. It replaces the statement of a server
    /// only if a server has sent it too.
    fn only_address<'v>(
        &self,
        view: &'v ProfileView,
        rank: Rank,
        is_public: bool,
    ) -> Result<Option<&'v str>, Error> {
        let is_present = |one: &&Member| matches!(one.scope, Scope::All | Scope::Strands);
        let own = view.members.iter().filter(|one| one.rank == rank).filter(is_present);
        let mut remaining = Vec::new();
        for member in own.take(MEMBERS_MAX) {
            let trust = self.row_of(member.vertex)?.map(|row| row.trust());
            if is_public || trust == Some(Trust::Server) {
                remaining.push(member);
            }
        }
        Ok(if let [only] = remaining[..] { value_of(only) } else { None })
    }

    fn row_of(&self, vertex: KeyId) -> Result<Option<Arc<VertexRow>>, Error> {
        Ok(match self.rows().get(&RowKey::Vertex { vertex })? {
            Some(RowValue::Vertex(row)) => Some(row),
            _ => None,
        })
    }
}

fn value_of(member: &Member) -> Option<&str> {
    member.identifiers.first().map(|one| one.canonical.as_str())
}

/// Whether a text is a canonical value, apart from case and the punctuation of a number. It spares
/// nearly all lookups the parsing of their addresses.
fn spells(text: &str, canonical: &str) -> bool {
    let bare = text.bytes().filter(|byte| !b" ()-./".contains(byte));
    text.eq_ignore_ascii_case(canonical) || bare.eq(canonical.bytes())
}
