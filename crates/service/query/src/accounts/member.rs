//! The members of an account, as a caller may see them.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use acquaint_access::{Disclosed, Disclosure, now};
use acquaint_api::accounts::{AccountMatterBody, AccountMemberBody};
use acquaint_api::story::{MatterBody, MatterKind};
use acquaint_customer_view::{Depth, Folded, ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_experience_model::account::{Owners, Ties};
use acquaint_experience_rows::accounts::{AccountRows, MemberRow, Table, member_of};
use acquaint_experience_rows::decode;
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::reading::Shelf;
use acquaint_profile::{Timestamp, Value, Zone, same_purpose};
use acquaint_story::{Matter, Story};

use super::masks::identifying_words;
use crate::accounts::ties::account_ties;
use crate::render;
use crate::render::time_zone::zone;

const MATTERS_MAX: usize = 10;
const IDENTIFIERS_MAX: usize = 3;

/// A range of the members of an account.
pub(super) struct Members<'a> {
    pub(super) account: &'a str,
    /// Whether it has only those with an open matter.
    pub(super) is_open: bool,
    pub(super) start: &'a [u8],
    /// The rows that are read in search of members with the consent of the purpose.
    pub(super) rows_max: usize,
}

impl Members<'_> {
    /// Visits those with the consent until `visit` returns false. Returns the start of the rest.
    pub(super) fn for_each(
        &self,
        context: &ReadContext<'_>,
        rows: AccountRows<'_>,
        mut visit: impl FnMut(IdentifierId, MemberRow) -> Result<bool, Error>,
    ) -> Result<Option<Vec<u8>>, Error> {
        let table = if self.is_open { Table::OpenMembers } else { Table::Members };
        let (consent, mut read) = (context.disclosure.consent(), 0);
        let (prefix, mut passed) = (rows.key_within(table, self.account, &[]), Vec::new());
        let rest = rows.scan(&prefix, self.start, |key, value| {
            // The read ends here if its caller has gone.
            context.view.spend(0)?;
            read += 1;
            let row: MemberRow = decode(value)?;
            let is_hidden =
                consent.is_some_and(|one| row.consents.iter().all(|own| !same_purpose(own, one)));
            let goes_on = read <= self.rows_max && (is_hidden || visit(member_of(key)?, row)?);
            if goes_on {
                key.clone_into(&mut passed);
            }
            Ok(goes_on)
        })?;
        Ok(rest.map(|rest| between(&passed, rest)))
    }

    /// A member. None if it has left since its row was written, or the caller may not see it here.
    pub(super) fn body(
        &self,
        context: &ReadContext<'_>,
        id: IdentifierId,
    ) -> Result<Option<AccountMemberBody>, Error> {
        let member = context.apart(|| member(context, self.account, id))?;
        Ok(member.filter(|member| !self.is_open || !member.open_matters.is_empty()))
    }
}

/// The shortest start after one key that includes the next. The whole key has a profile id, which
/// can be that of a hidden member.
fn between(passed: &[u8], mut next: Vec<u8>) -> Vec<u8> {
    let shared = passed.iter().zip(&next).take_while(|(own, other)| own == other).count();
    next.truncate(shared + 1);
    next
}

