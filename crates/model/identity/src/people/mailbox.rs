//! The class and the owner of a mailbox that was seen with several logins or names: one person's, a
//! couple's, or an office's.
//!
//! - Both are a function of the links and names of the mailbox, and of the names of its logins.
//! - The names of others than the owner are *foreign*. They describe no profile, and their messages
//!   go elsewhere.

use std::collections::BTreeSet;

use crate::model::{Class, Description, KeyId, Reach, Rules, Stage, ValueId, VertexRow};
use crate::ownership::membership::{has_no_owner, sync_member_rows};
use crate::people::succession::{self, Login, NAMES_COMPARED_MAX};
use crate::people::traits::{Given, Tolerance, given, has_too_many};
use crate::people::users::{Users, foreign_to};
use crate::store::graph::Graph;
use crate::worklist::{Worklist, invalidate};

/// The derived values of a mailbox.
struct Verdict {
    class: Class,
    guests: u32,
    foreign: BTreeSet<ValueId>,
    sharers: BTreeSet<KeyId>,
}

/// Computes the class of a mailbox.
pub(crate) fn classify<E>(
    graph: &mut Graph<'_, E>,
    mailbox: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let Some(row) = graph.shared_vertex(mailbox)?.filter(|row| rules.is_mailbox(row.rank)) else {
        return Ok(());
    };
    let Verdict { class, guests, foreign, sharers } = verdict(graph, mailbox, &row)?;
    if (&row.class, row.guests, &row.foreign, &row.sharers) == (&class, guests, &foreign, &sharers)
    {
        return Ok(());
    }
    if row.foreign != foreign || row.sharers != sharers {
        work.add(Stage::STRANDS, mailbox);
        work.add(Stage::ALL_ASSETS, mailbox);
    }
    if let Some(row) = graph.vertex_mut(mailbox)? {
        (row.class, row.guests, row.foreign, row.sharers) = (class, guests, foreign, sharers);
    }
    let state = |row: &VertexRow| (has_no_owner(row, rules), rules.hubs(row));
    if graph.vertex(mailbox)?.map(state) != Some(state(&row)) {
        return invalidate::eligibility_changed(graph, mailbox, work);
    }
    // Only its links to logins changed, or the names that describe its owner.
    work.add(Stage::PEOPLE, mailbox);
    sync_member_rows(graph, mailbox, work)
}

fn verdict<E>(graph: &mut Graph<'_, E>, mailbox: KeyId, row: &VertexRow) -> Result<Verdict, E> {
    let rules = graph.rules;
    let (names, dates) = given(graph, mailbox, row)?;
    let is_placeholder = rules.is_placeholder(row);
    let logins = if is_placeholder { Vec::new() } else { succession::logins(graph, mailbox, row)? };
    let is_private = names.len() + logins.len() < 2 || !is_organisation(graph, mailbox, row)?;
    let mut class = succession::class(graph, row, (&names, is_private), &logins)?;
    // With several birth dates, similar names are those of relatives.
    let tolerance = if dates.len() > 1 { Tolerance::Forms } else { Tolerance::Slips };
    let may_marry = is_private && dates.len() < 2;
    let settled = |users: Users| if may_marry { users.despite_marriage(rules) } else { users };
    let typists = settled(Users::of(&names, tolerance, rules));
    let users = with_logins(&names, &logins, &class, tolerance, rules).map(settled);
    let are_several = |users: &Users| users.are_several(rules) || !is_private && users.count() > 1;
    if is_placeholder
        || has_too_many(row)
        || graph.safeguards(mailbox)?.is_shared()
        || are_several(&typists)
        || users.as_ref().is_some_and(are_several)
    {
        class = Class::Shared;
    }
    let owner = users.as_ref().unwrap_or(&typists).first().filter(|_| class != Class::Shared);
    let mut foreign = owner.map(|owner| foreign_to(owner, &names, &dates)).unwrap_or_default();
    let (linked, others): (Vec<&Login>, Vec<&Login>) =
        logins.iter().partition(|login| links_to(&class, login.vertex));
    if users.is_some() && owner.is_some_and(|owner| !owner.is_known) {
        // The login has lost the mailbox to a typed name, and any further day can bring it back.
        foreign.extend(
            linked.iter().flat_map(|login| &login.person.names).map(|name| ValueId::of(name)),
        );
    }
    let is_exempt = |login: &&&Login| login.is_guest && matches!(class, Class::Succession { .. });
    let guests = u32::try_from(linked.iter().filter(is_exempt).count()).unwrap_or(u32::MAX);
    let is_within_caps = !others.is_empty() && {
        let row = VertexRow { guests, ..row.clone() };
        logins.iter().all(|login| rules.reach(&row, login.rank) == Reach::All)
    };
    let sharers = others.iter().filter(|_| is_within_caps).map(|login| login.vertex).collect();
    Ok(Verdict { class, guests, foreign, sharers })
}

/// The users of a mailbox at which names were typed, including the people of its logins. `None` if
/// these have no names.
fn with_logins(
    typed: &[Given],
    logins: &[Login],
    class: &Class,
    tolerance: Tolerance,
    rules: &Rules,
) -> Option<Users> {
    let named = logins.iter().filter(|login| !login.person.names.is_empty());
    let (linked, others): (Vec<&Login>, Vec<&Login>) =
        named.partition(|login| links_to(class, login.vertex));
    if typed.is_empty() || linked.is_empty() {
        return None;
    }
    let names = linked.iter().flat_map(|login| &login.person.names).cloned().collect();
    let account = Description { names, ..Description::default() };
    let days = linked.iter().flat_map(|login| login.link.days.keys()).copied().collect();
    let is_theirs =
        |name: &Description| account.contradiction_despite_marriage(name, rules).is_none();
    let others = others.into_iter().filter_map(Login::main_name).take(NAMES_COMPARED_MAX);
    let names: Vec<Given> = typed.iter().cloned().chain(others).collect();
    Some(Users::with_known(&names, (days, is_theirs), tolerance, rules))
}

/// Whether a mailbox of this class links to the login.
fn links_to(class: &Class, login: KeyId) -> bool {
    match class {
        Class::Dominated { by } => login == *by,
        Class::Succession { logins } => logins.contains(&login),
        Class::Plain => true,
        Class::Shared | Class::Staff { .. } | Class::Proxy { .. } | Class::Excluding => false,
    }
}

/// Whether the mailbox is that of an organisation, according to its address.
fn is_organisation<E>(graph: &Graph<'_, E>, mailbox: KeyId, row: &VertexRow) -> Result<bool, E> {
    let identifier = graph.identifier(mailbox, row.canonical)?;
    Ok(identifier
        .is_some_and(|identifier| graph.rules.is_organisation(row.rank, identifier.key_value())))
}
