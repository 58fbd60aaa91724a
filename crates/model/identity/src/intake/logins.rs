//! The days of a login, and whether a mailbox depends on them.
//!
//! - The class of a mailbox depends on the days of its logins only if it has several. Few mailboxes
//!   do, so the row of a login records it. A new day of any other login then reads no mailbox.
//! - The mark is a function of the links. It changes together with them, and needs no task.

use std::sync::Arc;

use crate::intake::day_changes::DayChanges;
use crate::model::{KeyId, LoginRow, RowKey};
use crate::people::proxy;
use crate::store::bonds::{Bonds, End};
use crate::store::graph::Graph;
use crate::worklist::neighbours::towards;
use crate::worklist::{Worklist, invalidate};

/// The limit of mailboxes that are read for the mark of a login. A login with more has no mark.
pub(crate) const OWN_MAILBOXES_MAX: u32 = 8;

/// Adds days to a login and removes others.
pub(super) fn change_days<E>(
    graph: &mut Graph<'_, E>,
    login: KeyId,
    days: &DayChanges,
    work: &mut Worklist,
) -> Result<(), E> {
    if days.is_empty() {
        return Ok(());
    }
    let mut row = graph.login(login)?.map(Arc::unwrap_or_clone).unwrap_or_default();
    let use_before = row.login_use();
    days.count(&mut row.days);
    if row.login_use() != use_before && !row.shares_no_mailbox {
        // A new row has no mark yet.
        row.shares_no_mailbox = shares_no_mailbox(graph, login)?;
        if !row.shares_no_mailbox {
            invalidate::login_seen(graph, login, work)?;
        }
    }
    if row.days.is_empty() {
        graph.delete(RowKey::login(login))?;
    } else {
        graph.put(RowKey::login(login), row)?;
    }
    Ok(())
}

/// Updates the marks after a link appeared or disappeared, if its ends are a login and a mailbox in
/// this order. The numbers of neighbours must be up to date.
pub(super) fn update_marks<E>(
    graph: &mut Graph<'_, E>,
    (login, mailbox): (End, End),
    appeared: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    if rules.namespace(login.1).exclusive && rules.is_contact(mailbox.1) {
        proxy::contacts_changed(graph, login.0, work)?;
    }
    if !rules.namespace(login.1).exclusive || !rules.is_mailbox(mailbox.1) {
        return Ok(());
    }
    update_mark(graph, login.0)?;
    let Some(row) = graph.shared_vertex(mailbox.0)? else {
        return Ok(());
    };
    // Several other logins share the mailbox with each other, with or without this link.
    if rules.logins(&row) != 1 + u32::from(appeared) {
        return Ok(());
    }
    for rank in row.neighbours.keys().filter(|rank| rules.namespace(**rank).exclusive) {
        for (other, _) in towards(graph, Bonds::Links, mailbox.0, *rank)? {
            if other != login.0 {
                update_mark(graph, other)?;
                proxy::contacts_changed(graph, other, work)?;
            }
        }
    }
    Ok(())
}

fn update_mark<E>(graph: &mut Graph<'_, E>, login: KeyId) -> Result<(), E> {
    let Some(row) = graph.login(login)? else {
        return Ok(());
    };
    let shares_no_mailbox = shares_no_mailbox(graph, login)?;
    if row.shares_no_mailbox != shares_no_mailbox {
        let row = LoginRow { shares_no_mailbox, ..Arc::unwrap_or_clone(row) };
        graph.put(RowKey::login(login), row)?;
    }
    Ok(())
}

fn shares_no_mailbox<E>(graph: &mut Graph<'_, E>, login: KeyId) -> Result<bool, E> {
    let rules = graph.rules;
    let Some(row) = graph.shared_vertex(login)? else {
        return Ok(false);
    };
    let mailboxes = row.neighbours.iter().filter(|(rank, _)| rules.is_mailbox(**rank));
    if mailboxes.clone().map(|(_, count)| count).sum::<u32>() > OWN_MAILBOXES_MAX {
        return Ok(false);
    }
    for (rank, _) in mailboxes {
        for (mailbox, _) in towards(graph, Bonds::Links, login, *rank)? {
            if graph.vertex(mailbox)?.is_some_and(|row| rules.logins(row) > 1) {
                return Ok(false);
            }
        }
    }
    Ok(true)
}