fn member(
    context: &ReadContext<'_>,
    account: &str,
    id: IdentifierId,
) -> Result<Option<AccountMemberBody>, Error> {
    let Some(view) = context.customer(id)? else { return Ok(None) };
    let (folded, at) = (context.fold(&view)?, now());
    let disclosed = context.disclosed_of(&view, &folded);
    let ties = &account_ties(context, &view, &folded)?.all;
    let since = ties.accounts.get(account).and_then(|tie| tie.since);
    let Some(since) = since.filter(|_| disclosed.has_consent()) else { return Ok(None) };

    let mut open = open_matters(context, (&view, &folded), &disclosed, ties, account)?;
    if let Some(dependencies) = &mut *context.dependencies.borrow_mut() {
        let due = open
            .iter()
            .filter_map(|one| Some(one.due?.end(zone(context))))
            .filter(|end| *end > at)
            .min();
        let ends = [dependencies.valid_until, due, folded.profile.valid_until(at)];
        dependencies.valid_until = ends.into_iter().flatten().min();
        dependencies.members.push(id);
    }
    open.sort_by_key(|matter| Reverse(matter.updated));
    let matters_left_out = open.len().saturating_sub(MATTERS_MAX) as u64;
    let latest = open.into_iter().take(MATTERS_MAX);
    let mut open_matters =
        Vec::from_iter(latest.map(|one| without_words(one, &disclosed, at, zone(context))));
    if context.disclosure.hides_identifiers() {
        mask_others(context, &mut open_matters)?;
    }
    let mut identifiers = render::identifiers(context, &disclosed, &context.without_claims(&view)?);
    identifiers.truncate(IDENTIFIERS_MAX);
    Ok(Some(AccountMemberBody {
        id: profile_id(context.noted(id)),
        name: render::stated_name(context.workspace, &folded.profile, &disclosed),
        identifiers,
        since: since.to_string(),
        open_matters,
        matters_left_out,
    }))
}

/// The open matters of a member that belong to the account, from the messages of servers alone.
fn open_matters(
    context: &ReadContext<'_>,
    (view, folded): (&ProfileView, &Folded),
    disclosed: &Disclosed<'_>,
    ties: &Ties,
    account: &str,
) -> Result<Vec<Matter>, Error> {
    let story = |disclosed: &Disclosed<'_>| {
        let depth = Depth::Shelf(Shelf::Matters);
        let (mut reports, _) = context.reports(view, folded, disclosed, depth)?;
        reports.retain(|report| !report.sender.public);
        Ok::<_, Error>(Story::of(reports, &context.workspace.order_rules()))
    };
    let shown = story(disclosed)?;
    // A step that the purpose hides can name another account.
    let everything = Disclosure::everything();
    let is_partial = disclosed.hides_interactions() && !shown.matters.is_empty();
    let whole = is_partial.then(|| story(&everything.of_customer(context.workspace, [], true)));
    let whole = whole.transpose()?;
    let whole = whole.as_ref().unwrap_or(&shown);
    let owners = Owners::new(ties, whole);
    let own = whole.matters.iter().filter(|one| owners.of_matter(one) == Some(account));
    let own = BTreeSet::from_iter(own.map(|one| (one.kind, &one.key)));
    let open =
        shown.matters.iter().filter(|one| one.is_open() && own.contains(&(one.kind, &one.key)));
    Ok(open.cloned().collect())
}

/// Removes the identifiers of other customers, such as the one in whose context a subject stands.
fn mask_others(context: &ReadContext<'_>, matters: &mut [AccountMatterBody]) -> Result<(), Error> {
    let subjects = matters.iter().filter_map(|one| one.subject.clone().map(Value::String));
    let known = identifying_words(context, &Vec::from_iter(subjects))?;
    if known.is_empty() {
        return Ok(());
    }
    let known = known.iter().map(String::as_str);
    let disclosed = context.disclosure.of_customer(context.workspace, known, true);
    for subject in matters.iter_mut().filter_map(|one| one.subject.as_mut()) {
        *subject = disclosed.text(subject).into_owned();
    }
    Ok(())
}

fn without_words(
    matter: Matter,
    disclosed: &Disclosed<'_>,
    at: Timestamp,
    zone: &Zone,
) -> AccountMatterBody {
    let MatterBody { id, kind, subject, text, mut details, overdue, updated_at, .. } =
        render::story::matter(matter, disclosed, at, zone);
    let subject = match kind {
        MatterKind::Ticket => subject,
        // Its text is that of the business.
        MatterKind::Promise => subject.or(text),
        MatterKind::Feedback => None,
    };
    let priority = details.remove("priority");
    AccountMatterBody { id, kind, subject, priority, overdue, updated_at }
}
