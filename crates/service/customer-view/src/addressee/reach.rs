//! The part of a profile that a key reaches without following a claim.
//!
//! ```text
//! proved key          all proved logins and addresses ─┬─► their browsers, unless only a page
//! claimed login       itself ──────────────────────────┤   connects one that a server knows
//!                                                      └─► addresses without messages of their own
//! other claimed key   itself, and nothing else
//! ```
//!
//! - Anybody can make a page send two identifiers together. So such a message brings no data of a
//!   server into an answer, and none that is stored under another login, address or number.
//! - A profile that only pages know has a *head*: its login, or else its strongest identifier. The
//!   head reaches what a proved key would.
//! - The id of a part is that of an identifier that reaches the same part.

use std::collections::BTreeSet;

use acquaint_api::ProfileKey;
use acquaint_api::profiles::KeyLink;
use acquaint_error::Error;
use acquaint_identity::{
    IdentifierId, KeyId, Lookup, Member, ProfileView, Reader, Scope, StrandId, StrandPart, Trust,
};

use super::link::{PAIRS_MAX, is_near};
use super::{CLAIMANTS_MAX, Claimants};
use crate::ReadContext;

/// The part of a profile that a key reaches.
pub struct Reach {
    /// The part.
    pub view: ProfileView,
    /// The link of the key with the whole profile.
    pub link: KeyLink,
    /// Whether the key only claims a customer, and so gives nothing but its own messages.
    pub is_own_only: bool,
    /// The profiles that are left out.
    pub claims: Claimants,
    /// The whole profile, if it differs from the part.
    pub(super) whole: Option<ProfileView>,
}

impl Reach {
    /// A whole profile.
    pub(crate) fn whole(view: ProfileView, link: KeyLink) -> Self {
        Self { view, link, is_own_only: false, claims: Claimants::default(), whole: None }
    }

    /// The vertex under which the whole profile is stored.
    pub fn stored_root(&self) -> KeyId {
        self.whole.as_ref().unwrap_or(&self.view).root
    }

    /// Whether the part has a member of the stored profile, or a strand that is stored under it.
    pub fn has(&self, vertex: KeyId, strand: Option<StrandId>) -> bool {
        let is_in = |view: &ProfileView| match strand {
            None => view.members.iter().any(|member| member.vertex == vertex),
            Some(strand) => view.strands.iter().any(|part| part.strand == strand),
        };
        // A truncated view lacks some browsers. They stay with the customer.
        self.whole
            .as_ref()
            .is_none_or(|whole| is_in(&self.view) || !self.is_own_only && !is_in(whole))
    }
}

impl ReadContext<'_> {
    /// Whether only a page connects a member with the customer of a whole profile, in a workspace
    /// that does not trust its pages.
    pub fn is_claimed(&self, vertex: KeyId, whole: &ProfileView) -> Result<bool, Error> {
        if self.workspace.trusts_pages || self.link(vertex, whole)? > KeyLink::Claimed {
            return Ok(false);
        }
        Ok(self.reach(vertex, whole.clone())?.is_own_only)
    }

    /// The same for a key.
    pub fn is_unproved(&self, key: &ProfileKey) -> Result<bool, Error> {
        let vertex = self.vertex(key)?;
        match self.resolve(|resolver| resolver.lookup(vertex))? {
            Lookup::Profile(view) => self.is_claimed(vertex, &view),
            _ => Ok(false),
        }
    }

    /// The person whom subject access and erasure by a key cover, whatever the caller asks for. The
    /// errors are those of a lookup.
    pub fn subject(&self, key: &ProfileKey) -> Result<Reach, Error> {
        let reach = self.subject_at(self.vertex(key)?, self.profile_with_claims(key)?)?;
        self.note_shown(&reach.view);
        Ok(reach)
    }

    /// The same for a member of a whole profile.
    pub fn subject_at(&self, vertex: KeyId, whole: ProfileView) -> Result<Reach, Error> {
        if self.workspace.trusts_pages {
            let link = self.link(vertex, &whole)?;
            return Ok(Reach::whole(whole, link));
        }
        self.reach(vertex, whole)
    }

    /// The part of a whole profile that one of its vertices reaches.
    pub(super) fn reach(&self, vertex: KeyId, whole: ProfileView) -> Result<Reach, Error> {
        let link = self.link(vertex, &whole)?;
        if link > KeyLink::Claimed && self.is_of_servers(&whole)? {
            return Ok(Reach::whole(whole, link));
        }
        let mut proved = BTreeSet::new();
        for person in self.persons(&whole) {
            if self.link_of_person(person.vertex, person.rank, &whole)? > KeyLink::Claimed {
                proved.insert(person.vertex);
            }
        }
        let others = proved.iter().copied().filter(|_| link > KeyLink::Claimed);
        let certain = self.with_merged(others.chain([vertex]), &whole)?;
        if link == KeyLink::Claimed && !self.has_head(&certain, &whole) {
            let claimed = self.claimed_customer(&proved, &whole);
            let chats = self.chats_of(vertex, &whole)?;
            let mut reach = self.alone(vertex, whole)?;
            reach.view.members.extend(chats);
            reach.claims.ids.insert(claimed);
            return Ok(reach);
        }
        let kept = self.with_attached(certain.clone(), &whole)?;
        let view = self.part(&whole, &certain, &kept)?;
        if view == whole {
            return Ok(Reach::whole(whole, link));
        }
        let lacks_person = self.persons(&whole).any(|person| !kept.contains(&person.vertex));
        let claims = self.left_out(&kept, &proved, &whole)?;
        let is_own_only = link == KeyLink::Claimed && lacks_person;
        Ok(Reach { view, link, is_own_only, claims, whole: Some(whole) })
    }

    /// The contacts of chats in which an address was typed, and their conversations. Their messages
    /// stay with the address, whichever login claims it.
    fn chats_of(&self, address: KeyId, whole: &ProfileView) -> Result<Vec<Member>, Error> {
        let row = self.vertex_row(address)?;
        if !self.is_address(row.rank) || self.is_like_browser(row.rank, row.trust()) {
            return Ok(Vec::new());
        }
        let mut kept = BTreeSet::from([address]);
        // A conversation was seen only with its contact, so it takes a second pass.
        for _ in 0..2 {
            for member in self.persons(whole) {
                let row = self.vertex_row(member.vertex)?;
                if self.is_like_browser(row.rank, row.trust())
                    && self.best_step(member.vertex, &kept, whole)?.is_some()
                {
                    kept.insert(member.vertex);
                }
            }
        }
        kept.remove(&address);
        Ok(whole.members.iter().filter(|one| kept.contains(&one.vertex)).cloned().collect())
    }

    /// A vertex with only the messages that are stored under it.
    pub(super) fn alone(&self, vertex: KeyId, whole: ProfileView) -> Result<Reach, Error> {
        let row = self.vertex_row(vertex)?;
        let mut own = whole.members.iter().find(|member| member.vertex == vertex).cloned();
        // The days of a browser depend on who has claimed it. Those of a number keep out the
        // messages of its former owner.
        if let Some(own) = own.as_mut().filter(|_| self.is_device(row.rank)) {
            own.scope = Scope::All;
        }
        let view = ProfileView {
            root: vertex,
            canonical: row.canonical,
            members: Vec::from_iter(own),
            strands: Vec::new(),
            standings: whole.standings.clone(),
            pending: whole.pending,
            truncated: false,
            capped: false,
        };
        let (link, claims) = (KeyLink::Claimed, Claimants::default());
        Ok(Reach { view, link, is_own_only: true, claims, whole: Some(whole) })
    }

    /// Whether no page has added anything to a profile.
    fn is_of_servers(&self, whole: &ProfileView) -> Result<bool, Error> {
        // Only a page can claim that two devices belong together. A workspace without one is
        // spared the rows of its browsers.
        let has_pages = !self.workspace.public_sources.is_empty();
        for member in whole.members.iter().filter(|one| has_pages || !self.is_device(one.rank)) {
            let standing = self.standing(member.vertex, whole)?;
            if standing.trust < Trust::Server || standing.has_claims() || standing.has_mails() {
                return Ok(false);
            }
        }
        Ok(self.persons(whole).next().is_some())
    }

    /// Whether these vertices stand for a customer, and not for a way to reach one.
    fn has_head(&self, vertices: &BTreeSet<KeyId>, whole: &ProfileView) -> bool {
        let is_head = |one: &Member| self.is_login(one.rank) || has_id(one, whole.canonical);
        self.persons(whole).next().is_none()
            || self.persons(whole).any(|one| vertices.contains(&one.vertex) && is_head(one))
    }

    /// Adds the members that bring nobody else's data to some that are certain.
    fn with_attached(
        &self,
        mut kept: BTreeSet<KeyId>,
        whole: &ProfileView,
    ) -> Result<BTreeSet<KeyId>, Error> {
        // The strongest members come first, and a member owes its place to a stronger one. Until
        // one is left out, that one is kept, and the pairs need not be read.
        let mut has_gap = false;
        // Anybody can name an address, so one that a page has added brings nothing along.
        let mut leading = kept.clone();
        for member in &whole.members {
            if kept.contains(&member.vertex) {
                continue;
            }
            let standing = self.standing(member.vertex, whole)?;
            let best_step = || self.best_step(member.vertex, &leading, whole);
            let has_messages = member.identifiers.iter().any(|one| one.is_anchor);
            let is_browser = self.is_like_browser(member.rank, standing.trust);
            let is_attached = match (is_browser, standing.trust) {
                (true, Trust::Server) => {
                    // A mail can be forwarded, so its reader's messages are not the receiver's.
                    let is_claimed = standing.has_claims() || has_messages && standing.has_mails();
                    !has_gap && !is_claimed || best_step()? > Some(KeyLink::Claimed)
                }
                (false, Trust::Server) => false,
                (false, _) if has_messages || self.is_login(member.rank) => false,
                _ => !has_gap || best_step()?.is_some(),
            };
            has_gap |= !is_attached;
            kept.extend(is_attached.then_some(member.vertex));
            leading.extend((is_attached && is_browser).then_some(member.vertex));
        }
        Ok(kept)
    }

    /// The best evidence that has a vertex with one of some members.
    fn best_step(
        &self,
        vertex: KeyId,
        others: &BTreeSet<KeyId>,
        whole: &ProfileView,
    ) -> Result<Option<KeyLink>, Error> {
        let row = self.vertex_row(vertex)?;
        let near = whole.members.iter().filter(|one| is_near(&row, one));
        let mut best = None;
        for other in near.filter(|one| others.contains(&one.vertex)).take(PAIRS_MAX) {
            best = best.max(self.step(vertex, &row, other)?);
            if best > Some(KeyLink::Claimed) {
                break;
            }
        }
        Ok(best)
    }

    /// The view of the kept members. Its id is that of a certain one.
    fn part(
        &self,
        whole: &ProfileView,
        certain: &BTreeSet<KeyId>,
        kept: &BTreeSet<KeyId>,
    ) -> Result<ProfileView, Error> {
        let mut view = whole.clone();
        view.members.retain(|member| kept.contains(&member.vertex));
        let head = self.persons(&view).find(|person| certain.contains(&person.vertex));
        if let Some(head) = head.or(view.members.first()).map(|member| member.vertex) {
            view.canonical = self.vertex_row(head)?.canonical;
            view.root = if kept.contains(&whole.root) { whole.root } else { head };
        }
        if view.members.len() < whole.members.len() {
            view.strands.clear();
            for part in &whole.strands {
                view.strands.extend(self.follows(part, &view, whole)?.then(|| part.clone()));
            }
        }
        Ok(view)
    }

    /// Whether a strand under a shared identifier belongs to a part: the strongest member that it
    /// names is in it.
    fn follows(
        &self,
        strand: &StrandPart,
        part: &ProfileView,
        whole: &ProfileView,
    ) -> Result<bool, Error> {
        let evidence = self.rows().evidence_of(strand.anchor, strand.strand, 1)?;
        let Some(seen) = evidence.first() else { return Ok(false) };
        let next = seen.identifiers.iter().filter(|one| one.id != strand.anchor);
        let is_named = |member: &&Member| next.clone().any(|one| has_id(member, one.id));
        let named = whole.members.iter().find(is_named);
        Ok(named.is_some_and(|named| part.members.iter().any(|one| one.vertex == named.vertex)))
    }

    /// The id of the customer whom a key claims: that of the proved part, if there is one.
    fn claimed_customer(&self, proved: &BTreeSet<KeyId>, whole: &ProfileView) -> IdentifierId {
        let head = self.persons(whole).find(|person| proved.contains(&person.vertex));
        head.and_then(|head| head.identifiers.first()).map_or(whole.canonical, |one| one.id)
    }

    /// The profiles of the members that are not kept. The proved persons are one profile, and a
    /// browser counts by itself only if no person that is left out can have it.
    fn left_out(
        &self,
        kept: &BTreeSet<KeyId>,
        proved: &BTreeSet<KeyId>,
        whole: &ProfileView,
    ) -> Result<Claimants, Error> {
        let mut claims = Claimants::default();
        let mut lacks_person = false;
        for member in whole.members.iter().filter(|member| !kept.contains(&member.vertex)) {
            let row = self.vertex_row(member.vertex)?;
            let is_device = self.is_device(member.rank);
            let has_messages = member.identifiers.iter().any(|one| one.is_anchor);
            let id = match row.trust() {
                _ if proved.contains(&member.vertex) => self.claimed_customer(proved, whole),
                _ if !has_messages => continue,
                Trust::Server if self.link(member.vertex, whole)? == KeyLink::Claimed => {
                    row.canonical
                }
                _ if is_device && lacks_person => continue,
                _ => row.canonical,
            };
            lacks_person |= !is_device;
            if claims.ids.len() == CLAIMANTS_MAX {
                claims.has_more = true;
                break;
            }
            claims.ids.insert(id);
        }
        Ok(claims)
    }
}

fn has_id(member: &Member, id: IdentifierId) -> bool {
    member.identifiers.iter().any(|one| one.id == id)
}
